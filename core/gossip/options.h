// The times and numbers of the protocol. The defaults suit a LAN.
#ifndef KONSUL_CORE_GOSSIP_OPTIONS_H_
#define KONSUL_CORE_GOSSIP_OPTIONS_H_

#include <cstddef>
#include <cstdint>

#include "core/base/time.h"

namespace konsul::gossip {

// "Lifeguard" is Dadgar, Phillips, Currey: "Lifeguard: Local Health Awareness for More Accurate
// Failure Detection" (arXiv 1707.00788); "SWIM" is Das, Gupta, Motivala (DSN 2002).
struct Options {
  // One member is asked in each interval. Without an answer after the time-out, others are asked to
  // ask it; without one at the end of the interval it is suspected (SWIM 3.1).
  Duration probe_interval = 1s;
  Duration probe_timeout = 500ms;
  uint32_t indirect_probes = 3;

  // A suspicion ends after alpha * max(1, log10(members)) * probe_interval when `confirmations`
  // others share it, and after beta times that when nobody does.
  uint32_t suspicion_alpha = 4;
  uint32_t suspicion_beta = 6;
  uint32_t confirmations = 3;

  // News ride on every packet, and as long as there are any, some members get a packet of them in
  // each gossip interval. Each is sent retransmit * ceil(log10(members + 1)) times, in
  // small pools as in one of ten.
  Duration gossip_interval = 200ms;
  uint32_t gossip_fanout = 3;
  uint32_t retransmit = 4;
  // That wait for packets. When thousands join at once there are more; as long as that is so, full
  // states are exchanged so many times as often.
  size_t news_max = 32;
  uint32_t catch_up = 60;
  // Failed members are told what others think for so long, so that they can refute it.
  Duration gossip_to_failed = 30s;
  // Of packets, before they are sealed.
  size_t packet_bytes = 1360;

  // Full states are exchanged with a random member; in pools of more than 32, the more members the
  // rarer.
  Duration exchange_interval = 30s;
  // Failed members are tried again, each by one of the others in an interval on average. This is
  // how two halves of a pool find each other after a partition.
  Duration reconnect_interval = 10s;

  // Then a member is forgotten.
  Duration reap_failed = std::chrono::hours(72);
  Duration reap_left = std::chrono::hours(24);
  // The longest time that a good-bye takes.
  Duration leave_timeout = 5s;

  size_t members_max = 262'144;
  size_t members_per_turn = 512;  // between two calls of a Pause
  size_t relays_max = 1024;       // pings for others, under way

  // Lifeguard. Off only in experiments.
  bool health_aware_probes = true;  // section IV-A
  uint32_t health_max = 8;
  bool dynamic_suspicion = true;  // section IV-B; without, beta and confirmations are 1 and 0
  bool buddy_system = true;       // section IV-C

  // Not in the papers. Off only in experiments, too.
  // A process that was stopped, or got no processor, gives others the time that it missed.
  bool stall_aware = true;
  // Whoever goes on suspecting a member asks it now and then, in case that it has refuted that.
  bool double_check = true;

  // SWIM as Lifeguard's authors measured it.
  static Options PlainSwim() {
    Options plain;
    plain.suspicion_alpha = 5;
    plain.health_aware_probes = plain.dynamic_suspicion = plain.buddy_system = false;
    plain.stall_aware = plain.double_check = false;
    return plain;
  }
};

}  // namespace konsul::gossip

#endif  // KONSUL_CORE_GOSSIP_OPTIONS_H_

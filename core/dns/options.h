// What may be set of DNS.
#ifndef KONSUL_CORE_DNS_OPTIONS_H_
#define KONSUL_CORE_DNS_OPTIONS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/env/network.h"

namespace konsul::dns {

// Of the memory of names (directory.h).
struct DirectoryOptions {
  bool only_passing = false;  // instances that warn are left out, too
  bool allow_stale = true;    // any server may answer from what it has
  // How old that may be: beyond, the leader is asked.
  Duration stale_max = std::chrono::hours(87'600);
  // False: what can no longer be looked up is not served, as the token may have been revoked.
  bool serves_outdated = true;
  size_t names_max = 16'384;
  size_t bytes_max = 64 << 20;  // about, of all that is kept
  // Of these, for one name. Of more instances than have room there some are chosen by chance.
  size_t name_bytes_max = 32 << 20;
  size_t lookups_max = 256;  // at once

  friend bool operator==(const DirectoryOptions&, const DirectoryOptions&) = default;
};

// DNS servers that are asked for other domains.
struct RecursorOptions {
  std::vector<env::Endpoint> servers;
  bool random = false;    // false: the first one that answers, in this order
  Duration timeout = 2s;  // for each

  friend bool operator==(const RecursorOptions&, const RecursorOptions&) = default;
};

// Seconds, as records have them (RFC 1035, 3.3.13).
struct Soa {
  uint32_t refresh = 3600;
  uint32_t retry = 600;
  uint32_t expire = 86'400;
  uint32_t min_ttl = 0;  // for how long others may remember that there is nothing

  friend bool operator==(const Soa&, const Soa&) = default;
};

// The keys of `dns_config` in configuration files, and what stands beside it.
struct Options {
  std::string domain = "consul";  // a name
  std::string alt_domain;         // a name, or empty: there is none
  std::string datacenter = "dc1";
  DirectoryOptions directory;
  RecursorOptions recursors;
  uint32_t node_ttl = 0;  // seconds, as all here
  // By the name of the service, or by its beginning with a '*' behind it, in small letters.
  std::map<std::string, uint32_t, std::less<>> service_ttl;
  size_t udp_answer_limit = 3;  // where a client takes no more than 512 bytes; 0: any number
  size_t a_record_limit = 0;    // of the addresses of one service; 0: any number
  // Tells clients by UDP that there is more, which they can have by TCP.
  bool enable_truncate = false;
  bool node_meta_txt = true;             // also where nobody has asked for it, if there is room
  bool service_meta_txt = true;          // in responses to TXT queries
  bool critical_as_last_resort = false;  // if a lookup finds no healthy instance
  Soa soa;
  bool prefer_namespace = false;  // "web.service.X.consul" names a namespace, not a datacenter

  friend bool operator==(const Options&, const Options&) = default;
};

}  // namespace konsul::dns

#endif  // KONSUL_CORE_DNS_OPTIONS_H_

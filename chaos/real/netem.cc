#include "chaos/real/netem.h"

#include <algorithm>
#include <boost/json.hpp>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "chaos/real/packet_queue.h"
#include "chaos/real/port.h"
#include "chaos/real/process.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::chaos::real {
namespace {

// A prio qdisc has at most 16 bands, so there are two levels. The root's first band takes the
// links that were never shaped. htb would need one level, but it logs a kernel warning per netem.
constexpr size_t kBands = 16;
constexpr const char* kPrio = "prio bands 16 priomap 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0";
static_assert(kNetemMachinesMax == (kBands - 1) * kBands);

// Bytes per second. Only a netem that has a rate keeps the order of packets under jitter.
constexpr uint64_t kRateMax = 4'000'000'000;
// tc passes times as 32-bit counts of 64 ns, and the kernel holds half the jitter in 31 bits.
constexpr Duration kLatencyMax = 240s;
constexpr Duration kJitterMax = 4s;
// netem limits its queue in packets, including those that only wait for the latency.
constexpr double kQueueMin = 16;
constexpr double kQueueMax = 10'000;
constexpr double kTypicalPacketBytes = 512;
constexpr uint32_t kAlways = 1'000'000;

std::string Percent(uint32_t ppm) { return absl::StrFormat("%d.%04d%%", ppm / 10000, ppm % 10000); }

// netem's jitter goes both ways from the delay.
std::string Delay(Duration latency, Duration jitter) {
  const auto half = std::min(jitter, kJitterMax) / 2us;
  const auto least = std::chrono::ceil<std::chrono::microseconds>(std::min(latency, kLatencyMax));
  return absl::StrFormat("delay %dus %dus", least.count() + half, half);
}

// Both name every option that they ever use: a change keeps the old rate, corruption and
// reordering unless it sets them.
std::string PortNetem(const LinkShape& shape) {
  const uint64_t rate = shape.rate == 0 ? kRateMax : std::min(shape.rate, kRateMax);
  const std::chrono::duration<double> held =
      PacketQueue::kBacklogMax + shape.latency + shape.jitter;
  const double queue = static_cast<double>(rate) * held.count() / kTypicalPacketBytes;
  return absl::StrFormat(
      "netem limit %.0f %s loss %s corrupt %s rate %dbps", std::clamp(queue, kQueueMin, kQueueMax),
      Delay(shape.latency, shape.jitter), Percent(shape.cut ? kAlways : shape.loss_ppm),
      Percent(shape.corrupt_ppm), rate);
}

std::string DetourNetem(const LinkShape& shape) {
  // netem's "reordered" packets are the ones that it does not delay.
  const bool reorders = shape.reorder_ppm > 0;
  return absl::StrFormat("netem limit %.0f %s reorder %s duplicate %s", kQueueMax,
                         Delay(0s, reorders ? PacketQueue::kReorderMax : 0s),
                         Percent(reorders ? kAlways - shape.reorder_ppm : 0),
                         Percent(shape.duplicate_ppm));
}

std::string Redirect(absl::string_view where, absl::string_view match, absl::string_view device) {
  return absl::StrFormat("filter add %s protocol ip u32 %s action mirred egress redirect dev %s\n",
                         where, match, device);
}

std::string PortName(size_t machine) { return absl::StrCat("port", machine); }
size_t NetemHandle(size_t source) { return 0x100 + source; }

// The counters of one qdisc in the output of `tc -s -j`.
absl::StatusOr<Fabric::Traffic> TrafficOf(const boost::json::object& qdisc) {
  Fabric::Traffic traffic;
  for (const absl::string_view key : {"packets", "qlen", "drops"}) {
    const boost::json::value* number = qdisc.if_contains(key.data());
    if (number == nullptr || !number->is_int64()) {
      return absl::FailedPreconditionError(absl::StrCat("tc does not report \"", key, "\""));
    }
    traffic.packets += static_cast<uint64_t>(number->get_int64());
    if (key == "drops") traffic.dropped = static_cast<uint64_t>(number->get_int64());
  }
  return traffic;
}

class Netem final : public Fabric {
 public:
  explicit Netem(std::unique_ptr<NetworkNamespace> home) : home_(std::move(home)) {}

  absl::StatusOr<const NetworkNamespace*> Attach(const std::string& ip) override {
    const size_t index = machines_.size();
    if (index == kNetemMachinesMax) {
      return absl::ResourceExhaustedError(absl::StrCat("the netem backend connects at most ", index,
                                                       " machines; use real.backend: userspace"));
    }
    const std::string port = PortName(index);
    KONSUL_ASSIGN_OR_RETURN(auto machine, ConnectMachine(*home_, port, ip));
    // All ports share the filters of block 1.
    KONSUL_RETURN_IF_ERROR(Tc(absl::StrCat(
        "qdisc add dev ", port, " root handle 1: ", kPrio, "\nqdisc add dev ", port,
        " ingress_block 1 ingress\n", Redirect("block 1 prio 2", "match ip dst " + ip, port))));
    indexes_[ip] = index;
    return machines_.emplace_back(std::move(machine)).get();
  }

  absl::Status Shape(const std::map<Link, LinkShape>& links) override {
    Batch batch;
    for (const auto& [link, shape] : links) {
      ShapePort(link, shape, batch);
      ShapeDetour(link, shape, batch);
      shaped_.insert(link);
    }
    if (!batch.ip.empty()) KONSUL_RETURN_IF_ERROR(RunTool({"ip"}, batch.ip, *home_).status());
    return Tc(batch.tc);
  }

  absl::StatusOr<Traffic> Count(const std::vector<Link>& links) override {
    KONSUL_ASSIGN_OR_RETURN(const std::string text,
                            RunTool({"tc", "-s", "-j"}, "qdisc show\n", *home_));
    boost::system::error_code error;
    const boost::json::value all = boost::json::parse(text, error);
    if (!all.is_array()) return absl::FailedPreconditionError("tc -j does not print a JSON array");
    std::set<std::pair<std::string, std::string>> wanted;  // device and handle
    for (const Link& link : links) {
      if (!shaped_.contains(link)) continue;
      wanted.emplace(PortName(indexes_.at(link.second)),
                     absl::StrFormat("%x:", NetemHandle(indexes_.at(link.first))));
    }
    Traffic sum;
    for (const boost::json::value& qdisc : all.get_array()) {
      const record::JsonView view(qdisc);
      if (wanted.erase({view["dev"].Text(), view["handle"].Text()}) == 0) continue;
      KONSUL_ASSIGN_OR_RETURN(const Traffic traffic, TrafficOf(qdisc.get_object()));
      sum.packets += traffic.packets;
      sum.dropped += traffic.dropped;
    }
    if (!wanted.empty()) return absl::FailedPreconditionError("tc does not list a link's qdisc");
    return sum;
  }

  const char* name() const override { return "netem"; }

 private:
  // Lines for one run of each tool.
  struct Batch {
    std::string ip;
    std::string tc;
  };

  absl::Status Tc(const std::string& lines) const {
    return RunTool({"tc"}, lines, *home_).status();
  }

  void ShapePort(const Link& link, const LinkShape& shape, Batch& batch) {
    const size_t source = indexes_.at(link.first);
    const std::string port = PortName(indexes_.at(link.second));
    // Both the root's band and the handle of the prio in it.
    const size_t group = 2 + source / kBands;
    const std::string band = absl::StrFormat("%x:%x", group, 1 + source % kBands);
    if (groups_.emplace(port, group).second) {
      absl::StrAppendFormat(&batch.tc, "qdisc add dev %s parent 1:%x handle %x: %s\n", port, group,
                            group, kPrio);
    }
    const bool is_new = !shaped_.contains(link);
    const char* verb = is_new ? "add" : "change";
    absl::StrAppendFormat(&batch.tc, "qdisc %s dev %s parent %s handle %x: %s\n", verb, port, band,
                          NetemHandle(source), PortNetem(shape));
    // Packets pass through the child when they are due, so a cut also takes those in flight.
    absl::StrAppendFormat(&batch.tc, "qdisc %s dev %s parent %x:1 pfifo limit %.0f\n", verb, port,
                          NetemHandle(source), shape.cut ? 0 : kQueueMax);
    if (!is_new) return;
    constexpr absl::string_view kFilter =
        "filter add dev %s parent %x: prio 1 protocol ip u32 match ip src %s flowid %s\n";
    absl::StrAppendFormat(&batch.tc, kFilter, port, group, link.first, band);
    absl::StrAppendFormat(&batch.tc, kFilter, port, 1, link.first, absl::StrFormat("1:%x", group));
  }

  void ShapeDetour(const Link& link, const LinkShape& shape, Batch& batch) {
    const bool is_new = !detours_.contains(link);
    if (is_new && shape.duplicate_ppm == 0 && shape.reorder_ppm == 0) return;
    const size_t number = detours_.try_emplace(link, detours_.size()).first->second;
    const std::string entry = absl::StrCat("entry", number);
    const std::string exit = absl::StrCat("exit", number);
    absl::StrAppendFormat(&batch.tc, "qdisc replace dev %s root handle 1: %s\n", entry,
                          DetourNetem(shape));
    if (!is_new) return;
    absl::StrAppendFormat(&batch.ip, "link add name %s up type veth peer name %s\nlink set %s up\n",
                          entry, exit, exit);
    const std::string match =
        absl::StrCat("match ip src ", link.first, " match ip dst ", link.second);
    absl::StrAppend(&batch.tc, "qdisc add dev ", exit, " ingress\n",
                    Redirect(absl::StrCat("dev ", exit, " ingress prio 1"), match,
                             PortName(indexes_.at(link.second))),
                    Redirect("block 1 prio 1", match, entry));
  }

  const std::unique_ptr<NetworkNamespace> home_;
  std::vector<std::unique_ptr<NetworkNamespace>> machines_;
  std::map<std::string, size_t> indexes_;            // in machines_, by address
  std::set<std::pair<std::string, size_t>> groups_;  // the second-level prio qdiscs, by port
  std::set<Link> shaped_;
  std::map<Link, size_t> detours_;
};

// Issues every kind of command that a run can need.
absl::Status Probe() {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<NetworkNamespace> scratch, NetworkNamespace::Create());
  // The usual reason to fail, and the cheapest to find.
  KONSUL_RETURN_IF_ERROR(RunTool({"tc"}, "qdisc add dev lo root netem\n", *scratch).status());
  Netem netem(std::move(scratch));
  const Fabric::Link link{"10.0.0.1", "10.0.0.2"};
  KONSUL_RETURN_IF_ERROR(netem.Attach(link.first).status());
  KONSUL_RETURN_IF_ERROR(netem.Attach(link.second).status());
  const LinkShape everything{.cut = true,
                             .latency = 1ms,
                             .jitter = 1ms,
                             .loss_ppm = 1,
                             .duplicate_ppm = 1,
                             .corrupt_ppm = 1,
                             .reorder_ppm = 1,
                             .rate = 1};
  KONSUL_RETURN_IF_ERROR(netem.Shape({{link, everything}}));
  KONSUL_RETURN_IF_ERROR(netem.Shape({{link, LinkShape{}}}));
  return netem.Count({link}).status();
}

}  // namespace

absl::StatusOr<std::unique_ptr<Fabric>> MakeNetem() {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<NetworkNamespace> home, NetworkNamespace::Current());
  const absl::Status probe = Probe();
  KONSUL_RETURN_IF_ERROR(home->Enter());
  if (probe.ok()) return std::make_unique<Netem>(std::move(home));
  return absl::FailedPreconditionError(absl::StrCat(
      "netem is not available (", absl::StrReplaceAll(probe.message(), {{"\n", " "}}),
      "); it needs iproute2 and the kernel modules veth, sch_netem, sch_prio, sch_ingress, "
      "cls_u32 and act_mirred. Load them, or use real.backend: userspace"));
}

}  // namespace konsul::chaos::real

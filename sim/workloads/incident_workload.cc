// Incidents in a chain of three services: one change breaks them, among harmless changes to the
// same services and to a fourth.
//   timeline  has each change of the chain in order, and none of the fourth service. With 200
//             incidents or more, the cause is among the first three in 90%
#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/record/json_view.h"
#include "sim/host.h"
#include "sim/workloads/episode.h"

namespace konsul::workloads {
namespace {

constexpr char kTimelineOracle[] = "timeline";

// Service 0 depends on 1, and 1 on 2. Each has a node of the same name.
class Incident {
 public:
  // Changes are up to `gap` apart.
  Incident(Episode& episode, Duration gap) : e_(episode), gap_(gap) {}

  // The rank of the cause, from 0.
  size_t Run() {
    e_.Put("/v1/history/rules?prefix=incident/", Make("{}"));
    for (size_t i = 0; i <= kOutsider; ++i) Register(i);
    AddNoise(10);
    const size_t origin = e_.Below(kOutsider);
    const uint64_t kind = e_.Below(kNodeFailure + 1);
    const std::string cause = Apply(origin, kind);
    // A config entry breaks the callers of its service. A failed node needs no failed check.
    const bool spares = kind == kNodeFailure || (kind == kEntry && origin > 0);
    AddNoise(e_.Below(3));
    for (size_t i = origin + (spares ? 0 : 1); i-- > 0;) {
      failed_[i] = true;
      Register(i);
      expected_.push_back(absl::StrCat(Name(i), ": check own is critical"));
      AddNoise(e_.Below(2));
    }
    AddNoise(2);
    const Reply reply = e_.Get("/v1/timeline/" + Name(0) + "?consistent&limit=1000");
    const record::JsonView timeline(reply.json);
    size_t found = 0;
    for (const record::JsonView each : timeline["Changes"].List()) {
      if (found < expected_.size() && absl::StrContains(each["Summary"].Text(), expected_[found]))
        ++found;
    }
    if (found < expected_.size()) e_.Require(false, "missing or out of order: " + expected_[found]);
    e_.Require(!absl::StrContains(reply.body, Name(kOutsider)), "it has another service's change");
    e_.Require(timeline["Failure"]["Ongoing"].IsTrue(), "it has no failure");
    for (size_t i = 0; i <= kOutsider; ++i)
      e_.Put("/v1/catalog/deregister", Make(R"({"Node": "$0"})", Name(i)));
    const std::vector<record::JsonView> causes = timeline["Causes"].List();
    const auto ranked = std::ranges::find_if(
        causes, [&](auto each) { return absl::StrContains(each["Summary"].Text(), cause); });
    return ranked == causes.end() ? SIZE_MAX : static_cast<size_t>(ranked - causes.begin());
  }

 private:
  static constexpr size_t kOutsider = 3;
  enum : uint8_t { kDeployment = 2, kEntry, kUpdate, kNodeFailure };  // 0 and 1 write a key

  std::string Name(size_t i) const { return e_.Name("s", i); }

  void Register(size_t i) {
    e_.Put("/v1/catalog/register",
           Make(R"({"Node": "$0", "Address": "192.0.2.2", "Service": {"Service": "$0", "Port": $1,
                    "Meta": {"version": "$2", "depends-on": "$3", "kv-prefixes": "incident/$0/"}},
                    "Check": {"Name": "own", "ServiceID": "$0", "Status": "$4"}})",
                Name(i), ports_[i], versions_[i], i + 1 < kOutsider ? Name(i + 1) : "",
                failed_[i] ? "critical" : "passing"));
  }

  // Returns a part of the change's summary.
  std::string Apply(size_t i, uint64_t kind) {
    const std::string name = Name(i);
    std::string summary = absl::StrCat("incident/", name, "/", ++serial_, "k");
    if (kind == kDeployment || kind == kUpdate) {
      (kind == kUpdate ? ports_ : versions_)[i] = serial_;
      Register(i);
      summary = kind == kUpdate ? "on " + name + " was updated"
                                : absl::StrCat("version ", serial_, " of ", name);
    } else if (kind == kEntry) {
      e_.Put("/v1/config",
             Make(R"({"Kind": "service-resolver", "Name": "$0", "ConnectTimeout": "$1s"})", name,
                  serial_));
      summary = "service-resolver/" + name;
    } else if (kind == kNodeFailure) {
      e_.Put("/v1/catalog/register",
             Make(R"({"Node": "$0", "Address": "192.0.2.2", "Check": {"Name": "disk"}})", name));
      summary = "node " + name + ": check disk is critical";
    } else {
      e_.Put("/v1/kv/" + summary, serial_);
    }
    if (i != kOutsider) expected_.push_back(summary);
    e_.Sleep(Duration(e_.Below(static_cast<uint64_t>(gap_.count()))));
    return summary;
  }

  void AddNoise(uint64_t count) {
    for (; count > 0; --count) {
      const size_t service = e_.Below(kOutsider + 1);
      Apply(service, e_.Below(kNodeFailure));
    }
  }

  Episode& e_;
  const Duration gap_;
  std::array<uint64_t, kOutsider + 1> ports_{}, versions_{};
  std::array<bool, kOutsider + 1> failed_{};
  std::vector<std::string> expected_;
  uint64_t serial_ = 0;
};

class IncidentWorkload final : public Workload {
 public:
  explicit IncidentWorkload(Context& context)
      : context_(context), host_(context.AddHost("incidents")) {}

  void Begin() override {
    context_.Checks(kTimelineOracle);
    host_.Start([this](env::Env env) {
      while (!context_.stop && env.Sleep(1s).ok()) {
        Episode episode(env, context_, files_, kTimelineOracle, ++episodes_, false);
        Incident(episode, 300ms).Run();
      }
    });
  }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    const uint64_t count = context_.experiment.Get("incidents");
    const bool measures = count >= 200;
    context_.WhenAllIsWell("incidents", 1h, [&](const env::Env& env) {
      fiber::Group all(env.scheduler);
      for (uint64_t i = 0; i < count; ++i) {
        all.Spawn("incident", [&] {
          for (bool ended = false; !ended && !context_.failed() && env.Sleep(1s).ok();) {
            Episode episode(env, context_, files_, kTimelineOracle, ++episodes_, true);
            const size_t rank = Incident(episode, measures ? 60s : 300ms).Run();
            ended = episode.alive();
            first_ += ended && rank == 0;
            top_three_ += ended && rank < 3;
          }
        });
      }
      all.Join();
      return absl::OkStatus();
    });
    if (measures && !context_.failed() && 10 * top_three_ < 9 * count) {
      context_.findings.Report(kTimelineOracle,
                               absl::StrCat("the cause is among the first three in ", top_three_,
                                            " of ", count, " incidents"));
    }
  }

  void Summarize(Summary& out) const override {
    out.probes["cause-first"] = first_;
    out.probes["cause-in-top-three"] = top_three_;
  }

 private:
  Context& context_;
  sim::Host& host_;
  Files files_;
  uint64_t episodes_ = 0, first_ = 0, top_three_ = 0;
};

}  // namespace

WorkloadType Incidents() {
  return {.name = "incident",
          .usual = 1,
          .needs = kPrimary | kTrueClocks,
          .level = state::kLevelZones,
          .settings = {{"incidents"}},
          .invariants = {{kTimelineOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("incidents") == 0) return nullptr;
            return std::make_unique<IncidentWorkload>(context);
          }};
}

}  // namespace konsul::workloads

// User events with event_retention. Clients fire events, list and browse them, and follow them over
// WebSocket from server to server. No event may be lost before its time or outlive it for long,
// subscribers get each one once and in order, and the index of a list never moves back.
#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/event/event.h"
#include "core/record/json_reader.h"
#include "net/http/client.h"
#include "sim/workloads/subscriber.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr Duration kRetention = 4s;
// For the difference between the servers' wall clocks, and for the leader's polling.
constexpr Duration kSlack = 1s;
constexpr Duration kTimeout = 7s;
constexpr uint64_t kPauseMaxMs = 100;
constexpr uint64_t kStay = 30;  // messages from one server, on average
constexpr const char* kInvariant = "event-retention";
constexpr const char* kRare = "/v1/event/list?consistent&name=rare";

struct Seen {
  uint64_t ltime = 0;
  uint64_t index = 0;  // as Consul's clients derive it from the ID
};

Seen Read(const boost::json::value& event) {
  const std::string id = absl::StrReplaceAll(event.at("ID").as_string().c_str(), {{"-", ""}});
  uint64_t high = 0, low = 0;
  const bool hex =
      absl::SimpleHexAtoi(id.substr(0, 16), &high) && absl::SimpleHexAtoi(id.substr(16), &low);
  return {event.at("LTime").to_number<uint64_t>(), hex ? high ^ low : 0};
}

class EventWorkload final : public Workload {
 public:
  EventWorkload(Context& context, size_t clients)
      : context_(context), host_(context.AddHost("event-clients")), positions_(clients) {}

  void Configure(node::Options& options) override { options.event_retention = kRetention; }

  void Begin() override {
    context_.Checks(kInvariant);
    const size_t clients = positions_.size();
    Context::StartClients(
        host_, "event-client", 2 * clients, [=, this](const env::Env& env, size_t i) {
          env::Random random = env.random.Fork(absl::StrCat("event client ", i));
          while (!context_.stop &&
                 env.Sleep(std::chrono::milliseconds(random.Between(1, kPauseMaxMs))).ok()) {
            (i < clients ? Follow(env, random, positions_[i]) : Step(env, random)).IgnoreError();
          }
        });
  }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    context_.Phase("events expire");
    context_.WhenAllIsWell("the expiry of events", 600s, [this](const env::Env& env) {
      env::Random random = env.random.Fork("event expiry");
      absl::Status status = Expire(env, random);
      // Leaders may change without any fault.
      for (int i = 0; i < 4 && !status.ok() && env.Sleep(3s).ok(); ++i)
        status = Expire(env, random);
      return status;
    });
  }

  void Summarize(Summary& out) const override {
    out.probes["events-streamed"] = streamed_;
    out.probes["events-resumed"] = resumed_;
    out.probes["events-too-late"] = too_late_;
    out.probes["events-retained-max"] = retained_max_;
  }

 private:
  struct Position {
    uint64_t index = 0;  // to resume from; 0: none
    uint64_t ltime = 0;  // of the last event; 0: none since subscribing without an index
  };
  struct Result {
    boost::json::value body;
    uint64_t index = 0;
  };

  void Report(const std::string& what) { context_.findings.Report(kInvariant, what); }
  env::Endpoint AnyServer(env::Random& random) const {
    return context_.servers[random.Below(context_.servers.size())];
  }

  absl::StatusOr<Result> Call(const env::Env& env, env::Random& random, const char* method,
                              const std::string& target) const {
    http::Client client(env, AnyServer(random));
    const Instant deadline = env.After(kTimeout);
    http::Response response;
    do {
      KONSUL_ASSIGN_OR_RETURN(response, client.Do(http::Request::Make(method, target), deadline));
    } while (response.status == 429 && env.Sleep(50ms).ok());
    if (response.status != 200) return absl::UnavailableError(response.body);
    Result result;
    KONSUL_ASSIGN_OR_RETURN(result.body, record::ParseJson(response.body));
    if (!absl::SimpleAtoi(response.headers.Get("X-Consul-Index").value_or(""), &result.index)) {
      result.index = 0;
    }
    return result;
  }

  absl::Status Step(const env::Env& env, env::Random& random) {
    const uint64_t what = random.Below(10);
    if (what == 0) return Browse(env, random).status();
    if (what <= 2)
      return List(env, random, what == 1 ? kRare : "/v1/event/list?consistent").status();
    return Fire(env, random, what == 3 ? "rare" : "common");
  }

  absl::Status Fire(const env::Env& env, env::Random& random, const char* name) {
    const Duration began = context_.Now();
    const auto entry = unacknowledged_.insert(began);
    KONSUL_ASSIGN_OR_RETURN(const Result result,
                            Call(env, random, "PUT", absl::StrCat("/v1/event/fire/", name)));
    unacknowledged_.erase(entry);
    fired_[Read(result.body).index] = began;
    return absl::OkStatus();
  }

  absl::StatusOr<Result> List(const env::Env& env, env::Random& random, const std::string& target) {
    const uint64_t before = list_indexes_[target];
    KONSUL_ASSIGN_OR_RETURN(Result result, Call(env, random, "GET", target));
    const boost::json::array& events = result.body.as_array();
    if (result.index < before) {
      Report(absl::StrCat("the index of ", target, " went from ", before, " to ", result.index));
    } else if (events.size() > event::kEventsKept) {
      Report(absl::StrCat(target, " has ", events.size(), " events"));
    } else if (!events.empty() && Read(events.back()).index != result.index) {
      Report(absl::StrCat("the index of ", target, " is not that of its last event"));
    }
    list_indexes_[target] = std::max(list_indexes_[target], result.index);
    return result;
  }

  // Returns how many events are retained.
  absl::StatusOr<size_t> Browse(const env::Env& env, env::Random& random) {
    std::map<uint64_t, Duration> missing = fired_;
    KONSUL_ASSIGN_OR_RETURN(const Result page,
                            Call(env, random, "GET", "/v1/browse/events?consistent&limit=1000"));
    const boost::json::array& items = page.body.at("Items").as_array();
    retained_max_ = std::max<uint64_t>(retained_max_, items.size());
    if (page.body.at("Next") != "") return items.size();
    for (const boost::json::value& item : items) missing.erase(Read(item).index);
    for (const auto& [index, began] : missing) {
      if (IsDue(began)) continue;
      Report(absl::StrCat("the event at index ", index, " is gone after ",
                          ToMillis(context_.Now() - began), " ms"));
    }
    return items.size();
  }

  bool IsDue(Duration began) const {
    return context_.Now() - began >= kRetention - context_.ClockSkew(kSlack);
  }

  // A subscriber may be refused only if an event after its index can have expired, or a restore
  // has ended all streams.
  void TooLate(Position& position) {
    ++too_late_;
    Duration oldest = unacknowledged_.empty() ? context_.Now() : *unacknowledged_.begin();
    for (auto it = fired_.upper_bound(position.index); it != fired_.end(); ++it) {
      oldest = std::min(oldest, it->second);
    }
    // That workload fires events too. They expire in order.
    if (context_.experiment.Get("retryingClients") > 0) {
      const auto next = fired_.upper_bound(position.index);
      oldest = next == fired_.begin() ? 0s : std::min(oldest, std::prev(next)->second);
    }
    if (!IsDue(oldest) && !context_.restores.Between(position.index)) {
      Report(absl::StrCat("a subscriber cannot resume from index ", position.index));
    }
    position = {};
  }

  void Receive(const Subscriber::Message& message, Position& position) {
    const boost::json::value data = record::ParseJson(message.text).value();
    auto expected = fired_.upper_bound(position.index);
    if (const boost::json::value* events = data.as_object().if_contains("Events")) {
      for (const boost::json::value& each : events->as_array()) {
        const Seen seen = Read(each);
        if (seen.index <= position.index ||
            (position.ltime != 0 && seen.ltime != position.ltime + 1)) {
          Report(absl::StrCat("a subscriber got event ", seen.ltime, " after ", position.ltime));
        }
        if (expected != fired_.end() && expected->first == seen.index) ++expected;
        position.ltime = seen.ltime;
        ++streamed_;
      }
    }
    if (position.index != 0 && expected != fired_.end() && expected->first <= message.index) {
      Report(absl::StrCat("a subscriber missed the event at index ", expected->first));
    }
    position.index = message.index;
  }

  absl::Status Follow(const env::Env& env, env::Random& random, Position& position) {
    if (random.Chance(1, 6)) KONSUL_RETURN_IF_ERROR(env.Sleep(kRetention + kSlack));
    Subscriber subscriber(env, kTimeout);
    boost::json::object parameters;
    if (position.index != 0 && random.Chance(1, 2)) parameters["stale"] = "";
    KONSUL_RETURN_IF_ERROR(
        subscriber.Open(AnyServer(random), "events", std::move(parameters), position.index));
    if (position.index != 0) ++resumed_;
    while (!random.Chance(1, kStay)) {
      KONSUL_ASSIGN_OR_RETURN(const Subscriber::Message message, subscriber.Next());
      if (message.event == "too-late" || message.status == 410) TooLate(position);
      if (message.event == "too-late" || message.event == "error") break;
      Receive(message, position);
    }
    return absl::OkStatus();
  }

  // More events than a list returns are retained, and then all expire without waking a watch.
  absl::Status Expire(const env::Env& env, env::Random& random) {
    for (uint64_t i = 0; i < event::kEventsKept + 4; ++i) {
      const char* name = i == event::kEventsKept ? "rare" : "common";
      // A follower fails a write if a heartbeat is delayed beyond its election timeout.
      if (!Fire(env, random, name).ok()) KONSUL_RETURN_IF_ERROR(Fire(env, random, name));
    }
    KONSUL_RETURN_IF_ERROR(Browse(env, random).status());
    KONSUL_RETURN_IF_ERROR(List(env, random, "/v1/event/list?consistent").status());
    KONSUL_ASSIGN_OR_RETURN(const Result before, List(env, random, kRare));
    KONSUL_RETURN_IF_ERROR(env.Sleep(kRetention + kSlack + context_.ClockSkew(kSlack)));
    KONSUL_ASSIGN_OR_RETURN(const size_t retained, Browse(env, random));
    if (retained > 0)
      return absl::UnavailableError(absl::StrCat(retained, " events do not expire"));
    KONSUL_ASSIGN_OR_RETURN(const Result after, List(env, random, kRare));
    if (!after.body.as_array().empty()) Report("an expired event is still listed");
    if (after.index != before.index) Report("expiry changed the index of a list");
    return absl::OkStatus();
  }

  Context& context_;
  sim::Host& host_;
  std::vector<Position> positions_;
  std::map<uint64_t, Duration> fired_;      // acknowledged: index -> when the request began
  std::multiset<Duration> unacknowledged_;  // when those requests began
  std::map<std::string, uint64_t> list_indexes_;
  uint64_t streamed_ = 0, resumed_ = 0, too_late_ = 0, retained_max_ = 0;
};

}  // namespace

WorkloadType Events() {
  return {.name = "event",
          .usual = 2,
          .needs = kTrueClocks,
          .settings = {{"eventClients"}},
          .invariants = {{kInvariant, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t clients = context.experiment.Get("eventClients");
            if (clients == 0) return nullptr;
            return std::make_unique<EventWorkload>(context, clients);
          }};
}

}  // namespace konsul::workloads

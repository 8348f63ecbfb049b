// A client that compares every response with a reference model.
//
// It works in episodes. Each uses names of its own and sends one request at a time, so the model
// knows the exact response. A write of unknown outcome ends the episode: it may still take effect,
// but only on names that no later episode uses. After healing, one episode has to run to its end.
#ifndef KONSUL_SIM_WORKLOADS_EPISODE_H_
#define KONSUL_SIM_WORKLOADS_EPISODE_H_

#include <boost/json/value.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/substitute.h"
#include "core/state/level.h"
#include "net/http/client.h"
#include "sim/checkers/json_match.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {

using checkers::At;
using checkers::Exactly;
using checkers::TextAt;
using Json = boost::json::value;
using JsonList = boost::json::array;

// Null if it is no JSON.
Json ParseJson(absl::string_view text);
std::string ToText(const Json& value);
// JSON text with absl::Substitute's placeholders.
template <typename... Args>
Json Make(absl::string_view format, const Args&... args) {
  return checkers::MustParse(absl::Substitute(format, args...));
}
template <typename Texts>
Json ListOf(const Texts& texts) {
  JsonList list;
  for (const auto& each : texts) list.emplace_back(each);
  return list;
}

// The response that the model predicts.
struct Want {
  int status = 200;  // 0: any below 500
  std::string text;  // a part of the body
};
inline const Want kDenied = {403, "Permission denied"};

struct Reply {
  int status = 0;
  std::string body;
  Json json;
  http::Headers headers;
  uint64_t index = 0;
};

// The configuration files of the nodes, which outlast their restarts.
struct Files {
  struct Definitions {
    std::vector<std::string> services, checks;  // as JSON
  };
  std::map<std::string, Definitions> definitions;  // by node
  std::map<std::string, std::string> policies;     // rules by name, on every server
};

// Once the episode has ended, no call does anything, so models need no error handling.
class Episode {
 public:
  Episode(const env::Env& env, Context& context, Files& files, const char* oracle, uint64_t number,
          bool calm);

  const env::Env& env() const { return env_; }
  Context& context() const { return context_; }
  Files& files() const { return files_; }
  // Precedes all its names.
  const std::string& prefix() const { return prefix_; }
  std::string Name(const char* kind, uint64_t number) const;
  // The faults are over, so bounds on time hold.
  bool calm() const { return calm_; }
  bool alive() const { return ended_.empty(); }
  const std::string& ended() const { return ended_; }
  uint64_t judged() const { return judged_; }

  uint64_t Below(uint64_t limit) { return random_.Below(limit); }
  bool OneIn(uint64_t n) { return random_.Chance(1, n); }
  std::string AnyName(const char* kind, uint64_t count) { return Name(kind, Below(count)); }
  std::string Any(std::initializer_list<absl::string_view> choices);
  std::string NewUuid();

  // Sends the following requests with this token; empty: as the administrator.
  void As(std::string secret) { secret_ = std::move(secret); }
  // Sends them to one of these nodes. At first, any node of the first datacenter is used.
  void Through(std::vector<env::Endpoint> nodes);
  bool UsesOnly(const std::string& host) const {
    return nodes_.size() == 1 && nodes_[0].host == host;
  }
  // A new token with these rules; returns its secret.
  std::string NewToken(const std::string& rules);

  // A request without effect, which is repeated until a node can serve it.
  Reply Get(const std::string& target, const Want& want = {}) {
    return Query("GET", target, "", want);
  }
  Reply Query(const char* method, const std::string& target, const std::string& body,
              const Want& want = {});
  Reply Write(const char* method, const std::string& target, const std::string& body = "",
              const Want& want = {});
  Reply Put(const std::string& target, const Json& body, const Want& want = {}) {
    return Write("PUT", target, body.is_null() ? "" : ToText(body), want);
  }

  // Findings name the last request.
  void Expect(const Json& actual, const Json& expected);
  void Require(bool holds, absl::string_view otherwise);
  // Requires an RFC 3339 time that is `ahead` of a moment of this episode, by a server's clock.
  void ExpectTime(const std::string& text, Duration ahead = {});
  // Requires `view` to match within `limit`, or ends the episode if it is not calm.
  void Await(Duration limit, const std::function<Json()>& view, const Json& expected);
  void Sleep(Duration time);
  // The items of a list or object whose text at `pointer` has the prefix.
  Json Own(const Json& items, const char* pointer) const;
  // The index of a query never falls, and rises when `content` has changed.
  void CheckIndex(const std::string& query, uint64_t index, const Json& content);
  void End(absl::string_view why);

 private:
  bool Attempt(const char* method, const std::string& target, const std::string& body,
               const Want& want, Reply& reply);
  void Report(absl::string_view text);

  const env::Env env_;
  Context& context_;
  Files& files_;
  const char* const oracle_;
  const uint64_t number_;
  const std::string prefix_;
  const bool calm_;
  const Duration began_ = context_.Now();
  env::Random random_;
  std::vector<env::Endpoint> nodes_;
  std::unique_ptr<http::Client> client_;
  bool maybe_sent_ = false;
  std::string secret_, request_, last_write_, failure_, ended_;
  std::map<std::string, std::pair<uint64_t, Json>> indexes_;
  uint64_t judged_ = 0, uuids_ = 0;
};

struct Model {
  const char* setting;
  const char* oracle;
  // `helper` is the address at which `serve` runs.
  void (*run)(Episode& episode, const std::string& helper);
  // Stands in for the programs and providers that nodes contact. May be null.
  void (*serve)(const env::Env& env, const std::string& address) = nullptr;
  bool needs_calm = false;                              // no episodes run while faults do
  void (*configure)(node::Options& options) = nullptr;  // of every node
};

// Runs episodes of the model, in a cluster with default-deny ACLs.
std::unique_ptr<Workload> MakeModelWorkload(Context& context, const Model& model);

template <const Model& kModel>
WorkloadType ModelType() {
  return {.name = kModel.oracle,
          .usual = 1,
          .needs = kPrimary | kAcls | kTrueClocks,
          .level = state::kLevelMax,
          .settings = {{kModel.setting, chaos::Setting::Kind::kFlag}},
          .invariants = {{kModel.oracle, true}},
          .make = [](Context& context) { return MakeModelWorkload(context, kModel); }};
}

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_EPISODE_H_

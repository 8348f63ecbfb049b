// One node's real ACL runtime, endpoints and state machine on a simulated host, in a scripted
// cluster. Except for Machine, everything belongs to the fibers of that host.
#ifndef KONSUL_SIM_TRIALS_ACL_BENCH_H_
#define KONSUL_SIM_TRIALS_ACL_BENCH_H_

#include <boost/json/value.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/substitute.h"
#include "core/acl/builtin.h"
#include "core/acl/commands.h"
#include "core/acl/runtime.h"
#include "core/state/command.h"
#include "sim/checkers/json_match.h"
#include "sim/rig/metered_store.h"
#include "sim/trials/acl/trials.h"
#include "sim/world.h"

namespace konsul::sim::acl_trials {

using checkers::At;
using checkers::TextAt;
using Json = boost::json::value;
using Freshness = api::AccessControl::Freshness;
using DownPolicy = api::AclOptions::DownPolicy;

inline constexpr char kManagement[] = "99999999-0000-0000-0000-000000000000";

std::string Uuid(uint64_t number);
std::string ToText(const Json& value);
// JSON text with absl::Substitute's placeholders.
template <typename... Args>
Json Make(absl::string_view format, const Args&... args) {
  return checkers::MustParse(absl::Substitute(format, args...));
}
// `count` times `item`, in which $0 is its position, separated by commas.
std::string Repeat(absl::string_view item, size_t count);
// Token `number` has the accessor Uuid(number) and the secret Uuid(1000 + number).
acl::Token TokenNumber(uint64_t number);

template <typename T>
T Any(TrialRun& run, std::initializer_list<T> choices) {
  return choices.begin()[run.random().Below(choices.size())];
}
inline std::string AnyText(TrialRun& run, std::initializer_list<absl::string_view> choices) {
  return std::string(Any(run, choices));
}
inline bool OneIn(TrialRun& run, uint64_t n) { return run.random().Chance(1, n); }

struct Setup {
  api::AclOptions acl = {.enabled = true, .default_deny = true, .initial_management = kManagement};
  acl::Runtime::Options runtime;
  acl::Ask ask;                   // not null: the node is a client agent
  bool follower = false;          // applies commands only at read barriers and in CatchUp
  bool upgraded = true;           // the cluster is at the feature level of ACLs
  bool secondary = false;         // another datacenter owns the global objects
  size_t piece_bytes = 64 << 10;  // api::LongReads::Options
};

// How the rest of the cluster behaves, and what the node has asked of it. The Meter sees the
// node's reads, but not those of the state machine.
struct Script : rig::Meter {
  bool reachable = true;  // false: requests to the leader time out
  bool writable = true;   // false: commands fail
  bool leads = true;
  bool owns_acls = true;
  Duration latency{};
  std::vector<std::string> old_servers;
  state::Table damaged = state::Table::kNone;        // its rows cannot be decoded
  std::function<void()> before_command;              // runs once
  std::function<void(Instant, bool)> after_barrier;  // with its start and its success
  std::function<bool()> fetch_replica;               // api::Replication::CatchUp

  uint64_t commands = 0, barriers = 0;
  std::string last_command;
};

struct Want {
  int status = 200;  // 0: any
  std::string text;  // a part of the body
};

struct Reply {
  int status = 0;
  std::string body;
  Json json;
  uint64_t index = 0;
  std::shared_ptr<http::Parked> parked;  // not null: a blocking query waits
};

class Machine;

// The node is "Node1" in "dc1", and the cluster's only server is named "server1".
class Bench {
 public:
  Bench(Machine& machine, const env::Env& env_in, const Setup& setup);
  ~Bench();

  api::Node& node() const;
  state::WatchIndex& watches() const;
  Instant Now() const { return env.clock.Now(); }
  int64_t WallNow() const { return env.clock.WallNow().ns; }
  // The simulator extends any sleep to a microsecond.
  void Sleep(Duration time) const {
    if (time > 0s) env.Sleep(time).IgnoreError();
  }
  void StartBackground() { acl::Runtime::Of(node()).Start(fibers); }
  // Runs `fault` outside the host's fibers. Suspends for a microsecond.
  void Inject(const std::function<void(Host&)>& fault) const;
  // The lines at this level or above since the last call.
  std::vector<std::string> TakeLog(LogLevel level);

  // Commits a command that another server has proposed. Neither suspends.
  state::Outcome Commit(const std::string& command);
  uint64_t Store(acl::Row row);
  uint64_t Remove(state::Table table, const std::string& key);
  void CatchUp();
  bool lags() const;
  // From the node's own tables.
  template <typename Record>
  std::optional<Record> Find(absl::string_view key) const {
    return state::FindRow<Record>(*node().store.Read(), key).value_or(std::nullopt);
  }

  // `line` is "METHOD TARGET"; a relative target is below /v1/acl/. Suspends.
  Reply Send(absl::string_view line, const std::string& body = "", const Want& want = {});
  // As Send, but first while the node has no room for long reads, which may yield a 429.
  Reply SendWhileBusy(absl::string_view line, const std::string& body, const Want& want = {});
  // As checkers::Difference.
  void Match(absl::string_view oracle, const Json& actual, const Json& expected);

  TrialRun& run;
  const env::Env env;
  Script script;
  std::string secret = kManagement;  // of the requests

 private:
  struct Parts;
  Machine& machine_;
  std::unique_ptr<Parts> parts_;

 public:
  fiber::Group fibers;
};

// A host whose disk outlasts its benches.
class Machine {
 public:
  explicit Machine(TrialRun& run_in)
      : run(run_in), world(run.random().Next()), host(world.AddHost("10.0.0.1")) {}

  // Runs one process with empty tables to its end. Nothing runs after a finding.
  void Run(const Setup& setup, const std::function<void(Bench&)>& body);

  TrialRun& run;
  std::vector<LogLine> log;
  World world;
  Host& host;
};

}  // namespace konsul::sim::acl_trials

#endif  // KONSUL_SIM_TRIALS_ACL_BENCH_H_

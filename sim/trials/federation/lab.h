// Datacenters for the federation trials. Each has the real state machine, replication runtime and
// endpoints on one server. Raft and the WAN are replaced by delays and faults that the trial
// controls, so a simulated minute costs milliseconds.
//
// An episode runs on one fiber and may suspend in any call. After a finding, waits return at once.
// JSON arguments are written with single quotes.
#ifndef KONSUL_SIM_TRIALS_FEDERATION_LAB_H_
#define KONSUL_SIM_TRIALS_FEDERATION_LAB_H_

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/substitute.h"
#include "core/api/federation.h"
#include "core/env/env.h"
#include "core/federation/options.h"
#include "core/federation/records.h"
#include "core/state/command.h"
#include "sim/rig/cluster.h"
#include "sim/rig/rig.h"
#include "sim/trials/federation/tables.h"
#include "sim/trials/trial.h"

namespace konsul::federation::trial {

using absl::StrCat;
using absl::Substitute;
using sim::rig::Parsed;
using std::chrono::milliseconds;
using std::chrono::seconds;
using Text = absl::string_view;

inline constexpr char kStatus[] = "/v1/operator/replication", kDr[] = "/v1/operator/dr",
                      kRules[] = "/v1/operator/replication/kv",
                      kConflicts[] = "/v1/operator/replication/conflicts";
// A token is the text of its rules.
inline constexpr char kRoot[] = R"(acl="write" operator="write" key_prefix "" {policy="write"})";

// A row is named by its table's number and its key. Its content is a key's value, a query's
// service or an ACL object's description.
using Content = std::map<std::string, std::string>;
std::string Key(Text key);
std::string Uuid(uint64_t number);
std::string Object(Table table, uint64_t number);
// The secret of the token with this accessor ID.
std::string SecretOf(Text accessor);

// A request between datacenters. Hooks must not suspend.
struct Message {
  const std::string &from, &to;
  const http::Request& request;
  std::optional<absl::StatusOr<http::Response>> response;  // set early, it replaces the receiver
  Duration delay{};                                        // of the response

  std::optional<Pull> pull() const;
  std::optional<Contact> contact() const;
  std::optional<Page> page() const;  // in the response
  void Respond(const Page& page);
  void Respond(const Contact& contact);
  void Fail(Text why) { response = absl::UnavailableError(why); }
};

class Lab;

// Owned by the Lab.
class Site {
 public:
  // Takes effect at a restart.
  struct Config {
    bool acls = false;
    std::string primary;  // primary_datacenter
    Options limits;
    bool wan = true, replicates = true, upgraded = true;
  };

  Site(Lab& lab, std::string name_in, Config config_in);
  ~Site();
  void Restart();
  void Stop();

  // Requires the status, unless it is 0, and a part of the body.
  http::Response Call(Text method, Text target, Text body = "", int status = 200, Text part = "",
                      Text token = kRoot);
  http::Response Put(Text target, Text body = "", int status = 200, Text part = "") {
    return Call("PUT", target, body, status, part);
  }
  // Requires the response to a GET to match within the limit (sim/checkers/json_match.h).
  void Expect(Text target, Text json, Duration limit = {}, Text token = kRoot);
  uint64_t Number(Text target, Text pointer);
  // The response of the handler that other datacenters reach.
  http::Response Serve(const http::Request& request);
  Contact Greet(const Contact& contact, int status = 200);
  std::string OwnerOf(const http::Request& request);
  std::string InitialPrimary();
  api::Replication& replication();
  std::vector<api::Reading> Readings();
  // The sum of a metric's series; -1 without any.
  double Metric(Text name);
  size_t CountLog(Text part) const;

  // These return "ok", "no", or the error. Write is a client's; Apply bypasses the lease.
  template <typename Command>
  std::string Write(const Command& command) {
    return Execute(state::EncodeCommand(command), true);
  }
  template <typename Command>
  std::string Apply(const Command& command) {
    return Execute(state::EncodeCommand(command), false);
  }
  // An empty value deletes. A local token or query stays in this datacenter.
  std::string Set(const std::string& row, Text value, bool local = false);
  std::string Lock(Text key);
  void Reconfigure(absl::FunctionRef<void(Settings&)> change);
  std::string Snapshot() const;
  void Restore(Text snapshot);
  // Makes reads of more than a few rows fail, as on an overloaded server.
  void SetBusy(bool busy);

  // The rows of a stream, or with `local` the rows of its tables that are not replicated.
  Content Read(Text stream, bool local = false) const;
  Settings settings();
  // The first one that is stored.
  Cursor cursor() const;
  uint64_t index() const;
  // The deletions that the stream's journal keeps.
  size_t deletions(Text stream) const;
  size_t locks() const { return tables[Table::kSessionKeys].size(); }

  const std::string name;
  Config config;
  Tables tables;
  bool leads = true, quorum = true;
  uint64_t term = 1, barriers = 0;
  Duration commit_time = 1ms;
  std::function<void(Text command)> before_commit, after_commit;
  std::vector<std::string> log;

 private:
  class Server;
  std::string Execute(std::string command, bool leased);
  std::string Commit(Text command);
  std::string Session();

  Lab& lab_;
  sim::rig::Cluster cluster_;
  std::shared_ptr<Server> server_;  // requests keep a stopped one alive
};

class Lab {
 public:
  static constexpr Duration kLatency = 5ms;  // each way

  // Runs each episode in a new Lab. Findings are reported under `oracle`.
  static void Run(sim::TrialRun& run, const char* oracle,
                  const std::vector<std::function<void(Lab&)>>& episodes);

  // A site replaces an earlier one of that name, as a new cluster.
  Site& Add(const std::string& name, Site::Config config = {});
  // In both directions; `cut` has single directions.
  void Cut(const std::string& a, const std::string& b) { cut.insert({{a, b}, {b, a}}); }
  absl::StatusOr<http::Response> Carry(const std::string& from, const std::string& to,
                                       const http::Request& sent);

  uint64_t Below(uint64_t limit) { return run.random().Below(limit); }
  uint64_t Between(uint64_t low, uint64_t high) { return run.random().Between(low, high); }
  bool OneIn(uint64_t n) { return Below(n) == 0; }
  std::string Any(std::initializer_list<Text> choices) {
    return std::string(choices.begin()[Below(choices.size())]);
  }
  // 0 to count - 1, in random order.
  std::vector<size_t> Shuffled(size_t count);

  Instant now() const { return env.clock.Now(); }
  uint64_t MillisSince(Instant then) const { return static_cast<uint64_t>(ToMillis(now() - then)); }
  void Sleep(Duration time) const;
  void Note(Text text);
  void Require(bool holds, Text expectation);
  void Equal(Text what, Text actual, Text expected);
  void Equal(Text what, const Content& actual, const Content& expected);
  void Contains(Text what, Text actual, Text part);
  void Within(Text what, uint64_t actual, uint64_t low, uint64_t high);
  void Await(Duration limit, Text expectation, absl::FunctionRef<bool()> holds);
  // Requires the site's rows to become these.
  void AwaitRows(Duration limit, const Site& site, Text stream, const Content& expected);

  sim::TrialRun& run;
  const env::Env env;
  std::set<std::string> names;                        // in the WAN pool, scripted ones included
  std::set<std::pair<std::string, std::string>> cut;  // requester and receiver
  Duration latency = kLatency;
  std::function<void(Message&)> on_request, on_response;

 private:
  Lab(sim::TrialRun& run_in, const env::Env& env_in, const char* oracle)
      : run(run_in), env(env_in), oracle_(oracle) {}

  const char* const oracle_;
  std::vector<std::unique_ptr<Site>> sites_;
  std::map<std::string, Site*> current_;
};

void TryReplicas(sim::TrialRun& run);
void TrySharing(sim::TrialRun& run);
void TryStreams(sim::TrialRun& run);
void TryContacts(sim::TrialRun& run);
void TryFailovers(sim::TrialRun& run);

}  // namespace konsul::federation::trial

#endif  // KONSUL_SIM_TRIALS_FEDERATION_LAB_H_

// What a run and its workloads share: the servers that clients can ask, the history of what clients
// did, and the machines that they run on.
//
// Owned by the runner; outlives the workloads and all processes. Methods are not for fibers, unless
// a comment says so.
#ifndef KONSUL_SIM_WORKLOADS_CONTEXT_H_
#define KONSUL_SIM_WORKLOADS_CONTEXT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "chaos/experiment.h"
#include "core/env/env.h"
#include "core/http/message.h"
#include "sim/checkers/findings.h"
#include "sim/checkers/history.h"
#include "sim/checkers/restores.h"
#include "sim/checkers/server_oracle.h"
#include "sim/workloads/provisioner.h"
#include "sim/workloads/stage.h"
#include "sim/world.h"

namespace konsul::report {
class Recorder;
}

namespace konsul::workloads {

struct Files;

// The IP address 10.B.C.D of the first datacenter is 10.(B+10).C.D in the second, and so on.
std::string AddressIn(size_t datacenter, size_t b, size_t c, size_t d);
size_t DatacenterOf(const sim::ClientHost& host);
// Where the fault `clone` starts the copy of a server or agent with this address.
std::string AddressOfCopy(const std::string& original);

// The node has certainly not carried out the request, for a reason that passes: load, a token that
// it cannot verify without a leader, or an upgrade that is not complete.
bool IsRefusal(int status, absl::string_view body);
inline bool IsRefusal(const absl::StatusOr<http::Response>& response) {
  return response.ok() && IsRefusal(response->status, response->body);
}

// What a workload that spans datacenters needs to know of each.
struct Site {
  struct Node {
    std::string name;
    env::Endpoint http;
  };

  // Whether an agent or a deployed server has this IP address.
  bool Has(const std::string& host) const;

  // The deployed ones. An operator changes the list, so keep no reference across a suspension.
  std::vector<Node> servers;
  std::vector<Node> machines;  // for servers, including the spares; empty on real clusters
  std::vector<Node> agents;
  std::vector<Node> programs;            // the user's, on real clusters
  std::vector<env::Endpoint> entrances;  // HTTP addresses of its agents, or else of its servers
  // Like Context::client_programs.
  std::vector<std::function<void(const env::Env&, size_t client)>> client_programs;
};

// Except for `sites` and `replicated`, everything here is of the first datacenter.
struct Context {
  Context(Stage& stage_, const chaos::Experiment& experiment_, checkers::Findings& findings_,
          std::vector<checkers::ServerOracle*>& server_oracles_, std::string scratch_)
      : stage(stage_),
        experiment(experiment_),
        findings(findings_),
        server_oracles(server_oracles_),
        scratch(std::move(scratch_)) {}

  Stage& stage;
  const chaos::Experiment& experiment;
  checkers::Findings& findings;
  // All that are told what servers do. A workload whose oracle needs this adds itself.
  std::vector<checkers::ServerOracle*>& server_oracles;
  const std::string scratch;             // a directory on a memory file system, for tables
  report::Recorder* recorder = nullptr;  // null when nobody wants a picture
  Duration timeout{};                    // of one request of a client
  Provisioner* provisioner = nullptr;
  // Of runs against an existing cluster: the ACL token, and the prefix of all keys.
  std::string token;
  std::string key_prefix;
  // Runs the command of an exec probe, on the calling fiber. Null in the simulator.
  std::function<absl::Status(const env::Env&, const chaos::Probe&)> execute;
  sim::ClientHost* auditor = nullptr;  // see WhenAllIsWell

  // For clients on their fibers: where servers are now, and what clients did. Where the topology
  // has agents, these take the servers' place.
  std::vector<env::Endpoint> servers;
  std::vector<Machine> agents;
  // During a migration, `servers` has those of a second cluster too. Clients begin no operation
  // with these IP addresses.
  std::set<std::string> closed;
  checkers::History history;
  std::vector<Site> sites;  // by datacenter
  // Operations on replicated data. The report shows them; they need not be linearizable.
  checkers::History replicated;
  checkers::Restores restores{[this] { return Now(); }};
  // Of the workloads that restore snapshots, the name of the only one that does so during faults.
  std::string restorer;
  // To be called before a restore, with the interval in which the snapshot was saved.
  std::function<void(Duration from, Duration to)> before_restore = [](Duration, Duration) {};
  // Called with the IP address of an agent that is asked to shut down, and so to leave.
  std::function<void(const std::string&)> before_leave = [](const std::string&) {};
  bool begun = false;  // all workloads have set up what they need, so snapshots may be saved
  bool acls = false;
  bool admits_servers = true;    // false while no single gossip key would let a new server join
  Duration servers_changed{-1};  // when the operator last added, removed or restarted a server
  Duration disturbed_until{};    // by a workload; no workload settles before then
  std::set<std::string> starting_agents;       // that do not serve yet, as without a certificate
  std::shared_ptr<Files> files;                // of all models (episode.h)
  std::map<std::string, std::string> skipped;  // workloads that do not run, with the reasons
  std::vector<std::string> in_use;             // the invariants of the workloads that run
  uint64_t values_written = 0;                 // makes each value of the run unique
  Duration last_acked_write{-1};               // negative before the first
  bool stop = false;                           // clients end after the operation under way

  // Programs of the client machines in the topology (c1, c2...), which are hit by faults as well.
  // Each runs on a fiber of its own on every such machine, again after each restart of the machine.
  // `client` is the machine's position.
  std::vector<std::function<void(const env::Env&, size_t client)>> client_programs;

  // The world's true time; clients' own clocks may be wrong. Also for fibers.
  Duration Now() const { return stage.Now(); }
  // For workloads that run only in the simulator.
  sim::World& world() const;
  // The greatest difference so far between the wall clocks of two servers, or one and the true
  // time; at least `minimum`. Only in the simulator. Also for fibers.
  Duration ClockSkew(Duration minimum = {}) const;
  bool IsClosed(const env::Endpoint& server) const { return closed.contains(server.host); }
  // A request with the token. Also for fibers.
  http::Request Request(const char* method, const std::string& target, std::string body = "") const;
  // True when the run is to end: an oracle has found something, or the last event that the caller
  // wants to see has happened.
  bool failed() const { return !findings.empty() || stage.Interrupted(); }
  // Where damage may meet any copy, nobody can promise that the cluster works again.
  bool may_be_ruined() const { return experiment.blast_radius.damage_anywhere; }

  // A further machine, which no fault hits. To be called from constructors of workloads: the
  // address follows from the workload's place in the list, so that it does not depend on the
  // others.
  sim::ClientHost& AddClientHost(const std::string& name, size_t datacenter = 0);
  // The same, for workloads that run only in the simulator.
  sim::Host& AddHost(const std::string& name, size_t datacenter = 0);
  void BeginWorkload(size_t place) { place_ = place, hosts_ = 0; }
  // Starts a process with `count` clients, each on a fiber of its own.
  static void StartClients(sim::ClientHost& host, const char* name, size_t count,
                           std::function<void(const env::Env&, size_t number)> client);
  // Registers a client whose operations are in the history; returns its number there.
  uint32_t AddClient(std::string name);
  const std::vector<std::string>& clients() const { return clients_; }

  // Runs `work` on the auditor, a machine that no client uses, and waits for its end. To be used
  // when nothing is broken any more: it is a liveness finding if the work fails or takes longer
  // than `limit`.
  void WhenAllIsWell(const char* what, Duration limit,
                     const std::function<absl::Status(const env::Env&)>& work);

  // Marks in the picture of the run: a phase begins; an oracle looks at what there is.
  void Phase(const char* name) const;
  void Checks(const char* invariant) const;

 private:
  std::vector<std::string> clients_;
  size_t place_ = 1;  // of the workload that is being made; at first the auditor
  size_t hosts_ = 0;  // that it has
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_CONTEXT_H_

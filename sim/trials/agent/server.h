// One server without Raft: a command is applied to real tables after a millisecond. A token's
// secret spells its rights to all nodes, to "web" and to "db", such as "rwd" for read, write, deny.
// Calls suspend; errors are those of server::Consensus.
#ifndef KONSUL_SIM_TRIALS_AGENT_SERVER_H_
#define KONSUL_SIM_TRIALS_AGENT_SERVER_H_

#include <map>
#include <memory>
#include <string>

#include "absl/strings/match.h"
#include "core/acl/policy/rules.h"
#include "core/api/endpoint.h"
#include "core/features/table_machine.h"
#include "core/http/uri.h"
#include "sim/trials/agent/support.h"
#include "storage/lmdb/store.h"

namespace konsul::sim::agent_trials {

class Server final : server::Consensus, server::Operator, api::AccessControl {
 public:
  Server(const env::Env& env, bool acls)
      : env_(env),
        watches_(env.scheduler),
        changes_(env.scheduler),
        node_(env, {*this, *this, *store_, watches_, changes_, process_}, {}) {
    if (acls) node_.access = this;
  }

  api::Node& node() { return node_; }
  // Routes by method and path, as the HTTP server does.
  http::Response Handle(const api::Endpoints& endpoints, http::Request request) {
    http::ParseTarget(request.method, request.target, request.path, request.query).IgnoreError();
    for (const api::Endpoint& each : endpoints) {
      const absl::string_view path = each.path.substr(0, each.path.find('{'));
      const bool fits =
          path == each.path ? request.path == path : absl::StartsWith(request.path, path);
      if (fits && each.method == request.method)
        return api::AnswerTo(each, node_, request, request.path.substr(path.size()));
    }
    return http::Response::Text(404, "no route");
  }

  bool has_leader = true;

 private:
  struct Rights final : api::Identity {
    bool IsCurrent() const override { return true; }
    Instant Watch(fiber::Continuation&) const override { return Instant::Never(); }
  };

  absl::StatusOr<std::shared_ptr<const api::Identity>> Resolve(absl::string_view secret,
                                                               Freshness) override {
    std::shared_ptr<Rights>& rights = identities_[std::string(secret)];
    if (rights != nullptr) return rights;
    constexpr const char* kSubjects[] = {R"(node_prefix "")", R"(service "web")",
                                         R"(service "db")"};
    std::string text;
    for (size_t i = 0; i < secret.size(); ++i) {
      const char* access = secret[i] == 'w' ? "write" : secret[i] == 'r' ? "read" : "deny";
      absl::StrAppend(&text, kSubjects[i], " { policy = \"", access, "\" }\n");
    }
    KONSUL_ASSIGN_OR_RETURN(auto rules, policy::ParseRules(text, policy::UnknownKeys::kRefused));
    rights = std::make_shared<Rights>();
    rights->authorizer = policy::Authorizer({{"", std::make_shared<policy::Rules>(rules)}});
    return rights;
  }

  absl::StatusOr<std::string> Execute(std::string command, Instant deadline) override {
    KONSUL_RETURN_IF_ERROR(ReadBarrier({}, deadline).status());
    KONSUL_ASSIGN_OR_RETURN(auto results, machine_->Apply({{machine_->applied() + 1, command}}));
    return results.front();
  }
  absl::StatusOr<server::ReadPoint> ReadBarrier(server::Consistency, Instant) override {
    KONSUL_RETURN_IF_ERROR(env_.Sleep(1ms));
    if (!has_leader) return absl::DeadlineExceededError("no leader");
    return server::ReadPoint();
  }
  std::string LeaderAddress() const override { return ""; }
  std::vector<std::string> PeerAddresses() const override { return {}; }

  static absl::Status Unused() { return absl::UnimplementedError("not a part of this trial"); }
  server::ServerStats Stats() const override { return {.name = kNode}; }
  absl::StatusOr<server::Membership> Members(bool, Instant) override { return Unused(); }
  absl::Status TransferLeadership(NodeId, Instant) override { return Unused(); }
  absl::Status AddServer(const raft::Member&, Instant) override { return Unused(); }
  absl::Status RemoveServer(NodeId, Instant) override { return Unused(); }
  absl::Status Leave(bool, Instant) override { return Unused(); }
  absl::StatusOr<Index> TakeSnapshot(Instant) override { return Unused(); }
  absl::StatusOr<std::unique_ptr<server::SnapshotFile>> OpenSnapshot(Instant) override {
    return Unused();
  }
  absl::StatusOr<std::unique_ptr<server::SnapshotSpool>> SpoolSnapshot() override {
    return Unused();
  }
  absl::Status SweepSnapshots() override { return Unused(); }
  absl::Status Join(const std::string&, Instant) override { return Unused(); }

  const env::Env env_;
  std::map<std::string, std::shared_ptr<Rights>> identities_;
  std::unique_ptr<lmdb::Store> store_ = lmdb::Store::OpenInMemory({.map_bytes = 64 << 20}).value();
  std::unique_ptr<features::TableMachine> machine_ = features::TableMachine::Open(*store_).value();
  state::WatchIndex watches_;
  state::ChangeLog changes_;
  api::NoProcess process_;
  api::Node node_;
};

}  // namespace konsul::sim::agent_trials

#endif  // KONSUL_SIM_TRIALS_AGENT_SERVER_H_

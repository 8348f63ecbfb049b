// One server without Raft: a command is applied to real tables after a millisecond. A token's
// secret spells its rights to all nodes, to "web" and to "db", such as "rwd" for read, write, deny.
// Calls suspend; errors are those of server::Consensus.
#ifndef KONSUL_SIM_TRIALS_AGENT_SERVER_H_
#define KONSUL_SIM_TRIALS_AGENT_SERVER_H_

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "sim/rig/cluster.h"
#include "sim/rig/rig.h"
#include "sim/trials/agent/support.h"
#include "storage/lmdb/store.h"

namespace konsul::sim::agent_trials {

class Server {
 public:
  // `agent`, if not null, must be valid during requests.
  Server(const env::Env& env, bool acls, api::Endpoints endpoints, agent::Agent* agent = nullptr)
      : cluster_(env.scheduler, *store_),
        rig_(env, cluster_.Parts(),
             {.endpoints = std::move(endpoints),
              .agent = agent,
              .access = acls ? &tokens_ : nullptr}) {
    cluster_.stats.name = kNode;
    cluster_.read_point = {};
    cluster_.on_barrier = [this] { return Reach(); };
    cluster_.on_execute = [this](const std::string&) -> rig::Cluster::Result {
      KONSUL_RETURN_IF_ERROR(Reach());
      return std::nullopt;
    };
  }

  api::Node& node() { return rig_.node; }
  http::Response Handle(const http::Request& request) { return rig_.Handle(rig::Parsed(request)); }

  bool has_leader = true;

 private:
  absl::Status Reach() {
    KONSUL_RETURN_IF_ERROR(node().env.Sleep(1ms));
    return has_leader ? absl::OkStatus() : absl::DeadlineExceededError("no leader");
  }

  std::shared_ptr<const api::Identity> Resolve(absl::string_view secret) {
    std::shared_ptr<const api::Identity>& identity = identities_[std::string(secret)];
    if (identity != nullptr) return identity;
    constexpr const char* kSubjects[] = {R"(node_prefix "")", R"(service "web")",
                                         R"(service "db")"};
    std::string text;
    for (size_t i = 0; i < secret.size(); ++i) {
      const char* access = secret[i] == 'w' ? "write" : secret[i] == 'r' ? "read" : "deny";
      absl::StrAppend(&text, kSubjects[i], " { policy = \"", access, "\" }\n");
    }
    return identity = rig::IdentityOf("", text);
  }

  std::map<std::string, std::shared_ptr<const api::Identity>> identities_;
  rig::Tokens tokens_{std::bind_front(&Server::Resolve, this)};
  std::unique_ptr<lmdb::Store> store_ = lmdb::Store::OpenInMemory({.map_bytes = 64 << 20}).value();
  rig::Cluster cluster_;
  rig::Rig rig_;
};

}  // namespace konsul::sim::agent_trials

#endif  // KONSUL_SIM_TRIALS_AGENT_SERVER_H_

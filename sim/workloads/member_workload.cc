// Agents that are no servers, on machines of their own: members of the servers' pool, each with a
// service. They die, stand still, leave and come back, some with an empty disk; all but the first,
// which nobody may ever take for failed. When all is well again, every server has to know every
// member as it is, and the catalog, too: with the services that were registered, as none of them
// was away for long enough to be forgotten.
#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/server/node_uuid.h"
#include "net/gossip/driver.h"
#include "net/http/client.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr uint16_t kGossipPort = 8301;
// Long enough for others to notice it, and for a leader to believe them.
constexpr uint64_t kAwayMaxMs = 40'000;
constexpr uint64_t kThereMaxMs = 20'000;
constexpr Duration kGoodBye = 10s;  // takes less
constexpr Duration kRemoval = 20s;
constexpr Duration kTimeout = 5s;
constexpr Duration kRejoinInterval = 5s;
constexpr Duration kBetweenLooks = 500ms;
// Who was taken for failed is tried again, refutes it, and everybody hears of that.
constexpr Duration kAgreement = 60s;
constexpr char kRegistration[] =
    R"({"Node":"$0","SkipNodeUpdate":true,"Service":{"ID":"web","Service":"web","Port":80}})";

struct Agent {
  sim::Host* host = nullptr;
  std::string name;
  uint64_t disks = 1;       // each makes it another node
  bool registered = false;  // its service, as this node
  Duration sent{};          // that registration
  bool left = false;        // and did not come back
};

std::string TextOf(const boost::json::value& row, const char* key) {
  const auto* object = row.if_object();
  const auto* value = object == nullptr ? nullptr : object->if_contains(key);
  if (value == nullptr) return "";
  return value->is_string() ? value->as_string().c_str() : boost::json::serialize(*value);
}

absl::StatusOr<boost::json::value> Get(const env::Env& env, const env::Endpoint& server,
                                       const std::string& target) {
  http::Client client(env, server);
  const auto reply = client.Do(http::Request::Make("GET", target), env.After(kTimeout));
  KONSUL_RETURN_IF_ERROR(Answered(target, client, reply));
  boost::system::error_code error;
  boost::json::value value = boost::json::parse(reply->body, error);
  if (error) return absl::InternalError(absl::StrCat(target, " is no JSON"));
  return value;
}

absl::StatusOr<boost::json::array> GetList(const env::Env& env, const env::Endpoint& server,
                                           const std::string& target) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, Get(env, server, target));
  if (!value.is_array()) return absl::InternalError(absl::StrCat(target, " is no list"));
  return value.as_array();
}

// Gossip reconnects to failed members, but not to those that left: the agent has to join again.
bool KnowsServer(const gossip::Gossip& pool) {
  bool known = false;
  pool.ForEachServer(
      [&](const gossip::Member& server) { known |= server.state != gossip::State::kLeft; });
  return known;
}

bool MustJoin(const gossip::Gossip& pool) { return pool.members_up() < 2 || !KnowsServer(pool); }

class MemberWorkload final : public Workload {
 public:
  MemberWorkload(Context& context, uint64_t agents)
      : context_(context), random_(context.stage.Fork("members")) {
    for (uint64_t i = 1; i <= agents; ++i) {
      const std::string name = absl::StrCat("m", i);
      agents_.push_back({&context.AddHost(name), name});
    }
    witness_ = &context.AddHost("witness");
  }

  void Begin() override {
    for (Agent& agent : agents_) Start(agent);
    Context::StartClients(*witness_, "witness", 1,
                          [this](const env::Env& env, size_t) { Watch(env); });
  }
  void BeginFaults() override {
    for (size_t i = 1; i < agents_.size(); ++i) Harm(agents_[i]);
  }
  void Healed(bool /*all*/) override {
    healed_ = true;
    StartAll();
    // Those that were about to leave.
    context_.world().After(kGoodBye, [this] { StartAll(); });
  }

  void Settle() override {
    witness_->Kill();
    if (context_.may_be_ruined()) return;
    context_.Phase("members and the catalog agree");
    context_.WhenAllIsWell(
        "the members of the pool", kAgreement + 10s, [this](const env::Env& env) {
          absl::Status status;
          for (const Instant end = env.After(kAgreement); env.clock.Now() < end;) {
            status = Look(env);
            if (status.ok() || absl::IsCancelled(status)) return status;
            KONSUL_RETURN_IF_ERROR(env.Sleep(kBetweenLooks));
          }
          return status;
        });
    for (Agent& agent : agents_) agent.host->Kill();
  }
  void Summarize(Summary& out) const override {
    out.probes["agents-killed"] = killed_;
    out.probes["agents-paused"] = paused_;
    out.probes["agents-left"] = left_;
    out.probes["agents-replaced"] = replaced_;
  }

 private:
  env::Endpoint AnyServer() { return servers_[random_.Below(servers_.size())].http; }

  // What an agent's process is.
  void Run(const env::Env& env, Agent& agent) {
    gossip::Profile self;
    self.name = agent.name;
    self.id = IdOf(agent);
    self.address = {agent.host->ip(), kGossipPort};
    self.datacenter = "dc1";
    self.role = gossip::kClientRole;
    self.since_ms = static_cast<uint64_t>(env.clock.WallNow().ns / 1'000'000);
    gossip::DriverOptions options;
    options.datacenter = self.datacenter;
    gossip::Driver driver(env, options, self, nullptr);
    const auto ports = gossip::Listen(env.network, self.address);
    if (!ports.ok()) return;
    if (!AwaitRemoval(env, agent)) return;
    fiber::Group serving(env.scheduler);
    serving.Spawn("gossip", [&] { driver.Run(*ports); });
    while (MustJoin(driver.gossip()) || !agent.registered) {
      const env::Endpoint server = AnyServer();
      if (MustJoin(driver.gossip())) {
        (void)driver.Join({{server.host, kGossipPort}});
      } else {
        Register(env, server, agent);
      }
      if (!env.Sleep(kBetweenLooks).ok()) return;
    }
    const bool leaves = &agent != &agents_.front() && random_.Chance(1, 3);
    const Duration there = std::chrono::milliseconds(random_.Between(1, kThereMaxMs));
    if (!leaves || !env.Sleep(there).ok() || healed_) {
      while (env.Sleep(kRejoinInterval).ok()) {
        if (!KnowsServer(driver.gossip())) (void)driver.Join({{AnyServer().host, kGossipPort}});
      }
      return;
    }
    agent.registered = false;
    agent.left = true;
    ++left_;
    (void)driver.Leave();
    serving.Cancel();
  }

  // Whoever has left is removed from the catalog. If it came back before, a leader that has not
  // heard of it might remove it afterwards, and nobody would register its service again. Unless
  // nobody was there to hear the good-bye.
  bool AwaitRemoval(const env::Env& env, Agent& agent) {
    const Instant end = env.After(kRemoval);
    while (agent.left && env.clock.Now() < end) {
      const env::Endpoint server = AnyServer();
      const auto nodes = GetList(env, server, "/v1/catalog/nodes?consistent");
      agent.left = !nodes.ok() ||
                   std::any_of(nodes->begin(), nodes->end(), [&](const boost::json::value& row) {
                     return TextOf(row, "Node") == agent.name;
                   });
      if (agent.left && !env.Sleep(kBetweenLooks).ok()) return false;
    }
    agent.left = false;
    return true;
  }

  static std::string IdOf(const Agent& agent) {
    const uint64_t hash = HashName(absl::StrCat(agent.name, " ", agent.disks));
    // Some were given one.
    return hash % 2 == 0 ? server::NodeUuid(NodeId(hash)) : FormatUuid(hash, hash);
  }

  void Register(const env::Env& env, const env::Endpoint& server, Agent& agent) {
    http::Client client(env, server);
    // Nobody but the leader makes the node, which may still be the one before.
    const auto nodes = GetList(env, server, "/v1/catalog/nodes");
    const bool is_there =
        nodes.ok() && std::any_of(nodes->begin(), nodes->end(), [&](const boost::json::value& row) {
          return TextOf(row, "ID") == IdOf(agent);
        });
    if (!is_there) return;
    const Duration sent = context_.Now();
    const auto reply = client.Do(http::Request::Make("PUT", "/v1/catalog/register",
                                                     absl::Substitute(kRegistration, agent.name)),
                                 env.After(kTimeout));
    agent.registered = reply.ok() && reply->status == 200;
    if (agent.registered) agent.sent = sent;
  }

  void Start(Agent& agent) {
    if (agent.host->running()) return;
    agent.host->Start([this, &agent](const env::Env& env) { Run(env, agent); });
  }

  void StartAll() {
    for (Agent& agent : agents_) {
      agent.host->Resume();
      Start(agent);
    }
  }

  // Not on a fiber: one fault after the other, until all is healed.
  void Harm(Agent& agent) {
    if (healed_) return;
    Duration away{};
    if (!agent.host->running()) {
      Start(agent);
    } else if (random_.Chance(1, 2)) {
      away = Away();
      agent.host->Pause(away);
      ++paused_;
    } else {
      agent.host->Kill();
      ++killed_;
      if (random_.Chance(1, 3)) {
        agent.host->disk().Wipe();
        ++agent.disks;
        agent.registered = false;
        ++replaced_;
      }
      context_.world().After(Away(), [this, &agent] { Harm(agent); });
      return;
    }
    away += std::chrono::milliseconds(random_.Between(1, kThereMaxMs));
    context_.world().After(away, [this, &agent] { Harm(agent); });
  }
  Duration Away() { return std::chrono::milliseconds(random_.Between(1, kAwayMaxMs)); }

  // The first agent is well all the time, so nobody may say that it is not.
  void Watch(const env::Env& env) {
    const std::string& name = agents_.front().name;
    while (env.Sleep(kBetweenLooks).ok()) {
      const env::Endpoint server = AnyServer();
      const auto checks = GetList(env, server, absl::StrCat("/v1/health/node/", name));
      if (!checks.ok()) continue;
      for (const boost::json::value& check : *checks) {
        if (TextOf(check, "Status") == "passing") continue;
        context_.findings.Report("false-failure", absl::StrCat(name, " is well all the time, and ",
                                                               boost::json::serialize(check)));
      }
    }
  }

  // What is not as it should be.
  absl::Status Look(const env::Env& env) {
    for (const auto& [name, server] : servers_) {
      KONSUL_ASSIGN_OR_RETURN(const auto members, GetList(env, server, "/v1/agent/members"));
      std::map<std::string, std::string> alive;  // name -> id
      size_t servers = 0;
      for (const boost::json::value& member : members) {
        if (TextOf(member, "Status") != "1") continue;
        const boost::json::value& tags = member.at("Tags");
        if (TextOf(tags, "role") == "consul") ++servers;
        alive[TextOf(member, "Name")] = TextOf(tags, "id");
      }
      for (const Agent& agent : agents_) {
        if (alive[agent.name] == IdOf(agent)) continue;
        return absl::InternalError(
            absl::StrCat(server.host, " does not know that ", agent.name, " is there"));
      }
      if (servers < servers_.size()) {
        return absl::InternalError(
            absl::StrCat(server.host, " knows ", servers, " servers of ", servers_.size()));
      }
    }
    for (Agent& agent : agents_) {
      if (context_.restores.Since(agent.sent)) Register(env, AnyServer(), agent);
      KONSUL_RETURN_IF_ERROR(LookAt(env, agent));
    }
    return CountVotes(env);
  }

  // Whoever has lost its vote while it was away has it back.
  absl::Status CountVotes(const env::Env& env) {
    KONSUL_ASSIGN_OR_RETURN(const boost::json::value configuration,
                            Get(env, servers_.front().http, "/v1/operator/raft/configuration"));
    size_t voters = 0;
    for (const boost::json::value& server : configuration.at("Servers").as_array()) {
      if (TextOf(server, "Voter") == "true") ++voters;
    }
    // With zones, that workload judges the voters.
    if (voters == servers_.size() || context_.experiment.Get("redundancyZones") > 0)
      return absl::OkStatus();
    return absl::InternalError(absl::StrCat(voters, " of ", servers_.size(), " servers vote"));
  }

  absl::Status LookAt(const env::Env& env, const Agent& agent) {
    KONSUL_ASSIGN_OR_RETURN(
        const auto instances,
        GetList(env, servers_.front().http, "/v1/health/service/web?consistent&passing"));
    for (const boost::json::value& instance : instances) {
      if (TextOf(instance.at("Node"), "ID") == IdOf(agent)) return absl::OkStatus();
    }
    KONSUL_ASSIGN_OR_RETURN(
        const auto checks,
        GetList(env, servers_.front().http, absl::StrCat("/v1/health/node/", agent.name)));
    return absl::InternalError(
        absl::StrCat("the service of ", agent.name,
                     " cannot be used; checks of the node: ", boost::json::serialize(checks)));
  }

  Context& context_;
  const std::vector<Site::Node>& servers_ = context_.sites[0].servers;
  env::Random random_;
  std::vector<Agent> agents_;
  sim::Host* witness_ = nullptr;
  bool healed_ = false;
  uint64_t killed_ = 0, paused_ = 0, left_ = 0, replaced_ = 0;
};

}  // namespace

WorkloadType Members() {
  return {.name = "gossip-member",
          .usual = 3,
          .needs = kPrimary | kOpenGossip,
          .settings = {{"members"}},
          .invariants = {{"false-failure", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t members = context.experiment.Get("members");
            if (members == 0) return nullptr;
            return std::make_unique<MemberWorkload>(context, members);
          }};
}

}  // namespace konsul::workloads

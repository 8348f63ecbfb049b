// Watches the nodes that the fault `clone` has copied (sim/checkers/originals.h). After each copy,
// a client agent is given a service, a session and a lock that its copy does not know.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "net/http/client.h"
#include "sim/checkers/originals.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

class CopyWorkload final : public Workload {
 public:
  explicit CopyWorkload(Context& context) : context_(context), oracle_(context.findings) {
    for (size_t d = 0; d < context.sites.size(); ++d) {
      const Site& site = context.sites[d];
      for (const Site::Node& node : site.machines.empty() ? site.servers : site.machines) {
        originals_.push_back({node, d, true});
      }
      for (const Site::Node& node : site.agents) originals_.push_back({node, d, false});
    }
  }

  void FaultsChanged(const std::vector<const chaos::Injection*>& faults) override {
    std::set<std::string> copied;
    std::set<std::string> harmed;
    for (const Original& original : originals_) {
      const std::string& name = original.node.name;
      for (const chaos::Injection* fault : faults) {
        if (fault->kind != Kind::kClone && Harms(*fault, original)) harmed.insert(name);
        if (fault->kind == Kind::kClone && Harms(*fault, original)) copied.insert(name);
      }
      // Until it gossips, its copy cannot tell it from an agent that is down.
      if (copied.contains(name) && context_.starting_agents.contains(name))
        oracle_.OnHarm(name, context_.Now());
    }
    oracle_.OnFaults(context_.Now(), copied, harmed);
    if (copied.empty() || host_ != nullptr) return;
    // Only now, so that a fault that never fires leaves the trace as it is.
    host_ = &context_.stage.AddHost("copy-watcher", AddressIn(0, 3, 2, 1));
    context_.Checks(checkers::kOriginalUnharmed);
    Context::StartClients(*host_, "copy-watcher", originals_.size(),
                          [this](const env::Env& env, size_t i) {
                            while (env.Sleep(kInterval).ok()) Step(env, originals_[i]);
                          });
  }

  void Settle() override {
    if (host_ == nullptr) return;
    context_.stage.RunUntilTrue(
        [this] { return context_.failed() || !oracle_.JudgesAny(context_.Now()); },
        checkers::Originals::kAftermath);
    host_->Kill();
  }

  void Summarize(Summary& out) const override {
    out.probes["original-addresses-judged"] = oracle_.addresses_judged();
    out.probes["original-holdings-judged"] = oracle_.holdings_judged();
  }

 private:
  using Kind = chaos::Injection::Kind;
  static constexpr Duration kInterval = 100ms;
  static constexpr Duration kTimeout = 2s;

  struct Original {
    Site::Node node;
    size_t datacenter = 0;
    bool server = false;
    uint64_t copy = 0;  // for which it has, or is getting, the following
    bool registered = false;
    std::string session = {};
    bool locked = false;

    // Node names repeat in every datacenter.
    std::string Name() const { return node.name.substr(node.name.rfind('-') + 1); }
    std::string Service() const { return absl::StrCat("copied-", node.name, "-", copy); }
    std::string Lock() const { return absl::StrCat("/v1/kv/", Service()); }
  };

  // Gossip may declare an agent failed that lacks any one link. A node redials after a reset.
  static bool Harms(const chaos::Injection& fault, const Original& original) {
    if (fault.kind == Kind::kReset || fault.kind == Kind::kHalfOpen) return false;
    const std::string& name = original.node.name;
    const auto touches = [&](const chaos::Link& link) {
      return link.from == name || link.to == name;
    };
    return std::ranges::count(fault.targets, name) > 0 ||
           (!original.server && std::ranges::any_of(fault.links, touches));
  }

  // The body of a successful response; null for 404.
  std::optional<Json> Send(const env::Env& env, const env::Endpoint& to, const char* method,
                           const std::string& target, const std::string& body = "") const {
    http::Client client(env, to);
    const auto response = client.Do(context_.Request(method, target, body), env.After(kTimeout));
    if (!response.ok()) return std::nullopt;
    if (response->status == 404 && response->body.empty()) return Json();
    if (response->status != 200) return std::nullopt;
    return ParseJson(response->body);
  }

  std::optional<Json> Read(const env::Env& env, const Original& original,
                           const std::string& target) {
    const std::vector<Site::Node>& servers = context_.sites[original.datacenter].servers;
    const env::Endpoint server = servers[reads_++ % servers.size()].http;
    std::optional<Json> body = Send(env, server, "GET", target + "?consistent");
    NoteOtherHarm(original);
    return body;
  }

  void NoteOtherHarm(const Original& original) {
    // The rotation workload can make agents miss a CA, by waiting only 200 ms for them.
    if (!original.server && context_.Now() < context_.disturbed_until)
      oracle_.OnHarm(original.node.name, context_.Now());
    if (original.datacenter != 0) return;
    if (original.server && context_.servers_changed >= 0s) {
      oracle_.OnHarm(original.node.name, context_.servers_changed);
    }
    if (context_.restores.all().empty()) return;
    oracle_.OnHarm(original.node.name,
                   std::min(context_.Now(), context_.restores.all().back().applied));
  }

  void Step(const env::Env& env, Original& original) {
    const uint64_t copy = oracle_.JudgedCopy(original.node.name, context_.Now());
    if (copy == 0) return;
    if (copy != original.copy)
      original = {original.node, original.datacenter, original.server, copy};
    if (original.server) {
      CheckConfiguration(env, original);
    } else {
      Equip(env, original);
      CheckLock(env, original);
    }
    CheckCatalog(env, original);
  }

  void Equip(const env::Env& env, Original& agent) const {
    const auto put = [&](const std::string& target, const std::string& body = "") {
      return Send(env, agent.node.http, "PUT", target, body);
    };
    if (!agent.registered) {
      const std::string service = absl::StrCat(R"({"Name":")", agent.Service(), R"("})");
      agent.registered = put("/v1/agent/service/register", service).has_value();
    }
    if (agent.session.empty())
      agent.session = TextAt(put("/v1/session/create").value_or(Json()), "/ID");
    if (agent.session.empty() || agent.locked) return;
    agent.locked =
        put(absl::StrCat(agent.Lock(), "?acquire=", agent.session)).value_or(Json()) == true;
  }

  void CheckConfiguration(const env::Env& env, const Original& server) {
    const Json body = Read(env, server, "/v1/operator/raft/configuration").value_or(Json());
    const Json& members = At(body, "/Servers");
    if (!members.is_array()) return;
    for (const Json& member : members.get_array()) {
      if (TextAt(member, "/Node") != server.Name()) continue;
      const std::string address = TextAt(member, "/Address");
      oracle_.OnAddress(server.node.name, context_.Now(), "the Raft configuration",
                        address.substr(0, address.find(':')), server.node.http.host);
    }
  }

  void CheckCatalog(const env::Env& env, const Original& original) {
    const std::optional<Json> body = Read(env, original, "/v1/catalog/node/" + original.Name());
    if (!body.has_value()) return;
    const std::string& name = original.node.name;
    const std::string address = TextAt(*body, "/Node/Address");
    // The catalog model registers servers at this address, to see it repaired.
    constexpr absl::string_view kMisregistered = "a";
    if (!address.empty() && address != kMisregistered) {
      oracle_.OnAddress(name, context_.Now(), "the catalog", address, original.node.http.host);
    }
    oracle_.OnHolding(name, context_.Now(), "service " + original.Service(),
                      !At(*body, "/Services/" + original.Service()).is_null());
  }

  void CheckLock(const env::Env& env, const Original& agent) {
    if (agent.session.empty()) return;
    if (const std::optional<Json> body = Read(env, agent, "/v1/session/info/" + agent.session)) {
      oracle_.OnHolding(agent.node.name, context_.Now(), "session " + agent.session,
                        TextAt(*body, "/0/ID") == agent.session);
    }
    if (const std::optional<Json> body = Read(env, agent, agent.Lock())) {
      oracle_.OnHolding(agent.node.name, context_.Now(), "lock " + agent.Service(),
                        TextAt(*body, "/0/Session") == agent.session);
    }
  }

  Context& context_;
  checkers::Originals oracle_;
  std::vector<Original> originals_;
  uint64_t reads_ = 0;
  sim::ClientHost* host_ = nullptr;  // null until the first copy
};

bool IsClone(const chaos::Fault& fault) {
  const auto* process = std::get_if<chaos::ProcessChaos>(&fault.body);
  return process != nullptr && process->action == chaos::ProcessChaos::Action::kClone;
}

}  // namespace

WorkloadType CopiedNodes() {
  return {.invariants = {{checkers::kOriginalUnharmed, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (std::ranges::none_of(context.experiment.faults, IsClone)) return nullptr;
            return std::make_unique<CopyWorkload>(context);
          }};
}

}  // namespace konsul::workloads

// An operator gives the first datacenter, and those federated with it, their first gossip key
// through the keyring API, and then keeps replacing it. After the faults, every node must be a
// member, and have only the last key.
#include <memory>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/gossip/pool.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "net/http/client.h"
#include "sim/workloads/federation_client.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kKeyringOracle[] = "gossip-keyring";

class KeyringWorkload final : public Workload {
 public:
  explicit KeyringWorkload(Context& context)
      : context_(context), host_(context.AddHost("keyring-operator")) {}

  void ConfigureEverywhere(node::Options& options, bool /*server*/) override {
    options.gossip_key.clear();
    if (token_.empty()) token_ = options.acl.initial_management;
  }

  void ConfigureNewServer(node::Options& options) override {
    absl::Base64Unescape(installed_, &options.gossip_key);
  }

  void BeginFaults() override {
    host_.Start([this](const env::Env& env) {
      std::string old = absl::Base64Escape(gossip::PlaintextKey());
      while (env.Sleep(1s).ok() && !done_) {
        const std::string key = absl::Base64Escape(absl::StrFormat("%032d", rotations_));
        const bool last = context_.stop;
        context_.admits_servers = false;
        status_ = Rotate(env, old, key);
        done_ = last && status_.ok();
        if (!status_.ok()) continue;
        context_.admits_servers = true;
        installed_ = old = key;
        ++rotations_;
      }
    });
  }

  void Settle() override {
    context_.Checks(kKeyringOracle);
    context_.world().RunUntilTrue([&] { return done_ || context_.failed(); }, 3min);
    if (!done_ && !context_.failed())
      context_.findings.Report(kKeyringOracle, std::string(status_.message()));
  }

  void Summarize(Summary& out) const override { out.probes["gossip-keys-rotated"] = rotations_; }

 private:
  absl::StatusOr<std::string> Call(const env::Env& env, const char* method,
                                   const std::string& key = "") {
    http::Request request = http::Request::Make(
        method, absl::StrCat("/v1/operator/keyring", method == std::string("POST") ? "?first" : ""),
        key.empty() ? "" : absl::StrCat(R"({"Key":")", key, R"("})"));
    request.headers.Set("X-Consul-Token", token_);
    const env::Endpoint node = context_.servers[calls_++ % context_.servers.size()];
    KONSUL_ASSIGN_OR_RETURN(const auto response,
                            http::Client(env, node).Do(request, env.After(8s)));
    if (response.status != 200) return absl::UnavailableError(response.body);
    return response.body;
  }

  // Whether every node has `key` among its `field`, and with `alone` no other.
  absl::Status Expect(const env::Env& env, const char* field, const std::string& key, bool alone) {
    KONSUL_ASSIGN_OR_RETURN(const std::string body, Call(env, "GET"));
    KONSUL_ASSIGN_OR_RETURN(const auto pools, record::ParseJson(body));
    size_t nodes = 0, ready = 0;
    for (const Site& site : context_.sites) {
      nodes += site.servers.size() + site.agents.size();
      if (!IsFederated(context_.experiment)) break;
    }
    for (const record::JsonView pool : record::JsonView(pools).List()) {
      if (pool["WAN"].IsTrue() || (alone && pool[field].Members().size() != 1)) continue;
      ready += pool[field][key].Count();
    }
    if (ready >= nodes) return absl::OkStatus();
    return absl::UnavailableError(
        absl::StrCat("not all ", nodes, " nodes are at ", key, ": ", body));
  }

  absl::Status Rotate(const env::Env& env, const std::string& old, const std::string& key) {
    KONSUL_RETURN_IF_ERROR(Call(env, "POST", key).status());
    KONSUL_RETURN_IF_ERROR(Expect(env, "Keys", key, false));
    KONSUL_RETURN_IF_ERROR(Call(env, "PUT", key).status());
    KONSUL_RETURN_IF_ERROR(Expect(env, "PrimaryKeys", key, true));
    KONSUL_RETURN_IF_ERROR(Call(env, "DELETE", old).status());
    return Expect(env, "Keys", key, true);
  }

  Context& context_;
  sim::Host& host_;
  std::string token_;
  std::string installed_;  // the key of the last complete rotation
  absl::Status status_;
  uint64_t calls_ = 0, rotations_ = 0;
  bool done_ = false;  // a rotation that began after the faults is complete
};

}  // namespace

WorkloadType GossipKeys() {
  return {.name = "gossip-key",
          .usual = 1,
          .disturbs = kOpenGossip,
          .level = state::kLevelZones,
          .settings = {{"gossipKeys", chaos::Setting::Kind::kFlag}},
          .invariants = {{kKeyringOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("gossipKeys") == 0) return nullptr;
            if (context.experiment.Get("rotations") == 0)
              return std::make_unique<KeyringWorkload>(context);
            context.skipped["gossip-key"] = "rotations replaces the gossip keys";
            return nullptr;
          }};
}

}  // namespace konsul::workloads

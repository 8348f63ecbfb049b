// Every node keeps an audit log, while a client writes keys with names that never repeat.
//   audit-log  each entry is a JSON object, and each acknowledged write has one with status 200
#include <cstdint>
#include <memory>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kAuditOracle[] = "audit-log";
constexpr char kAudited[] = "/v1/kv/audited/";

class AuditWorkload final : public Workload {
 public:
  explicit AuditWorkload(Context& context)
      : context_(context), host_(context.AddHost("audited-client")) {}

  void ConfigureEverywhere(node::Options& options, bool /*server*/) override {
    options.audit = [this](const std::string& line) {
      const Json entry = ParseJson(line);
      if (!entry.is_object()) return context_.findings.Report(kAuditOracle, "no object: " + line);
      const std::string path = TextAt(entry, "/path");
      if (path.starts_with(kAudited) && At(entry, "/status") == 200) logged_.insert(path);
    };
  }

  void Begin() override {
    context_.Checks(kAuditOracle);
    host_.Start([this](env::Env env) {
      for (uint64_t number = 0; !context_.stop && env.Sleep(300ms).ok(); ++number) {
        http::Client client(env, context_.servers[number % context_.servers.size()]);
        const std::string path = absl::StrCat(kAudited, number);
        const auto response = client.Do(context_.Request("PUT", path), env.After(2s));
        if (!response.ok() || response->status != 200 || logged_.contains(path)) continue;
        context_.findings.Report(kAuditOracle, absl::StrCat(client.server().host, " acknowledged ",
                                                            path, ", and no node logged it"));
      }
    });
  }

  void Settle() override { host_.Kill(); }
  void Summarize(Summary& out) const override { out.probes["writes-audited"] = logged_.size(); }

 private:
  Context& context_;
  sim::Host& host_;
  std::set<std::string> logged_;
};

}  // namespace

WorkloadType AuditLog() {
  return {.name = "audit",
          .usual = 1,
          .needs = kAcls,
          .settings = {{"auditLog", chaos::Setting::Kind::kFlag}},
          .invariants = {{kAuditOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("auditLog") == 0) return nullptr;
            return std::make_unique<AuditWorkload>(context);
          }};
}

}  // namespace konsul::workloads

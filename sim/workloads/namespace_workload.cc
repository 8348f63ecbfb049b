// Clients fill a namespace up to its quotas, and use the same keys in the default namespace and in
// one that an administrator keeps deleting and creating again.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr size_t kKeysMax = 5, kInstancesMax = 2, kNames = 12, kMarkers = 3;
constexpr char kKeys[] = "/v1/kv/team/";

class NamespaceWorkload final : public Workload {
 public:
  NamespaceWorkload(Context& context, size_t clients)
      : context_(context), host_(context.AddHost("namespace-client")), clients_(clients) {}

  void Begin() override {
    for (const char* each : {"namespace-isolation", "namespace-quota", "namespace-lifetime"}) {
      context_.Checks(each);
    }
    Context::StartClients(
        host_, "namespace-client", clients_ + 1, [this](const env::Env& env, size_t number) {
          env::Random random = env.random.Fork(absl::StrCat("namespace-", number));
          while (!context_.stop && env.Sleep(50ms).ok()) {
            const size_t server = random.Below(context_.servers.size());
            if (number == 0) {
              Administer(env);
            } else if (random.Chance(1, 2)) {
              Fill(env, server, random);
            } else {
              ReadChurning(env, server, random.Chance(1, 3));
            }
          }
        });
  }

  // The usage counters must match the rows, and deletion must end the namespaces' fibers.
  void Settle() override {
    host_.Kill();
    context_.WhenAllIsWell("deleting the namespaces", 60s, [this](const env::Env& env) {
      while (!Finish(env).ok()) KONSUL_RETURN_IF_ERROR(env.Sleep(200ms));
      return absl::OkStatus();
    });
  }

  void Summarize(Summary& out) const override {
    out.probes["quota-refusals"] = refusals_;
    out.probes["namespaces-deleted"] = deleted_;
  }

 private:
  // Status 0 without a response.
  http::Response Send(const env::Env& env, size_t server, const char* method,
                      const std::string& target, const std::string& body = "") const {
    http::Client client(env, context_.servers[server % context_.servers.size()]);
    return client.Do(context_.Request(method, target, body), env.After(4s))
        .value_or(http::Response{.status = 0});
  }

  static JsonList ItemsOf(const http::Response& response) {
    const Json items = response.status == 200 ? ParseJson(response.body) : Json();
    return items.is_array() ? items.get_array() : JsonList();
  }

  static std::string Set(absl::string_view key, absl::string_view value) {
    return absl::Substitute(R"({"KV":{"Verb":"set","Key":"team/$0","Value":"$1"}})", key,
                            absl::Base64Escape(value));
  }

  // Each value begins with the name of its namespace.
  JsonList ListKeys(const env::Env& env, size_t server, const std::string& name, bool stale,
                    http::Response& response) {
    response = Send(env, server, "GET",
                    absl::StrCat(kKeys, "?recurse&ns=", name, stale ? "&stale" : "&consistent"));
    JsonList values;
    for (const Json& each : ItemsOf(response)) {
      std::string value;
      absl::Base64Unescape(TextAt(each, "/Value"), &value);
      if (!absl::StartsWith(value, name)) {
        context_.findings.Report("namespace-isolation", absl::StrCat(name, " has ", value));
      }
      values.emplace_back(value);
    }
    return values;
  }

  void Fill(const env::Env& env, size_t server, env::Random& random) {
    const std::string name = random.Chance(1, 4) ? "default" : "full", in = "?ns=" + name;
    const auto any = [&] { return absl::StrCat(random.Below(kNames)); };
    const std::string one = any(), other = any();
    const std::string node =
        absl::StrCat(R"({"Node":"team-)", random.Below(2 * kInstancesMax), "\"");
    http::Response response;
    switch (random.Below(name == "full" ? 7 : 4)) {
      case 0:
        response = Send(env, server, "PUT", kKeys + one + in, name);
        break;
      case 1:
        response = Send(env, server, "PUT", "/v1/txn" + in,
                        absl::StrCat("[", Set(one, name), ",", Set(other, name), "]"));
        break;
      case 2:
        response = Send(env, server, "DELETE", kKeys + one + in);
        break;
      case 3:
        if (ListKeys(env, server, name, true, response).size() > kKeysMax && name == "full") {
          context_.findings.Report("namespace-quota", "too many keys: " + response.body);
        }
        break;
      case 4:
        response = Send(env, server, "PUT", "/v1/catalog/register" + in,
                        node + R"(,"Address":"10.9.1.1","Service":{"Service":"web"}})");
        break;
      case 5:
        // The whole node, from the default namespace.
        response = Send(env, server, "PUT", "/v1/catalog/deregister", node + "}");
        break;
      default:
        response = Send(env, server, "GET", "/v1/catalog/service/web" + in + "&stale");
        if (ItemsOf(response).size() > kInstancesMax) {
          context_.findings.Report("namespace-quota", "too many instances: " + response.body);
        }
    }
    if (absl::StartsWith(response.body, "Quota exceeded")) ++refusals_;
  }

  // A write of unknown outcome may still take effect, so its namespace's name is not used again.
  void Administer(const env::Env& env) {
    const auto done = [&](const char* method, const std::string& target, const std::string& body) {
      if (Send(env, admin_server_, method, target, body).status == 200) return true;
      ++admin_server_;
      return false;
    };
    if (!has_full_ || context_.restores.Since(*has_full_)) {
      const Duration sent = context_.Now();
      gone_ = 0;
      const std::string full = absl::Substitute(
          R"({"Name":"full","Quota":{"Keys":$0,"Instances":$1}})", kKeysMax, kInstancesMax);
      const auto response = Send(env, admin_server_++, "PUT", "/v1/namespace", full);
      if (response.status == 200 || (response.status == 409 && !IsRefusal(response)))
        has_full_ = sent;
      return;
    }
    const std::string value = absl::StrCat(churning_, ":", ++generation_);
    bool sure =
        done("PUT", "/v1/namespace", absl::StrCat(R"({"Name":")", churning_, "\"}")) &&
        done("PUT", "/v1/txn?ns=" + churning_,
             absl::StrCat("[", Set("0", value), ",", Set("1", value), ",", Set("2", value), "]"));
    if (sure) {
      complete_ = generation_;
      env.Sleep(generation_ % 3 == 0 ? 2s : 200ms).IgnoreError();
      complete_ = 0;
      sure = !context_.stop && done("DELETE", "/v1/namespace/" + churning_, "");
    }
    if (sure) {
      gone_ = generation_;
      ++deleted_;
    } else {
      churning_ = absl::StrCat("churning-", generation_);
    }
  }

  void ReadChurning(const env::Env& env, size_t server, bool stale) {
    const std::string name = churning_;
    const uint64_t gone = gone_, complete = complete_;
    const std::optional<Duration> since = has_full_;
    http::Response response;
    const JsonList values = ListKeys(env, server, name, stale, response);
    const auto report = [&](absl::string_view what) {
      context_.findings.Report(
          "namespace-lifetime",
          absl::StrCat(name, " ", what, ": ", response.status, " ", response.body));
    };
    if (!values.empty() && values != JsonList(kMarkers, values.front())) report("is half deleted");
    if (stale || !since || context_.restores.Since(*since)) return;
    if (!values.empty() && values.front() == Json(absl::StrCat(name, ":", gone))) {
      report("is back after its deletion");
    }
    const bool absent = response.status == 400 || response.status == 404;
    if (absent && complete != 0 && complete == complete_) report("has lost its keys");
  }

  absl::Status Finish(const env::Env& env) {
    const size_t server = admin_server_++;
    const http::Response spaces = Send(env, server, "GET", "/v1/namespaces?consistent");
    if (spaces.status != 200) return absl::UnavailableError(spaces.body);
    for (const Json& each : ItemsOf(spaces)) {
      const std::string name = TextAt(each, "/Name");
      if (name != "full" && !name.starts_with("churning")) continue;
      http::Response keys;
      const size_t count = ListKeys(env, server, name, false, keys).size();
      const http::Response usage = Send(env, server, "GET", "/v1/namespace/" + name + "/usage");
      if (usage.status != 200 || (keys.status != 200 && keys.status != 404) ||
          Send(env, server, "DELETE", "/v1/namespace/" + name).status != 200) {
        return absl::UnavailableError(name);
      }
      if (!absl::StartsWith(usage.body, absl::StrCat(R"({"Keys":)", count, ","))) {
        context_.findings.Report("namespace-quota",
                                 absl::StrCat(name, " has ", count, " keys, and ", usage.body));
      }
    }
    return absl::OkStatus();
  }

  Context& context_;
  sim::Host& host_;
  const size_t clients_;
  size_t admin_server_ = 0;
  std::optional<Duration> has_full_;  // when its creation was last requested
  std::string churning_ = "churning";
  // Generations of that namespace: the newest, the one that certainly has its keys now, if any, and
  // the last whose deletion was acknowledged.
  uint64_t generation_ = 0, complete_ = 0, gone_ = 0;
  uint64_t refusals_ = 0, deleted_ = 0;
};

}  // namespace

WorkloadType Namespaces() {
  return {
      .name = "namespace",
      .usual = 2,
      .needs = kPrimary,
      .settings = {{"namespaceClients"}},
      .invariants = {{"namespace-isolation"}, {"namespace-quota"}, {"namespace-lifetime", true}},
      .make = [](Context& context) -> std::unique_ptr<Workload> {
        const uint64_t clients = context.experiment.Get("namespaceClients");
        if (clients == 0) return nullptr;
        return std::make_unique<NamespaceWorkload>(context, clients);
      }};
}

}  // namespace konsul::workloads

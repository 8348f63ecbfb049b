// An administrator keeps changing the schema of a prefix, in the default namespace and in another,
// while clients write through any server. Version N accepts only values of generation N, so a
// stored value shows which version it was validated against.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kInvariant[] = "schema-enforcement";
constexpr size_t kKeys = 4;

uint64_t NumberAt(const Json& json, const std::string& pointer) {
  uint64_t number = 0;
  return absl::SimpleAtoi(ToText(At(json, pointer)), &number) ? number : 0;
}

// What is known of one namespace.
struct Space {
  std::string name;
  std::optional<Duration> prepared = {};       // when the request for its history rule was sent
  std::map<uint64_t, uint64_t> versions = {};  // by the index at which they took effect
  std::set<std::pair<uint64_t, std::string>> stored = {};  // values with their ModifyIndex
  std::set<std::string> refused = {};

  uint64_t latest() const { return versions.empty() ? 0 : versions.rbegin()->second; }
  uint64_t index() const { return versions.empty() ? 0 : versions.rbegin()->first; }
};

class SchemaWorkload final : public Workload {
 public:
  SchemaWorkload(Context& context, size_t clients)
      : context_(context), host_(context.AddHost("schema-client")), clients_(clients) {}

  void Begin() override {
    Context::StartClients(
        host_, "schema-client", clients_ + 1, [this](const env::Env& env, size_t number) {
          env::Random random = env.random.Fork(absl::StrCat("schema-", number));
          const uint64_t pause_max = number == 0 ? 200 : 30;
          while (!context_.stop &&
                 env.Sleep(std::chrono::milliseconds(random.Between(1, pause_max))).ok()) {
            http::Client client(env, context_.servers[random.Below(context_.servers.size())]);
            Space& space = spaces_[random.Below(spaces_.size())];
            number == 0 ? Change(env, client, space) : Write(env, client, space, random);
          }
        });
  }

  // The last change may have had an unknown outcome. The namespace's fibers must end.
  void Settle() override {
    host_.Kill();
    context_.WhenAllIsWell("reading the schemas", 60s, [this](const env::Env& env) {
      size_t attempts = 0;
      for (Space& space : spaces_) {
        while (space.prepared) {
          http::Client client(env, context_.servers[attempts++ % context_.servers.size()]);
          if (ReadValues(env, client, space) && ReadVersion(env, client, space)) break;
          KONSUL_RETURN_IF_ERROR(env.Sleep(200ms));
        }
      }
      settled_ = true;
      while (true) {
        http::Client client(env, context_.servers[attempts++ % context_.servers.size()]);
        const int status = Send(env, client, spaces_[0], "DELETE", "/v1/namespace/typed").status;
        if (status == 200 || status == 404) return absl::OkStatus();
        KONSUL_RETURN_IF_ERROR(env.Sleep(200ms));
      }
    });
  }

  void Judge() override {
    if (!settled_) return;
    context_.Checks(kInvariant);
    for (const Space& space : spaces_) {
      for (const auto& [index, value] : space.stored) {
        const auto next = space.versions.upper_bound(index);
        const uint64_t version = next == space.versions.begin() ? 0 : std::prev(next)->second;
        // A restore changes the version, and may hide one that came before it.
        const bool restored =
            version != 0 &&
            context_.restores.Between(std::prev(next)->first - 1,
                                      next == space.versions.end() ? UINT64_MAX : next->first);
        if (space.refused.contains(value)) {
          Report(space, absl::StrCat(value, " was refused, and is stored"));
        } else if (version != 0 && !restored &&
                   version != NumberAt(ParseJson(value), "/generation")) {
          Report(space, absl::StrCat(value, " was stored at index ", index, ", under version ",
                                     version, " of the schema"));
        }
      }
    }
  }

  void Summarize(Summary& out) const override {
    for (const Space& space : spaces_) {
      out.probes["schema-versions"] += space.versions.size();
      out.probes["schema-values"] += space.stored.size();
      out.probes["schema-refusals"] += space.refused.size();
    }
    out.probes["schema-rollbacks"] = rollbacks_;
  }

 private:
  void Report(const Space& space, absl::string_view what) const {
    context_.findings.Report(kInvariant, absl::StrCat("namespace ", space.name, ": ", what));
  }

  // Status 0 without a response.
  http::Response Send(const env::Env& env, http::Client& client, const Space& space,
                      const char* method, const std::string& target,
                      const std::string& body = "") const {
    const char* joint = absl::StrContains(target, "?") ? "&ns=" : "?ns=";
    return client.Do(context_.Request(method, target + joint + space.name, body), env.After(2s))
        .value_or(http::Response{.status = 0});
  }

  // 400: the namespace is missing.
  static bool IsMissing(const http::Response& response) {
    return response.status == 404 || response.status == 400;
  }

  void NoteVersion(const http::Response& response, Space& space) const {
    // A restore has removed the schema.
    if (response.status == 404 && space.latest() != 0 && context_.restores.Between(space.index()))
      space.versions[context_.restores.all().back().index] = 0;
    if (response.status != 200) return;
    const Json schema = ParseJson(response.body);
    space.versions[NumberAt(schema, "/ModifyIndex")] = NumberAt(schema, "/Version");
  }

  bool ReadVersion(const env::Env& env, http::Client& client, Space& space) const {
    const auto response = Send(env, client, space, "GET", "/v1/schema?prefix=typed/&consistent");
    NoteVersion(response, space);
    return response.status == 200 || IsMissing(response);
  }

  bool ReadValues(const env::Env& env, http::Client& client, Space& space) const {
    const auto response = Send(env, client, space, "GET", "/v1/kv/typed/?recurse");
    const Json entries = ParseJson(response.body);
    if (!entries.is_array()) return IsMissing(response);
    for (const Json& entry : entries.get_array()) {
      std::string value;
      absl::Base64Unescape(TextAt(entry, "/Value"), &value);
      space.stored.emplace(NumberAt(entry, "/ModifyIndex"), value);
    }
    return true;
  }

  // Check-and-set keeps a late request from adding a version that is never seen.
  void Change(const env::Env& env, http::Client& client, Space& space) const {
    if (!space.prepared || context_.restores.Since(*space.prepared)) {
      const Duration sent = context_.Now();
      Send(env, client, spaces_[0], "PUT", "/v1/namespace", R"({"Name":"typed"})");
      if (Send(env, client, space, "PUT", "/v1/history/rules?prefix=typed/").status == 200)
        space.prepared = sent;
      return;
    }
    const auto response =
        Send(env, client, space, "PUT",
             absl::StrCat("/v1/schema?prefix=typed/&force&cas=", space.latest()),
             absl::Substitute(R"({"properties":{"generation":{"const":$0}}})", space.latest() + 1));
    NoteVersion(response, space);
    if (response.status == 409) ReadVersion(env, client, space);
  }

  void Write(const env::Env& env, http::Client& client, Space& space, env::Random& random) {
    if (!space.prepared) return;
    const uint64_t acknowledged = space.latest(), index = space.index();
    const uint64_t generation =
        std::max<uint64_t>(acknowledged + random.Below(4) / 3, 1) - (random.Chance(1, 4) ? 1 : 0);
    const std::string key = absl::StrCat("typed/", random.Below(kKeys));
    const std::string value =
        absl::Substitute(R"({"generation":$0,"id":$1})", generation, ++context_.values_written);
    http::Response response;
    const uint64_t way = random.Below(5);
    if (way == 0 && !space.stored.empty()) {
      const uint64_t point = space.stored.rbegin()->first - 1;
      const std::string target = absl::StrCat("/v1/history/rollback?prefix=typed/&at=", point);
      rollbacks_ += Send(env, client, space, "PUT", target).status == 200 ? 1U : 0U;
    } else if (way == 1) {
      response = Send(env, client, space, "PUT", "/v1/txn",
                      absl::Substitute(R"([{"KV":{"Verb":"set","Key":"$0","Value":"$1"}}])", key,
                                       absl::Base64Escape(value)));
    } else {
      response = Send(env, client, space, "PUT", "/v1/kv/" + key, value);
    }
    constexpr std::string_view kBefore = "does not satisfy version ";
    const size_t at = response.body.find(kBefore);
    if (at == std::string::npos) {
      ReadValues(env, client, space);
      return;
    }
    space.refused.insert(value);
    const std::string rest = response.body.substr(at + kBefore.size());
    uint64_t version = 0;
    if (!absl::SimpleAtoi(rest.substr(0, rest.find(' ')), &version) || version == generation ||
        (version < acknowledged && !context_.restores.Between(index))) {
      Report(space, absl::StrCat(value, " was refused after version ", acknowledged,
                                 " was acknowledged: ", response.body));
    }
  }

  Context& context_;
  sim::Host& host_;
  const size_t clients_;
  std::array<Space, 2> spaces_ = {Space{"default"}, Space{"typed"}};
  uint64_t rollbacks_ = 0;
  bool settled_ = false;
};

}  // namespace

WorkloadType Schemas() {
  return {.name = "schema",
          .usual = 2,
          .needs = kPrimary,
          .settings = {{"schemaClients"}},
          .invariants = {{kInvariant, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t clients = context.experiment.Get("schemaClients");
            if (clients == 0) return nullptr;
            return std::make_unique<SchemaWorkload>(context, clients);
          }};
}

}  // namespace konsul::workloads

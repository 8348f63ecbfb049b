// Random changes to an agent's local state, and the rows and tokens that its catalog should then
// have. Nothing suspends.
#ifndef KONSUL_SIM_TRIALS_AGENT_SYNCED_MODEL_H_
#define KONSUL_SIM_TRIALS_AGENT_SYNCED_MODEL_H_

#include <algorithm>
#include <memory>
#include <string>

#include "absl/strings/str_join.h"
#include "core/agent/local_state.h"
#include "sim/trials/agent/support.h"

namespace konsul::sim::agent_trials {

class SyncedModel : public Generator {
 public:
  using Generator::Generator;

 protected:
  struct Check {
    agent::CheckDefinition definition;  // without a TTL, its status is fixed
    std::string status, output;
    bool reported = false;  // to this process
  };

  static std::string Show(const catalog::Service& row) {
    return absl::StrCat(row.id, ":", row.port, "[", absl::StrJoin(row.tags, ","), "] ");
  }
  static std::string Show(const catalog::Check& row, bool outputs) {
    return absl::StrCat(row.id, "(", row.service_id, ",", row.status, ",", row.notes, ",",
                        row.interval, ",", outputs ? row.output : "", ") ");
  }
  std::string Actual(bool outputs) const {
    std::string text;
    for (const auto& [key, row] : catalog_.services) text += key == "consul" ? "" : Show(row);
    for (const auto& [id, row] : catalog_.checks)
      text += id == "serfHealth" ? "" : Show(row, outputs);
    return text;
  }
  std::string Wanted(bool outputs) const {
    std::string text;
    for (const auto& [id, each] : services_) text += Show(each.service);
    for (const auto& [id, check] : checks_) {
      text += Show({.id = id,
                    .status = check.status,
                    .notes = check.definition.notes,
                    .output = check.output,
                    .service_id = check.definition.service_id,
                    .interval = check.definition.interval > 0s ? "1h0m0s" : ""},
                   outputs);
    }
    return text;
  }

  // docs/operations/acls.md#agent-tokens
  std::string TokenFor(const std::string& own, bool configured) const {
    if (!own.empty() || !has_tokens_) return own;
    return configured ? "files" : "default";
  }
  std::string TokenOfService(const std::string& id) const {
    return TokenFor(services_.at(id).token, services_.at(id).configured);
  }
  std::string TokenOfCheck(const std::string& id) const {
    const agent::CheckDefinition& check = checks_.at(id).definition;
    return check.token.empty() && !check.service_id.empty()
               ? TokenOfService(check.service_id)
               : TokenFor(check.token, check.configured);
  }

  void JudgeRegistration(const catalog::Register& add, const agent::Catalog::Token& token,
                         bool faultless) {
    if (add.services.empty()) {
      Same("sync-token", token.value_or("agent"), TokenOfCheck(add.checks.at(0).id));
      return;
    }
    const std::string& service = add.services[0].id;
    Same("sync-token", token.value_or("agent"), TokenOfService(service));
    // Neither the service nor its node may look healthier than it is.
    size_t all = 0;
    for (const auto& [id, check] : checks_) {
      const std::string& owner = check.definition.service_id;
      all += owner == service ? 1U : 0U;
      const bool sent = std::ranges::count(add.checks, id, &catalog::Check::id) > 0;
      const bool known = catalog_.checks.contains(id) && catalog_.checks[id].status == check.status;
      run_.Expect(check.status == "passing" ||
                      (owner == service ? sent : !owner.empty() || known || !faultless),
                  "sync-order", service, " precedes the failing check ", id);
    }
    run_.Expect(add.checks.size() == std::min<size_t>(all, 64), "sync-order", service, " has ",
                add.checks.size(), " of its ", all, " checks");
  }

  template <typename Map>
  std::string AnyKey(const Map& map) {
    return map.empty() ? "" : std::next(map.begin(), static_cast<int>(Below(map.size())))->first;
  }
  void Put(const std::string& service, bool loaded = false) {
    agent::Registration registration = service.empty() ? agent::Registration() : services_[service];
    for (const auto& [id, check] : checks_) {
      if (check.definition.service_id == service) registration.checks.push_back(check.definition);
    }
    state_->Put(registration, loaded);
  }
  // Only the catalog changes the tags of "A".
  void SetService(const std::string& id, const std::string& token) {
    run_.Note("register ", id, " with token ", token);
    agent::Registration& each = services_[id];
    spare_writes_ += each.token != token ? 1 : 0;
    each.service.id = each.service.name = id;
    each.service.port = 1 + Below(2);
    each.service.enable_tag_override = id == "A";
    each.token = token;
    each.configured = OneIn(2);
    Put(id);
  }
  void SetCheck(const std::string& id, const std::string& service) {
    const auto [it, fresh] = checks_.try_emplace(id);
    Check& check = it->second;
    const Duration period = id == "fixed" ? 0h : 1h;
    check.definition = {.id = id,
                        .notes = absl::StrCat(++notes_),
                        .service_id = service,
                        .status = id.starts_with("many") && !OneIn(8) ? "passing" : AnyStatus(),
                        .token = Any({"", "check"})};
    check.definition.configured = OneIn(2);
    (id == "polled" ? check.definition.interval : check.definition.ttl) = period;
    if (id == "polled") check.definition.tcp = "a:1";
    if (fresh || id == "fixed") check.status = check.definition.status;
  }
  void AddCheck() {
    const std::string id = Any({"fixed", "polled", "ttl", "ttl2"});
    const std::string service = OneIn(3) ? "" : AnyKey(services_);
    run_.Note("register check ", id, " of ", service);
    SetCheck(id, service);
    Put(service);
  }
  void RemoveService(const std::string& id) {
    run_.Note("deregister ", id);
    if (services_.erase(id) == 0) return;
    std::erase_if(checks_, [&](auto& each) { return each.second.definition.service_id == id; });
    state_->RemoveService(id);
  }
  void RemoveCheck(const std::string& id) {
    run_.Note("deregister check ", id);
    if (const auto gone = checks_.extract(id)) Put(gone.mapped().definition.service_id);
  }
  // Returns whether the catalog is to be written: not for an output, except the first.
  bool Report() {
    const std::string id = AnyKey(checks_);
    if (id.empty() || id == "fixed") return false;
    Check& check = checks_[id];
    const std::string status = OneIn(2) ? check.status : AnyStatus(), output = Any({"", "x", "y"});
    run_.Note("report ", id, " as ", status, " ", output);
    const bool urgent = status != check.status || (!check.reported && output != check.output);
    check = {check.definition, status, output, true};
    state_->SetStatus(id, status, status, output);
    return urgent;
  }
  // Returns whether it has removed a service.
  bool Change() {
    const uint64_t kind = Below(10);
    if (kind < 3) {
      const std::string id = Any({"A", "b", "c"});
      SetService(id, Any({"", "own", "own"}));
    }
    if (kind >= 3 && kind < 7) AddCheck();
    if (kind == 7) RemoveService(AnyKey(services_));
    if (kind == 8) RemoveCheck(AnyKey(checks_));
    if (kind == 9) Report();
    return kind == 7;
  }

  // As a client of /v1/catalog or a restore may.
  void Tamper() {
    const std::string id = AnyKey(services_), key = absl::AsciiStrToLower(id);
    const std::string check = AnyKey(checks_);
    const uint64_t kind = Below(7);
    run_.Note("tamper ", kind, " with ", id, " or ", check);
    if (kind == 0 && !id.empty()) catalog_.RemoveService(key);
    if (kind == 1 && !id.empty()) catalog_.services[key].port = 9;
    if (kind == 2 && !id.empty()) {
      catalog_.services[key].tags = {absl::StrCat(++notes_)};
      for (auto& [name, row] : catalog_.checks) {
        if (row.service_id == id) row.service_tags = catalog_.services[key].tags;
      }
      if (id == "A") services_[id].service.tags = catalog_.services[key].tags;
    }
    if (kind == 3) catalog_.checks.erase(check);
    if (kind == 4 && !check.empty()) catalog_.checks[check].status = "unknown";
    if (kind == 5) catalog_.checks["stray"] = {.id = "stray", .service_id = OneIn(2) ? id : ""};
    if (kind == 6) {
      catalog_.services["stray"] = {.id = "stray"};
      catalog_.checks["stray"] = {.id = "stray", .service_id = "stray"};
    }
  }

  const bool has_tokens_ = !OneIn(4);
  const api::AgentTokens tokens_{.fallback = "default", .registration = "files"};
  std::map<std::string, agent::Registration> services_;  // without their checks
  std::map<std::string, Check> checks_;
  int spare_writes_ = 0;  // that may leave the catalog as it is
  uint64_t notes_ = 0;
  ScriptedCatalog catalog_;
  std::unique_ptr<agent::LocalState> state_;
};

}  // namespace konsul::sim::agent_trials

#endif  // KONSUL_SIM_TRIALS_AGENT_SYNCED_MODEL_H_

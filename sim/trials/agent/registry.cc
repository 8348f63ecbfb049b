// Changes a whole agent through its API, its definition files and restarts, with invalid
// definitions, I/O errors and power losses. A model of docs/reference/api/agent.md predicts each
// result, the services and checks with their owners and tokens, the catalog and the state files.
#include <algorithm>
#include <memory>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "core/agent/agent.h"
#include "sim/trials/agent/support.h"

namespace konsul::sim::agent_trials {
namespace {

using absl::AsciiStrToLower;
using agent::CheckDefinition;
using agent::Registration;

constexpr int kEpisodes = 12, kStarts = 10, kSteps = 12;

struct Model {
  std::map<std::string, Registration> services;  // by ID in lower case; without checks
  std::map<std::string, CheckDefinition> checks;

  template <typename Predicate>
  void DropChecks(const std::string& service, Predicate also) {
    std::erase_if(checks, [&](const auto& each) {
      return AsciiStrToLower(each.second.service_id) == service && also(each.second);
    });
  }
  void Remove(const std::string& service) {
    services.erase(service);
    DropChecks(service, [](auto&) { return true; });
  }
  void Put(Registration registration) {
    for (const CheckDefinition& check : registration.checks) checks[check.id] = check;
    registration.checks.clear();
    services[AsciiStrToLower(registration.service.id)] = registration;
  }
  std::string Show() const {
    std::string text;
    for (const auto& [key, each] : services) {
      absl::StrAppend(&text, each.service.id, "[", absl::StrJoin(each.service.tags, ""), ",",
                      each.token, each.configured ? ",file] " : "] ");
    }
    for (const auto& [id, each] : checks) {
      absl::StrAppend(&text, id, "(", AsciiStrToLower(each.service_id), ",", each.notes,
                      each.configured ? ",file) " : ") ");
    }
    return text;
  }
};

class Episode final : Generator, api::AgentProcess {
 public:
  using Generator::Generator;

  void Run() {
    catalog_.SetPresence(1);
    catalog_.before = [this](auto*, auto*, auto&) { return env_->Sleep(1ms); };
    for (int i = 0; i < kStarts && run_.ok(); ++i) {
      RunProcess(run_, world_, host_, [this](const env::Env& env) { Live(env); });
      host_.PowerLoss();
      host_.disk().DisarmAll();
    }
  }

  void FillService() {
    RunProcess(run_, world_, host_, [this](const env::Env& env) {
      agent::Agent agent(env, {.node = kNode}, catalog_, {});
      Registration full{.service = {.id = "a", .name = "a"}};
      while (full.checks.size() < catalog::kChecksMax)
        full.checks.push_back({.id = absl::StrCat(full.checks.size()), .service_id = "a"});
      Judge(agent.RegisterService(full, false), "");
      Judge(agent.RegisterCheck({.id = "more", .service_id = "a"}), "more than 1024");
    });
  }

 private:
  api::HostInfo Host() override { return {}; }
  absl::Status Reload() override {
    return unreadable_ ? absl::InvalidArgumentError("syntax") : absl::OkStatus();
  }
  const agent::Definitions* definitions() const override { return files_ ? &*files_ : nullptr; }

  void Live(const env::Env& env) {
    env_ = &env;
    agent::Agent agent(env, {.node = kNode}, catalog_, {});
    agent_ = &agent;
    // After an I/O error, the change may have been stored or not.
    if (!alternative_ && OneIn(2)) DrawFiles(false);
    run_.Note("start");
    file_tags_.clear();
    const bool settled = !alternative_ && !files_ && !absl::StrContains(model_.Show(), "file");
    const uint64_t writes = host_.disk().counters().writes;
    for (Model* model : {&model_, alternative_ ? &*alternative_ : &model_}) {
      Follow(*model);
      if (model->services.contains("c") && catalog_.services.contains("c"))
        model->services["c"].service.tags = catalog_.services["c"].tags;
    }
    Judge(agent.Load(definitions()), "");
    run_.Expect(!settled || host_.disk().counters().writes == writes, "registry-cost",
                "a start rewrites files");

    fiber::Group fibers(env.scheduler);
    fibers.Spawn("agent", [&] { agent.Run(); });
    env.Sleep(200ms).IgnoreError();
    if (alternative_ && Actual().Show() == alternative_->Show()) model_ = *alternative_;
    alternative_.reset();
    if (!heartbeat_.empty()) Same("registry-ttl", catalog_.checks["beat"].status, heartbeat_);
    constexpr void (Episode::* kAll[])() = {
        &Episode::AddService, &Episode::AddService,  &Episode::AddCheck,    &Episode::AddCheck,
        &Episode::Remove,     &Episode::ReloadFiles, &Episode::ReloadFiles, &Episode::Override};
    for (int i = 0; i < kSteps && run_.ok() && !alternative_; ++i) {
      Compare();
      (this->*Pick(kAll))();
    }
    if (!alternative_) Shutdown();
  }

  Model Actual() const {
    Model actual;
    for (const auto& [key, service] : agent_->state().services()) {
      if (key != "heart") actual.Put(agent_->state().RegistrationOf(key));
    }
    for (const auto& check : agent_->state().RegistrationOf("").checks)
      actual.checks[check.id] = check;
    return actual;
  }
  void Compare() {
    Same("registry-state", Actual().Show(), model_.Show());
    agent_->AwaitCatalog();
    const size_t heart = heartbeat_.empty() ? 0 : 1;
    run_.Expect(catalog_.services.size() == model_.services.size() + heart &&
                    catalog_.checks.size() == model_.checks.size() + 1 + heart,
                "registry-catalog", "the catalog lags behind ", model_.Show());
    // Only what clients have registered is stored.
    std::set<std::string> stored;
    for (const auto& [key, each] : model_.services) {
      if (!each.configured) stored.insert(key);
    }
    for (const auto& [id, each] : model_.checks) {
      if (!each.configured) stored.insert(AsciiStrToLower(each.service_id));
    }
    const auto files = std::ranges::count_if(host_.disk().Paths(), [](const std::string& path) {
      return absl::ascii_isdigit(path.back());
    });
    run_.Expect(static_cast<size_t>(files) == stored.size() + heart, "registry-files", files,
                " files for ", model_.Show());
  }
  void Judge(const absl::Status& status, const std::string& error) {
    run_.Expect(status.ok() == error.empty() && absl::StrContains(status.message(), error),
                "registry-result", "expected <", error, ">, got ", status.ToString());
  }

  // `after` holds if the change succeeds. Repeating it must not touch the disk.
  void Apply(const Model& after, const std::string& error, bool may_fail,
             const std::function<absl::Status()>& change) {
    const DiskCounters& disk = host_.disk().counters();
    const uint64_t failures = disk.failures;
    if (may_fail && OneIn(10)) {
      world_.After(0s, [this] { host_.disk().Arm({.ppm = 150'000, .times = 1}); });
      env_->Sleep(1ns).IgnoreError();
    }
    const absl::Status status = change();
    world_.After(0s, [this] { host_.disk().DisarmAll(); });
    env_->Sleep(1ns).IgnoreError();
    if (disk.failures > failures) {
      run_.Note("I/O error");
      run_.Expect(!status.ok(), "registry-result", "an I/O error is not reported");
      alternative_ = after;
      return;
    }
    Judge(status, error);
    if (!error.empty()) return;
    model_ = after;
    const uint64_t syncs = disk.syncs;
    if (!may_fail || OneIn(2)) return;
    Judge(change(), "");
    run_.Expect(disk.syncs == syncs, "registry-cost", "a repeated change is written again");
  }

  // "c" exists only in files, and only its tags may be overridden.
  Registration AnyService(const std::string& id) {
    Registration registration{.service = {.id = id, .name = id, .tags = {Any({"1", "2"})}}};
    registration.service.enable_tag_override = id == "c";
    registration.token = Any({"", "t"});
    return registration;
  }
  CheckDefinition AnyCheck(const std::string& service) {
    return {.id = Any({"v", "w", "x", "y", "z"}), .notes = Any({"1", "2"}), .service_id = service};
  }
  // Returns the error.
  std::string Spoil(CheckDefinition& check, bool by_api) {
    std::string error =
        Any({"node itself", "too large", "disabled", by_api ? "unprintable" : "200"});
    check.id = error == "node itself" ? "serfHealth" : "spoiled";
    if (error == "too large") check.notes.assign(catalog::kOutputMax, 'n');
    if (error == "disabled") check.args = {"a"};
    if (error == "unprintable") check.id = "\n";
    if (error == "200") check.id.assign(201, 'i');
    return error;
  }

  void AddService() {
    Registration registration = AnyService(Any({"a", "A", "b"}));
    for (uint64_t i = Below(3); i > 0; --i) {
      const CheckDefinition check = AnyCheck(registration.service.id);
      if (std::ranges::count(registration.checks, check.id, &CheckDefinition::id) == 0)
        registration.checks.push_back(check);
    }
    const bool replaces = OneIn(3);
    Model after = model_;
    after.DropChecks(AsciiStrToLower(registration.service.id),
                     [&](const CheckDefinition& check) { return replaces && check.id[0] != '_'; });
    after.Put(registration);
    std::string error;
    if (OneIn(10)) {
      error = Any({"servers themselves", "unprintable"});
      registration.service.id = error == "unprintable" ? "\n" : "Consul";
    } else if (!registration.checks.empty() && OneIn(8)) {
      error = Spoil(registration.checks[0], true);
    }
    run_.Note("register ", registration.service.id, " for ", after.Show(), error);
    Apply(after, error, true, [&] { return agent_->RegisterService(registration, replaces); });
  }
  void AddCheck() {
    CheckDefinition check = AnyCheck(Any({"", "a", "B", "c"}));
    const std::string key = AsciiStrToLower(check.service_id);
    if (!key.empty() && OneIn(4)) check.id = "_service_maintenance:" + key;
    std::string error = key.empty() || model_.services.contains(key) ? "" : "does not exist";
    if (error.empty() && OneIn(8)) error = Spoil(check, true);
    Model after = model_;
    after.checks[check.id] = check;
    run_.Note("register check ", check.id, " of ", key, " ", error);
    Apply(after, error, true, [&] { return agent_->RegisterCheck(check); });
  }
  void Remove() {
    const bool service = OneIn(2);
    const std::string id = service ? Any({"a", "B", "c"}) : AnyCheck("").id;
    // A restart fails if a file's check has lost its service.
    if (service && NeedsFromApi(AsciiStrToLower(id))) return;
    Model after = model_;
    after.checks.erase(id);
    after.Remove(AsciiStrToLower(id));
    run_.Note("deregister ", id);
    Apply(after, "", true,
          [&] { return service ? agent_->DeregisterService(id) : agent_->DeregisterCheck(id); });
  }
  bool NeedsFromApi(const std::string& key) const {
    return files_ && std::ranges::any_of(files_->checks, [&](const CheckDefinition& check) {
             return AsciiStrToLower(check.service_id) == key;
           });
  }
  void Override() {
    if (!model_.services.contains("c")) return;
    catalog_.services["c"].tags = model_.services["c"].service.tags = {"leader"};
    run_.Note("override the tags of c");
    const std::string rack = absl::StrCat(++racks_);
    agent_->Update({{"rack", rack}}, catalog::kOutputMax);
    env_->Sleep(100ms).IgnoreError();
    Same("registry-catalog", catalog_.nodes[0].meta["rack"], rack);
  }

  // Returns the error of the new definitions.
  std::string DrawFiles(bool may_be_invalid) {
    agent::Definitions files;
    std::string error;
    std::map<std::string, std::string> owners;  // of checks; a check ID has one
    const auto add = [&](std::vector<CheckDefinition>& checks, const std::string& service) {
      CheckDefinition check = AnyCheck(service);
      check.configured = true;
      const std::string key = AsciiStrToLower(service);
      if (owners.emplace(check.id, key).first->second != key) return;
      if (may_be_invalid && error.empty() && OneIn(20)) error = Spoil(check, false);
      checks.push_back(check);
    };
    for (const std::string id : {"", "a", "B", "c"}) {
      const bool defined = !id.empty() && (id == "c" ? !OneIn(4) : OneIn(3));
      if (defined) {
        files.services.push_back(AnyService(id));
        files.services.back().configured = true;
        if (OneIn(2)) add(files.services.back().checks, id);
      }
      const auto running = model_.services.find(AsciiStrToLower(id));
      const bool exists = id.empty() || defined ||
                          (running != model_.services.end() && !running->second.configured);
      if (exists) {
        while (OneIn(3)) add(files.checks, id);
      } else if (may_be_invalid && error.empty() && OneIn(15)) {
        files.checks.push_back({.id = "orphan", .service_id = id, .configured = true});
        error = "does not exist";
      }
    }
    if (may_be_invalid && OneIn(30)) {
      files.services.push_back(AnyService("consul"));
      error = "servers themselves";
    }
    files_ = files;
    if (!may_be_invalid && OneIn(3)) files_.reset();
    return error;
  }
  // The files replace what they defined before, and what clients have registered under their IDs.
  void Follow(Model& model) {
    const agent::Definitions files = files_.value_or(agent::Definitions());
    std::erase_if(model.checks, [](const auto& each) { return each.second.configured; });
    for (const auto& [key, before] : Model(model).services) {
      const auto same = [&](auto& each) { return AsciiStrToLower(each.service.id) == key; };
      if (before.configured && std::ranges::none_of(files.services, same)) model.Remove(key);
    }
    const std::vector<std::string> tags_before = std::exchange(file_tags_, {});
    for (Registration each : files.services) {
      if (each.service.id == "c") file_tags_ = each.service.tags;
      if (each.service.id == "c" && file_tags_ == tags_before && model.services.contains("c"))
        each.service.tags = model.services["c"].service.tags;
      model.Put(each);
    }
    for (const CheckDefinition& check : files.checks) model.checks[check.id] = check;
  }
  void ReloadFiles() {
    unreadable_ = false;
    if (!files_ && OneIn(2)) return Judge(agent_->Reload(*this), "");
    const auto before = files_;
    std::string error = DrawFiles(true);
    unreadable_ = OneIn(15);
    if (unreadable_) error = "syntax";
    Model after = model_;
    if (error.empty()) Follow(after);
    run_.Note("reload for ", after.Show(), error);
    Apply(after, error, true, [this] { return agent_->Reload(*this); });
    if (alternative_) model_ = after;  // the next start completes it
    if (!error.empty()) files_ = before;
  }

  // A TTL check keeps its status through a graceful shutdown, and through a crash unless the node
  // was marked failed.
  void Shutdown() {
    Compare();
    const CheckDefinition beat{.id = "beat", .service_id = "heart", .status = "passing", .ttl = 1h};
    const bool has_ttl = !heartbeat_.empty() || OneIn(3), graceful = OneIn(2), lost = OneIn(2);
    if (has_ttl) {
      Judge(agent_->RegisterService({.service = {.id = "heart"}, .checks = {beat}}, false), "");
      Judge(agent_->Hear("beat", "warning", ""), "");
      agent_->AwaitCatalog();
      heartbeat_ = lost && !graceful ? "critical" : "warning";
    }
    if (graceful) agent_->SaveTtls();
    run_.Expect(host_.disk().Content("agent/ttl").empty() != (has_ttl && graceful),
                "registry-files",
                "TTL states are saved only at a graceful shutdown, and only if there are any");
    if (lost) catalog_.SetPresence(host_.starts() + 1);
  }

  Model model_;
  std::optional<Model> alternative_;
  std::optional<agent::Definitions> files_;
  std::vector<std::string> file_tags_;  // of "c"
  std::string heartbeat_;               // the status of the TTL check; empty: there is none
  bool unreadable_ = false;
  uint64_t racks_ = 0;
  ScriptedCatalog catalog_;
  const env::Env* env_ = nullptr;  // of the running process, as is the agent
  agent::Agent* agent_ = nullptr;
  World world_{run_.random().Next()};
  sim::Host& host_ = world_.AddHost("192.0.2.1");
};

}  // namespace

void Registry(TrialRun& run) {
  for (int i = 0; i < kEpisodes && run.ok(); ++i) Episode(run).Run();
  Episode(run).FillService();
}

}  // namespace konsul::sim::agent_trials

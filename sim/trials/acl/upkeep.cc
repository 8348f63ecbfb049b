// The work that servers do unasked, by docs/operations/acls.md: the objects of a new cluster, the
// bootstrap and its reset, token expiry and the policy directory. The oracles compare the tables
// with a model, and bound the commands, scanned rows and log lines.
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "sim/trials/acl/bench.h"

namespace konsul::sim::acl_trials {
namespace {

using acl::Bootstrap;
using acl::Policy;
using acl::Token;

constexpr char kJoin[] = "88888888-0000-0000-0000-000000000000";
constexpr char kResetFile[] = "acl-bootstrap-reset", kBootstrapKey[] = "bootstrap";

uint64_t ResetIndex(const Bench& bench) {
  return bench.Find<Bootstrap>(kBootstrapKey).value_or(Bootstrap()).modify_index;
}

void WriteResetFile(const Bench& bench, const std::string& text) {
  const auto file = bench.env.disk.Open(kResetFile, env::OpenMode::kCreate).value();
  KONSUL_CHECK(file->Truncate(0).ok() && file->WriteAt(0, text).ok());
}

// The objects that a server creates itself and that exist: name to table and key.
std::map<std::string, std::pair<state::Table, std::string>> InitialObjects(Bench& bench) {
  std::map<std::string, std::pair<state::Table, std::string>> found;
  for (const absl::string_view id : {acl::kManagementPolicy, acl::kReadOnlyPolicy}) {
    if (bench.Find<Policy>(id)) found[std::string(id)] = {Policy::kTable, std::string(id)};
  }
  for (const char* secret : {"anonymous", kManagement, kJoin}) {
    const auto token =
        acl::FindByIndex<Token>(*bench.node().store.Read(), acl::SecretKey(secret)).value();
    if (!token) continue;
    found[secret] = {Token::kTable, token->id};
    bench.run.Expect(
        !token->hash.empty() && token->policies.empty() == (secret != std::string(kManagement)),
        "initial-objects", "the token ", secret, " has no hash or wrong policies");
  }
  if (ResetIndex(bench) != 0) found[kBootstrapKey] = {Bootstrap::kTable, kBootstrapKey};
  return found;
}

// Until the objects can be created, only the configured secrets wait, and for two seconds.
void CheckObstructedStart(Bench& bench, bool upgraded) {
  TrialRun& run = bench.run;
  Script& script = bench.script;
  const api::AclOptions& options = bench.node().options.acl;
  script.writable = !upgraded;
  script.old_servers = {"old"};
  for (const std::string secret : {"", "anonymous", "other", kManagement, kJoin}) {
    const bool configured =
        !secret.empty() && (secret == options.initial_management || secret == options.join_secret);
    const bool arrives = configured && upgraded && OneIn(run, 3);  // from another server
    if (arrives) {
      bench.fibers.Spawn("peer", [&bench, secret] {
        bench.Sleep(490ms);
        bench.Store(acl::NewToken(Uuid(1), secret, "", {}));
      });
    }
    const Instant begun = bench.Now();
    script.barriers = 0;
    const bool refreshes = !secret.empty() && OneIn(run, 2);
    const absl::Status status =
        bench.node()
            .access->Resolve(secret, refreshes ? Freshness::kRefreshed : Freshness::kLatest)
            .status();
    const Duration waited = bench.Now() - begun;
    run.Expect(secret.empty() || secret == "anonymous" || arrives ? status.ok()
               : configured                                       ? absl::IsUnavailable(status)
                                                                  : api::IsDenial(status),
               "start", "'", secret, "' resolves to ", status.ToString());
    run.Expect((arrives ? waited < 1s : waited == (configured ? 2s : 0s)) &&
                   (configured || script.barriers == 1),
               "start", "'", secret, "' took ", ToMillis(waited), " ms and ", script.barriers,
               " barriers");
    if (arrives) bench.Remove(Token::kTable, Uuid(1));
  }
  if (!upgraded) bench.Send("PUT bootstrap", "", {500, "feature level"});
  script.writable = true;
  if (upgraded) return;  // an unreachable server no longer matters
  script.old_servers.clear();
  bench.fibers.Spawn("leader", [&bench] {
    bench.Sleep(70ms);
    bench.Commit(state::EncodeCommand(state::RaiseLevel{state::kLevelMax}));
  });
}

// Missing objects are created in one command at the start and after a restore, and at no other
// time.
void CheckStart(Bench& bench, const Setup& setup) {
  TrialRun& run = bench.run;
  if (setup.upgraded && OneIn(run, 3)) bench.Store(Bootstrap());
  if (!setup.upgraded || OneIn(run, 2)) CheckObstructedStart(bench, setup.upgraded);
  for (int round = 0; round < 5; ++round) {
    bench.CatchUp();
    std::set<std::string> wanted, actual;
    for (const auto& [name, row] : InitialObjects(bench)) wanted.insert(name);
    const size_t before = wanted.size();
    if (round > 0 && round % 2 == 0) bench.watches().PublishAll();
    if (round % 2 == 0) {
      const bool secure = !setup.acl.join_secret.empty();
      if (!setup.secondary && !setup.acl.initial_management.empty() &&
          !(secure && wanted.contains(kBootstrapKey)))
        wanted.insert({kManagement, kBootstrapKey, secure ? kJoin : kManagement});
      wanted.insert(
          {"anonymous", std::string(acl::kManagementPolicy), std::string(acl::kReadOnlyPolicy)});
    }
    bench.script.commands = 0;
    const Instant begun = bench.Now();
    const absl::Status status =
        bench.node()
            .access->Resolve(round == 0 ? "other" : kManagement, Freshness::kLatest)
            .status();
    run.Expect(round > 0 && wanted.contains(kManagement)
                   ? status.ok()
                   : api::IsDenial(status) && absl::StrContains(status.message(), "bootstrapped") !=
                                                  wanted.contains(kBootstrapKey),
               "start", "round ", round, " resolves to ", status.ToString());
    run.Expect(bench.Now() < begun + 1s, "start", "an initialized server made a caller wait");
    for (const auto& [name, row] : InitialObjects(bench)) {
      actual.insert(name);
      if (OneIn(run, 4))
        bench.fibers.Spawn("peer", [&bench, row = row] { bench.Remove(row.first, row.second); });
    }
    run.Expect(actual == wanted, "initial-objects", absl::StrJoin(actual, " "), " instead of ",
               absl::StrJoin(wanted, " "));
    acl::Store sent;
    if (bench.script.commands > 0) state::DecodeCommand(bench.script.last_command, sent);
    run.Expect(bench.script.commands == (wanted.size() > before ? 1 : 0) &&
                   sent.rows.size() == wanted.size() - before,
               "commands", bench.script.commands, " commands, the last of ", sent.rows.size(),
               " rows, for ", wanted.size() - before, " objects");
    bench.fibers.Join();
  }
}

// Of concurrent bootstraps exactly one succeeds, and only if none has or its index is in the file.
void CheckBootstrap(Bench& bench) {
  TrialRun& run = bench.run;
  bench.script.latency = 1ms;
  bool open = bench.node().options.acl.initial_management.empty();
  if (open) {  // a reset file from before the first bootstrap changes nothing
    WriteResetFile(bench, "0");
    run.Expect(
        acl::ApplyBootstrapReset(bench.node()).ok() && bench.env.disk.Remove(kResetFile).ok(),
        "bootstrap", "an early reset file was used");
  }
  for (uint64_t round = 0; round < 8; ++round) {
    const std::string given = OneIn(run, 2) ? Uuid(round) : "";
    const std::string body = absl::Substitute(R"({"BootstrapSecret":"$0"})", given);
    bench.Send("PUT bootstrap", R"({"BootstrapSecret":1})", {400});
    bench.script.writable = false;
    if (open) bench.Send("PUT bootstrap", body, {500, "leadership lost"});
    bench.script.writable = true;
    bench.script.commands = 0;
    std::vector<Reply> replies;
    for (uint64_t n = run.random().Between(1, 2); n > 0; --n)
      bench.fibers.Spawn("client",
                         [&] { replies.push_back(bench.Send("PUT bootstrap", body, {0})); });
    bench.fibers.Join();
    bench.CatchUp();
    const uint64_t index = ResetIndex(bench);
    int granted = 0;
    for (const Reply& reply : replies) {
      if (reply.status != 200) {
        run.Expect(reply.status == 403 &&
                       absl::StrContains(reply.body, absl::StrCat("index: ", index, ")")),
                   "bootstrap", "refused with ", reply.status, " ", reply.body);
        continue;
      }
      ++granted;
      bench.secret = given.empty() ? TextAt(reply.json, "/SecretID") : given;
      bench.Match("bootstrap", reply.json, Make(R"({"ID":"$0","SecretID":"$0"})", bench.secret));
      bench.Send("PUT token");
      run.Expect(TextAt(reply.json, "/CreateTime").starts_with("2025-"), "bootstrap",
                 "no CreateTime");
      run.Expect(!bench.env.disk.Exists(kResetFile).value(), "bootstrap", "the reset file remains");
    }
    run.Expect(granted == (open ? 1 : 0), "bootstrap", granted, " succeeded; allowed: ", open);
    run.Expect(open || round == 0 || bench.script.commands == 0, "commands",
               "a refusal was replicated");
    const std::string text =
        absl::StrCat(index + Any(run, {0, 0, 0, 1}), AnyText(run, {"", "\n", "\n", "x"}));
    WriteResetFile(bench, text);
    open = absl::StripAsciiWhitespace(text) == absl::StrCat(index);
  }
  for (const uint32_t ops : {kDiskRead, kDiskMetadata}) {
    bench.Inject([&](Host& host) { host.disk().Arm({.ops = ops, .times = 1}); });
    bench.Send("PUT bootstrap", "", {500});
  }
}

class Maintenance {
 public:
  absl::StatusOr<std::vector<acl::PolicyFile>> List() const {
    if (unlistable_) return absl::UnavailableError("cannot list");
    std::vector<acl::PolicyFile> list;
    for (const auto& [name, rules] : files_) {
      list.push_back({absl::AsciiStrToUpper(name), rules});
      if (rules == kUnreadable) list.back().rules = absl::UnavailableError("cannot read");
    }
    return list;
  }

  // The model acts halfway between the node's passes, which are a second apart.
  void Run(Bench& bench) {
    bench.script.owns_acls = true;
    bench.StartBackground();
    bench.Sleep(500ms);
    TrialRun& run = bench.run;
    bootstrapped_ = ResetIndex(bench);
    bool settled = false;
    for (int pass = 0; pass < 80 && run.ok(); ++pass) {
      const bool disturbed = !OneIn(run, 3);
      const Instant next = bench.Now() + 1s;
      if (disturbed) Disturb(bench);
      Script& script = bench.script;
      script.commands = script.scanned_rows = 0;
      bench.TakeLog(LogLevel::kError);
      bench.Sleep(next - bench.Now());
      const uint64_t commands = script.leads ? Predict(bench) : 0;
      run.Expect(script.commands == commands, "commands", script.commands, " instead of ",
                 commands);
      // An idle pass looks at the expired tokens that it may not delete, and at one more row.
      const auto expired = std::ranges::count_if(
          tokens_, [&](const auto& each) { return each.second.Expiry().ns < bench.WallNow(); });
      run.Expect(!settled || disturbed || commands > 0 ||
                     script.scanned_rows <= static_cast<size_t>(expired) + 1,
                 "scans", "an idle pass scanned ", script.scanned_rows, " rows");
      settled = commands == 0;
      script.before_command = nullptr;
      Compare(bench);
    }
    bench.Inject([](Host& host) { host.disk().SetStalled(kDiskAnyOp); });
    bench.Sleep(1s);
    bench.fibers.Cancel();
    bench.Inject([](Host& host) { host.disk().SetStalled(0); });
    bench.fibers.Join();
    for (const std::string& line : bench.TakeLog(LogLevel::kError))
      run.Expect(!absl::StrContains(absl::AsciiStrToLower(line), "cancel"), "log",
                 "a shutdown is logged as an error");
  }

 private:
  static constexpr char kUnreadable[] = "unreadable";
  struct Stored {
    std::string id, rules;  // no ID: the one that the name always gets
    bool from_file = false;
  };

  void Disturb(Bench& bench) {
    TrialRun& run = bench.run;
    const std::string name = AnyText(run, {"a", "a", "b", "b", "b", "c d", "global-management"});
    const uint64_t action = run.random().Below(14);
    run.Note("action ", action, " on ", name);
    if (action == 0) bench.script.leads = !bench.script.leads || OneIn(run, 3);
    if (action == 1 && bench.node().replication != nullptr) bench.script.owns_acls ^= true;
    if (action == 2) unlistable_ = !unlistable_ && OneIn(run, 2);
    if (action == 3 || action == 4) files_.erase(name), files_.erase("c d");
    if (action >= 5 && action <= 8)
      files_[name] = AnyText(run, {R"(acl = "read")", R"(acl = "read")", R"(acl = "write")",
                                   R"(acl = "write")", R"(x = "read")", kUnreadable});
    if (action == 9 && name.size() == 1 && !policies_.contains(name)) {
      // From the API, or from the directory of an earlier leader.
      const Stored& made =
          policies_[name] = {Uuid(100 + name[0]), R"(acl = "read")", OneIn(run, 2)};
      bench.Store(Policy{{}, made.id, name, made.rules, {}, "", made.from_file});
    }
    if (action == 10 && ResetIndex(bench) == 0) bootstrapped_ = bench.Store(Bootstrap());
    if (action == 10)
      WriteResetFile(bench, absl::StrCat(reset_ = ResetIndex(bench) + Any(run, {0, 0, 1})));
    for (int n = action > 10 ? 2 : 0; n > 0; --n) {
      Token token = TokenNumber(run.random().Below(6));
      token.local = OneIn(run, 2);
      token.expires = acl::FormatTime({bench.WallNow() + Duration(Any(run, {0s, 2s, 9s})).count()});
      bench.Store(tokens_[token.id] = token);
    }
    if (action != 13) return;
    // A token is imported again between the scan and the deletion.
    bench.script.before_command = [this, &bench] {
      renewed_ = tokens_.begin()->second;
      renewed_->expires.clear();
      bench.Store(*renewed_);
    };
  }

  // Applies a leader's pass to the model, and returns the number of its commands.
  uint64_t Predict(Bench& bench) {
    const bool primary = bench.script.owns_acls;
    const size_t expired = std::erase_if(tokens_, [&](const auto& each) {
      return each.second.Expiry().ns < bench.WallNow() - Duration(500ms).count() &&
             (primary || each.second.local);
    });
    uint64_t commands = expired > 0 ? 1 : 0;
    if (renewed_) tokens_[renewed_->id] = *renewed_;
    renewed_.reset();
    if (primary && bootstrapped_ != 0 && bootstrapped_ == reset_) bootstrapped_ = 0, ++commands;
    const bool reads = primary && acl::Runtime::Of(bench.node()).options.policy_files;
    std::string error = reads && unlistable_ ? "cannot list" : "", cause;
    if (reads && !unlistable_) {
      for (const auto& [name, rules] : files_) {
        if (name.size() > 1 || !rules.starts_with("acl")) {
          if (!error.empty()) continue;
          error = "policy file " + absl::AsciiStrToUpper(name);
          cause = rules == kUnreadable ? rules : "";
          continue;
        }
        Stored& stored = policies_[name];
        commands += stored.from_file && stored.rules == rules ? 0 : 1;
        stored = {stored.id, rules, true};
      }
      const size_t gone = std::erase_if(policies_, [&](const auto& each) {
        return each.second.from_file && !files_.contains(each.first);
      });
      commands += gone > 0 ? 1 : 0;
    }
    const std::vector<std::string> lines = bench.TakeLog(LogLevel::kError);
    const bool is_new = std::exchange(logged_, error + cause) != error + cause && !error.empty();
    bench.run.Expect(is_new ? lines.size() == 1 && lines[0].starts_with(error) : lines.empty(),
                     "log", "'", absl::StrJoin(lines, "; "), "' for '", error,
                     "', which is new: ", is_new);
    return commands;
  }

  void Compare(Bench& bench) {
    TrialRun& run = bench.run;
    for (uint64_t number = 0; number < 6; ++number) {
      const bool exists = bench.Find<Token>(Uuid(number)).has_value();
      run.Expect(exists == tokens_.contains(Uuid(number)), "expiry", "token ", number,
                 " exists: ", exists);
    }
    run.Expect(ResetIndex(bench) == bootstrapped_, "bootstrap", "the reset index is not ",
               bootstrapped_);
    for (const std::string name : {"a", "b"}) {
      const auto policy = acl::FindByName<Policy>(*bench.node().store.Read(), name).value();
      const Stored wanted = policies_.contains(name) ? policies_[name] : Stored();
      run.Expect(policy.value_or(Policy()).rules == wanted.rules, "policy-files", name,
                 " should be '", wanted.rules, "'");
      if (!policy) continue;
      const std::string id =
          wanted.id.empty() ? ids_.emplace(name, policy->id).first->second : wanted.id;
      run.Expect(policy->id == id && policy->from_file == wanted.from_file &&
                     (!wanted.id.empty() || !policy->hash.empty()),
                 "policy-files", name, " has a wrong ID, origin or hash");
      if (!policy->from_file || !OneIn(run, 8)) continue;
      const bool locked = acl::Runtime::Of(bench.node()).options.policy_files != nullptr;
      bench.Send("DELETE policy/" + id, "", locked ? Want{500, "change its file"} : Want{});
      if (!locked) policies_.erase(name);
    }
  }

  std::map<std::string, std::string> files_, ids_;  // by name
  bool unlistable_ = false;
  std::map<std::string, Stored> policies_;
  std::map<std::string, Token> tokens_;
  std::optional<Token> renewed_;
  uint64_t bootstrapped_ = 0, reset_ = 0;  // the reset index, and the one in the file
  std::string logged_;
};

}  // namespace

void Upkeep(TrialRun& run) {
  for (int round = 0; round < 12; ++round) {
    Setup setup{.follower = OneIn(run, 2), .upgraded = round % 3 != 0, .secondary = round % 5 == 4};
    if (round % 4 == 3) setup.acl.initial_management.clear();
    if (OneIn(run, 2)) setup.acl.join_secret = kJoin;
    Machine(run).Run(setup, [&](Bench& bench) { CheckStart(bench, setup); });
  }
  for (const char* initial : {"", kManagement}) {
    Setup setup;
    setup.acl.initial_management = initial;
    Machine(run).Run(setup, &CheckBootstrap);
  }
  for (int round = 0; round < 4; ++round) {
    Maintenance model;
    Setup setup;
    if (round > 0) setup.runtime.policy_files = [&] { return model.List(); };
    setup.secondary = round == 1;
    Machine(run).Run(setup, [&](Bench& bench) { model.Run(bench); });
  }
}

}  // namespace konsul::sim::acl_trials

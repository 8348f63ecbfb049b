#include "core/tenancy/quota/meter.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/caller.h"
#include "core/api/execute.h"
#include "core/api/long_reads.h"
#include "core/api/namespaces.h"
#include "core/api/optional.h"
#include "core/api/runtimes.h"
#include "core/api/tally.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/state/command.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/state/table_info.h"
#include "core/tenancy/quota/feature.h"
#include "core/tenancy/quota/report.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::quota {
namespace {

using state::Table;
using Kind = api::Limiter::Kind;

constexpr size_t kRowsPerFlush = 1000;
// The servers' own service. Without it, a cluster that nobody uses has nothing to meter.
constexpr absl::string_view kOwnService = "consul";

api::Admission::Loaded Load(state::TableStore& store, Kind kind, absl::string_view name) {
  const auto tables = store.Read();
  if (kind == Kind::kToken) {
    const auto row = state::FindRow<TokenQuota>(*tables, name);
    if (!row.ok()) return {.limits = {.suspended = true}};
    const TokenLimits limits = row->value_or(TokenQuota()).Effective();
    return {.limits = {limits.watches, limits.rate, limits.burst, limits.suspended}};
  }
  const auto row = tenant::Find(*tables, name).value_or(std::nullopt);
  if (!row) return {};
  return {{row->quota.watches, row->quota.rate, row->quota.burst, row->suspended}, row->id};
}

// A prefix stands for the whole folder that contains it.
api::Metering::Item KeyItem(uint64_t scope, absl::string_view key, bool prefix) {
  if (!prefix) return ItemOf(scope, Used::kKey, key);
  return ItemOf(scope, Used::kFolder, key.substr(0, key.rfind('/') + 1));
}

// The default namespace has no usage row.
uint64_t BytesOfDefault(const state::ReadTxn& tables) {
  const std::string own = absl::StrCat(absl::string_view("\0", 1), kOwnService);
  state::Usage usage;
  const uint64_t level = state::LevelOf(tables);
  for (const state::TableInfo& info : state::kTables) {
    const Table table = info.table;
    if (!state::Usage::Counts(table, level)) continue;
    tables.Scan(table, "", [&](absl::string_view key, absl::string_view value) {
      if (table != Table::kServices || !absl::EndsWith(key, own)) usage.Count(table, key, value, 1);
      return true;
    });
  }
  return usage.bytes;
}

void SampleNamespace(const state::ReadTxn& tables, uint64_t scope, const std::string& name,
                     std::map<std::string, UsageRow>& levels) {
  UsageRow total{.name_space = name,
                 .bytes = scope == 0 ? BytesOfDefault(tables) : state::Usage::Of(tables).bytes};
  const size_t most = levels.size() + Meter::kServicesMax;
  tables.Scan(Table::kServiceNames, "", [&](absl::string_view key, absl::string_view) {
    const absl::string_view service = key.substr(0, key.find('\0'));
    if (scope == 0 && service == kOwnService) return true;
    ++total.instances;
    const std::string subject = SubjectOf(scope, service);
    if (service.size() <= kServiceNameMax && (levels.size() < most || levels.contains(subject))) {
      UsageRow& level = levels[subject];
      level.name_space = name;
      ++level.instances;
    }
    return true;
  });
  if (total.bytes + total.instances != 0) levels[SubjectOf(scope)] = std::move(total);
}

}  // namespace

api::Metering::Item ItemOf(uint64_t scope, Used kind, absl::string_view name) {
  return HashContent(name, Mix64(scope) + static_cast<uint64_t>(kind));
}

Meter::Meter(api::Node& root, state::WatchIndex& watches)
    : node_(root),
      disabled_(api::IsDisabled(root, MeteringFeature::kOptional)),
      admission_(
          root.env,
          [&root](Kind kind, absl::string_view name) { return Load(root.store, kind, name); }),
      changed_(root.env.scheduler),
      uses_(kPages) {
  root.admission = &admission_;
  root.metering = this;
  const auto reload = [this](Kind kind) {
    return [this, kind](const std::vector<std::string>& names) {
      for (const std::string& name : names) admission_.Reload(kind, name);
    };
  };
  following_.push_back(watches.Follow(Table::kNamespaces, reload(Kind::kNamespace),
                                      [this] { admission_.ReloadAll(); }));
  following_.push_back(watches.Follow(Table::kTokenQuotas, reload(Kind::kToken), [] {}));
  following_.push_back(watches.Follow(
      Table::kUsageSettings, [this](const std::vector<std::string>&) { changed_.WakeAll(); },
      [this] { changed_.WakeAll(); }));
}

Meter::~Meter() {
  node_.admission = nullptr;
  node_.metering = nullptr;
}

void Meter::Start(fiber::Group& fibers) {
  fibers.Spawn("metering", [this] { Run(); });
}

Meter::Counts& Meter::CountsOf(uint64_t scope, absl::string_view name) {
  const auto [counts, is_new] = counts_.try_emplace(scope);
  if (is_new) counts->second.name_space = std::string(name);
  return counts->second;
}

void Meter::Count(const api::Endpoint& endpoint, const api::Call& call, int status,
                  const api::Limiter* payer, std::vector<Item>* items) {
  const auto use = [&](Item item) {
    Use(item);
    if (items != nullptr) items->push_back(item);
  };
  if (const auto& identity = call.caller.identity;
      identity != nullptr && identity->accessor != api::kAnonymousAccessor) {
    use(ItemOf(0, Used::kToken, identity->accessor));
  }
  const bool in_namespace =
      endpoint.tenancy == api::Tenancy::kScoped || endpoint.tenancy == api::Tenancy::kNamed;
  if (!in_namespace || endpoint.own || status == 0 || (status >= 400 && status != 404) ||
      absl::StartsWith(endpoint.path, "/agent/")) {
    return;
  }
  if (payer != nullptr) {
    Counts& counts = CountsOf(payer->scope, payer->name);
    ++(endpoint.method == "GET" ? counts.reads : counts.writes);
  }
  if (status != 404) NoteUses(endpoint.uses, call, use);
}

void Meter::NoteUses(api::Uses uses, const api::Call& call, absl::FunctionRef<void(Item)> use) {
  using enum api::Uses;
  const http::Request& request = call.request;
  const uint64_t scope = call.node.scope;
  if (uses == kPrefixes && request.Query("table").value_or("kv") != "kv") uses = kNamedServices;
  if (uses == kNamedServicesOrAll)
    uses = request.HasQuery("service") ? kNamedServices : kAllServices;
  if (uses == kKey && !request.HasQuery("keys")) {
    use(KeyItem(scope, call.rest, request.HasQuery("recurse")));
  } else if (uses == kService) {
    UseService(call.node, call.rest);
  } else if (uses == kFirstSegment) {
    UseService(call.node, call.rest.substr(0, call.rest.find('/')));
  } else if (uses == kAllServices) {
    use(ItemOf(scope, Used::kServices, ""));
  } else if (uses == kPrefixes) {
    if (!request.HasQuery("prefix")) use(KeyItem(scope, "", true));
    for (const absl::string_view each : request.QueryAll("prefix")) use(KeyItem(scope, each, true));
  } else if (uses == kNamedServices) {
    for (const absl::string_view each : request.QueryAll("service")) {
      UseService(call.node, each);
      use(ItemOf(scope, Used::kService, absl::AsciiStrToLower(each)));
    }
  }
}

void Meter::UseKey(const api::Node& node, absl::string_view key, bool prefix) {
  Use(KeyItem(node.scope, key, prefix));
}

void Meter::UseService(const api::Node& node, absl::string_view name) {
  if (name.empty() || name.size() > kServiceNameMax) return;
  if (absl::c_any_of(name, absl::ascii_isupper)) {
    return UseService(node, absl::AsciiStrToLower(name));
  }
  auto& services = CountsOf(node.scope, node.name_space).services;
  auto known = services.find(name);
  if (known == services.end()) {
    // Made-up names must not create rows.
    if (!node.store.Read()->Get(Table::kServiceChanges, name)) return;
    if (services.size() < kServicesMax) known = services.emplace(name, 0).first;
  }
  if (known != services.end()) ++known->second;
  if (auto* tally = api::Tally::Of(node)) tally->CountLookup(std::string(name));
  Use(ItemOf(node.scope, Used::kService, name));
}

absl::StatusOr<std::vector<UsageRow>> Meter::Sample() const {
  const api::FrozenTables tables(node_.long_reads, node_.store);
  std::map<std::string, UsageRow> levels;
  SampleNamespace(tables, 0, std::string(api::kDefaultNamespace), levels);
  KONSUL_ASSIGN_OR_RETURN(const auto spaces, state::ListRows<tenant::Namespace>(tables));
  for (const tenant::Namespace& space : spaces.rows) {
    if (space.id == 0) continue;
    SampleNamespace(state::ScopedTables(tables, space.id), space.id, space.name, levels);
  }
  KONSUL_RETURN_IF_ERROR(state::ScanRows<UsageRow>(tables, kLevelPrefix, [&](const UsageRow& old) {
    const auto now = levels.try_emplace(old.key.substr(kLevelPrefix.size())).first;
    if (now->second.bytes == old.bytes && now->second.instances == old.instances) levels.erase(now);
    return true;
  }));
  KONSUL_RETURN_IF_ERROR(tables.status());
  std::vector<UsageRow> changed;
  changed.reserve(levels.size());
  while (!levels.empty()) {
    KONSUL_RETURN_IF_ERROR(tables.Work(api::LongReads::kRowBytes));
    auto level = levels.extract(levels.begin());
    changed.emplace_back(std::move(level.mapped())).key = level.key();
  }
  return changed;
}

absl::Status Meter::Collect(bool samples) {
  const uint64_t now = Now(node_.env);
  KONSUL_CHECK(sending_ && pending_.empty(), "usage is collected before the last flush is stored");
  collected_ = node_.env.clock.Now();
  size_t rows = 0;
  const auto flush = [&]() -> Flush& {
    if (run_ == 0) run_ = node_.env.secrets.Next() | 1U;
    if (rows++ % kRowsPerFlush == 0) pending_.push_back({run_, ++sequence_, now});
    return pending_.back();
  };
  // Entries stay while they are in use, so that requests do not allocate.
  for (auto each = counts_.begin(); each != counts_.end();) {
    auto& [scope, counts] = *each;
    // Requests only add entries meanwhile.
    for (auto service = counts.services.begin(); service != counts.services.end();) {
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
      const uint64_t reads = std::exchange(service->second, 0);
      if (reads != 0)
        flush().counts.push_back({SubjectOf(scope, service->first), counts.name_space, reads});
      service = reads == 0 ? counts.services.erase(service) : std::next(service);
    }
    const bool used = counts.reads + counts.writes != 0;
    if (used) {
      flush().counts.push_back({SubjectOf(scope), counts.name_space, std::exchange(counts.reads, 0),
                                std::exchange(counts.writes, 0)});
    }
    each = used || !counts.services.empty() ? std::next(each) : counts_.erase(each);
  }
  {
    const api::FrozenTables tables(node_.long_reads, node_.store);
    KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(tables));
    for (uint64_t page = 0; page < kPages; ++page) {
      if (uses_[page] == 0) continue;
      KONSUL_ASSIGN_OR_RETURN(const auto stored, state::FindRow<UsageRow>(tables, PageKey(page)));
      uint64_t slots = std::exchange(uses_[page], 0);
      for (uint64_t slot = 0; stored && slot < kSlots; ++slot) {
        if (TimeAt(*stored, slot) + settings.Resolution() >= now) slots &= ~(uint64_t{1} << slot);
      }
      if (slots != 0) flush().uses += state::EncodeU64(page) + state::EncodeU64(slots);
    }
  }
  const Index applied = node_.streams.changes.end();
  if (!samples || applied == sampled_) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(std::vector<UsageRow> levels, Sample());
  sampled_ = applied;
  for (UsageRow& level : levels) {
    KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
    flush().levels.push_back(std::move(level));
  }
  return absl::OkStatus();
}

absl::Status Meter::Send(bool samples, Instant deadline) {
  if (sending_ || state::LevelOf(*node_.store.Read()) < Flush::kLevel) return absl::OkStatus();
  sending_ = true;
  // Before the tables would no longer recognize a repetition.
  if (node_.env.clock.Now() >= collected_ + std::chrono::seconds(kRunKept / 2)) pending_.clear();
  absl::Status status;
  const auto drain = [&] {
    while (!pending_.empty()) {
      const auto done = node_.consensus.Execute(state::EncodeCommand(pending_.front()),
                                                std::min(deadline, node_.WriteDeadline()));
      status.Update(done.status());
      if (!done.ok()) return false;
      KONSUL_CHECK(pending_.front().run == run_ &&
                       pending_.front().sequence + pending_.size() == sequence_ + 1,
                   "flushes are out of order");
      pending_.pop_front();
    }
    return true;
  };
  if (drain()) {
    status = Collect(samples);
    drain();
  }
  sending_ = false;
  return status;
}

absl::Status Meter::CheckBudgets() {
  const api::FrozenTables tables(node_.long_reads, node_.store);
  KONSUL_ASSIGN_OR_RETURN(std::vector<Budget> budgets, Budgets(tables, Now(node_.env)));
  KONSUL_RETURN_IF_ERROR(tables.status());
  std::map<std::string, absl::string_view> before;
  for (const Budget& each : budgets_) before[each.name_space] = each.State();
  for (const Budget& each : budgets) {
    if (each.State() == "ok" || each.State() == before[each.name_space]) continue;
    node_.env.logger.Warn("metering", absl::StrCat("budget ", each.State()),
                          {{"namespace", each.name_space},
                           {"budget", absl::StrCat(each.amount)},
                           {"spent", absl::StrCat(each.spent)},
                           {"forecast", absl::StrCat(each.forecast)}});
  }
  budgets_ = std::move(budgets);
  return absl::OkStatus();
}

absl::Status Meter::Discard() {
  counts_.clear();
  // Otherwise, whatever is used through this server would be listed as idle.
  KONSUL_ASSIGN_OR_RETURN(const uint64_t since, ObservedSince(*node_.store.Read()));
  if (since == 0 || state::LevelOf(*node_.store.Read()) < EndObservation::kLevel)
    return absl::OkStatus();
  return api::ExecuteAsServer(node_, EndObservation()).status();
}

void Meter::Run() {
  for (Instant last = node_.env.clock.Now();;) {
    const Instant due = last + SettingsOf(*node_.store.Read()).value_or(Settings()).interval;
    if (absl::IsCancelled(changed_.Wait(due))) return;
    if (node_.env.clock.Now() < due) continue;
    if (!admission_.Sweep().ok()) return;
    const bool leads = !disabled_ && node_.cluster.Stats().role == raft::Role::kLeader;
    absl::Status status = disabled_ ? Discard() : Send(leads, Instant::Never());
    if (!leads) budgets_.clear();
    if (leads && status.ok()) status = CheckBudgets();
    if (node_.env.scheduler.cancelled()) return;
    if (!status.ok()) {
      ++failures_;
      node_.env.logger.Debug("metering", "flush failed", {{"error", status.message()}});
    }
    last = node_.env.clock.Now();
  }
}

void Meter::Drain(Instant deadline) {
  // Worth delaying a shutdown only where usage is billed.
  if (!disabled_ && node_.store.CountRows(Settings::kTable) != 0)
    Send(false, deadline).IgnoreError();
}

void Meter::AppendMetrics(std::vector<api::Reading>& readings) {
  std::vector<std::string> names;
  if (node_.namespaces != nullptr) names = node_.namespaces->Names();
  names.emplace(names.begin(), api::kDefaultNamespace);
  using api::Reading;
  std::vector<Reading> requests, refused, used, limits, suspended, spent, budgets;
  const auto tables = node_.store.Read();
  const Instant now = node_.env.clock.Now();
  for (const std::string& name : names) {
    const auto space = tenant::Find(*tables, name).value_or(std::nullopt);
    if (!space) continue;
    const auto add = [&](std::vector<Reading>& to, uint64_t value, const char* label = nullptr,
                         const char* kind = nullptr) {
      to.push_back({.labels = {{"namespace", name}}, .value = static_cast<double>(value)});
      if (label != nullptr) to.back().labels.emplace_back(label, kind);
    };
    const auto quota = [&](const char* kind, uint64_t use, uint64_t limit) {
      add(used, use, "quota", kind);
      if (limit != 0) add(limits, limit, "quota", kind);
    };
    const std::shared_ptr<api::Limiter> limiter = admission_.Find(Kind::kNamespace, name);
    add(requests, limiter->admitted);
    add(refused, limiter->over_rate, "reason", "rate");
    add(refused, limiter->over_watches, "reason", "watches");
    add(refused, limiter->while_suspended, "reason", "suspended");
    add(suspended, space->suspended ? 1 : 0);
    quota("rate", limiter->requests.PerSecond(now), space->quota.rate);
    quota("watches", limiter->watches, space->quota.watches);
    if (space->id == 0) continue;
    const state::Usage usage = state::Usage::Of(state::ScopedTables(*tables, space->id));
    quota("keys", usage.Rows(Table::kKv), space->quota.keys);
    quota("bytes", usage.bytes, space->quota.bytes);
    quota("instances", usage.Rows(Table::kServices), space->quota.instances);
    quota("sessions", usage.Rows(Table::kSessions), space->quota.sessions);
  }
  for (const Budget& each : budgets_) {
    spent.push_back({.labels = {{"namespace", each.name_space}}, .value = each.spent});
    budgets.push_back({.labels = {{"namespace", each.name_space}}, .value = each.amount});
  }
  const auto metric = [&](const char* name, const char* help, auto&& samples) {
    for (Reading& each : samples)
      readings.push_back({name, help, std::move(each.labels), each.value});
  };
  const auto number = [](uint64_t value) {
    return std::vector<Reading>{{.value = static_cast<double>(value)}};
  };
  metric("konsul_namespaces", "Namespaces, including the default one.", number(names.size()));
  metric("konsul_namespace_requests_total", "Requests that this server admitted.", requests);
  metric("konsul_namespace_refused_total", "Requests that a namespace's limits refused.", refused);
  metric("konsul_namespace_use", "Current use, by quota.", used);
  metric("konsul_namespace_limit", "The quotas that are set.", limits);
  metric("konsul_namespace_suspended", "1 while the namespace is suspended.", suspended);
  metric("konsul_namespace_budget", "The monthly budget; on the leader.", budgets);
  metric("konsul_namespace_spent", "This month's cost, if it has a budget; on the leader.", spent);
  metric("konsul_token_refused_total", "Requests that a token's limits refused.",
         number(admission_.token_refusals()));
  metric("konsul_metering_failed_flushes_total", "Flushes of usage that have to be repeated.",
         number(failures_));
}

void AddRuntimes(api::Runtimes& runtimes) { runtimes.Add<Meter>(runtimes.watches()); }

}  // namespace konsul::quota

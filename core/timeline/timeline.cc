#include "core/timeline/timeline.h"

#include <algorithm>
#include <deque>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/anomaly/store/policy.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/catalog/dependencies.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/event/recipients.h"
#include "core/kv/history/reader.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/fields.h"
#include "core/mesh/config/request.h"
#include "core/mesh/defaults/name.h"
#include "core/portal/model/profile.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/tenancy/tenant/namespace.h"
#include "core/timeline/causes.h"
#include "core/timeline/describe.h"
#include "core/timeline/foreign.h"
#include "core/timeline/reactions.h"

namespace konsul::timeline {
namespace {

using api::Resource;
using state::Table;

// Collects the changes of one timeline.
class Collector {
 public:
  Collector(const api::Node& node, const api::FrozenTables& tables, const api::Caller& caller,
            const Question& question)
      : node_(node),
        tables_(tables),
        caller_(caller),
        question_(question),
        describer_(node),
        now_(node.env.clock.WallNow().ns),
        since_(now_ - question.since),
        out_{state::ServiceNameKey(question.service)} {}

  absl::StatusOr<Timeline> Run() {
    KONSUL_RETURN_IF_ERROR(Collect());
    // Import appends to the list.
    for (size_t i = 0; i < foreign_.size() && Fits(i < kForeignMax); ++i)
      KONSUL_RETURN_IF_ERROR(Import(Foreign(foreign_[i])));
    const std::vector<Change*> all = InLogOrder();
    std::vector<const Change*> ordered(all.begin(), all.end());
    for (const auto& [name, member] : members_) {
      if (member.distance > 0 && member.IsDown()) out_.failing.push_back(name);
      out_.has_stale_dependency |= member.distance > 0 && !member.stale_node.empty();
    }
    if (!IsWhole()) {
      out_.instances = members_[out_.service].instances;
      out_.healthy = members_[out_.service].healthy;
      KONSUL_RETURN_IF_ERROR(RankCauses(tables_, ordered, members_, question_.at, now_, out_));
    }
    if (!question_.kind.empty())
      std::erase_if(ordered, [&](const Change* change) { return change->kind != question_.kind; });
    const size_t omitted = ordered.size() - std::min(ordered.size(), question_.limit);
    out_.truncated |= omitted > 0;
    for (size_t i = omitted; i < ordered.size(); ++i) out_.changes.push_back(*ordered[i]);
    for (auto* list : {&out_.changes, &out_.causes}) {
      for (Change& change : *list) change.shown_time = FormatTime(change.time);
    }
    for (const auto& [prefix, service] : prefixes_) out_.prefixes.push_back(prefix);
    while (!changes_.empty() && tables_.Work(32).ok()) changes_.pop_back();
    return std::move(out_);
  }

 private:
  // Finds the members and changes of this namespace.
  absl::Status Collect() {
    if (IsWhole()) {
      prefixes_[""] = "";
    } else {
      members_[out_.service] = {};
      KONSUL_RETURN_IF_ERROR(Visit(out_.service));
    }
    // Visit appends to the list.
    for (size_t visited = 0; visited < out_.dependencies.size();)
      KONSUL_RETURN_IF_ERROR(Visit(std::string(out_.dependencies[visited++])));
    for (const auto add :
         {&Collector::AddHealth, &Collector::AddRevisions, &Collector::AddVersions,
          &Collector::AddUnversioned, &Collector::AddEvents, &Collector::AddMilestones,
          &Collector::AddAnomalies, &Collector::AddRuns, &Collector::AddStaleMarks}) {
      room_ = kPerSourceMax;
      KONSUL_RETURN_IF_ERROR((this->*add)());
    }
    return MarkReactions(tables_, InLogOrder());
  }

  std::vector<Change*> InLogOrder() {
    std::vector<Change*> ordered;
    ordered.reserve(changes_.size());
    for (Change& change : changes_) ordered.push_back(&change);
    std::ranges::stable_sort(ordered, {}, &Change::index);
    return ordered;
  }

  // Adds a dependency in another namespace with its own ones, as far as the caller may read them.
  absl::Status Import(const Foreign& foreign) {
    const std::string& space = foreign.space->name_space;
    if (space == node_.name_space || members_.contains(space + "/" + foreign.service))
      return absl::OkStatus();
    const std::optional<api::Caller> caller = CallerIn(*foreign.space, caller_);
    const bool is_visible = caller && caller->Sees(Resource::kService, foreign.service);
    caller_.filtered |= !is_visible;
    if (!is_visible) return absl::OkStatus();
    const api::FrozenTables tables(node_.long_reads, foreign.space->store);
    const Question question = {foreign.service, question_.since};
    Collector other(*foreign.space, tables, *caller, question);
    KONSUL_RETURN_IF_ERROR(other.Collect());
    std::set<std::string> added;
    for (auto& [name, member] : other.members_) {
      const std::string qualified = absl::StrCat(space, "/", name);
      if (members_.contains(qualified) || !Fits(members_.size() < kServicesMax)) continue;
      member.distance += foreign.distance;
      members_[qualified] = Qualified(space, std::move(member));
      out_.dependencies.push_back(qualified);
      added.insert(name);
    }
    for (; !other.changes_.empty() && tables_.Work(64).ok(); other.changes_.pop_front()) {
      if (added.contains(other.changes_.front().service))
        changes_.push_back(Qualified(space, std::move(other.changes_.front())));
    }
    for (Foreign& further : other.foreign_) {
      further.distance += foreign.distance;
      foreign_.push_back(std::move(further));
    }
    out_.truncated |= other.out_.truncated;
    caller_.filtered |= caller->filtered;
    return tables.status();
  }

  bool IsWhole() const { return question_.service.empty(); }
  bool Fits(bool fits) {
    out_.truncated |= !fits;
    return fits;
  }
  bool IsOld(Duration time) const { return time > Duration::zero() && time < since_; }

  // False once its source has had its share.
  bool Add(Change change, const std::string& service) {
    if (!Fits(room_ > 0)) return false;
    --room_;
    changes_.emplace_back(std::move(change)).service = service;
    return tables_.Work(api::LongReads::kRowBytes).ok();
  }

  void Depend(absl::string_view spelled, size_t distance) {
    const std::string name = state::ServiceNameKey(absl::StripAsciiWhitespace(spelled));
    if (name.empty() || name.size() >= state::TableStore::kMaxKeySize || members_.contains(name))
      return;
    std::optional<Foreign> foreign = FindForeign(node_, name);
    if (foreign && !tables_.Get(Table::kServiceChanges, name)) {
      if (foreign->space->name_space == node_.name_space) return Depend(foreign->service, distance);
      foreign->distance = distance;
      if (Fits(named_.size() < kServicesMax) && named_.insert(name).second)
        foreign_.push_back(*std::move(foreign));
      return;
    }
    if (!caller_.Sees(Resource::kService, name) || !Fits(members_.size() < kServicesMax)) return;
    members_[name].distance = distance;
    out_.dependencies.push_back(name);
  }

  absl::Status ForEachInstance(const std::string& name,
                               absl::FunctionRef<absl::Status(catalog::Service&)> visit) {
    const std::string prefix = state::ServiceNamePrefix(name);
    absl::Status status;
    if (prefix.size() > state::TableStore::kMaxKeySize) return status;
    tables_.ScanPrefix(Table::kServiceNames, prefix, [&](absl::string_view key, absl::string_view) {
      auto row = state::FindRow<catalog::Service>(tables_, key.substr(prefix.size()));
      status = row.status();
      if (row.ok() && *row && caller_.Sees(Resource::kService, name) &&
          caller_.Sees(Resource::kNode, (*row)->node))
        status = visit(**row);
      return status.ok();
    });
    return status;
  }

  // Finds the nodes, prefixes and dependencies of a member.
  absl::Status Visit(const std::string& name) {
    Member& member = members_[name];
    bool has_prefixes = false;
    std::string registered = name;  // keys are case-sensitive, unlike service names
    const auto own = [&](absl::string_view spelled) {
      const std::string prefix(absl::StripPrefix(absl::StripAsciiWhitespace(spelled), "/"));
      has_prefixes = true;
      if (prefix.size() <= state::TableStore::kMaxKeySize && Fits(prefixes_.size() < kPrefixesMax))
        prefixes_.try_emplace(prefix, name);
    };
    KONSUL_RETURN_IF_ERROR(ForEachInstance(name, [&](catalog::Service& instance) {
      if (member.nodes.empty()) registered = instance.name;
      member.nodes.insert(state::NodePrefix(instance.node));
      for (const auto each : absl::StrSplit(instance.meta[catalog::kDependsOn], ','))
        Depend(each, member.distance + 1);
      for (const auto each :
           absl::StrSplit(instance.meta[kPrefixesMeta], ',', absl::SkipWhitespace()))
        own(each);
      return member.Count(tables_, instance);
    }));
    if (!has_prefixes) {
      for (const std::string& each : DefaultPrefixes(registered)) own(each);
    }
    return ForEachInstance(name + "-sidecar-proxy", [&](const catalog::Service& sidecar) {
      const boost::json::value proxy = record::ParseJson(sidecar.proxy).value_or(nullptr);
      for (const record::JsonView upstream : record::JsonView(proxy).Option("Upstreams").List()) {
        const std::string& here = node_.options.datacenter;
        const std::string target = upstream.Option("DestinationName").Text();
        const std::string space = upstream.Option("DestinationNamespace").Text();
        if (upstream.Option("DestinationType").Text("service") == "service" &&
            upstream.Option("Datacenter").Text(here) == here && target != "*")
          Depend(space.empty() ? target : absl::StrCat(space, "/", target), member.distance + 1);
      }
      return absl::OkStatus();
    });
  }

  // The history lacks a reason for maintenance, and the output of a check that started critical.
  Change Describe(const catalog::HealthChange& row) const {
    Change change = describer_.OfHealth(row);
    if (change.effect != Change::Effect::kFails || !change.detail.empty()) return change;
    const auto check = catalog::FindCheck(tables_, row.node, row.check).value_or(std::nullopt);
    if (check && check->since == row.time && check->service_name == row.service)
      change.detail = (change.kind == "health" ? check->output : check->notes)
                          .substr(0, catalog::kHistoryOutputMax);
    return change;
  }

  absl::Status AddHealth() {
    room_ = catalog::kHistoryMax;
    KONSUL_ASSIGN_OR_RETURN(const catalog::RecentChanges recent,
                            catalog::FindRecent(tables_, since_));
    old_index_ = recent.before;
    std::deque<catalog::HealthChange> of_nodes;
    absl::Status status;
    tables_.Scan(Table::kHistory, recent.first, [&](absl::string_view, absl::string_view bytes) {
      auto row = record::Decode<catalog::HealthChange>(bytes);
      if (status = row.status(); !row.ok() || IsOld(row->time)) return row.ok();
      if (IsWhole()) {
        const std::string service = state::ServiceNameKey(row->service);
        const bool visible =
            caller_.Sees(Resource::kNode, row->node) &&
            (row->service_id.empty() || caller_.Sees(Resource::kService, row->service));
        return !visible || Add(Describe(*row), service);
      }
      if (row->service_id.empty()) return of_nodes.push_back(*std::move(row)), true;
      const auto member = members_.find(state::ServiceNameKey(row->service));
      if (member == members_.end() || !caller_.Sees(Resource::kNode, row->node)) return true;
      if (row->check.empty() && row->status == catalog::kDeregistered) {
        member->second.has_failed_primary |= row->was_primary;
        const std::string node = state::NodePrefix(row->node);
        if (member->second.nodes.insert(node).second || left_.contains({member->first, node}))
          left_[{member->first, node}] = row->index;
      }
      return Add(Describe(*row), member->first);
    });
    for (const catalog::HealthChange& row : of_nodes) {
      KONSUL_RETURN_IF_ERROR(tables_.Work(8 * members_.size()));
      const std::string node = state::NodePrefix(row.node);
      const auto runs = [&](const std::string& name) {
        const auto left = left_.find({name, node});
        return members_[name].nodes.contains(node) &&
               (left == left_.end() || row.index <= left->second);
      };
      if (runs(out_.service)) {
        Add(Describe(row), out_.service);
      } else if (const auto other = std::ranges::find_if(out_.dependencies, runs);
                 other != out_.dependencies.end()) {
        Add(Describe(row), *other);
      }
    }
    return status;
  }

  absl::Status AddRevisions() {
    std::map<std::string, std::string, std::less<>> subjects;  // with their services
    const auto entry = [&](absl::string_view kind, absl::string_view name,
                           const std::string& service) {
      if (caller_.filter() == nullptr || mesh::MayRead(*caller_.filter(), kind, name))
        subjects[Subject(kOfEntry, mesh::EntryKey(kind, name, node_.name_space))] = service;
    };
    for (const auto& [name, member] : members_) {
      subjects[Subject(kOfService, name)] = name;
      for (const mesh::KindFields& each : mesh::Kinds()) {
        // These cannot cause a failure, so remediation must not roll them back.
        if (each.kind != portal::kCatalogEntry && each.kind != portal::kScorecard)
          entry(each.kind, name, name);
      }
    }
    entry(mesh::kProxyDefaults, "global", "");
    entry(mesh::kMeshKind, "mesh", "");
    entry(mesh::kServiceIntentions, "*", "");
    KONSUL_RETURN_IF_ERROR(AddRevisionsIn(tables_, subjects, std::nullopt));
    if (node_.scope == 0) return absl::OkStatus();
    // The default namespace has the revisions of all config entries, also of an earlier namespace
    // with this name.
    const api::FrozenTables root(node_.long_reads, node_.root.store);
    KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(root, node_.name_space));
    if (space) KONSUL_RETURN_IF_ERROR(AddRevisionsIn(root, subjects, space->create_index));
    return root.status();
  }

  // Whether the entry of a revision is in this namespace, and the caller may read it.
  absl::StatusOr<bool> ShowsEntry(const Revision& revision) const {
    KONSUL_ASSIGN_OR_RETURN(
        const auto entry,
        record::Decode<mesh::Entry>(revision.after.empty() ? revision.before : revision.after));
    const mesh::Name name = mesh::Name::FromKey(entry.name);
    if (!absl::EqualsIgnoreCase(name.space, node_.name_space)) return false;
    const bool readable =
        caller_.filter() == nullptr || mesh::MayRead(*caller_.filter(), entry.kind, name.name);
    caller_.filtered |= !readable;
    return readable;
  }

  // Without a service, every subject counts. With `since`, only config entries do.
  absl::Status AddRevisionsIn(const state::ReadTxn& txn,
                              const std::map<std::string, std::string, std::less<>>& subjects,
                              std::optional<uint64_t> since) {
    const auto wanted = [&](absl::string_view subject) {
      if (since && !absl::StartsWith(subject, absl::string_view(&kOfEntry, 1))) return false;
      return IsWhole() ? !subject.empty() : subjects.contains(subject);
    };
    return ScanRevisions(
        txn, wanted,
        [&](absl::string_view subject, const Revision& revision) -> absl::StatusOr<bool> {
          if (revision.index < since.value_or(0)) return false;
          if (IsOld(revision.time) || revision.index <= old_index_)
            return revision.index > old_index_;
          const std::string service = IsWhole() ? "" : subjects.find(subject)->second;
          const bool of_entry = subject[0] == kOfEntry;
          KONSUL_RETURN_IF_ERROR(
              tables_.Work(8 * (revision.before.size() + revision.after.size())));
          if (of_entry) {
            KONSUL_ASSIGN_OR_RETURN(const bool shown, IsWhole() ? ShowsEntry(revision) : true);
            if (!shown) return true;
            KONSUL_ASSIGN_OR_RETURN(Change change, describer_.OfEntry(revision));
            return Add(std::move(change), service);
          }
          KONSUL_ASSIGN_OR_RETURN(const auto after,
                                  record::Decode<catalog::Service>(revision.after));
          // Only the present row says which segment an instance is in.
          if (!caller_.Sees(Resource::kNode, after.node) ||
              !caller_.Sees(Resource::kService, after.name) ||
              (api::IsRestricted(caller_) && !tables_.Get(Table::kServices, after.Key())))
            return true;
          const std::string name = state::ServiceNameKey(after.name);
          const bool has_roles = members_.contains(name) && members_[name].has_roles;
          KONSUL_ASSIGN_OR_RETURN(Change change, Describer::OfService(revision, after, has_roles));
          return Add(std::move(change), name);
        });
  }

  // The longest prefix of a key that the caller may read, with its service; or null.
  const record::Texts::value_type* OwnerOf(absl::string_view key) const {
    for (auto each = prefixes_.upper_bound(key); each != prefixes_.begin();) {
      if (absl::StartsWith(key, (--each)->first)) return Lists(key, each->first) ? &*each : nullptr;
      // A shorter prefix of the key is also one of what the two have in common.
      const auto common = std::ranges::mismatch(key, each->first).in1 - key.begin();
      each = prefixes_.upper_bound(key.substr(0, static_cast<size_t>(common)));
    }
    return nullptr;
  }

  bool Lists(absl::string_view key, absl::string_view prefix) const {
    return caller_.Sees(Resource::kKey, key) &&
           (!node_.options.acl.key_list_policy ||
            caller_.Allows(Resource::kKey, prefix, api::Access::kList));
  }

  absl::Status AddVersions() {
    KONSUL_ASSIGN_OR_RETURN(rules_, history::ListRules(tables_));
    std::erase_if(rules_, [&](const history::Rule& rule) {
      return std::ranges::none_of(prefixes_, [&](const auto& each) {
        return each.first.starts_with(rule.prefix) || rule.prefix.starts_with(each.first);
      });
    });
    absl::Status status;
    const size_t key_start = history::VersionPrefix(0, 0).size();
    for (const history::Rule& rule : rules_) {
      room_ = kPerSourceMax / rules_.size();
      size_t scanned = 0;
      tables_.ScanPrefix(
          Table::kKvVersions, history::VersionPrefix(rule.id), [&](auto key, auto row) {
            if (!Fits(++scanned * rules_.size() <= kKeysScannedMax)) return false;
            // A row's key ends with the key that changed, unless that is long.
            const absl::string_view name = key.substr(key_start);
            if (name.size() < 256 && OwnerOf(name) == nullptr) return true;
            const auto version = record::Decode<history::Version>(row);
            status.Update(version.status());
            if (!version.ok() || IsOld(Duration(version->stamp.time))) return false;
            const auto* owner = OwnerOf(version->key);
            return owner == nullptr || Add(describer_.OfKey(*version), owner->second);
          });
    }
    return status;
  }

  // Without a history rule, a key still has the index of its last change.
  absl::Status AddUnversioned() {
    std::multimap<uint64_t, std::pair<std::string, const char*>> newest;
    size_t scanned = 0;
    const auto has_rule = [&](absl::string_view key) {
      return std::ranges::any_of(
          rules_, [&](const auto& rule) { return absl::StartsWith(key, rule.prefix); });
    };
    absl::Status status;
    for (const auto& owner : prefixes_) {
      if (has_rule(owner.first)) continue;
      const auto note = [&](absl::string_view key, uint64_t index, const char* verb) {
        if (index > old_index_ && OwnerOf(key) == &owner && !has_rule(key))
          newest.emplace(index, std::pair(std::string(key), verb));
        if (!Fits(newest.size() <= kPerSourceMax)) newest.erase(newest.begin());
        return Fits(++scanned < kKeysScannedMax);
      };
      tables_.ScanPrefix(Table::kKv, owner.first, [&](auto key, auto row) {
        const auto entry = record::Decode<kv::EntryView>(row);
        status.Update(entry.status());
        return entry.ok() &&
               note(key, entry->modify_index,
                    entry->create_index == entry->modify_index ? "created" : "updated");
      });
      tables_.ScanPrefix(Table::kTombstones, owner.first, [&](auto key, auto row) {
        return note(key, state::DecodeU64(row).value_or(0), "deleted");
      });
    }
    for (const auto& [index, key] : newest) {
      const auto* owner = OwnerOf(key.first);
      KONSUL_CHECK(owner != nullptr);
      Add(describer_.OfKey(key.first, index, key.second, owner->first), owner->second);
    }
    return status;
  }

  absl::Status AddEvents() {
    KONSUL_ASSIGN_OR_RETURN(const auto keys, event::NewestKeys(tables_));
    for (const std::string& key : keys) {
      KONSUL_ASSIGN_OR_RETURN(const auto row, state::FindRow<event::Event>(tables_, key));
      if (!row || row->expired || IsOld(row->time) || !caller_.Sees(Resource::kEvent, row->name))
        continue;
      const bool for_all = row->node_filter.empty() && row->service_filter.empty();
      const auto receives = [&](const std::string& node) {
        return tables_.Work(32 + row->recipients.size() / 8).ok() &&
               event::IsFor(*row, node.substr(0, node.size() - 1));
      };
      if (!for_all && !IsWhole() && std::ranges::none_of(members_[out_.service].nodes, receives))
        continue;
      Add({.index = row->index,
           .time = row->time,
           .kind = "event",
           .summary = absl::StrCat("event ", row->name, " was fired"),
           .object = "event " + row->name,
           .weight = for_all ? 0.3 : 0.7},
          for_all ? "" : out_.service);
    }
    return absl::OkStatus();
  }

  // Network segments hide a member whose instances they all hide.
  bool IsShown(const std::string& service) const {
    if (IsWhole()) return caller_.Sees(Resource::kService, service);
    const auto member = members_.find(service);
    return member != members_.end() &&
           !(api::IsRestricted(caller_) && member->second.nodes.empty());
  }

  absl::Status AddAnomalies() {
    return state::ScanRows<anomaly::Anomaly>(tables_, anomaly::kAnomalyRow, [&](const auto& each) {
      const Duration time = std::chrono::seconds(each.time);
      return IsOld(time) || !IsShown(each.service) ||
             Add({.index = each.index,
                  .time = time,
                  .kind = "anomaly",
                  .summary = each.explanation},
                 each.service);
    });
  }

  absl::Status AddRuns() {
    return state::ScanRows<remedy::Run>(tables_, "", [&](const remedy::Run& run) {
      for (const remedy::Event& each : run.events) {
        if (!IsOld(each.time) && IsShown(run.service))
          Add({.index = each.index,
               .time = each.time,
               .kind = "remediation",
               .summary = run.Describe(each)},
              run.service);
      }
      return true;
    });
  }

  absl::Status AddStaleMarks() {
    for (const auto& [name, member] : members_) {
      if (member.stale_node.empty()) continue;
      Add({.index = member.stale_index,
           .kind = "health",
           .summary = absl::StrCat("the results of ", name, " on ", member.stale_node,
                                   " have been stale since ", member.stale_since)},
          name);
    }
    return absl::OkStatus();
  }

  absl::Status AddMilestones() {
    KONSUL_ASSIGN_OR_RETURN(const auto milestones, ReadMilestones(tables_));
    for (const Milestone& each : milestones) {
      if (IsOld(each.time)) continue;
      const bool restore = each.leader.empty();
      const bool named = caller_.Allows(Resource::kNode, each.leader, api::Access::kRead) &&
                         !api::IsRestricted(caller_);
      const char* kind = restore ? "restore" : "leader";
      Add({.index = each.index,
           .time = each.time,
           .kind = kind,
           .summary = restore ? "a snapshot was restored"
                              : (named ? each.leader : "a server") + " was elected leader",
           .object = kind,
           .weight = restore ? 1 : 0.15},
          "");
    }
    return absl::OkStatus();
  }

  const api::Node& node_;
  const api::FrozenTables& tables_;
  const api::Caller& caller_;
  const Question& question_;
  const Describer describer_;
  const Duration now_, since_;
  uint64_t old_index_ = 0;  // of a change before `since_`
  Timeline out_;
  Members members_;
  std::vector<Foreign> foreign_;
  std::set<std::string> named_;                               // how the instances spell these
  std::map<std::string, std::string, std::less<>> prefixes_;  // with their services
  // By member and node: the index at which its last instance there was deregistered.
  std::map<std::pair<std::string, std::string>, uint64_t> left_;
  std::vector<history::Rule> rules_;  // that overlap a prefix
  std::deque<Change> changes_;
  size_t room_ = 0;
};

}  // namespace

std::vector<std::string> DefaultPrefixes(const std::string& service) {
  std::vector<std::string> all;
  for (const char* parent : {"", "config/", "service/"}) {
    all.push_back(absl::StrCat(parent, service, "/"));
    if (std::string lower = absl::AsciiStrToLower(all.back()); lower != all.back())
      all.push_back(std::move(lower));
  }
  return all;
}

absl::StatusOr<Timeline> Read(const api::Node& node, const api::FrozenTables& tables,
                              const api::Caller& caller, const Question& question) {
  absl::StatusOr<Timeline> timeline = Collector(node, tables, caller, question).Run();
  KONSUL_RETURN_IF_ERROR(tables.status());
  return timeline;
}

}  // namespace konsul::timeline

#include "core/cluster/stale.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/agent/external_meta.h"
#include "core/api/execute.h"
#include "core/api/long_reads.h"
#include "core/api/namespaces.h"
#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/catalog/stale.h"
#include "core/cluster/feature.h"
#include "core/kv/reader.h"
#include "core/migration/names.h"
#include "core/record/text.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/txn/txn.h"

namespace konsul::cluster {
namespace {

using state::Table;

std::string MetaOf(const catalog::Node& node, const char* key) {
  const auto found = node.meta.find(key);
  return found == node.meta.end() ? "" : found->second;
}

bool HasStaleCheck(const state::ReadTxn& tables, const catalog::Node& node) {
  return tables.Get(Table::kChecks, state::CheckKey(node.name, agent::kStaleCheck)).has_value();
}

// Marks the nodes of a source that has stopped, and removes the marks when it is back.
class StaleMarker final : public api::Job {
 public:
  explicit StaleMarker(api::Node& root) : root_(root), survey_(root) {}

  std::optional<Duration> pause() const override {
    return survey_.has_marks() ? std::optional<Duration>(2s) : std::nullopt;
  }

  absl::Status Round() override {
    KONSUL_RETURN_IF_ERROR(survey_.Update());
    const Instant now = root_.env.clock.Now();
    std::erase_if(outages_, [&](const auto& each) { return !HasStopped(each.first); });
    std::map<std::string, bool> is_due;
    for (const auto& [name, source] : survey_.stopped()) {
      if (!HasStopped(name)) continue;
      const Outage& outage =
          outages_.try_emplace(name, Outage{now, root_.env.clock.WallNow()}).first->second;
      is_due[name] = now >= outage.began + kGrace;
    }
    if (is_due.empty() && !survey_.has_marks()) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const Index nodes,
                            state::LastChange(*root_.store.Read(), Table::kNodes));
    if (is_due == handled_ && nodes == handled_nodes_) return absl::OkStatus();
    for (std::string from;;) {
      txn::Txn batch = {.asked = Duration(root_.env.clock.WallNow().ns)};
      KONSUL_RETURN_IF_ERROR(Plan(is_due, from, batch));
      if (batch.ops.empty()) break;
      KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(root_, batch));
      if (!outcome.success) return absl::AbortedError("a node has changed");
    }
    handled_ = std::move(is_due);
    handled_nodes_ = nodes;
    return absl::OkStatus();
  }

 private:
  // A source may take this long to restart, or to pass its lock on.
  static constexpr Duration kGrace = 30s;
  static constexpr size_t kBatchOps = 64;

  struct Outage {
    Instant began;
    WallTime time;
  };

  bool HasStopped(const std::string& source) const {
    const auto found = survey_.stopped().find(source);
    return found != survey_.stopped().end() && found->second.nodes > 0;
  }

  // Adds the changes of the next nodes, and moves `from` behind them.
  absl::Status Plan(const std::map<std::string, bool>& is_due, std::string& from, txn::Txn& batch) {
    const api::FrozenTables tables(root_.long_reads, root_.store);
    absl::Status status;
    tables.Scan(Table::kNodes, std::string(from),
                [&](absl::string_view key, absl::string_view row) {
                  absl::StatusOr<catalog::Node> node = record::Decode<catalog::Node>(row);
                  status = node.status();
                  from = absl::StrCat(key, absl::string_view("\0", 1));
                  if (node.ok()) PlanNode(is_due, *node, HasStaleCheck(tables, *node), batch);
                  return status.ok() && batch.ops.size() < kBatchOps;
                });
    return status.ok() ? tables.status() : status;
  }

  // A mark of an earlier leader stays during the grace period.
  void PlanNode(const std::map<std::string, bool>& is_due, catalog::Node& node, bool has_check,
                txn::Txn& batch) const {
    const std::string before = MetaOf(node, catalog::kStaleSinceMeta);
    std::string since, reason;
    for (const std::string& source : survey_.SourcesOf(node)) {
      const auto due = is_due.find(source);
      if (due == is_due.end() || (!due->second && before.empty())) continue;
      since = before.empty() ? record::FormatRfc3339(outages_.at(source).time) : before;
      reason = survey_.stopped().at(source).reason;
    }
    const bool needs_check =
        !since.empty() && MetaOf(node, agent::kCriticalWhenStaleMeta) == "true";
    if (since == before && needs_check == has_check) return;
    node.meta.erase(catalog::kStaleSinceMeta);
    if (!since.empty()) node.meta[catalog::kStaleSinceMeta] = since;
    batch.ops.emplace_back(catalog::NodeOp{catalog::Verb::kCas, node, node.modify_index});
    if (needs_check == has_check) return;
    batch.ops.emplace_back(
        catalog::CheckOp{needs_check ? catalog::Verb::kSet : catalog::Verb::kDelete,
                         {.node = node.name,
                          .id = agent::kStaleCheck,
                          .name = "Stale results",
                          .status = std::string(catalog::kCritical),
                          .output = reason}});
  }

  api::Node& root_;
  SourceSurvey survey_;
  std::map<std::string, Outage> outages_;  // by source
  // The state for which all nodes were last brought up to date.
  std::map<std::string, bool> handled_;
  Index handled_nodes_ = {};
};

}  // namespace

absl::Status SourceSurvey::Update() {
  KONSUL_RETURN_IF_ERROR(ScanNodes());
  stopped_.clear();
  for (const auto& [lock, nodes] : followed_) KONSUL_RETURN_IF_ERROR(SurveySync(lock, nodes));
  return SurveyRunners();
}

std::vector<std::string> SourceSurvey::SourcesOf(const catalog::Node& node) const {
  std::vector<std::string> sources;
  const bool is_external = MetaOf(node, agent::kExternalNodeMeta) == "true";
  if (is_external && unchecked_ && unchecked_->contains(state::NodeKey(node.name)))
    sources.emplace_back(kRunners);
  if (node.meta.contains(agent::kSyncLockMeta))
    sources.push_back(MetaOf(node, agent::kSyncLockMeta));
  return sources;
}

absl::Status SourceSurvey::ScanNodes() {
  const api::FrozenTables tables(root_.long_reads, root_.store);
  KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(tables, Table::kNodes));
  if (changed == scanned_ && !has_stray_checks_) return absl::OkStatus();
  // An agent may also have come and gone since the last survey.
  if (changed != scanned_) unchecked_.reset();
  scanned_ = {};
  followed_.clear();
  runners_.clear();
  has_external_ = false;
  has_marks_ = false;
  has_stray_checks_ = false;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<catalog::Node>(tables, "", [&](const catalog::Node& node) {
    if (MetaOf(node, agent::kExternalRunnerMeta) == "true") runners_.push_back(node.name);
    const bool is_marked = node.meta.contains(catalog::kStaleSinceMeta);
    has_marks_ |= is_marked;
    has_stray_checks_ |= !is_marked && HasStaleCheck(tables, node);
    has_external_ |= MetaOf(node, agent::kExternalNodeMeta) == "true";
    if (node.meta.contains(agent::kSyncLockMeta)) ++followed_[MetaOf(node, agent::kSyncLockMeta)];
    return true;
  }));
  KONSUL_RETURN_IF_ERROR(tables.status());
  scanned_ = changed;
  return absl::OkStatus();
}

absl::Status SourceSurvey::SurveySync(const std::string& lock, size_t nodes) {
  KONSUL_RETURN_IF_ERROR(root_.long_reads.Work(api::LongReads::kRowBytes));
  const std::pair<std::string, std::string> place = absl::StrSplit(lock, absl::MaxSplits('/', 1));
  const std::shared_ptr<api::Node> space = api::FindNamespace(root_, place.first);
  // The sync's services were deleted with their namespace.
  if (space == nullptr || !kv::ValidateKey(place.second).ok()) return absl::OkStatus();
  const api::FrozenTables tables(space->long_reads, space->store);
  KONSUL_ASSIGN_OR_RETURN(const auto entry, kv::Find(tables, place.second));
  const bool is_held = entry && !entry->session.empty();
  if (is_held && entry->value != agent::kSyncFailing) return tables.status();
  const char* const ending = place.second == migration::kBridgeLock
                                 ? "run `konsulctl migrate finish` or `abort`"
                                 : "run it once without -follow, or with -purge";
  stopped_[lock] = {place.first,
                    absl::StrCat("The sync with the lock ", place.second,
                                 is_held ? " cannot list its source: see its log"
                                         : absl::StrCat(" is not running: start it, or ", ending)),
                    nodes};
  return tables.status();
}

absl::Status SourceSurvey::SurveyRunners() {
  agent::Fitness best = agent::Fitness::kStopped;
  for (const std::string& runner : runners_) {
    KONSUL_RETURN_IF_ERROR(root_.long_reads.Work(api::LongReads::kRowBytes));
    KONSUL_ASSIGN_OR_RETURN(const auto alive,
                            catalog::FindCheck(*root_.store.Read(), runner, state::kAliveCheck));
    if (alive && alive->status == catalog::kPassing)
      best = std::min(best, agent::FitnessOf(root_.pool, runner));
  }
  if (best != agent::Fitness::kStopped || !has_external_) unchecked_.reset();
  if (best == agent::Fitness::kFit || !has_external_) return absl::OkStatus();
  if (best == agent::Fitness::kPartial) {
    stopped_[kRunners] = {root_.name_space,
                          "No agent may read and write all external checks: see the log and the "
                          "token of those with external_checks"};
    return absl::OkStatus();
  }
  if (!unchecked_) KONSUL_RETURN_IF_ERROR(FindUnchecked());
  if (unchecked_->empty()) return absl::OkStatus();
  stopped_[kRunners] = {root_.name_space,
                        "No agent runs the external checks: start one with external_checks, or see "
                        "its log and its token",
                        unchecked_->size(), unchecked_of_};
  return absl::OkStatus();
}

// Another program, such as consul-esm, may run the other checks.
absl::Status SourceSurvey::FindUnchecked() {
  std::set<std::string> all;
  unchecked_of_.clear();
  std::vector<std::string> names = root_.namespaces->Names();
  names.push_back(root_.name_space);
  for (const std::string& name : names) {
    const std::shared_ptr<api::Node> space = api::FindNamespace(root_, name);
    if (space == nullptr) continue;
    KONSUL_RETURN_IF_ERROR(space->long_reads.Work(api::LongReads::kRowBytes));
    const api::FrozenTables tables(space->long_reads, space->store);
    std::set<std::string> nodes;
    KONSUL_RETURN_IF_ERROR(state::ScanRows<catalog::Check>(tables, "", [&](const auto& check) {
      if (absl::StrContains(check.output, agent::kCheckedBy))
        nodes.insert(state::NodeKey(check.node));
      return true;
    }));
    KONSUL_RETURN_IF_ERROR(tables.status());
    if (!nodes.empty()) unchecked_of_[name] = nodes.size();
    all.merge(nodes);
  }
  unchecked_ = std::move(all);
  return absl::OkStatus();
}

std::unique_ptr<api::Job> MakeStaleMarker(api::Node& root) {
  return std::make_unique<StaleMarker>(root);
}

}  // namespace konsul::cluster

// The source's end of a stream.
#include "absl/strings/str_cat.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/federation/journal.h"
#include "core/federation/transfer.h"
#include "core/fiber/mutex.h"

namespace konsul::federation {
namespace {

constexpr Duration kPollWait = 10s;

absl::Status CheckPull(const api::Node& node, const Settings& settings, const Pull& pull) {
  const std::string& self = node.options.datacenter;
  const auto refused = [&](const auto&... why) {
    return absl::FailedPreconditionError(absl::StrCat("datacenter ", self, " ", why...));
  };
  const Role* role = RoleOf(settings, pull.stream);
  const Rule* rule = RuleOf(settings, pull.stream);
  if (role == nullptr && rule == nullptr)
    return refused("is not set up to replicate \"", pull.stream, "\": repeat the setup");
  if (rule != nullptr && (!rule->Has(pull.from) || rule->is_shared() != pull.shared ||
                          SourceSince(settings, pull.stream) == 0)) {
    return refused("has a different rule for \"", rule->prefix,
                   "\": remove it everywhere and add it again");
  }
  if (role == nullptr) return absl::OkStatus();
  if (role->since == 0) return refused("is not the primary; it follows ", role->primary);
  if (pull.stream == kDrStream && !role->Pairs(pull.from)) return refused("has another standby");
  // Without ACLs, anybody could read the secrets there.
  if (pull.acls != node.options.acl.enabled)
    return refused("has ACLs ", pull.acls ? "disabled" : "enabled",
                   ": give both the same acl.enabled");
  return absl::OkStatus();
}

class Pager {
 public:
  Pager(const state::ReadTxn& txn, const Options& options, const Settings& settings,
        const Pull& pull)
      : txn_(txn),
        options_(options),
        settings_(settings),
        pull_(pull),
        room_(std::min(pull.bytes_max, options.page_bytes)) {}

  absl::Status AddChanges(const Head& head, Page& page) {
    const std::string theirs = absl::StrCat(pull_.from, "/", pull_.own_history);
    absl::Status status;
    uint64_t seen = 0;
    page.at_head = true;
    ScanJournal(txn_, pull_.stream, pull_.sequence, [&](uint64_t sequence, absl::string_view id) {
      Change change{std::string(id)};
      const absl::StatusOr<Mark> mark = MarkOf(txn_, change.row, settings_.self);
      absl::StatusOr<std::string> value = PortableOf(txn_, change.row);
      if (value.ok() && !pull_.tenancy) value = WithoutTenancy(id, *std::move(value));
      status = mark.ok() ? value.status() : mark.status();
      if (!status.ok()) return false;
      // A transaction is not split, unless it alone is larger than two pages.
      const uint64_t pages = seen > 0 && mark->index == page.index ? 2 : 1;
      if (seen > 0 && (seen >= pages * options_.page_rows ||
                       bytes_ >= (pages == 2 ? 2 * options_.page_bytes : room_))) {
        page.at_head = false;
        if (mutation::On(Mutation::kPageSkipsChange)) page.sequence = sequence;
        // Until a command is complete, its index does not count as replicated.
        if (pages == 2) --page.index;
        return false;
      }
      ++seen;
      page.sequence = sequence;
      page.index = mark->index;
      if (mark->via == theirs || !HasTableOf(id)) return true;
      change.value = *std::move(value);
      if (pull_.shared) change.version = mark->version;
      bytes_ += change.row.size() + change.value.size();
      page.changes.push_back(std::move(change));
      return true;
    });
    if (page.at_head) page.sequence = head.sequence, page.index = std::max(page.index, head.index);
    return status;
  }

  absl::Status AddRange(Page& page) {
    RollingHash digest;
    absl::Status status;
    uint64_t rows = 0, bytes = 0;
    KONSUL_RETURN_IF_ERROR(
        ScanStream(txn_, pull_.stream, pull_.after, [&](std::string id, std::string value) {
          if (!HasTableOf(id)) return true;
          Change row{std::move(id), std::move(value)};
          if (!pull_.tenancy) {
            absl::StatusOr<std::string> older = WithoutTenancy(row.row, std::move(row.value));
            if (status = older.status(); !older.ok() || older->empty()) return status.ok();
            row.value = *std::move(older);
          }
          if (pull_.shared) {
            const absl::StatusOr<Mark> mark = MarkOf(txn_, row.row, settings_.self);
            if (status = mark.status(); !status.ok()) return false;
            row.version = mark->version;
          }
          AddToDigest(row, digest);
          bytes += row.row.size() + row.value.size();
          const bool more = ++rows < options_.page_rows &&
                            bytes < (pull_.fetches ? room_ : 16 * options_.page_bytes);
          if (!more) page.until = row.row;
          if (pull_.fetches) page.rows.push_back(std::move(row));
          return more;
        }));
    page.scanned = true;
    page.digest = digest.value().ToHex();
    return status;
  }

 private:
  // Whether the destination's feature level has the row's table.
  bool HasTableOf(absl::string_view row) const { return LevelOfRow(row) <= StatedLevel(pull_); }

  const state::ReadTxn& txn_;
  const Options& options_;
  const Settings& settings_;
  const Pull& pull_;
  const uint64_t room_;
  uint64_t bytes_ = 0;
};

}  // namespace

void AddToDigest(const Change& row, RollingHash& digest) {
  digest.Add(row.row);
  digest.Add(row.value);
  digest.Add(row.version.stamp.time);
  // Rows older than their rule are equal whichever datacenter had them.
  if (row.version.stamp.time > 0) digest.Add(row.version.stamp.datacenter);
}

absl::Status AwaitChange(const env::Env& env, state::WatchIndex& watches,
                         const state::WatchSet& rows, Instant deadline) {
  auto continuation = std::make_unique<fiber::Continuation>(env.scheduler);
  std::vector<state::WatchIndex::Watch> held;
  watches.Add(rows, *continuation, held);
  bool over = false;
  fiber::Condition ended(env.scheduler);
  fiber::Group group(env.scheduler);
  group.Park(std::move(continuation), "replication-watch", deadline, [&] {
    over = true;
    ended.NotifyAll();
  });
  return ended.Await([&] { return over; });
}

absl::StatusOr<Page> ServePull(api::Node& node, state::WatchIndex& watches, const Options& options,
                               const Pull& pull) {
  KONSUL_RETURN_IF_ERROR(
      node.consensus.ReadBarrier(server::Consistency::kConsistent, node.ReadDeadline()).status());
  std::unique_ptr<state::ReadTxn> now = node.store.Read();
  KONSUL_ASSIGN_OR_RETURN(Settings settings, SettingsOf(*now));
  KONSUL_RETURN_IF_ERROR(CheckPull(node, settings, pull));
  KONSUL_ASSIGN_OR_RETURN(Head head, HeadOf(*now, pull.stream));
  const bool idle = pull.history == HistoryOf(*now, SourceSince(settings, pull.stream)) &&
                    pull.sequence == head.sequence;
  now.reset();
  if (idle && pull.waits) {
    state::WatchSet rows(true);
    rows.Key(state::Table::kJournal, HeadKey(pull.stream));
    rows.Prefix(Settings::kTable, "");
    KONSUL_RETURN_IF_ERROR(AwaitChange(node.env, watches, rows, node.env.After(kPollWait)));
  }

  const api::FrozenTables tables(node.long_reads, node.store);
  KONSUL_ASSIGN_OR_RETURN(settings, SettingsOf(tables));
  KONSUL_ASSIGN_OR_RETURN(head, HeadOf(tables, pull.stream));
  KONSUL_RETURN_IF_ERROR(tables.status());
  KONSUL_RETURN_IF_ERROR(CheckPull(node, settings, pull));
  const uint64_t since = SourceSince(settings, pull.stream);
  Page page{.cluster = ToHex(node.cluster.Stats().cluster.value),
            .history = HistoryOf(tables, since),
            .sequence = head.sequence,
            .index = since};
  if (const Role* role = RoleOf(settings, pull.stream)) page.role = *role;
  page.mesh = state::LevelOf(tables) >= state::kLevelMesh;
  page.inherited = settings.inherited;
  page.reset =
      pull.history != page.history || pull.sequence < head.floor || pull.sequence > head.sequence;
  if (page.reset) page.index = std::max(since, head.index);
  // Comparing rows shows no deletions, and a shared key that one side lacks is not deleted for
  // that.
  if (page.reset && pull.shared) page.sequence = head.floor;
  Pager pager(tables, options, settings, pull);
  if (!page.reset) KONSUL_RETURN_IF_ERROR(pager.AddChanges(head, page));
  if (page.at_head && pull.scans) KONSUL_RETURN_IF_ERROR(pager.AddRange(page));
  // A scan that ended early must not pass for the whole range.
  KONSUL_RETURN_IF_ERROR(tables.status());
  return page;
}

}  // namespace konsul::federation

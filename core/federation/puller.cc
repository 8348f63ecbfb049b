// The destination's end of a stream.
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/acl/records.h"
#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/base/check.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/federation/commands.h"
#include "core/federation/journal.h"
#include "core/federation/transfer.h"
#include "core/record/text.h"
#include "core/tenancy/namespaces/removal.h"

namespace konsul::federation {
namespace {

// Cursor::scan of a complete cursor whose last page ended before the source's head.
constexpr const char* kCursorBehind = "behind";

constexpr Duration kPullTimeout = 60s, kRetry = 500ms;
// Pages shrink on a narrow link, so that other requests on it are not held up for long.
constexpr Duration kSlowPage = 2s;
constexpr uint64_t kPageBytesMin = 16 << 10;
constexpr size_t kResponseBytesMax = 16 << 20;

class Puller {
 public:
  Puller(api::Node& node, const Options& options, const Settings& settings, const Inflow& inflow)
      : node_(node),
        options_(options),
        settings_(settings),
        inflow_(inflow),
        role_(RoleOf(settings, inflow.stream)),
        page_bytes_(std::min(options.page_bytes, 4 * kPageBytesMin)),
        verify_at_(node.env.After(options.verify_interval)) {}

  // One request and what follows from it. Returns the source's role once it is drained.
  absl::StatusOr<std::optional<Role>> Step() {
    KONSUL_ASSIGN_OR_RETURN(const Pull pull, NextPull());
    absl::StatusOr<Page> page = Fetch(pull);
    if (!page.ok() && cursor_.complete && mutation::On(Mutation::kEmptyListWipesReplica)) {
      KONSUL_RETURN_IF_ERROR(Compare({.fetches = true}, {}));
    }
    if (absl::IsFailedPrecondition(page.status())) return Refuse(page.status().message(), false);
    KONSUL_RETURN_IF_ERROR(page.status());
    KONSUL_ASSIGN_OR_RETURN(const std::string objection, ObjectionTo(*page));
    if (!objection.empty())
      return Refuse(absl::StrCat(objection, "; run `konsulctl replication accept -datacenter=",
                                 settings_.self, " ", inflow_.stream, "` to allow that"),
                    true);

    const Cursor before = cursor_;
    cursor_.keeps_entries = KeepsEntries(*page);
    if (page->reset || page->cluster != cursor_.cluster) {
      cursor_.complete = false;
      cursor_.scan.clear();
      cursor_.skipped.clear();
      cursor_.skipped_rows.clear();
      scan_.reset();
    }
    cursor_.source = inflow_.source;
    cursor_.cluster = page->cluster;
    cursor_.history = page->history;
    cursor_.sequence = page->sequence;
    cursor_.index = page->index;
    if (cursor_.complete) cursor_.scan = page->at_head ? "" : kCursorBehind;
    cursor_.accepted = cursor_.held = cursor_.gives_up_entries = false;
    cursor_.refusal.clear();
    if (cursor_ != before) KONSUL_RETURN_IF_ERROR(Commit(std::move(page->changes)));
    const std::optional<Role> fenced =
        page->at_head && page->role.pending ? std::optional(page->role) : std::nullopt;
    if (page->scanned && scan_) KONSUL_RETURN_IF_ERROR(Compare(pull, *std::move(page)));
    return cursor_.complete ? fenced : std::nullopt;
  }

 private:
  absl::StatusOr<Pull> NextPull() {
    const std::unique_ptr<state::ReadTxn> txn = node_.store.Read();
    KONSUL_ASSIGN_OR_RETURN(cursor_, CursorOf(*txn, inflow_));
    const uint64_t level = state::LevelOf(*txn);
    // The source has left out rows until now.
    if (cursor_.complete && StatedLevel(cursor_) < LastReplicatedLevel(level))
      verify_at_ = Instant::Past();
    const bool due =
        node_.env.clock.Now() >= verify_at_ || cursor_.verification < settings_.verifications;
    if (cursor_.history.empty()) scan_.reset();
    if (!scan_ && (!cursor_.complete || due)) {
      scan_ = cursor_.complete ? "" : cursor_.scan;
      from_start_ = scan_->empty();
      scan_level_ = level;
      fetches_ = false;
    }
    Pull pull{.stream = inflow_.stream,
              .from = settings_.self,
              .shared = inflow_.shared,
              .acls = node_.options.acl.enabled,
              .history = cursor_.history,
              .sequence = cursor_.sequence,
              .own_history = HistoryOf(*txn, SourceSince(settings_, inflow_.stream)),
              .bytes_max = page_bytes_,
              .waits = !scan_ && cursor_.refusal.empty() && (role_ == nullptr || !role_->pending),
              .scans = scan_.has_value(),
              .fetches = fetches_,
              .after = scan_.value_or("")};
    KONSUL_CHECK(cursor_.complete || pull.scans, "an incomplete replica only follows the journal");
    KONSUL_CHECK(page_bytes_ <= options_.page_bytes);
    SetLevel(pull, level);
    return pull;
  }

  absl::StatusOr<Page> Fetch(const Pull& pull) {
    const Instant begun = node_.env.clock.Now();
    const auto body = Send(node_, inflow_.source, kPullPath, record::Encode(pull), kPullTimeout);
    const bool full = body.ok() && body->size() >= page_bytes_;
    if (absl::IsDeadlineExceeded(body.status()) ||
        (full && node_.env.clock.Now() - begun > kSlowPage)) {
      page_bytes_ = std::max(page_bytes_ / 2, std::min(kPageBytesMin, options_.page_bytes));
    } else if (full) {
      page_bytes_ = std::min(2 * page_bytes_, options_.page_bytes);
    }
    KONSUL_RETURN_IF_ERROR(body.status());
    return record::Decode<Page>(*body);
  }

  // Whether the source lacks the config entries that are here because it never received them.
  bool KeepsEntries(const Page& page) const {
    const bool lacks = cursor_.keeps_entries ||
                       (page.cluster != cursor_.cluster && page.role.epoch > 1 && !page.inherited);
    return lacks && !cursor_.gives_up_entries &&
           StreamOfRow(settings_, state::Table::kConfigEntries, "") == inflow_.stream &&
           node_.store.CountRows(state::Table::kConfigEntries) > 0;
  }

  // Why following this source could destroy data by accident; empty when it cannot.
  absl::StatusOr<std::string> ObjectionTo(const Page& page) {
    if (page.mesh && KeepsEntries(page)) {
      return absl::StrCat(
          "datacenter ", inflow_.source,
          " was promoted without the config entries, and its own would replace those of ",
          settings_.self);
    }
    const bool same_name = cursor_.source == inflow_.source;
    if (cursor_.accepted || (same_name && cursor_.cluster == page.cluster)) return "";
    if (same_name && !cursor_.cluster.empty()) {
      return absl::StrCat("datacenter ", inflow_.source,
                          " is a different cluster now, and its rows would replace the replica");
    }
    const bool moved = !cursor_.cluster.empty() && role_ != nullptr && role_->epoch > 1;
    if (moved || inflow_.shared) return "";
    bool has_rows = false;
    const api::FrozenTables tables(node_.long_reads, node_.store);
    KONSUL_RETURN_IF_ERROR(
        ScanStream(tables, inflow_.stream, "", [&](const std::string& row, const std::string&) {
          has_rows = !KindOf(row)->is_builtin(row.substr(1));
          return !has_rows;
        }));
    KONSUL_RETURN_IF_ERROR(tables.status());
    if (!has_rows) return "";
    return absl::StrCat("datacenter ", settings_.self, " has data of its own that ", inflow_.source,
                        " would replace");
  }

  // Stored, so that every server can report it.
  absl::Status Refuse(absl::string_view why, bool held) {
    if (cursor_.refusal != why) {
      cursor_.refusal = std::string(why);
      cursor_.held = held;
      KONSUL_RETURN_IF_ERROR(Commit({}));
    }
    return absl::FailedPreconditionError(why);
  }

  absl::Status Commit(std::vector<Change> changes, bool repairs = false) {
    for (const Change& change : changes) {
      absl::string_view name = change.row;
      if (!absl::ConsumePrefix(&name, RowId(state::Table::kNamespaces, ""))) continue;
      // ACL changes must arrive even without the DR lease. The command then deletes the rest.
      namespaces::ShrinkNamespace(node_, name, change.value).IgnoreError();
    }
    Replicate command{cursor_, std::move(changes), repairs};
    if (state::LevelOf(*node_.store.Read()) >= state::kLevelZones)
      command.received = Duration(node_.env.clock.WallNow().ns);
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(node_, command));
    const uint64_t version = cursor_.version + 1;
    KONSUL_ASSIGN_OR_RETURN(cursor_, CursorOf(*node_.store.Read(), inflow_));
    // Another leader, an operator or a restore came between; the page may be outdated then.
    return outcome.success && cursor_.version == version
               ? absl::OkStatus()
               : absl::AbortedError("the cursor has changed");
  }

  // Compares the page's range with the same rows here, and repairs them if the page has its rows.
  absl::Status Compare(const Pull& pull, Page page) {
    std::map<std::string, Hash128> local;
    RollingHash digest;
    KONSUL_RETURN_IF_ERROR(ReadRange(pull.after, page.until, local, digest));
    fetches_ = digest.value().ToHex() != page.digest;
    if (fetches_ && !pull.fetches) return absl::OkStatus();
    std::vector<Change> changes;
    if (!fetches_) local.clear();
    for (Change& row : page.rows) {
      if (!fetches_ || (!page.until.empty() && row.row > page.until)) break;
      const auto own = local.extract(row.row);
      if (own.empty() || own.mapped() != DigestOf(row)) changes.push_back(std::move(row));
    }
    // A shared key that the source lacks may be on its way there.
    for (const auto& [row, unused] : local) {
      if (!inflow_.shared) changes.push_back({row, ""});
    }
    const bool repairs = cursor_.complete, ends = page.until.empty();
    if (!repairs) cursor_.scan = page.until;
    if (ends) cursor_.complete = true;
    if (ends && from_start_) cursor_.verification = settings_.verifications;
    if (ends && from_start_) SetLevel(cursor_, scan_level_);
    if (ends) cursor_.verified = record::FormatRfc3339(node_.env.clock.WallNow());
    KONSUL_CHECK(!cursor_.held || mutation::On(Mutation::kEmptyListWipesReplica),
                 "a held stream applies rows");
    if (ends || !changes.empty()) KONSUL_RETURN_IF_ERROR(Commit(std::move(changes), repairs));
    scan_ = ends ? std::nullopt : std::optional(page.until);
    if (ends) verify_at_ = node_.env.After(options_.verify_interval);
    return absl::OkStatus();
  }

  // Shortens the range if it has too many rows here for one command to delete.
  absl::Status ReadRange(const std::string& after, std::string& until,
                         std::map<std::string, Hash128>& rows, RollingHash& digest) {
    const api::FrozenTables tables(node_.long_reads, node_.store);
    absl::Status status;
    KONSUL_RETURN_IF_ERROR(
        ScanStream(tables, inflow_.stream, after, [&](std::string id, std::string value) {
          if (!until.empty() && id > until) return false;
          if (cursor_.keeps_entries && KindOf(id)->table == state::Table::kConfigEntries)
            return true;
          Change row{std::move(id), std::move(value)};
          if (inflow_.shared) {
            const absl::StatusOr<Mark> mark = MarkOf(tables, row.row, settings_.self);
            if (status = mark.status(); !status.ok()) return false;
            row.version = mark->version;
          }
          AddToDigest(row, digest);
          rows[row.row] = DigestOf(row);
          if (rows.size() == 2 * options_.page_rows) until = row.row;
          return true;
        }));
    return status.ok() ? tables.status() : status;
  }

  static Hash128 DigestOf(const Change& row) {
    RollingHash digest;
    AddToDigest(row, digest);
    return digest.value();
  }

  api::Node& node_;
  const Options& options_;
  const Settings& settings_;
  const Inflow& inflow_;
  const Role* const role_;
  Cursor cursor_;

  uint64_t page_bytes_;
  Instant verify_at_;
  std::optional<std::string> scan_;  // the last row that the comparison under way has passed
  bool from_start_ = false;          // it did not resume an earlier one
  bool fetches_ = false;             // the last range differed
  uint64_t scan_level_ = 0;          // the feature level at which the comparison began
};

}  // namespace

absl::StatusOr<std::string> Send(api::Node& node, const std::string& datacenter,
                                 absl::string_view path, std::string body, Duration timeout) {
  if (node.datacenters == nullptr)
    return absl::UnavailableError("this server's ports.serf_wan is -1");
  absl::StatusOr<http::Response> response =
      node.datacenters->Ask(datacenter, http::Request::Make("POST", path, std::move(body)),
                            kResponseBytesMax, node.env.After(timeout));
  if (absl::IsFailedPrecondition(response.status()))
    return absl::UnavailableError(
        absl::StrCat(api::kNoPath, " ", datacenter, ": join it with -retry-join-wan"));
  KONSUL_RETURN_IF_ERROR(response.status());
  if (response->status == 200) return std::move(response->body);
  return response->status == 409 ? absl::FailedPreconditionError(response->body)
                                 : absl::UnavailableError(response->body);
}

void PullForever(api::Node& node, const Options& options, const Settings& settings,
                 const Inflow& inflow, const std::function<void(const Role&)>& drained) {
  Puller puller(node, options, settings, inflow);
  absl::Status logged, last;
  while (!node.env.scheduler.cancelled()) {
    const absl::StatusOr<std::optional<Role>> step = puller.Step();
    if (step.ok() && *step) drained(**step);
    // The first attempt may come before the source has heard of this datacenter.
    const bool repeated = step.ok() || !std::exchange(last, step.status()).ok();
    if (step.ok()) last = absl::OkStatus();
    if (repeated && step.status() != logged && !absl::IsCancelled(step.status()) &&
        !absl::IsAborted(step.status())) {
      logged = step.status();
      if (logged.ok()) {
        node.env.logger.Info("replication", "replicating",
                             {{"stream", inflow.stream}, {"source", inflow.source}});
      } else {
        node.env.logger.Warn("replication", logged.message(),
                             {{"stream", inflow.stream}, {"source", inflow.source}});
      }
    }
    if (!step.ok() || *step) node.env.Sleep(kRetry).IgnoreError();
  }
}

}  // namespace konsul::federation

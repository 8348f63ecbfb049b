#include "core/api/list.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/segments.h"
#include "core/http/reply_memory.h"

namespace konsul::api {
namespace {

constexpr size_t kPieceBytes = 64 << 10;
constexpr size_t kComparisonWork = 4;  // for FrozenTables::Work
// The first byte of a cached list.
constexpr char kWhole = 'w', kFiltered = 'f';

class ListBody final : public http::BodyStream {
 public:
  ListBody(const Call& call, std::unique_ptr<FrozenTables> tables, Rows rows)
      : node_(call.node),
        tables_(std::move(tables)),
        rows_(std::move(rows)),
        identity_(call.caller.filter() == nullptr ? nullptr : call.caller.identity),
        from_(rows_.prefix),
        json_(call.request.HasQuery("pretty"), call.request.name_space),
        memory_(node_.replies) {
    rows_.begin != nullptr ? rows_.begin(json_) : json_.BeginArray();
  }

  absl::StatusOr<Step> Next(std::string& out) override {
    if (tables_ != nullptr) KONSUL_RETURN_IF_ERROR(tables_->Resume());
    const LongReads::Options& options = node_.long_reads.options();
    const Duration taken = node_.env.clock.Now() - begun_;
    if (taken >= options.client_time) KONSUL_RETURN_IF_ERROR(WriteAhead());
    if (tables_ != nullptr && taken >= options.client_time_max) {
      return absl::DeadlineExceededError("the client is too slow for a list of this length");
    }
    if (ahead_.empty()) {
      KONSUL_RETURN_IF_ERROR(Write(out));
    } else {
      memory_.Remove(ahead_.front().size());
      out += ahead_.front();
      ahead_.pop_front();
    }
    if (tables_ != nullptr) tables_->Pause();
    return tables_ == nullptr && ahead_.empty() ? Step::kEnd : Step::kMore;
  }

  // `first` has been written already, and there is more.
  absl::Status BeginStream(std::string first) {
    memory_.Add(first.size());
    ahead_.push_back(std::move(first));
    begun_ = node_.env.clock.Now();
    KONSUL_RETURN_IF_ERROR(tables_->Resume());
    KONSUL_RETURN_IF_ERROR(tables_->BecomeLong());
    // The header that says whether rows are hidden precedes the body.
    if (identity_ != nullptr && !ranked_) {
      tables_->Scan(rows_.table, from_, [&](absl::string_view key, absl::string_view value) {
        return !filtered_ && absl::StartsWith(key, rows_.prefix) && Shows(key, value).ok();
      });
      KONSUL_RETURN_IF_ERROR(tables_->status());
    }
    tables_->Pause();
    return absl::OkStatus();
  }

  bool filtered() const { return filtered_; }

 private:
  absl::StatusOr<bool> Shows(absl::string_view key, absl::string_view value) {
    if (identity_ == nullptr) return true;
    KONSUL_ASSIGN_OR_RETURN(const bool visible, rows_.visible(identity_->authorizer, key, value));
    filtered_ |= !visible;
    return visible;
  }

  // Appends the next piece.
  absl::Status Write(std::string& out) {
    KONSUL_RETURN_IF_ERROR(rows_.rank == nullptr && !rows_.keys ? WriteByKey() : WriteByRank());
    out += json_.Take();
    return absl::OkStatus();
  }

  void WriteEnd() {
    rows_.end != nullptr ? rows_.end(json_) : json_.EndArray();
    tables_.reset();
  }

  absl::Status WriteByRank() {
    if (!ranked_) KONSUL_RETURN_IF_ERROR(Sort());
    for (; next_ < ranked_->size() && json_.size() < kPieceBytes; ++next_) {
      const std::string& key = (*ranked_)[next_].second;
      const auto value = tables_->Get(rows_.table, key);
      KONSUL_RETURN_IF_ERROR(tables_->status());
      if (value) KONSUL_RETURN_IF_ERROR(rows_.write(*tables_, key, *value, json_));
    }
    if (next_ == ranked_->size()) WriteEnd();
    return absl::OkStatus();
  }

  absl::Status Sort() {
    absl::Status status;
    ranked_.emplace();
    const auto add = [&](absl::string_view key, absl::string_view value) {
      const absl::StatusOr<bool> shown = Shows(key, value);
      status = shown.status();
      if (!shown.value_or(false)) return status.ok();
      const absl::StatusOr<double> rank =
          rows_.rank == nullptr ? 0.0 : rows_.rank(*tables_, key, value);
      status = rank.status();
      if (ranked_->size() == Rows::kRankedMax) {
        status = absl::FailedPreconditionError(
            absl::StrCat("a list of more than ", Rows::kRankedMax, " cannot be sorted"));
      }
      if (status.ok()) ranked_->emplace_back(*rank, key);
      return status.ok();
    };
    if (rows_.keys) {
      for (const std::string& key : *rows_.keys) {
        const auto value = tables_->Get(rows_.table, key);
        if (value && !add(key, *value)) break;
      }
    } else {
      tables_->ScanPrefix(rows_.table, rows_.prefix, add);
    }
    KONSUL_RETURN_IF_ERROR(tables_->status());
    KONSUL_RETURN_IF_ERROR(status);
    std::ranges::sort(*ranked_, [&](const auto& a, const auto& b) {
      tables_->Work(kComparisonWork).IgnoreError();
      return a < b;
    });
    return tables_->status();
  }

  absl::Status WriteByKey() {
    absl::Status status;
    std::optional<std::string> next;
    tables_->Scan(rows_.table, from_, [&](absl::string_view key, absl::string_view value) {
      if (!absl::StartsWith(key, rows_.prefix)) return false;
      if (json_.size() >= kPieceBytes) {
        next = std::string(key);
        return false;
      }
      const absl::StatusOr<bool> shown = Shows(key, value);
      status = shown.value_or(false) ? rows_.write(*tables_, key, value, json_) : shown.status();
      return status.ok();
    });
    KONSUL_RETURN_IF_ERROR(tables_->status());
    KONSUL_RETURN_IF_ERROR(status);
    if (next) {
      from_ = *std::move(next);
    } else {
      WriteEnd();
    }
    return absl::OkStatus();
  }

  // The client is slow, and the tables grow for as long as their present pages are kept for it.
  absl::Status WriteAhead() {
    while (tables_ != nullptr && !node_.replies.full()) {
      std::string& piece = ahead_.emplace_back();
      KONSUL_RETURN_IF_ERROR(Write(piece));
      memory_.Add(piece.size());
    }
    return absl::OkStatus();
  }

  Node& node_;
  std::unique_ptr<FrozenTables> tables_;  // null: all is written
  const Rows rows_;
  const std::shared_ptr<const Identity> identity_;  // null: every row is visible
  bool filtered_ = false;
  std::string from_;  // the key where the next piece begins
  std::optional<std::vector<std::pair<double, std::string>>> ranked_;  // keys, if rows are sorted
  size_t next_ = 0;                                                    // of these
  record::JsonWriter json_;
  Instant begun_ = Instant::Never();
  std::deque<std::string> ahead_;   // written and not sent
  http::ReplyMemory::Part memory_;  // of ahead_
};

// Of the answer, for all who ask the same: how fresh it is has no part in what it says.
std::string NameFor(const Call& call) {
  constexpr absl::string_view kOthers[] = {"index",      "wait",   "stale", "max_stale",
                                           "consistent", "cached", "token"};
  const Caller& caller = call.caller;
  const std::string& path = call.request.path;
  // Each of the client's texts follows its length, so that two requests never share a name.
  std::string name =
      absl::StrCat(call.data_index.value, " ", call.node.scope, call.request.name_space, " ",
                   caller.filter() == nullptr ? absl::string_view() : caller.identity->fingerprint,
                   " ", SegmentFingerprint(caller), "/", path.size(), ":", path);
  for (const auto& [key, value] : call.request.query) {
    if (absl::c_linear_search(kOthers, key)) continue;
    absl::StrAppend(&name, key.size(), ":", key, value.size(), ":", value);
  }
  return name;
}

// As a whole when it is not longer than `whole_max`, and otherwise as a stream.
Answer Written(const Call& call, std::unique_ptr<FrozenTables> tables, Rows rows,
               size_t whole_max) {
  const auto body = std::make_shared<ListBody>(call, std::move(tables), std::move(rows));
  http::Response response = http::Response::Json(200, "");
  http::BodyStream::Step step;
  do {
    KONSUL_ASSIGN_OR_RETURN(step, body->Next(response.body));
  } while (step != http::BodyStream::Step::kEnd && response.body.size() < whole_max);
  if (step != http::BodyStream::Step::kEnd) {
    KONSUL_RETURN_IF_ERROR(body->BeginStream(std::exchange(response.body, {})));
    response.stream = body;
  }
  call.caller.filtered |= body->filtered();
  return response;
}

}  // namespace

Rows::Visible VisibleByKey(Resource resource) {
  return [=](const policy::Authorizer& rights, absl::string_view key, absl::string_view) {
    return rights.Reads(resource, key.substr(0, key.find('\0')));
  };
}

Answer ListReply(const Call& call, std::unique_ptr<FrozenTables> tables, Rows rows) {
  if (call.caller.identity != nullptr && rows.visible == nullptr)
    return absl::InternalError("this list has no ACL filter");
  if (!rows.lasting || rows.rank != nullptr) {
    return Written(call, std::move(tables), std::move(rows), 0);
  }
  ListMemory& memory = call.node.lists;
  const std::string name = NameFor(call);
  if (memory.IsBeingWritten(name)) {
    KONSUL_RETURN_IF_ERROR(tables->BecomeLong());
    KONSUL_RETURN_IF_ERROR(memory.AwaitWriter(name));
  }
  const std::optional<std::string>* const known = memory.Find(name);
  if (known != nullptr && *known) {
    call.caller.filtered |= (*known)->front() == kFiltered;
    return http::Response::Json(200, (*known)->substr(1));
  }
  if (known != nullptr) return Written(call, std::move(tables), std::move(rows), 0);
  ListMemory::Writer writer(memory, name);
  Answer answer = Written(call, std::move(tables), std::move(rows), ListMemory::kListBytesMax);
  if (answer.ok()) {
    writer.Keep(answer->stream == nullptr
                    ? std::optional((call.caller.filtered ? kFiltered : kWhole) + answer->body)
                    : std::nullopt,
                call.caller.name_space);
  }
  return answer;
}

}  // namespace konsul::api

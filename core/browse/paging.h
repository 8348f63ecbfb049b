// The parts that the paged /v1/browse routes share: `q`, `status`, `sort` and writing a page.
// Parse errors are InvalidArgument and fit for the client.
#ifndef KONSUL_CORE_BROWSE_PAGING_H_
#define KONSUL_CORE_BROWSE_PAGING_H_

#include <array>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/page.h"
#include "core/base/status.h"
#include "core/browse/model.h"
#include "core/http/growing_reply.h"
#include "core/http/message.h"
#include "core/record/json.h"

namespace re2 {
class RE2;
}

namespace konsul::browse {

// A page ends with a cursor after examining so many visible rows, or once it has so many bytes.
inline constexpr size_t kPageRowsMax = 16'384;
inline constexpr size_t kPageBytesMax = 4 << 20;

// `?q=`: a substring in either case, also beyond ASCII. Never suspends.
class Search {
 public:
  static constexpr size_t kBytesMax = 256;

  static absl::StatusOr<Search> Parse(const http::Request& request);
  bool empty() const { return pattern_ == nullptr; }
  // True of every text without `q`.
  bool In(absl::string_view text) const;
  bool InAny(const std::vector<std::string>& texts) const;

 private:
  std::shared_ptr<const re2::RE2> pattern_;
};

// All `?tag=`.
inline constexpr size_t kWantedTagsMax = 16;
absl::StatusOr<std::vector<std::string>> ParseTags(const http::Request& request);

// Writes the items of a page as they are found. Suspends as api::FrozenTables::Work does.
// ResourceExhausted also when the server's reply memory is full.
class PageWriter {
 public:
  // Returns the cursor of the next page, which must name a visible row; empty after the last.
  using Fill = absl::FunctionRef<absl::StatusOr<std::string>(PageWriter&)>;
  static api::Answer Reply(const api::Call& call, const api::FrozenTables& tables,
                           const api::Page& page, Fill fill);

  // Call before examining each visible row. False: the page is full, and that row is the cursor.
  bool Admit() { return items_ < limit_ && json_.size() < kPageBytesMax && rows_++ < kPageRowsMax; }
  template <typename Item>
  absl::Status Add(const Item& item) {
    const size_t before = json_.size();
    record::WriteJson(item, json_);
    ++items_;
    KONSUL_RETURN_IF_ERROR(memory_.Add(json_.size() - before));
    return tables_.Work(json_.size() - before);
  }

 private:
  PageWriter(const api::FrozenTables& tables, record::JsonWriter& json, size_t limit,
             http::ReplyMemory& memory)
      : tables_(tables), json_(json), limit_(limit), memory_(memory) {}

  const api::FrozenTables& tables_;
  record::JsonWriter& json_;
  const size_t limit_;
  http::GrowingReply memory_;
  size_t items_ = 0, rows_ = 0;
};

// Responds with a page of the rows of `table` below `prefix`. `visit` gets each key without the
// prefix, and its value; it returns false if PageWriter::Admit did. Suspends.
using VisitRow =
    absl::FunctionRef<absl::StatusOr<bool>(absl::string_view, absl::string_view, PageWriter&)>;
api::Answer ReplyFromTable(const api::Call& call, const api::FrozenTables& tables,
                           const api::Page& page, state::Table table, absl::string_view prefix,
                           VisitRow visit);

// Picks the candidates for a page by `?status=`, `?sort=` and the cursor. A cursor is a position
// (status, key) in the order, so it stays valid whatever happens to the row that it was made of.
class Selection {
 public:
  struct Row {
    std::string key;
    Health health;
  };

  static absl::StatusOr<Selection> Parse(const http::Request& request);

  const api::Page& page() const { return page_; }
  // For a page whose candidates may fail further filters. Call before Offer.
  void ExpectMisses() { wanted_ = kPageRowsMax + 1; }
  // Whether Offer would keep the row. Neither suspends.
  bool Wants(absl::string_view key, Status status) const;
  // Call in ascending order of keys.
  void Offer(absl::string_view key, Health health);
  // So that a caller can skip most passing rows; none suspends. Passing rows are wanted from this
  // key on (nothing: none is), and until the selection has enough of them.
  std::optional<absl::string_view> PassingFrom() const;
  bool HasEnoughPassing() const { return ranks_[RankOf(Status::kPassing)].size() >= wanted_; }
  // Whether the other rows may be offered in a pass of their own.
  bool SeparatesPassing() const { return by_health_ || !PassingFrom(); }
  // Responds with the items that `write` adds for the candidates. Suspends.
  api::Answer Reply(const api::Call& call, const api::FrozenTables& tables,
                    absl::FunctionRef<absl::Status(const Row&, PageWriter&)> write) const;

 private:
  size_t RankOf(Status status) const { return by_health_ ? static_cast<size_t>(status) : 0; }
  char CursorTag(size_t rank) const { return by_health_ ? kStatusNames[rank][0] : 'n'; }

  api::Page page_;
  bool by_health_ = true;
  std::array<bool, kStatusNames.size()> statuses_ = {};
  size_t from_rank_ = 0;
  std::string from_key_;
  size_t wanted_ = 0;  // candidates, including the one that becomes the cursor
  std::array<std::vector<Row>, kStatusNames.size()> ranks_;
};

}  // namespace konsul::browse

#endif  // KONSUL_CORE_BROWSE_PAGING_H_

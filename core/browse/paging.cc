#include "core/browse/paging.h"

#include <re2/re2.h>

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/api/reply.h"

namespace konsul::browse {

absl::StatusOr<Search> Search::Parse(const http::Request& request) {
  const std::string text(request.Query("q").value_or(""));
  if (text.size() > kBytesMax) {
    return absl::InvalidArgumentError(absl::StrCat("Invalid q: use at most ", kBytesMax, " bytes"));
  }
  Search search;
  if (text.empty()) return search;
  re2::RE2::Options options(re2::RE2::Quiet);
  options.set_literal(true);
  options.set_case_sensitive(false);
  search.pattern_ = std::make_shared<const re2::RE2>(text, options);
  if (!search.pattern_->ok())
    return absl::InvalidArgumentError("Invalid q: the text must be UTF-8");
  return search;
}

bool Search::In(absl::string_view text) const {
  return empty() || pattern_->Match({text.data(), text.size()}, 0, text.size(),
                                    re2::RE2::UNANCHORED, nullptr, 0);
}

bool Search::InAny(const std::vector<std::string>& texts) const {
  return absl::c_any_of(texts, [&](const std::string& text) { return In(text); });
}

absl::StatusOr<std::vector<std::string>> ParseTags(const http::Request& request) {
  std::vector<std::string> tags;
  for (const absl::string_view tag : request.QueryAll("tag")) {
    if (!tag.empty()) tags.emplace_back(tag);
  }
  if (tags.size() <= kWantedTagsMax) return tags;
  return absl::InvalidArgumentError(absl::StrCat("Invalid tag: give at most ", kWantedTagsMax));
}

api::Answer PageWriter::Reply(const api::Call& call, const api::FrozenTables& tables,
                              const api::Page& page, Fill fill) {
  absl::StatusOr<std::string> next;
  http::Response response = api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Key("Items");
    json.BeginArray();
    PageWriter writer(tables, json, page.limit, call.node.replies);
    next = fill(writer);
    json.EndArray();
    json.Add("Next", absl::WebSafeBase64Escape(next.value_or("")));
    json.EndObject();
  });
  // An interrupted read makes rows seem missing, so its error comes first.
  KONSUL_RETURN_IF_ERROR(tables.status());
  KONSUL_RETURN_IF_ERROR(next.status());
  return response;
}

api::Answer ReplyFromTable(const api::Call& call, const api::FrozenTables& tables,
                           const api::Page& page, state::Table table, absl::string_view prefix,
                           VisitRow visit) {
  return PageWriter::Reply(call, tables, page, [&](PageWriter& writer) {
    absl::StatusOr<std::string> next = std::string();
    tables.Scan(table, absl::StrCat(prefix, page.from), [&](absl::string_view key, auto value) {
      if (!absl::ConsumePrefix(&key, prefix)) return false;
      const absl::StatusOr<bool> more = visit(key, value, writer);
      if (!more.ok()) next = more.status();
      if (more.ok() && !*more) next = std::string(key);
      return more.value_or(false);
    });
    return next;
  });
}

absl::StatusOr<Selection> Selection::Parse(const http::Request& request) {
  Selection selection;
  KONSUL_ASSIGN_OR_RETURN(selection.page_, api::Page::Parse(request));
  selection.wanted_ = selection.page_.limit + 1;
  const absl::string_view sort = request.Query("sort").value_or("");
  if (!sort.empty() && sort != "health" && sort != "name") {
    return absl::InvalidArgumentError("Invalid sort: use health or name");
  }
  selection.by_health_ = sort != "name";
  for (const absl::string_view status : request.QueryAll("status")) {
    if (status.empty()) continue;
    const auto found = absl::c_find(kStatusNames, status);
    if (found == kStatusNames.end()) {
      return absl::InvalidArgumentError("Invalid status: use passing, warning or critical");
    }
    selection.statuses_[static_cast<size_t>(found - kStatusNames.begin())] = true;
  }
  if (!absl::c_linear_search(selection.statuses_, true)) selection.statuses_.fill(true);
  const std::string& from = selection.page_.from;
  if (from.empty()) return selection;
  selection.from_key_ = from.substr(1);
  for (; selection.from_rank_ < kStatusNames.size(); ++selection.from_rank_) {
    if (from[0] == selection.CursorTag(selection.from_rank_)) return selection;
  }
  return absl::InvalidArgumentError(
      "Invalid cursor: pass Next of the previous page unchanged, with the same sort");
}

bool Selection::Wants(absl::string_view key, Status status) const {
  const size_t rank = RankOf(status);
  return statuses_[static_cast<size_t>(status)] && ranks_[rank].size() < wanted_ &&
         (rank > from_rank_ || (rank == from_rank_ && key >= from_key_));
}

std::optional<absl::string_view> Selection::PassingFrom() const {
  if (!statuses_[static_cast<size_t>(Status::kPassing)]) return std::nullopt;
  return RankOf(Status::kPassing) == from_rank_ ? absl::string_view(from_key_) : "";
}

void Selection::Offer(absl::string_view key, Health health) {
  if (Wants(key, health.status))
    ranks_[RankOf(health.status)].push_back({std::string(key), health});
}

api::Answer Selection::Reply(const api::Call& call, const api::FrozenTables& tables,
                             absl::FunctionRef<absl::Status(const Row&, PageWriter&)> write) const {
  const auto fill = [&](PageWriter& writer) -> absl::StatusOr<std::string> {
    for (size_t rank = 0; rank < ranks_.size(); ++rank) {
      for (const Row& row : ranks_[rank]) {
        if (!writer.Admit()) return CursorTag(rank) + row.key;
        KONSUL_RETURN_IF_ERROR(write(row, writer));
      }
    }
    return std::string();
  };
  return PageWriter::Reply(call, tables, page_, fill);
}

}  // namespace konsul::browse

// GET /v1/search/kv: finds text in keys and values (docs/reference/api/kv.md#search).
#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/flag.h"
#include "core/api/page.h"
#include "core/base/status.h"
#include "core/kv/access.h"
#include "core/kv/feature.h"
#include "core/kv/reader.h"
#include "core/kv/secrets.h"
#include "core/record/json_impl.h"

namespace konsul::kv {
namespace {

constexpr size_t kTextMax = 256;
// A page ends after so much work, even without a match.
constexpr size_t kRowsPerPage = 65'536;
constexpr size_t kBytesPerPage = 32 << 20;
constexpr size_t kContextBytes = 40;

struct Match {
  std::string key;
  uint64_t size = 0;
  uint64_t modify_index = 0;
  bool in_key = false;
  bool in_value = false;
  std::string before, text, after;

  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Key", &Match::key, 0), Field("Size", &Match::size, 1).About("Bytes of the value."),
        Field("ModifyIndex", &Match::modify_index, 2), Field("InKey", &Match::in_key, 3),
        Field("InValue", &Match::in_value, 4),
        Field("Before", &Match::before, 5).About("Up to 40 bytes before the match."),
        Field("Match", &Match::text, 6).About("The first match in the value; empty without one."),
        Field("After", &Match::after, 7).About("Up to 40 bytes after the match."));
  }
};

// Takes the match and its context from `value`, without splitting a UTF-8 character.
void SetExcerpt(absl::string_view value, size_t at, size_t size, Match& match) {
  const auto inside = [&](size_t i) { return i < value.size() && (value[i] & 0xc0) == 0x80; };
  size_t begin = at - std::min(at, kContextBytes);
  while (begin < at && inside(begin)) ++begin;
  size_t end = std::min(value.size(), at + size + kContextBytes);
  while (end > at + size && inside(end)) --end;
  match.before = std::string(value.substr(begin, at - begin));
  match.text = std::string(value.substr(at, size));
  match.after = std::string(value.substr(at + size, end - at - size));
}

// RE2 supplies Unicode case folding, in time linear in the value.
re2::RE2::Options LiteralOptions(bool case_sensitive) {
  re2::RE2::Options options(re2::RE2::Quiet);
  options.set_literal(true);
  options.set_case_sensitive(case_sensitive);
  return options;
}

api::Answer Search(api::Call& call) {
  const http::Request& request = call.request;
  const std::string text(request.Query("q").value_or(""));
  if (text.empty() || text.size() > kTextMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("Invalid q: give the text to find, 1 to ", kTextMax, " bytes"));
  }
  const re2::RE2 pattern(text, LiteralOptions(request.HasQuery("case")));
  if (!pattern.ok()) return absl::InvalidArgumentError("Invalid q: the text must be UTF-8");
  const absl::string_view in = request.Query("in").value_or("both");
  if (in != "keys" && in != "values" && in != "both") {
    return absl::InvalidArgumentError("Invalid in: use keys, values or both");
  }
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(request));
  const std::string prefix(request.Query("prefix").value_or(""));
  KONSUL_RETURN_IF_ERROR(AuthorizeList(call.caller, call.node, prefix));

  KONSUL_ASSIGN_OR_RETURN(const bool reveal, api::ParseFlag(request, "reveal"));
  SecretPrefixes secrets;
  std::vector<Match> matches;
  size_t rows = 0;
  size_t bytes = 0;
  uint64_t index = 0;
  const auto visit = [&](absl::string_view key, const EntryView& entry) {
    // Hidden keys neither count nor end a page, so that the cursor says nothing about them.
    if (!call.caller.Sees(api::Resource::kKey, key)) return true;
    if (matches.size() == page.limit || rows == kRowsPerPage || bytes >= kBytesPerPage)
      return false;
    ++rows;
    bytes += entry.value.size();
    index = std::max(index, entry.modify_index);
    const re2::StringPiece value(entry.value.data(), entry.value.size());
    re2::StringPiece found;
    const bool in_key = in != "values" && re2::RE2::PartialMatch({key.data(), key.size()}, pattern);
    const bool in_value = in != "keys" && !secrets.Hides(key) &&
                          pattern.Match(value, 0, value.size(), re2::RE2::UNANCHORED, &found, 1);
    if (!in_key && !in_value) return true;
    matches.push_back({std::string(key), value.size(), entry.modify_index, in_key, in_value});
    if (in_value) {
      SetExcerpt(entry.value, static_cast<size_t>(found.data() - value.data()), found.size(),
                 matches.back());
    }
    return true;
  };
  std::optional<std::string> next;
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet&) -> absl::StatusOr<Index> {
    KONSUL_ASSIGN_OR_RETURN(secrets, SecretPrefixes::Read(txn, reveal));
    KONSUL_ASSIGN_OR_RETURN(next, Scan(txn, prefix, std::max(prefix, page.from), visit));
    return Index(index);
  };
  KONSUL_RETURN_IF_ERROR(api::Read(call, query));
  return api::PageReply(request, matches, next.value_or(""));
}

}  // namespace

api::Endpoints SearchEndpoints() {
  return {{.method = "GET",
           .path = "/v1/search/kv",
           .name = "kvSearch",
           .about = "Find text in keys and values, page by page.",
           .needs = api::kKeyRead,
           .handler = &Search,
           .reads = api::Reads::kConsistency,
           .parameters = {"q", "prefix", "in", "case", "reveal", "limit", "cursor"},
           .records = {{"KvMatch", &record::Describe<Match>}}}};
}

}  // namespace konsul::kv

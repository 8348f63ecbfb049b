// Paged responses: `?limit=` and `?cursor=` in, {"Items": [...], "Next": "..."} out. Each page is
// a separate read, and the server keeps nothing between pages. Nothing suspends.
#ifndef KONSUL_CORE_API_PAGE_H_
#define KONSUL_CORE_API_PAGE_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/http/message.h"

namespace konsul::api {

struct Page {
  static constexpr uint64_t kLimitDefault = 100;
  static constexpr uint64_t kLimitMax = 1000;

  // InvalidArgument, fit for the client.
  static absl::StatusOr<Page> Parse(const http::Request& request) {
    Page page;
    const auto limit = ParseNumber(request, "limit");
    page.limit = limit.ok() ? limit->value_or(kLimitDefault) : 0;
    if (page.limit == 0 || page.limit > kLimitMax) {
      return absl::InvalidArgumentError(
          absl::StrCat("Invalid limit: use a number from 1 to ", kLimitMax));
    }
    if (!absl::WebSafeBase64Unescape(request.Query("cursor").value_or(""), &page.from)) {
      return absl::InvalidArgumentError(
          "Invalid cursor: pass Next of the previous page unchanged, or omit it");
    }
    return page;
  }

  uint64_t limit = kLimitDefault;
  std::string from;  // the first key of the page; empty: the beginning
};

// `next` is the first key of the next page, or empty after the last. The client can decode it, so
// it must be a key that the caller may read.
template <typename Item>
http::Response PageReply(const http::Request& request, const std::vector<Item>& items,
                         absl::string_view next) {
  return JsonReply(request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Key("Items");
    json.BeginArray();
    for (const Item& item : items) record::WriteJson(item, json);
    json.EndArray();
    json.Add("Next", absl::WebSafeBase64Escape(next));
    json.EndObject();
  });
}

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_PAGE_H_

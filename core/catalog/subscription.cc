#include "core/catalog/subscription.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/api/segments.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/client/protocol.h"
#include "core/env/random.h"
#include "core/http/uri.h"
#include "core/record/json_writer.h"

namespace konsul::catalog {
namespace {

using Keys = std::set<std::string>;
using state::Table;

// A cursor is "SCOPE.INDEX", followed by this if the response said that ACLs hid an instance.
constexpr absl::string_view kFiltered = "f";

std::string PrefixOf(const Version& version) {
  return absl::StrCat(ToHex(HashContent(version.scope)), ".");
}

// Nothing: the subscriber needs a snapshot.
std::optional<Keys> ChangedSince(Views& views, absl::string_view service, const Version& version,
                                 absl::string_view cursor, const Selection* selection) {
  absl::ConsumeSuffix(&cursor, kFiltered);
  Index index;
  if (!absl::ConsumePrefix(&cursor, PrefixOf(version)) || !absl::SimpleAtoi(cursor, &index.value) ||
      index > version.index) {
    return std::nullopt;
  }
  if (index == version.index) return Keys();
  return selection != nullptr ? selection->ChangedSince(index) : views.ChangedSince(service, index);
}

// Removes the keys that the caller may not read. Returns whether the whole list hides an instance,
// which needs a scan only after a hidden one was deregistered.
absl::StatusOr<bool> DropHidden(const api::Caller& caller, const api::FrozenTables& tables,
                                absl::string_view prefix, bool was_filtered, Keys& changed) {
  if (caller.filter() == nullptr) return false;
  const auto hidden = [&](absl::string_view key) {
    return !*IsNameRowVisible(*caller.filter(), key, "");
  };
  bool filtered = false;
  bool removed = false;
  std::erase_if(changed, [&](const std::string& key) {
    if (!hidden(key)) return false;
    (tables.Get(Table::kServiceNames, key) ? filtered : removed) = true;
    return true;
  });
  filtered |= was_filtered && !removed;
  if (was_filtered && !filtered) {
    tables.ScanPrefix(Table::kServiceNames, prefix, [&](absl::string_view key, absl::string_view) {
      filtered = hidden(key);
      return !filtered;
    });
  }
  KONSUL_RETURN_IF_ERROR(tables.status());
  return filtered;
}

// Adds its key to each record, and lists the `changed` keys that yield no record as removed.
api::Rows WithKeys(api::Rows rows, Keys changed) {
  const auto removed = std::make_shared<Keys>(std::move(changed));
  const auto write_key = [size = rows.prefix.size()](absl::string_view key,
                                                     record::JsonWriter& json) {
    json.String(absl::BytesToHexString(key.substr(size)));
  };
  rows.write = [=, write = std::move(rows.write)](const api::FrozenTables& tables,
                                                  absl::string_view key, absl::string_view value,
                                                  record::JsonWriter& json) -> absl::Status {
    const size_t before = json.size();
    KONSUL_RETURN_IF_ERROR(write(tables, key, value, json));
    if (json.size() == before) return absl::OkStatus();
    write_key(key, json);
    removed->erase(std::string(key));
    return absl::OkStatus();
  };
  rows.end = [=, end = std::move(rows.end)](record::JsonWriter& json) {
    for (const std::string& key : *removed) {
      json.Null();
      write_key(key, json);
    }
    end != nullptr ? end(json) : json.EndArray();
  };
  return rows;
}

}  // namespace

bool Subscribes(const api::Call& call, absl::string_view service) {
  Views* const views = call.node.Find<Views>();
  if (views == nullptr || !subscription::IsRequested(call.request)) return false;
  views->Follow(service);
  return true;
}

api::Answer SubscriptionReply(const api::Call& call, std::unique_ptr<api::FrozenTables> tables,
                              absl::string_view service, const Version& version,
                              absl::string_view cursor, api::Rows rows,
                              const Selection* selection) {
  const api::Caller& caller = call.caller;
  std::optional<Keys> changed;
  // The service's journal also names instances in hidden network segments.
  if (selection != nullptr || !api::IsRestricted(caller)) {
    changed = ChangedSince(call.node.Get<Views>(), service, version, cursor, selection);
  }
  const bool delta = changed.has_value();
  // An anonymous caller must not learn that instances are hidden (core/api/guard.cc).
  const bool marks_filtered = selection == nullptr && caller.identity != nullptr &&
                              caller.identity->accessor != api::kAnonymousAccessor;
  if (delta && selection == nullptr) {
    const bool was_filtered = marks_filtered && absl::EndsWith(cursor, kFiltered);
    KONSUL_ASSIGN_OR_RETURN(caller.filtered,
                            DropHidden(caller, *tables, rows.prefix, was_filtered, *changed));
  }
  if (delta) {
    rows.keys.emplace(changed->begin(), changed->end());
  } else if (selection != nullptr) {
    rows.keys = selection->Sample(SIZE_MAX, env::Random(0));
  }
  // Whether a cursor yields a delta depends on the journal, not only on the index.
  rows.lasting &= cursor.empty();
  KONSUL_ASSIGN_OR_RETURN(
      http::Response response,
      api::ListReply(call, std::move(tables),
                     WithKeys(std::move(rows), std::move(changed).value_or(Keys()))));
  response.headers.Set(subscription::kCursorHeader,
                       absl::StrCat(PrefixOf(version), version.index.value,
                                    marks_filtered && caller.filtered ? kFiltered : ""));
  if (delta) response.headers.Set(subscription::kDeltaHeader, cursor);
  return response;
}

api::Answer HealthSubscriptionReply(const api::Call& call,
                                    std::unique_ptr<api::FrozenTables> tables, api::Rows rows) {
  std::vector<http::QueryParameter> filters = call.request.query;
  std::erase_if(filters, [](const http::QueryParameter& each) {
    return each.key != "passing" && each.key != "tag" && each.key != "node-meta" &&
           each.key != "filter";
  });
  KONSUL_ASSIGN_OR_RETURN(const Version version,
                          Version::Read(call, *tables, call.rest, http::BuildTarget("/", filters)));
  std::shared_ptr<const Selection> selection;
  if (api::IsRestricted(call.caller)) {
    KONSUL_ASSIGN_OR_RETURN(selection,
                            call.node.Get<Views>().Select(call.caller, *tables, call.rest, version,
                                                          [](const Instance&) { return true; }));
    call.caller.filtered |= selection != nullptr && selection->hides();
  }
  return SubscriptionReply(call, std::move(tables), call.rest, version,
                           call.request.Query(subscription::kParameter).value_or(""),
                           std::move(rows), selection.get());
}

}  // namespace konsul::catalog

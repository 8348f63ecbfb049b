// /v1/portal (docs/reference/api/portal.md).
#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/strip.h"
#include "core/api/blocking.h"
#include "core/api/reply.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/browse/paging.h"
#include "core/catalog/instances.h"
#include "core/catalog/scans.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/request.h"
#include "core/mesh/defaults/name.h"
#include "core/portal/facts.h"
#include "core/portal/feature.h"
#include "core/record/json_view.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/tenancy/quota/idle.h"

namespace konsul::portal {
namespace {

using api::Resource;
using state::Table;

constexpr Duration kIdleAfter = 720h;
constexpr size_t kExaminedMax = 2048;  // services for one page

absl::StatusOr<Index> WatchProfiles(const state::ReadTxn& txn, state::WatchSet& watches) {
  return catalog::WatchTables(
      txn, watches, {Table::kServices, Table::kChecks, Table::kConfigEntries, Table::kKvSchemas});
}

absl::StatusOr<Scorecard> ChosenScorecard(const api::Call& call, const state::ReadTxn& tables) {
  const absl::string_view name = call.request.Query("scorecard").value_or(Scorecard::kBuiltIn);
  for (const absl::string_view space : {call.caller.name_space, api::kDefaultNamespace}) {
    KONSUL_ASSIGN_OR_RETURN(const auto row, state::FindRow<mesh::Entry>(
                                                tables, mesh::EntryKey(kScorecard, name, space)));
    if (!row) continue;
    const boost::json::value entry = row->Json();
    return Scorecard::Compile(record::JsonView(entry));
  }
  if (name == Scorecard::kBuiltIn) return Scorecard::BuiltIn();
  return absl::InvalidArgumentError(
      "No such scorecard; see `konsulctl config list -kind=scorecard`");
}

absl::Status Score(const api::Call& call, const api::FrozenTables& tables, const Scorecard& card,
                   Profile& profile) {
  KONSUL_ASSIGN_OR_RETURN(
      profile.idle,
      quota::IsIdleService(call, tables, state::ServiceNameKey(profile.name), kIdleAfter));
  return card.Judge(profile, [&](size_t bytes) { return tables.Work(bytes); });
}

// The first readable names from `from` on, in lower case: one more than a page examines.
std::set<std::string> NamesFrom(const api::Call& call, const state::ReadTxn& tables,
                                const std::string& from) {
  std::set<std::string> names;
  const auto add = [&](Table table, const std::string& prefix) {
    size_t count = 0;
    tables.Scan(table, prefix + from, [&](absl::string_view key, absl::string_view) {
      if (!absl::ConsumePrefix(&key, prefix)) return false;
      // In the default namespace, the prefix also covers the entries of the others.
      if (key == "consul" || !mesh::Name::FromKey(key).in_default() ||
          !call.caller.Sees(Resource::kService, key))
        return true;
      names.emplace(key);
      return ++count <= kExaminedMax;
    });
  };
  add(Table::kServiceChanges, "");
  add(Table::kConfigEntries, mesh::EntryKey(kCatalogEntry, "", call.caller.name_space));
  return names;
}

bool IsWanted(const http::Request& request, const browse::Search& search, const Profile& profile) {
  return absl::EqualsIgnoreCase(request.Query("owner").value_or(profile.owner), profile.owner) &&
         (search.In(profile.name) || search.InAny(profile.tags) ||
          std::ranges::any_of(kLabels,
                              [&](const Label& each) { return search.In(profile.*each.member); }));
}

api::Answer ListProfiles(api::Call& call) {
  KONSUL_RETURN_IF_ERROR(mesh::CheckTenancy(call.request));
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(call.request));
  KONSUL_ASSIGN_OR_RETURN(const browse::Search search, browse::Search::Parse(call.request));
  std::optional<filter::Filter> filter;
  if (const absl::string_view text = call.request.Query("filter").value_or(""); !text.empty()) {
    KONSUL_ASSIGN_OR_RETURN(filter, filter::Filter::Make(text, Profile::FilterType()));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, WatchProfiles));
  KONSUL_ASSIGN_OR_RETURN(const Scorecard card, ChosenScorecard(call, *tables));
  const auto fill = [&](browse::PageWriter& writer) -> absl::StatusOr<std::string> {
    for (size_t examined = 0; const std::string& name : NamesFrom(call, *tables, page.from)) {
      if (++examined > kExaminedMax || !writer.Admit()) return name;
      KONSUL_ASSIGN_OR_RETURN(auto profile, ReadProfile(*tables, call.caller, name));
      if (!profile || !IsWanted(call.request, search, *profile)) continue;
      KONSUL_RETURN_IF_ERROR(Score(call, *tables, card, *profile));
      if (filter) KONSUL_RETURN_IF_ERROR(tables->Work(512 * filter->steps()));
      if (filter && !filter->Keeps(profile->Json())) continue;
      profile->page.clear();
      KONSUL_RETURN_IF_ERROR(writer.Add(*profile));
    }
    return "";
  };
  KONSUL_ASSIGN_OR_RETURN(http::Response response,
                          browse::PageWriter::Reply(call, *tables, page, fill));
  // By the caller's rights and not by the hidden rows, so that it can be told to anonymous callers.
  const bool complete = catalog::ReadsAll(call.caller, Resource::kService) &&
                        catalog::ReadsAll(call.caller, Resource::kNode) &&
                        !api::IsRestricted(call.caller);
  response.headers.Set("Konsul-Complete", complete ? "true" : "false");
  return response;
}

api::Answer ShowProfile(api::Call& call) {
  KONSUL_RETURN_IF_ERROR(mesh::CheckTenancy(call.request));
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, WatchProfiles));
  KONSUL_ASSIGN_OR_RETURN(const Scorecard card, ChosenScorecard(call, *tables));
  KONSUL_ASSIGN_OR_RETURN(auto profile, ReadProfile(*tables, call.caller, std::string(call.rest)));
  if (profile) KONSUL_RETURN_IF_ERROR(Score(call, *tables, card, *profile));
  KONSUL_RETURN_IF_ERROR(tables->status());
  if (profile) return api::RecordReply(call.request, *profile);
  return api::ErrorReply(
      absl::NotFoundError("No such service: it has no instance and no catalog entry"));
}

}  // namespace

api::Endpoints MakeEndpoints() {
  const api::Schema schema = {"PortalService", &record::Describe<Profile>};
  return {{.method = "GET",
           .path = "/v1/portal/services",
           .name = "portalServices",
           .about = "List services with their owners and scores, page by page.",
           .needs = api::kServiceRead.Rows(Resource::kNode),
           .handler = &ListProfiles,
           .reads = api::Reads::kConsistency,
           .parameters = {"q", "owner", "filter", "scorecard", "limit", "cursor"},
           .records = {schema}},
          {.method = "GET",
           .path = "/v1/portal/service/{name}",
           .name = "portalService",
           .about = "Read a service's owner, links, page and score.",
           .needs = api::kServiceRead.OnPath(),
           .handler = &ShowProfile,
           .reads = api::Reads::kConsistency,
           .parameters = {"scorecard"},
           .records = {schema}}};
}

}  // namespace konsul::portal

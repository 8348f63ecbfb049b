// GET /v1/browse/summary and /v1/browse/services (docs/reference/api/browse.md).
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/browse/feature.h"
#include "core/browse/paging.h"
#include "core/browse/view.h"
#include "core/catalog/instances.h"
#include "core/record/json_impl.h"
#include "core/state/keys.h"

namespace konsul::browse {
namespace {

using record::Field;
using record::kNotStored;

constexpr size_t kShownTagsMax = 16;

struct Totals {
  uint64_t total = 0, passing = 0, warning = 0, critical = 0;

  void Add(Status status, uint64_t count = 1) {
    total += count;
    (status == Status::kPassing   ? passing
     : status == Status::kWarning ? warning
                                  : critical) += count;
  }
  void Add(const Counts& counts) {
    for (size_t i = 0; i < counts.size(); ++i) Add(static_cast<Status>(i), counts[i]);
  }
  static constexpr auto Fields() {
    return record::List(Field("Total", &Totals::total, kNotStored),
                        Field("Passing", &Totals::passing, kNotStored),
                        Field("Warning", &Totals::warning, kNotStored),
                        Field("Critical", &Totals::critical, kNotStored));
  }
};

struct Summary {
  Totals services, instances, nodes;

  static constexpr auto Fields() {
    return record::List(Field("Services", &Summary::services, kNotStored),
                        Field("Instances", &Summary::instances, kNotStored),
                        Field("Nodes", &Summary::nodes, kNotStored));
  }
};

struct ServiceItem : Totals {
  std::string name, kind, status;
  std::vector<std::string> tags;
  uint64_t maintenance = 0, primaries = 0, sidecars = 0;

  static constexpr auto Fields() {
    return record::List(
        Field("Name", &ServiceItem::name, kNotStored),
        Field("Kind", &ServiceItem::kind, kNotStored),
        Field("Tags", &ServiceItem::tags, kNotStored).About("The first 16 in sorted order."),
        Field("Status", &ServiceItem::status, kNotStored).About("That of the worst instance."),
        Field("Instances", &Totals::total, kNotStored),
        Field("Passing", &Totals::passing, kNotStored),
        Field("Warning", &Totals::warning, kNotStored),
        Field("Critical", &Totals::critical, kNotStored),
        Field("Maintenance", &ServiceItem::maintenance, kNotStored)
            .About("Instances in maintenance; also counted as critical."),
        Field("Primaries", &ServiceItem::primaries, kNotStored)
            .WhenEmpty(record::Empty::kZeroLeftOut)
            .About("Non-critical instances that a database check has tagged primary. Those tagged "
                   "multi-primary count as one."),
        Field("Sidecars", &ServiceItem::sidecars, kNotStored)
            .WhenEmpty(record::Empty::kZeroLeftOut)
            .About("With fold-sidecars: the number of its sidecar proxies."));
  }
};

api::Answer Summarize(api::Call& call) {
  View view(call);
  KONSUL_RETURN_IF_ERROR(view.Open(WatchCatalog));
  if (call.request.HasQuery(kFoldSidecars)) KONSUL_RETURN_IF_ERROR(view.FoldSidecars());
  Summary summary;
  KONSUL_RETURN_IF_ERROR(view.Services([&](absl::string_view, const Rollup& rollup) {
    summary.services.Add(rollup.status());
    summary.instances.Add(rollup.counts);
    return absl::OkStatus();
  }));
  KONSUL_ASSIGN_OR_RETURN(const Counts nodes, view.CountNodes());
  summary.nodes.Add(nodes);
  return api::RecordReply(call.request, summary);
}

size_t WorkOf(const Labels& labels) {
  size_t work = kEntryWork;
  for (const std::string& tag : labels.tags) work += kEntryWork + tag.size();
  return work;
}

// The tags of a service are those of all its visible instances.
absl::StatusOr<bool> Matches(const api::FrozenTables& tables, const Rollup& rollup,
                             const Search& search, std::vector<std::string> missing_tags) {
  bool found = search.In(rollup.last->name);
  for (const Labels* labels : rollup.labels) {
    if (found && missing_tags.empty()) break;
    KONSUL_RETURN_IF_ERROR(tables.Work(WorkOf(*labels)));
    found = found || search.InAny(labels->tags);
    std::erase_if(missing_tags, [&](const std::string& wanted) {
      return absl::c_any_of(labels->tags,
                            [&](const auto& tag) { return absl::EqualsIgnoreCase(tag, wanted); });
    });
  }
  return found && missing_tags.empty();
}

absl::Status WriteService(const api::FrozenTables& tables, const Rollup& rollup,
                          PageWriter& writer) {
  std::set<absl::string_view> tags;
  for (const Labels* labels : rollup.labels) {
    KONSUL_RETURN_IF_ERROR(tables.Work(WorkOf(*labels)));
    for (const std::string& tag : labels->tags) {
      tags.insert(tag);
      if (tags.size() > kShownTagsMax) tags.erase(std::prev(tags.end()));
    }
  }
  ServiceItem item;
  item.name = rollup.last->name;
  item.kind = rollup.last->kind;
  item.status = NameOf(rollup.status());
  for (const absl::string_view tag : tags) item.tags.emplace_back(tag);
  item.Add(rollup.counts);
  item.maintenance = rollup.maintenance;
  item.primaries = rollup.primaries.independent();
  item.sidecars = rollup.sidecars;
  return writer.Add(item);
}

api::Answer ListServices(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Selection selection, Selection::Parse(call.request));
  KONSUL_ASSIGN_OR_RETURN(const Search search, Search::Parse(call.request));
  KONSUL_ASSIGN_OR_RETURN(const auto tags, ParseTags(call.request));
  const bool fold = call.request.HasQuery(kFoldSidecars);
  View::Names names;
  for (const absl::string_view name : call.request.QueryAll("name")) {
    if (!name.empty()) names.insert(state::ServiceNameKey(name));
  }
  View view(call);
  KONSUL_RETURN_IF_ERROR(view.Open([&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return names.size() == 1 && !fold ? catalog::WatchHealth(txn, watches, *names.begin())
                                      : WatchCatalog(txn, watches);
  }));
  if (fold) KONSUL_RETURN_IF_ERROR(view.FoldSidecars(names));
  const auto offer = [&](absl::string_view key, const Rollup& rollup) -> absl::Status {
    if (!selection.Wants(key, rollup.status())) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const bool matches, Matches(view.tables(), rollup, search, tags));
    if (matches) selection.Offer(key, {rollup.status()});
    return absl::OkStatus();
  };
  if (names.empty()) KONSUL_RETURN_IF_ERROR(view.Services(offer));
  for (const std::string& name : names) KONSUL_RETURN_IF_ERROR(view.Service(name, offer));
  return selection.Reply(call, view.tables(), [&](const Selection::Row& row, PageWriter& writer) {
    return view.Service(row.key, [&](absl::string_view, const Rollup& rollup) {
      return WriteService(view.tables(), rollup, writer);
    });
  });
}

}  // namespace

api::Endpoints ServiceEndpoints() {
  constexpr api::Permission kNeeds = api::kServiceRead.Rows(api::Resource::kNode);
  return {{.method = "GET",
           .path = "/v1/browse/summary",
           .name = "browseSummary",
           .about = "Count services, instances and nodes by health.",
           .needs = kNeeds,
           .handler = &Summarize,
           .reads = api::Reads::kBlocking,
           .parameters = {kFoldSidecars},
           .records = {{"BrowseSummary", &record::Describe<Summary>}}},
          {.method = "GET",
           .path = "/v1/browse/services",
           .name = "browseServices",
           .about = "List services with their health, page by page.",
           .needs = kNeeds,
           .handler = &ListServices,
           .reads = api::Reads::kBlocking,
           .parameters = {"q", "status", "tag", "name", "sort", "limit", "cursor", kFoldSidecars},
           .records = {{"BrowseService", &record::Describe<ServiceItem>}}}};
}

}  // namespace konsul::browse

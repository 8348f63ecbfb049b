// GET /v1/browse/dependencies: a bounded part of the dependency graph, with health and impact
// (docs/reference/api/browse.md#dependencies).
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "core/api/page.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/browse/feature.h"
#include "core/browse/view.h"
#include "core/catalog/dependencies.h"
#include "core/catalog/instances.h"
#include "core/mesh/config/store.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/intention/intention.h"
#include "core/record/json_impl.h"
#include "core/record/json_view.h"
#include "core/state/keys.h"

namespace konsul::browse {
namespace {

using catalog::Dependencies;
using Places = Dependencies::Places;
using record::Field;
using record::kNotStored;

constexpr size_t kUnreached = std::numeric_limits<size_t>::max();

struct Vertex {
  std::string name;
  std::string status = {};
  bool impacted = false;

  static constexpr auto Fields() {
    return record::List(
        Field("Name", &Vertex::name, kNotStored),
        Field("Status", &Vertex::status, kNotStored).About("Empty without a readable instance."),
        Field("Impacted", &Vertex::impacted, kNotStored));
  }
};

struct Edge {
  std::string from, to;
  bool cycle = false;
  std::string intention = {};

  static constexpr auto Fields() {
    return record::List(Field("From", &Edge::from, kNotStored).About("Depends on To."),
                        Field("To", &Edge::to, kNotStored),
                        Field("Cycle", &Edge::cycle, kNotStored),
                        Field("Intention", &Edge::intention, kNotStored)
                            .WhenEmpty(record::Empty::kLeftOut)
                            .About("For the upstream of a proxy: allow, deny, l7 or unknown."));
  }
};

struct Graph {
  std::vector<Vertex> services;
  std::vector<Edge> edges;
  uint64_t impacted = 0;
  bool truncated = false;

  static constexpr auto Fields() {
    return record::List(
        Field("Services", &Graph::services, kNotStored), Field("Edges", &Graph::edges, kNotStored),
        Field("Impacted", &Graph::impacted, kNotStored).About("Includes omitted services."),
        Field("Truncated", &Graph::truncated, kNotStored));
  }
};

// For each service, the fewest edges (at least one) that lead to it from one of `starts`.
std::vector<size_t> Distances(const Dependencies& all, Places starts,
                              Places Dependencies::Service::* along) {
  std::vector<size_t> distances(all.services().size(), kUnreached);
  for (size_t distance = 1; !starts.empty(); ++distance) {
    for (const size_t from : std::exchange(starts, {})) {
      for (const size_t to : all.services()[from].*along) {
        if (distances[to] != kUnreached) continue;
        distances[to] = distance;
        starts.push_back(to);
      }
    }
  }
  return distances;
}

// Reads the graph for one request. All methods may suspend.
class GraphReader {
 public:
  GraphReader(const api::Call& call, View& view)
      : call_(call), view_(view), entries_(view.tables()) {}

  absl::Status Read() {
    Dependencies::Builder builder;
    KONSUL_RETURN_IF_ERROR(view_.Services([&](auto, const Rollup& rollup) -> absl::Status {
      for (const Labels* labels : rollup.labels) {
        KONSUL_RETURN_IF_ERROR(view_.tables().Work(kEntryWork * labels->depends_on.size()));
        KONSUL_RETURN_IF_ERROR(builder.Add(labels->name, labels->depends_on));
        KONSUL_RETURN_IF_ERROR(AddUpstreams(*labels, builder));
      }
      return absl::OkStatus();
    }));
    KONSUL_ASSIGN_OR_RETURN(
        all_, builder.Build([&] { return view_.tables().Work(2 * api::LongReads::kRowBytes); }));
    for (const Dependencies::Service& service : all_.services()) {
      KONSUL_RETURN_IF_ERROR(AddVertex(service.name));
    }
    return absl::OkStatus();
  }

  // The service, then its dependencies and dependents, nearest first.
  absl::StatusOr<Graph> Around(absl::string_view service, size_t depth, size_t limit) {
    const std::optional<size_t> center = all_.PlaceOf(service);
    if (!center) {
      KONSUL_RETURN_IF_ERROR(AddVertex(service));
      return Graph{{vertices_.back()}, {}};
    }
    auto dependents = Distances(all_, {*center}, &Dependencies::Service::needed_by);
    dependents[*center] = kUnreached;
    std::vector<size_t> ranks = Distances(all_, {*center}, &Dependencies::Service::needs);
    ranks[*center] = 0;
    for (size_t i = 0; i < ranks.size(); ++i) ranks[i] = std::min(ranks[i], dependents[i]);
    return Pick(ranks, depth, dependents, limit);
  }

  // Critical, warning, impacted, then all other services.
  absl::StatusOr<Graph> FailingFirst(size_t limit) {
    Places critical;
    for (size_t i = 0; i < statuses_.size(); ++i) {
      if (statuses_[i] == Status::kCritical) critical.push_back(i);
    }
    const auto dependents = Distances(all_, critical, &Dependencies::Service::needed_by);
    std::vector<size_t> ranks;
    for (size_t i = 0; i < statuses_.size(); ++i) {
      const size_t impact = std::min(dependents[i], statuses_.size() + 1);
      ranks.push_back(static_cast<size_t>(statuses_[i]) +
                      (statuses_[i] == Status::kPassing ? impact : 0));
    }
    return Pick(ranks, kUnreached, dependents, limit);
  }

 private:
  absl::Status AddUpstreams(const Labels& labels, Dependencies::Builder& builder) {
    for (const auto& [name, datacenter, space] : labels.upstreams) {
      KONSUL_RETURN_IF_ERROR(view_.tables().Work(api::LongReads::kRowBytes));
      if (!space.empty() && !absl::EqualsIgnoreCase(space, call_.node.name_space)) continue;
      if (!datacenter.empty() &&
          !absl::EqualsIgnoreCase(datacenter, call_.node.options.datacenter)) {
        continue;
      }
      KONSUL_RETURN_IF_ERROR(builder.AddOne(labels.proxied, name));
      upstreams_.emplace(state::ServiceNameKey(labels.proxied), state::ServiceNameKey(name));
    }
    return absl::OkStatus();
  }

  // Needs the same permission as /v1/connect/intentions/check.
  absl::Status SetIntention(Edge& edge) {
    if (!upstreams_.contains({state::ServiceNameKey(edge.from), state::ServiceNameKey(edge.to)})) {
      return absl::OkStatus();
    }
    edge.intention = "unknown";
    if (!call_.caller.Allows(api::Resource::kService, edge.to, api::Access::kRead)) {
      return absl::OkStatus();
    }
    const mesh::Name from(edge.from, call_.node.name_space), to(edge.to, call_.node.name_space);
    KONSUL_ASSIGN_OR_RETURN(const auto found, intention::Deciding(entries_, from.Key(), to.Key()));
    edge.intention = std::string(found ? record::JsonView(*found, "Action").TextView()
                                       : intention::DefaultPolicy::Of(call_.node.root).action());
    if (edge.intention.empty()) edge.intention = "l7";
    return view_.tables().Work(8 * api::LongReads::kRowBytes);
  }

  absl::Status AddVertex(absl::string_view name) {
    vertices_.push_back({std::string(name)});
    statuses_.push_back(Status::kPassing);
    return view_.Service(name, [&](auto, const Rollup& rollup) {
      vertices_.back() = {rollup.last->name, NameOf(rollup.status())};
      statuses_.back() = rollup.status();
      return absl::OkStatus();
    });
  }

  // The services with the lowest ranks, up to `rank_max`, and the edges between them.
  absl::StatusOr<Graph> Pick(const std::vector<size_t>& ranks, size_t rank_max,
                             const std::vector<size_t>& dependents, size_t limit) {
    view_.Release();
    const size_t step = ranks.size() * kEntryWork;
    KONSUL_RETURN_IF_ERROR(view_.tables().Work(step));
    Graph graph;
    std::vector<std::pair<size_t, size_t>> order;  // rank, place
    for (size_t i = 0; i < ranks.size(); ++i) {
      vertices_[i].impacted = dependents[i] != kUnreached;
      graph.impacted += vertices_[i].impacted;
      if (ranks[i] == kUnreached) continue;
      graph.truncated |= ranks[i] > rank_max;
      if (ranks[i] <= rank_max) order.emplace_back(ranks[i], i);
    }
    std::sort(order.begin(), order.end());
    graph.truncated |= order.size() > limit;
    order.resize(std::min(order.size(), limit));
    std::vector<bool> shown(ranks.size());
    for (const auto& [rank, place] : order) shown[place] = true;
    KONSUL_RETURN_IF_ERROR(view_.tables().Work(step));
    const Places cycles = all_.FindCircles();
    for (const auto& [rank, from] : order) {
      graph.services.push_back(vertices_[from]);
      for (const size_t to : all_.services()[from].needs) {
        KONSUL_RETURN_IF_ERROR(view_.tables().Work(kEntryWork));
        if (!shown[to]) continue;
        graph.edges.push_back({vertices_[from].name, vertices_[to].name,
                               cycles[from] != Dependencies::kNone && cycles[from] == cycles[to]});
        KONSUL_RETURN_IF_ERROR(SetIntention(graph.edges.back()));
      }
    }
    return graph;
  }

  const api::Call& call_;
  View& view_;
  mesh::StoredEntries entries_;
  std::set<std::pair<std::string, std::string>> upstreams_;  // from, to; in lower case
  Dependencies all_;
  // By place in all_.services(). A service without visible instances counts as passing.
  std::vector<Vertex> vertices_;
  std::vector<Status> statuses_;
};

api::Answer ReadGraph(api::Call& call) {
  const absl::string_view service = call.request.Query("service").value_or("");
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(call.request));
  const auto depth = api::ParseNumber(call.request, "depth");
  if (!depth.ok()) return absl::InvalidArgumentError("Invalid depth: use a number, or omit it");
  View view(call);
  KONSUL_RETURN_IF_ERROR(view.Open([&](const state::ReadTxn& txn, state::WatchSet& watches) {
    using enum state::Table;
    return catalog::WatchTables(txn, watches, {kNodes, kServices, kChecks, kConfigEntries});
  }));
  GraphReader reader(call, view);
  KONSUL_RETURN_IF_ERROR(reader.Read());
  KONSUL_ASSIGN_OR_RETURN(const Graph graph,
                          service.empty()
                              ? reader.FailingFirst(page.limit)
                              : reader.Around(service, depth->value_or(kUnreached), page.limit));
  return api::RecordReply(call.request, graph);
}

}  // namespace

api::Endpoints DependencyEndpoints() {
  return {{.method = "GET",
           .path = "/v1/browse/dependencies",
           .name = "browseDependencies",
           .about = "Read part of the service dependency graph, with health and impact.",
           .needs = api::kServiceRead.Rows(api::Resource::kNode),
           .handler = &ReadGraph,
           .reads = api::Reads::kBlocking,
           .parameters = {"service", "depth", "limit"},
           .records = {{"BrowseGraph", &record::Describe<Graph>}}}};
}

}  // namespace konsul::browse

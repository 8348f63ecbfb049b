#include "core/catalog/dependencies.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/catalog/scans.h"
#include "core/catalog/service.h"
#include "core/record/json_impl.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using api::Resource;
using state::ServiceNameKey;
using state::Table;

// Calls `draw` with each arrow: the places of both services, and whether it is within a circle.
void ForEachArrow(const std::vector<Dependent>& services,
                  const std::function<void(size_t from, size_t to, bool in_circle)>& draw) {
  std::map<absl::string_view, size_t> places;
  for (const Dependent& service : services) places.emplace(service.name, places.size());
  for (const Dependent& service : services) {
    const size_t from = places.at(service.name);
    for (const std::string& need : service.needs) {
      const size_t to = places.at(need);
      draw(from, to, !service.cycle.empty() && service.cycle == services[to].cycle);
    }
  }
}

}  // namespace

Dependencies::Builder::Named& Dependencies::Builder::Find(absl::string_view name) {
  Named& service = all_[ServiceNameKey(name)];
  if (service.name.empty()) service.name = std::string(name);
  return service;
}

absl::Status Dependencies::Builder::Add(absl::string_view service, absl::string_view depends_on) {
  for (const absl::string_view each : absl::StrSplit(depends_on, ',')) {
    const absl::string_view need = absl::StripAsciiWhitespace(each);
    if (!need.empty()) KONSUL_RETURN_IF_ERROR(AddOne(service, need));
  }
  return absl::OkStatus();
}

absl::Status Dependencies::Builder::AddOne(absl::string_view service, absl::string_view need) {
  Find(need);
  count_ += Find(service).needs.insert(ServiceNameKey(need)).second;
  if (count_ <= kMost) return absl::OkStatus();
  return absl::OutOfRangeError(
      absl::StrCat("Services have more than ", kMost, " dependencies on each other"));
}

absl::StatusOr<Dependencies> Dependencies::Builder::Build(
    absl::FunctionRef<absl::Status()> pace) const {
  Dependencies out;
  for (const auto& [key, named] : all_) {
    KONSUL_RETURN_IF_ERROR(pace());
    out.places_.emplace_hint(out.places_.end(), key, out.places_.size());
    out.services_.emplace_back().name = named.name;
  }
  size_t place = 0;
  for (const auto& [key, named] : all_) {
    KONSUL_RETURN_IF_ERROR(pace());
    Service& service = out.services_[place];
    for (const std::string& need : named.needs) {
      service.needs.push_back(out.places_.at(need));
      out.services_[service.needs.back()].needed_by.push_back(place);
    }
    ++place;
  }
  return out;
}

absl::StatusOr<Dependencies> Dependencies::Read(api::Call& call) {
  const api::Caller& caller = call.caller;
  // Each text is a service's name, a zero byte, and one of its declarations.
  const auto classify = [&](const api::FrozenTables&, absl::string_view,
                            absl::string_view bytes) -> absl::StatusOr<Match> {
    KONSUL_ASSIGN_OR_RETURN(const auto instance, record::Decode<catalog::Service>(bytes));
    const auto needs = instance.meta.find(kDependsOn);
    if (needs == instance.meta.end()) return Match();
    if (!caller.Allows(Resource::kService, instance.name, api::Access::kRead) ||
        !caller.Allows(Resource::kNode, instance.node, api::Access::kRead))
      return Match{Match::Verdict::kHidden};
    return Match{.verdict = Match::Verdict::kMatched,
                 .texts = {instance.name + '\0' + needs->second}};
  };
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    return WatchTables(txn, watches, {Table::kServices});
  };
  const bool sees_all = ReadsAll(caller, Resource::kService) && ReadsAll(caller, Resource::kNode);
  const Scan scan = {.name = absl::StrCat("dependencies", sees_all ? "" : " of ",
                                          sees_all ? "" : caller.identity->fingerprint),
                     .kind = Scan::Kind::kTotal,
                     .table = Table::kServices,
                     .classify = classify};
  KONSUL_ASSIGN_OR_RETURN(const ScanCache::Snapshot snapshot, FreezeAndScan(call, query, scan));
  const api::FrozenTables& tables = *snapshot.tables;
  Builder builder;
  for (const auto& total : snapshot.result->groups) {
    for (const auto& [text, instances] : total->counts) {
      KONSUL_RETURN_IF_ERROR(tables.Work(api::LongReads::kRowBytes + 8 * text.size()));
      const size_t end = text.find('\0');
      KONSUL_RETURN_IF_ERROR(builder.Add(text.substr(0, end), text.substr(end + 1)));
    }
  }
  KONSUL_ASSIGN_OR_RETURN(
      Dependencies out, builder.Build([&] { return tables.Work(2 * api::LongReads::kRowBytes); }));
  for (const auto& [key, place] : out.places_) {
    out.services_[place].registered = caller.Sees(api::Resource::kService, key) &&
                                      key.size() <= state::TableStore::kMaxKeySize &&
                                      tables.Get(Table::kServiceChanges, key).has_value();
    if (bool& registered = out.services_[place].registered;
        registered && api::IsRestricted(caller)) {
      registered = false;
      tables.ScanPrefix(Table::kServiceNames, state::ServiceNamePrefix(key),
                        [&](absl::string_view, absl::string_view) {
                          registered = true;
                          return false;
                        });
    }
  }
  KONSUL_RETURN_IF_ERROR(tables.status());
  return out;
}

std::optional<size_t> Dependencies::PlaceOf(absl::string_view service) const {
  const auto found = places_.find(ServiceNameKey(service));
  return found == places_.end() ? std::nullopt : std::optional(found->second);
}

std::vector<Dependent> Dependencies::All() const {
  Places all(services_.size());
  std::iota(all.begin(), all.end(), 0);
  return List(all);
}

std::vector<Dependent> Dependencies::Of(absl::string_view service) const {
  return List(Reach(service, &Service::needs));
}

std::vector<Dependent> Dependencies::On(absl::string_view service) const {
  return List(Reach(service, &Service::needed_by));
}

Dependencies::Places Dependencies::Reach(absl::string_view service, Places Service::* along) const {
  const auto start = places_.find(ServiceNameKey(service));
  if (start == places_.end()) return {};
  std::set<size_t> reached;
  for (Places next = {start->second}; !next.empty();) {
    const size_t place = next.back();
    next.pop_back();
    if (!reached.insert(place).second) continue;
    const Places& others = services_[place].*along;
    next.insert(next.end(), others.begin(), others.end());
  }
  return {reached.begin(), reached.end()};
}

std::vector<Dependent> Dependencies::List(const Places& shown) const {
  const Places circles = FindCircles();
  std::vector<Dependent> list;
  for (const size_t place : shown) {
    const Service& service = services_[place];
    Dependent& dependent = list.emplace_back();
    dependent.name = service.name;
    dependent.registered = service.registered;
    for (const size_t need : service.needs) {
      if (std::binary_search(shown.begin(), shown.end(), need)) {
        dependent.needs.push_back(services_[need].name);
      }
    }
    if (circles[place] != kNone) dependent.cycle = services_[circles[place]].name;
  }
  return list;
}

// Kosaraju's algorithm. Walks along the arrows, and notes in which order it is done with the
// services. Then, the last one first, whatever leads to a service and has not been reached before
// is in a circle with it. Without recursion: there may be thousands in a row.
Dependencies::Places Dependencies::FindCircles() const {
  Places done;
  std::vector<bool> seen(services_.size());
  struct Step {
    size_t place;
    size_t next = 0;  // of what it needs
  };
  std::vector<Step> path;
  for (size_t start = 0; start < services_.size(); ++start) {
    if (!seen[start]) path.push_back({start});
    seen[start] = true;
    while (!path.empty()) {
      Step& step = path.back();
      const Places& needs = services_[step.place].needs;
      if (step.next == needs.size()) {
        done.push_back(step.place);
        path.pop_back();
        continue;
      }
      const size_t need = needs[step.next++];
      if (!seen[need]) path.push_back({need});
      seen[need] = true;
    }
  }
  Places circles(services_.size(), kNone);
  seen.assign(services_.size(), false);
  for (; !done.empty(); done.pop_back()) {
    Places circle;
    for (Places next = {done.back()}; !next.empty();) {
      const size_t place = next.back();
      next.pop_back();
      if (seen[place]) continue;
      seen[place] = true;
      circle.push_back(place);
      const Places& others = services_[place].needed_by;
      next.insert(next.end(), others.begin(), others.end());
    }
    if (circle.empty()) continue;
    const Places& needs = services_[circle.front()].needs;
    const bool needs_itself = std::binary_search(needs.begin(), needs.end(), circle.front());
    if (circle.size() == 1 && !needs_itself) continue;
    const size_t first = *std::min_element(circle.begin(), circle.end());
    for (const size_t place : circle) circles[place] = first;
  }
  return circles;
}

std::string DrawDot(const std::vector<Dependent>& services) {
  const auto quote = [](absl::string_view name) {
    return absl::StrCat("\"", absl::StrReplaceAll(name, {{"\\", "\\\\"}, {"\"", "\\\""}}), "\"");
  };
  std::string out = "digraph services {\n";
  for (const Dependent& service : services) {
    absl::StrAppend(&out, "  ", quote(service.name), service.registered ? "" : " [style=dashed]",
                    ";\n");
  }
  ForEachArrow(services, [&](size_t from, size_t to, bool in_circle) {
    absl::StrAppend(&out, "  ", quote(services[from].name), " -> ", quote(services[to].name),
                    in_circle ? " [penwidth=3]" : "", ";\n");
  });
  return out + "}\n";
}

std::string DrawMermaid(const std::vector<Dependent>& services) {
  std::string out = "flowchart LR\n  classDef missing stroke-dasharray: 5\n";
  for (size_t i = 0; i < services.size(); ++i) {
    std::string name;
    for (const char c : services[i].name) {
      // Mermaid reads HTML, Markdown, math and directives even within quotes.
      const bool is_markup = absl::ascii_ispunct(c) && !absl::StrContains("-_./", c);
      name += c == '"'    ? "#quot;"
              : is_markup ? absl::StrCat("#", int{c}, ";")
                          : std::string(1, absl::ascii_iscntrl(c) ? ' ' : c);
    }
    absl::StrAppend(&out, "  s", i, "[\"", name, "\"]", services[i].registered ? "" : ":::missing",
                    "\n");
  }
  ForEachArrow(services, [&](size_t from, size_t to, bool in_circle) {
    absl::StrAppend(&out, "  s", from, in_circle ? " ==> s" : " --> s", to, "\n");
  });
  return out;
}

}  // namespace konsul::catalog

namespace konsul::record {

template void WriteJson(const catalog::Dependent&, JsonWriter&);
template std::vector<Member> Describe<catalog::Dependent>();

}  // namespace konsul::record

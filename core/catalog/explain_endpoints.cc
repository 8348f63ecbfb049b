// /v1/health/explain: why an instance is among those that /v1/health/service lists, or is not.
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/filtering.h"
#include "core/api/list.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/answers.h"
#include "core/catalog/history.h"
#include "core/catalog/instances.h"
#include "core/catalog/scans.h"
#include "core/catalog/stale.h"
#include "core/record/json_impl.h"
#include "core/record/text.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using api::Call;
using state::ServiceNameKey;
using state::Table;

constexpr Duration kShownHistory = 1h;
// Of one instance. All that runs on a node has the history of its checks.
constexpr size_t kChangesMax = 50;
// Of those that are gone: they are told of in one turn.
constexpr size_t kGoneMax = 50;

struct ExplainedCheck {
  std::string id, name, status, since, output;
  bool of_node = false;

  static constexpr auto Fields() {
    using record::Field;
    using record::kNotStored;
    return record::List(
        Field("CheckID", &ExplainedCheck::id, kNotStored),
        Field("Name", &ExplainedCheck::name, kNotStored),
        Field("OfNode", &ExplainedCheck::of_node, kNotStored)
            .About("It is one of the node, and counts for all that runs there."),
        Field("Status", &ExplainedCheck::status, kNotStored),
        Field("Since", &ExplainedCheck::since, kNotStored).About("Empty: nobody said when."),
        Field("Output", &ExplainedCheck::output, kNotStored)
            .About("In maintenance the reason that was given for it."));
  }
};

struct PastChange {
  std::string time, check, status, output;
  uint64_t index = 0;

  static constexpr auto Fields() {
    using record::Field;
    using record::kNotStored;
    return record::List(Field("Time", &PastChange::time, kNotStored),
                        Field("Index", &PastChange::index, kNotStored),
                        Field("CheckID", &PastChange::check, kNotStored)
                            .About("Empty: the instance itself has come or gone."),
                        Field("Status", &PastChange::status, kNotStored),
                        Field("Output", &PastChange::output, kNotStored));
  }
};

struct Explanation {
  std::string node, id;
  bool returned = false;
  std::vector<std::string> why;
  std::vector<ExplainedCheck> checks;
  std::vector<PastChange> history;

  static constexpr auto Fields() {
    using record::Field;
    using record::kNotStored;
    return record::List(Field("Node", &Explanation::node, kNotStored),
                        Field("ServiceID", &Explanation::id, kNotStored),
                        Field("Returned", &Explanation::returned, kNotStored),
                        Field("Why", &Explanation::why, kNotStored),
                        Field("Checks", &Explanation::checks, kNotStored),
                        Field("History", &Explanation::history, kNotStored)
                            .About("Changes in the last hour (oldest first)."));
  }
};

// Empty: nobody said when.
std::string Format(Duration time) {
  return time == Duration::zero() ? "" : record::FormatRfc3339({time.count()});
}

// What is remembered of a service, its instances and their nodes.
class History {
 public:
  static absl::StatusOr<History> Read(const state::ReadTxn& tables, absl::string_view service,
                                      WallTime now, const api::Caller& caller) {
    History history;
    KONSUL_RETURN_IF_ERROR(state::ScanRows<HealthChange>(tables, "", [&](HealthChange change) {
      const bool timed = change.time > Duration::zero();
      if (timed && change.time < Duration(now.ns) - kShownHistory) history.old_ = change.index;
      if (history.begins_.empty()) history.begins_ = Format(change.time);
      const bool of_node = change.service_id.empty();
      if ((of_node || absl::EqualsIgnoreCase(change.service, service)) &&
          caller.Allows(api::Resource::kNode, change.node, api::Access::kRead) &&
          caller.Allows(api::Resource::kService, service, api::Access::kRead)) {
        history.changes_[state::ServiceKey(change.node, change.service_id)].push_back(
            std::move(change));
      }
      return true;
    }));
    return history;
  }

  const std::string& begins() const { return begins_; }
  // Whether it may be of the last hour.
  bool IsRecent(const HealthChange& change) const { return change.index > old_; }
  // Of an instance and its node; ascending.
  std::vector<const HealthChange*> Of(absl::string_view node, absl::string_view id) const {
    std::vector<const HealthChange*> found;
    for (const absl::string_view part : {absl::string_view(), id}) {
      const auto changes = changes_.find(state::ServiceKey(node, part));
      if (changes == changes_.end()) continue;
      for (const HealthChange& change : changes->second) found.push_back(&change);
    }
    std::stable_sort(found.begin(), found.end(),
                     [](const auto* a, const auto* b) { return a->index < b->index; });
    return found;
  }
  // How the instances went that are not there any more, the last one first.
  std::vector<const HealthChange*> Gone() const {
    std::vector<const HealthChange*> gone;
    for (const auto& [key, changes] : changes_) {
      const HealthChange& last = changes.back();
      if (last.check.empty() && last.status == kDeregistered) gone.push_back(&last);
    }
    std::stable_sort(gone.begin(), gone.end(),
                     [](const auto* a, const auto* b) { return a->index > b->index; });
    return gone;
  }

 private:
  std::string begins_;  // when; empty: there is none, or nobody knows
  uint64_t old_ = 0;    // index of the last change that is known to be older than an hour
  std::map<std::string, std::vector<HealthChange>> changes_;  // by node and id of the instance
};

// One question: which instances, and what a reader of them has asked for.
struct Question {
  std::string service, instance;  // empty: all instances
  std::string node;               // empty: all nodes
  Wanted wanted;
  api::RecordFilter filter;
  History history = {};

  bool IsAbout(absl::string_view node_name, absl::string_view id) const {
    return (node.empty() || absl::EqualsIgnoreCase(node_name, node)) &&
           (instance.empty() || absl::EqualsIgnoreCase(id, instance));
  }
};

std::vector<PastChange> Shown(const Question& question,
                              const std::vector<const HealthChange*>& changes) {
  std::vector<PastChange> shown;
  for (size_t i = changes.size() - std::min(changes.size(), kChangesMax); i < changes.size(); ++i) {
    const HealthChange* change = changes[i];
    if (!question.history.IsRecent(*change)) continue;
    shown.push_back({.time = Format(change->time),
                     .check = change->check,
                     .status = change->status,
                     .output = change->output,
                     .index = change->index});
  }
  return shown;
}

// What keeps the instance out; nothing when it is returned.
absl::StatusOr<std::vector<std::string>> WhyNot(const api::FrozenTables& tables,
                                                const Question& question, const Instance& instance,
                                                const std::vector<ExplainedCheck>& checks) {
  std::vector<std::string> why;
  const Wanted& wanted = question.wanted;
  for (const std::string& tag : wanted.tags) {
    if (Wanted{.tags = {tag}}.Has(instance.node, instance.service)) continue;
    why.push_back(absl::StrCat("it has no tag \"", tag, "\""));
  }
  for (const auto& [name, text] : wanted.node_meta) {
    if (HasMeta(instance.node, {{name, text}})) continue;
    why.push_back(absl::StrCat("its node's Meta has no \"", name, "\": \"", text, "\""));
  }
  for (size_t i = 0; wanted.passing && i < checks.size(); ++i) {
    if (Passes(instance.checks[i])) continue;
    const ExplainedCheck& check = checks[i];
    why.push_back(absl::StrCat("check \"", check.id, "\"", check.of_node ? " of its node" : "",
                               " is ", check.status,
                               check.since.empty() ? "" : absl::StrCat(" since ", check.since)));
  }
  KONSUL_ASSIGN_OR_RETURN(const bool kept, question.filter.Keeps(tables, instance));
  if (!kept) why.emplace_back("it does not match the filter");
  return why;
}

// What people should know of a check that has said nothing, too.
std::string OutputOf(const Check& check) {
  if (!check.output.empty() || Passes(check)) return check.output;
  if (check.type == "maintenance") return check.notes;
  return "no report yet, or one without a reason";
}

std::string WhyYes(const Question& question, const Instance& instance) {
  if (!question.wanted.passing) return "it is registered, and the query does not filter by health";
  if (instance.checks.empty()) return "neither it nor its node has a health check";
  return absl::StrCat("all of its checks pass (", instance.checks.size(), ")");
}

absl::StatusOr<Explanation> Explain(const api::FrozenTables& tables, const Question& question,
                                    const Instance& instance) {
  Explanation out{.node = instance.node.name, .id = instance.service.id};
  const auto changes = question.history.Of(out.node, out.id);
  bool watched = false;
  for (const Check& check : instance.checks) {
    out.checks.push_back({.id = check.id,
                          .name = check.name,
                          .status = check.status,
                          .since = Format(check.since),
                          .output = OutputOf(check),
                          .of_node = check.service_id.empty()});
    watched |= check.id == state::kAliveCheck;
  }
  KONSUL_ASSIGN_OR_RETURN(out.why, WhyNot(tables, question, instance, out.checks));
  out.returned = out.why.empty();
  if (out.returned) {
    out.why.push_back(WhyYes(question, instance));
    if (!watched) out.why.emplace_back("no check reports whether its node is alive");
  }
  if (const std::string since = StaleSince(instance.node); !since.empty())
    out.why.push_back(
        absl::StrCat("its results are stale: nothing has updated them since ", since));
  out.history = Shown(question, changes);
  return out;
}

// Those that were there, as far as is remembered.
void ExplainGone(const Question& question, record::JsonWriter& json) {
  size_t count = 0;
  for (const HealthChange* last : question.history.Gone()) {
    if (!question.IsAbout(last->node, last->service_id)) continue;
    if (++count > kGoneMax) return;
    const std::string when = Format(last->time);
    record::WriteJson(
        Explanation{.node = last->node,
                    .id = last->service_id,
                    .why = {absl::StrCat("it was deregistered",
                                         when.empty() ? "" : absl::StrCat(" at ", when))},
                    .history = Shown(question, question.history.Of(last->node, last->service_id))},
        json);
  }
}

// SERVICE or SERVICE/INSTANCE, both of which may have slashes: the longest service that is there.
// Suspends; to be done before the query, which has to know from the beginning what it waits for.
absl::Status Split(const Call& call, Question& question) {
  const api::FrozenTables tables(call.node.long_reads, call.node.store);
  const absl::string_view rest = call.rest;
  size_t end = rest.size();
  while (end != rest.npos && end > 0) {
    const std::string key = ServiceNameKey(rest.substr(0, end));
    const bool can_be = key.size() <= state::TableStore::kMaxKeySize;
    if (can_be && call.caller.Allows(api::Resource::kService, key, api::Access::kRead) &&
        tables.Get(Table::kServiceChanges, key))
      break;
    end = rest.rfind('/', end - 1);
  }
  if (end == rest.npos || end == 0) end = std::min(rest.find('/'), rest.size());
  question.service = std::string(rest.substr(0, end));
  question.instance = std::string(rest.substr(std::min(end + 1, rest.size())));
  return tables.status();
}

api::Answer ExplainService(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  KONSUL_ASSIGN_OR_RETURN(Wanted wanted, Wanted::Read(call.request));
  KONSUL_ASSIGN_OR_RETURN(auto filter, api::RecordFilter::Make<Instance>(call.request));
  const auto question = std::make_shared<Question>(
      Question{.wanted = std::move(wanted), .filter = std::move(filter)});
  question->node = std::string(call.request.Query("node").value_or(""));
  KONSUL_RETURN_IF_ERROR(Split(call, *question));
  NoteInstanceRead(call.caller, question->service);
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return WatchHealth(txn, watches, question->service);
  };
  const auto write = [question](const api::FrozenTables& frozen, const Node& node,
                                const Service& service, record::JsonWriter& json) -> absl::Status {
    if (!question->IsAbout(node.name, service.id)) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const Instance instance, WithChecks(frozen, node, service));
    KONSUL_ASSIGN_OR_RETURN(const Explanation out, Explain(frozen, *question, instance));
    return api::WritePaced(frozen, out, json);
  };
  api::Rows rows = InstancesOf(question->service, write);
  const auto is_about = [&](const api::FrozenTables&, absl::string_view key, absl::string_view,
                            record::JsonWriter& json) {
    key.remove_prefix(rows.prefix.size());
    const size_t end = key.find('\0');
    if (question->IsAbout(key.substr(0, end), key.substr(end + 1))) json.Null();
    return absl::OkStatus();
  };
  const bool all = question->node.empty() && question->instance.empty();
  KONSUL_ASSIGN_OR_RETURN(
      auto tables, all ? api::Freeze(call, query) : FreezeAndSelect(call, query, rows, is_about));
  absl::StatusOr<History> history =
      History::Read(*tables, question->service, call.node.env.clock.WallNow(), call.caller);
  KONSUL_RETURN_IF_ERROR(tables->status());
  KONSUL_ASSIGN_OR_RETURN(question->history, std::move(history));
  rows.begin = [question](record::JsonWriter& json) {
    json.BeginObject();
    json.Add("Service", question->service);
    json.Add("HistoryBegins", question->history.begins());
    json.Key("Instances");
    json.BeginArray();
  };
  rows.end = [question](record::JsonWriter& json) {
    ExplainGone(*question, json);
    json.EndArray();
    json.EndObject();
  };
  return api::ListReply(call, std::move(tables), std::move(rows));
}

}  // namespace

api::Endpoints ExplainEndpoints() {
  return {{.method = "GET",
           .path = "/v1/health/explain/{service}",
           .name = "healthExplain",
           .about = "Explain why a query includes or excludes each service instance.",
           .needs = api::kServiceRead,
           .handler = &ExplainService,
           .reads = api::Reads::kBlocking,
           .parameters = {"node", "passing", "tag", "filter", "node-meta"},
           .records = {{"Explanation", &record::Describe<Explanation>}},
           .uses = api::Uses::kService}};
}

}  // namespace konsul::catalog

// Validation and planning are the same walk, once without and once with the variables. Every
// fragment must be used, so the walk reaches the whole document. Without abstract types, fields
// can be merged only if they are the same, so each is compared with the first of its response key
// and not with all others.
#include "core/graphql/language/plan.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/graphql/language/inputs.h"
#include "core/graphql/language/limits.h"

namespace konsul::graphql {
namespace {

namespace json = boost::json;

constexpr uint64_t kCostCeiling = uint64_t{1} << 40;  // prevents overflow

bool Same(const Value& a, const Value& b) {
  return a.kind == b.kind && a.name == b.name && a.text == b.text &&
         std::equal(a.items.begin(), a.items.end(), b.items.begin(), b.items.end(), &Same);
}

bool NestedTooDeeply(Progress& progress, Location location) {
  return progress.Fail(
      kLimitExceeded, location,
      absl::StrCat("Fragments are nested more than ", kNestingMax, " levels deep"));
}

// `finished` is false for the fragments on the current path.
bool CheckCycles(const Document& document, absl::string_view name, size_t depth,
                 std::map<absl::string_view, bool>& finished, Progress& progress) {
  const auto fragment = document.fragments.find(name);
  if (fragment == document.fragments.end()) return true;  // reported where it is spread
  const Location location = fragment->second.body.location;
  const auto [entry, is_new] = finished.try_emplace(name, false);
  if (!is_new) {
    return entry->second ||
           progress.Fail(location, absl::StrCat("Fragment \"", name, "\" spreads itself"));
  }
  if (depth > kNestingMax) return NestedTooDeeply(progress, location);
  for (const absl::string_view spread : fragment->second.spreads) {
    if (!CheckCycles(document, spread, depth + 1, finished, progress)) return false;
  }
  entry->second = true;
  return true;
}

class Planner {
 public:
  // `variables` as in Inputs. Adds the fragments that the operation uses to `used`.
  Planner(const Schema& schema, const Document& document, const Operation& operation,
          const json::object* variables, Progress& progress, std::set<absl::string_view>& used)
      : schema_(schema),
        document_(document),
        operation_(operation),
        validating_(variables == nullptr),
        progress_(progress),
        used_(used),
        inputs_(schema, operation, variables, progress) {}

  Plan Run();

 private:
  using SelectionSets = std::vector<const std::vector<Selection>*>;
  // The selections of one response key.
  struct Group {
    const Selection* first;
    SelectionSets children = {};
  };
  // The selections of one object.
  struct Level {
    const Type& type;
    std::vector<Group> groups = {};
    std::map<absl::string_view, size_t> positions = {};  // in `groups`
    std::set<absl::string_view> spread = {};
  };

  // Returns the cost of one object's fields.
  uint64_t PlanObject(const Type& type, const SelectionSets& sets, size_t depth,
                      std::vector<PlannedField>& out);
  uint64_t PlanField(const Type& type, const Group& group, size_t depth, PlannedField& out);
  // Returns the number of items to assume.
  uint64_t PlanList(PlannedField& out);
  // These return whether to go on.
  bool Collect(const std::vector<Selection>& selections, size_t nesting, Level& level);
  bool CollectField(const Selection& selection, Level& level);
  bool CollectFragment(const Selection& selection, size_t nesting, Level& level);
  bool IsIncluded(const Selection& selection);

  const Schema& schema_;
  const Document& document_;
  const Operation& operation_;
  const bool validating_;
  Progress& progress_;
  std::set<absl::string_view>& used_;
  Inputs inputs_;
  size_t aliases_ = 0;
};

Plan Planner::Run() {
  Plan plan;
  plan.type = operation_.type;
  plan.cost = PlanObject(schema_.Root(plan.type), {&operation_.selections}, 1, plan.fields);
  if (progress_.error) return plan;
  if (validating_) inputs_.CheckAllUsed();
  if (plan.type == OperationType::kSubscription &&
      (plan.fields.size() != 1 || absl::StartsWith(plan.fields[0].field->name, "__"))) {
    progress_.Fail(operation_.location,
                   "A subscription must select exactly one top-level field, other than __typename");
  }
  return plan;
}

uint64_t Planner::PlanObject(const Type& type, const SelectionSets& sets, size_t depth,
                             std::vector<PlannedField>& out) {
  Level level{type};
  for (const std::vector<Selection>* selections : sets) {
    if (!Collect(*selections, 0, level)) return 0;
  }
  uint64_t cost = 0;
  for (const Group& group : level.groups) {
    if (progress_.error) break;
    cost += PlanField(type, group, depth, out.emplace_back());
  }
  return std::min(cost, kCostCeiling);
}

uint64_t Planner::PlanField(const Type& type, const Group& group, size_t depth, PlannedField& out) {
  const Selection& selection = *group.first;
  const Field& field = *FindField(type.fields, selection.name);
  out.key = std::string(selection.alias.empty() ? selection.name : selection.alias);
  out.location = selection.location;
  out.field = &field;
  out.arguments = inputs_.Coerce(selection.arguments, field.arguments, field.name);
  if (depth > kDepthMax) {
    progress_.Fail(kLimitExceeded, out.location,
                   absl::StrCat("Fields are nested more than ", kDepthMax, " levels deep"));
  } else if (!selection.alias.empty() && ++aliases_ > kAliasesMax) {
    progress_.Fail(kLimitExceeded, out.location,
                   absl::StrCat("The operation has more than ", kAliasesMax, " aliases"));
  }
  const uint64_t items = absl::StrContains(field.type.wrappers, '[') ? PlanList(out) : 1;
  if (group.children.empty()) return field.cost;
  return field.cost +
         items * (1 + PlanObject(*field.type.type, group.children, depth + 1, out.fields));
}

uint64_t Planner::PlanList(PlannedField& out) {
  if (validating_ || FindField(out.field->arguments, "first") == nullptr) return kItemsAssumed;
  const auto number = [&](const char* name) -> std::optional<size_t> {
    const json::value* value = out.arguments.if_contains(name);
    if (value == nullptr || !value->is_int64()) return std::nullopt;
    if (value->get_int64() >= 0) return static_cast<size_t>(value->get_int64());
    progress_.Fail(out.location, absl::StrCat("\"", name, "\" must not be negative"));
    return std::nullopt;
  };
  const Page& page = out.page.emplace(Page{number("offset").value_or(0), number("first")});
  const size_t items = page.first.value_or(kItemsDefault);
  if (items <= kItemsMax) return items;
  progress_.Fail(kLimitExceeded, out.location,
                 absl::StrCat("\"first\" must be at most ", kItemsMax, ": page with \"offset\""));
  return 0;
}

bool Planner::Collect(const std::vector<Selection>& selections, size_t nesting, Level& level) {
  for (const Selection& selection : selections) {
    if (!progress_.Step(selection.location)) return false;
    if (!IsIncluded(selection)) continue;
    const bool is_field = selection.kind == Selection::Kind::kField;
    if (!(is_field ? CollectField(selection, level) : CollectFragment(selection, nesting, level))) {
      return false;
    }
  }
  return !progress_.error;
}

bool Planner::IsIncluded(const Selection& selection) {
  bool included = true;
  std::set<absl::string_view> seen;
  for (const Value& directive : selection.directives) {
    const absl::string_view name = directive.name;
    if (name != "skip" && name != "include") {
      return progress_.Fail(directive.location, absl::StrCat("Unknown directive \"@", name, "\""));
    }
    if (!seen.insert(name).second) {
      return progress_.Fail(directive.location, absl::StrCat("\"@", name, "\" is repeated"));
    }
    json::object arguments = inputs_.Coerce(directive, schema_.condition(), name);
    if (arguments["if"] == json::value(name == "skip")) included = false;
  }
  return included || validating_;
}

bool Planner::CollectField(const Selection& selection, Level& level) {
  const Location location = selection.location;
  const Field* field = FindField(level.type.fields, selection.name);
  if (field == nullptr) {
    return progress_.Fail(location, absl::StrCat("Type \"", level.type.name, "\" has no field \"",
                                                 selection.name, "\""));
  }
  const bool is_object = field->type.type->kind == Type::Kind::kObject;
  if (is_object == selection.selections.empty()) {
    return progress_.Fail(
        location, absl::StrCat("Field \"", field->name, "\" of type ", field->type.name,
                               is_object ? " needs" : " cannot have", " a selection of subfields"));
  }
  const absl::string_view key = selection.alias.empty() ? selection.name : selection.alias;
  const auto [position, is_new] = level.positions.try_emplace(key, level.groups.size());
  if (is_new) level.groups.push_back({&selection});
  Group& group = level.groups[position->second];
  if (!is_new && validating_) {
    // Coercing counts the steps that comparing takes.
    inputs_.Coerce(selection.arguments, field->arguments, field->name);
    if (group.first->name != selection.name || !Same(group.first->arguments, selection.arguments)) {
      return progress_.Fail(location, absl::StrCat("The fields named \"", key,
                                                   "\" differ in name or arguments: use aliases"));
    }
  }
  if (is_object) group.children.push_back(&selection.selections);
  return true;
}

bool Planner::CollectFragment(const Selection& selection, size_t nesting, Level& level) {
  if (nesting >= kNestingMax) return NestedTooDeeply(progress_, selection.location);
  const Selection* body = &selection;
  if (selection.kind == Selection::Kind::kSpread) {
    const auto found = document_.fragments.find(selection.name);
    if (found == document_.fragments.end()) {
      return progress_.Fail(selection.location,
                            absl::StrCat("Unknown fragment \"", selection.name, "\""));
    }
    if (!level.spread.insert(selection.name).second) return true;
    used_.insert(selection.name);
    body = &found->second.body;
  }
  if (!body->name.empty() && body->name != level.type.name) {
    return progress_.Fail(selection.location,
                          absl::StrCat("A fragment on \"", body->name,
                                       "\" cannot be spread in type \"", level.type.name, "\""));
  }
  return Collect(body->selections, nesting + 1, level);
}

std::optional<Error> Validate(const Schema& schema, const Document& document) {
  Progress progress;
  std::map<absl::string_view, bool> finished;
  for (const auto& [name, fragment] : document.fragments) {
    if (!CheckCycles(document, name, 1, finished, progress)) return progress.error;
  }
  std::set<absl::string_view> used;
  for (const auto& [name, operation] : document.operations) {
    Planner(schema, document, operation, nullptr, progress, used).Run();
    if (progress.error) return progress.error;
  }
  for (const auto& [name, fragment] : document.fragments) {
    if (used.contains(name)) continue;
    progress.Fail(fragment.body.location, absl::StrCat("Fragment \"", name, "\" is never used"));
  }
  return progress.error;
}

}  // namespace

std::optional<Error> Prepare(const Schema& schema, absl::string_view source,
                             absl::string_view operation, const json::object& variables,
                             Plan& plan) {
  Document document;
  if (auto error = Parse(source, document)) return error;
  if (auto error = Validate(schema, document)) return error;
  const auto& operations = document.operations;
  const auto chosen =
      operation.empty() && operations.size() == 1 ? operations.begin() : operations.find(operation);
  if (chosen == operations.end()) {
    return Error{kBadRequest, "operationName must name one of the document's operations"};
  }
  Progress progress;
  progress.code = kBadUserInput;
  std::set<absl::string_view> used;
  plan = Planner(schema, document, chosen->second, &variables, progress, used).Run();
  plan.bytes = progress.steps * kStepBytes;
  return progress.error;
}

}  // namespace konsul::graphql

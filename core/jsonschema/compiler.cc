// Checks a schema and translates it into a Program.
#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <tuple>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/jsonschema/pattern.h"
#include "core/jsonschema/program.h"
#include "core/jsonschema/uri.h"

namespace konsul::jsonschema {
namespace {

constexpr size_t kNestingMax = 64;
constexpr size_t kPatternsMax = 256;
constexpr size_t kPatternLengthMax = 1024;
constexpr size_t kPatternBytes = 128 << 10;  // the memory limit of a filter::Regex

// What a keyword's argument must be.
// clang-format off
enum class Shape : uint8_t {
  kAny, kBool, kNumber, kDivisor, kCount, kNames, kTypeNames, kConstant, kConstants, kRegex,
  kSchema, kSchemas, kSchemaMap, kRegexMap, kDependencyMap, kReference, kAnchor,
};
// clang-format on

struct Keyword {
  absl::string_view name;
  Shape shape = Shape::kAny;
  Op op = Op::kNone;
};

using enum Shape;
constexpr Keyword kKeywords[] = {
    {"type", kTypeNames, Op::kType},
    {"const", kConstant, Op::kEnum},
    {"enum", kConstants, Op::kEnum},
    {"minimum", kNumber, Op::kMinimum},
    {"maximum", kNumber, Op::kMaximum},
    {"exclusiveMinimum", kNumber, Op::kExclusiveMinimum},
    {"exclusiveMaximum", kNumber, Op::kExclusiveMaximum},
    {"multipleOf", kDivisor, Op::kMultipleOf},
    {"minLength", kCount, Op::kMinLength},
    {"maxLength", kCount, Op::kMaxLength},
    {"pattern", kRegex, Op::kPattern},
    {"minItems", kCount, Op::kMinItems},
    {"maxItems", kCount, Op::kMaxItems},
    {"uniqueItems", kBool, Op::kUniqueItems},
    {"prefixItems", kSchemas, Op::kPrefixItems},
    {"items", kSchema, Op::kItems},
    {"additionalItems", kSchema, Op::kItems},
    {"contains", kSchema, Op::kContains},
    {"minContains", kCount, Op::kMinContains},
    {"maxContains", kCount, Op::kMaxContains},
    {"minProperties", kCount, Op::kMinProperties},
    {"maxProperties", kCount, Op::kMaxProperties},
    {"required", kNames, Op::kRequired},
    {"dependencies", kDependencyMap, Op::kDependencies},
    {"dependentRequired", kDependencyMap, Op::kDependencies},
    {"dependentSchemas", kSchemaMap, Op::kDependencies},
    {"propertyNames", kSchema, Op::kPropertyNames},
    {"properties", kSchemaMap, Op::kProperties},
    {"patternProperties", kRegexMap, Op::kPatternProperties},
    {"additionalProperties", kSchema, Op::kAdditionalProperties},
    {"$ref", kReference, Op::kAllOf},
    {"allOf", kSchemas, Op::kAllOf},
    {"anyOf", kSchemas, Op::kAnyOf},
    {"oneOf", kSchemas, Op::kOneOf},
    {"not", kSchema, Op::kNot},
    {"if", kSchema, Op::kIf},
    {"then", kSchema, Op::kThen},
    {"else", kSchema, Op::kElse},
    {"unevaluatedItems", kSchema, Op::kUnevaluatedItems},
    {"unevaluatedProperties", kSchema, Op::kUnevaluatedProperties},
    {"$defs", kSchemaMap},
    {"definitions", kSchemaMap},
    {"$schema"},  // these two are read by Compiler::Enter
    {"$id"},
    {"$anchor", kAnchor},
    {"$dynamicAnchor", kAnchor},
    // Annotations, which assert nothing.
    {"$comment"},
    {"title"},
    {"description"},
    {"default"},
    {"examples"},
    {"deprecated"},
    {"readOnly"},
    {"writeOnly"},
    {"format"},
    {"contentEncoding"},
    {"contentMediaType"},
    {"contentSchema"},
};

bool IsNames(const Value& value) {
  const auto* names = value.if_array();
  return names != nullptr &&
         std::all_of(names->begin(), names->end(), [](const Value& v) { return v.is_string(); });
}

// Whether its subschemas apply to the same value, and not to a part of it.
bool IsInPlace(Op op) {
  return (op >= Op::kAllOf && op <= Op::kIf) || op == Op::kThen || op == Op::kElse ||
         op == Op::kDependencies;
}

// Whether they differ by at most one inserted, changed or swapped character, ignoring case.
bool IsNear(absl::string_view first, absl::string_view second) {
  const std::string lower[] = {absl::AsciiStrToLower(first), absl::AsciiStrToLower(second)};
  absl::string_view a = lower[0], b = lower[1];
  while (!a.empty() && !b.empty() && a.front() == b.front()) a.remove_prefix(1), b.remove_prefix(1);
  while (!a.empty() && !b.empty() && a.back() == b.back()) a.remove_suffix(1), b.remove_suffix(1);
  return (a.size() <= 1 && b.size() <= 1) ||
         (a.size() == 2 && b.size() == 2 && a[0] == b[1] && a[1] == b[0]);
}

// A schema with an ID, or the root: the part of the document that "#..." refers into.
struct Resource {
  std::string uri;
  const Value* root = nullptr;
  int draft = 2020;
};

class Compiler {
 public:
  Compiler(Program& program, const Limits& limits) : program_(program), budget_(limits) {}

  absl::Status Run() {
    program_.nodes.emplace_back();
    resources_.push_back({"", &program_.document});
    KONSUL_RETURN_IF_ERROR(AddNode(program_.document).status());
    // Resolving may add nodes.
    for (size_t node = 0; node < program_.nodes.size(); ++node)
      KONSUL_RETURN_IF_ERROR(Resolve(node));
    program_.bytes += 3 * Canonical(program_.document).size() + program_.nodes.size() * 512;
    KONSUL_RETURN_IF_ERROR(budget_.Flush());
    return RefuseCycles();
  }

 private:
  absl::Status Error(absl::string_view what) const {
    return absl::InvalidArgumentError(
        absl::StrCat(path_.empty() ? "" : PointerOf(path_) + ": ", what));
  }
  absl::Status Expect(bool holds, absl::string_view what) const {
    return holds ? absl::OkStatus() : Error(absl::StrCat("must be ", what));
  }

  absl::StatusOr<size_t> AddNode(const Value& schema) {
    KONSUL_RETURN_IF_ERROR(Expect(schema.is_object() || schema.is_bool(), "an object or boolean"));
    if (path_.size() > kNestingMax) return Error("is nested too deeply; use $ref");
    if (!budget_.Spend(8)) return budget_.status();
    const size_t index = program_.nodes.size();
    program_.nodes.push_back({.never = schema.is_bool() && !schema.get_bool()});
    nodes_[&schema] = index;
    if (schema.is_bool()) return index;
    const size_t outer = resource_;
    KONSUL_RETURN_IF_ERROR(Enter(schema, index));
    resource_of_[index] = resource_;
    std::vector<Rule> rules;
    for (const auto& member : schema.get_object()) {
      const absl::string_view name = View(member.key());
      path_.push_back({name});
      KONSUL_ASSIGN_OR_RETURN(const Keyword keyword, KeywordOf(name, schema.get_object()));
      Rule rule{.op = keyword.op, .keyword = name, .argument = &member.value()};
      KONSUL_RETURN_IF_ERROR(Read(keyword.shape, index, rule));
      if (rule.op != Op::kNone) rules.push_back(std::move(rule));
      path_.pop_back();
    }
    if (resources_[resource_].draft <= 7 && schema.get_object().contains("$ref") &&
        rules.size() > 1) {
      // These drafts ignore the keywords beside a reference.
      program_.extended = true;
      program_.nodes[index].types = 0;
      std::erase_if(rules, [](const Rule& rule) { return rule.keyword != "$ref"; });
    }
    std::stable_sort(rules.begin(), rules.end(),
                     [](const Rule& a, const Rule& b) { return a.op < b.op; });
    program_.nodes[index].rules = std::move(rules);
    resource_ = outer;
    return index;
  }

  // Reads "$schema" and the ID, on which the meaning of the other keywords depends.
  absl::Status Enter(const Value& schema, size_t node) {
    const boost::json::object& object = schema.get_object();
    int draft = resources_[resource_].draft;
    if (const Value* dialect = object.if_contains("$schema")) {
      path_.push_back({"$schema"});
      KONSUL_ASSIGN_OR_RETURN(draft, DraftOf(*dialect));
      path_.pop_back();
    }
    const Value* id = object.if_contains("$id");
    if (id != nullptr && !id->is_string()) return Error("\"$id\" must be a string");
    if (id == nullptr && draft == 4) id = object.if_contains("id");
    const bool is_root = node == Program::kRoot;
    const bool counts =
        id != nullptr && id->is_string() && (is_root || draft > 7 || !object.contains("$ref"));
    const absl::string_view text = counts ? View(id->get_string()) : "";
    program_.extended |= id != nullptr && !counts;
    if (!budget_.Spend(text.empty() ? 0 : resources_[resource_].uri.size()))
      return budget_.status();
    Resource own{ResolveUri(resources_[resource_].uri, text), &schema, draft};
    if (is_root) {
      resources_[0] = std::move(own);
    } else if (own.uri != resources_[resource_].uri) {
      program_.extended = true;
      resource_ = resources_.size();
      resources_.push_back(std::move(own));
    }
    resource_by_uri_.emplace(resources_[resource_].uri, resource_);
    // Generators write IDs such as "#/properties/a", often the same one twice.
    const std::string anchor = FragmentOf(text);
    if (!anchor.empty() && !anchors_.emplace(std::pair(resource_, anchor), node).second)
      program_.extended = true;
    return absl::OkStatus();
  }

  absl::StatusOr<int> DraftOf(const Value& dialect) {
    absl::string_view text = dialect.is_string() ? View(dialect.get_string()) : "";
    if (!absl::ConsumePrefix(&text, "https://")) absl::ConsumePrefix(&text, "http://");
    absl::ConsumeSuffix(&text, "#");
    constexpr std::pair<absl::string_view, int> kDrafts[] = {
        {"draft/2020-12/schema", 2020}, {"draft/2019-09/schema", 2019}, {"draft-07/schema", 7},
        {"draft-06/schema", 6},         {"draft-04/schema", 4},         {"schema", 2020}};
    for (const auto& [name, draft] : kDrafts) {
      if (text != absl::StrCat("json-schema.org/", name)) continue;
      program_.extended |= draft == 4 || name == "schema";
      return draft;
    }
    return Error("must be the URI of draft 2020-12, 2019-09, 7, 6 or 4");
  }

  // How to read a member of `schema`.
  absl::StatusOr<Keyword> KeywordOf(absl::string_view name, const boost::json::object& schema) {
    const Keyword* found = std::ranges::find(kKeywords, name, &Keyword::name);
    if (found == std::end(kKeywords)) return Annotation(name);
    const Value* items = schema.if_contains("items");
    const bool tuple = items != nullptr && items->is_array();
    if (tuple && name == "items") return Keyword{name, kSchemas, Op::kPrefixItems};
    if (tuple && name == "prefixItems") {
      return Error("does not fit \"items\"; use \"prefixItems\" and a schema in \"items\"");
    }
    if (!tuple && name == "additionalItems") return Extended({name, kSchema});
    // In draft 4, a boolean makes "minimum" or "maximum" exclusive.
    for (const auto& [bound, flag, op] :
         {std::tuple("minimum", "exclusiveMinimum", Op::kExclusiveMinimum),
          std::tuple("maximum", "exclusiveMaximum", Op::kExclusiveMaximum)}) {
      const Value* exclusive = schema.if_contains(flag);
      if (exclusive == nullptr || !exclusive->is_bool() || !schema.contains(bound)) continue;
      if (name == flag) return Extended({name});
      if (name == bound && exclusive->get_bool()) return Keyword{name, kNumber, op};
    }
    return *found;
  }

  // Unknown keywords assert nothing, unless their author evidently meant them to.
  absl::StatusOr<Keyword> Annotation(absl::string_view name) {
    if (absl::StartsWith(name, "x-")) return Keyword{name};
    if (name == "$dynamicRef" || name == "$recursiveRef")
      return Error("is not supported; use $ref");
    for (const Keyword& each : kKeywords) {
      if (each.op == Op::kNone || each.name.size() < 4 || name.size() < 4 ||
          !IsNear(name, each.name))
        continue;
      return Error(absl::StrCat("unknown keyword; did you mean \"", each.name,
                                "\"? If it is an annotation, prefix it with \"x-\""));
    }
    return Extended({name});
  }

  Keyword Extended(Keyword keyword) {
    program_.extended = true;
    return keyword;
  }

  absl::Status Read(Shape shape, size_t node, Rule& rule) {
    const Value& argument = *rule.argument;
    const long double number = argument.is_number() ? NumberOf(argument) : -1;
    switch (shape) {
      case kAny:
        return absl::OkStatus();
      case kBool:
        return Expect(argument.is_bool(), "a boolean");
      case kNumber:
        return Expect(argument.is_number() && std::isfinite(number), "a number");
      case kDivisor:
        return Expect(number > 0 && std::isfinite(number), "a number greater than 0");
      case kCount:
        return Expect(number >= 0 && number == std::floor(number), "a non-negative integer");
      case kNames:
        return Expect(IsNames(argument), "an array of property names");
      case kTypeNames:
        return ReadTypes(argument, program_.nodes[node].types);
      case kConstant:
        rule.values.push_back(Canonical(argument));
        return absl::OkStatus();
      case kConstants:
        KONSUL_RETURN_IF_ERROR(Expect(argument.is_array(), "an array"));
        for (const Value& each : argument.get_array()) rule.values.push_back(Canonical(each));
        std::sort(rule.values.begin(), rule.values.end());
        program_.bytes += rule.values.size() * 64;
        return absl::OkStatus();
      case kSchema:
        return AddOperand(argument, rule.operands.emplace_back());
      case kSchemas:
        KONSUL_RETURN_IF_ERROR(Expect(argument.is_array() && !argument.get_array().empty(),
                                      "a non-empty array of schemas"));
        for (const Value& each : argument.get_array()) {
          path_.push_back({std::nullopt, rule.operands.size()});
          KONSUL_RETURN_IF_ERROR(AddOperand(each, rule.operands.emplace_back()));
          path_.pop_back();
        }
        return absl::OkStatus();
      case kSchemaMap:
      case kRegexMap:
      case kDependencyMap:
        return ReadMap(shape, rule);
      default:
        KONSUL_RETURN_IF_ERROR(Expect(argument.is_string(), "a string"));
        return ReadString(shape, node, View(argument.get_string()), rule);
    }
  }

  absl::Status ReadString(Shape shape, size_t node, absl::string_view text, Rule& rule) {
    if (shape == kRegex) return AddRegex(rule.operands.emplace_back(Operand{text}));
    if (shape == kAnchor) {
      // One object may have the same name in "$anchor" and "$dynamicAnchor".
      const auto [at, added] = anchors_.emplace(std::pair(resource_, std::string(text)), node);
      program_.extended |= !added || rule.keyword == "$dynamicAnchor";
      return Expect(at->second == node, "unique in the schema");
    }
    rule.operands.push_back({text});
    return absl::OkStatus();
  }

  absl::Status ReadTypes(const Value& argument, unsigned& types) const {
    const auto* list = argument.if_array();
    const Value* first = list == nullptr ? &argument : list->data();
    const size_t count = list == nullptr ? 1 : list->size();
    bool known = count > 0;
    for (size_t i = 0; i < count && known; ++i) {
      const auto* found = std::find(std::begin(kTypes), std::end(kTypes),
                                    first[i].is_string() ? View(first[i].get_string()) : "");
      known = found != std::end(kTypes);
      types |= 1U << (found - std::begin(kTypes));
    }
    return Expect(known, "one or more of object, array, string, number, integer, boolean and null");
  }

  absl::Status ReadMap(Shape shape, Rule& rule) {
    KONSUL_RETURN_IF_ERROR(Expect(rule.argument->is_object(), "an object"));
    for (const auto& member : rule.argument->get_object()) {
      Operand& operand = rule.operands.emplace_back(Operand{View(member.key())});
      path_.push_back({operand.name});
      if (shape == kRegexMap) KONSUL_RETURN_IF_ERROR(AddRegex(operand));
      if (shape == kDependencyMap &&
          (member.value().is_array() || rule.keyword == "dependentRequired")) {
        operand.required = &member.value();
        KONSUL_RETURN_IF_ERROR(Expect(IsNames(member.value()), "an array of property names"));
      } else {
        KONSUL_RETURN_IF_ERROR(AddOperand(member.value(), operand));
      }
      path_.pop_back();
    }
    std::sort(rule.operands.begin(), rule.operands.end(),
              [](const Operand& a, const Operand& b) { return a.name < b.name; });
    return absl::OkStatus();
  }

  absl::Status AddOperand(const Value& schema, Operand& operand) {
    KONSUL_ASSIGN_OR_RETURN(operand.node, AddNode(schema));
    return absl::OkStatus();
  }

  absl::Status AddRegex(Operand& operand) {
    const auto [known, is_new] = patterns_.try_emplace(operand.name);
    if (is_new) {
      std::vector<PatternPart> parts = {{std::string(operand.name)}};
      // A pattern that is valid in RE2 keeps that meaning.
      if (operand.name.size() <= kPatternLengthMax && !filter::Regex::Compile(operand.name).ok()) {
        program_.extended = true;
        parts = TranslatePattern(operand.name);
      }
      for (const PatternPart& part : parts) {
        if (++regexes_ > kPatternsMax || operand.name.size() > kPatternLengthMax) {
          return Error(absl::StrCat("a schema may have ", kPatternsMax, " patterns of ",
                                    kPatternLengthMax, " bytes"));
        }
        absl::StatusOr<filter::Regex> regex = filter::Regex::Compile(part.expression);
        if (!regex.ok()) return Error(absl::StrCat(regex.status().message(), " (RE2 syntax)"));
        if (!budget_.Spend(256 + regex->size() * 4)) return budget_.status();
        program_.bytes += kPatternBytes;
        known->second.emplace_back(*std::move(regex), part.matches);
      }
    }
    operand.pattern = known->second;
    return absl::OkStatus();
  }

  absl::Status Resolve(size_t node) {
    const std::vector<Rule>& rules = program_.nodes[node].rules;
    const auto rule = std::ranges::find(rules, absl::string_view("$ref"), &Rule::keyword);
    if (rule == rules.end()) return absl::OkStatus();
    const auto position = static_cast<size_t>(rule - rules.begin());
    const absl::string_view reference = rule->operands.front().name;
    const auto error = [&](absl::string_view what) {
      return Error(absl::StrCat("$ref ", Quote(reference), " ", what));
    };
    const auto resource =
        resource_by_uri_.find(ResolveUri(resources_[resource_of_[node]].uri, reference));
    if (resource == resource_by_uri_.end()) {
      return error(
          "is not supported: references must stay within the schema; `konsulctl kv schema "
          "set PREFIX @FILE` bundles the files that it refers to");
    }
    program_.extended |= !absl::StartsWith(reference, "#");
    resource_ = resource->second;
    const std::string fragment = FragmentOf(reference);
    boost::system::error_code ignored;
    const Value* const target = resources_[resource_].root->find_pointer(fragment, ignored);
    size_t found = 0;
    if (const auto known = nodes_.find(target); known != nodes_.end()) {
      found = known->second;
    } else if (const auto anchor = anchors_.find({resource_, fragment}); anchor != anchors_.end()) {
      found = anchor->second;
    } else if (target != nullptr && (target->is_object() || target->is_bool())) {
      program_.extended = true;  // below an unknown keyword, as in OpenAPI's "components"
      const absl::StatusOr<size_t> added = AddNode(*target);
      if (!added.ok()) return Annotate(added.status(), absl::StrCat("$ref ", Quote(reference)));
      found = *added;
    } else {
      return error("refers to no schema");
    }
    program_.nodes[node].rules[position].operands.front().node = found;
    return absl::OkStatus();
  }

  // A cycle of in-place subschemas would never terminate. Kahn's algorithm leaves its nodes over.
  absl::Status RefuseCycles() const {
    const std::vector<Node>& nodes = program_.nodes;
    const auto for_each_edge = [](const Node& node, auto visit) {
      for (const Rule& rule : node.rules) {
        if (!IsInPlace(rule.op)) continue;
        for (const Operand& operand : rule.operands) visit(operand.node);
      }
    };
    std::vector<size_t> incoming(nodes.size()), sorted;
    for (const Node& node : nodes) for_each_edge(node, [&](size_t to) { ++incoming[to]; });
    for (size_t i = 0; i < nodes.size(); ++i) {
      if (incoming[i] == 0) sorted.push_back(i);
    }
    for (size_t i = 0; i < sorted.size(); ++i) {
      for_each_edge(nodes[sorted[i]], [&](size_t to) {
        if (--incoming[to] == 0) sorted.push_back(to);
      });
    }
    if (sorted.size() == nodes.size()) return absl::OkStatus();
    return Error("a $ref leads back to itself without descending into a property or item");
  }

  Program& program_;
  Budget budget_;
  std::vector<Step> path_;
  absl::flat_hash_map<const Value*, size_t> nodes_;  // only for lookups
  std::vector<Resource> resources_;
  size_t resource_ = 0;                   // that is being read
  std::map<size_t, size_t> resource_of_;  // by node
  std::map<std::string, size_t> resource_by_uri_;
  std::map<std::pair<size_t, std::string>, size_t> anchors_;  // by resource and name
  std::map<absl::string_view, decltype(Operand::pattern)> patterns_;
  size_t regexes_ = 0;
};

}  // namespace

absl::StatusOr<Schema> Schema::Compile(const Value& document, const Limits& limits) {
  auto program = std::make_shared<Program>();
  program->document = document;
  KONSUL_RETURN_IF_ERROR(Compiler(*program, limits).Run());
  return Schema(std::move(program));
}

size_t Schema::bytes() const { return program_->bytes; }

bool Schema::is_extended() const { return program_->extended; }

}  // namespace konsul::jsonschema

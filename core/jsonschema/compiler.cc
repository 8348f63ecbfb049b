// Checks a schema and translates it into a Program.
#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/jsonschema/program.h"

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
  kSchema, kSchemas, kSchemaMap, kRegexMap, kDependencyMap, kReference, kDialect, kId, kAnchor,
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
    {"$schema", kDialect},
    {"$id", kId},
    {"$anchor", kAnchor},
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

std::string PercentDecode(absl::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool escape = text[i] == '%' && i + 2 < text.size() &&
                        absl::ascii_isxdigit(static_cast<unsigned char>(text[i + 1])) &&
                        absl::ascii_isxdigit(static_cast<unsigned char>(text[i + 2]));
    out += escape ? absl::HexStringToBytes(text.substr(i + 1, 2))[0] : text[i];
    if (escape) i += 2;
  }
  return out;
}

class Compiler {
 public:
  Compiler(Program& program, const Limits& limits) : program_(program), budget_(limits) {}

  absl::Status Run() {
    program_.nodes.emplace_back();
    KONSUL_RETURN_IF_ERROR(AddNode(program_.document).status());
    for (Node& node : program_.nodes) {
      for (Rule& rule : node.rules) {
        if (rule.keyword == "$ref") KONSUL_RETURN_IF_ERROR(Resolve(node, rule));
      }
    }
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
    const Value* items = schema.get_object().if_contains("items");
    const bool tuple = items != nullptr && items->is_array();
    std::vector<Rule> rules;
    for (const auto& member : schema.get_object()) {
      const absl::string_view name = View(member.key());
      if (absl::StartsWith(name, "x-")) continue;
      path_.push_back({name});
      const Keyword* found = std::find_if(std::begin(kKeywords), std::end(kKeywords),
                                          [&](const Keyword& each) { return each.name == name; });
      if (found == std::end(kKeywords)) {
        return Error("unknown or unsupported keyword; prefix your own annotations with \"x-\"");
      }
      Keyword keyword = *found;
      if (tuple && name == "items") keyword = {name, kSchemas, Op::kPrefixItems};
      if (name == (tuple ? "prefixItems" : "additionalItems")) {
        return Error("does not fit \"items\"; use \"prefixItems\" and a schema in \"items\"");
      }
      Rule rule{.op = keyword.op, .keyword = name, .argument = &member.value()};
      KONSUL_RETURN_IF_ERROR(Read(keyword.shape, index, rule));
      if (rule.op != Op::kNone) rules.push_back(std::move(rule));
      path_.pop_back();
    }
    std::stable_sort(rules.begin(), rules.end(),
                     [](const Rule& a, const Rule& b) { return a.op < b.op; });
    program_.nodes[index].rules = std::move(rules);
    return index;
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
    if (shape == kReference) {
      rule.operands.push_back({text});
    } else if (shape == kDialect) {
      if (!absl::ConsumePrefix(&text, "https://")) absl::ConsumePrefix(&text, "http://");
      absl::ConsumeSuffix(&text, "#");
      const bool old =
          text == "json-schema.org/draft-07/schema" || text == "json-schema.org/draft-06/schema";
      old_draft_ |= old;
      return Expect(old || text == "json-schema.org/draft/2020-12/schema" ||
                        text == "json-schema.org/draft/2019-09/schema",
                    "the URI of draft 2020-12, 2019-09, 7 or 6");
    } else if (shape == kAnchor || absl::ConsumePrefix(&text, "#")) {
      return Expect(anchors_.emplace(text, node).second, "unique in the schema");
    } else if (node == Program::kRoot) {
      id_ = absl::StripSuffix(text, "#");
    } else {
      return Error("is supported only at the root; use $anchor");
    }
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
    auto known = regexes_.find(operand.name);
    if (known == regexes_.end()) {
      if (regexes_.size() == kPatternsMax || operand.name.size() > kPatternLengthMax) {
        return Error(absl::StrCat("a schema may have ", kPatternsMax, " patterns of ",
                                  kPatternLengthMax, " bytes"));
      }
      absl::StatusOr<filter::Regex> regex = filter::Regex::Compile(operand.name);
      if (!regex.ok()) return Error(absl::StrCat(regex.status().message(), " (RE2 syntax)"));
      if (!budget_.Spend(256 + regex->size() * 4)) return budget_.status();
      program_.bytes += kPatternBytes;
      known = regexes_.emplace(operand.name, *std::move(regex)).first;
    }
    operand.regex = known->second;
    return absl::OkStatus();
  }

  absl::Status Resolve(const Node& node, Rule& rule) const {
    Operand& operand = rule.operands.front();
    const auto error = [&](absl::string_view what) {
      return Error(absl::StrCat("$ref ", Quote(operand.name), " ", what));
    };
    if (old_draft_ && node.rules.size() > 1) {
      return error("has sibling keywords, which drafts 6 and 7 ignore; use allOf or draft 2020-12");
    }
    absl::string_view fragment = absl::StripPrefix(operand.name, id_);
    if (!absl::ConsumePrefix(&fragment, "#") && !fragment.empty()) {
      return error("is not supported: references must stay within the schema and begin with #");
    }
    const std::string target = PercentDecode(fragment);
    boost::system::error_code ignored;
    const auto found = nodes_.find(program_.document.find_pointer(target, ignored));
    const auto anchor = anchors_.find(target);
    if (found == nodes_.end() && anchor == anchors_.end()) return error("refers to no schema");
    operand.node = found != nodes_.end() ? found->second : anchor->second;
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
  std::map<absl::string_view, size_t> anchors_;
  std::map<absl::string_view, filter::Regex> regexes_;
  absl::string_view id_;
  bool old_draft_ = false;
};

}  // namespace

absl::StatusOr<Schema> Schema::Compile(const Value& document, const Limits& limits) {
  auto program = std::make_shared<Program>();
  program->document = document;
  KONSUL_RETURN_IF_ERROR(Compiler(*program, limits).Run());
  return Schema(std::move(program));
}

size_t Schema::bytes() const { return program_->bytes; }

}  // namespace konsul::jsonschema

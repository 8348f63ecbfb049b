// Evaluates a Program. Messages never quote a value, which may be a secret.
#include <algorithm>
#include <bit>
#include <map>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/jsonschema/program.h"

namespace konsul::jsonschema {
namespace {

using absl::StrCat;
using Message = absl::FunctionRef<std::string()>;
// By position: the properties or items that a keyword has evaluated. Null where nothing needs them.
using Seen = std::vector<bool>;

constexpr size_t kDepthMax = 256;  // of subschemas, for the fiber's stack
// Bytes of text times steps of the pattern. A match cannot pause, and this takes up to 40 ms.
constexpr uint64_t kMatchCostMax = 2 << 20;

size_t SizeOf(const Value& value) {
  if (value.is_object()) return value.get_object().size();
  return value.is_array() ? value.get_array().size() : 0;
}

std::string NameTypes(unsigned types) {
  std::vector<std::string> names;
  for (; types != 0; types &= types - 1) {
    const absl::string_view name = kTypes[std::countr_zero(types)];
    const bool vowel = name[0] == 'o' || name[0] == 'a' || name[0] == 'i';
    names.push_back(StrCat(name == "null" ? "" : vowel ? "an " : "a ", name));
  }
  return absl::StrJoin(names, " or ");
}

std::string NameValues(const Rule& rule) {
  if (rule.keyword == "const") return StrCat("must be ", Show(*rule.argument));
  std::string text = "must be one of:";
  for (const Value& each : rule.argument->get_array()) {
    if (text.size() > 300) return text + " ...";
    absl::StrAppend(&text, text.back() == ':' ? " " : ", ", Show(each));
  }
  return text;
}

class Validator {
 public:
  Validator(const Program& program, const Limits& limits)
      : nodes_(program.nodes), limits_(limits), budget_(limits) {}

  absl::StatusOr<std::vector<Violation>> Run(const Value& value) {
    Check(Program::kRoot, value, nullptr);
    if (!budget_.Flush().ok()) return budget_.status();
    return std::move(violations_);
  }

 private:
  // Adds a result to `valid`. False if the remaining checks can be skipped.
  bool Continue(bool& valid, bool result) const {
    valid = valid && result;
    return budget_.status().ok() &&
           (valid || (!probing_ && violations_.size() < limits_.violations));
  }

  bool Require(bool holds, absl::string_view keyword, Message message) {
    if (!holds && !probing_ && violations_.size() < limits_.violations) {
      violations_.push_back({PointerOf(path_), std::string(keyword), message()});
    }
    return holds;
  }

  bool Check(size_t index, const Value& value, Seen* seen) {
    const Node& node = nodes_[index];
    if (depth_ == kDepthMax) {
      budget_.Abort(absl::OutOfRangeError(
          StrCat("validation nests more than ", kDepthMax, " schemas; flatten the value")));
    }
    if (!budget_.Spend(1 + node.rules.size())) return false;
    if (node.never) return Require(false, "false", [] { return "is not allowed"; });
    const bool tracks =
        node.Find(value.is_array() ? Op::kUnevaluatedItems : Op::kUnevaluatedProperties) != nullptr;
    Seen own(tracks ? SizeOf(value) : 0);
    bool valid = true;
    ++depth_;
    for (const Rule& rule : node.rules) {
      if (!Continue(valid, Apply(node, rule, value, tracks ? &own : seen))) break;
    }
    --depth_;
    if (tracks && seen != nullptr && budget_.Spend(own.size() / 64)) seen->assign(own.size(), true);
    return valid;
  }

  // Reports nothing, and adds to `seen` only on success.
  bool Probe(size_t node, const Value& value, Seen* seen) {
    if (seen != nullptr && !budget_.Spend(seen->size() / 64)) return false;
    Seen trial = seen == nullptr ? Seen() : *seen;
    const bool before = std::exchange(probing_, true);
    const bool valid = Check(node, value, seen == nullptr ? nullptr : &trial);
    probing_ = before;
    if (valid && seen != nullptr) *seen = std::move(trial);
    return valid;
  }

  // If these were inlined, each level of the recursion would hold the locals of all of them, and
  // kDepthMax levels would overflow the stack under AddressSanitizer.
  bool Apply(const Node& node, const Rule& rule, const Value& value, Seen* seen) {
    const Op op = rule.op;
    if (op <= Op::kEnum) return CheckAny(node, rule, value);
    if (op <= Op::kMultipleOf) return !value.is_number() || CheckNumber(rule, value);
    if (op <= Op::kPattern) return !value.is_string() || CheckText(rule, View(value.get_string()));
    if (op <= Op::kContains || op == Op::kUnevaluatedItems) {
      return !value.is_array() || CheckArray(node, rule, value.get_array(), seen);
    }
    if (op <= Op::kAdditionalProperties || op == Op::kUnevaluatedProperties) {
      return !value.is_object() || CheckObject(node, rule, value, seen);
    }
    return op > Op::kIf || Combine(node, rule, value, seen);
  }

  std::string CanonicalOf(const Value& value) {
    std::string text = Canonical(value);
    budget_.Spend(4 + text.size() / (value.is_structured() ? 1 : 16));
    return text;
  }

  bool Matches(const Operand& pattern, absl::string_view text) {
    return std::ranges::all_of(pattern.pattern, [&](const auto& part) {
      const uint64_t cost = text.size() * part.first.size();
      if (cost > kMatchCostMax) {
        budget_.Abort(absl::OutOfRangeError(StrCat("a string of ", text.size(),
                                                   " bytes is too long for the pattern ",
                                                   Quote(pattern.name), "; simplify the pattern")));
      }
      return budget_.Spend(2 + cost / 32) && part.first.Finds(text) == part.second;
    });
  }

  bool CheckCount(const Rule& rule, bool minimum, size_t count, absl::string_view noun) {
    const long double limit = NumberOf(*rule.argument), actual = static_cast<long double>(count);
    return Require(minimum ? actual >= limit : actual <= limit, rule.keyword, [&] {
      return StrCat("number of ", noun, " must be at ", minimum ? "least " : "most ",
                    Show(*rule.argument), ", not ", count);
    });
  }

  [[gnu::noinline]] bool CheckAny(const Node& node, const Rule& rule, const Value& value) {
    if (rule.op == Op::kEnum) {
      return Require(std::binary_search(rule.values.begin(), rule.values.end(), CanonicalOf(value)),
                     rule.keyword, [&] { return NameValues(rule); });
    }
    const unsigned types = TypesOf(value);
    return Require((node.types & types) != 0, rule.keyword, [&] {
      return StrCat("must be ", NameTypes(node.types), ", not ", NameTypes(std::bit_floor(types)));
    });
  }

  [[gnu::noinline]] bool CheckNumber(const Rule& rule, const Value& value) {
    const long double number = NumberOf(value), limit = NumberOf(*rule.argument);
    const auto require = [&](bool holds, absl::string_view what) {
      return Require(holds, rule.keyword,
                     [&] { return StrCat("must be ", what, " ", Show(*rule.argument)); });
    };
    if (rule.op == Op::kMinimum) return require(number >= limit, "at least");
    if (rule.op == Op::kMaximum) return require(number <= limit, "at most");
    if (rule.op == Op::kExclusiveMinimum) return require(number > limit, "greater than");
    if (rule.op == Op::kExclusiveMaximum) return require(number < limit, "less than");
    return budget_.Spend(8) && require(IsMultiple(value, *rule.argument), "a multiple of");
  }

  [[gnu::noinline]] bool CheckText(const Rule& rule, absl::string_view text) {
    if (rule.op == Op::kPattern) {
      return Require(Matches(rule.operands.front(), text), rule.keyword,
                     [&] { return StrCat("must match the pattern ", Show(*rule.argument)); });
    }
    const auto length =
        std::count_if(text.begin(), text.end(), [](char byte) { return (byte & 0xC0) != 0x80; });
    return budget_.Spend(text.size() / 16) &&
           CheckCount(rule, rule.op == Op::kMinLength, static_cast<size_t>(length), "characters");
  }

  // A property or an item. `step.index` is its position.
  bool CheckPart(const Rule& rule, size_t node, Step step, const Value& value, Seen* seen) {
    if (seen != nullptr) (*seen)[step.index] = true;
    const bool unknown = nodes_[node].never && (rule.op == Op::kAdditionalProperties ||
                                                rule.op == Op::kUnevaluatedProperties);
    path_.push_back(step);
    const bool valid =
        Require(!unknown, rule.keyword,
                [&] { return StrCat("unknown property ", Quote(step.name.value_or(""))); }) &&
        Check(node, value, nullptr);
    path_.pop_back();
    return valid;
  }

  [[gnu::noinline]] bool CheckArray(const Node& node, const Rule& rule,
                                    const boost::json::array& items, Seen* seen) {
    if (rule.op <= Op::kMaxItems) {
      return CheckCount(rule, rule.op == Op::kMinItems, items.size(), "items");
    }
    if (rule.op == Op::kUniqueItems) return !rule.argument->get_bool() || CheckUnique(rule, items);
    if (rule.op == Op::kContains) return CheckContains(node, rule, items, seen);
    const bool tuple = rule.op == Op::kPrefixItems;
    const Rule* prefix = rule.op == Op::kItems ? node.Find(Op::kPrefixItems) : nullptr;
    const size_t end = tuple ? std::min(items.size(), rule.operands.size()) : items.size();
    bool valid = true;
    for (size_t i = prefix == nullptr ? 0 : prefix->operands.size(); i < end; ++i) {
      if (!budget_.Spend(1)) return false;
      if (rule.op == Op::kUnevaluatedItems && seen != nullptr && (*seen)[i]) continue;
      const size_t schema = rule.operands[tuple ? i : 0].node;
      if (!Continue(valid, CheckPart(rule, schema, {std::nullopt, i}, items[i], seen))) break;
    }
    return valid;
  }

  bool CheckUnique(const Rule& rule, const boost::json::array& items) {
    std::map<std::string, size_t> first;
    for (size_t i = 0; i < items.size() && budget_.Spend(8); ++i) {
      const size_t earlier = first.emplace(CanonicalOf(items[i]), i).first->second;
      if (earlier == i) continue;
      return Require(false, rule.keyword, [&] {
        return StrCat("must have unique items, but items ", earlier, " and ", i, " are equal");
      });
    }
    return true;
  }

  bool CheckContains(const Node& node, const Rule& rule, const boost::json::array& items,
                     Seen* seen) {
    size_t count = 0;
    for (size_t i = 0; i < items.size() && budget_.Spend(1); ++i) {
      if (!Probe(rule.operands.front().node, items[i], nullptr)) continue;
      ++count;
      if (seen != nullptr) (*seen)[i] = true;
    }
    constexpr absl::string_view kNoun = "items that match \"contains\"";
    const Rule *least = node.Find(Op::kMinContains), *most = node.Find(Op::kMaxContains);
    if (most != nullptr && !CheckCount(*most, false, count, kNoun)) return false;
    if (least != nullptr) return CheckCount(*least, true, count, kNoun);
    return Require(count > 0, rule.keyword,
                   [] { return "must have an item that matches \"contains\""; });
  }

  bool Has(const Value& object, absl::string_view name) {
    return budget_.Spend(1 + name.size() / 16) &&
           object.get_object().contains({name.data(), name.size()});
  }

  bool CheckRequired(const Rule& rule, const Value& names, const Value& object) {
    bool valid = true;
    for (const Value& name : names.get_array()) {
      const auto message = [&] { return StrCat("missing required property ", Show(name)); };
      if (!Continue(valid, Require(Has(object, View(name.get_string())), rule.keyword, message))) {
        break;
      }
    }
    return valid;
  }

  [[gnu::noinline]] bool CheckObject(const Node& node, const Rule& rule, const Value& object,
                                     Seen* seen) {
    if (rule.op <= Op::kMaxProperties) {
      return CheckCount(rule, rule.op == Op::kMinProperties, SizeOf(object), "properties");
    }
    if (rule.op == Op::kRequired) return CheckRequired(rule, *rule.argument, object);
    bool valid = true;
    if (rule.op == Op::kDependencies) {
      for (const Operand& each : rule.operands) {
        if (!Has(object, each.name)) continue;
        const bool result = each.required != nullptr ? CheckRequired(rule, *each.required, object)
                                                     : Check(each.node, object, seen);
        if (!Continue(valid, result)) break;
      }
      return valid;
    }
    size_t position = 0;
    for (const auto& member : object.get_object()) {
      const Step step = {View(member.key()), position++};
      if (!budget_.Spend(2 + member.key().size() / 16)) return false;
      if (!Continue(valid, CheckProperty(node, rule, step, member.value(), seen))) break;
    }
    return valid;
  }

  // The subschemas that "properties" or "patternProperties" has for this name.
  std::vector<size_t> SchemasFor(const Rule* rule, absl::string_view name) {
    if (rule == nullptr) return {};
    const std::vector<Operand>& all = rule->operands;
    if (rule->op == Op::kProperties) {
      const auto found = std::partition_point(
          all.begin(), all.end(), [&](const Operand& each) { return each.name < name; });
      if (found == all.end() || found->name != name) return {};
      return {found->node};
    }
    std::vector<size_t> schemas;
    for (const Operand& each : all) {
      if (Matches(each, name)) schemas.push_back(each.node);
    }
    return schemas;
  }

  bool CheckProperty(const Node& node, const Rule& rule, Step step, const Value& value,
                     Seen* seen) {
    const absl::string_view name = step.name.value_or("");
    if (rule.op == Op::kProperties || rule.op == Op::kPatternProperties) {
      bool valid = true;
      for (const size_t schema : SchemasFor(&rule, name)) {
        if (!Continue(valid, CheckPart(rule, schema, step, value, seen))) break;
      }
      return valid;
    }
    const size_t schema = rule.operands.front().node;
    if (rule.op == Op::kPropertyNames) {
      const size_t before = violations_.size();
      const Value text(boost::json::string_view(name.data(), name.size()));
      const bool valid = CheckPart(rule, schema, step, text, nullptr);
      for (size_t i = before; i < violations_.size(); ++i) {
        violations_[i].message.insert(0, "property name: ");
      }
      return valid;
    }
    const bool covered = rule.op == Op::kUnevaluatedProperties
                             ? seen != nullptr && (*seen)[step.index]
                             : !SchemasFor(node.Find(Op::kProperties), name).empty() ||
                                   !SchemasFor(node.Find(Op::kPatternProperties), name).empty();
    return covered || CheckPart(rule, schema, step, value, seen);
  }

  bool Combine(const Node& node, const Rule& rule, const Value& value, Seen* seen) {
    const size_t first = rule.operands.front().node;
    if (rule.op == Op::kNot) {
      return Require(!Probe(first, value, nullptr), rule.keyword,
                     [] { return "must not match the schema in \"not\""; });
    }
    if (rule.op == Op::kIf) {
      const Rule* branch = node.Find(Probe(first, value, seen) ? Op::kThen : Op::kElse);
      return branch == nullptr || Check(branch->operands.front().node, value, seen);
    }
    if (rule.op != Op::kAllOf) return CheckAlternatives(rule, value, seen);
    bool valid = true;
    for (const Operand& each : rule.operands) {
      if (!Continue(valid, Check(each.node, value, seen))) break;
    }
    return valid;
  }

  bool CheckAlternatives(const Rule& rule, const Value& value, Seen* seen) {
    const bool any = rule.op == Op::kAnyOf;
    size_t matches = 0, plausible = 0, candidate = 0;
    for (const Operand& each : rule.operands) {
      matches += Probe(each.node, value, seen) ? 1U : 0U;
      if (any && matches > 0 && seen == nullptr) break;
      const unsigned types = nodes_[each.node].types;
      if (types != 0 && (types & TypesOf(value)) == 0) continue;
      ++plausible;
      candidate = each.node;
    }
    // The only alternative of the value's type has the more precise reason.
    if (matches == 0 && plausible == 1 && !probing_) return Check(candidate, value, seen);
    return Require(any ? matches > 0 : matches == 1, rule.keyword, [&] {
      return StrCat("must match ", any ? "at least" : "exactly", " one alternative of \"",
                    rule.keyword, "\", but matches ", matches);
    });
  }

  const std::vector<Node>& nodes_;
  const Limits& limits_;
  Budget budget_;
  std::vector<Step> path_;
  std::vector<Violation> violations_;
  size_t depth_ = 0;
  bool probing_ = false;
};

}  // namespace

absl::StatusOr<std::vector<Violation>> Schema::Validate(const Value& value,
                                                        const Limits& limits) const {
  return Validator(*program_, limits).Run(value);
}

}  // namespace konsul::jsonschema

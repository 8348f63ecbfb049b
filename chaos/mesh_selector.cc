// Maps selectors that were written for a Kubernetes cluster to the nodes of an experiment.
#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/mesh_context.h"

namespace konsul::chaos {
namespace {

using Names = std::vector<std::string>;

constexpr char kPodName[] = "statefulset.kubernetes.io/pod-name";
constexpr char kPodIndex[] = "apps.kubernetes.io/pod-index";

struct Expression {
  enum class Operator { kIn, kNotIn, kExists, kDoesNotExist };
  std::string key;
  Operator op = Operator::kIn;
  Names values;
};

void Describe(MapIo& map, Expression& expression) {
  for (const char* key : {"key", "operator"}) map.Require(key);
  map.Word("key", expression.key);
  map.Choice("operator", expression.op, {"In", "NotIn", "Exists", "DoesNotExist"});
  map.Words("values", expression.values);
  if (expression.op <= Expression::Operator::kNotIn && expression.values.empty()) {
    map.Problem("", "the operators In and NotIn need values");
  }
}

class SelectorReader {
 public:
  SelectorReader(const std::string& label, MeshContext& context, TargetSet& set)
      : label_(label), context_(context), set_(set), nodes_(context.experiment.StaticLabels()) {}

  void Read(const YamlNode& selector, MapIo& map) {
    Labels labels;
    map.Labels("labelSelectors", labels);
    for (const auto& [key, value] : labels) Apply({.key = key, .values = {value}});
    std::vector<Expression> expressions;
    map.Structs("expressionSelectors", expressions,
                [](MapIo& item, Expression& each) { Describe(item, each); });
    for (const Expression& expression : expressions) Apply(expression);
    Names machines;
    map.Words("nodes", machines);
    if (!machines.empty()) Restrict(NodesNamed(machines, /*pods=*/false));
    for (const char* key : {"namespaces", "podPhaseSelectors", "annotationSelectors",
                            "nodeSelectors", "fieldSelectors"}) {
      if (map.Has(key)) unused_.emplace_back(key);
    }
    ReadPods(selector, map);
    Finish(map);
  }

 private:
  // As in Chaos Mesh, `pods` overrides all other selectors.
  void ReadPods(const YamlNode& selector, MapIo& map) {
    Names all;
    map.Inner("pods", [&](MapIo& pods) {
      for (const YamlEntry& space : selector.Find("pods")->entries) {
        Names names;
        pods.Words(space.key, names);
        all.insert(all.end(), names.begin(), names.end());
      }
    });
    if (all.empty()) return;
    set_.labels.clear();
    unused_.clear();
    named_ = NodesNamed(all, /*pods=*/true);
  }

  void Finish(MapIo& map) {
    const auto has = [&](const char* key) { return set_.labels.contains(key); };
    if (named_.has_value()) set_.nodes.assign(named_->begin(), named_->end());
    // Only a selector in Konsul's own terms reaches beyond the servers without saying so.
    const bool own = unused_.empty() && !chart_ && (named_.has_value() || !set_.labels.empty());
    const bool explicit_kind = has("component") || has("program") || has("node") || pinned_;
    if (!own && !explicit_kind) set_.labels["component"] = "server";
    if (named_.has_value() && named_->empty()) map.Problem("", "the selector excludes every node");
    if (unused_.empty()) return;
    std::string selects = absl::StrJoin(set_.labels, ", ", absl::PairFormatter("="));
    if (selects == "component=server") selects = "the servers";
    if (named_.has_value()) selects = absl::StrJoin(*named_, ", ");
    context_.Note(
        absl::StrCat(label_, " selects ", selects, "; ignored: ", absl::StrJoin(unused_, ", ")));
  }

  void Apply(const Expression& expression) {
    using Operator = Expression::Operator;
    const std::string& key = expression.key;
    const Names& values = expression.values;
    const bool lists = expression.op <= Operator::kNotIn;
    const bool negated =
        expression.op == Operator::kNotIn || expression.op == Operator::kDoesNotExist;
    const auto listed = [&](const Labels& node) {
      return node.contains(key) && (!lists || std::ranges::count(values, node.at(key)) > 0);
    };
    if (lists && (key == kPodName || key == kPodIndex)) {
      const std::set<std::string> pods = NodesNamed(values, /*pods=*/true);
      return RestrictTo([&](const Labels& node) {
        return negated ? node.at("component") == "server" && !pods.contains(node.at("node"))
                       : pods.contains(node.at("node"));
      });
    }
    if (key == "raft" && lists && values.size() == 1) {
      set_.labels[key] = !negated ? values[0] : values[0] == "leader" ? "follower" : "leader";
    } else if (std::ranges::any_of(nodes_, listed)) {
      if (lists && !negated && values.size() == 1 && set_.labels.emplace(key, values[0]).second) {
        return;
      }
      pinned_ = pinned_ || key == "component" || key == "node" || key == "program";
      RestrictTo([&](const Labels& node) { return listed(node) != negated; });
    } else if (key == "app.kubernetes.io/instance" ||
               (key == "app.kubernetes.io/name" && values == Names{"konsul"})) {
      chart_ = true;
    } else {
      unused_.push_back(
          absl::StrCat(key, negated ? "!=" : "=", lists ? absl::StrJoin(values, "|") : "*"));
    }
  }

  template <typename F>
  void RestrictTo(F keep) {
    std::set<std::string> names;
    for (const Labels& node : nodes_) {
      if (keep(node)) names.insert(node.at("node"));
    }
    Restrict(std::move(names));
  }

  void Restrict(std::set<std::string> names) {
    if (named_.has_value()) {
      std::erase_if(names, [&](const std::string& name) { return !named_->contains(name); });
    }
    named_ = std::move(names);
  }

  // Konsul's names stay, the pod NAME-0 is n1, and other names get a server each.
  std::set<std::string> NodesNamed(const Names& names, bool pods) {
    const uint32_t servers = context_.experiment.datacenters[0].servers;
    std::set<std::string> out;
    Names foreign;
    for (const std::string& name : names) {
      uint32_t ordinal = 0;
      if (std::ranges::any_of(nodes_, [&](const Labels& n) { return n.at("node") == name; })) {
        out.insert(name);
        pinned_ = true;
      } else if (pods && absl::SimpleAtoi(name.substr(name.rfind('-') + 1), &ordinal) &&
                 ordinal < servers) {
        out.insert(absl::StrCat("n", ordinal + 1));
      } else {
        foreign.push_back(name);
      }
    }
    for (const std::string& name : foreign) {
      const size_t turn = context_.stand_ins.size() % servers;
      const std::string& server =
          context_.stand_ins.emplace(name, absl::StrCat("n", servers - turn)).first->second;
      context_.Note(
          absl::StrCat(server, " stands in for the ", pods ? "pod " : "Kubernetes node ", name));
      out.insert(server);
    }
    return out;
  }

  const std::string& label_;
  MeshContext& context_;
  TargetSet& set_;
  const std::vector<Labels> nodes_;
  std::optional<std::set<std::string>> named_;  // absent: any node
  Names unused_;                                // parts without a meaning here
  bool chart_ = false;                          // has a label of the Helm chart's pods
  bool pinned_ = false;                         // `named_` was given in Konsul's terms
};

}  // namespace

void ReadMeshSelector(const YamlNode& selector, const std::string& path, const std::string& label,
                      MeshContext& context, TargetSet& set) {
  MapReader map(&selector, path, context.problems);
  SelectorReader(label, context, set).Read(selector, map);
}

}  // namespace konsul::chaos

// Random rows for the catalog's model, and the permissions that storing them needs.
#ifndef KONSUL_SIM_WORKLOADS_CATALOG_DRAWS_H_
#define KONSUL_SIM_WORKLOADS_CATALOG_DRAWS_H_

#include <string>

#include "sim/workloads/catalog_model.h"

namespace konsul::workloads::catalog_model {

class Draws {
 protected:
  explicit Draws(Episode& episode) : e_(episode) {
    for (std::string& id : ids_) id = e_.NewUuid();
  }

  NodeRow DrawNode() {
    const std::string name = e_.AnyName("n", kNodes);
    if (const Node* known = model_.FindNode(name); known != nullptr && !e_.OneIn(3)) return *known;
    return {name, e_.OneIn(3) ? "" : ids_[e_.Below(std::size(ids_))],
            e_.Any({"192.0.2.0", "192.0.2.1"}), e_.Any({"r0", "r1"})};
  }
  Instance DrawInstance(const std::string& node) {
    Instance each{.id = e_.AnyName("i", kInstances)};
    if (const Instance* known = model_.FindInstance(node, each.id); known && e_.OneIn(2)) {
      each = *known;
      each.port += e_.Below(2);
      return each;
    }
    each.name = e_.AnyName("s", kServices);
    each.address = e_.Any({"", "198.51.100.0", "198.51.100.1"});
    each.port = 1 + e_.Below(2);
    each.weight = e_.OneIn(2) ? 1 : 65535;
    if (e_.OneIn(5)) each.proxy_of = e_.AnyName("s", kServices);
    each.native = each.proxy_of.empty() && e_.OneIn(4);
    for (uint64_t n = e_.Below(3); n > 0; --n) each.tags.insert(e_.Any({"t0", "t1"}));
    for (uint64_t n = e_.Below(3); n > 0; --n) each.needs.insert(e_.AnyName("s", kServices));
    return each;
  }
  Check DrawCheck() {
    const std::string status = e_.Any({"passing", "passing", "warning", "critical"});
    if (e_.OneIn(8)) return {"serfHealth", "", status, "o0"};
    return {e_.AnyName("c", kChecks), e_.OneIn(3) ? "" : e_.AnyName("i", kInstances), status,
            e_.Any({"o0", "o1"})};
  }
  static Json Written(const std::string& node, const Check& check) {
    return Make(R"({"Node":"$0","CheckID":"$1","ServiceID":"$2","Status":"$3","Output":"$4"})",
                node, check.id, check.instance, check.status, check.output);
  }

  // Permissions: docs/reference/acl-rules.md.
  bool Owns(const Rights& rights, const std::string& node, const std::string& id) const {
    const Instance* instance = model_.FindInstance(node, id);
    return rights.Writes(instance == nullptr ? node : instance->name);
  }
  bool MayStore(const Rights& rights, const NodeRow& node) const {
    const Node* renamed = model_.FindNodeById(node.id);
    return rights.Writes(node.name) && (renamed == nullptr || rights.Writes(renamed->name));
  }
  bool MayStore(const Rights& rights, const std::string& node, const Instance& each) const {
    const Instance* before = model_.FindInstance(node, each.id);
    return rights.Writes(each.name) && (each.proxy_of.empty() || rights.Writes(each.proxy_of)) &&
           (before == nullptr || rights.Writes(before->name));
  }
  bool MayStore(const Rights& rights, const std::string& node, const Check& check,
                bool with_owner) const {
    const Check* before = model_.FindCheck(node, check.id);
    return (with_owner || Owns(rights, node, check.instance)) &&
           (before == nullptr || Owns(rights, node, before->instance));
  }

  Episode& e_;
  Catalog model_;

 private:
  std::string ids_[kNodes + 1];
};

}  // namespace konsul::workloads::catalog_model

#endif  // KONSUL_SIM_WORKLOADS_CATALOG_DRAWS_H_

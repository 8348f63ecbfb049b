#include "core/query/execute.h"

#include <algorithm>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/strip.h"
#include "core/catalog/instances.h"
#include "core/catalog/node.h"
#include "core/catalog/service.h"

namespace konsul::query {
namespace {

bool IsWell(const ServiceQuery& query, const catalog::Check& check) {
  if (absl::c_linear_search(query.ignored_checks, check.id)) return true;
  if (query.any_health) return !catalog::IsMaintenance(check.id);
  return query.only_passing ? check.status == catalog::kPassing
                            : check.status != catalog::kCritical;
}

}  // namespace

bool Finds(const ServiceQuery& query, const catalog::Instance& instance) {
  const catalog::Service& service = instance.service;
  const auto fits = [&](absl::string_view tag) {
    const bool excluded = absl::ConsumePrefix(&tag, "!");
    return excluded != absl::c_any_of(service.tags, [&](const std::string& each) {
             return absl::EqualsIgnoreCase(each, tag);
           });
  };
  const auto has = [&](const auto& pair) {
    const auto found = service.meta.find(pair.first);
    return found != service.meta.end() && found->second == pair.second;
  };
  return catalog::HasMeta(instance.node, query.node_meta) &&
         absl::c_all_of(query.service_meta, has) && absl::c_all_of(query.tags, fits) &&
         absl::c_all_of(instance.checks,
                        [&](const catalog::Check& check) { return IsWell(query, check); });
}

}  // namespace konsul::query

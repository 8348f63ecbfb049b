// The descriptor of KV schemas (core/api/feature.h). Their endpoints read keys, so they are in
// core/kv.
#ifndef KONSUL_CORE_KV_SCHEMA_FEATURE_H_
#define KONSUL_CORE_KV_SCHEMA_FEATURE_H_

#include <tuple>

#include "core/api/feature.h"
#include "core/kv/schema/store.h"

namespace konsul::schema {

void AddRuntimes(api::Runtimes& runtimes);

struct Feature : api::Feature {
  using Commands = std::tuple<Set, Remove>;
  using Records = std::tuple<Schema>;
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
};

}  // namespace konsul::schema

#endif  // KONSUL_CORE_KV_SCHEMA_FEATURE_H_

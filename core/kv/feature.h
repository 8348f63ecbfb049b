// The descriptor of the KV store (core/api/feature.h).
#ifndef KONSUL_CORE_KV_FEATURE_H_
#define KONSUL_CORE_KV_FEATURE_H_

#include "core/api/feature.h"
#include "core/kv/entry.h"
#include "core/kv/rules.h"

namespace konsul::kv {

api::Endpoints MakeEndpoints();
api::Endpoints StreamEndpoints();
api::Endpoints SearchEndpoints();
api::Endpoints SchemaEndpoints();
api::Endpoints SecretEndpoints();

// kv_max_value_size. A client agent has applied its own setting to what it forwards.
size_t ValueBytesMax(const api::Call& call);
// OutOfRange if the request's body is larger.
absl::Status CheckValueSize(const api::Call& call);

struct Feature : api::Feature {
  using Commands = std::tuple<Put, Delete, Op>;
  using Records = std::tuple<EntryView>;
  static constexpr std::array kEndpoints = {&MakeEndpoints, &StreamEndpoints, &SearchEndpoints,
                                            &SchemaEndpoints, &SecretEndpoints};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::kv

#endif  // KONSUL_CORE_KV_FEATURE_H_

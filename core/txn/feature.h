// The descriptor of transactions (core/api/feature.h).
#ifndef KONSUL_CORE_TXN_FEATURE_H_
#define KONSUL_CORE_TXN_FEATURE_H_

#include "core/api/feature.h"
#include "core/txn/txn.h"

namespace konsul::txn {

api::Endpoints MakeEndpoints();

struct Feature : api::Feature {
  using Commands = std::tuple<Txn>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::txn

#endif  // KONSUL_CORE_TXN_FEATURE_H_

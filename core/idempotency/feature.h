// The descriptor of exactly-once writes (core/api/feature.h).
#ifndef KONSUL_CORE_IDEMPOTENCY_FEATURE_H_
#define KONSUL_CORE_IDEMPOTENCY_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/feature.h"
#include "core/idempotency/receipts.h"

namespace konsul::idempotency {

void RotateReceipts(const api::TaskContext& context);

struct Feature : api::Feature {
  using Commands = std::tuple<Once, Rotate>;
  using Records = std::tuple<Receipt>;
  static constexpr std::array kTasks = {api::Task{"receipts", &RotateReceipts}};
};

}  // namespace konsul::idempotency

#endif  // KONSUL_CORE_IDEMPOTENCY_FEATURE_H_

// The descriptor of exactly-once writes (core/api/feature.h).
#ifndef KONSUL_CORE_IDEMPOTENCY_FEATURE_H_
#define KONSUL_CORE_IDEMPOTENCY_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/feature.h"
#include "core/idempotency/receipts.h"

namespace konsul::idempotency {

void AddRuntimes(api::Runtimes& runtimes);
absl::Status RotateReceipts(api::Node& node);

struct Feature : api::Feature {
  using Commands = std::tuple<Once, Rotate>;
  using Records = std::tuple<Receipt>;
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{.name = "receipts",
                      .make = &api::Repeating<&RotateReceipts>,
                      .interval = 5s,
                      .used_by = {{{Receipt::kTable}}},
                      .on_followers = true}};
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
};

}  // namespace konsul::idempotency

#endif  // KONSUL_CORE_IDEMPOTENCY_FEATURE_H_

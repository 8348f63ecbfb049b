// All features: those of core/features/registry, and those without records that build on them.
#ifndef KONSUL_CORE_FEATURES_FEATURES_H_
#define KONSUL_CORE_FEATURES_FEATURES_H_

#include <cstddef>
#include <tuple>
#include <utility>

#include "core/agent/feature.h"
#include "core/alert/feature.h"
#include "core/anomaly/feature.h"
#include "core/anomaly/remedy/feature.h"
#include "core/browse/feature.h"
#include "core/cluster/feature.h"
#include "core/edge/feature.h"
#include "core/eureka/feature.h"
#include "core/features/registry/registry.h"
#include "core/federation/feature.h"
#include "core/portal/feature.h"
#include "core/secure/feature.h"
#include "core/snapshot/feature.h"
#include "core/telemetry/feature.h"

namespace konsul::features {

using All = registry::Features<federation::Feature, browse::Feature>::With<
    snapshot::Feature, cluster::Feature, agent::Feature, eureka::Feature, secure::Feature,
    telemetry::Feature, alert::Feature, anomaly::Feature, remedy::Feature, edge::Feature,
    portal::Feature>;

inline constexpr size_t kCommandCount = std::tuple_size_v<All::Commands>;

// kCommandCount if no command has the number.
template <typename... Command>
constexpr size_t PositionOf(size_t number, const std::tuple<Command...>*) {
  size_t at = 0;
  (void)((Command::kCommand == number || (++at, false)) || ...);
  return at;
}

template <size_t kNumber>
struct Numbered {
  static constexpr size_t kAt = PositionOf(kNumber, static_cast<All::Commands*>(nullptr));
  static_assert(kAt < kCommandCount, "a new command takes the next free number");
  using Command = std::tuple_element_t<kAt, All::Commands>;
};

template <size_t... I>
std::tuple<typename Numbered<I + 1>::Command...> InOrder(std::index_sequence<I...>);

// Each stands where its number says.
using Commands = decltype(InOrder(std::make_index_sequence<kCommandCount>()));

}  // namespace konsul::features

#endif  // KONSUL_CORE_FEATURES_FEATURES_H_

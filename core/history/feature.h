// The descriptor of KV history (core/api/feature.h).
#ifndef KONSUL_CORE_HISTORY_FEATURE_H_
#define KONSUL_CORE_HISTORY_FEATURE_H_

#include "core/api/feature.h"
#include "core/history/records.h"

namespace konsul::history {

struct Feature : api::Feature {
  using Records = std::tuple<Rule, Version>;
};

}  // namespace konsul::history

#endif  // KONSUL_CORE_HISTORY_FEATURE_H_

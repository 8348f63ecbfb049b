// The descriptor of user events (core/api/feature.h).
#ifndef KONSUL_CORE_EVENT_FEATURE_H_
#define KONSUL_CORE_EVENT_FEATURE_H_

#include "core/api/feature.h"
#include "core/event/event.h"

namespace konsul::event {

api::Endpoints MakeEndpoints();

struct Feature : api::Feature {
  using Commands = std::tuple<Event>;
  using Records = std::tuple<Event>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
};

}  // namespace konsul::event

#endif  // KONSUL_CORE_EVENT_FEATURE_H_

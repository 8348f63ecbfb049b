// Go's time layouts. Pure.
#ifndef KONSUL_CORE_TEMPLATE_TIME_LAYOUT_H_
#define KONSUL_CORE_TEMPLATE_TIME_LAYOUT_H_

#include <string>

#include "absl/strings/string_view.h"
#include "absl/time/time.h"

namespace konsul::templates {

// In UTC. The layout shows how Monday, January 2, 15:04:05 in 2006 would look.
std::string InLayout(absl::string_view layout, absl::Time time);

}  // namespace konsul::templates

#endif  // KONSUL_CORE_TEMPLATE_TIME_LAYOUT_H_

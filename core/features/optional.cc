#include "core/features/optional.h"

#include "core/features/features.h"

namespace konsul::features {

std::set<std::string> OptionalNames() {
  std::set<std::string> names = {kGraphql};
  All::ForEach([&](auto feature) {
    if (!feature.kOptional.empty()) names.emplace(feature.kOptional);
  });
  return names;
}

}  // namespace konsul::features

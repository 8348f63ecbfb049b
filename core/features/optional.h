// The names that `disable_features` accepts.
#ifndef KONSUL_CORE_FEATURES_OPTIONAL_H_
#define KONSUL_CORE_FEATURES_OPTIONAL_H_

#include <set>
#include <string>

namespace konsul::features {

// It has no descriptor, because it is a gateway in front of the routes.
inline constexpr char kGraphql[] = "graphql";

std::set<std::string> OptionalNames();

}  // namespace konsul::features

#endif  // KONSUL_CORE_FEATURES_OPTIONAL_H_

// Loads the YAML files that people write: configurations and experiments. Pure; throws nothing.
#ifndef KONSUL_CORE_YAML_LOAD_H_
#define KONSUL_CORE_YAML_LOAD_H_

#include <yaml-cpp/yaml.h>

#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::yaml {

// With aliases expanded.
inline constexpr size_t kDepthMax = 64;
inline constexpr size_t kExpansionMax = 1 << 20;  // nodes and bytes beyond twice the text's size

// The documents that are not empty. They are finite trees within the limits, with unique scalar
// keys, and merge keys (<<) are resolved. InvalidArgument names the cause, and sets `where`.
absl::StatusOr<std::vector<YAML::Node>> Load(absl::string_view text, YAML::Mark& where);

}  // namespace konsul::yaml

#endif  // KONSUL_CORE_YAML_LOAD_H_

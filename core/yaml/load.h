// Loads the YAML files that people write: configurations and experiments. Pure; throws nothing.
#ifndef KONSUL_CORE_YAML_LOAD_H_
#define KONSUL_CORE_YAML_LOAD_H_

#include <yaml-cpp/yaml.h>

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::yaml {

// With aliases expanded.
inline constexpr size_t kDepthMax = 64;
inline constexpr size_t kExpansionMax = 1 << 20;  // nodes and bytes beyond twice the text's size

// The documents that are not empty. They are finite trees within the limits, with unique scalar
// keys, and merge keys (<<) are resolved. The core schema's tags are replaced by "!" for
// strings and "?" for the rest. InvalidArgument names the cause, and sets `where`.
absl::StatusOr<std::vector<YAML::Node>> Load(absl::string_view text, YAML::Mark& where);

// The JSON spelling of a plain scalar that YAML 1.2's core schema reads as a boolean or a finite
// number: "true" for True, "31" for 0x1F, "0.5" for .5. Otherwise nothing.
std::optional<std::string> CoreScalar(absl::string_view text);

}  // namespace konsul::yaml

#endif  // KONSUL_CORE_YAML_LOAD_H_

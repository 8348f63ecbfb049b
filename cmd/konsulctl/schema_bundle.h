// Makes one document of a JSON Schema and the files that it refers to; servers fetch nothing.
#ifndef KONSUL_CMD_KONSULCTL_SCHEMA_BUNDLE_H_
#define KONSUL_CMD_KONSULCTL_SCHEMA_BUNDLE_H_

#include <string>

#include "absl/status/statusor.h"

namespace konsul::ctl {

// `text` is the content of the file at `path`. Each file that a relative "$ref" names is added to
// its "$defs", with that path as "$id". Without such references the text is unchanged, also if it
// is malformed. Errors name the file. Blocks.
absl::StatusOr<std::string> BundleSchema(const std::string& path, const std::string& text);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_SCHEMA_BUNDLE_H_

// The URIs in "$id" and "$ref". Pure.
#ifndef KONSUL_CORE_JSONSCHEMA_URI_H_
#define KONSUL_CORE_JSONSCHEMA_URI_H_

#include <string>

#include "absl/strings/string_view.h"

namespace konsul::jsonschema {

// Whether it begins with a scheme, such as "https:" or "urn:".
bool HasScheme(absl::string_view uri);

// RFC 3986, section 5.2, without the fragment. `base` may be empty or a relative path.
std::string ResolveUri(absl::string_view base, absl::string_view reference);

// What follows the "#", percent-decoded.
std::string FragmentOf(absl::string_view uri);

}  // namespace konsul::jsonschema

#endif  // KONSUL_CORE_JSONSCHEMA_URI_H_

#include "core/jsonschema/uri.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

namespace konsul::jsonschema {

bool HasScheme(absl::string_view uri) { return uri.find(':') < uri.find_first_of("/#"); }

std::string ResolveUri(absl::string_view base, absl::string_view reference) {
  reference = reference.substr(0, reference.find('#'));
  if (reference.empty()) return std::string(base);
  if (HasScheme(reference)) return std::string(reference);
  const size_t host = base.find("://");
  const size_t root = host == base.npos ? 0 : std::min(base.find('/', host + 3), base.size());
  if (host != base.npos && reference.substr(0, 2) == "//")
    return absl::StrCat(base.substr(0, host + 1), reference);
  std::vector<absl::string_view> path = absl::StrSplit(base.substr(root), '/');
  if (path.size() > 1 || root == 0) path.pop_back();
  if (reference[0] == '/') path.clear();
  for (const absl::string_view segment : absl::StrSplit(reference, '/')) {
    if (segment == ".." && !path.empty() && path.back() != "..") {
      if (!path.back().empty()) path.pop_back();
    } else if (segment != ".") {
      path.push_back(segment);
    }
  }
  return absl::StrCat(base.substr(0, root), absl::StrJoin(path, "/"));
}

std::string FragmentOf(absl::string_view uri) {
  const size_t hash = uri.find('#');
  const absl::string_view text = hash == uri.npos ? "" : uri.substr(hash + 1);
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool escape = text[i] == '%' && i + 2 < text.size() &&
                        absl::ascii_isxdigit(static_cast<unsigned char>(text[i + 1])) &&
                        absl::ascii_isxdigit(static_cast<unsigned char>(text[i + 2]));
    out += escape ? absl::HexStringToBytes(text.substr(i + 1, 2))[0] : text[i];
    if (escape) i += 2;
  }
  return out;
}

}  // namespace konsul::jsonschema

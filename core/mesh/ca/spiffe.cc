#include "core/mesh/ca/spiffe.h"

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "core/mesh/defaults/name.h"

namespace konsul::ca {
namespace {

// Leaves the characters that Go's net/url leaves in a path, except for "/".
std::string Encode(absl::string_view segment) {
  std::string encoded;
  for (const char c : segment) {
    if (absl::ascii_isalnum(c) || absl::StrContains("-_.~$&+,:;=@", c)) {
      encoded += c;
    } else {
      absl::StrAppendFormat(&encoded, "%%%02X", static_cast<unsigned char>(c));
    }
  }
  return encoded;
}

std::optional<std::string> Decode(absl::string_view segment) {
  std::string decoded;
  for (size_t i = 0; i < segment.size(); ++i) {
    if (segment[i] != '%') {
      decoded += segment[i];
    } else if (i + 2 < segment.size() && absl::ascii_isxdigit(segment[i + 1]) &&
               absl::ascii_isxdigit(segment[i + 2])) {
      decoded += absl::HexStringToBytes(segment.substr(i + 1, 2));
      i += 2;
    } else {
      return std::nullopt;
    }
  }
  return decoded;
}

}  // namespace

std::string ServiceUri(absl::string_view trust_domain, absl::string_view datacenter,
                       absl::string_view service) {
  const mesh::Name name = mesh::Name::FromKey(service);
  return absl::StrCat("spiffe://", trust_domain, "/ns/", Encode(name.space), "/dc/",
                      Encode(datacenter), "/svc/", Encode(name.name));
}

std::string MeshGatewayUri(absl::string_view trust_domain, absl::string_view datacenter) {
  return absl::StrCat("spiffe://", trust_domain, "/gateway/mesh/dc/", Encode(datacenter));
}

std::optional<ServiceId> ParseServiceUri(absl::string_view uri) {
  if (!absl::ConsumePrefix(&uri, "spiffe://") || uri.find_first_of("?#") != uri.npos) {
    return std::nullopt;
  }
  std::vector<std::string> parts;
  for (const absl::string_view segment : absl::StrSplit(uri, '/')) {
    std::optional<std::string> part = Decode(segment);
    if (!part || part->empty()) return std::nullopt;
    parts.push_back(*std::move(part));
  }
  if (parts.size() == 7) parts.insert(parts.begin() + 1, {"ap", "default"});
  if (parts.size() != 9 || parts[1] != "ap" || parts[3] != "ns" || parts[5] != "dc" ||
      parts[7] != "svc") {
    return std::nullopt;
  }
  return ServiceId{absl::AsciiStrToLower(parts[0]), parts[2], parts[4], parts[6], parts[8]};
}

}  // namespace konsul::ca

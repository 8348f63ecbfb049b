#include "core/mesh/defaults/name.h"

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/http/uri.h"

namespace konsul::mesh {
namespace {

using record::JsonView;

// Config entries refuse control characters, so a version that knows no keys matches none of them.
constexpr absl::string_view kSeparator = "\x1f";

// No namespace or peer has the separator in its name.
std::string Qualifier(absl::string_view text) {
  return absl::AsciiStrToLower(absl::StrReplaceAll(text, {{kSeparator, "?"}}));
}

}  // namespace

Name::Name(absl::string_view name_in, absl::string_view space_in, absl::string_view peer_in)
    : name(name_in),
      space(space_in.empty() ? "default" : Qualifier(space_in)),
      peer(Qualifier(peer_in)) {}

Name Name::FromKey(absl::string_view key) {
  if (!absl::StartsWith(key, kSeparator)) return {key, ""};
  const std::vector<absl::string_view> parts = absl::StrSplit(key, absl::MaxSplits(kSeparator, 3));
  return parts.size() == 4 ? Name(parts[3], parts[1], parts[2]) : Name(key, "");
}

Name Name::Of(JsonView object, absl::string_view member) {
  return {object[member].TextView(), object["Namespace"].TextView(), object["Peer"].TextView()};
}

Name Name::OfUpstream(JsonView upstream) {
  return {upstream["DestinationName"].TextView(), upstream["DestinationNamespace"].TextView(),
          upstream["DestinationPeer"].TextView()};
}

Name Name::OfSource(JsonView intention) {
  return {intention["SourceName"].TextView(), intention["SourceNS"].TextView(),
          intention["SourcePeer"].TextView()};
}

Name Name::OfService(JsonView service) {
  const bool sidecar = service["Kind"].TextView() == "connect-proxy";
  return {(sidecar ? service["Proxy"]["DestinationServiceName"] : service["Service"]).TextView(),
          service["Namespace"].TextView()};
}

std::string Name::Key() const {
  if (in_default() && peer.empty() && !absl::StartsWith(name, kSeparator)) return name;
  return absl::StrCat(kSeparator, space, kSeparator, peer, kSeparator, name);
}

std::string Name::Text() const {
  return absl::StrCat(peer.empty() ? "" : "peer:" + peer + "/", in_default() ? "" : space + "/",
                      name);
}

std::string Name::Target(absl::string_view path, std::vector<http::QueryParameter> query) const {
  query.push_back({"ns", space});  // also the default one, or the token's namespace would apply
  if (!peer.empty()) query.push_back({"peer", peer});
  return http::BuildTarget(absl::StrCat(path, name), query);
}

bool DeniesUnmatched(JsonView intentions) {
  for (const JsonView each : intentions.List()) {
    if (Name::OfSource(each).Key() != "*" || each["DestinationNS"].Text("default") != "default")
      continue;
    return each["Action"].Text() != "allow";
  }
  return false;
}

bool Name::Covers(const Name& other) const {
  return peer == other.peer && (space == "*" || space == other.space) &&
         (name == "*" || absl::EqualsIgnoreCase(name, other.name));
}

}  // namespace konsul::mesh

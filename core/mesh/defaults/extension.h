// An element of EnvoyExtensions with normalized Arguments, which servers and proxies must read
// alike. A view of its JSON; nothing suspends or fails.
#ifndef KONSUL_CORE_MESH_DEFAULTS_EXTENSION_H_
#define KONSUL_CORE_MESH_DEFAULTS_EXTENSION_H_

#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/mesh/defaults/hosts.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"

namespace konsul::central {

inline constexpr absl::string_view kLua = "builtin/lua", kExtAuthz = "builtin/ext-authz";

// Of a Target's URI. Nothing if it is not HOST:PORT.
inline std::optional<Server> AuthorizerAt(absl::string_view uri) {
  uri = absl::StripPrefix(uri, "http://");
  if (absl::StrContains(uri, '/') || !absl::StrContains(uri, ':')) return std::nullopt;
  return ServerOf(absl::StrCat("http://", uri));
}

struct Extension {
  bool IsLua() const { return json["Name"].TextView() == kLua; }
  bool IsRequired() const { return json["Required"].IsTrue(); }
  bool IsInbound() const {
    return json["Arguments"][IsLua() ? "Listener" : "ListenerType"].TextView() != "outbound";
  }
  std::string ProxyType() const { return json["Arguments"]["ProxyType"].Text("connect-proxy"); }
  // Whether it decides which calls reach the service.
  bool IsAccessRule() const {
    return (!IsLua() || IsRequired()) && IsInbound() && ProxyType() == "connect-proxy";
  }

  // The remaining ones are for external authorization.
  record::JsonView Config() const { return json["Arguments"]["Config"]; }
  bool UsesGrpc() const { return !!Config()["GrpcService"]; }
  record::JsonView Service() const { return Config()[UsesGrpc() ? "GrpcService" : "HttpService"]; }
  // The key of the mesh service that authorizes for a proxy in `space`; empty if there is none.
  std::string AuthorizerKey(const std::string& space) const {
    const record::JsonView name = Service()["Target"]["Service"];
    return name ? mesh::Name(name["Name"].Text(), name["Namespace"].Text(space)).Key() : "";
  }
  // The ID of the upstream that leads to that service.
  std::string UpstreamId(const std::string& space) const {
    return absl::StrCat("ext-authz:", UsesGrpc() ? "grpc:" : "http:",
                        mesh::Name::FromKey(AuthorizerKey(space)).Text());
  }

  record::JsonView json;
};

}  // namespace konsul::central

#endif  // KONSUL_CORE_MESH_DEFAULTS_EXTENSION_H_

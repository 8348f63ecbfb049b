#include "core/mesh/proxycfg/trust.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/mesh/defaults/name.h"

namespace konsul::proxycfg {

using record::JsonView;

JsonView EntryOf(const Snapshot& snapshot, absl::string_view kind, absl::string_view name) {
  const auto found = snapshot.entries.find(absl::StrCat(kind, "/", name));
  return JsonView(found == snapshot.entries.end() ? nullptr : found->second.get());
}

std::vector<JsonView> CallingPeers(const Snapshot& snapshot, const std::string& service) {
  const std::vector<std::string> names =
      EntryOf(snapshot, "service-config", service)["ExportedTo"].Texts();
  std::vector<JsonView> peers = EntryOf(snapshot, "mesh", "peers").List();
  std::erase_if(peers, [&](JsonView peer) {
    return !absl::c_linear_search(names, peer["Name"].Text()) || peer["RootPEMs"].IsEmpty();
  });
  return peers;
}

Path PathTo(const Snapshot& snapshot, JsonView target) {
  const mesh::Name name = mesh::Name::Of(target, "Service");
  Path path;
  path.sni = target["SNI"].Text();
  path.trust_domain = JsonView(snapshot.roots.get())["TrustDomain"].Text();
  path.datacenter = target["Datacenter"].Text(snapshot.datacenter);
  path.service = mesh::Name(name.name, name.space).Key();
  path.wan = !name.peer.empty() || path.datacenter != snapshot.datacenter;
  const std::string mode = target["MeshGateway"]["Mode"].Text();
  if (path.wan && mode == "remote") path.gateways = path.datacenter;
  if (!name.peer.empty()) {
    for (const JsonView peer : EntryOf(snapshot, "mesh", "peers").List()) {
      if (peer["Name"].Text() == name.peer && !peer["RootPEMs"].IsEmpty()) path.peer = peer;
    }
    path.trust_domain = path.peer["TrustDomain"].Text("unknown.invalid");
    path.datacenter = path.peer["Datacenter"].Text("unknown");
    const std::string subset = target["ServiceSubset"].Text();
    path.sni = absl::AsciiStrToLower(absl::StrCat(subset, subset.empty() ? "" : ".", name.name, ".",
                                                  name.space, ".", path.datacenter, ".internal.",
                                                  path.trust_domain));
    // A peer without gateways is dialed directly.
    const auto gateways = snapshot.gateways.find(GatewaysKey(name.peer));
    const bool has_any = gateways != snapshot.gateways.end() && !gateways->second->empty();
    path.gateways = has_any ? gateways->first : "";
  }
  const bool is_direct = !name.peer.empty() && path.gateways.empty();
  if (path.wan && mode == "local" && !is_direct) {
    path.gateways = snapshot.datacenter;
    path.wan = false;
  }
  return path;
}

}  // namespace konsul::proxycfg

// Converts the custom resources of consul-k8s. Their fields are those of config entries in another
// case, which mesh::ParseEntry ignores. The operator has the same mapping in its consul.go.
#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/flags/nearest.h"
#include "cmd/konsulctl/apply/source.h"
#include "cmd/konsulctl/config.h"
#include "cmd/konsulctl/json.h"

namespace konsul::ctl::apply {
namespace {

constexpr char kConsulVersion[] = "consul.hashicorp.com/v1alpha1";

using Pair = std::pair<const char*, const char*>;
constexpr Pair kEntryKinds[] = {{"Mesh", "mesh"},
                                {"ProxyDefaults", "proxy-defaults"},
                                {"ServiceDefaults", "service-defaults"},
                                {"ServiceResolver", "service-resolver"},
                                {"ServiceSplitter", "service-splitter"},
                                {"ServiceRouter", "service-router"},
                                {"ServiceIntentions", "service-intentions"},
                                {"IngressGateway", "ingress-gateway"},
                                {"TerminatingGateway", "terminating-gateway"},
                                {"ExportedServices", "exported-services"},
                                {"JWTProvider", "jwt-provider"}};
// By the start of an unsupported kind.
constexpr Pair kReplacements[] = {
    {"PeeringAcceptor", "`konsulctl peering generate-token`"},
    {"PeeringDialer", "`konsulctl peering establish`"},
    {"SamenessGroup", "peers in failover targets, intentions and ExportedServices"},
    {"Registration", "a ServiceEntry"},
    {"ControlPlaneRequestLimit", "the quota of a Namespace"},
    {"RateLimit", "the quota of a Namespace"},
    {"Gateway", "a ConfigEntry of Kind api-gateway"},
    {"Route", "a ConfigEntry of Kind http-route"},
    {"MeshService", "a ConfigEntry of Kind http-route or tcp-route"}};

const char* EntryKindOf(const std::string& kind) {
  const Pair* found =
      std::ranges::find_if(kEntryKinds, [&](const Pair& each) { return kind == each.first; });
  return found == std::end(kEntryKinds) ? nullptr : found->second;
}

std::string Unsupported(const std::string& kind) {
  std::string text = absl::StrCat("\"", kind, "\" is not supported; use ");
  for (const auto& [start, replacement] : kReplacements) {
    if (kind.starts_with(start)) return text + replacement;
  }
  for (const Pair& each : kEntryKinds) absl::StrAppend(&text, each.first, ", ");
  return absl::StrCat(text, "or a ConfigEntry of ", kApiVersion);
}

}  // namespace

bool IsConsulResource(const json::object& root) {
  const std::string version = Text(root, "apiVersion");
  return absl::StrContains(version, "consul.hashicorp.com") ||
         !flags::Nearest(version, {kConsulVersion}, 3).empty() ||
         (absl::StrContains(version, "consul") && !version.starts_with("consul.io/") &&
          EntryKindOf(Text(root, "kind")) != nullptr);
}

bool ConvertConsulResource(Document& document, bool mirror_namespaces, Lines& problems) {
  const auto refuse = [&](const std::string& pointer, absl::string_view why) {
    problems.push_back(absl::StrCat(document.Where(pointer), ": ", why));
    return false;
  };
  json::object& root = document.root;
  const char* kind = EntryKindOf(Text(root, "kind"));
  if (kind == nullptr) return refuse("/kind", Unsupported(Text(root, "kind")));
  if (Text(root, "apiVersion") != kConsulVersion) {
    return refuse("/apiVersion", absl::StrCat("must be ", kConsulVersion));
  }
  if (root["spec"].is_null()) root["spec"].emplace_object();
  if (!root["spec"].is_object()) return refuse("/spec", "must be a map");
  json::object& spec = root["spec"].get_object();
  const json::object& metadata = ObjectAt(root, "metadata");
  json::value name = At(metadata, "name"), space;
  if (mirror_namespaces && !IsMeshWide(kind)) space = At(metadata, "namespace");
  if (Text(root, "kind") == "ServiceIntentions") {
    json::object destination = ObjectAt(spec, "destination");
    name = At(destination, "name");
    if (const json::value& own = At(destination, "namespace"); !own.is_null() && own != "") {
      space = own;
    }
    destination.erase("namespace");
    if (name.is_null() || destination.size() != 1) {
      return refuse("/spec/destination", "must have a name, and may have a namespace");
    }
    spec.erase("destination");
  }
  for (const auto& member : spec) {
    const std::string key(member.key());
    for (const char* derived : {"kind", "name", "namespace"}) {
      if (!absl::EqualsIgnoreCase(key, derived)) continue;
      return refuse(Pointer("/spec", key), "is not a field of consul-k8s resources; remove it");
    }
  }
  if (name.is_null()) return refuse("/metadata", "needs a name");
  spec["Kind"] = kind;
  spec["Name"] = name;
  if (!space.is_null() && space != "") spec["Namespace"] = space;
  // Without what the API server adds, so that the output of `kubectl get` can be applied.
  root["metadata"] = json::object{{"name", TextOf(name)}};
  root["apiVersion"] = kApiVersion;
  root["kind"] = "ConfigEntry";
  document.converted = true;
  return true;
}

}  // namespace konsul::ctl::apply

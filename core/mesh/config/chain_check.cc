// CheckChains of chain.h.
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/mesh/config/api_gateway.h"
#include "core/mesh/config/chain.h"
#include "core/mesh/config/chain_parts.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/place.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using record::JsonView;

// Service names by their lower case.
using Names = std::map<std::string, std::string>;

bool Add(Names& names, const std::string& name) {
  return names.emplace(absl::AsciiStrToLower(name), name).second;
}

// The services that a router, splitter or resolver names, in lower case.
std::set<std::string> ReferencesOf(const json::object& entry) {
  std::set<std::string> services;
  const auto add = [&](const json::object& part) {
    if (!part.contains("Service")) return;
    Name name = Name::FromKey(JsonView(part, "Service").Text());
    if (name.name.empty()) name.name = Name::FromKey(JsonView(entry, "Name").Text()).name;
    services.insert(absl::AsciiStrToLower(name.Key()));
  };
  for (const JsonView route : JsonView(entry, "Routes").List()) {
    add(route["Destination"].Object());
  }
  for (const JsonView split : JsonView(entry, "Splits").List()) add(split.Object());
  add(JsonView(entry, "Redirect").Object());
  for (const auto& failover : JsonView(entry, "Failover").Object()) {
    add(JsonView(failover.value()).Object());
    for (const JsonView each : JsonView(failover.value())["Targets"].List()) {
      add(each.Object());
    }
  }

  return services;
}

// Adds the services whose chains lead to one of `affected`.
absl::Status AddReferrers(Entries& entries, Names& affected) {
  std::map<std::string, std::vector<std::string>> referrers;
  for (const absl::string_view kind : {kServiceResolver, kServiceSplitter}) {
    KONSUL_RETURN_IF_ERROR(entries.ForEach(kind, [&](const json::object& entry) {
      for (const std::string& to : ReferencesOf(entry)) {
        referrers[to].push_back(JsonView(entry, "Name").Text());
      }
      return absl::OkStatus();
    }));
  }
  std::vector<std::string> pending;
  for (const auto& [key, name] : affected) pending.push_back(key);
  while (!pending.empty()) {
    const auto found = referrers.find(pending.back());
    pending.pop_back();
    if (found == referrers.end()) continue;
    for (const std::string& name : found->second) {
      if (Add(affected, name)) pending.push_back(absl::AsciiStrToLower(name));
    }
  }
  // A router is part of its own service's chain only.
  Names routed;
  KONSUL_RETURN_IF_ERROR(entries.ForEach(kServiceRouter, [&](const json::object& entry) {
    for (const std::string& to : ReferencesOf(entry)) {
      if (affected.contains(to)) Add(routed, JsonView(entry, "Name").Text());
    }
    return absl::OkStatus();
  }));
  affected.merge(routed);
  return absl::OkStatus();
}

absl::Status CheckIntentions(Entries& entries, const json::object& intentions) {
  const std::string service = JsonView(intentions, "Name").Text();
  const bool l7 = absl::c_any_of(
      JsonView(intentions, "Sources").Array(),
      [](const json::value& source) { return !JsonView(source)["Permissions"].Array().empty(); });
  if ((!l7 && !intentions.contains("JWT")) || service == "*") return absl::OkStatus();
  json::object providers;
  KONSUL_ASSIGN_OR_RETURN(const std::string missing, AddProviders(entries, intentions, providers));
  if (!missing.empty()) {
    return absl::FailedPreconditionError(absl::StrCat(
        NameOf(kServiceIntentions, service), " needs the entry ", NameOf(kJwtProvider, missing)));
  }
  KONSUL_ASSIGN_OR_RETURN(const ChainOutline chain, OutlineOf(entries, service));
  if (IsHttp(chain.protocol)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("service ", InQuotes(service), " has protocol ", InQuotes(chain.protocol),
                   ", which is incompatible with L7 intentions permissions"));
}

// Checks the `affected` services, or all. Unless `strict`, a TCP listener may keep a service that
// has become HTTP without routing: otherwise neither protocol could be changed first.
absl::Status CheckIngress(Entries& entries, const json::object& gateway, const Names* affected,
                          bool strict) {
  for (const JsonView listener : JsonView(gateway, "Listeners").List()) {
    const std::string protocol = listener["Protocol"].Text();
    for (const JsonView each : listener["Services"].List()) {
      const std::string service = each["Name"].Text();
      if (Name::FromKey(service).name == "*") continue;
      if (affected != nullptr && !affected->contains(absl::AsciiStrToLower(service))) continue;
      KONSUL_ASSIGN_OR_RETURN(const ChainOutline chain, OutlineOf(entries, service));
      if (chain.protocol == protocol || (!strict && protocol == "tcp" && !chain.routes)) continue;
      return absl::FailedPreconditionError(
          absl::StrCat("service ", InQuotes(service), " has protocol ", InQuotes(chain.protocol),
                       ", which does not match defined listener protocol ", InQuotes(protocol),
                       " (in ", NameOf(kIngressGateway, JsonView(gateway, "Name").Text()), ")"));
    }
  }
  return absl::OkStatus();
}

absl::Status CheckGateway(Entries& entries, absl::string_view kind, const json::object& gateway) {
  const std::string name = JsonView(gateway, "Name").Text();
  for (const absl::string_view other : {kIngressGateway, kTerminatingGateway, kApiGateway}) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* clash, entries.Find(other, name));
    if (clash == nullptr || other == kind) continue;
    return absl::FailedPreconditionError(
        absl::StrCat("cannot create a ", InQuotes(kind), " config entry with name ", InQuotes(name),
                     ", a ", InQuotes(other), " config entry with that name already exists"));
  }
  return CheckIngress(entries, gateway, nullptr, true);
}

absl::Status CheckAll(Entries& entries) {
  Names services;
  for (const absl::string_view kind : {kServiceResolver, kServiceSplitter, kServiceRouter}) {
    KONSUL_RETURN_IF_ERROR(entries.ForEach(kind, [&](const json::object& entry) {
      entries.Trim();
      const std::string name = JsonView(entry, "Name").Text();
      return Add(services, name) ? OutlineOf(entries, name).status() : absl::OkStatus();
    }));
  }
  KONSUL_RETURN_IF_ERROR(entries.ForEach(kIngressGateway, [&](const json::object& gateway) {
    return CheckIngress(entries, gateway, nullptr, false);
  }));
  return entries.ForEach(kServiceIntentions, [&](const json::object& intentions) {
    entries.Trim();
    return CheckIntentions(entries, intentions);
  });
}

}  // namespace

absl::Status CheckChains(Entries& after, absl::string_view kind, absl::string_view name) {
  if (kind == kProxyDefaults || kind == kJwtProvider) return CheckAll(after);
  if (kind == kServiceIntentions || absl::EndsWith(kind, "-gateway")) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* entry, after.Find(kind, name));
    if (entry == nullptr) return absl::OkStatus();
    return kind == kServiceIntentions ? CheckIntentions(after, *entry)
                                      : CheckGateway(after, kind, *entry);
  }
  // Routes report their problems as status conditions.
  if (!absl::StartsWith(kind, "service-")) return absl::OkStatus();
  // The service's own chain first, because its error is the most relevant.
  KONSUL_RETURN_IF_ERROR(OutlineOf(after, name).status());
  Names affected;
  Add(affected, std::string(name));
  if (kind != kServiceRouter) KONSUL_RETURN_IF_ERROR(AddReferrers(after, affected));
  for (const auto& [key, service] : affected) {
    after.Trim();
    if (service != name) KONSUL_RETURN_IF_ERROR(OutlineOf(after, service).status());
    KONSUL_ASSIGN_OR_RETURN(const json::object* intentions, after.Find(kServiceIntentions, key));
    if (intentions != nullptr) KONSUL_RETURN_IF_ERROR(CheckIntentions(after, *intentions));
  }
  return after.ForEach(kIngressGateway, [&](const json::object& gateway) {
    return CheckIngress(after, gateway, &affected, false);
  });
}

}  // namespace konsul::mesh

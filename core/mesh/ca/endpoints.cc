// /v1/connect/ca/* (docs/reference/api/ca.md).
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cmath>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/api/endpoint.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/mesh/ca/feature.h"
#include "core/mesh/ca/records.h"
#include "core/mesh/ca/runtime.h"
#include "core/mesh/ca/trust_domain.h"
#include "core/mesh/defaults/name.h"
#include "core/record/codec.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"
#include "core/state/meta.h"

namespace konsul::ca {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

constexpr size_t kRequestBytesMax = 16 << 10, kServiceBytesMax = 511, kDnsNamesMax = 100;
constexpr size_t kNameBytesMax = 253;

absl::StatusOr<Runtime*> RuntimeOf(const Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  return Runtime::Of(call.node);
}

Answer ListRoots(Call& call) {
  KONSUL_RETURN_IF_ERROR(RuntimeOf(call).status());
  const absl::string_view pem = call.request.Query("pem").value_or("false");
  if (!pem.empty() && pem != "true" && pem != "false" && pem != "1" && pem != "0") {
    return absl::InvalidArgumentError("The 'pem' query parameter must be a boolean value");
  }
  KONSUL_RETURN_IF_ERROR(EnsureInitialized(call.node));
  Set ca;
  KONSUL_RETURN_IF_ERROR(api::Read(
      call, [&](const state::ReadTxn& txn, state::WatchSet& watch) -> absl::StatusOr<Index> {
        watch.Prefix(Root::kTable, "");
        KONSUL_ASSIGN_OR_RETURN(ca, Load(txn));
        return state::LastChange(txn, Root::kTable);
      }));
  if (ca.active() == nullptr) return absl::UnavailableError("the mesh CA is not initialized");
  if (pem != "false" && pem != "0") {
    http::Response response;
    response.headers.Set("Content-Type", "application/pem-certificate-chain");
    for (const Root& root : ca.roots) {
      response.body += root.certificate;
      for (const std::string& each : root.intermediates) response.body += each;
    }
    return response;
  }
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("ActiveRootID", ca.active()->id);
    json.Add("TrustDomain", ca.active()->cluster + ".consul");
    json.Key("Roots");
    record::WriteJson(ca.roots, json);
    json.EndObject();
  });
}

void Write(const boost::json::value& value, JsonWriter& json) {
  if (value.is_object()) {
    json.BeginObject();
    for (const auto& member : value.get_object()) {
      json.Key(std::string(member.key()));
      Write(member.value(), json);
    }
    json.EndObject();
  } else if (value.is_array()) {
    json.BeginArray();
    for (const boost::json::value& each : value.get_array()) Write(each, json);
    json.EndArray();
  } else if (value.is_string()) {
    json.String(std::string(value.get_string()));
  } else if (value.is_int64() && value.get_int64() >= 0) {
    json.Number(value.get_int64());
  } else if (value.is_number() && std::isfinite(value.to_number<double>())) {
    json.Decimal(value.to_number<double>());
  } else if (value.is_bool()) {
    json.Bool(value.get_bool());
  } else {
    json.Null();
  }
}

// Has the secrets that the operator supplied, so it needs operator:write. Never has generated keys.
Answer GetConfiguration(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Runtime* runtime, RuntimeOf(call));
  KONSUL_RETURN_IF_ERROR(
      call.node.consensus.ReadBarrier(call.read.consistency, call.node.ReadDeadline()).status());
  KONSUL_ASSIGN_OR_RETURN(const Set ca, Load(*call.node.store.Read()));
  const State state = ca.state.provider.empty() ? runtime->Bootstrap() : ca.state;
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value config, record::ParseJson(state.config));
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Provider", state.provider);
    json.Key("Config");
    Write(config, json);
    json.Key("State");
    json.Null();
    json.Add("ForceWithoutCrossSigning", state.forced);
    json.Add("CreateIndex", state.create_index);
    json.Add("ModifyIndex", state.modify_index);
    json.EndObject();
  });
}

Answer SetConfiguration(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Runtime* const runtime, RuntimeOf(call));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  State settings;
  record::JsonReader reader(body);
  reader.Read("Provider", settings.provider);
  reader.Read("ForceWithoutCrossSigning", settings.forced);
  reader.Read("force_without_cross_signing", settings.forced);
  const boost::json::value* config = reader.Object("Config");
  KONSUL_RETURN_IF_ERROR(reader.status());
  settings.config = config == nullptr ? "{}" : boost::json::serialize(*config);
  KONSUL_RETURN_IF_ERROR(runtime->Configure(settings));
  return http::Response();
}

bool IsHostName(absl::string_view name) {
  absl::ConsumePrefix(&name, "*.");
  return !name.empty() && name.size() <= kNameBytesMax && absl::c_all_of(name, [](char c) {
    return absl::ascii_isalnum(c) || c == '-' || c == '.' || c == '_';
  });
}

Answer Sign(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Runtime* const runtime, RuntimeOf(call));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  std::string request, service, kind;
  std::vector<std::string> dns_names;
  record::JsonReader reader(body);
  reader.Known({"CSR", "Service", "Kind", "DNSNames"});
  reader.Read("CSR", request);
  reader.Read("Service", service);
  reader.Read("Kind", kind);
  reader.Read("DNSNames", dns_names);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (kind != (service.empty() ? "mesh-gateway" : "") || service == "*" ||
      service.size() > kServiceBytesMax) {
    return absl::InvalidArgumentError(
        "set either Service, to a service name of at most 511 bytes, or Kind, to \"mesh-gateway\"");
  }
  KONSUL_RETURN_IF_ERROR(
      call.caller.Require(service.empty() ? api::Resource::kMesh : api::Resource::kService, service,
                          api::Access::kWrite));
  if (request.empty() || request.size() > kRequestBytesMax) {
    return absl::InvalidArgumentError("CSR must be a PEM certificate request of at most 16 KiB");
  }
  if (dns_names.size() > kDnsNamesMax || !absl::c_all_of(dns_names, IsHostName)) {
    return absl::InvalidArgumentError("DNSNames must be at most 100 host names, without ports");
  }
  KONSUL_ASSIGN_OR_RETURN(
      const Runtime::Leaf leaf,
      runtime->Sign(call.caller, request,
                    service.empty() ? "" : mesh::Name(service, call.caller.name_space).Key(),
                    std::move(dns_names)));
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("SerialNumber", leaf.info.serial);
    json.Add("CertPEM", leaf.chain);
    json.Add(service.empty() ? "Kind" : "Service", service.empty() ? kind : service);
    json.Add(service.empty() ? "KindURI" : "ServiceURI", leaf.info.uris.front());
    json.Add("ValidAfter", record::FormatRfc3339(leaf.info.not_before));
    json.Add("ValidBefore", record::FormatRfc3339(leaf.info.not_after));
    json.Add("IssuedAt", record::FormatRfc3339(leaf.issued));
    json.Add("RootID", leaf.root.id);
    json.Add("SigningKeyID", leaf.root.signing_key_id);
    json.Add("CreateIndex", leaf.root.modify_index);
    json.Add("ModifyIndex", leaf.root.modify_index);
    json.EndObject();
  });
}

Answer ServeSecondary(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Runtime* const runtime, Runtime::Of(call.node));
  KONSUL_ASSIGN_OR_RETURN(const Report report, record::Decode<Report>(call.request.body));
  if (report.datacenter.empty() || report.datacenter.size() > kNameBytesMax) {
    return absl::InvalidArgumentError("not a datacenter's name");
  }
  KONSUL_ASSIGN_OR_RETURN(const Grant grant, runtime->Serve(report));
  return http::Response{.body = record::Encode(grant)};
}

}  // namespace

absl::Status CheckTenancy(const http::Request& request) {
  for (const auto& value :
       {request.Query("partition"), request.Query("peer"), request.Query("sameness-group"),
        request.headers.Get("X-Consul-Partition")}) {
    if (value && !value->empty() && *value != "default") {
      return absl::InvalidArgumentError(
          "the mesh CA supports only the default partition, and no peers");
    }
  }
  return absl::OkStatus();
}

http::Response ValueReply(const http::Request& request, const boost::json::value& value) {
  return api::JsonReply(request, [&](JsonWriter& json) { Write(value, json); });
}

api::Endpoint FollowEndpoint() {
  return {"POST", kFollowPath, "caFollow", "", api::kAnyone, &ServeSecondary};
}

api::Endpoints MakeEndpoints() {
  return {{"GET",
           "/v1/connect/ca/roots",
           "caRoots",
           "List the trusted roots of the service mesh.",
           api::kAnyone,
           &ListRoots,
           api::Reads::kBlocking,
           {"pem"},
           {{"CARoot", &record::Describe<Root>}}},
          {"GET", "/v1/connect/ca/configuration", "caGetConfiguration",
           "Read the mesh CA configuration.", api::kOperatorWrite, &GetConfiguration,
           api::Reads::kConsistency},
          {"PUT", "/v1/connect/ca/configuration", "caSetConfiguration",
           "Replace the mesh CA configuration, rotating the root if it changes.",
           api::kOperatorWrite, &SetConfiguration},
          {.method = "POST",
           .path = "/v1/connect/ca/sign",
           .name = "caSign",
           .about = "Sign a leaf certificate for a service.",
           .needs = api::kServiceWrite,
           .handler = &Sign,
           .tenancy = api::Tenancy::kNamed}};
}

}  // namespace konsul::ca

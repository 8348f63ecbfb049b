// Secrets and transport sockets. Certificates and roots travel by SDS, so that a rotation changes
// no listener or cluster and drains no connection.
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/mesh/ca/spiffe.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/envoy/parts.h"

namespace konsul::envoy {
namespace {

constexpr size_t kServerNameMax = 255;
// The certificate provider in the bootstrap file of a proxyless client.
constexpr const char* kGrpcProvider = "konsul";

Message Secret(const std::string& name) { return Message("name", name).Set("sds_config", Ads()); }

std::string Pem(JsonView from) {
  const std::string text = from.Text();
  return absl::EndsWith(text, "\n") ? text : text + "\n";
}

// The name of a secret for a key of mesh::Name.
std::string SecretName(absl::string_view kind, const std::string& key) {
  const mesh::Name name = mesh::Name::FromKey(key);
  return absl::StrCat(kind, name.in_default() ? "" : "@" + name.space, ":", name.name);
}

std::string RootsOf(JsonView peer) {
  std::string roots;
  for (const JsonView root : peer["RootPEMs"].List()) roots += Pem(root);
  return roots;
}

// The secret that verifies a service's callers. A change of its name drains their connections.
std::string CallerRoots(const Context& context, const std::string& service) {
  std::string name = "roots";
  for (const JsonView peer : proxycfg::CallingPeers(context.snapshot, service))
    absl::StrAppend(&name, "+", peer["Name"].Text());
  return name;
}

// Each set of roots vouches only for its own trust domain.
void AddPeerRoots(Context& context, const std::string& local) {
  const auto domain = [](const std::string& name, const std::string& roots) {
    return Message("name", name).Set("trust_bundle.inline_string", roots);
  };
  for (const auto& [service, intentions] : context.snapshot.intentions) {
    const std::string name = CallerRoots(context, service);
    if (context.out.secrets.contains(name)) continue;
    Message validator;
    validator.Add("trust_domains", domain(context.trust_domain, local));
    for (const JsonView peer : proxycfg::CallingPeers(context.snapshot, service)) {
      validator.Add("trust_domains", domain(peer["TrustDomain"].Text(), RootsOf(peer)));
    }
    context.Add(context.out.secrets,
                Message("name", name)
                    .Set("validation_context.custom_validator_config",
                         Extension("tls.cert_validator.spiffe",
                                   "transport_sockets.tls.v3.SPIFFECertValidatorConfig",
                                   std::move(validator))));
  }
  for (const JsonView peer : context.Entry("mesh", "peers").List()) {
    if (peer["RootPEMs"].IsEmpty()) continue;
    context.Add(context.out.secrets,
                Message("name", "roots:" + peer["Name"].Text())
                    .Set("validation_context.trusted_ca.inline_string", RootsOf(peer)));
  }
}

// Config entries use the IANA names, and Envoy uses OpenSSL's.
std::string CipherName(const std::string& name) {
  return absl::StrReplaceAll(name, {{"TLS_RSA_WITH_", ""},
                                    {"TLS_", ""},
                                    {"WITH_", ""},
                                    {"AES_", "AES"},
                                    {"CBC_", ""},
                                    {"POLY1305_SHA256", "POLY1305"},
                                    {"_", "-"}});
}

void SetParameters(JsonView from, Message& common) {
  common.SetText("tls_params.tls_minimum_protocol_version", from["TLSMinVersion"]);
  // As a client, Envoy would stop at TLS 1.2, and so could not reach a server that requires 1.3.
  const std::string highest = from["TLSMaxVersion"].Text("TLS_AUTO");
  common.Set("tls_params.tls_maximum_protocol_version",
             highest == "TLS_AUTO" ? "TLSv1_3" : highest);
  for (const JsonView cipher : from["CipherSuites"].List()) {
    common.Add("tls_params.cipher_suites", CipherName(cipher.Text()));
  }
}

void SetAlpn(const std::string& protocol, Message& common) {
  if (IsHttp2(protocol)) common.Add("alpn_protocols", "h2");
  if (IsHttp(protocol)) common.Add("alpn_protocols", "http/1.1");
}

Message Socket(const char* direction, Message common, Message tls = {}) {
  return Extension("transport_sockets.tls",
                   absl::StrCat("transport_sockets.tls.v3.", direction, "TlsContext"),
                   tls.Set("common_tls_context", std::move(common)));
}

}  // namespace

void AddSecrets(Context& context) {
  std::string roots;
  for (const JsonView root : JsonView(context.snapshot.roots.get())["Roots"].List()) {
    roots += Pem(root["RootCert"]);
  }
  context.Add(context.out.secrets,
              Message("name", "roots").Set("validation_context.trusted_ca.inline_string", roots));
  AddPeerRoots(context, roots);
  for (const auto& [service, json] : context.snapshot.leaves) {
    const JsonView leaf(json.get());
    context.Add(context.out.secrets,
                Message("name", SecretName("leaf", service))
                    .Set("tls_certificate.certificate_chain.inline_string", Pem(leaf["CertPEM"]))
                    .Set("tls_certificate.private_key.inline_string", Pem(leaf["PrivateKeyPEM"])));
  }
}

Message InboundTls(const Context& context, const std::string& service,
                   const std::string& protocol) {
  Message common("combined_validation_context.validation_context_sds_secret_config",
                 Secret(CallerRoots(context, service)));
  Message peers;
  if (!IsHttp(protocol)) {
    for (Message& peer : AdmittedPeers(context, service)) {
      peers.Add("match_typed_subject_alt_names",
                Message("san_type", "URI").Set("matcher", std::move(peer)));
    }
  }
  common.Set("combined_validation_context.default_validation_context", std::move(peers));
  common.Add("tls_certificate_sds_secret_configs", Secret(SecretName("leaf", service)));
  SetParameters(context.Entry("mesh", "mesh")["TLS"]["Incoming"], common);
  SetAlpn(protocol, common);
  return Socket("Downstream", std::move(common), Message("require_client_certificate", true));
}

Message OutboundTls(const Context& context, const Backend& backend) {
  Message peer("exact", ca::ServiceUri(backend.trust_domain.empty() ? context.trust_domain
                                                                    : backend.trust_domain,
                                       backend.datacenter, backend.service));
  peer.Set("ignore_case", true);  // as the catalog does
  Message common;
  if (context.kind == Context::Kind::kProxyless) {
    common.Set("tls_certificate_provider_instance.instance_name", kGrpcProvider)
        .Set("validation_context.ca_certificate_provider_instance.instance_name", kGrpcProvider)
        .Add("validation_context.match_subject_alt_names", std::move(peer));
    return Socket("Upstream", std::move(common));
  }
  common.Add("tls_certificate_sds_secret_configs", Secret(SecretName("leaf", context.identity)))
      .Set("combined_validation_context.validation_context_sds_secret_config",
           Secret(backend.peer ? "roots:" + backend.peer["Name"].Text() : "roots"))
      .Add("combined_validation_context.default_validation_context.match_typed_subject_alt_names",
           Message("san_type", "URI").Set("matcher", std::move(peer)));
  SetParameters(context.Entry("mesh", "mesh")["TLS"]["Outgoing"], common);
  // Only gateways need the name, and Envoy would reject all clusters for one that is too long.
  return Socket("Upstream", std::move(common),
                backend.sni.size() <= kServerNameMax ? Message("sni", backend.sni) : Message());
}

Message OriginatedTls(JsonView linked) {
  Message common("validation_context.trusted_ca.filename", linked["CAFile"].Text());
  SetParameters(JsonView(), common);
  if (!linked["CertFile"].Text().empty()) {
    common.Add("tls_certificates", Message("certificate_chain.filename", linked["CertFile"].Text())
                                       .Set("private_key.filename", linked["KeyFile"].Text()));
  }
  const std::string sni = linked["SNI"].Text();
  if (!sni.empty()) {
    for (const char* type : {"DNS", "URI", "IP_ADDRESS"}) {
      common.Add("validation_context.match_typed_subject_alt_names",
                 Message("san_type", type).Set("matcher.exact", sni));
    }
  }
  return Socket("Upstream", std::move(common), Message().SetText("sni", linked["SNI"]));
}

Message InlineTls(Context& context, const std::vector<JsonView>& blocks,
                  const std::string& protocol) {
  Message common, parameters;
  std::set<std::string> names;
  for (const JsonView block : blocks) {
    parameters.SetText("TLSMinVersion", block["MinVersion"])
        .SetText("TLSMaxVersion", block["MaxVersion"]);
    if (block["CipherSuites"]) parameters.json["CipherSuites"] = block["CipherSuites"].Value();
    for (const JsonView each : block["Certificates"].List()) {
      const bool in_files = each["Kind"].TextView() == "file-system-certificate";
      const std::string name = SecretName(in_files ? "file" : "inline", each["Name"].Text());
      if (!each["PrivateKey"] || !names.insert(name).second) continue;
      common.Add("tls_certificate_sds_secret_configs", Secret(name));
      const auto source = [&](JsonView from) {
        return in_files ? Message("filename", from.Text()) : Message("inline_string", Pem(from));
      };
      context.out.secrets[name] =
          Message("name", name)
              .Set("tls_certificate.certificate_chain", source(each["Certificate"]))
              .Set("tls_certificate.private_key", source(each["PrivateKey"]))
              .json;
    }
  }
  SetParameters(JsonView(boost::json::value(parameters.json)), common);
  SetAlpn(protocol, common);
  return Socket("Downstream", std::move(common));
}

std::optional<Message> IngressTls(const Context& context, const std::vector<JsonView>& blocks,
                                  const std::string& protocol) {
  std::string cluster, resource;
  boost::json::object merged;
  bool enabled = false;
  for (const JsonView block : blocks) {
    enabled |= block["Enabled"].Bool();
    if (cluster.empty()) cluster = block["SDS"]["ClusterName"].Text();
    if (resource.empty()) resource = block["SDS"]["CertResource"].Text();
    for (const char* key : {"TLSMinVersion", "TLSMaxVersion", "CipherSuites"}) {
      if (block[key]) merged.emplace(key, block[key].Value());
    }
  }
  if (!enabled && resource.empty()) return std::nullopt;
  Message secret = Secret(SecretName("leaf", context.identity)), common;
  if (!resource.empty()) {
    Message source = Message("api_type", "GRPC").Set("transport_api_version", "V3");
    source.Add("grpc_services", Message("envoy_grpc.cluster_name", cluster));
    secret = Message("name", resource)
                 .Set("sds_config.api_config_source", std::move(source))
                 .Set("sds_config.resource_api_version", "V3");
  }
  common.Add("tls_certificate_sds_secret_configs", std::move(secret));
  const boost::json::value parameters = std::move(merged);
  SetParameters(JsonView(&parameters), common);
  SetAlpn(protocol, common);
  return Socket("Downstream", std::move(common));
}

}  // namespace konsul::envoy

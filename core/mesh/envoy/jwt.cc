// JSON Web Tokens. One filter verifies them and records their claims, and RBAC rules test those, so
// a provider that is missing or broken allows nothing.
#include <optional>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "core/mesh/defaults/hosts.h"
#include "core/mesh/envoy/parts.h"

namespace konsul::envoy {
namespace {

constexpr const char* kSystemRoots = "/etc/ssl/certs/ca-certificates.crt";

std::string PayloadKey(const std::string& provider) {
  return "jwt_payload_" + absl::AsciiStrToLower(provider);
}

void AddKeyServer(Context& context, const std::string& name, JsonView remote) {
  const std::optional<central::Server> server = central::ServerOf(remote["URI"].Text());
  if (!server || context.out.clusters.contains(name)) return;
  AddLocalCluster(context, name, SocketAddress(server->host, server->port), "http");
  Message cluster(context.out.clusters[name]);
  const JsonView options = remote["JWKSCluster"], trusted = options["TLSCertificates"]["TrustedCA"];
  cluster.SetTime("connect_timeout", options["ConnectTimeout"]);
  if (options["DiscoveryType"].Text() == "LOGICAL_DNS") cluster.Set("type", "LOGICAL_DNS");
  if (server->tls) {
    Message roots, tls;
    roots.SetText("filename", trusted["Filename"])
        .SetText("environment_variable", trusted["EnvironmentVariable"])
        .SetText("inline_string", trusted["InlineString"])
        .SetText("inline_bytes", trusted["InlineBytes"]);
    if (roots.json.empty()) roots.Set("filename", kSystemRoots);
    const bool named = IsHostName(server->host);
    if (named) tls.Set("sni", server->host);
    tls.Set("common_tls_context.tls_params.tls_maximum_protocol_version", "TLSv1_3")
        .Set("common_tls_context.validation_context.trusted_ca", std::move(roots))
        .Add("common_tls_context.validation_context.match_typed_subject_alt_names",
             Message("san_type", named ? "DNS" : "IP_ADDRESS").Set("matcher.exact", server->host));
    cluster.Set("transport_socket",
                Extension("transport_sockets.tls", "transport_sockets.tls.v3.UpstreamTlsContext",
                          std::move(tls)));
  }
  context.out.clusters[name] = std::move(cluster.json);
}

Message RemoteKeys(Context& context, const std::string& cluster, JsonView remote) {
  AddKeyServer(context, cluster, remote);
  const Duration timeout = remote["RequestTimeoutMs"].Count() * 1ms;
  const JsonView retry = remote["RetryPolicy"], backoff = retry["RetryPolicyBackOff"];
  Message keys("http_uri.cluster", cluster);
  keys.SetText("http_uri.uri", remote["URI"])
      .Set("http_uri.timeout", timeout > 0s ? timeout : 5s)
      .SetCount("retry_policy.num_retries", retry["NumRetries"])
      .SetTime("retry_policy.retry_back_off.base_interval", backoff["BaseInterval"])
      .SetTime("retry_policy.retry_back_off.max_interval", backoff["MaxInterval"]);
  if (const JsonView time = remote["CacheDuration"])
    keys.Set("cache_duration", std::max<Duration>(time.Time(), 1s));
  if (remote["FetchAsynchronously"].Bool()) keys.Set("async_fetch.fast_listener", true);
  return keys;
}

Message Provider(Context& context, const std::string& name, JsonView entry) {
  const JsonView local = entry["JSONWebKeySet"]["Local"], forwarding = entry["Forwarding"];
  Message provider("payload_in_metadata", PayloadKey(name));
  provider.Set("clock_skew_seconds", 30)
      .SetCount("clock_skew_seconds", entry["ClockSkewSeconds"])
      .SetText("issuer", entry["Issuer"])
      .SetText("local_jwks.filename", local["Filename"])
      .SetText("forward_payload_header", forwarding["HeaderName"])
      .Set("pad_forward_payload_header", forwarding["PadForwardPayloadHeader"].Bool())
      .SetCount("jwt_cache_config.jwt_cache_size", entry["CacheConfig"]["Size"]);
  if (std::string keys; local["JWKS"] && absl::Base64Unescape(local["JWKS"].Text(), &keys))
    provider.Set("local_jwks.inline_string", keys);
  if (!local)
    provider.Set("remote_jwks",
                 RemoteKeys(context, "jwks_cluster_" + name, entry["JSONWebKeySet"]["Remote"]));
  for (const std::string& audience : entry["Audiences"].Texts())
    provider.Add("audiences", audience);
  for (const JsonView each : entry["Locations"].List()) {
    if (const JsonView header = each["Header"]) {
      provider.Add(
          "from_headers",
          Message("name", header["Name"].Text()).SetText("value_prefix", header["ValuePrefix"]));
      if (header["Forward"].Bool()) provider.Set("forward", true);
    }
    if (each["QueryParam"]) provider.Add("from_params", each["QueryParam"]["Name"].Text());
    if (each["Cookie"]) provider.Add("from_cookies", each["Cookie"]["Name"].Text());
  }
  return provider;
}

Message Claim(const std::string& provider, JsonView path, Message value) {
  Message matcher("filter", "envoy.filters.http.jwt_authn");
  matcher.Add("path", Message("key", PayloadKey(provider)));
  for (const std::string& key : path.Texts()) matcher.Add("path", Message("key", key));
  return {"metadata", matcher.Set("value", std::move(value))};
}

}  // namespace

Message JwtFilter(Context& context, JsonView providers) {
  const Message optional("allow_missing_or_failed", Message());
  Message config, rule("match.prefix", "/");
  // One by one, because `optional` alone tries only the first provider of an issuer.
  for (const auto& [name, entry] : providers.Members()) {
    Message provider = Provider(context, name, entry);
    // Envoy removes a valid token at once, but another provider or route may need it.
    const std::string issuer = entry["Issuer"].Text();
    const auto readers = absl::c_count_if(providers.Object(), [&](const auto& other) {
      return issuer.empty() || JsonView(other.value())["Issuer"].Text(issuer) == issuer;
    });
    if (readers > 1 || context.kind == Context::Kind::kApiGateway) provider.Set("forward", true);
    config.Put("providers", name, std::move(provider));
    Message tried;
    tried.Add("requires_any.requirements", Message("provider_name", name))
        .Add("requires_any.requirements", optional);
    providers.Object().size() == 1 ? rule.Set("requires", tried)
                                   : rule.Add("requires.requires_all.requirements", tried);
  }
  return Extension("filters.http.jwt_authn", "filters.http.jwt_authn.v3.JwtAuthentication",
                   config.Add("rules", std::move(rule)));
}

Message JwtPermission(const std::vector<JsonView>& providers) {
  Message any;
  for (const JsonView provider : providers) {
    const std::string name = provider["Name"].Text();
    Message all;
    all.Add("and_rules.rules", Claim(name, {}, {"present_match", true}));
    for (const JsonView claim : provider["VerifyClaims"].List()) {
      const Message equal("string_match.exact", claim["Value"].Text());
      all.Add("and_rules.rules",
              Message()
                  .Add("or_rules.rules", Claim(name, claim["Path"], equal))
                  .Add("or_rules.rules", Claim(name, claim["Path"], {"list_match.one_of", equal})));
    }
    any.Add("or_rules.rules", std::move(all));
  }
  return any;
}

}  // namespace konsul::envoy

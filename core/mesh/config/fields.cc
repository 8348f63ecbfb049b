#include "core/mesh/config/fields.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/filter/type.h"
#include "core/mesh/config/entry.h"
#include "core/portal/model/profile.h"

namespace konsul::mesh {
namespace {

using enum Field::Type;
using enum Field::Flag;

constexpr Field kNamespace = {"Namespace", kSpace, kLower}, kPartition = {"Partition", kTenant};
constexpr Field kPeer = {"Peer", kText, kLower}, kSamenessGroup = {"SamenessGroup", kForeign};
constexpr Field kTargetService = {"Service", kService}, kTargetSubset = {"ServiceSubset"};
constexpr Field kProtocol = Choice("Protocol", "tcp http http2 grpc", kLower);
constexpr Field kMethods =
    Choice("Methods", "GET HEAD POST PUT PATCH DELETE CONNECT OPTIONS TRACE", kList | kUpper);

constexpr Field kCommon[] = {
    {"Kind"},   {"Name", kService}, {"Meta", kProse, kMap},    kNamespace,
    kPartition, {"Hash", kIgnored}, {"CreateIndex", kIgnored}, {"ModifyIndex", kIgnored}};

// proxy-defaults and service-defaults.
constexpr Field kMeshGateway[] = {Choice("Mode", "none local remote")};
constexpr Field kTransparentProxy[] = {{"OutboundListenerPort", kPort}, {"DialedDirectly", kBool}};
constexpr Field kExposePath[] = {{"ListenerPort", kPort},
                                 {"Path", kPath},
                                 {"LocalPathPort", kPort},
                                 Choice("Protocol", "http http2", kLower),
                                 {"ParsedFromCheck", kIgnored}};
constexpr Field kExpose[] = {{"Checks", kBool}, Object("Paths", kExposePath, kList)};
constexpr Field kExtension[] = {
    {"Name"}, {"Required", kBool}, {"Arguments", kOpaque}, {"ConsulVersion"}, {"EnvoyVersion"}};
constexpr Field kAccessLogs[] = {
    {"Enabled", kBool}, {"DisableListenerLogs", kBool}, Choice("Type", "stdout stderr file"),
    {"Path"},           {"JSONFormat", kProse},         {"TextFormat", kProse}};
constexpr Field kFailoverPolicy[] = {Choice("Mode", "default sequential order-by-locality"),
                                     {"Regions", kText, kList}};
constexpr Field kLocality[] = {Choice("Mode", "none failover")};
constexpr Field kProxyMode = Choice("Mode", "direct transparent");
constexpr Field kMutualTlsMode = Choice("MutualTLSMode", "strict permissive");
constexpr Field kProxyDefaultsFields[] = {{"Config", kOpaque},
                                          kProxyMode,
                                          Object("TransparentProxy", kTransparentProxy, kAlways),
                                          kMutualTlsMode,
                                          Object("MeshGateway", kMeshGateway, kAlways),
                                          Object("Expose", kExpose, kAlways),
                                          Object("AccessLogs", kAccessLogs, kAlways),
                                          Object("EnvoyExtensions", kExtension, kList),
                                          Object("FailoverPolicy", kFailoverPolicy),
                                          Object("PrioritizeByLocality", kLocality)};

constexpr Field kPassiveHealth[] = {{"Interval", kNanoseconds},
                                    {"MaxFailures", kNumber},
                                    {"EnforcingConsecutive5xx", kNumber, kKeepZero},
                                    {"EnforcingConsecutiveGatewayFailure", kNumber, kKeepZero},
                                    {"Consecutive5xx", kNumber, kKeepZero},
                                    {"ConsecutiveGatewayFailure", kNumber, kKeepZero},
                                    {"MaxEjectionPercent", kNumber, kKeepZero},
                                    {"BaseEjectionTime", kNanoseconds, kKeepZero}};
constexpr Field kPassiveHealthCheck = Object("PassiveHealthCheck", kPassiveHealth);
constexpr Field kLimits[] = {{"MaxConnections", kNumber, kKeepZero},
                             {"MaxPendingRequests", kNumber, kKeepZero},
                             {"MaxConcurrentRequests", kNumber, kKeepZero},
                             kPassiveHealthCheck};
constexpr Field kUpstream[] = {{"Name", kService},
                               kNamespace,
                               kPartition,
                               kPeer,
                               {"EnvoyListenerJSON", kProse},
                               {"EnvoyClusterJSON", kProse},
                               kProtocol,
                               {"ConnectTimeoutMs", kNumber},
                               Object("Limits", kLimits),
                               kPassiveHealthCheck,
                               Object("MeshGateway", kMeshGateway, kAlways),
                               Choice("BalanceOutboundConnections", "exact_balance")};
constexpr Field kUpstreamConfig[] = {Object("Overrides", kUpstream, kList),
                                     Object("Defaults", kUpstream)};
constexpr Field kDestination[] = {{"Addresses", kText, kList}, {"Port", kPort}};
constexpr Field kRate = {"RequestsPerSecond", kNumber}, kBurst = {"RequestsMaxBurst", kNumber};
constexpr Field kRouteRate[] = {
    {"PathExact", kPath}, {"PathPrefix", kPath}, {"PathRegex", kRegex}, kRate, kBurst};
constexpr Field kInstanceRate[] = {kRate, kBurst, Object("Routes", kRouteRate, kList)};
constexpr Field kRateLimits[] = {Object("InstanceLevel", kInstanceRate, kOmitEmpty)};
constexpr Field kServiceDefaultsFields[] = {kProtocol,
                                            kProxyMode,
                                            Object("TransparentProxy", kTransparentProxy, kAlways),
                                            kMutualTlsMode,
                                            Object("MeshGateway", kMeshGateway, kAlways),
                                            Object("Expose", kExpose, kAlways),
                                            {"ExternalSNI"},
                                            Object("UpstreamConfig", kUpstreamConfig),
                                            Object("Destination", kDestination),
                                            {"MaxInboundConnections", kNumber},
                                            {"LocalConnectTimeoutMs", kNumber},
                                            {"LocalRequestTimeoutMs", kNumber},
                                            {"MaxRequestHeadersKB", kNumber},
                                            Choice("BalanceInboundConnections", "exact_balance"),
                                            Object("RateLimits", kRateLimits, kOmitEmpty),
                                            Object("EnvoyExtensions", kExtension, kList),
                                            // Clients of Consul 1.10.0 send it.
                                            {"Connect", kRefused, 0, "use UpstreamConfig"}};

// service-resolver.
constexpr Field kSubset[] = {{"Filter", kProse}, {"OnlyPassing", kBool}};
constexpr Field kTarget[] = {kTargetService, kTargetSubset,  {"Datacenter"}, kNamespace,
                             kPartition,     kSamenessGroup, kPeer};
constexpr Field kFailover[] = {kTargetService,
                               kTargetSubset,
                               kNamespace,
                               {"Datacenters", kText, kList},
                               Object("Targets", kTarget, kList),
                               Object("Policy", kFailoverPolicy),
                               kSamenessGroup};
constexpr Field kRingHash[] = {{"MinimumRingSize", kNumber}, {"MaximumRingSize", kNumber}};
constexpr Field kLeastRequest[] = {{"ChoiceCount", kNumber}};
constexpr Field kCookie[] = {{"Session", kBool}, {"TTL", kNanoseconds}, {"Path"}};
constexpr Field kHashPolicy[] = {Choice("Field", "header cookie query_parameter"),
                                 {"FieldValue"},
                                 Object("CookieConfig", kCookie),
                                 {"SourceIP", kBool},
                                 {"Terminal", kBool}};
constexpr Field kLoadBalancer[] = {
    Choice("Policy", "random round_robin least_request ring_hash maglev"),
    Object("RingHashConfig", kRingHash), Object("LeastRequestConfig", kLeastRequest),
    Object("HashPolicies", kHashPolicy, kList)};
constexpr Field kResolverFields[] = {{"DefaultSubset"},
                                     Object("Subsets", kSubset, kMap),
                                     Object("Redirect", kTarget),
                                     Object("Failover", kFailover, kMap),
                                     {"ConnectTimeout", kDuration},
                                     {"RequestTimeout", kTimeout},
                                     Object("PrioritizeByLocality", kLocality),
                                     Object("LoadBalancer", kLoadBalancer)};

// service-splitter and service-router.
constexpr Field kHeaderChanges[] = {
    {"Add", kText, kMap}, {"Set", kText, kMap}, {"Remove", kHeaderName, kList}};
constexpr Field kRequestHeaders = Object("RequestHeaders", kHeaderChanges);
constexpr Field kResponseHeaders = Object("ResponseHeaders", kHeaderChanges);
constexpr Field kSplit[] = {{"Weight", kWeight, kAlways},
                            kTargetService,
                            kTargetSubset,
                            kNamespace,
                            kPartition,
                            kRequestHeaders,
                            kResponseHeaders};
constexpr Field kSplitterFields[] = {Object("Splits", kSplit, kList)};

constexpr Field kRouteHeader[] = {{"Name"},   {"Present", kBool}, {"Exact"},        {"Prefix"},
                                  {"Suffix"}, {"Regex", kRegex},  {"Invert", kBool}};
constexpr Field kRouteQuery[] = {{"Name"}, {"Present", kBool}, {"Exact"}, {"Regex", kRegex}};
constexpr Field kRouteHttp[] = {{"PathExact", kPath},
                                {"PathPrefix", kPath},
                                {"PathRegex", kRegex},
                                {"CaseInsensitive", kBool},
                                Object("Header", kRouteHeader, kList),
                                Object("QueryParam", kRouteQuery, kList),
                                kMethods};
constexpr Field kRouteMatch[] = {Object("HTTP", kRouteHttp)};
constexpr Field kRetryOn =
    Choice("RetryOn",
           "5xx gateway-error reset connect-failure envoy-ratelimited retriable-4xx refused-stream "
           "cancelled deadline-exceeded internal resource-exhausted unavailable",
           kList);
constexpr Field kRouteDestination[] = {kTargetService,
                                       kTargetSubset,
                                       kNamespace,
                                       kPartition,
                                       {"PrefixRewrite"},
                                       {"RequestTimeout", kTimeout},
                                       {"IdleTimeout", kTimeout},
                                       {"NumRetries", kNumber},
                                       {"RetryOnConnectFailure", kBool},
                                       kRetryOn,
                                       {"RetryOnStatusCodes", kNumber, kList},
                                       kRequestHeaders,
                                       kResponseHeaders};
constexpr Field kRoute[] = {Object("Match", kRouteMatch), Object("Destination", kRouteDestination)};
constexpr Field kRouterFields[] = {Object("Routes", kRoute, kList)};

// service-intentions.
constexpr Field kAction = Choice("Action", "allow deny");
constexpr Field kClaim[] = {{"Path", kText, kList}, {"Value"}};
constexpr Field kJwtUse[] = {{"Name", kService}, Object("VerifyClaims", kClaim, kList)};
constexpr Field kJwtUses[] = {Object("Providers", kJwtUse, kList)};
constexpr Field kJwt = Object("JWT", kJwtUses, kOmitEmpty);
constexpr Field kPermissionHeader[] = {
    {"Name"},     {"Present", kBool}, {"Exact"},         {"Prefix"},           {"Suffix"},
    {"Contains"}, {"Regex", kRegex},  {"Invert", kBool}, {"IgnoreCase", kBool}};
constexpr Field kPermissionHttp[] = {{"PathExact", kPath},
                                     {"PathPrefix", kPath},
                                     {"PathRegex", kRegex},
                                     Object("Header", kPermissionHeader, kList),
                                     kMethods};
constexpr Field kPermission[] = {kAction, Object("HTTP", kPermissionHttp), kJwt};
constexpr Field kSource[] = {{"Name", kService},
                             kNamespace,
                             kPartition,
                             kPeer,
                             kSamenessGroup,
                             kAction,
                             Object("Permissions", kPermission, kList),
                             {"Precedence", kNumber, kAlways},
                             {"LegacyID"},
                             Choice("Type", "consul", kAlways),
                             {"Description", kProse},
                             {"LegacyMeta", kProse, kMap},
                             {"LegacyCreateTime"},
                             {"LegacyUpdateTime"}};
constexpr Field kIntentionsFields[] = {Object("Sources", kSource, kList), kJwt};

// mesh.
constexpr absl::string_view kTlsVersions = "TLS_AUTO TLSv1_0 TLSv1_1 TLSv1_2 TLSv1_3";
constexpr Field kTlsMin = Choice("TLSMinVersion", kTlsVersions);
constexpr Field kTlsMax = Choice("TLSMaxVersion", kTlsVersions);
constexpr Field kCipherSuites =
    Choice("CipherSuites",
           "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256 "
           "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256 "
           "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA "
           "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384 TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384 "
           "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA "
           "TLS_RSA_WITH_AES_128_GCM_SHA256 TLS_RSA_WITH_AES_128_CBC_SHA "
           "TLS_RSA_WITH_AES_256_GCM_SHA384 TLS_RSA_WITH_AES_256_CBC_SHA",
           kList);
constexpr Field kMeshTlsDirection[] = {kTlsMin, kTlsMax, kCipherSuites};
constexpr Field kMeshTls[] = {Object("Incoming", kMeshTlsDirection),
                              Object("Outgoing", kMeshTlsDirection)};
constexpr Field kNormalization[] = {
    {"InsecureDisablePathNormalization", kBool},
    {"MergeSlashes", kBool},
    Choice("PathWithEscapedSlashesAction",
           "IMPLEMENTATION_SPECIFIC_DEFAULT KEEP_UNCHANGED REJECT_REQUEST UNESCAPE_AND_REDIRECT "
           "UNESCAPE_AND_FORWARD"),
    Choice("HeadersWithUnderscoresAction", "ALLOW REJECT_REQUEST DROP_HEADER")};
constexpr Field kMeshHttpDirection[] = {Object("RequestNormalization", kNormalization)};
constexpr Field kMeshHttp[] = {{"SanitizeXForwardedClientCert", kBool, kAlways},
                               Object("Incoming", kMeshHttpDirection)};
constexpr Field kMeshTransparent[] = {{"MeshDestinationsOnly", kBool, kAlways}};
constexpr Field kMeshPeering[] = {{"PeerThroughMeshGateways", kBool}};
constexpr Field kMeshFields[] = {Object("TransparentProxy", kMeshTransparent, kAlways),
                                 {"AllowEnablingPermissiveMutualTLS", kBool},
                                 {"ValidateClusters", kBool},
                                 Object("TLS", kMeshTls),
                                 Object("HTTP", kMeshHttp),
                                 Object("Peering", kMeshPeering)};

// Gateways.
constexpr Field kSdsSource[] = {{"ClusterName"}, {"CertResource"}};
constexpr Field kSds = Object("SDS", kSdsSource);
constexpr Field kGatewayTls[] = {
    {"Enabled", kBool, kAlways}, kSds, kTlsMin, kTlsMax, kCipherSuites};
constexpr Field kServiceTls[] = {kSds};
constexpr Field kIngressLimits[] = {{"MaxConnections", kNumber, kAlways},
                                    {"MaxPendingRequests", kNumber, kAlways},
                                    {"MaxConcurrentRequests", kNumber, kAlways},
                                    kPassiveHealthCheck};
constexpr Field kIngressService[] = {{"Name", kService},
                                     {"Hosts", kText, kList},
                                     kNamespace,
                                     kPartition,
                                     Object("TLS", kServiceTls),
                                     kRequestHeaders,
                                     kResponseHeaders,
                                     {"MaxConnections", kNumber},
                                     {"MaxPendingRequests", kNumber},
                                     {"MaxConcurrentRequests", kNumber},
                                     kPassiveHealthCheck};
constexpr Field kTrustedHops = {"TrustedProxyHops", kNumber, kKeepZero};
constexpr Field kListener[] = {{"Port", kPort},
                               Choice("Protocol", kProtocol.note, kLower | kAlways),
                               Object("TLS", kGatewayTls),
                               Object("Services", kIngressService, kList),
                               kTrustedHops};
constexpr Field kIngressFields[] = {Object("TLS", kGatewayTls, kAlways),
                                    Object("Listeners", kListener, kList),
                                    Object("Defaults", kIngressLimits)};

constexpr Field kLinkedService[] = {
    {"Name", kService}, kNamespace,  kPartition, {"CAFile"},
    {"CertFile"},       {"KeyFile"}, {"SNI"},    {"DisableAutoHostRewrite", kBool}};
constexpr Field kTerminatingFields[] = {Object("Services", kLinkedService, kList)};

// exported-services.
constexpr Field kConsumer[] = {
    kPeer, {"PeerName", kRefused, 0, "use Peer"}, kPartition, kSamenessGroup};
constexpr Field kExported[] = {
    {"Name", kService}, {"Namespace", kText, kLower}, Object("Consumers", kConsumer, kList)};
constexpr Field kExportedFields[] = {Object("Services", kExported, kList)};

// jwt-provider.
constexpr Field kLocalKeys[] = {{"JWKS", kProse}, {"Filename"}};
constexpr Field kBackOff[] = {{"BaseInterval", kNanoseconds}, {"MaxInterval", kNanoseconds}};
constexpr Field kKeysRetry[] = {{"NumRetries", kNumber}, Object("RetryPolicyBackOff", kBackOff)};
constexpr Field kTrustedCa[] = {
    {"Filename"}, {"EnvironmentVariable"}, {"InlineString", kProse}, {"InlineBytes"}};
constexpr Field kKeysTls[] = {Object("TrustedCA", kTrustedCa),
                              {"CaCertificateProviderInstance", kRefused, 0, "use TrustedCA"}};
constexpr Field kKeysCluster[] = {Choice("DiscoveryType", "STRICT_DNS LOGICAL_DNS STATIC"),
                                  Object("TLSCertificates", kKeysTls),
                                  {"ConnectTimeout", kNanoseconds}};
constexpr Field kRemoteKeys[] = {{"URI"},
                                 {"RequestTimeoutMs", kNumber},
                                 {"CacheDuration", kNanoseconds},
                                 {"FetchAsynchronously", kBool},
                                 {"UseSNI", kBool},
                                 Object("RetryPolicy", kKeysRetry),
                                 Object("JWKSCluster", kKeysCluster)};
constexpr Field kKeySet[] = {Object("Local", kLocalKeys, kOmitEmpty),
                             Object("Remote", kRemoteKeys, kOmitEmpty)};
constexpr Field kNamed[] = {{"Name"}};
constexpr Field kTokenHeader[] = {{"Name", kHeaderName}, {"ValuePrefix"}, {"Forward", kBool}};
constexpr Field kLocation[] = {Object("Header", kTokenHeader), Object("QueryParam", kNamed),
                               Object("Cookie", kNamed)};
constexpr Field kForwarding[] = {{"HeaderName", kHeaderName}, {"PadForwardPayloadHeader", kBool}};
constexpr Field kTokenCache[] = {{"Size", kNumber}};
constexpr Field kProviderFields[] = {
    Object("JSONWebKeySet", kKeySet),  {"Issuer"},
    {"Audiences", kText, kList},       Object("Locations", kLocation, kList),
    Object("Forwarding", kForwarding), {"ClockSkewSeconds", kNumber},
    Object("CacheConfig", kTokenCache)};

// api-gateway, its certificates and its routes.
constexpr Field kStatus = {"Status", kIgnored};
constexpr Field kExtAuthz = {"ExtAuthz", kRefused, 0,
                             "use EnvoyExtensions in the gateway's service-defaults"};
constexpr Field kListenerOnly = {"TLS", kRefused, 0, "set TLS on the gateway's listener"};
constexpr Field kCertificateFields[] = {{"Certificate", kProse}, {"PrivateKey", kProse}};
constexpr Field kCertificateFiles[] = {{"Certificate"}, {"PrivateKey"}};
constexpr Field kCertificateUse[] = {Choice("Kind", "inline-certificate file-system-certificate"),
                                     {"Name", kService},
                                     {"SectionName", kRefused, 0, "certificates have no sections"},
                                     kNamespace,
                                     kPartition};
constexpr Field kApiTls[] = {
    Object("Certificates", kCertificateUse, kList),
    {"SDS", kRefused, 0, "use an inline-certificate or file-system-certificate"},
    Choice("MinVersion", kTlsVersions),
    Choice("MaxVersion", kTlsVersions),
    kCipherSuites};
constexpr Field kPolicy[] = {kJwt};
constexpr Field kApiListener[] = {{"Name"},
                                  {"Hostname", kText, kLower},
                                  {"Port", kPort},
                                  Choice("Protocol", "http tcp", kLower),
                                  Object("TLS", kApiTls, kOmitEmpty),
                                  Object("Override", kPolicy, kOmitEmpty),
                                  Object("Default", kPolicy, kOmitEmpty),
                                  {"MaxRequestHeadersKB", kNumber},
                                  kTrustedHops};
constexpr Field kApiGatewayFields[] = {Object("Listeners", kApiListener, kList),
                                       Object("Defaults", kLimits), kListenerOnly, kExtAuthz,
                                       kStatus};
constexpr Field kParent[] = {
    Choice("Kind", kApiGateway), {"Name", kService}, {"SectionName"}, kNamespace, kPartition};
constexpr Field kParents = Object("Parents", kParent, kList);
constexpr Field kTcpService[] = {
    {"Name", kService}, kNamespace, kPartition, kListenerOnly, Object("Limits", kLimits)};
constexpr Field kTcpRouteFields[] = {kParents, Object("Services", kTcpService, kList), kStatus};
constexpr Field kHeaderMatch[] = {Choice("Match", "exact prefix present regex suffix", kLower),
                                  {"Name"},
                                  {"Value"},
                                  {"Invert", kBool}};
constexpr Field kPathMatch[] = {
    Choice("Match", "exact prefix regex", kLower), {"Value"}, {"Segments", kBool}};
constexpr Field kQueryMatch[] = {
    Choice("Match", "exact present regex", kLower), {"Name"}, {"Value"}};
constexpr Field kMatch[] = {
    Object("Headers", kHeaderMatch, kList), Choice("Method", kMethods.note, kUpper),
    Object("Path", kPathMatch, kOmitEmpty), Object("Query", kQueryMatch, kList)};
constexpr Field kRewrite[] = {{"Path"}, {"WholePath", kBool}, {"Hostname"}};
constexpr Field kRespond[] = {
    {"Status", kNumber}, Choice("Scheme", "http https", kLower), {"Hostname"}, {"Port", kNumber}};
constexpr Field kRetryFilter[] = {{"NumRetries", kNumber},
                                  kRetryOn,
                                  {"RetryOnStatusCodes", kNumber, kList},
                                  {"RetryOnConnectFailure", kBool}};
constexpr Field kTimeoutFilter[] = {{"RequestTimeout", kNanoseconds},
                                    {"IdleTimeout", kNanoseconds}};
constexpr Field kHeaderFilters[] = {Object("Headers", kHeaderChanges, kList)};
constexpr Field kRequestFilters[] = {kHeaderFilters[0],
                                     Object("URLRewrite", kRewrite),
                                     Object("Respond", kRespond),
                                     Object("RetryFilter", kRetryFilter),
                                     Object("TimeoutFilter", kTimeoutFilter),
                                     kJwt,
                                     kExtAuthz,
                                     {"ExtProc", kRefused, 0, "proxies do not run this extension"}};
constexpr Field kFilters = Object("Filters", kRequestFilters, kOmitEmpty);
constexpr Field kResponseFilters = Object("ResponseFilters", kHeaderFilters, kOmitEmpty);
constexpr Field kHttpService[] = {
    {"Name", kService}, kNamespace,       kPartition,    {"Weight", kNumber},
    kFilters,           kResponseFilters, kListenerOnly, Object("Limits", kLimits)};
constexpr Field kRule[] = {Object("Matches", kMatch, kList), kFilters, kResponseFilters,
                           Object("Services", kHttpService, kList)};
constexpr Field kHttpRouteFields[] = {
    kParents, {"Hostnames", kText, kList | kLower}, Object("Rules", kRule, kList), kStatus};

// The portal's kinds.
constexpr Field kCatalogEntryFields[] = {
    {"Owner"},      {"System"},  {"Lifecycle"}, {"Type"},        {"Description", kProse},
    {"Repository"}, {"Runbook"}, {"APIDocs"},   {"Page", kProse}};
constexpr Field kScoreRule[] = {
    {"Name"}, {"When", kProse}, {"Expression", kProse}, {"Fix", kProse}};
constexpr Field kScorecardFields[] = {Object("Rules", kScoreRule, kList)};

constexpr KindFields kKinds[] = {
    {kMeshKind, kMeshFields, true},
    {kProxyDefaults, kProxyDefaultsFields, true},
    {kJwtProvider, kProviderFields, true, state::kLevelZones},
    {kServiceDefaults, kServiceDefaultsFields},
    {kServiceResolver, kResolverFields},
    {kServiceSplitter, kSplitterFields},
    {kServiceRouter, kRouterFields},
    {kServiceIntentions, kIntentionsFields},
    {kIngressGateway, kIngressFields},
    {kTerminatingGateway, kTerminatingFields},
    {kInlineCertificate, kCertificateFields, false, state::kLevelZones},
    {kFileCertificate, kCertificateFiles, false, state::kLevelShares},
    {kApiGateway, kApiGatewayFields, false, state::kLevelZones},
    {kHttpRoute, kHttpRouteFields, false, state::kLevelZones},
    {kTcpRoute, kTcpRouteFields, false, state::kLevelZones},
    {kExportedServices, kExportedFields, true, state::kLevelZones},
    {portal::kCatalogEntry, kCatalogEntryFields, false, state::kLevelZones},
    {portal::kScorecard, kScorecardFields, false, state::kLevelZones}};

void AddTypes(absl::Span<const Field> fields, std::vector<filter::Type::Member>& members) {
  using filter::Type;
  for (const Field& field : fields) {
    if (field.type >= kTenant) continue;
    Type type = Type::Text();
    if (field.type == kBool) type = Type::Bool();
    if (field.type == kWeight) type = Type::Float();
    if (field.type == kPort || field.type == kNumber || field.type == kNanoseconds) {
      type = Type::Signed(64);
    }
    if (field.type == kObject) {
      std::vector<Type::Member> inner;
      AddTypes(field.members, inner);
      type = Type::Object(std::move(inner));
    }
    if ((field.flags & kList) != 0) type = Type::List(type);
    if ((field.flags & kMap) != 0 || field.type == kOpaque) type = Type::Map(type);
    members.emplace_back(std::string(field.name), std::move(type));
  }
}

}  // namespace

absl::Span<const KindFields> Kinds() { return kKinds; }
absl::Span<const Field> CommonFields() { return kCommon; }

const KindFields* FindKind(absl::string_view kind) {
  for (const KindFields& each : kKinds) {
    if (each.kind == kind) return &each;
  }
  return nullptr;
}

filter::Type FilterType(absl::string_view kind) {
  std::vector<filter::Type::Member> members;
  AddTypes(kCommon, members);
  if (const KindFields* found = FindKind(kind)) AddTypes(found->fields, members);
  return filter::Type::Object(std::move(members));
}

}  // namespace konsul::mesh

#include "core/mesh/defaults/header_value.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "re2/re2.h"

namespace konsul::central {
namespace {

// What Envoy 1.40 accepts between the percent signs. It rejects all routes of a port for any other.
const LazyRE2 kVariable = {
    "ACCESS_LOG_TYPE|BYTES_(RECEIVED|RETRANSMITTED|SENT)|CONNECTION_(ID|TERMINATION_DETAILS)|"
    "CUSTOM_FLAGS|(|REQUEST_|REQUEST_TX_|RESPONSE_|RESPONSE_TX_|ROUNDTRIP_)DURATION|HOSTNAME|"
    "(FILTER_CHAIN|LISTENER|ROUTE|VIRTUAL_CLUSTER)_NAME|GRPC_STATUS_NUMBER|LOCAL_REPLY_BODY|"
    "PROTOCOL|(REQUEST_HEADERS|RESPONSE_HEADERS|RESPONSE_TRAILERS)_BYTES|"
    "RESPONSE_(CODE|FLAGS|FLAGS_LONG)|ROUTE_RESOLUTION_(COUNT|TIME_US)|"
    "(SPAN|STREAM|TRACE|UNIQUE)_ID|TLS_JA[34]_FINGERPRINT|"
    "(DOWN|UP)STREAM_((HEADER|DECOMPRESSED_HEADER|WIRE)_BYTES_(RECEIVED|SENT)|DETECTED_CLOSE_TYPE|"
    "(LOCAL|REMOTE)_(ADDRESS|PORT)|(LOCAL|PEER)_(DNS|IP|URI)_SAN|LOCAL_CLOSE_REASON|"
    "PEER_(CERT|ISSUER|SUBJECT)|TLS_(CIPHER|GROUP|SESSION_ID|VERSION)|TRANSPORT_FAILURE_REASON)|"
    "DOWNSTREAM_(CX_RTT|DIRECT_(LOCAL|REMOTE)_(ADDRESS|PORT)|(DIRECT_)?LOCAL_ADDRESS_ENDPOINT_ID|"
    "HANDSHAKE_DURATION|(LOCAL|PEER)_(EMAIL|OTHERNAME)_SAN|LOCAL_SUBJECT|"
    "PEER_((CHAIN_FINGERPRINTS|FINGERPRINT)_(1|256)|CHAIN_SERIALS|ISSUER_FINGERPRINT_256|"
    "(ISSUER_)?SERIAL))|"
    "UPSTREAM_(CLUSTER(_RAW)?|CONNECTION_(ID|IDS_ATTEMPTED|POOL_READY_DURATION)|HOST|PROTOCOL|"
    "(HOSTS_ATTEMPTED|HOST_NAME|HOST_NAMES_ATTEMPTED)(_WITHOUT_PORT)?|REMOTE_ADDRESS_ENDPOINT_ID|"
    "REQUEST_ATTEMPT_COUNT|SERVER_NAME)|"
    // These may have an argument.
    R"((DOWNSTREAM(_DIRECT)?|UPSTREAM)_(LOCAL|REMOTE)_ADDRESS_WITHOUT_PORT(\(.*\))?|)"
    R"(((DOWN|UP)STREAM_PEER_CERT_V_(START|END)|(START|EMIT)_TIME(_LOCAL)?)(\(.*\))?|)"
    R"(RESPONSE_CODE_DETAILS(\(.*\))?|GRPC_STATUS(\((CAMEL_STRING|SNAKE_STRING|NUMBER)\))?|)"
    R"(REQUESTED_SERVER_NAME(\((SNI_ONLY|(SNI|HOST)_FIRST)(:(HOST|ORIG|ORIG_OR_HOST))?\))?|)"
    R"((PATH(\([WN]Q(:(ORIG|PATH|ORIG_OR_PATH))?\))?|)"
    R"(QUERY_PARAMS(\((ORIG|DECODED)\))?)(:\d{1,9})?|)"
    // These need one.
    R"(COMMON_DURATION\(\w+:\w+(:[mun]s)?\)|)"
    R"((CLUSTER_METADATA|UPSTREAM_METADATA|PER_REQUEST_STATE)\(.+\)|)"
    R"(((DYNAMIC_METADATA|QUERY_PARAM)\(.+\)|)"
    R"((UPSTREAM_)?FILTER_STATE\([^:]+(:(PLAIN|TYPED|FIELD:.+))?\)|)"
    "(REQ|RESP|TRAILER|REQUEST_HEADER|RESPONSE_HEADER|RESPONSE_TRAILER|STREAM_INFO_REQ)"
    R"(\([^?]+(\?[^?]+)?\))(:\d{1,9})?)",
    RE2::Latin1};
// The variables that can read the proxy's environment or bootstrap.
const LazyRE2 kRevealing = {R"((ENVIRONMENT|CEL|TYPED_CEL|METADATA|COALESCE)\(.+\)(:\d{1,9})?)",
                            RE2::Latin1};
const LazyRE2 kLineBreak = {"%[-_0^#]*[1-9]*[EO]?n", RE2::Latin1};  // in the format of a time
const LazyRE2 kCandidate = {R"(%([A-Za-z]\w{2,}(?:\([^)]*\))?(?::\d+)?)%)", RE2::Latin1};
const LazyRE2 kUrlEscape = {"[[:xdigit:]]{2}[[:alnum:]]*", RE2::Latin1};
const LazyRE2 kLiteral = {"([^%]+|%%)", RE2::Latin1};

}  // namespace

HeaderValue ReadHeaderValue(absl::string_view text, Author author) {
  HeaderValue value;
  re2::StringPiece rest(text.data(), text.size());
  for (std::string part; !rest.empty();) {
    if (RE2::Consume(&rest, *kLiteral, &part)) {
      value.format += part;
      continue;
    }
    re2::StringPiece after = rest;
    const bool is_candidate = RE2::Consume(&after, *kCandidate, &part);
    const bool reveals = is_candidate && RE2::FullMatch(part, *kRevealing);
    const bool is_valid = reveals ? author == Author::kOwnerOfProxy
                                  : is_candidate && RE2::FullMatch(part, *kVariable) &&
                                        !RE2::PartialMatch(part, *kLineBreak);
    if (is_valid) {
      absl::StrAppend(&value.format, "%", part, "%");
      rest = after;
    } else if (is_candidate && !RE2::FullMatch(part, *kUrlEscape)) {
      absl::StrAppend(&value.format, "%%", absl::StrReplaceAll(part, {{"%", "%%"}}), "%%");
      rest = after;
      if (!value.problem.empty()) continue;
      value.problem = absl::StrCat(
          "%", part.substr(0, part.find('(')).substr(0, 64), "% is sent as text, because ",
          reveals ? "it could reveal the callers' tokens" : "Envoy has no variable of this form");
    } else {
      value.format += "%%";
      rest.remove_prefix(1);
    }
  }
  return value;
}

}  // namespace konsul::central

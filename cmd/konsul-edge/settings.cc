#include "cmd/konsul-edge/settings.h"

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/flags/read_file.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "core/edge/store/topic.h"
#include "core/env/cidr.h"

namespace konsul::edge {
namespace {

using flags::Kind;

// Keeps the first error.
struct FlagReader {
  bool Require(bool holds, absl::string_view flag, absl::string_view advice) {
    if (!holds) status.Update(absl::InvalidArgumentError(absl::StrCat("-", flag, ": ", advice)));
    return holds;
  }
  template <typename T>
  T Take(absl::string_view flag, absl::StatusOr<T> value) {
    return Require(value.ok(), flag, value.status().message()) ? *std::move(value) : T();
  }
  void Needs(absl::string_view flag, absl::string_view other) {
    Require(given.Get(flag).empty() || !given.Get(other).empty(), flag,
            absl::StrCat("needs -", other));
  }
  std::string File(const char* flag) {
    if (given.Get(flag).empty()) return "";
    const std::string text = Take(flag, flags::ReadFile(given.Get(flag), 1 << 20));
    const absl::string_view content =
        absl::StripAsciiWhitespace(absl::StripPrefix(text, "\xEF\xBB\xBF"));
    Require(!content.empty(), flag, "the file is empty");
    Require(!absl::StartsWith(content, "\xFF\xFE"), flag, "the file is UTF-16: save it as UTF-8");
    return std::string(content);
  }
  uint64_t Number(const char* flag, const char* fallback, uint64_t least, uint64_t most) {
    const auto number = flags::ParseNumber(given.Get(flag, fallback), least, most);
    Require(number.has_value(), flag, absl::StrCat("use ", least, " to ", most));
    return number.value_or(least);
  }
  std::optional<env::Endpoint> Address(const char* flag, const char* fallback = "") {
    const std::string text = given.Get(flag, fallback);
    if (text.empty()) return std::nullopt;
    return Take(flag, env::Endpoint::Parse(text.starts_with(':') ? "0.0.0.0" + text : text));
  }
  std::vector<std::string> Filters(const char* flag) {
    for (const std::string& each : List(flag))
      Require(IsFilter(each) && !each.starts_with("$share/"), flag,
              "use a topic filter such as sensors/#");
    return List(flag);
  }
  std::vector<std::string> List(const char* flag) const {
    return given.Has(flag) ? given.values.at(flag) : std::vector<std::string>();
  }

  flags::Parsed given;
  absl::Status status = {};
};

void AddVariables(FlagReader& in) {
  for (const flags::Flag& flag : Flags()) {
    const std::string name =
        "KONSUL_EDGE_" + absl::AsciiStrToUpper(absl::StrReplaceAll(flag.name, {{"-", "_"}}));
    const char* value = std::getenv(name.c_str());
    if (value == nullptr || in.given.Has(flag.name) || flag.name == "version") continue;
    std::vector<std::string> values = {value};
    if (flag.kind == Kind::kList) values = absl::StrSplit(value, ',', absl::SkipEmpty());
    if (flag.kind == Kind::kBool && in.Require(flags::ParseBool(value).has_value(), flag.name,
                                               "set " + name + " to true or false"))
      values = {flags::ParseBool(value) == true ? "true" : "false"};
    if (!values.empty()) in.given.values[flag.name] = values;
  }
}

void ReadBridge(FlagReader& in, Settings& out) {
  for (const flags::Flag& flag : Flags()) {
    if (flag.name.starts_with("bridge-")) in.Needs(flag.name, "bridge");
  }
  const std::string url = in.given.Get("bridge");
  if (url.empty()) return;
  in.Needs("bridge", "bridge-topic");
  in.Needs("bridge-password-file", "bridge-user");
  absl::string_view host = url;
  const bool secure = absl::ConsumePrefix(&host, "mqtts://");
  in.Require(
      (secure || absl::ConsumePrefix(&host, "mqtt://")) && host.find_first_of("/@") == host.npos,
      "bridge", "use mqtt://HOST[:PORT] or mqtts://HOST[:PORT]");
  const bool has_port = absl::StrContains(host, ':') && !absl::EndsWith(host, "]");
  mqtt::BridgeOptions& bridge = out.node.bridge;
  bridge = {in.Take("bridge", agent::ParseHostPort(absl::StrCat(host, has_port ? ""
                                                                      : secure ? ":8883"
                                                                               : ":1883"))),
            in.Filters("bridge-topic"),
            in.given.Get("bridge-client-id"),
            in.given.Get("bridge-user"),
            in.File("bridge-password-file"),
            in.given.Get("bridge-prefix")};
  bridge.qos = in.Number("bridge-qos", "2", 1, 2);
  bridge.in_flight = in.Number("bridge-inflight", "20", 1, 1024);
  in.Require(IsTopic(bridge.prefix + "x"), "bridge-prefix", "use no + or #");
  in.Require((bridge.client_id + bridge.user + bridge.password).size() <= UINT16_MAX, "bridge",
             "the login exceeds 64 KiB");
  const std::string ca = in.given.Get("bridge-ca-file");
  const tls::Client::Files files{ca, "", in.given.Get("bridge-cert-file"),
                                 in.given.Get("bridge-key-file"), ca.empty()};
  in.Require(secure || (ca + files.cert_file + files.key_file).empty(), "bridge",
             "certificates need mqtts://");
  if (secure) out.bridge_tls = files;
}

void ReadOtlp(FlagReader& in, Options& node) {
  in.Needs("otlp-url", "otlp-topic");
  in.Needs("otlp-topic", "otlp-url");
  in.Needs("otlp-header", "otlp-url");
  node.otlp = {.url = in.given.Get("otlp-url"), .timeout = 1min, .gzip = true};
  if (node.otlp.url.empty()) return;
  const agent::Url url = in.Take("otlp-url", agent::Url::Parse(node.otlp.url));
  in.Require(url.credentials.empty(), "otlp-url", "pass credentials with -otlp-header");
  if (url.target == "/")
    node.otlp.url = absl::StrCat(absl::StripSuffix(node.otlp.url, "/"), "/v1/metrics");
  node.otlp_filters = in.Filters("otlp-topic");
  for (const std::string& each : in.List("otlp-header")) {
    const size_t split = each.find('=');
    if (in.Require(split != each.npos && split > 0, "otlp-header", "use NAME=VALUE"))
      node.otlp.headers[each.substr(0, split)] = each.substr(split + 1);
  }
}

}  // namespace

const std::vector<flags::Flag>& Flags() {
  static const std::vector<flags::Flag> kFlags = {
      {"data-dir", Kind::kString, "DIR", "Where the node keeps its data. Required."},
      {"token-file", Kind::kString, "FILE",
       "The enrollment token. Needed only at the first start."},
      {"server", Kind::kList, "URL", "A server, instead of those in the token."},
      {"ca-file", Kind::kString, "FILE", "The servers' CAs, instead of those in the token."},
      {"dev", Kind::kBool, "", "Run without a cluster, and without MQTT logins."},
      {"http-addr", Kind::kString, "ADDR",
       "The HTTP API, which has no authentication. Default 127.0.0.1:8500."},
      {"dns-addr", Kind::kString, "ADDR", "DNS. Default 127.0.0.1:8600."},
      {"advertise", Kind::kString, "IP", "The address of local services. Default 127.0.0.1."},
      {"mqtt-addr", Kind::kString, "ADDR", "MQTT. Default 127.0.0.1:1883."},
      {"mqtt-tls-addr", Kind::kString, "ADDR", "MQTT over TLS."},
      {"update-addr", Kind::kString, "ADDR", "Firmware updates (hawkBit's device API)."},
      {"cert-file", Kind::kString, "FILE", "The certificate for -mqtt-tls-addr and -update-addr."},
      {"key-file", Kind::kString, "FILE", "Its key."},
      {"device-ca-file", Kind::kString, "FILE", "The CA of device certificates."},
      {"allow-anonymous", Kind::kBool, "", "Accept MQTT clients without a user name."},
      {"queue-mb", Kind::kString, "N", "Memory for queued messages. Default 64."},
      {"bridge", Kind::kString, "URL",
       "The upstream broker: mqtt://HOST[:PORT] or mqtts://HOST[:PORT]."},
      {"bridge-topic", Kind::kList, "FILTER", "Topics to forward."},
      {"bridge-prefix", Kind::kString, "TEXT", "Precedes each topic upstream."},
      {"bridge-qos", Kind::kString, "N", "The highest QoS upstream: 1 or 2 (default)."},
      {"bridge-inflight", Kind::kString, "N", "Unacknowledged messages upstream. Default 20."},
      {"bridge-client-id", Kind::kString, "ID", "Default konsul-edge-NODE-RANDOM."},
      {"bridge-user", Kind::kString, "NAME", "The user name upstream."},
      {"bridge-password-file", Kind::kString, "FILE", "Its password."},
      {"bridge-ca-file", Kind::kString, "FILE",
       "The upstream broker's CA. Default: this machine's CAs."},
      {"bridge-cert-file", Kind::kString, "FILE", "A client certificate for the upstream broker."},
      {"bridge-key-file", Kind::kString, "FILE", "Its key."},
      {"otlp-url", Kind::kString, "URL", "An OTLP/HTTP receiver for metrics."},
      {"otlp-topic", Kind::kList, "FILTER", "Topics whose numbers are exported."},
      {"otlp-header", Kind::kList, "NAME=VALUE", "A header for the receiver."},
      {"log-level", Kind::kString, "LEVEL", "debug, info (default), warn or error."},
      {"log-json", Kind::kBool, "", "Log in JSON."},
      {"version", Kind::kBool, "", "Print the version."},
  };
  return kFlags;
}

absl::StatusOr<Settings> ReadSettings(flags::Parsed given) {
  if (!given.positional.empty())
    return absl::InvalidArgumentError("unexpected argument; konsul-edge takes only flags");
  FlagReader in{std::move(given)};
  AddVariables(in);
  const auto level = ParseLogLevel(in.given.Get("log-level", "info"));
  Settings out{in.given.Get("data-dir"),
               {level.value_or(LogLevel::kInfo), in.given.GetBool("log-json")}};
  in.Require(!out.data_dir.empty(), "data-dir", "name a directory");
  in.Require(level.has_value(), "log-level", "use debug, info, warn or error");
  Options& node = out.node;
  node.standalone = in.given.GetBool("dev");
  for (const char* flag : {"token-file", "server", "ca-file", "update-addr", "device-ca-file"})
    in.Require(!node.standalone || in.given.Get(flag).empty(), flag,
               "needs a cluster, so omit -dev");
  if (const std::string token = in.File("token-file"); !token.empty())
    node.token = in.Take("token-file", EnrollmentToken::Parse(token));
  node.servers = in.List("server");
  for (const std::string& each : node.servers)
    in.Require(in.Take("server", agent::Url::Parse(each)).target == "/", "server",
               "use a URL without a path");
  node.ca_pem = in.File("ca-file");
  node.address =
      in.Take("advertise", env::Endpoint::Parse(in.given.Get("advertise", node.address), 1)).host;
  in.Require(env::AddressBytes(node.address).has_value(), "advertise", "use an IP address");
  node.http = in.Address("http-addr", "127.0.0.1:8500");
  node.dns = in.Address("dns-addr", "127.0.0.1:8600");
  node.mqtt = in.Address("mqtt-addr", "127.0.0.1:1883");
  node.mqtt_tls = in.Address("mqtt-tls-addr");
  node.updates = in.Address("update-addr");
  node.allow_anonymous = in.given.GetBool("allow-anonymous");
  node.broker.queue_bytes = in.Number("queue-mb", "64", 4, sizeof(size_t) == 4 ? 1024 : 65'536)
                            << 20;
  in.Needs("mqtt-tls-addr", "cert-file");
  in.Needs("cert-file", "key-file");
  in.Needs("key-file", "cert-file");
  in.Needs("device-ca-file", "mqtt-tls-addr");
  if (!node.updates) in.Needs("cert-file", "mqtt-tls-addr");
  out.server_tls = {in.given.Get("device-ca-file"), "", in.given.Get("cert-file"),
                    in.given.Get("key-file")};
  ReadBridge(in, out);
  ReadOtlp(in, node);
  KONSUL_RETURN_IF_ERROR(in.status);
  return out;
}

}  // namespace konsul::edge

// What programs register with their agent: services, and checks that say whether they are well
// (https://developer.hashicorp.com/consul/api-docs/agent/service, .../agent/check).
#ifndef KONSUL_CORE_AGENT_DEFINITION_H_
#define KONSUL_CORE_AGENT_DEFINITION_H_

#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/agent/protocols/connection.h"
#include "core/base/time.h"
#include "core/catalog/service.h"
#include "core/env/network.h"
#include "core/record/field.h"

namespace konsul::agent {

struct HeaderLine {
  std::string name, value;

  static constexpr auto Fields() {
    return record::List(record::Field("Name", &HeaderLine::name, 0),
                        record::Field("Value", &HeaderLine::value, 1));
  }
  friend bool operator==(const HeaderLine&, const HeaderLine&) = default;
};

// How it is found out whether something is well. The names are Consul's.
enum class CheckKind : uint8_t {
  kNone,  // it stays as it begins
  kTtl,   // its program says so
  kHttp,
  kTcp,
  kUdp,
  kGrpc,
  kH2Ping,
  kScript,
  kAlias,   // by what the checks of something else say
  kNative,  // a database or broker
};

struct CheckDefinition;

// A database or broker, checked by its protocol or by its HTTP health endpoint.
struct NativeSystem {
  absl::string_view member, type;  // in definitions, and in responses
  std::string CheckDefinition::* address;
  uint16_t port;  // the default
  std::optional<protocols::System> protocol;
  absl::string_view path = {}, healthy_body = {};  // without a protocol
};

struct CheckDefinition {
  std::string id, name, notes;
  std::string service_id;  // empty: it is one of the node
  std::string status;      // how it begins; empty: critical
  // What there is of these says of which kind it is.
  Duration ttl{};  // its program says how it is, at least so often
  std::string http, tcp, udp;
  std::string grpc;               // "127.0.0.1:50051/service", or without a service
  std::string h2ping;             // an address that is pinged by HTTP/2
  std::vector<std::string> args;  // of a script, the program first
  std::string container;          // in which Docker runs `args`; empty: they run on this machine
  std::string alias_node, alias_service;  // without a node: one of this agent

  std::string method, body;  // with `http`
  std::vector<HeaderLine> header;
  bool disable_redirects = false;
  // By TLS; of `http` the URL says so, and `h2ping` uses it unless it is told not to.
  bool grpc_by_tls = false, tcp_by_tls = false, h2ping_plain = false;
  bool tls_skip_verify = false;  // whatever certificate will do
  std::string tls_server_name;   // that the certificate has to be for; empty: the host's
  Duration interval{}, timeout{};
  uint64_t output_max = 0;      // bytes that are kept of what is found; 0: kOutputMax
  Duration deregister_after{};  // its service goes when it is critical for so long; 0: never
  uint64_t success_before_passing = 0;
  uint64_t failures_before_warning = 0, failures_before_critical = 0;
  bool configured = false;           // by a file of the agent's configuration, not by a client
  std::string token;                 // for anti-entropy; empty: that of its service
  std::string alias_namespace = {};  // of `alias_service`; empty: that of this check

  // Addresses for native checks, and their options.
  std::string postgresql = {}, mysql = {}, mariadb = {}, redis = {}, mongodb = {}, kafka = {};
  std::string elasticsearch = {}, rabbitmq = {}, nats = {};
  std::string username = {}, password_file = {}, database = {}, sasl_mechanism = {};
  bool use_tls = false;
  Duration max_lag{};
  std::string expect_status = {}, expect_body = {};  // with `http`
  std::vector<std::string> passing_tags = {}, warning_tags = {}, critical_tags = {};

  static constexpr auto Fields() {
    using Def = CheckDefinition;
    using record::Field;
    using record::Unused;
    return record::List(
        Field("ID", &Def::id, 0).About("Defaults to the name."), Field("Name", &Def::name, 1),
        Field("Notes", &Def::notes, 2), Field("ServiceID", &Def::service_id, 3),
        Field("Status", &Def::status, 4).About("Initial status: passing, warning or critical."),
        Field("TTL", &Def::ttl, 5)
            .About("Like other durations also accepts a string such as \"30s\"."),
        Field("HTTP", &Def::http, 6), Field("Method", &Def::method, 7),
        Field("Body", &Def::body, 8), record::Hidden(&Def::header, 9), Unused{"Header"},
        Field("TCP", &Def::tcp, 10), Field("Interval", &Def::interval, 11),
        Field("Timeout", &Def::timeout, 12),
        Field("DeregisterCriticalServiceAfter", &Def::deregister_after, 13),
        Field("SuccessBeforePassing", &Def::success_before_passing, 14),
        Field("FailuresBeforeWarning", &Def::failures_before_warning, 15),
        Field("FailuresBeforeCritical", &Def::failures_before_critical, 16),
        Field("UDP", &Def::udp, 17),
        Field("Args", &Def::args, 18).About("The program and its arguments."),
        Field("AliasNode", &Def::alias_node, 19), Field("AliasService", &Def::alias_service, 20),
        Field("DisableRedirects", &Def::disable_redirects, 21),
        Field("OutputMaxSize", &Def::output_max, 22), record::Hidden(&Def::configured, 23),
        Field("GRPC", &Def::grpc, 24).About("An address with an optional /SERVICE suffix."),
        Field("GRPCUseTLS", &Def::grpc_by_tls, 25), Field("TCPUseTLS", &Def::tcp_by_tls, 26),
        Field("H2PING", &Def::h2ping, 27), record::Hidden(&Def::h2ping_plain, 28),
        record::Unused{"H2PingUseTLS"}, Field("TLSSkipVerify", &Def::tls_skip_verify, 29),
        Field("TLSServerName", &Def::tls_server_name, 30)
            .About("Name to verify the certificate against. Defaults to the host."),
        Field("DockerContainerID", &Def::container, 31).About("The container in which Args run."),
        Unused{"Shell"}, Unused{"CheckID"}, Unused{"ScriptArgs"}, Unused{"Token"},
        record::Hidden(&Def::token, 32),
        Field("AliasNamespace", &Def::alias_namespace, 33)
            .About("The namespace of AliasService. Defaults to that of the check."),
        Field("PostgreSQL", &Def::postgresql, 34)
            .About("Like the other databases and brokers, HOST or HOST:PORT."),
        Field("MySQL", &Def::mysql, 35), Field("MariaDB", &Def::mariadb, 36),
        Field("Redis", &Def::redis, 37), Field("MongoDB", &Def::mongodb, 38),
        Field("Kafka", &Def::kafka, 39), Field("Elasticsearch", &Def::elasticsearch, 40),
        Field("RabbitMQ", &Def::rabbitmq, 41), Field("NATS", &Def::nats, 42),
        Field("Username", &Def::username, 43),
        Field("PasswordFile", &Def::password_file, 44)
            .About("A file that the agent's check_password_files allows."),
        Field("Database", &Def::database, 45), Field("SASLMechanism", &Def::sasl_mechanism, 46),
        Field("UseTLS", &Def::use_tls, 47),
        Field("MaxLag", &Def::max_lag, 48).About("A replica with more lag is critical."),
        Field("ExpectStatus", &Def::expect_status, 49)
            .About("The HTTP status codes that pass, such as \"200-299,404\"."),
        Field("ExpectBody", &Def::expect_body, 50)
            .About("A regular expression that the first 64 KiB of the body must match."),
        Field("PassingTags", &Def::passing_tags, 51)
            .About("Tags that the service has only while this check passes."),
        Field("WarningTags", &Def::warning_tags, 52),
        Field("CriticalTags", &Def::critical_tags, 53), Unused{"Namespace"}, Unused{"Partition"});
  }
  friend bool operator==(const CheckDefinition&, const CheckDefinition&) = default;

  CheckKind Kind() const;
  // Consul's word for it: "ttl", "http".
  absl::string_view Type() const;
  // From one look to the next; 0: nobody looks.
  Duration Period() const;
  // Null unless it is a native check.
  const NativeSystem* System() const;
  // Only of a native check. InvalidArgument if its address is malformed.
  absl::StatusOr<env::Endpoint> NativeEndpoint() const;
};

// What belongs together and is kept together: a service with its checks, or, with a service that
// has no id, all checks of the node itself.
struct Registration {
  catalog::Service service;
  std::vector<CheckDefinition> checks;
  // Grows with each registration: of two that have one check, it belongs to the later one.
  uint64_t sequence = 0;
  bool configured = false;  // the service, by a file of the agent's configuration
  std::string token = {};   // for anti-entropy; empty: the agent's default
  bool is_sidecar = false;  // from a `sidecar_service` block, so it is removed with its parent
  // That block with its defaults, as JSON (proxy.h). Not stored: the agent registers it separately.
  std::string sidecar = {};

  static constexpr absl::string_view kNoun = "registration";
  static constexpr auto Fields() {
    return record::List(
        record::Embedded("", &Registration::service, 0),
        record::Field("", &Registration::checks, 1), record::Field("", &Registration::sequence, 2),
        record::Field("", &Registration::configured, 3), record::Field("", &Registration::token, 4),
        record::Field("", &Registration::is_sidecar, 5));
  }
  friend bool operator==(const Registration&, const Registration&) = default;
};

// What the files of an agent's configuration define.
struct Definitions {
  std::vector<Registration> services;
  std::vector<CheckDefinition> checks;       // also of services
  std::string name_space = {};               // empty: the default one
  std::vector<Definitions> namespaces = {};  // in the default one: the others, each once
  friend bool operator==(const Definitions&, const Definitions&) = default;
};

// Bodies of PUT /v1/agent/service/register and /v1/agent/check/register, and definitions in files,
// which write "service_id" for "ServiceID"; what they leave open is filled in. `node` is this
// agent's. InvalidArgument, in Consul's words, when they make no sense. With `warnings`, an invalid
// `proxy` or `connect` block is left out and reported there.
absl::StatusOr<Registration> ReadService(absl::string_view body, absl::string_view node,
                                         bool of_file = false,
                                         std::vector<std::string>* warnings = nullptr);
// The same, into a registration that has its node.
absl::Status ReadServiceInto(const boost::json::value& written, bool of_file,
                             std::vector<std::string>* warnings, Registration& registration);
// A check `of_file` needs only one of ID and name.
absl::StatusOr<CheckDefinition> ReadCheck(absl::string_view body, bool of_file = false);

// A definition with the spellings of files undone: keys without underscores, repeated blocks
// merged, and no empty strings.
boost::json::value PlainDefinition(const boost::json::value& definition);
// One object for a list of them, which HCL makes of a repeated block. Other values are unchanged.
boost::json::value MergeBlocks(const boost::json::value& value);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_DEFINITION_H_

#include "cmd/edge/node.h"

#include "absl/strings/str_join.h"
#include "cmd/edge/hawkbit.h"
#include "cmd/edge/local_api.h"
#include "cmd/edge/otlp.h"
#include "cmd/node/fetch.h"
#include "core/agent/agent.h"
#include "core/agent/server_catalog.h"
#include "core/api/execute.h"
#include "core/api/runtimes.h"
#include "core/base/status.h"
#include "core/catalog/secondary_index.h"
#include "core/env/tls_listener.h"
#include "core/fiber/mutex.h"
#include "core/kv/entry.h"
#include "core/record/codec.h"
#include "core/server/no_server.h"
#include "net/dns/server.h"
#include "net/http/server.h"

namespace konsul::edge {
namespace {

constexpr char kTokenRow[] = "I", kKeyRow[] = "K";

// The token in effect. The data belongs to the node that the first one names.
absl::StatusOr<EnrollmentToken> Identify(const env::Env& env, const Options& options,
                                         journal::Journal& journal) {
  const EnrollmentToken alone{
      .node = "dev", .name_space = "default", .datacenter = "dc1", .servers = {""}};
  std::optional<EnrollmentToken> token = options.standalone ? alone : options.token;
  if (const journal::Value row = journal.Get(kTokenRow)) {
    KONSUL_ASSIGN_OR_RETURN(const auto stored, EnrollmentToken::Parse(*row));
    if (stored.secret.empty() != options.standalone ||
        (token && (token->node != stored.node || token->name_space != stored.name_space)))
      return absl::FailedPreconditionError(
          absl::StrCat(env.disk.root(), " holds the data of ",
                       stored.secret.empty()
                           ? "a -dev node"
                           : "the edge node " + stored.node + " in namespace " + stored.name_space,
                       ": use another -data-dir"));
    if (!token) token = stored;
  }
  if (!token)
    return absl::FailedPreconditionError(
        "the first start needs -token-file (from `konsulctl edge token NAME`), or -dev");
  if (journal.Get(kKeyRow) == nullptr) journal.Put(kKeyRow, api::IdSource(env).NewUuid());
  journal.Put(kTokenRow, token->ToString());
  if (!options.servers.empty()) token->servers = options.servers;
  if (!options.ca_pem.empty()) token->ca_pem = options.ca_pem;
  return *token;
}

class EdgeNode {
 public:
  EdgeNode(const env::Env& env, const Options& options, journal::Journal& journal,
           EnrollmentToken token)
      : env_(env), options_(options), journal_(journal), token_(std::move(token)) {}

  absl::Status Run() {
    KONSUL_RETURN_IF_ERROR(Load());
    absl::Status failure;
    bool done = false;
    fiber::Condition ended(env_.scheduler);
    fiber::Group fibers(env_.scheduler);
    fibers.Spawn("journal", [&] {
      failure = journal_.Run();
      ended.NotifyAll();
    });
    fibers.Spawn("tables", [&] { tables_.Run(); });
    const catalog::Register self{
        .node = {.name = name_, .address = options_.address, .datacenter = token_.datacenter}};
    const absl::Status registered = api::ExecuteAsServer(node_, self).status();
    KONSUL_RETURN_IF_ERROR(failure);
    // It takes effect once a slow disk has synced it.
    if (!absl::IsDeadlineExceeded(registered)) KONSUL_RETURN_IF_ERROR(registered);
    KONSUL_RETURN_IF_ERROR(agent_.Load(nullptr));
    StartConsumers(fibers);
    KONSUL_RETURN_IF_ERROR(OpenPorts(fibers));
    runtimes_.Start(fibers);
    fibers.Spawn("agent", [&] { agent_.Run(); });
    fibers.Spawn("broker", [&] { broker_.Run(); });
    if (!options_.standalone) fibers.Spawn("uplink", [&] { uplink_.Run(); });
    if (options_.updates) fibers.Spawn("firmware", [&] { firmware_.Run(); });
    if (options_.serve) {
      fibers.Spawn("serve", [&] {
        options_.serve();
        done = true;
        ended.NotifyAll();
      });
    }
    if (!ended.Await([&] { return done || !failure.ok(); }).ok()) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(failure);
    http_.Stop(env_.After(1s)).IgnoreError();
    agent_.SaveTtls();
    journal_.Await(journal_.position(), env_.After(5s)).IgnoreError();
    return absl::OkStatus();
  }

 private:
  absl::Status Load() {
    devices_.broker = &broker_;
    KONSUL_RETURN_IF_ERROR(replica_.Load());
    KONSUL_RETURN_IF_ERROR(devices_.Load());
    KONSUL_RETURN_IF_ERROR(broker_.Load());
    options_.on_time({std::max(token_.issued, replica_.confirmed()).count()});
    replica_.on_write = devices_.on_news = [this] { uplink_.Wake(); };
    tables_.on_change = [this](state::Table table, absl::string_view key,
                               const journal::Value& row) {
      if (table != state::Table::kKv) return;
      const auto entry =
          row == nullptr ? kv::EntryView() : record::Decode<kv::EntryView>(*row).value();
      broker_.Announce(absl::StrCat(kKvTopics, key), entry.value);
    };
    node_.agent = &agent_;
    runtimes_.Add<catalog::SecondaryIndex>(watches_);  // not Views, which need a change log
    return absl::OkStatus();
  }

  void StartConsumers(fiber::Group& fibers) {
    const auto start = [&](const char* name, const std::vector<std::string>& filters, uint8_t qos,
                           auto consume) {
      if (filters.empty() && broker_.sessions().Find(name) == nullptr) return;
      mqtt::Session& session = broker_.OpenInternal(name, filters, qos);
      if (!filters.empty()) return fibers.Spawn(name, [consume, &session] { consume(session); });
      if (session.bytes == 0) broker_.End(session, mqtt::kAdministrative);
    };
    // A new data directory must not inherit the packet IDs of an upstream session.
    if (bridge_.client_id.empty())
      bridge_.client_id = absl::StrCat("konsul-edge-", token_.node, "-",
                                       HashOfSecret(*journal_.Get(kKeyRow)).substr(0, 8));
    start(kBridgeSession, bridge_.filters, bridge_.qos, [this](mqtt::Session& session) {
      mqtt::Connection::RunBridge(
          broker_, session,
          options_.bridge_network != nullptr ? *options_.bridge_network : env_.network, bridge_,
          bridge_error_);
    });
    start(kOtlpSession, options_.otlp_filters, 1, [this](mqtt::Session& session) {
      ExportMessages(env_, broker_.sessions(), session, devices_, otlp_);
    });
  }

  absl::Status OpenPorts(fiber::Group& fibers) {
    using Port = std::unique_ptr<env::Listener>;
    const auto open = [&](const char* flag, const std::optional<env::Endpoint>& at,
                          std::function<void(Port)> serve) {
      if (!at) return absl::OkStatus();
      auto port = env_.network.Listen(*at);
      if (!port.ok()) return Annotate(port.status(), flag);
      env_.logger.Info("edge", "listening", {{flag + 1, (*port)->local().ToString()}});
      fibers.Spawn(flag, [serve = std::move(serve), port = *std::move(port)]() mutable {
        serve(std::move(port));
      });
      return absl::OkStatus();
    };
    KONSUL_RETURN_IF_ERROR(
        open("-mqtt-addr", options_.mqtt, [this](Port port) { broker_.Serve(*port, nullptr); }));
    KONSUL_RETURN_IF_ERROR(open("-mqtt-tls-addr", options_.mqtt_tls,
                                [this](Port port) { broker_.Serve(*port, options_.server_tls); }));
    KONSUL_RETURN_IF_ERROR(open("-update-addr", options_.updates, [this](Port port) {
      if (options_.server_tls != nullptr)
        port = std::make_unique<env::TlsListener>(*options_.server_tls, std::move(port));
      updates_.Serve(std::move(port)).IgnoreError();
    }));
    KONSUL_RETURN_IF_ERROR(open("-http-addr", options_.http,
                                [this](Port port) { http_.Serve(std::move(port)).IgnoreError(); }));
    KONSUL_RETURN_IF_ERROR(
        open("-dns-addr", options_.dns, [this](Port port) { dns_.ServeTcp(*port); }));
    if (!options_.dns) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(udp_, env_.network.Bind(*options_.dns));
    fibers.Spawn("dns", [this] { dns_.ServeUdp(*udp_); });
    return absl::OkStatus();
  }

  SiteStatus Describe() {
    const bool lacks_port = !options_.updates && !devices_.rollouts().empty() &&
                            std::ranges::any_of(devices_.all(), [&](const auto& each) {
                              return devices_.rollouts().contains(each.second.device.type);
                            });
    std::vector<std::string> errors = {
        uplink_.error(),
        uplink_.refusal(),
        firmware_.error(),
        otlp_error_,
        bridge_error_.empty() ? "" : "bridge: " + bridge_error_,
        journal_.HasRoom() || journal_.saturated() ? "" : "the disk is full",
        lacks_port ? "a rollout needs -update-addr" : ""};
    std::erase(errors, "");
    return {.version = options_.version,
            .error = absl::StrJoin(errors, "; ").substr(0, 1024),
            .queued_bytes = broker_.sessions().queued_bytes()};
  }

  absl::StatusOr<http::Response> PostOtlp(const telemetry::Destination& to, http::Request request) {
    auto response = node::FetchUrl(env_, options_.tls, options_.proxies, to.url, to.ca_pem,
                                   std::move(request), 64 << 10, to.timeout);
    // Only a bad batch is dropped: a wrong URL or key must not empty the queue.
    const int status = response.ok() ? response->status : 200;
    otlp_error_ = !response.ok()      ? "OTLP: the receiver is unreachable"
                  : status / 100 == 2 ? ""
                                      : absl::StrCat("OTLP: HTTP ", status);
    if (status / 100 == 2 || status == 400 || status == 413 || status == 429 || status == 503)
      return response;
    return absl::UnavailableError(absl::StrCat("HTTP ", status));
  }

  static constexpr size_t kHttpMemoryBytes = 16 << 20;

  const env::Env env_;
  const Options& options_;
  journal::Journal& journal_;
  const EnrollmentToken token_;
  const std::string name_ = CatalogNameOf(token_.name_space, token_.node);

  state::WatchIndex watches_{env_.scheduler};
  journal::Tables tables_{journal_, watches_};
  Replica replica_{env_, journal_, tables_, name_, options_.standalone};
  Devices devices_{journal_, tables_, token_.node,
                   options_.standalone        ? Devices::Anonymous::kEveryone
                   : options_.allow_anonymous ? Devices::Anonymous::kAllowed
                                              : Devices::Anonymous::kRefused};
  Uplink uplink_{env_,
                 {journal_, replica_, devices_, options_.tls, [this] { return Describe(); }},
                 token_,
                 *journal_.Get(kKeyRow)};
  mqtt::BridgeOptions bridge_ = options_.bridge;
  std::string bridge_error_, otlp_error_;
  mqtt::Broker broker_{env_, journal_, devices_, options_.broker};
  const telemetry::OtlpOptions otlp_options_{
      {options_.otlp}, {{"service.name", "konsul-edge"}, {"service.instance.id", name_}}};
  const telemetry::Means otlp_means_{std::bind_front(&EdgeNode::PostOtlp, this)};
  telemetry::Channel otlp_{env_, otlp_options_, otlp_means_, telemetry::kMetrics};
  Firmware firmware_{env_, devices_, options_.tls, options_.proxies,
                     2 * options_.broker.queue_bytes};
  Hawkbit hawkbit_{env_, journal_, devices_, firmware_, options_.server_tls != nullptr};

  server::NoServer cluster_{{NodeId(1), name_, options_.address}};
  state::ChangeLog changes_{env_.scheduler};
  api::NoProcess process_;
  api::Node node_{env_,
                  {replica_, cluster_, tables_, watches_, changes_, process_},
                  {.datacenter = token_.datacenter,
                   .version = options_.version,
                   .wan_address = options_.address,
                   .reply_bytes_max = kHttpMemoryBytes,
                   .name = name_}};
  api::Runtimes runtimes_{node_};
  agent::ServerCatalog catalog_{node_};
  agent::Agent agent_{env_,
                      {.node = name_},
                      catalog_,
                      {.fetch = node::FetchWith(env_),
                       .grpc = node::AskGrpcWith(env_),
                       .h2ping = node::PingWith(env_),
                       .http = options_.http.value_or(env::Endpoint()),
                       .names = options_.names,
                       .tls = options_.tls}};
  const LocalApi api_{node_,
                      {journal_, replica_, devices_, broker_, uplink_, otlp_,
                       [this] { return Describe(); }, token_.name_space}};
  const http::Handler handle_ = std::bind_front(&LocalApi::Handle, &api_);
  http::Server http_{
      env_, {.request_bytes_max = kHttpMemoryBytes, .replies = &node_.replies}, handle_};
  http::Server updates_{env_,
                        {.request_bytes_max = kHttpMemoryBytes, .idle_timeout = 5s},
                        std::bind_front(&Hawkbit::Handle, &hawkbit_)};
  std::unique_ptr<env::DatagramSocket> udp_;
  dns::Server dns_{env_, std::make_shared<dns::Zone>(
                             env_, dns::Options{.datacenter = token_.datacenter}, handle_)};
};

}  // namespace

absl::Status RunNode(const env::Env& env, const Options& options) {
  journal::Journal journal(env, options.segment_bytes);
  KONSUL_RETURN_IF_ERROR(journal.Open());
  KONSUL_ASSIGN_OR_RETURN(EnrollmentToken token, Identify(env, options, journal));
  return std::make_unique<EdgeNode>(env, options, journal, std::move(token))->Run();
}

}  // namespace konsul::edge

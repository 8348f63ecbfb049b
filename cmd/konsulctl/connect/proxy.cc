#include "cmd/konsulctl/connect/proxy.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "absl/types/span.h"
#include "cmd/client/host.h"
#include "cmd/client/real_host.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/command.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/connect/registration.h"
#include "cmd/konsulctl/connect/xds_client.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/until_signal.h"
#include "core/base/escape.h"
#include "core/base/log.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/names.h"
#include "core/env/network.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/mesh/proxycfg/manager.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/record/json_view.h"
#include "core/record/text.h"
#include "net/proxy/proxy.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;
using record::JsonView;

constexpr char kLog[] = "proxy";
constexpr Duration kRequestTimeout = 90s;  // longer than the manager's blocking queries
constexpr Duration kRetryInterval = 2s;
constexpr Duration kHeartbeatInterval = 10s;
constexpr Duration kDrainTime = 2s;
constexpr Duration kStatusTimeout = 1s;
constexpr size_t kStatusTextMax = 2048;
constexpr size_t kIdleConnectionsMax = 2;

class StandardErrorLog final : public Logger {
 public:
  StandardErrorLog(const env::Env& env, client::Host& host, LogLevel level, bool as_json)
      : env_(env), host_(host), level_(level), as_json_(as_json) {}

  bool Enabled(LogLevel level) const override { return level >= level_; }
  void Write(LogLevel level, absl::string_view component, absl::string_view message,
             absl::Span<const LogField> fields) override {
    const std::string time = record::FormatRfc3339(env_.clock.WallNow());
    const std::string name(LogLevelName(level));
    std::string line = absl::StrCat(time, " [", absl::AsciiStrToUpper(name), "] ", component, ": ",
                                    EscapeControls(message, ""));
    json::object object = {{"@timestamp", time},
                           {"@level", name},
                           {"@module", std::string(component)},
                           {"@message", std::string(message)}};
    for (const LogField& field : fields) {
      absl::StrAppend(&line, " ", field.key, "=", JsonString(field.value));
      object[std::string(field.key)] = field.value;
    }
    host_.PrintError(as_json_ ? json::serialize(object) : line);
  }

 private:
  const env::Env& env_;
  client::Host& host_;
  const LogLevel level_;
  const bool as_json_;
};

std::string FlagOrVariable(const flags::Parsed& parsed, const char* flag, const char* variable) {
  const char* const value = std::getenv(variable);  // NOLINT(concurrency-mt-unsafe)
  return parsed.Get(flag, value == nullptr ? "" : value);
}

// "HOST:PORT", ":PORT" or "PORT"; the host may be empty.
absl::StatusOr<env::Endpoint> AddressOf(absl::string_view flag, absl::string_view text) {
  const size_t colon = text.rfind(':');
  const auto port = flags::ParseNumber(text.substr(colon + 1), 1, UINT16_MAX);
  if (!port) {
    return absl::InvalidArgumentError(
        absl::StrCat("-", flag, ": \"", text, "\" does not end in a port from 1 to 65535"));
  }
  const absl::string_view host = colon == absl::string_view::npos ? "" : text.substr(0, colon);
  return env::Endpoint{std::string(absl::StripSuffix(absl::StripPrefix(host, "["), "]")),
                       static_cast<uint16_t>(*port)};
}

// The registration that -service and the flags that go with it stand for.
absl::StatusOr<json::object> ServiceOf(const flags::Parsed& parsed) {
  const std::string name = parsed.Get("service");
  const std::string suffix = parsed.Get("register-id");
  json::object service = {{"Kind", "connect-proxy"},
                          {"ID", absl::StrCat(name, "-proxy", suffix.empty() ? "" : "-", suffix)}};
  json::object proxy = {{"DestinationServiceName", name}};
  if (parsed.Has("listen") != parsed.Has("service-addr")) {
    return absl::InvalidArgumentError("-listen and -service-addr must be given together");
  }
  if (parsed.Has("listen")) {
    KONSUL_ASSIGN_OR_RETURN(const env::Endpoint at, AddressOf("listen", parsed.Get("listen")));
    KONSUL_ASSIGN_OR_RETURN(const env::Endpoint to,
                            AddressOf("service-addr", parsed.Get("service-addr")));
    // Without an address, the catalog lists that of the node.
    service["Address"] = at.host == "0.0.0.0" || at.host == "::" ? "" : at.host;
    service["Port"] = at.port;
    proxy["Config"] = json::object{{"bind_address", at.host.empty() ? "0.0.0.0" : at.host},
                                   {"bind_port", at.port}};
    proxy["LocalServiceAddress"] = to.host;
    proxy["LocalServicePort"] = to.port;
  } else if (parsed.GetBool("register") || !parsed.Has("upstream")) {
    return absl::InvalidArgumentError(
        parsed.GetBool("register") ? "-register needs -listen and -service-addr"
                                   : "-service needs -upstream, or -listen and -service-addr");
  }
  json::array upstreams;
  for (const std::string& text : ValuesOf(parsed, "upstream")) {
    const std::pair<absl::string_view, absl::string_view> parts =
        absl::StrSplit(text, absl::MaxSplits(':', 1));
    absl::string_view destination = parts.first;
    const bool query = absl::ConsumeSuffix(&destination, ".query");
    if (!query) absl::ConsumeSuffix(&destination, ".service");
    if (destination.empty() || parts.second.empty()) {
      return absl::InvalidArgumentError(
          absl::StrCat("-upstream: \"", text, "\" is not NAME:PORT or NAME:HOST:PORT"));
    }
    KONSUL_ASSIGN_OR_RETURN(const env::Endpoint at, AddressOf("upstream", parts.second));
    upstreams.push_back(json::object{{"DestinationType", query ? "prepared_query" : "service"},
                                     {"DestinationName", std::string(destination)},
                                     {"LocalBindAddress", at.host},
                                     {"LocalBindPort", at.port}});
  }
  proxy["Upstreams"] = std::move(upstreams);
  service["Proxy"] = std::move(proxy);
  return service;
}

// The one that was chosen, or else the token's.
std::string NamespaceOf(Api& api) {
  if (!api.options().name_space.empty()) return api.options().name_space;
  if (api.options().token.empty()) return "";
  const json::value token = FindJson(api, "/v1/acl/token/self", {{"stale", ""}}).value_or(nullptr);
  return JsonView(token)["Namespace"].Text();
}

absl::StatusOr<proxycfg::Identity> IdentityOf(Api& api, const flags::Parsed& parsed) {
  const int modes =
      int{parsed.Has("service")} + int{parsed.Has("proxy-id")} + int{parsed.Has("sidecar-for")};
  if (modes > 1) {
    return absl::InvalidArgumentError("-sidecar-for, -proxy-id and -service exclude each other");
  }
  if (!parsed.Get("service").empty()) {
    KONSUL_ASSIGN_OR_RETURN(json::object service, ServiceOf(parsed));
    if (const std::string name = NamespaceOf(api); !name.empty()) service["Namespace"] = name;
    return proxycfg::Identity{.id = parsed.Get("service"),
                              .service = std::make_shared<const json::value>(std::move(service))};
  }
  for (const char* flag : {"upstream", "listen", "service-addr", "register", "register-id"}) {
    if (parsed.Has(flag))
      return absl::InvalidArgumentError(absl::StrCat("-", flag, " needs -service"));
  }
  std::string id = FlagOrVariable(parsed, "proxy-id", "CONNECT_PROXY_ID");
  if (id.empty() || parsed.Has("sidecar-for")) {
    const std::string service = FlagOrVariable(parsed, "sidecar-for", "CONNECT_SIDECAR_FOR");
    if (service.empty()) {
      return absl::InvalidArgumentError("one of -sidecar-for, -proxy-id and -service is required");
    }
    KONSUL_ASSIGN_OR_RETURN(id, FindProxy(api, "connect-proxy", service));
  }
  return proxycfg::Identity{.id = id};
}

// Each request in flight has its own connection. `api` adds the token.
http::Handler HandlerOf(Api& api) {
  return [&api, idle = std::make_shared<std::vector<std::unique_ptr<Api>>>()](
             const http::Request& request) {
    if (idle->empty()) idle->push_back(api.Clone());
    std::unique_ptr<Api> own = std::move(idle->back());
    idle->pop_back();
    absl::StatusOr<http::Response> response =
        own->Send({.path = request.path, .query = request.query, .timeout = kRequestTimeout});
    if (!response.ok()) {
      const absl::string_view text = absl::StripPrefix(response.status().message(), "Error! ");
      return http::Response::Text(503, text.substr(0, text.find('\n')));
    }
    if (idle->size() < kIdleConnectionsMax) idle->push_back(std::move(own));
    return *std::move(response);
  };
}

absl::Status Put(Api& api, const std::string& path, std::string body = "") {
  KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                          api.Call("PUT", path, {}, std::move(body), kHeartbeatInterval));
  return response.status == 200 ? absl::OkStatus() : UnexpectedReply(response);
}

// Registers the proxy, and again whenever the agent has lost it. Returns when it is cancelled.
void KeepRegistered(const env::Env& env, Api& api, json::object service) {
  const std::string check = JsonView(service, "ID").Text() + "-ttl";
  service["Name"] = JsonView(service, "Proxy")["DestinationServiceName"].Text() + "-proxy";
  service["Check"] = json::object{
      {"CheckID", check}, {"Name", "proxy heartbeat"}, {"TTL", "30s"}, {"Status", "passing"}};
  absl::Status status = absl::UnknownError("not registered");
  do {
    if (status.ok()) status = Put(api, "/v1/agent/check/pass/" + check);
    if (!status.ok()) status = Put(api, "/v1/agent/service/register", json::serialize(service));
    if (!status.ok() && !env.scheduler.cancelled()) {
      env.logger.Error(kLog, "cannot register the proxy", {{"reason", status.message()}});
    }
  } while (env.Sleep(status.ok() ? kHeartbeatInterval : kRetryInterval).ok());
}

class Runner {
 public:
  Runner(const env::Env& env, env::Names& names, Api& api, proxycfg::Identity identity,
         bool registers)
      : env_(env),
        names_(names),
        api_(api),
        identity_(std::move(identity)),
        registers_(registers),
        status_changed_(env.scheduler),
        heartbeat_(env.scheduler) {}

  // Returns when it is cancelled, or if the proxy cannot start.
  absl::Status Run() {
    proxycfg::Manager manager(env_, HandlerOf(api_),
                              {.in_process = false, .ipv6 = env_.network.Listen({"::1", 0}).ok()});
    while (true) {
      KONSUL_ASSIGN_OR_RETURN(const auto subscription, manager.Subscribe(identity_));
      KONSUL_RETURN_IF_ERROR(Follow(*subscription));
      if (!started_) return subscription->status();
      // It would not learn of a deny any more.
      proxy_.reset();
      status_["Stopped"] = true;
      status_changed_.WakeAll();
      Report(LogLevel::kError, "not serving", std::string(subscription->status().message()));
      KONSUL_RETURN_IF_ERROR(env_.Sleep(kRetryInterval));
    }
  }

  void Stop() {
    heartbeat_.Cancel();
    heartbeat_.Join();
    status_["Stopped"] = true;
    if (started_) SendStatus();
    if (started_ && registers_) {
      const absl::Status status =
          Put(api_, "/v1/agent/service/deregister/" + JsonView(*identity_.service)["ID"].Text());
      if (!status.ok()) Report(LogLevel::kWarn, "cannot deregister", std::string(status.message()));
    }
    if (proxy_) proxy_->Drain(env_.After(kDrainTime));
  }

 private:
  // OK when the subscription has ended.
  absl::Status Follow(proxycfg::Subscription& subscription) {
    std::shared_ptr<const proxycfg::Snapshot> applied;
    absl::Status status;
    bool quiet = false;  // nothing has changed for a while
    while (subscription.status().ok()) {
      const auto snapshot = subscription.snapshot();
      if (snapshot != applied || (!status.ok() && quiet)) {
        const bool resumes = !proxy_;
        if (resumes) proxy_.emplace(env_, names_);
        applied = snapshot;
        quiet = false;
        status = proxy_->Apply(*snapshot);
        if (!started_ && !status.ok()) return status;
        SetStatus(*snapshot, status);
        if (resumes) OnReady();
        if (!status.ok()) Report(LogLevel::kError, "will retry", std::string(status.message()));
        continue;  // Apply may have suspended
      }
      if (quiet) {
        status_["Problem"] = subscription.problem().substr(0, kStatusTextMax);
        Report(LogLevel::kWarn,
               proxy_ ? "the configuration is incomplete or outdated" : "waiting for configuration",
               subscription.problem());
      }
      const absl::Status woken = subscription.changed().Wait(env_.After(kRetryInterval));
      if (absl::IsCancelled(woken)) return woken;
      quiet = !woken.ok();
    }
    return absl::OkStatus();
  }

  void SetStatus(const proxycfg::Snapshot& snapshot, const absl::Status& applied) {
    json::array rejections;
    const auto add = [&](const char* type, const std::string& text) {
      if (!text.empty())
        rejections.push_back(
            json::object{{"Type", type}, {"Message", text.substr(0, kStatusTextMax)}});
    };
    add("config", std::string(applied.message()));
    if (proxy_->plan() != nullptr)
      add("unsupported", absl::StrJoin(proxy_->plan()->warnings, "; "));
    const json::object before = status_;
    const JsonView service(*snapshot.service);
    status_path_ = "/v1/agent/connect/proxy-status/" + service["ID"].Text();
    status_["Service"] = service["Proxy"]["DestinationServiceName"].Text();
    status_["Rejections"] = std::move(rejections);
    status_["Stopped"] = false;
    if (before != status_) status_changed_.WakeAll();
  }

  // Traffic does not depend on it, and older agents lack the endpoint.
  void SendStatus() {
    const absl::Status sent =
        api_.Clone()
            ->Call("PUT", status_path_, {}, json::serialize(status_), kStatusTimeout)
            .status();
    if (!sent.ok())
      env_.logger.Debug(kLog, "cannot report the status", {{"reason", sent.message()}});
  }

  void OnReady() {
    env_.logger.Info(kLog, "ready", {{"id", identity_.id}});
    reported_.clear();
    if (std::exchange(started_, true)) return;
    heartbeat_.Spawn("proxy-status", [this] {
      // The first report may precede the proxy's own registration.
      for (Duration wait = kRetryInterval; !env_.scheduler.cancelled(); wait = kHeartbeatInterval) {
        const json::object sent = status_;
        SendStatus();
        if (sent == status_) status_changed_.Wait(env_.After(wait)).IgnoreError();
      }
    });
    if (!registers_) return;
    heartbeat_.Spawn("proxy-heartbeat", [this] {
      KeepRegistered(env_, *api_.Clone(), JsonView(*identity_.service).Object());
    });
  }

  // Logs a problem once, and its end.
  void Report(LogLevel level, absl::string_view message, const std::string& reason) {
    if (std::exchange(reported_, reason) == reason) return;
    if (reason.empty()) return env_.logger.Info(kLog, "the configuration is current");
    if (env_.logger.Enabled(level)) env_.logger.Write(level, kLog, message, {{"reason", reason}});
  }

  const env::Env& env_;
  env::Names& names_;
  Api& api_;
  const proxycfg::Identity identity_;
  const bool registers_;
  bool started_ = false;
  std::string reported_;
  std::optional<proxy::Proxy> proxy_;
  std::string status_path_;
  json::object status_;  // for the agent
  fiber::WaitList status_changed_;
  fiber::Group heartbeat_;
};

absl::StatusOr<Outcome> RunProxy(Api& api, client::Host& host, const flags::Parsed& parsed) {
  const std::optional<LogLevel> level = ParseLogLevel(parsed.Get("log-level", "info"));
  if (!level)
    return absl::InvalidArgumentError("-log-level must be trace, debug, info, warn or error");
  if (!api.options().datacenter.empty() || api.options().name_space == "*") {
    return absl::InvalidArgumentError(
        "a proxy runs in the datacenter of its agent and in one namespace");
  }
  auto* const machine = dynamic_cast<client::RealHost*>(&host);
  if (machine == nullptr) return absl::UnimplementedError("this host cannot resolve names");
  KONSUL_RETURN_IF_ERROR(machine->StartIoThreads(
      parsed.Has("io-threads") ? std::optional<std::string>(parsed.Get("io-threads"))
                               : std::nullopt));
  const std::unique_ptr<env::Names> names = machine->MakeNames();
  const env::Env& base = api.env();
  StandardErrorLog log(base, host, *level, parsed.GetBool("log-json"));
  const env::Env env{base.clock,   base.network,   base.disk, base.random,
                     base.secrets, base.scheduler, log};
  std::optional<Runner> runner;
  const absl::Status status = RunUntilSignal(env, host, [&]() -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(proxycfg::Identity identity, IdentityOf(api, parsed));
    identity.name_space = api.options().name_space;
    runner.emplace(env, *names, api, std::move(identity), parsed.GetBool("register"));
    return runner->Run();
  });
  if (runner) runner->Stop();
  KONSUL_RETURN_IF_ERROR(status);
  return Outcome::Ok("");
}

}  // namespace

Command ConnectProxyCommand() {
  return {
      "connect proxy",
      "",
      "Run the built-in L4 sidecar proxy.\n\n"
      "Accepts mutual TLS connections for a service, enforces intentions, and connects local\n"
      "ports to upstream services. Runs until SIGINT or SIGTERM. The token needs service:write\n"
      "on the service, and service:read and node:read for its upstreams.\n\n"
      "  konsulctl connect proxy -sidecar-for web\n"
      "  konsulctl connect proxy -service web -upstream db:9191\n"
      "  konsulctl connect proxy -service db -service-addr :5432 -listen :8443 -register",
      {{"sidecar-for", Kind::kString, "SERVICE_ID",
        "Run the sidecar of this local service. Default: CONNECT_SIDECAR_FOR."},
       {"proxy-id", Kind::kString, "ID", "Run this registered proxy. Default: CONNECT_PROXY_ID."},
       {"service", Kind::kString, "NAME", "Act as this service, configured by flags."},
       {"upstream", Kind::kList, "NAME:[HOST:]PORT",
        "With -service: forward a local port to a service, or to the prepared query "
        "NAME.query; may be repeated."},
       {"service-addr", Kind::kString, "HOST:PORT", "With -service: the local application."},
       {"listen", Kind::kString, "HOST:PORT", "With -service: the public listener."},
       {"register", Kind::kBool, "", "With -listen: register the proxy while it runs."},
       {"register-id", Kind::kString, "SUFFIX", "With -register: a suffix for the proxy's ID."},
       {"io-threads", Kind::kString, "N", "Threads for socket calls and TLS, 0 to 16. Default: 1."},
       {"log-level", Kind::kString, "LEVEL", "Minimum log level. Default: info."},
       {"log-json", Kind::kBool, "", "Log in JSON."}},
      0,
      0,
      RunProxy};
}

}  // namespace konsul::ctl

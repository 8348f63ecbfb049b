#include "sim/workloads/federation_client.h"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "absl/strings/substitute.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/record/json_view.h"
#include "sim/workloads/kv_reply.h"
#include "sim/workloads/token_admin.h"

namespace konsul::workloads {
namespace {

namespace json = boost::json;
using checkers::Operation;
using checkers::OpKind;
using checkers::Outcome;
using record::JsonView;

constexpr uint16_t kWanPort = 8302;
// Added to the clients' timeout for a request that crosses datacenters.
constexpr Duration kWanAllowance = 2s;
constexpr Duration kAuditTimeout = 10s;
constexpr Duration kAuditLimit = 1h;
constexpr Duration kRetryInterval = 250ms;
constexpr uint64_t kStay = 20;  // requests to one entrance, on average

template <typename T>
T OneOf(std::initializer_list<T> choices, env::Random& random) {
  return *(choices.begin() + random.Below(choices.size()));
}

json::value ParseJson(const std::string& text) {
  boost::system::error_code error;
  return json::parse(text, error);
}

// The value at a JSON pointer; null if there is none.
absl::Status Unexpected(const http::Response& response) {
  return absl::UnavailableError(absl::StrCat("status ", response.status, ": ", response.body));
}

}  // namespace

const chaos::Workload* FederationItem(const chaos::Experiment& experiment) {
  if (experiment.datacenters.size() < 2) return nullptr;
  for (const chaos::Workload& item : experiment.workloads) {
    if (item.type == chaos::Workload::Type::kFederation) return &item;
  }
  return nullptr;
}

bool IsFederated(const chaos::Experiment& experiment) {
  return FederationItem(experiment) != nullptr || experiment.Get("rotations") > 0 ||
         experiment.script.has_value();
}

void ConfigureFederation(const Context& context, node::Options& options, bool server) {
  if (context.acls || context.experiment.Get("meshProxies") > 0)
    options.acl.primary_datacenter = context.experiment.datacenters[0].name;
  if (!server) return;
  options.wan.port = kWanPort;
  const Site& first = context.sites[0];
  for (const Site::Node& each : first.machines.empty() ? first.servers : first.machines) {
    options.wan.retry_join.push_back({each.http.host, kWanPort});
  }
  if (context.experiment.Get("wanGateways") > 0 && !context.skipped.contains("wan-gateway")) {
    // No router is simulated: each server's own port is its gateway.
    options.wan.gateway = options.server_address;
    options.acl.primary_datacenter = context.experiment.datacenters[0].name;
    for (const env::Endpoint& each : std::exchange(options.wan.retry_join, {}))
      options.wan.primary_gateways.push_back({each.host, options.server_address.port});
  }
  env::Random random = context.stage.Fork("replication");
  auto& replication = options.wan.replication;
  replication.page_rows = OneOf<uint64_t>({2, 5, 16, replication.page_rows}, random);
  replication.page_bytes = OneOf<uint64_t>({512, replication.page_bytes}, random);
  // These change ACL rows faster than a tiny page per round trip, so no stream could keep up.
  if (context.experiment.Get("tokenUsers") + context.experiment.Get("roleUsers") > 0) {
    replication.page_rows = std::max<uint64_t>(replication.page_rows, 16);
    replication.page_bytes = std::max<uint64_t>(replication.page_bytes, 16 << 10);
  }
  replication.deletions_kept = OneOf<uint64_t>({2, replication.deletions_kept}, random);
  if (random.Chance(1, 3)) replication.verify_interval = context.experiment.duration / 6;
}

FederationClient::FederationClient(const env::Env& env, Context& context, size_t home,
                                   uint32_t lane)
    : env_(env),
      context_(context),
      home_(home),
      lane_(lane),
      random_(env.random.Fork(absl::StrCat("federation ", lane, " ", home))),
      requests_(random_.Fork("requests")),
      timeout_(context.timeout + kWanAllowance) {}

bool FederationClient::Pause(Duration mean) {
  const Duration pause(random_.Below(2 * static_cast<uint64_t>(mean.count()) + 1));
  return !context_.stop && env_.Sleep(pause).ok() && !context_.stop;
}

http::Client& FederationClient::Connection() {
  const std::vector<env::Endpoint>& entrances = context_.sites[home_].entrances;
  if (http_ == nullptr) {
    http_ = std::make_unique<http::Client>(env_, entrances[requests_.Below(entrances.size())]);
  }
  return *http_;
}

http::Request FederationClient::NewRequest(const char* method, const std::string& target,
                                           std::string body) const {
  http::Request request = http::Request::Make(method, target, std::move(body));
  if (context_.experiment.Get("globalTokens") > 0) {
    request.headers.Set("X-Consul-Token", kManagementSecret);
  }
  return request;
}

absl::StatusOr<http::Response> FederationClient::Send(size_t datacenter, const char* method,
                                                      std::string target, std::string body) {
  if (datacenter != home_) {
    absl::StrAppend(&target, absl::StrContains(target, '?') ? "&" : "?",
                    "dc=", context_.experiment.datacenters[datacenter].name);
  }
  const http::Request request = NewRequest(method, target, std::move(body));
  absl::StatusOr<http::Response> response = Connection().Do(request, env_.After(timeout_));
  if (!response.ok() && !http_->maybe_sent()) {
    response = absl::FailedPreconditionError(response.status().message());
  }
  if (!response.ok() || response->status >= 500 || requests_.Chance(1, kStay)) http_.reset();
  return response;
}

absl::StatusOr<std::string> FederationClient::Call(size_t datacenter, const char* method,
                                                   std::string target, std::string body) {
  absl::StatusOr<http::Response> response = Send(datacenter, method, target, std::move(body));
  if (response.ok() && response->status == 200) return std::move(response->body);
  return absl::UnavailableError(absl::StrCat(
      method, " ", target, " from ", context_.experiment.datacenters[home_].name, " to ",
      context_.experiment.datacenters[datacenter].name,
      " fails: ", (response.ok() ? Unexpected(*response) : response.status()).message()));
}

absl::Status FederationClient::Retry(Duration deadline,
                                     const std::function<absl::Status()>& attempt) {
  for (;;) {
    const absl::Status status = attempt();
    if (status.ok() || context_.Now() >= deadline) return status;
    KONSUL_RETURN_IF_ERROR(env_.Sleep(kRetryInterval));
  }
}

Operation FederationClient::NewOperation(OpKind kind, const std::string& key) {
  return {.client = lane_,
          .kind = kind,
          .key = key,
          .invoked = context_.Now(),
          .server = Connection().server().host};
}

Operation FederationClient::Write(checkers::ReplicatedKeys& keys, size_t datacenter, size_t owner,
                                  const std::string& key, bool remove) {
  Operation begun = NewOperation(remove ? OpKind::kDelete : OpKind::kPut, key);
  absl::string_view accessor = key;
  const bool token = absl::ConsumePrefix(&accessor, kTokenPrefix);
  std::string target = token ? absl::StrCat("/v1/acl/token/", accessor) : "/v1/kv/" + key;
  std::string body;
  if (!remove) {
    const chaos::SizeRange& sizes = FederationItem(context_.experiment)->value_size;
    body = absl::StrCat("v", ++context_.values_written);
    if (!token) body.resize(std::max(body.size(), requests_.Between(sizes.low, sizes.high)), '.');
    begun.value = body;
  }
  if (!remove && token) {
    target = "/v1/acl/token";
    body = absl::Substitute(R"({"AccessorID":"$0","Description":"$1"})", accessor, body);
  }
  Operation& op = keys.Begin(begun, owner).op;
  const checkers::History::Id id = context_.replicated.Invoke(std::move(begun));
  const auto response = Send(datacenter, remove ? "DELETE" : "PUT", target, std::move(body));
  op.returned = context_.Now();
  op.outcome = response.ok() && response->status == 200 ? Outcome::kOk : Outcome::kUnknown;
  const bool refused = response.ok() && response->status >= 400 && response->status < 500;
  if (refused || absl::IsFailedPrecondition(response.status())) op.outcome = Outcome::kNever;
  context_.replicated.Return(id, op.outcome, op.returned);
  return op;
}

std::optional<Operation> FederationClient::Read(size_t datacenter, const std::string& key,
                                                std::optional<Duration>& lag) {
  const checkers::History::Id id = context_.replicated.Invoke(NewOperation(OpKind::kRead, key));
  const auto response = Send(datacenter, "GET", absl::StrCat("/v1/kv/", key, "?raw&consistent"));
  if (!response.ok() || (response->status != 200 && response->status != 404)) {
    context_.replicated.Return(id, Outcome::kUnknown, context_.Now());
    return std::nullopt;
  }
  int64_t millis = -1;
  const auto header = response->headers.Get("X-Konsul-Replication-Lag");
  if (header.has_value() && absl::SimpleAtoi(*header, &millis) && millis >= 0) {
    lag = std::chrono::milliseconds(millis);
  }
  context_.replicated.ReturnRead(
      id, response->status == 200 ? std::optional(response->body) : std::nullopt, context_.Now());
  return context_.replicated.operations()[id];
}

absl::StatusOr<FederationClient::Rows> FederationClient::List(size_t datacenter,
                                                              const std::string& prefix) {
  Rows rows;
  if (prefix == kTokenPrefix) {
    KONSUL_ASSIGN_OR_RETURN(const std::string body,
                            Call(datacenter, "GET", "/v1/acl/tokens?consistent"));
    const json::value tokens = ParseJson(body);
    if (!tokens.is_array()) {
      context_.findings.Report("unexpected-reply",
                               absl::StrCat("a list of tokens is \"", absl::CEscape(body), "\""));
    }
    for (const json::value& token : JsonView(tokens).Array()) {
      const std::string value = JsonView(token)["Description"].Text();
      if (absl::StartsWith(value, "v")) rows[prefix + JsonView(token)["AccessorID"].Text()] = value;
    }
    return rows;
  }
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response response,
      Send(datacenter, "GET", absl::StrCat("/v1/kv/", prefix, "?recurse&consistent")));
  if (response.status == 404) return rows;
  if (response.status != 200) return Unexpected(response);
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvItem> items, ParseKvReply(response.body));
  for (const KvItem& item : items) rows[item.key] = item.value;
  return rows;
}

Operation FederationClient::ReadOf(const Rows& rows, const std::string& key,
                                   Duration invoked) const {
  const auto row = rows.find(key);
  return {.client = lane_,
          .key = key,
          .value = row == rows.end() ? std::nullopt : std::optional(row->second),
          .outcome = Outcome::kOk,
          .invoked = invoked,
          .returned = context_.Now(),
          .server = "a list through " + context_.experiment.datacenters[home_].name};
}

absl::Status FederationClient::AddListed(size_t datacenter, checkers::ListedWrites& out) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          Call(datacenter, "GET", "/v1/operator/replication/conflicts?consistent"));
  const json::value entries = ParseJson(body);
  for (const json::value& entry : JsonView(entries).Array()) {
    std::optional<std::string> value;
    if (JsonView(entry)["Deleted"].Value() != true)
      absl::Base64Unescape(JsonView(entry)["Value"].Text(), &value.emplace());
    out.emplace(datacenter, JsonView(entry)["Key"].Text(), std::move(value));
  }
  return absl::OkStatus();
}

absl::StatusOr<FederationClient::DrStatus> FederationClient::Dr(size_t datacenter) {
  // A server reports what it has applied, so it has to catch up first.
  const std::vector<Site::Node>& servers = context_.sites[datacenter].servers;
  http::Client server(env_, servers[requests_.Below(servers.size())].http);
  http::Response response;
  for (const char* target : {"/v1/operator/replication/kv?consistent", "/v1/operator/dr"}) {
    KONSUL_ASSIGN_OR_RETURN(response,
                            server.Do(NewRequest("GET", target, ""), env_.After(timeout_)));
    if (response.status != 200) return Unexpected(response);
  }
  const json::value status = ParseJson(response.body);
  const json::value epoch = JsonView(status).At("/State/Epoch").Value();
  return DrStatus{.role = JsonView(status)["Role"].Text(),
                  .writable = JsonView(status)["Writable"].IsTrue(),
                  .in_sync = JsonView(status).At("/Replication/State").Text() == "replicating",
                  .split_brain = !JsonView(status)["SplitBrain"].Array().empty(),
                  .forced = JsonView(status).At("/State/Forced").IsTrue(),
                  .epoch = epoch.is_int64() ? static_cast<uint64_t>(epoch.get_int64()) : 0};
}

std::string FederationClient::Status(size_t datacenter) {
  const absl::StatusOr<std::string> body = Call(datacenter, "GET", "/v1/operator/replication");
  return body.ok() ? *body : std::string(body.status().message());
}

void AuditDatacenters(Context& context, const char* what, uint32_t lane,
                      const std::function<absl::Status(std::vector<FederationClient>&)>& work) {
  context.WhenAllIsWell(what, kAuditLimit, [&](const env::Env& env) {
    std::vector<FederationClient> clients;
    for (size_t d = 0; d < context.sites.size(); ++d) {
      clients.emplace_back(env, context, d, lane).set_timeout(kAuditTimeout);
    }
    return work(clients);
  });
}

absl::Status AwaitFederation(std::vector<FederationClient>& clients, Duration deadline) {
  absl::Status status;
  fiber::Group group(clients[0].scheduler());
  for (FederationClient& client : clients) {
    group.Spawn("auditor", [&] {
      for (size_t to = 0; to < clients.size(); ++to) {
        status.Update(client.Retry(deadline, [&] { return client.List(to, "none").status(); }));
      }
    });
  }
  group.Join();
  return status;
}

absl::StatusOr<FederationClient::Rows> AgreedRows(const Context& context,
                                                  std::vector<FederationClient>& clients,
                                                  size_t count, const std::string& prefix) {
  KONSUL_ASSIGN_OR_RETURN(const FederationClient::Rows first, clients[0].List(0, prefix));
  for (size_t d = 1; d < count; ++d) {
    KONSUL_ASSIGN_OR_RETURN(const FederationClient::Rows rows, clients[d].List(d, prefix));
    FederationClient::Rows all = first;
    all.insert(rows.begin(), rows.end());
    for (const auto& [key, value] : all) {
      const std::optional<std::string> here = clients[0].ReadOf(first, key, {}).value;
      const std::optional<std::string> there = clients[d].ReadOf(rows, key, {}).value;
      if (here == there) continue;
      const auto side = [&](size_t i, const std::optional<std::string>& shown) {
        return absl::StrCat(checkers::ShowValue(shown), " in ",
                            context.experiment.datacenters[i].name);
      };
      return absl::UnavailableError(
          absl::StrCat(key, " is ", side(0, here), " and ", side(d, there)));
    }
  }
  return first;
}

}  // namespace konsul::workloads

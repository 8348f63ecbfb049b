#include "sim/script/client.h"

#include <array>
#include <boost/json/serialize.hpp>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "absl/strings/substitute.h"
#include "core/base/status.h"
#include "sim/script/dig.h"
#include "sim/script/functions.h"

namespace konsul::script {
namespace {

constexpr Duration kRequestTimeout = 1min, kReadyTimeout = 1min;
constexpr std::pair<const char*, Action> kActions[] = {
    {"kill", Action::kKill},       {"power-off", Action::kPowerOff}, {"stop", Action::kStop},
    {"start", Action::kStart},     {"isolate", Action::kIsolate},    {"heal", Action::kHeal},
    {"skip-day", Action::kSkipDay}};

absl::StatusOr<Result> Done(const absl::Status& status) {
  KONSUL_RETURN_IF_ERROR(status);
  return Result();
}

}  // namespace

absl::StatusOr<std::vector<Node>> SelectNodes(const Nodes& nodes, const std::string& word) {
  std::vector<Node> all = nodes.list();
  std::erase_if(all, [&, first = all[0].datacenter](const Node& node) {
    if (word == "all" || word == node.name) return false;
    absl::string_view group = word;
    if (!absl::ConsumePrefix(&group, node.datacenter + "-") && node.datacenter != first)
      return true;
    return group != "nodes" && group != (node.server ? "servers" : "agents") &&
           (!node.server || group != (node.leads ? "leader" : "followers"));
  });
  if (all.empty()) return absl::NotFoundError(absl::StrCat("no node is \"", word, "\""));
  return all;
}

absl::Status Configure(const Nodes& nodes, absl::string_view operands) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Node> chosen, SelectNodes(nodes, TakeWord(operands)));
  for (const Node& node : chosen) {
    if (node.running) return absl::InvalidArgumentError(node.name + " is running; stop it first");
    KONSUL_RETURN_IF_ERROR(Set(*node.options, operands));
  }
  return absl::OkStatus();
}

absl::StatusOr<Result> Client::Do(const std::string& command, absl::string_view operands,
                                  http::Headers headers) {
  for (const auto& [name, action] : kActions) {
    if (command == name) return Done(Act(std::string(operands), action));
  }
  if (command == "as" || command == "on") {
    (command == "as" ? token_ : target_) = std::string(operands);
    return Result();
  }
  if (command == "sleep") {
    KONSUL_ASSIGN_OR_RETURN(const Duration time, ReadDuration(operands));
    return Done(env_.Sleep(time));
  }
  if (command == "ready" || command == "disturb") {
    if (!operands.empty()) return absl::InvalidArgumentError("this step has no operands");
    return Done(command == "ready" ? AwaitReady() : Disturb());
  }
  if (command == "echo") return Result{200, std::string(operands)};
  if (command == "set") return Done(Configure(nodes_, operands));
  if (command == "token") return CreateToken(operands);
  if (command == "mock") return Done(mock_.Add(operands, std::move(headers)));
  if (command == "received") return mock_.Take(operands);
  if (command == "send" || command == "receive" || command == "close")
    return Use(command, operands);
  if (!token_.empty() && !headers.Has("X-Consul-Token")) headers.Set("X-Consul-Token", token_);
  return Contact(command, operands, headers);
}

absl::StatusOr<Node> Client::Pick(const std::string& word) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<Node> nodes, SelectNodes(nodes_, word));
  const Node first = nodes[0];
  std::erase_if(nodes, [&](const Node& n) { return !n.running || isolated_.contains(n.name); });
  return nodes.empty() ? first : nodes[random_.Below(nodes.size())];
}

absl::StatusOr<Result> Client::Contact(const std::string& command, absl::string_view operands,
                                       const http::Headers& headers) {
  KONSUL_ASSIGN_OR_RETURN(const Node node, Pick(target_));
  last_node_ = node.name;
  if (command == "dig") return Dig(env_, {node.ip, kDnsPort}, operands);
  if (command == "xds") return Discover(env_, node.ip, operands, token_);
  Result opened;
  if (command == "open") {
    const std::string name = TakeWord(operands);
    KONSUL_ASSIGN_OR_RETURN(connections_[name], Open(env_, node.ip, operands, headers, opened));
    return opened;
  }
  KONSUL_ASSIGN_OR_RETURN(
      const auto request,
      Open(env_, node.ip, absl::StrCat(command, " ", operands), headers, opened));
  return request->Receive(env_.After(kRequestTimeout));
}

absl::StatusOr<Result> Client::Use(const std::string& command, absl::string_view operands) {
  const auto found = connections_.find(TakeWord(operands));
  if (found == connections_.end()) return absl::InvalidArgumentError("no such connection is open");
  if (command == "send") return Done(found->second->Send(operands));
  if (command == "close") {
    connections_.erase(found);
    return Result();
  }
  KONSUL_ASSIGN_OR_RETURN(const Duration wait, ReadDuration(operands.empty() ? "300ms" : operands));
  return found->second->Receive(env_.After(wait));
}

absl::StatusOr<std::string> Client::Administer(const std::string& word,
                                               const std::string& request) {
  KONSUL_ASSIGN_OR_RETURN(const Node node, Pick(word));
  http::Headers headers;
  headers.Set("X-Consul-Token", root_);
  Result result;
  KONSUL_ASSIGN_OR_RETURN(const auto exchange, Open(env_, node.ip, request, headers, result));
  result = exchange->Receive(env_.After(kRequestTimeout));
  if (result.status == 200) return result.body;
  return absl::Status(result.status == 403 && result.body.starts_with("ACL not found")
                          ? absl::StatusCode::kUnauthenticated
                          : absl::StatusCode::kUnavailable,
                      absl::StrCat(node.name, ": ", result.status, " ", result.body));
}

absl::StatusOr<Result> Client::CreateToken(absl::string_view operands) {
  const std::string name = TakeWord(operands);
  const std::string policy =
      absl::Substitute(R"(PUT /v1/acl/policy {"Name":"$0","Rules":$1})", name,
                       boost::json::serialize(Json(std::string(operands))));
  KONSUL_RETURN_IF_ERROR(Administer("servers", policy).status());
  const std::string token = absl::Substitute(
      R"(PUT /v1/acl/token {"Description":"$0","Policies":[{"Name":"$0"}]})", name);
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Administer("servers", token));
  return Result{200, body};
}

absl::Status Client::Act(const std::string& word, Action action) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Node> nodes, SelectNodes(nodes_, word));
  for (const Node& node : nodes) {
    nodes_.act(node.name, action);
    if (action == Action::kIsolate) isolated_.insert(node.name);
    if (action == Action::kHeal) isolated_.erase(node.name);
  }
  const Instant end = env_.After(kReadyTimeout);
  for (const Node& node : nodes) {
    do {
      if (env_.clock.Now() > end) return absl::DeadlineExceededError(node.name + " does not stop");
      KONSUL_RETURN_IF_ERROR(env_.Sleep(10ms));
    } while (action == Action::kStop && Pick(node.name).value_or(Node()).running);
  }
  return absl::OkStatus();
}

absl::Status Client::AwaitReady() {
  const Instant end = env_.After(kReadyTimeout);
  // Twice, because a node can be served once by a leader that is about to lose its office.
  for (int passed = 0; passed < 2;) {
    KONSUL_RETURN_IF_ERROR(env_.Sleep(500ms));
    absl::Status status;
    for (const Node& node : nodes_.list()) {
      if (!node.running || isolated_.contains(node.name)) continue;
      const auto read = Administer(node.name, "GET /v1/session/node/-?consistent");
      // The script may bootstrap ACLs itself.
      if (!absl::IsUnauthenticated(read.status())) status.Update(read.status());
    }
    passed = status.ok() ? passed + 1 : 0;
    if (env_.clock.Now() > end) return status;
  }
  return absl::OkStatus();
}

absl::Status Client::Disturb() {
  const uint64_t kind = random_.Below(4);
  env_.logger.Info("script", std::array{"killing the leader", "stopping the leader",
                                        "cutting the power", "restoring a snapshot"}[kind]);
  if (kind == 3) {
    KONSUL_ASSIGN_OR_RETURN(const std::string saved, Administer("nodes", "GET /v1/snapshot"));
    KONSUL_RETURN_IF_ERROR(Administer("nodes", "PUT /v1/snapshot " + saved).status());
    return AwaitReady();
  }
  KONSUL_ASSIGN_OR_RETURN(const Node leader, Pick("leader"));
  const std::string victims = kind == 2 ? "servers" : leader.name;
  KONSUL_RETURN_IF_ERROR(
      Act(victims, std::array{Action::kKill, Action::kStop, Action::kPowerOff}[kind]));
  KONSUL_RETURN_IF_ERROR(Act(victims, Action::kStart));
  return AwaitReady();
}

}  // namespace konsul::script

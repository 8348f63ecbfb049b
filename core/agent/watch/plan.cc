#include "core/agent/watch/plan.h"

#include <boost/json/serialize.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/client/follower.h"
#include "core/http/await.h"
#include "core/http/uri.h"
#include "core/record/json_reader.h"

namespace konsul::watch {
namespace {

namespace json = boost::json;
using record::JsonReader;

absl::StatusOr<agent::CheckDefinition> ReadHttpHandler(const json::value* config) {
  if (config == nullptr)
    return absl::InvalidArgumentError("handler_type \"http\" needs http_handler_config");
  // The settings are those of an HTTP check.
  json::object check = {{"name", "watch"}, {"interval", "1s"}, {"method", "POST"}};
  for (const auto& member : config->get_object()) {
    const std::string key = absl::AsciiStrToLower(std::string(member.key()));
    if (member.value() != "") check[key == "path" ? "http" : key] = member.value();
  }
  if (!check.contains("http")) return absl::InvalidArgumentError("http_handler_config needs path");
  return agent::ReadCheck(json::serialize(check));
}

absl::Status Handle(const env::Env& env, agent::CheckDefinition handler, const agent::Means& means,
                    const json::value& result, const std::string& index) {
  handler.body = json::serialize(result) + "\n";
  if (!handler.http.empty()) {
    handler.header.push_back({"Content-Type", "application/json"});
    handler.header.push_back({"X-Consul-Index", index});
    const Instant deadline =
        env.After(handler.timeout > 0s ? handler.timeout : agent::Probe::kTimeout);
    KONSUL_ASSIGN_OR_RETURN(const agent::Finding finding,
                            agent::CheckHttp(means, env.network, handler, deadline));
    return finding.status == catalog::kPassing ? absl::OkStatus()
                                               : absl::UnavailableError(finding.output);
  }
  if (means.programs == nullptr) return absl::UnimplementedError("this agent runs no programs");
  KONSUL_ASSIGN_OR_RETURN(
      const env::ProgramEnd end,
      means.programs->Run(handler.args, catalog::kOutputMax, Instant::Never(),
                          {.input = std::move(handler.body),
                           .variables = {"CONSUL_INDEX=" + index, "KONSUL_INDEX=" + index},
                           .unrestricted = true}));
  env.logger.Debug("watch", "handler finished",
                   {{"handler", handler.args[0]}, {"output", end.output}});
  if (end.code == 0) return absl::OkStatus();
  return absl::UnknownError(
      absl::StrCat(handler.args[0], " exited with code ", end.code, ": ", end.output));
}

// Waits for the next result, and sets `index` to its index or hash. Nothing: it has not changed.
absl::StatusOr<std::optional<json::value>> Poll(const env::Env& env, Plan& plan,
                                                const http::Handler& api,
                                                client::Follower& follower, std::string& index) {
  http::Request request{.path = plan.view.path(), .query = plan.view.query()};
  follower.Prepare(request.query);
  request.target = http::BuildTarget(request.path, request.query);
  if (!plan.token.empty()) request.headers.Set("X-Consul-Token", plan.token);
  KONSUL_ASSIGN_OR_RETURN(http::Response response, http::Await(env, api, std::move(request)));
  KONSUL_RETURN_IF_ERROR(http::GatherBody(env, response, Plan::kResultBytesMax));
  index = std::string(follower.PositionOf(response));
  if (index.empty())
    return absl::UnavailableError(absl::StrCat(response.status, " ", response.body));
  return plan.view.Update(response);
}

}  // namespace

absl::StatusOr<Plan> Plan::Read(absl::string_view definition) {
  KONSUL_ASSIGN_OR_RETURN(const json::value written, record::ParseJson(definition));
  const json::value value = agent::PlainDefinition(written);
  JsonReader reader(value);
  reader.Known({"type", "key", "prefix", "service", "state", "name", "filter", "tag", "passingonly",
                "stale", "datacenter", "token", "args", "handler", "handlertype",
                "httphandlerconfig", "serviceid", "namespace"});
  const auto text = [&](const char* key) {
    std::string out;
    reader.Read(key, out);
    return out;
  };
  Parameters parameters;
  for (const char* key : {"type", "key", "prefix", "service", "state", "name", "filter"}) {
    if (reader.IsThere(key)) parameters.values.emplace(key, text(key));
  }
  // PlainDefinition has dropped an empty prefix, which selects all keys.
  if (!reader.IsThere("prefix") && JsonReader(written).IsThere("prefix"))
    parameters.values.emplace("prefix", "");
  if (reader.IsThere("serviceid")) parameters.values.emplace("service_id", text("serviceid"));
  std::vector<std::string> tags;
  if (JsonReader(value).List("tag") != nullptr) {
    reader.Read("tag", tags);
  } else if (reader.IsThere("tag")) {
    tags = {text("tag")};
  }
  for (const std::string& tag : tags) parameters.values.emplace("tag", tag);
  for (const auto& [key, parameter] :
       {std::pair("passingonly", "passing"), std::pair("stale", "stale")}) {
    bool on = false;
    reader.Read(key, on);
    if (on) parameters.query.push_back({parameter, ""});
  }
  if (reader.IsThere("datacenter")) parameters.query.push_back({"dc", text("datacenter")});
  if (reader.IsThere("namespace")) parameters.query.push_back({"ns", text("namespace")});

  Plan plan{.token = text("token")};
  reader.Read("args", plan.handler.args);
  const std::string script = text("handler"), kind = text("handlertype");
  const json::value* http = reader.Object("httphandlerconfig");
  KONSUL_RETURN_IF_ERROR(reader.status());
  KONSUL_ASSIGN_OR_RETURN(plan.view, View::Of(parameters));
  if (!kind.empty() && kind != "script" && kind != "http") {
    return absl::InvalidArgumentError("handler_type is \"script\" or \"http\"");
  }
  if (!script.empty() + !plan.handler.args.empty() + (kind == "http") != 1) {
    return absl::InvalidArgumentError(
        "a watch needs exactly one of args, handler, and handler_type \"http\"");
  }
  if (!script.empty()) plan.handler.args = {"/bin/sh", "-c", script};
  if (kind == "http") {
    KONSUL_ASSIGN_OR_RETURN(plan.handler, ReadHttpHandler(http));
  }
  return plan;
}

void Run(const env::Env& env, Plan plan, const http::Handler& api, const agent::Means& means) {
  constexpr Duration kPause = 10ms;
  client::Follower follower(env, {.interval = kPause,
                                  .backoff = {1s, 30s},
                                  .jitter = env.random.Fork("watch-" + plan.view.path()),
                                  .by_hash = plan.view.by_hash()});
  if (!env.Sleep(kPause).ok()) return;
  while (follower.Wait().ok()) {
    std::string index;
    const auto result = Poll(env, plan, api, follower, index);
    result.ok() ? follower.Take(index) : follower.Fail();
    const absl::Status status = result.ok() && *result
                                    ? Handle(env, plan.handler, means, **result, index)
                                    : result.status();
    if (status.ok() || env.scheduler.cancelled()) continue;
    env.logger.Error("watch", result.ok() ? "handler failed" : "request failed; retrying",
                     {{"path", plan.view.path()}, {"error", status.message()}});
  }
}

}  // namespace konsul::watch

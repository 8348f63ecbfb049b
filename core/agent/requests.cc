#include "core/agent/requests.h"

#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/agent/access.h"
#include "core/agent/agent.h"
#include "core/api/namespaces.h"
#include "core/api/reply.h"
#include "core/base/status.h"

namespace konsul::agent {
namespace {

constexpr size_t kPieceBytes = 64 << 10;  // in one turn
// Moving a large text to a larger buffer would stall the event loop. Untouched pages cost nothing.
constexpr size_t kLargeBytes = 512 << 10, kLargestBytes = 32 << 20;

bool IsForAll(const http::Request& request) {
  const absl::string_view name = request.Query("ns").value_or("");
  return (name.empty() ? request.headers.Get(api::kNamespaceHeader) : name) == api::kAllNamespaces;
}

template <typename Row>
api::Answer ReplyWith(api::Call& call, const api::RecordFilter& filter,
                      const std::vector<Row>& rows) {
  absl::Status status;
  const bool qualifies = IsForAll(call.request);
  http::Response response = api::JsonReply(call.request, [&](record::JsonWriter& json) {
    size_t turn_end = kPieceBytes;
    json.BeginObject();
    for (const Row& row : rows) {
      if (json.size() >= turn_end || filter.work() > 0) {
        status = call.node.env.scheduler.YieldInBackground();
        if (!status.ok()) break;
        turn_end = json.size() + kPieceBytes;
        if (json.size() >= kLargeBytes) json.Reserve(kLargestBytes);
      }
      if (!filter.Keeps(row)) continue;
      qualifies ? json.Key(absl::StrCat(call.caller.name_space, "/", row.id)) : json.Key(row.id);
      record::WriteJson(row, json);
    }
    json.EndObject();
  });
  KONSUL_RETURN_IF_ERROR(status);
  return response;
}

}  // namespace

absl::StatusOr<bool> ReadEnable(const http::Request& request) {
  const auto text = request.Query("enable");
  if (!text) return absl::InvalidArgumentError("Missing value for enable");
  const std::string value = absl::AsciiStrToLower(*text);
  if (value == "1" || value == "t" || value == "true") return true;
  if (value == "0" || value == "f" || value == "false") return false;
  return absl::InvalidArgumentError(
      absl::StrCat("Invalid value for enable: \"", absl::Utf8SafeCEscape(*text), "\""));
}

api::Answer SetMaintenance(api::Call& call, bool enable, CheckDefinition check) {
  Agent& agent = AgentOf(call);
  KONSUL_RETURN_IF_ERROR(Admit(call, check));
  if (enable) {
    check.notes = std::string(call.request.Query("reason").value_or(""));
    if (check.notes.empty()) check.notes = "Somebody works on it, and has not said why.";
    KONSUL_RETURN_IF_ERROR(agent.RegisterCheck(std::move(check)));
  } else {
    KONSUL_RETURN_IF_ERROR(agent.DeregisterCheck(check.id));
  }
  agent.AwaitCatalog();
  return http::Response();
}

api::Answer ListNamespaces(api::Call& call, api::Handler list) {
  if (!IsForAll(call.request)) return list(call);
  std::vector<std::string> names = {std::string(api::kDefaultNamespace)};
  for (const auto& [name, agent] : call.node.agent->namespaces()) names.push_back(name);
  std::string members;
  for (const std::string& name : names) {
    call.request.name_space = name;
    const api::Answer part = RunIn(name, call, list);
    if (api::IsDenial(part.status())) continue;
    KONSUL_RETURN_IF_ERROR(part.status());
    absl::string_view text = absl::StripAsciiWhitespace(part->body);
    text = absl::StripTrailingAsciiWhitespace(text.substr(1, text.size() - 2));
    absl::StrAppend(&members, members.empty() || text.empty() ? "" : ",", text);
  }
  return http::Response::Json(200, absl::StrCat("{", members, "}"));
}

api::Answer MapReply(api::Call& call, const api::RecordFilter& filter,
                     const std::vector<AgentService>& services) {
  return ReplyWith(call, filter, services);
}

api::Answer MapReply(api::Call& call, const api::RecordFilter& filter,
                     const std::vector<catalog::Check>& checks) {
  return ReplyWith(call, filter, checks);
}

}  // namespace konsul::agent

#include "core/agent/requests.h"

#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/agent/access.h"
#include "core/agent/agent.h"
#include "core/api/reply.h"
#include "core/base/status.h"

namespace konsul::agent {
namespace {

constexpr size_t kPieceBytes = 64 << 10;  // in one turn

template <typename Row>
api::Answer ReplyWith(api::Call& call, const api::RecordFilter& filter,
                      const std::vector<Row>& rows) {
  absl::Status status;
  http::Response response = api::JsonReply(call.request, [&](record::JsonWriter& json) {
    size_t turn_end = kPieceBytes;
    json.BeginObject();
    for (const Row& row : rows) {
      if (json.size() >= turn_end || filter.work() > 0) {
        status = call.node.env.scheduler.YieldInBackground();
        if (!status.ok()) break;
        turn_end = json.size() + kPieceBytes;
      }
      if (!filter.Keeps(row)) continue;
      json.Key(row.id);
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
  Agent& agent = *call.node.agent;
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

api::Answer MapReply(api::Call& call, const api::RecordFilter& filter,
                     const std::vector<AgentService>& services) {
  return ReplyWith(call, filter, services);
}

api::Answer MapReply(api::Call& call, const api::RecordFilter& filter,
                     const std::vector<catalog::Check>& checks) {
  return ReplyWith(call, filter, checks);
}

}  // namespace konsul::agent

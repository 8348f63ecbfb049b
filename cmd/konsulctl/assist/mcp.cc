#include "cmd/konsulctl/assist/mcp.h"

#include <cstdio>
#include <iostream>
#include <optional>
#include <string>

#include "absl/strings/ascii.h"
#include "cmd/konsulctl/assist/commands.h"
#include "core/catalog/kept.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/record/json_writer.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr size_t kMessageBytesMax = 4 << 20, kToolErrorBytesMax = 4096;
constexpr char kStateless[] = "2026-07-28", kWithHandshake[] = "2025-11-25";
constexpr int kParseError = -32700, kInvalidRequest = -32600, kNoSuchMethod = -32601;
constexpr int kInvalidParams = -32602, kUnsupportedVersion = -32022;

json::object RpcError(int code, const char* message, const json::value& data = nullptr) {
  json::object error = {{"code", code}, {"message", message}};
  if (!data.is_null()) error["data"] = data;
  return {{"error", error}};
}

json::object CallTool(Toolbox& tools, JsonView params) {
  const JsonView arguments = params["arguments"];
  const auto page =
      tools.Call(params["name"].Text(), arguments ? arguments.Value() : json::object());
  // An error may quote what others wrote, so it is data too.
  const json::object data = page.value_or(
      json::object{{"error", std::string(page.status().message().substr(0, kToolErrorBytesMax))}});
  const json::object text = {{"type", "text"}, {"text", json::serialize(data)}};
  return {{"content", json::array(1, text)}, {"isError", !page.ok()}};
}

// With "result" or "error".
json::object Dispatch(Toolbox& tools, const std::string& method, JsonView params) {
  const json::array versions = {kStateless, kWithHandshake};
  const json::object server = {{"name", "konsul"}, {"version", KONSUL_VERSION}};
  const std::string version =
      params["_meta"]["io.modelcontextprotocol/protocolVersion"].Text(kWithHandshake);
  if (version != kStateless && version != kWithHandshake)
    return RpcError(kUnsupportedVersion, "Unsupported protocol version",
                    {{"requested", version}, {"supported", versions}});
  json::object result;
  if (method == "initialize" || method == "server/discover") {
    result = {{"capabilities", json::object{{"tools", json::object()}}},
              {"instructions", kToolInstructions}};
  }
  if (method == "initialize") {
    // Tools work alike in the earlier versions. 2025-03-26 alone requires batches.
    std::string agreed = params["protocolVersion"].Text();
    if (agreed == "2025-03-26") agreed = "2024-11-05";
    if (agreed != "2024-11-05" && agreed != "2025-06-18") agreed = kWithHandshake;
    result.insert({{"protocolVersion", agreed}, {"serverInfo", server}});
  } else if (method == "server/discover") {
    result["supportedVersions"] = versions;
  } else if (method == "tools/list") {
    if (!params["cursor"].IsEmpty())
      return RpcError(kInvalidParams, "Invalid cursor: the list has one page");
    result["tools"] = tools.List();
  } else if (method == "tools/call") {
    if (!tools.Has(params["name"].Text()))
      return RpcError(kInvalidParams, "Unknown tool; apply needs -allow-writes");
    result = CallTool(tools, params);
  } else if (method != "ping") {
    return RpcError(kNoSuchMethod, "Method not found");
  }
  if (version == kStateless || method == "server/discover") {
    result.insert({{"resultType", "complete"},
                   {"_meta", json::object{{"io.modelcontextprotocol/serverInfo", server}}}});
    if (method != "tools/call") result.insert({{"ttlMs", 60'000}, {"cacheScope", "private"}});
  }
  return {{"result", result}};
}

absl::StatusOr<Outcome> ServeMcp(Api& api, const flags::Parsed& parsed) {
  Toolbox tools(api, {.program = "mcp", .writes = parsed.GetBool("allow-writes")});
  while (const std::optional<std::string> line = ReadLine(kMessageBytesMax)) {
    const json::value response = RespondToMcp(tools, *line);
    if (response.is_null()) continue;
    // This writer replaces bytes that are not UTF-8.
    record::JsonWriter text(false);
    catalog::CopyJson(response, text);
    if (!(std::cout << text.Take() << "\n" << std::flush)) break;
  }
  return Outcome::Data("");
}

}  // namespace

std::optional<std::string> ReadLine(size_t bytes_max) {
  std::string line;
  int c = 0;
  while ((c = std::getchar()) != EOF && c != '\n') {
    if (line.size() <= bytes_max) line += static_cast<char>(c);
  }

  return c == EOF && line.empty() ? std::nullopt : std::optional(line);
}

json::value RespondToMcp(Toolbox& tools, const std::string& line) {
  if (absl::StripAsciiWhitespace(line).empty()) return nullptr;
  const absl::StatusOr<json::value> parsed = record::ParseJson(line);
  const JsonView message(parsed.ok() ? &*parsed : nullptr);
  const json::value& id = message["id"].Value();
  const std::string method = message["method"].Text();
  const bool has_id = id.is_string() || id.is_number();
  json::object response;
  if (!parsed.ok() || line.size() > kMessageBytesMax) {
    response = RpcError(kParseError, "A message is one line of JSON, of at most 4 MiB");
  } else if (method.empty() ? message["result"] || message["error"]
                            : !message.Object().contains("id")) {
    return nullptr;  // a response or a notification
  } else if (!has_id || method.empty() || message["jsonrpc"].Text() != "2.0") {
    response = RpcError(kInvalidRequest, "A request has jsonrpc, id and method");
  } else {
    response = Dispatch(tools, method, message["params"]);
  }
  response["jsonrpc"] = "2.0";
  if (has_id) response["id"] = id;
  return response;
}

Command McpCommand() {
  return {"mcp",
          "",
          "Serve tools to an AI assistant, by the Model Context Protocol on standard input.\n\n"
          "Uses your token. Results include KV values and check output, but no secret prefix.",
          {{"allow-writes", flags::Kind::kBool, "", "Offer the tool that carries out a preview."}},
          0,
          0,
          ServeMcp};
}

}  // namespace konsul::ctl

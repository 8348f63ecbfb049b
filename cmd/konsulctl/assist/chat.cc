// `konsulctl ask` with a model, by OpenAI's chat completions API.
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/assist/commands.h"
#include "cmd/konsulctl/assist/suggest.h"
#include "cmd/konsulctl/assist/tools.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/confirm.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/outside.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using record::JsonView;

// Servers refuse a limit above the model's context, so it starts low and grows when necessary.
constexpr uint64_t kReplyTokensFirst = 1024, kReplyTokensMin = 64, kReplyGrowth = 4;
constexpr uint64_t kReasoningTokensFirst = 16'384, kReplyTokensMax = 65'536;
constexpr size_t kRoundsMax = 8, kCallsMax = 8, kChatPageBytes = 4096;
constexpr size_t kFramingTokens = 512;  // that a chat template adds
constexpr Duration kModelTimeout = 5min;

void Tell(const std::string& text) { std::cerr << EscapeControls(text, "\n") << "\n"; }

std::string CompletionsUrl(absl::string_view base) {
  const size_t query = std::min(base.find('?'), base.size());
  return absl::StrCat(absl::StripSuffix(base.substr(0, query), "/"), "/chat/completions",
                      base.substr(query));
}

// Null if they are malformed.
json::value CallArguments(JsonView call) {
  const JsonView given = call["function"]["arguments"];
  return given.Value().is_object() ? given.Value()
                                   : record::ParseJson(given.Text("{}")).value_or(nullptr);
}

// A reply as part of the next request. Some servers need its reasoning back, and some fail on
// arguments that were cut off.
json::object Echo(JsonView message, const std::string& text) {
  json::object echo = {{"role", "assistant"}, {"content", text}};
  if (message["reasoning_content"])
    echo["reasoning_content"] = message["reasoning_content"].Value();
  json::array calls;
  for (const JsonView call : message["tool_calls"].List()) {
    const json::value arguments = CallArguments(call);
    calls.emplace_back(call.Object()).get_object()["function"] = {
        {"name", call["function"]["name"].Text()},
        {"arguments", json::serialize(JsonView(arguments).Object())}};
  }
  if (!calls.empty()) echo["tool_calls"] = std::move(calls);
  return echo;
}

// Whether the token limit has ended a reply before its text, or after reasoning took a share.
bool WasCutOffByReasoning(JsonView reply) {
  const JsonView choice = reply.At("/choices/0"), message = choice["message"];
  return choice["finish_reason"].Text() == "length" &&
         ((message["content"].IsEmpty() && message["tool_calls"].IsEmpty()) ||
          !message["reasoning_content"].IsEmpty() || !message["reasoning"].IsEmpty() ||
          !reply.At("/usage/completion_tokens_details/reasoning_tokens").IsEmpty());
}

class Conversation {
 public:
  Conversation(const cloud::Web& web, Toolbox& tools, const flags::Parsed& parsed, std::string key,
               uint64_t budget)
      : web_(web),
        tools_(tools),
        key_(std::move(key)),
        model_(parsed.Get("model")),
        url_(CompletionsUrl(parsed.Get("model-url"))),
        budget_(budget) {
    messages_.push_back(
        {{"role", "system"},
         {"content", absl::StrCat(kToolInstructions, " Answer briefly, from tool results.")}});
    for (const json::value& each : tools.List()) {
      const json::object function = {{"name", each.at("name")},
                                     {"description", each.at("description")},
                                     {"parameters", each.at("inputSchema")}};
      functions_.push_back({{"type", "function"}, {"function", function}});
    }
  }

  absl::Status Answer(const std::string& question) {
    KONSUL_RETURN_IF_ERROR(CheckQuestion(question));
    messages_.push_back({{"role", "user"}, {"content", question}});
    for (size_t round = 0; round < kRoundsMax; ++round) {
      const absl::StatusOr<json::value> reply = CompleteWithRoom();
      // Some models refuse two questions in a row.
      if (!reply.ok() && round == 0) messages_.pop_back();
      KONSUL_RETURN_IF_ERROR(reply.status());
      const JsonView choice = JsonView(*reply).At("/choices/0"), message = choice["message"];
      if (!message)
        return absl::UnknownError(
            "The response has no message; is -model-url an OpenAI-compatible API?");
      const std::vector<JsonView> calls = message["tool_calls"].List();
      std::string text = message["content"].Text();
      for (const JsonView part : message["content"].List()) text += part["text"].Text();
      if (!text.empty()) std::cout << EscapeControls(text, "\n\t") << "\n" << std::flush;
      if (choice["finish_reason"].Text() == "length")
        Tell("The answer was cut off at its token limit.");
      if (text.empty() && calls.empty()) return absl::UnknownError("The model gave no answer");
      messages_.push_back(Echo(message, text));
      if (calls.empty()) {
        Tell(absl::StrCat("Used ", used_, " of ", budget_, " tokens."));
        return absl::OkStatus();
      }
      if (calls.size() > kCallsMax) break;

      for (const JsonView call : calls) RunCall(call);
    }
    return absl::ResourceExhaustedError("The model keeps calling tools; ask a narrower question");
  }

 private:
  // Repeats the request with a higher limit while the model uses it up for reasoning.
  absl::StatusOr<json::value> CompleteWithRoom() {
    while (true) {
      KONSUL_ASSIGN_OR_RETURN(json::value reply, Complete());
      if (!WasCutOffByReasoning(JsonView(reply))) return reply;
      if (least_tokens_ > kReplyTokensMax) {
        return absl::ResourceExhaustedError(absl::StrCat(
            "The model reasons for over ", kReplyTokensMax, " tokens; ask a narrower question"));
      }
      reply_tokens_ = std::min(reply_tokens_ * kReplyGrowth, kReplyTokensMax);
      Tell("The model's reasoning used up the token limit of a reply.");
    }
  }

  absl::StatusOr<json::value> Complete() {
    json::object body = {{"model", model_}, {"messages", messages_}, {"tools", functions_}};
    // No token is shorter than a byte. What was sent before has been counted exactly.
    const size_t bytes = json::serialize(body).size();
    const uint64_t prompt = counted_tokens_ + (bytes - counted_bytes_) + kFramingTokens;
    if (used_ + prompt + least_tokens_ > budget_) {
      return absl::ResourceExhaustedError(absl::StrCat("Used ", used_, " of ", budget_,
                                                       " tokens, and the next request may take ",
                                                       prompt + least_tokens_, "; raise -budget"));
    }
    const uint64_t most = std::min(reply_tokens_, budget_ - used_ - prompt);
    body[limit_field_] = most;
    http::Request request = {.method = "POST", .body = json::serialize(body)};
    request.headers.Add("Content-Type", "application/json");
    if (!key_.empty()) request.headers.Add("Authorization", "Bearer " + key_);
    absl::StatusOr<json::value> reply =
        web_.Json(url_, std::move(request), web_.env.After(kModelTimeout));
    // OpenAI's reasoning models refuse the field that other servers know.
    constexpr char kNewer[] = "max_completion_tokens";
    if (absl::StrContains(reply.status().message(), kNewer) &&
        std::exchange(limit_field_, kNewer) != kNewer) {
      reply_tokens_ = std::max(reply_tokens_, kReasoningTokensFirst);
      return Complete();
    }
    KONSUL_RETURN_IF_ERROR(reply.status());
    const JsonView usage = JsonView(*reply)["usage"];
    const auto sent = static_cast<uint64_t>(usage["prompt_tokens"].Count());
    used_ += sent == 0 ? prompt + most
                       : sent + static_cast<uint64_t>(usage["completion_tokens"].Count());
    // A repetition is useless unless it gets more.
    least_tokens_ = WasCutOffByReasoning(JsonView(*reply)) ? most + 1 : kReplyTokensMin;
    counted_tokens_ = sent;
    counted_bytes_ = sent == 0 ? 0 : bytes;
    return reply;
  }

  void RunCall(JsonView call) {
    const auto page = tools_.Call(call["function"]["name"].Text(), CallArguments(call));
    const std::string error(page.status().message().substr(0, kChatPageBytes));
    const std::string result =
        page.ok() ? json::serialize(*page) : absl::StrCat(R"({"error":)", JsonString(error), "}");
    Tell(page.ok() ? absl::StrCat("  Sending its result, ", result.size(), " bytes.")
                   : "  Sending the error: " + error);
    messages_.push_back(
        {{"role", "tool"}, {"tool_call_id", call["id"].Text()}, {"content", result}});
  }

  const cloud::Web& web_;
  Toolbox& tools_;
  const std::string key_, model_, url_;
  const uint64_t budget_;
  std::string limit_field_ = "max_tokens";
  json::array messages_, functions_;
  uint64_t reply_tokens_ = kReplyTokensFirst, least_tokens_ = kReplyTokensMin;  // of the next reply
  uint64_t used_ = 0, counted_tokens_ = 0, counted_bytes_ = 0;
};

}  // namespace

absl::StatusOr<Outcome> Converse(Api& api, const flags::Parsed& parsed) {
  const auto budget = flags::ParseNumber(parsed.Get("budget", "50000"), 1, 10'000'000);
  const bool values = parsed.GetBool("send-values"), writes = parsed.GetBool("allow-writes");
  if (!budget) return absl::InvalidArgumentError("-budget must be from 1 to 10000000");
  if (parsed.Get("model").empty()) return absl::InvalidArgumentError("-model-url needs -model");
  if (writes && !values)
    return absl::InvalidArgumentError(
        "-allow-writes needs -send-values, since previews hold values");
  if (WantsJson(parsed) || parsed.Has("run"))
    return absl::InvalidArgumentError("-format=json and -run work without -model-url");
  std::string key;
  if (parsed.Has("api-key-file")) {
    KONSUL_ASSIGN_OR_RETURN(key, ReadFile(parsed.Get("api-key-file")));
    key = TrimSecret(key);
  }
  KONSUL_ASSIGN_OR_RETURN(const auto outside, Outside::Open(api.env(), "", "SSL_CERT_FILE"));
  const auto confirm = [&](const std::string& preview) {
    Tell(preview);
    return Agrees("The model wants to apply this. Continue?");
  };
  Toolbox tools(api, {"ask", writes, values, kChatPageBytes,
                      [](const std::string& line) { Tell("$ " + line); }, confirm});
  Conversation conversation(outside->web, tools, parsed, std::move(key), *budget);
  Tell(absl::StrCat(
      "Sending to ", parsed.Get("model-url"),
      ": your questions, the tool list, and the results of the commands shown.\n",
      values ? "These may hold KV values and check output, but no secret prefix or token."
             : "Tools that return KV values or check output need -send-values."));
  if (!parsed.positional.empty()) {
    KONSUL_RETURN_IF_ERROR(conversation.Answer(absl::StrJoin(parsed.positional, " ")));
    return Outcome();
  }
  Outcome outcome;
  while (true) {
    std::cerr << "> ";
    const std::optional<std::string> question = ReadLine(kQuestionBytesMax);
    if (!question) return outcome;
    if (absl::StripAsciiWhitespace(*question).empty()) continue;
    const absl::Status status = conversation.Answer(*question);
    if (status.ok()) continue;
    // The conversation outlasts a rate limit or an outage of the model.
    if (!absl::IsUnavailable(status)) return status;
    Tell(absl::StrCat("Error! ", status.message()));
    outcome.code = kExitFailure;
  }
}

}  // namespace konsul::ctl

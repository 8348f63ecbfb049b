#include "sim/script/interpreter.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "sim/script/client.h"
#include "sim/script/functions.h"

namespace konsul::script {
namespace {

constexpr size_t kFailuresMax = 10, kLoggedMax = 16 << 10;
constexpr int64_t kStepsMax = 1'000'000;

std::string Printable(absl::string_view text, size_t most) {
  return absl::StrReplaceAll(absl::CHexEscape(text.substr(0, most)),
                             {{"\\\"", "\""}, {"\\'", "'"}, {"\\\\", "\\"}});
}

absl::Status AtLine(const Line& line, const absl::Status& status) {
  if (status.ok()) return status;
  return {status.code(), absl::StrCat("line ", line.number, " (", line.word, " ",
                                      line.rest.substr(0, 80), "): ", status.message())};
}

class Interpreter {
 public:
  Interpreter(const env::Env& env, const Nodes& nodes, Mock& mock, const std::string& root)
      : env_(env),
        client_(env, nodes, mock, root),
        variables_{{"root", root}, {"mock", mock.ip()}} {}

  Outcome Run(const Steps& steps) {
    // If this fails, so does the first request.
    client_.Do("ready", "", {}).IgnoreError();
    for (const Step& step : steps) {
      const absl::Status status = Execute(step);
      if (status.ok()) continue;
      if (env_.scheduler.cancelled()) break;
      outcome_.failures.push_back(absl::StrCat(Printable(status.message(), 2000),
                                               "; the last node was ", client_.last_node()));
      if (absl::IsInvalidArgument(status) || outcome_.failures.size() == kFailuresMax) break;
    }
    return outcome_;
  }

 private:
  absl::StatusOr<std::string> Call(const std::string& name, const Arguments& given) {
    if (size_t n = 0; given.empty() && absl::SimpleAtoi(name, &n) && n > 0)
      return n <= arguments_.size() ? arguments_[n - 1] : "";
    if (given.empty() && variables_.contains(name)) return variables_[name];
    if (given.size() != 1 || (name != "ip" && name != "node")) return functions_.Call(name, given);
    KONSUL_ASSIGN_OR_RETURN(const Node node, client_.Pick(given[0]));
    return name == "ip" ? node.ip : node.name;
  }

  absl::Status Execute(const Step& step) {
    if (step.word == "define") {
      macros_[step.rest] = &step.block;
      return absl::OkStatus();
    }
    return AtLine(step, step.word == "for" || step.word == "repeat" ? Loop(step) : Retry(step));
  }

  absl::Status ExecuteAll(const Steps& steps) {
    if (depth_ == kDepthMax) return absl::InvalidArgumentError("calls are nested too deeply");
    if (++blocks_ > kStepsMax) return absl::InvalidArgumentError("over a million blocks have run");
    ++depth_;
    absl::Status status;
    for (size_t i = 0; i < steps.size() && status.ok(); ++i) status = Execute(steps[i]);
    --depth_;
    return status;
  }

  absl::Status Loop(const Step& step) {
    absl::string_view rest = step.rest;
    const std::string name = step.word == "for" ? TakeWord(rest) : "i";
    KONSUL_ASSIGN_OR_RETURN(Arguments values, ExpandList(rest, call_));
    if (values.empty()) return absl::InvalidArgumentError("the values or the count are missing");
    if (step.word == "repeat") {
      KONSUL_ASSIGN_OR_RETURN(const int64_t count, ReadNumber(values[0], 1, kStepsMax));
      for (values.clear(); std::ssize(values) < count;)
        values.push_back(absl::StrCat(values.size() + 1));
    }
    for (const std::string& value : values) {
      variables_[name] = value;
      if (const absl::Status status = ExecuteAll(step.block); !status.ok())
        return Annotate(status, "with " + value.substr(0, 80));
    }
    return absl::OkStatus();
  }

  absl::Status Retry(const Step& step) {
    if (step.within.empty()) return Attempt(step);
    KONSUL_ASSIGN_OR_RETURN(const Duration limit, ReadDuration(step.within));
    const Instant end = env_.After(limit);
    for (Duration pause = 20ms;; pause = std::min<Duration>(2 * pause, 20ms + limit / 10)) {
      absl::Status status = Attempt(step);
      if (status.ok() || absl::IsInvalidArgument(status) || env_.clock.Now() >= end) return status;
      KONSUL_RETURN_IF_ERROR(env_.Sleep(pause));
    }
  }

  absl::Status Attempt(const Step& step) {
    if (const auto macro = macros_.find(step.word); macro != macros_.end()) {
      KONSUL_ASSIGN_OR_RETURN(Arguments arguments, ExpandList(step.rest, call_));
      std::swap(arguments, arguments_);
      const absl::Status status = ExecuteAll(*macro->second);
      std::swap(arguments, arguments_);
      KONSUL_RETURN_IF_ERROR(status);
    } else {
      KONSUL_RETURN_IF_ERROR(Perform(step));
    }
    for (const Line& line : step.details) {
      if (line.word != ">") KONSUL_RETURN_IF_ERROR(AtLine(line, Check(line)));
    }
    return absl::OkStatus();
  }

  absl::Status Perform(const Step& step) {
    KONSUL_ASSIGN_OR_RETURN(const std::string operands, Expand(step.rest, call_));
    absl::string_view rest = operands;
    const std::string name = TakeWord(rest);
    if (step.word == "var") {
      variables_[name] = std::string(rest);
      return absl::OkStatus();
    }
    http::Headers headers;
    for (const Line& line : step.details) {
      if (line.word != ">") continue;
      KONSUL_ASSIGN_OR_RETURN(const std::string header, Expand(line.rest, call_));
      absl::string_view value = header;
      const std::string key = TakeWord(value);
      headers.Add(absl::StripSuffix(key, ":"), value);
    }
    const Instant began = env_.clock.Now();
    absl::StatusOr<Result> result = client_.Do(step.word, operands, std::move(headers));
    if (absl::IsInvalidArgument(result.status())) return result.status();
    result_ = result.ok() ? *std::move(result) : Result{0, result.status().ToString()};
    result_.elapsed = env_.clock.Now() - began;
    if (env_.logger.Enabled(LogLevel::kInfo)) {
      env_.logger.Info("script", absl::StrCat("line ", step.number, ": ", step.word, " ",
                                              Printable(operands, 100), " => ", result_.status, " ",
                                              Printable(result_.body, kLoggedMax)));
    }
    if (step.word == "token") variables_[name] = Capture(result_, "/SecretID").value_or("");
    const bool has_status = std::ranges::count(step.details, "<", &Line::word) > 0;
    return has_status ? absl::OkStatus() : Expect(result_, "<", "200");
  }

  absl::Status Check(const Line& line) {
    KONSUL_ASSIGN_OR_RETURN(const std::string operands, Expand(line.rest, call_));
    ++outcome_.checked;
    if (line.word != "let") return Expect(result_, line.word, operands);
    absl::string_view rest = operands;
    const std::string name = TakeWord(rest);
    KONSUL_ASSIGN_OR_RETURN(variables_[name], Capture(result_, rest));
    return absl::OkStatus();
  }

  const env::Env& env_;
  Client client_;
  Functions functions_{env_.clock, env_.random.Fork("functions")};
  const std::function<absl::StatusOr<std::string>(const std::string&, const Arguments&)> call_ =
      std::bind_front(&Interpreter::Call, this);
  std::map<std::string, std::string> variables_;
  std::map<std::string, const Steps*> macros_;
  Arguments arguments_;  // of the innermost macro
  Result result_;        // of the last command
  size_t depth_ = 0;
  int64_t blocks_ = 0;
  Outcome outcome_;
};

}  // namespace

absl::Status Prepare(Steps& steps, const Nodes& nodes, const Mock& mock, const std::string& root) {
  const auto call = [&](const std::string& name, const Arguments&) -> absl::StatusOr<std::string> {
    if (name == "mock" || name == "root") return name == "mock" ? mock.ip() : root;
    return absl::InvalidArgumentError("only $(mock) and $(root) exist before the nodes start");
  };
  for (; !steps.empty() && steps[0].word == "set" && steps[0].details.empty();
       steps.erase(steps.begin())) {
    const absl::StatusOr<std::string> text = Expand(steps[0].rest, call);
    KONSUL_RETURN_IF_ERROR(AtLine(steps[0], text.ok() ? Configure(nodes, *text) : text.status()));
  }
  return absl::OkStatus();
}

Outcome Run(const env::Env& env, const Steps& steps, const Nodes& nodes, Mock& mock,
            const std::string& root) {
  fiber::Group serving(env.scheduler);
  serving.Spawn("mock", [&] { mock.Serve(env); });
  return Interpreter(env, nodes, mock, root).Run(steps);
}

}  // namespace konsul::script

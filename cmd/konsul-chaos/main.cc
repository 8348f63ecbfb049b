// konsul-chaos: runs chaos experiments in the simulator and against real processes. Users call it
// as `konsulctl chaos`.
#include <algorithm>
#include <cstdio>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/flags/nearest.h"
#include "cmd/konsul-chaos/commands.h"
#include "cmd/konsul-chaos/text.h"
#include "cmd/konsulctl/chaos.h"
#include "core/base/status.h"

namespace konsul::chaos::cli {
namespace {

using Handler = absl::StatusOr<int>(const flags::Parsed&);

absl::Status CheckUsage(const ctl::Command& command, const flags::Parsed& parsed) {
  if (parsed.positional.size() < command.arguments_min) {
    return absl::InvalidArgumentError("missing argument: " + command.arguments);
  }
  if (parsed.positional.size() > command.arguments_max) {
    return absl::InvalidArgumentError(
        absl::StrCat("unexpected argument \"", parsed.positional[command.arguments_max], "\""));
  }
  for (const flags::Flag& flag : command.flags) {
    if (flag.choices.empty() || !parsed.Has(flag.name)) continue;
    if (std::ranges::count(flag.choices, parsed.Get(flag.name)) > 0) continue;
    return absl::InvalidArgumentError(absl::StrCat("-", flag.name, " must be one of ",
                                                   absl::StrJoin(flag.choices, ", "), ", not \"",
                                                   parsed.Get(flag.name), "\""));
  }
  return absl::OkStatus();
}

int Dispatch(const ctl::Command& command, Handler* handler, const std::vector<std::string>& args) {
  const std::string name = "konsulctl " + command.words;
  const absl::StatusOr<flags::Parsed> parsed = flags::Parse(command.flags, args);
  if (parsed.ok() && parsed->help) {
    Print(absl::StrCat("Usage: ", name, " [FLAGS] ", command.arguments, "\n\n", command.help,
                       "\n\nFlags:\n", flags::Help(command.flags)));
    return 0;
  }
  const absl::Status usage = parsed.ok() ? CheckUsage(command, *parsed) : parsed.status();
  if (!usage.ok()) {
    Note(absl::StrCat(name, ": ", usage.message(), "\nRun `", name, " -h` for help."));
    return kExitError;
  }
  const absl::StatusOr<int> code = handler(*parsed);
  if (!code.ok()) Note(absl::StrCat(name, ": ", code.status().message()));
  if (code.value_or(kExitError) == 0 && std::ferror(stdout) != 0) {
    Note(name + ": cannot write to standard output");
    return kExitError;
  }
  return code.value_or(kExitError);
}

int Main(const std::vector<std::string>& args) {
  const std::map<std::string, Handler*> handlers = {
      {"list", ListCommand},      {"validate", ValidateCommand}, {"plan", PlanCommand},
      {"run", RunCommand},        {"schedule", ScheduleCommand}, {"report", ReportCommand},
      {"recover", RecoverCommand}};
  const std::string word = args.empty() ? "" : args[0];
  for (const ctl::Command& command : ctl::ChaosCommands()) {
    if (command.words != "chaos " + word) continue;
    return Dispatch(command, handlers.at(word), {args.begin() + 1, args.end()});
  }
  if (word == "-h" || word == "-help" || word == "--help" || word == "help") {
    Print(ctl::ChaosUsage());
    return 0;
  }
  if (!word.empty()) {
    std::vector<std::string> words;
    for (const auto& [name, handler] : handlers) words.push_back(name);
    Note(absl::StrCat("konsul-chaos: unknown command \"", word, "\"",
                      flags::DidYouMean(word, words)));
  }
  std::fputs(ctl::ChaosUsage().c_str(), stderr);
  return kExitError;
}

}  // namespace
}  // namespace konsul::chaos::cli

int main(int argc, char** argv) {
  return konsul::chaos::cli::Main(std::vector<std::string>(argv + 1, argv + argc));
}

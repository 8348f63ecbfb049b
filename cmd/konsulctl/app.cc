#include "cmd/konsulctl/app.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <csignal>
#include <cstddef>
#include <iostream>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/types/span.h"
#include "cmd/client/client_world.h"
#include "cmd/flags/nearest.h"
#include "cmd/konsulctl/aliases.h"
#include "cmd/konsulctl/chaos.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/confirm.h"
#include "cmd/konsulctl/usage.h"
#include "cmd/konsulctl/visibility.h"
#include "core/base/escape.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

bool IsHelp(const std::string& arg) { return arg == "-h" || arg == "-help" || arg == "--help"; }

// Every failure is printed here. Messages from Consul's commands begin with "Error" already.
void PrintFailure(absl::string_view message) {
  std::cerr << (absl::StartsWith(message, "Error") ? "" : "Error! ")
            << EscapeControls(message, "\n\t") << "\n";
}

int UsageError(const Command& command, absl::string_view message) {
  PrintFailure(absl::StrCat(message, "\nRun `konsulctl ", command.words, " -h` for usage."));
  return kExitUsage;
}

absl::StatusOr<Outcome> AskServer(const Command& command, const flags::Parsed& parsed,
                                  const Variables& variables) {
  KONSUL_ASSIGN_OR_RETURN(const Api::Options options, ApiOptions(parsed, variables));
  absl::StatusOr<Outcome> outcome;
  HostCommand* const* host_command = std::get_if<HostCommand*>(&command.run);
  // As in consul-template, these reload and stop it under nohup and in a script's background too.
  if (command.words == "template") {
    for (const int each : {SIGHUP, SIGINT}) std::signal(each, SIG_DFL);
  }
  client::ClientWorld world(host_command != nullptr);
  world.Run([&](const env::Env& env) {
    const auto opened = Api::Open(env, ServerAddress(parsed, variables), options);
    if (!opened.ok()) {
      outcome = opened.status();
      return;
    }
    Api& api = **opened;
    outcome = host_command != nullptr
                  ? (*host_command)(api, world.host(), parsed)
                  : RunExplained(std::get<ServerCommand*>(command.run), api, parsed);
  });
  return outcome;
}

// For -format=json, wraps the result of a command that has only a message to print.
void MakeJson(Outcome& outcome) {
  boost::system::error_code whole, first_line;
  boost::json::parse(outcome.out, whole);
  boost::json::parse(std::string(FirstLine(outcome.out)), first_line);
  if (outcome.is_data || !whole || !first_line || (outcome.out.empty() && !outcome.error.empty()))
    return;
  const boost::json::object result = {
      {"Success", outcome.ExitCode() == kExitOk},
      {"Message", std::string(absl::StripTrailingAsciiWhitespace(outcome.out))}};
  outcome.out = boost::json::serialize(result) + "\n";
}

int RunCommand(const Command& command, const Words& args, const Variables& variables) {
  const absl::StatusOr<flags::Parsed> parsed = ParseFor(command, args);
  if (!parsed.ok()) return UsageError(command, parsed.status().message());
  if (parsed->help) {
    std::cout << HelpOf(command);
    return kExitOk;
  }
  if (!Confirm(command.words, *parsed, ServerAddress(*parsed, variables))) {
    std::cerr << "Cancelled; nothing was changed.\n";
    return kExitFailure;
  }
  OfflineCommand* const* offline_command = std::get_if<OfflineCommand*>(&command.run);
  absl::StatusOr<Outcome> outcome = offline_command != nullptr
                                        ? (*offline_command)(*parsed)
                                        : AskServer(command, *parsed, variables);
  if (absl::IsInvalidArgument(outcome.status()) &&
      !absl::StartsWith(outcome.status().message(), "Error")) {
    return UsageError(command, outcome.status().message());
  }
  if (!outcome.ok()) {
    PrintFailure(outcome.status().message());
    return kExitFailure;
  }
  if (WantsJson(*parsed) && std::holds_alternative<ServerCommand*>(command.run)) MakeJson(*outcome);
  std::cout << (outcome->is_data ? outcome->out : EscapeControls(outcome->out, "\n\t"))
            << std::flush;
  if (!outcome->error.empty() && outcome->ExitCode() == kExitFailure) {
    PrintFailure(outcome->error);
  } else if (!outcome->error.empty()) {
    std::cerr << EscapeControls(outcome->error, "\n\t") << "\n";
  }
  return std::cout.good() ? outcome->ExitCode() : kExitFailure;
}

// Consul's commands for what Konsul does not have.
constexpr absl::string_view kNotThereYet[] = {"exec", "partition"};
constexpr absl::string_view kOfKonsul[] = {"agent", "recover", "validate"};
// They end or lose something: no other word may become the advice to do that.
constexpr absl::string_view kNeverAdvised[] = {
    "delete",  "deregister", "destroy", "force-leave", "leave",  "logout", "remove-peer",
    "restore", "remove",     "promote", "demote",      "accept", "revoke"};

bool IsIn(absl::Span<const absl::string_view> words, absl::string_view word) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

int UnknownCommand(const Words& group, const std::string& word) {
  if (group.empty() && IsIn(kNotThereYet, word)) {
    PrintFailure(absl::StrCat("`", word, "` is not supported"));
    return kExitUsage;
  }
  if (group.empty() && IsIn(kOfKonsul, word)) {
    PrintFailure(absl::StrCat("run `konsul ", word, "` instead"));
    return kExitUsage;
  }
  Words next;
  for (const Command& command : Commands()) {
    const Words words = WordsOf(command);
    if (!BeginsWith(words, group) || IsIn(kNeverAdvised, words[group.size()])) continue;
    next.push_back(words[group.size()]);
  }
  const std::string before = absl::StrCat(absl::StrJoin(group, " "), group.empty() ? "" : " ");
  PrintFailure(absl::StrCat("unknown command \"", before, word, "\"",
                            flags::DidYouMean(word, next, before), "\nRun `konsulctl ",
                            group.empty() ? "help all" : before + "-h", "` to list the commands."));
  return kExitUsage;
}

// No command as it stands: tells which ones there are, of the same group if there is one.
int ExplainUsage(const Words& args) {
  const std::vector<Command> commands = Commands();
  const auto is_group = [&](const Words& words) {
    return std::any_of(commands.begin(), commands.end(),
                       [&](const Command& command) { return BeginsWith(WordsOf(command), words); });
  };
  Words group;
  for (const std::string& arg : args) {
    group.push_back(arg);
    if (is_group(group)) continue;
    group.pop_back();
    if (IsHelp(arg)) {
      std::cout << Usage(group);
      return kExitOk;
    }
    return UnknownCommand(group, arg);
  }
  std::cerr << Usage(group);
  return kExitUsage;
}

}  // namespace

int Main(const std::vector<std::string>& args, const Variables& variables) {
  if (args.size() == 1 && (args[0] == "-version" || args[0] == "--version")) {
    return Main({"version"}, variables);
  }
  if (!args.empty() && args[0] == "help") {
    Words topic(args.begin() + 1, args.end());
    if (topic == Words{"all"} || topic == Words{"flags"}) {
      std::cout << (topic[0] == "all" ? AllCommands() : flags::Help(GlobalFlags()));
      return kExitOk;
    }
    topic.emplace_back("-h");
    return Main(topic, variables);
  }
  // As Consul has it: `event -name=deploy`.
  if (args.size() > 1 && args[0] == "event" && absl::StartsWith(args[1], "-") && !IsHelp(args[1])) {
    Words fire = args;
    fire.insert(fire.begin() + 1, "fire");
    return Main(fire, variables);
  }
  const std::optional<Invocation> found = FindCommand(args);
  if (!found) return ExplainUsage(ExpandAlias(args));
  // Help must work where konsul-chaos is not installed.
  if (IsChaos(found->command) && !(args.size() == 3 && IsHelp(args[2]))) {
    return ExecChaos({args.begin() + 1, args.end()});
  }
  return RunCommand(found->command, found->args, variables);
}

}  // namespace konsul::ctl

// `konsulctl ask` without a model: prints suggestions, and runs the first on request.
#include <unistd.h>

#include <iostream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/assist/commands.h"
#include "cmd/konsulctl/assist/suggest.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/confirm.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/escape.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

std::vector<flags::Flag> ModelFlags() {
  using flags::Kind;
  return {{"model-url", Kind::kString, "URL",
           "An OpenAI-compatible API, such as http://localhost:11434/v1."},
          {"model", Kind::kString, "NAME", "The model to use there."},
          {"api-key-file", Kind::kString, "FILE", "A file with the key of that API."},
          {"budget", Kind::kString, "N", "Tokens for the whole conversation. Default: 50000."},
          {"send-values", Kind::kBool, "", "Let the model read KV values and check output."},
          {"allow-writes", Kind::kBool, "", "Let the model propose changes, which you confirm."}};
}

// Replaces this process, so the command has the terminal and the exit code.
absl::StatusOr<Outcome> RunSuggestion(const Api& api, const Suggestion& suggestion,
                                      const flags::Parsed& parsed) {
  std::cerr << "$ " << EscapeControls(CommandLine(suggestion.words)) << "\n";
  if (!suggestion.complete)
    return Outcome::Failed("Not run: replace the words in capitals, and run it yourself.");
  if (suggestion.writes && !Agrees("This can change things (agent " + api.address() + "). Run it?"))
    return Outcome::Failed(
        "Not run: a command that can change things needs confirmation on a terminal.");
  Words words = suggestion.words;
  for (const auto& [name, values] : parsed.values) {
    if (name == "run") continue;
    words.insert(words.begin() + static_cast<ptrdiff_t>(suggestion.command_words),
                 absl::StrCat("-", name, "=", values.back()));
  }
  words.insert(words.begin(), "konsulctl");
  std::vector<char*> arguments;
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  execv("/proc/self/exe", arguments.data());
  return absl::ErrnoToStatus(errno, "cannot run konsulctl");
}

absl::StatusOr<Outcome> RunAsk(Api& api, const flags::Parsed& parsed) {
  if (parsed.Has("model-url")) return Converse(api, parsed);
  for (const flags::Flag& flag : ModelFlags()) {
    if (parsed.Has(flag.name))
      return absl::InvalidArgumentError("-" + flag.name + " needs -model-url");
  }
  if (WantsJson(parsed) && parsed.GetBool("run"))
    return absl::InvalidArgumentError("-format=json runs nothing; remove -run");
  const std::string question = absl::StrJoin(parsed.positional, " ");
  KONSUL_RETURN_IF_ERROR(CheckQuestion(question));
  const std::vector<Suggestion> found = Suggest(ReadQuestion(&api, question));
  Outcome outcome = {.explained = true};
  if (found.empty())
    outcome.error = "No command matches the question. `konsulctl help all` lists them.";
  if (!found.empty() && parsed.GetBool("run")) return RunSuggestion(api, found[0], parsed);
  for (const Suggestion& each : absl::MakeSpan(found).subspan(0, 3)) {
    absl::StrAppend(&outcome.out, CommandLine(each.words), "\n    ", each.help, "\n");
  }
  if (!found.empty()) {
    const auto command = absl::MakeSpan(found[0].words).subspan(0, found[0].command_words);
    absl::StrAppend(&outcome.out, "\nFor details, run `konsulctl help ",
                    absl::StrJoin(command, " "), "`.\n");
  }
  if (WantsJson(parsed)) outcome.out = PrettyJson(SuggestionsJson(found));
  return outcome;
}

}  // namespace

Command AskCommand() {
  std::vector<flags::Flag> own = ModelFlags();
  own.insert(own.begin(), {"run", flags::Kind::kBool, "",
                           "Run the first suggestion. A write needs confirmation."});
  return {
      "ask",
      "[QUESTION...]",
      "Find the command for a question in English.\n\n"
      "Needs no model, and takes names from the cluster if an agent responds. With -model-url,\n"
      "a model answers with the tools of `mcp`; without a question, it holds a conversation.",
      own,
      0,
      kAnyNumber,
      RunAsk};
}

}  // namespace konsul::ctl

#include "cmd/konsulctl/usage.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/chaos.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/confirm.h"
#include "cmd/konsulctl/durations.h"
#include "cmd/konsulctl/examples.h"
#include "core/base/status.h"

namespace konsul::ctl {

Words WordsOf(const Command& command) { return absl::StrSplit(command.words, ' '); }

bool BeginsWith(const Words& words, const Words& beginning) {
  return words.size() >= beginning.size() &&
         std::equal(beginning.begin(), beginning.end(), words.begin());
}

absl::string_view FirstLine(absl::string_view text) { return text.substr(0, text.find('\n')); }

std::string CommandLine(const Words& words) {
  std::string line = "konsulctl";
  for (const std::string& word : words) {
    const bool plain = !word.empty() && std::ranges::all_of(word, [](unsigned char c) {
      return absl::ascii_isalnum(c) || absl::StrContains("-_./:=@", static_cast<char>(c));
    });
    line += plain ? " " + word : " '" + absl::StrReplaceAll(word, {{"'", R"('\'')"}}) + "'";
  }
  return line;
}

std::vector<flags::Flag> FlagsOf(const Command& command) {
  std::vector<flags::Flag> all = command.flags;
  if (IsChaos(command)) return all;
  if (MayConfirm(command.words)) {
    all.push_back({"yes", flags::Kind::kBool, "", "Do not ask for confirmation on a terminal."});
  }
  // Consul's commands all take it.
  if (std::ranges::count(all, "stale", &flags::Flag::name) == 0) {
    all.push_back({"stale", flags::Kind::kBool, "", "Allow any server to respond to reads."});
  }
  for (flags::Flag& flag : GlobalFlags()) all.push_back(std::move(flag));
  return all;
}

std::string Synopsis(const Command& command) {
  return absl::StrCat("konsulctl ", command.words, " [FLAGS]", command.arguments.empty() ? "" : " ",
                      command.arguments);
}

std::string Description(const Command& command) {
  return absl::StrCat(command.help, "\n\nExample:\n\n  konsulctl ", ExampleOf(command.words));
}

std::string HelpOf(const Command& command) {
  std::vector<flags::Flag> own = FlagsOf(command);
  std::string common;
  if (!IsChaos(command)) {
    own.resize(own.size() - GlobalFlags().size());
    common = "\nCommon flags, such as -http-addr, -token and -format: `konsulctl help flags`.\n";
  }
  const std::string list = flags::Help(own);
  return absl::StrCat("Usage: ", Synopsis(command), "\n\n", Description(command), "\n",
                      list.empty() ? "" : "\nFlags:\n", list, common);
}

namespace {

// Headings of the list of all commands, each with the first words of those below it.
constexpr std::pair<const char*, const char*> kTopics[] = {
    {"Cluster health", "health doctor wait"},
    {"Keys and values", "kv txn watch template lock session event"},
    {"Services", "catalog services query maint explain dependencies scorecard new"},
    {"Incidents and capacity", "timeline alert anomaly remediation capacity"},
    {"Other systems", "discover sync"},
    {"Service mesh", "connect config intention troubleshoot"},
    {"Declarative configuration", "apply diff export"},
    {"Members", "members join leave force-leave reload monitor debug keyring keygen rtt"},
    {"Servers", "info cluster operator snapshot backup migrate"},
    {"Datacenters", "federation replication dr peering"},
    {"Edge nodes and devices", "edge device"},
    {"Teams", "namespace quota usage"},
    {"Network segments", "segment"},
    {"Security", "acl login logout credentials tls audit"},
    {"Chaos experiments", "chaos"},
    {"This program", "ask mcp version completion man"}};

// With the usage line and the footer, these fill 24 lines.
constexpr std::pair<const char*, const char*> kEveryday[] = {
    {"health", "Show the servers, failing checks and firing alerts"},
    {"timeline", "Show what changed, and why a service failed"},
    {"alert", "List alerts; manage rules, silences and destinations"},
    {"wait", "Wait for a leader, members, a healthy service or a key"},
    {"doctor", "Check a cluster for the mistakes of a production set-up"},
    {"catalog", "List nodes and services, and their owners"},
    {"services", "Register and deregister services"},
    {"maint", "Take a node or service out of service"},
    {"kv", "Read and write keys; show and roll back their history"},
    {"lock", "Run a command while holding a lock"},
    {"watch", "Run a command when a key or service changes"},
    {"template", "Render files from keys and services"},
    {"intention", "Allow or deny connections in the service mesh"},
    {"config", "Manage the service mesh's config entries"},
    {"apply", "Make the cluster match YAML files"},
    {"members", "List the agents of the cluster"},
    {"acl", "Manage tokens, policies and roles"},
    {"namespace", "Onboard teams and set their quotas"},
    {"snapshot", "Save and restore the cluster's state"},
    {"backup", "Schedule and test backups"}};

std::string Overview() {
  std::string out;
  for (const auto& [word, help] : kEveryday) absl::StrAppendFormat(&out, "  %-11s%s\n", word, help);
  return out +
         "\n`konsulctl help COMMAND` describes a command, `konsulctl help all` lists every\n"
         "command, and `konsulctl ask QUESTION` finds one.\n";
}

// Validates the flags that take a duration, and converts them to the syntax of the API.
absl::Status ConvertDurations(const Command& command, flags::Parsed& parsed) {
  for (const flags::Flag& flag : command.flags) {
    if (flag.placeholder != kDurationPlaceholder || parsed.Get(flag.name).empty()) continue;
    std::string& text = parsed.values[flag.name].back();
    const std::optional<std::string> converted = GoDuration(text);
    if (!converted) {
      return absl::InvalidArgumentError(
          absl::StrCat("-", flag.name, ": \"", text, "\" is not a duration like 15s, 1h30m or 7d"));
    }
    text = *converted;
  }
  return absl::OkStatus();
}

}  // namespace

std::string AllCommands() {
  const std::vector<Command> commands = Commands();
  std::string out;
  for (const auto& [heading, words] : kTopics) {
    absl::StrAppend(&out, out.empty() ? "" : "\n", heading, "\n");
    const Words first = absl::StrSplit(words, ' ');
    for (const std::string& word : first) {
      for (const Command& command : commands) {
        if (WordsOf(command).front() != word) continue;
        constexpr size_t kColumn = 32;
        const size_t blanks = kColumn - std::min(command.words.size(), kColumn - 1);
        absl::StrAppend(&out, "  ", command.words, std::string(blanks, ' '),
                        FirstLine(command.help), "\n");
      }
    }
  }
  return absl::StrCat(out, "\nExit codes: ", ExitCodes());
}

std::string Usage(const Words& group) {
  if (group == Words{"chaos"}) return ChaosUsage();
  std::string out = "Usage: konsulctl COMMAND [FLAGS] [ARGUMENTS]\n";
  if (group.empty()) return out + Overview();
  out += "\n";
  for (const Command& command : Commands()) {
    if (!BeginsWith(WordsOf(command), group)) continue;
    absl::StrAppend(&out, "  ", command.words, command.arguments.empty() ? "" : " ",
                    command.arguments, "\n      ", FirstLine(command.help), "\n");
  }
  absl::StrAppend(&out, "\nRun `konsulctl help COMMAND` for its flags and an example.\n");
  return out;
}

absl::StatusOr<flags::Parsed> ParseFor(const Command& command, const Words& args) {
  KONSUL_ASSIGN_OR_RETURN(flags::Parsed parsed,
                          flags::Parse(FlagsOf(command), args, command.order));
  if (parsed.help) return parsed;
  if (parsed.positional.size() < command.arguments_min) {
    return absl::InvalidArgumentError(absl::StrCat("missing argument: ", command.arguments));
  }
  if (parsed.positional.size() > command.arguments_max) {
    return absl::InvalidArgumentError(
        absl::StrCat("unexpected argument \"", parsed.positional[command.arguments_max], "\""));
  }
  if (const std::string name = parsed.Get("partition"); !name.empty() && name != "default") {
    return absl::InvalidArgumentError("-partition: Konsul has only the partition \"default\"");
  }
  const std::string format = parsed.Get("format", "pretty");
  if (format != "json" && format != "pretty" &&
      !(format == "backstage" && command.words == "catalog backstage")) {
    return absl::InvalidArgumentError(
        absl::StrCat("-format is pretty or json, not \"", format, "\""));
  }
  KONSUL_RETURN_IF_ERROR(ConvertDurations(command, parsed));
  return parsed;
}

std::vector<std::pair<std::string, std::string>> EnvironmentVariables() {
  return {{"HTTP_ADDR", "The server's HTTP address, as -http-addr."},
          {"HTTP_TOKEN", "The token, as -token."},
          {"HTTP_TOKEN_FILE", "The file that holds the token, as -token-file."},
          {"NAMESPACE", "The namespace, as -namespace."},
          {"HTTP_AUTH", "USER[:PASSWORD] for HTTP basic authentication."},
          {"HTTP_SSL", "If true, use TLS even without https:// in the address."},
          {"HTTP_SSL_VERIFY", "If false, accept any server certificate. Insecure."},
          {"CACERT", "CA certificates to trust, as -ca-file."},
          {"CAPATH", "A directory of CA certificates, as -ca-path."},
          {"CLIENT_CERT", "The client certificate, as -client-cert."},
          {"CLIENT_KEY", "The key of the client certificate, as -client-key."},
          {"TLS_SERVER_NAME", "The name in the agent's certificate, as -tls-server-name."}};
}

absl::string_view ExitCodes() {
  return "0 success, 1 failure or not found, 2 usage error, 3 problems or changes found.\n"
         "`lock` and `chaos` have more.\n";
}

}  // namespace konsul::ctl

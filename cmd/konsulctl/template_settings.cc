#include "cmd/konsulctl/template_settings.h"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "absl/types/span.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "core/base/status.h"
#include "core/hcl/hcl.h"
#include "core/record/json_reader.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;

absl::StatusOr<Duration> DurationOf(absl::string_view name, const std::string& text) {
  const auto duration = flags::ParseDuration(text);
  if (duration && *duration >= 0s) return *duration;
  return absl::InvalidArgumentError(
      absl::StrCat(name, " is a duration like 5s, not \"", text, "\""));
}

// MIN[:MAX].
absl::Status SetWait(const std::string& text, TemplateSettings& settings) {
  const std::vector<std::string> parts = absl::StrSplit(text, absl::MaxSplits(':', 1));
  KONSUL_ASSIGN_OR_RETURN(settings.quiet_min, DurationOf("-wait", parts[0]));
  settings.quiet_max = 4 * settings.quiet_min;
  if (parts.size() == 1) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(settings.quiet_max, DurationOf("-wait", parts[1]));
  if (settings.quiet_max >= settings.quiet_min) return absl::OkStatus();
  return absl::InvalidArgumentError("-wait: the longest wait is shorter than the shortest");
}

// IN[:OUT[:COMMAND]].
absl::StatusOr<TemplateSpec> SpecOf(const std::string& text, const flags::Parsed& parsed) {
  const std::vector<std::string> parts = absl::StrSplit(text, absl::MaxSplits(':', 2));
  TemplateSpec spec{.name = parts[0]};
  if (spec.name.empty()) return absl::InvalidArgumentError("-template names no file");
  KONSUL_ASSIGN_OR_RETURN(spec.text, ReadBytes(spec.name));
  if (parts.size() > 1) spec.destination = parts[1];
  if (parts.size() > 2 && !parts[2].empty()) spec.command = ProgramOf(parsed, {parts[2]});
  return spec;
}

// Whether a setting asks for nothing: null, false, "", or a block or list of only such.
bool IsOff(const json::value& value) {
  if (value.is_array()) return absl::c_all_of(value.get_array(), IsOff);
  if (!value.is_object()) return value.is_null() || value == false || value == "";
  const json::value* enabled = value.get_object().if_contains("enabled");
  if (enabled != nullptr) return *enabled == false;
  return absl::c_all_of(value.get_object(), [](const auto& each) { return IsOff(each.value()); });
}

// One block of a configuration file.
class Block {
 public:
  Block(const std::string& file, absl::string_view name, const json::object& object)
      : where_(absl::StrCat("Error! ", file, ": ", name)) {
    for (const auto& [key, value] : object)
      object_[absl::AsciiStrToLower(std::string(key))] = value;
  }

  absl::Status Error(absl::string_view what) const {
    return absl::FailedPreconditionError(absl::StrCat(where_, what));
  }

  absl::Status Knows(absl::Span<const absl::string_view> names) const {
    for (const auto& member : object_) {
      const std::string name(member.key());
      if (std::find(names.begin(), names.end(), name) != names.end()) continue;
      constexpr absl::string_view kUnsupported[] = {"ssl",
                                                    "auth",
                                                    "nomad",
                                                    "exec",
                                                    "env",
                                                    "user",
                                                    "group",
                                                    "sandbox_path",
                                                    "function_denylist",
                                                    "function_blacklist"};
      if (absl::c_linear_search(kUnsupported, name) && IsOff(member.value())) continue;
      return Error(
          absl::StrCat(name, " is not understood; there are ", absl::StrJoin(names, ", ")));
    }
    return absl::OkStatus();
  }

  // A text, number or bool as a text; nothing without it.
  absl::StatusOr<std::optional<std::string>> Text(absl::string_view name) const {
    const json::value* value = object_.if_contains({name.data(), name.size()});
    if (value == nullptr || value->is_null()) return std::nullopt;
    if (value->is_string()) return std::string(value->get_string());
    if (value->is_array() || value->is_object()) {
      return Error(absl::StrCat(name, " has to be a text or number"));
    }
    return json::serialize(*value);
  }

  bool Has(const char* name) const { return object_.contains(name); }

  absl::Status Read(const char* name, const std::string& where, TemplateOptions& options) const {
    if (!Has(name)) return absl::OkStatus();
    const absl::Status status = options.ReadKey(where, name, object_.at(name));
    if (status.ok()) return status;
    return absl::FailedPreconditionError(absl::StrCat("Error! ", status.message()));
  }

  absl::Status Read(absl::string_view name, bool& out) const {
    KONSUL_ASSIGN_OR_RETURN(const auto text, Text(name));
    const std::optional<bool> value = text ? flags::ParseBool(*text) : out;
    if (!value) return Error(absl::StrCat(name, " has to be true or false"));
    out = *value;
    return absl::OkStatus();
  }

  // 0644, which is a number already, or "0644".
  absl::StatusOr<std::optional<mode_t>> Mode(absl::string_view name) const {
    const json::value* value = object_.if_contains({name.data(), name.size()});
    if (value == nullptr || *value == 0 || IsOff(*value)) return std::nullopt;
    int64_t mode = -1;
    if (value->is_int64()) mode = value->get_int64();
    if (value->is_string()) mode = std::strtol(value->get_string().c_str(), nullptr, 8);
    if (mode > 0 && mode <= 07777) return static_cast<mode_t>(mode);
    return Error(absl::StrCat(name, " has to be a mode like 0644"));
  }

  // Objects under the name, one or more; they stay where they are.
  std::vector<const json::object*> Blocks(absl::string_view name) const {
    std::vector<const json::object*> blocks;
    const json::value* value = object_.if_contains({name.data(), name.size()});
    if (value != nullptr && value->is_object()) blocks.push_back(&value->get_object());
    if (value != nullptr && value->is_array()) {
      for (const json::value& each : value->get_array()) {
        if (each.is_object()) blocks.push_back(&each.get_object());
      }
    }
    return blocks;
  }

  // A text is for the shell, a list is a program with its arguments.
  absl::StatusOr<std::vector<std::string>> Command(absl::string_view name,
                                                   const flags::Parsed& parsed) const {
    const json::value* value = object_.if_contains({name.data(), name.size()});
    std::vector<std::string> words;
    if (value == nullptr || !value->is_array()) {
      KONSUL_ASSIGN_OR_RETURN(const auto text, Text(name));
      return text && !text->empty() ? ProgramOf(parsed, {*text}) : words;
    }
    for (const json::value& word : value->get_array()) {
      if (!word.is_string()) return Error(absl::StrCat(name, " has to be a list of texts"));
      words.emplace_back(word.get_string());
    }
    // As consul-template has it: a list of one is a line for the shell.
    return words.size() == 1 ? ProgramOf(parsed, words) : words;
  }

 private:
  std::string where_;
  json::object object_;
};

absl::StatusOr<TemplateSpec> SpecOf(const Block& block, const std::string& file,
                                    const flags::Parsed& parsed) {
  KONSUL_RETURN_IF_ERROR(
      block.Knows({"source", "contents", "destination", "command", "command_timeout", "check",
                   "perms", "left_delimiter", "right_delimiter", "wait", "exec", "backup",
                   "create_dest_dirs", "error_on_missing_key", "error_fatal"}));
  TemplateSpec spec;
  KONSUL_RETURN_IF_ERROR(block.Read("backup", spec.backup));
  KONSUL_RETURN_IF_ERROR(block.Read("create_dest_dirs", spec.create_dest_dirs));
  KONSUL_RETURN_IF_ERROR(block.Read("error_on_missing_key", spec.strict_keys));
  KONSUL_ASSIGN_OR_RETURN(auto source, block.Text("source"));
  KONSUL_ASSIGN_OR_RETURN(auto contents, block.Text("contents"));
  if (source == "") source.reset();
  if (source && contents == "") contents.reset();
  if (source.has_value() == contents.has_value()) {
    return block.Error("needs either source or contents");
  }
  spec.name = source.value_or(file);
  if (source) {
    KONSUL_ASSIGN_OR_RETURN(spec.text, ReadBytes(*source));
  } else {
    spec.text = *contents;
  }
  KONSUL_ASSIGN_OR_RETURN(const auto destination, block.Text("destination"));
  spec.destination = destination.value_or("");
  KONSUL_ASSIGN_OR_RETURN(spec.command, block.Command("command", parsed));
  KONSUL_ASSIGN_OR_RETURN(spec.check, block.Command("check", parsed));
  KONSUL_ASSIGN_OR_RETURN(auto timeout, block.Text("command_timeout"));
  for (const json::object* each : block.Blocks("exec")) {
    const Block exec(file, "template: exec: ", *each);
    if (exec.Has("command")) {
      KONSUL_ASSIGN_OR_RETURN(spec.command, exec.Command("command", parsed));
    }
    if (exec.Has("timeout")) {
      KONSUL_ASSIGN_OR_RETURN(timeout, exec.Text("timeout"));
    }
  }
  TemplateOptions own{.exec = spec.exec};
  KONSUL_RETURN_IF_ERROR(block.Read("exec", file + ": template", own));
  spec.exec = own.exec;
  if (!spec.exec.enabled) spec.command.clear();
  if (timeout) {
    KONSUL_ASSIGN_OR_RETURN(spec.command_timeout, DurationOf("command_timeout", *timeout));
  }
  KONSUL_ASSIGN_OR_RETURN(spec.mode, block.Mode("perms"));
  KONSUL_ASSIGN_OR_RETURN(const auto left, block.Text("left_delimiter"));
  KONSUL_ASSIGN_OR_RETURN(const auto right, block.Text("right_delimiter"));
  if (left && !left->empty()) spec.delimiters.left = *left;
  if (right && !right->empty()) spec.delimiters.right = *right;
  return spec;
}

// "MIN:MAX" or a block. Templates are rendered together, so the longest wait counts for all.
absl::Status ReadWait(const Block& block, const std::string& file, TemplateSettings& settings) {
  std::string text = block.Text("wait").value_or(std::nullopt).value_or("0");
  for (const json::object* each : block.Blocks("wait")) {
    const Block wait(file, "wait: ", *each);
    KONSUL_RETURN_IF_ERROR(wait.Knows({"min", "max", "enabled"}));
    bool enabled = true;
    KONSUL_RETURN_IF_ERROR(wait.Read("enabled", enabled));
    if (!enabled) continue;
    KONSUL_ASSIGN_OR_RETURN(const auto min, wait.Text("min"));
    KONSUL_ASSIGN_OR_RETURN(const auto max, wait.Text("max"));
    if (!min) return wait.Error("needs min");
    text = max ? absl::StrCat(*min, ":", *max) : *min;
  }
  TemplateSettings read;
  KONSUL_RETURN_IF_ERROR(SetWait(text, read));
  settings.quiet_min = std::max(settings.quiet_min, read.quiet_min);
  settings.quiet_max = std::max(settings.quiet_max, read.quiet_max);
  return absl::OkStatus();
}

// consul { ssl { ... } }. As in consul-template, naming a file or server enables TLS.
absl::Status ReadSsl(const Block& ssl, client::TlsSettings& tls) {
  KONSUL_RETURN_IF_ERROR(
      ssl.Knows({"enabled", "verify", "ca_cert", "ca_path", "cert", "key", "server_name"}));
  for (const auto& [name, value] : {std::pair{"ca_cert", &tls.ca_file},
                                    {"ca_path", &tls.ca_path},
                                    {"cert", &tls.cert_file},
                                    {"key", &tls.key_file},
                                    {"server_name", &tls.server_name}}) {
    KONSUL_ASSIGN_OR_RETURN(const auto text, ssl.Text(name));
    if (!text || text->empty()) continue;
    *value = *text;
    tls.enabled = true;
  }
  // One file may hold both the certificate and its key.
  if (tls.key_file.empty()) tls.key_file = tls.cert_file;
  KONSUL_RETURN_IF_ERROR(ssl.Read("verify", tls.verify));
  return ssl.Read("enabled", tls.enabled);
}

// consul { auth { ... } }.
absl::Status ReadAuth(const Block& auth, std::string& basic_auth) {
  KONSUL_RETURN_IF_ERROR(auth.Knows({"enabled", "username", "password"}));
  KONSUL_ASSIGN_OR_RETURN(const auto user, auth.Text("username"));
  KONSUL_ASSIGN_OR_RETURN(const auto password, auth.Text("password"));
  const std::string both = absl::StrCat(user.value_or(""), ":", password.value_or(""));
  bool enabled = both != ":";
  KONSUL_RETURN_IF_ERROR(auth.Read("enabled", enabled));
  if (enabled) basic_auth = both;
  return absl::OkStatus();
}

absl::StatusOr<json::value> ParseConfigFile(const std::string& file) {
  KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(file));
  absl::StatusOr<json::value> read = absl::StartsWith(absl::StripLeadingAsciiWhitespace(text), "{")
                                         ? record::ParseJson(text)
                                         : absl::StatusOr<json::value>(hcl::Parse(text));
  if (read.ok()) return read;
  absl::string_view reason = absl::StripPrefix(read.status().message(), record::kDecodeFailed);
  // The unexpected text may be a token without its quotes.
  reason = reason.substr(0, reason.find(", not "));
  return absl::FailedPreconditionError(absl::StrCat("Error! ", file, ": ", reason));
}

absl::Status ReadConfig(const std::string& file, const flags::Parsed& parsed,
                        TemplateSettings& settings) {
  KONSUL_ASSIGN_OR_RETURN(const json::value read, ParseConfigFile(file));
  const auto warn = [&](const Block& block, std::initializer_list<const char*> names) {
    for (const char* name : names) {
      if (block.Has(name))
        settings.warnings.push_back(absl::StrCat(file, ": ", name, " has no effect"));
    }
  };
  const Block all(file, "", read.get_object());
  KONSUL_RETURN_IF_ERROR(all.Knows({"template", "wait", "consul", "max_stale", "log_level",
                                    "syslog", "pid_file", "deduplicate", "block_query_wait",
                                    "reload_signal", "kill_signal", "vault", "exec", "once"}));
  warn(all, {"syslog", "pid_file", "deduplicate", "block_query_wait"});
  for (const char* name : {"vault", "exec", "reload_signal", "kill_signal"}) {
    KONSUL_RETURN_IF_ERROR(all.Read(name, file, settings));
  }
  KONSUL_RETURN_IF_ERROR(all.Read("once", settings.once));
  KONSUL_RETURN_IF_ERROR(ReadWait(all, file, settings));
  KONSUL_ASSIGN_OR_RETURN(const auto stale, all.Text("max_stale"));
  if (stale) {
    KONSUL_ASSIGN_OR_RETURN(settings.max_stale, DurationOf("max_stale", *stale));
  }
  if (all.Has("consul") && all.Blocks("consul").empty())
    return all.Error("consul has to be a block");
  for (const json::object* each : all.Blocks("consul")) {
    const Block consul(file, "consul: ", *each);
    KONSUL_RETURN_IF_ERROR(
        consul.Knows({"address", "token", "namespace", "ssl", "auth", "retry", "transport"}));
    for (const char* name : {"ssl", "auth"}) {
      if (consul.Has(name) && consul.Blocks(name).empty()) {
        return consul.Error(absl::StrCat(name, " has to be a block"));
      }
    }
    for (const json::object* ssl : consul.Blocks("ssl")) {
      KONSUL_RETURN_IF_ERROR(ReadSsl(Block(file, "consul: ssl: ", *ssl), settings.tls));
    }
    for (const json::object* auth : consul.Blocks("auth")) {
      KONSUL_RETURN_IF_ERROR(ReadAuth(Block(file, "consul: auth: ", *auth), settings.basic_auth));
    }
    warn(consul, {"retry", "transport"});
    KONSUL_ASSIGN_OR_RETURN(const auto address, consul.Text("address"));
    KONSUL_ASSIGN_OR_RETURN(const auto token, consul.Text("token"));
    KONSUL_ASSIGN_OR_RETURN(const auto name_space, consul.Text("namespace"));
    settings.name_space = name_space.value_or(settings.name_space);
    settings.address = address.value_or(settings.address);
    settings.token = token.value_or(settings.token);
  }
  for (const json::object* each : all.Blocks("template")) {
    const Block block(file, "template: ", *each);
    warn(block, {"error_fatal"});
    for (const json::object* exec : block.Blocks("exec")) {
      warn(Block(file, "", *exec), {"splay", "reload_signal"});
    }
    KONSUL_ASSIGN_OR_RETURN(settings.templates.emplace_back(), SpecOf(block, file, parsed));
    KONSUL_RETURN_IF_ERROR(ReadWait(block, file, settings));
  }
  return absl::OkStatus();
}

// The file itself, or the files of a directory that are not hidden, by name.
std::set<std::string> FilesOf(const std::string& path) {
  std::error_code error, ignored;
  std::set<std::string> files;
  for (std::filesystem::directory_iterator it(path, error), end; !error && it != end;
       it.increment(error)) {
    if (!it->is_directory(ignored) && !it->path().filename().string().starts_with('.'))
      files.insert(it->path());
  }
  return error ? std::set{path} : files;
}

// Applies the defaults that depend on other settings.
void CompleteOptions(TemplateOptions& options) {
  ExecOptions& exec = options.exec;
  if (!exec.enabled || (exec.command.size() == 1 && exec.command[0].empty())) exec.command.clear();
  if (exec.timeout > 0s) options.warnings.emplace_back("the top-level exec.timeout has no effect");
  VaultOptions& vault = options.vault;
  if (!vault.enabled) vault = {};
  if (!vault.tls.enabled) vault.tls = {};
  if (vault.tls.key_file.empty()) vault.tls.key_file = vault.tls.cert_file;
  const char* home = std::getenv("HOME");
  if (!vault.address.empty() && vault.token.empty() && vault.token_file.empty() &&
      home != nullptr) {
    vault.token = TrimSecret(ReadFile(absl::StrCat(home, "/.vault-token")).value_or(""));
  }
}

}  // namespace

absl::StatusOr<TemplateSettings> TemplateSettings::Of(const flags::Parsed& parsed,
                                                      const client::TlsSettings& tls) {
  TemplateSettings settings;
  settings.tls = tls;
  settings.ReadEnvironment();
  const auto all = [&](const char* flag) {
    const auto found = parsed.values.find(flag);
    return found == parsed.values.end() ? std::vector<std::string>() : found->second;
  };
  for (const std::string& path : all("config")) {
    for (const std::string& file : FilesOf(path)) {
      KONSUL_RETURN_IF_ERROR(ReadConfig(file, parsed, settings));
    }
  }
  for (const std::string& text : all("template")) {
    KONSUL_ASSIGN_OR_RETURN(TemplateSpec spec, SpecOf(text, parsed));
    settings.templates.push_back(std::move(spec));
  }
  KONSUL_RETURN_IF_ERROR(settings.ReadFlags(parsed));
  CompleteOptions(settings);
  if (settings.templates.empty() && settings.exec.command.empty()) {
    return absl::InvalidArgumentError("what is to be written? Give -template or -config");
  }
  for (TemplateSpec& spec : settings.templates) {
    if (spec.destination == "/dev/stdout") spec.destination.clear();
    if (parsed.Has("check") && spec.check.empty()) {
      spec.check = ProgramOf(parsed, {parsed.Get("check")});
    }
  }
  if (parsed.Has("wait")) KONSUL_RETURN_IF_ERROR(SetWait(parsed.Get("wait"), settings));
  KONSUL_ASSIGN_OR_RETURN(settings.splay, DurationOf("-splay", parsed.Get("splay", "0")));
  if (parsed.Has("once")) settings.once = parsed.GetBool("once");
  settings.dry = parsed.GetBool("dry");
  if (settings.dry) settings.exec.command.clear();
  return settings;
}

}  // namespace konsul::ctl

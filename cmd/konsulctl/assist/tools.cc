#include "cmd/konsulctl/assist/tools.h"

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/aliases.h"
#include "cmd/konsulctl/assist/changes.h"
#include "cmd/konsulctl/assist/suggest.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/kv_secret.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/usage.h"
#include "cmd/konsulctl/visibility.h"
#include "core/base/status.h"
#include "core/base/utf8.h"
#include "core/jsonschema/schema.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "re2/re2.h"

namespace konsul::ctl {

struct Toolbox::Tool {
  struct Parameter {
    const char *name = nullptr, *about = "";
    bool required = true;
    bool flag = false;  // of `command`, with the same name; otherwise its next argument
  };
  absl::string_view name;
  const char* command;  // that it runs, or resembles; empty if it does not read the cluster
  const char* about;
  std::array<Parameter, 3> parameters = {};
  bool values = false;  // its result may hold KV values or check output
};

namespace {

namespace json = boost::json;
using Tool = Toolbox::Tool;

constexpr size_t kKeptMax = 32, kResultBytesMax = 8 << 20;
constexpr Duration kKeptTime = 10min;

constexpr Tool kTools[] = {
    {"find_services",
     "catalog profile list",
     "List services with owner and health.",
     {{{"text", "Part of a name, owner, system, tag or description", false},
       {"owner", "", false, true}}}},
    {"describe_service",
     "catalog profile read",
     "A service's owner, links, dependencies, page, and failed scorecard rules with fixes.",
     {{{"service"}}}},
    {"explain_service",
     "explain service",
     "A service's instances, their checks, and why each is healthy or not.",
     {{{"service"}}},
     true},
    {"timeline",
     "timeline",
     "What changed around a service, and the likely causes of its last failure.",
     {{{"service", "Omit it for all changes", false}, {"since", "Such as 1h", false, true}}},
     true},
    {"explain_connection",
     "intention explain",
     "Why one service can or cannot reach another in the mesh.",
     {{{"source"}, {"destination"}}},
     true},
    {"list_alerts", "alert list", "The firing alerts."},
    {"cluster_status", "status", "The addresses of the leader and the servers."},
    {"cluster_health", "health", "Unhealthy servers, failing checks and firing alerts.", {}, true},
    {"list_nodes", "catalog nodes", "List the nodes.", {{{"service", "", false, true}}}},
    {"list_keys", "kv list", "List the names of KV keys.", {{{"prefix", "", false}}}, true},
    {"search_keys",
     "kv search",
     "Find text in KV keys and values, except secret values.",
     {{{"text"}, {"prefix", "", false}}},
     true},
    {"read_key", "kv get", "The value of a KV key that is not secret.", {{{"key"}}}, true},
    {"find_command",
     "ask",
     "Suggest konsulctl commands for a task that no tool covers. Runs nothing.",
     {{{"question"}}}},
    {"plan",
     "diff",
     "Preview creating or updating objects. Changes nothing.",
     {{{"resources",
        "YAML of the kinds KVConfig, ConfigEntry, ServiceIntentions, ServiceEntry or AlertRule. "
        "Example: "
        "{apiVersion: konsul.io/v1alpha1, kind: KVConfig, metadata: {name: a}, spec: {data: "
        "{app/port: '80'}}}. "
        "The spec of a ConfigEntry has Consul's fields."}}},
     true},
    {"plan_action",
     "remediation start -dry-run",
     "Preview a remediation of a service. Changes nothing.",
     {{{"service"},
       {"step", "rollback, restart or maintenance", true, true},
       {"instance", "NODE/ID", false, true}}},
     true},
    {"apply", "", "Carry out a preview, once.", {{{"token", "From plan or plan_action"}}}},
    {"more", "", "The next page of a result.", {{{"next", "From the previous page"}}}}};

json::object InputSchema(const Tool& tool) {
  json::object properties;
  json::array required;
  for (const Tool::Parameter& each : tool.parameters) {
    if (each.name == nullptr) break;
    json::object property = {{"type", "string"}};
    if (*each.about != 0) property["description"] = each.about;
    if (each.required) required.emplace_back(each.name);
    properties[each.name] = property;
  }
  for (const char* name : {"namespace", "datacenter"}) {
    if (*tool.command != 0) properties[name] = json::object{{"type", "string"}};
  }
  return {{"type", "object"},
          {"properties", properties},
          {"required", required},
          {"additionalProperties", false}};
}

// No argument can become a flag.
Words ArgumentsOf(const Tool& tool, const json::object& arguments) {
  Words words, rest;
  for (const auto& each : arguments) {
    const std::string name(each.key());
    const auto is_argument = [&](const Tool::Parameter& p) {
      return p.name != nullptr && p.name == name && !p.flag;
    };
    if (!absl::c_any_of(tool.parameters, is_argument))
      words.push_back(absl::StrCat("-", name, "=", Text(arguments, name)));
  }
  for (const Tool::Parameter& each : tool.parameters) {
    if (each.name != nullptr && !each.flag && arguments.contains(each.name))
      rest.push_back(Text(arguments, each.name));
  }
  if (absl::c_any_of(rest, [](const std::string& each) { return each.starts_with('-'); }))
    words.emplace_back("--");
  words.insert(words.end(), rest.begin(), rest.end());
  return words;
}

absl::StatusOr<json::value> RunForJson(Api& api, const char* name, Words words) {
  const std::optional<Invocation> found = FindCommand(absl::StrSplit(name, ' '));
  KONSUL_CHECK(found.has_value());
  const Command& command = found->command;
  words.insert(words.begin(), found->args.begin(), found->args.end());
  words.insert(words.begin(), "-format=json");
  KONSUL_ASSIGN_OR_RETURN(const flags::Parsed parsed, ParseFor(command, words));
  KONSUL_ASSIGN_OR_RETURN(const Outcome outcome,
                          RunExplained(std::get<ServerCommand*>(command.run), api, parsed));
  absl::StatusOr<json::value> result = record::ParseJson(outcome.out);
  if (!result.ok()) return absl::UnknownError(outcome.error.empty() ? outcome.out : outcome.error);
  if (outcome.error.empty()) return result;
  const json::object note = {{"Note", outcome.error}};
  if (result->is_array()) result->get_array().insert(result->get_array().begin(), note);
  if (result->is_object()) result->get_object().insert(note.begin(), note.end());
  return result;
}

absl::StatusOr<json::value> ReadPublicKey(Api& api, const std::string& key) {
  KONSUL_ASSIGN_OR_RETURN(const auto reply,
                          api.Call("GET", "/v1/kv/" + KeyOf({.positional = {key}})));
  if (reply.status == 404) return absl::NotFoundError("No such key");
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvPair> pairs, ParsePairs(reply.body));
  KONSUL_ASSIGN_OR_RETURN(const auto secrets,
                          SecretsIn(api.Send({.path = kv::kSecretPrefixesPath})));
  if (pairs.size() != 1) return NotUnderstood();
  const KvPair& pair = pairs[0];
  if (secrets.Hides(pair.key))
    return absl::PermissionDeniedError("The key is below a secret prefix");
  const bool text = IsUtf8(pair.value);
  return json::object{
      {"Key", pair.key},
      {"ModifyIndex", pair.modify_index},
      {text ? "Value" : "Base64", text ? pair.value : absl::Base64Escape(pair.value)}};
}

// A person approves the plan, so values are text where possible, as in ReadPublicKey.
json::array WithTextValues(json::array plan) {
  for (json::value& change : plan) {
    if (record::JsonView(change)["Type"].Text() != "key") continue;
    for (const char* side : {"Before", "After"}) {
      json::object* key = change.get_object()[side].if_object();
      std::string value;
      if (key == nullptr || !absl::Base64Unescape(Text(*key, "Value"), &value)) continue;
      key->erase("Value");
      (*key)[IsUtf8(value) ? "Value" : "Base64"] =
          IsUtf8(value) ? value : absl::Base64Escape(value);
    }
  }
  return plan;
}

}  // namespace

const Tool* Toolbox::Find(absl::string_view name) const {
  const Tool* tool = std::ranges::find(kTools, name, &Tool::name);
  if (tool == std::end(kTools) || (tool->values && !options_.values)) return nullptr;
  return name == "apply" && !options_.writes ? nullptr : tool;
}

json::array Toolbox::List() const {
  json::array list;
  for (const Tool& tool : kTools) {
    if (!Has(tool.name)) continue;
    list.push_back({{"name", std::string(tool.name)},
                    {"description", tool.about},
                    {"inputSchema", InputSchema(tool)},
                    {"annotations", json::object{{"readOnlyHint", tool.name != "apply"}}}});
  }
  return list;
}

absl::StatusOr<json::object> Toolbox::Call(absl::string_view name, const json::value& arguments) {
  const Tool* tool = Find(name);
  if (tool == nullptr) return absl::NotFoundError("No such tool");
  if (!arguments.is_object()) return absl::InvalidArgumentError("arguments: must be a JSON object");
  // Models fill optional parameters with null or empty strings.
  json::object given;
  for (const auto& each : arguments.get_object()) {
    if (each.value() != "" && !each.value().is_null()) given.insert(each);
  }
  const json::value schema = InputSchema(*tool);
  KONSUL_ASSIGN_OR_RETURN(const auto wrong,
                          jsonschema::Schema::Compile(schema).value().Validate(given, {}));
  if (!wrong.empty())
    return absl::InvalidArgumentError(
        absl::StrCat("arguments", wrong[0].pointer, ": ", wrong[0].message));

  Api::Options scope = api_.options();
  scope.automation = options_.program;
  scope.observed = std::make_shared<Api::Observed>();
  scope.name_space = record::JsonView(given, "namespace").Text(scope.name_space);
  scope.datacenter = record::JsonView(given, "datacenter").Text(scope.datacenter);
  // With "*", the secret marks of one namespace would be applied to the keys of another.
  if (!RE2::FullMatch(scope.name_space, "[A-Za-z0-9-]*"))
    return absl::InvalidArgumentError("namespace: name one namespace");
  // A connection of its own, because the agent closes idle ones.
  Api api(api_.env(), api_.server(), scope);
  KONSUL_ASSIGN_OR_RETURN(json::value data, Run(*tool, api, given));
  if (json::serialize(data).size() > kResultBytesMax && name != "more")
    return absl::OutOfRangeError("The result exceeds 8 MiB; narrow the request");
  return FirstPage(std::move(data), name == "more");
}

Toolbox::Result Toolbox::Run(const Tool& tool, Api& api, const json::object& arguments) {
  if (*tool.command == 0) {
    KONSUL_ASSIGN_OR_RETURN(Kept kept,
                            Take(Text(arguments, tool.parameters[0].name), tool.name == "apply"));
    if (!kept.apply) return std::move(kept.data);
    if (!options_.confirm(PrettyJson(kept.data, 2)))
      return absl::CancelledError("The user has not confirmed it");
    Api there(api.env(), api.server(), kept.scope);
    return kept.apply(there);
  }
  Words words = ArgumentsOf(tool, arguments), line = absl::StrSplit(tool.command, ' ');
  line.insert(line.end(), words.begin(), words.end());
  options_.show(tool.name == "plan" ? "konsulctl diff -adopt -f=FILE, with this file:\n" +
                                          Text(arguments, "resources")
                                    : CommandLine(line));
  if (tool.name == "read_key") return ReadPublicKey(api, Text(arguments, "key"));
  if (tool.name == "find_command")
    return SuggestionsJson(Suggest(ReadQuestion(&api, Text(arguments, "question"))));
  if (tool.name == "plan") {
    KONSUL_ASSIGN_OR_RETURN(const auto changes,
                            apply::PlanUnowned(api, Text(arguments, "resources")));
    return Preview(api, WithTextValues(apply::PlanJson(changes)), [changes](Api& there) -> Result {
      KONSUL_RETURN_IF_ERROR(apply::ApplyUnowned(there, changes));
      return json::object{{"Applied", changes.size()}};
    });
  }
  KONSUL_ASSIGN_OR_RETURN(json::value result, RunForJson(api, tool.command, words));
  if (tool.name == "find_services") {
    for (json::value& each : result.as_array()) {
      json::object brief;
      for (const char* key : {"Name", "Owner", "System", "Description", "Instances", "Healthy"})
        brief[key] = record::JsonView(each)[key].Value();
      each = std::move(brief);
    }
  }
  if (tool.name != "plan_action") return result;
  words.insert(words.begin(), "-preview=" + record::JsonView(result)["Trigger"].Text());
  if (result.is_object()) result.get_object().stable_erase("Trigger");
  return Preview(api, std::move(result),
                 [words](Api& there) { return RunForJson(there, "remediation start", words); });
}

Toolbox::Result Toolbox::Preview(const Api& api, json::value plan,
                                 std::function<Result(Api&)> apply) {
  const Api::Options& scope = api.options();
  json::object preview = {
      {"Namespace", scope.name_space}, {"Datacenter", scope.datacenter}, {"Plan", std::move(plan)}};
  if (options_.writes) {
    // Last, so that a long preview is read before it can be applied.
    preview["Token"] = Keep({.data = preview, .apply = std::move(apply), .scope = scope});
  } else {
    preview["Note"] = "This server is read-only. Only the user can restart it with -allow-writes.";
  }
  return preview;
}

json::object Toolbox::FirstPage(json::value data, bool continued) {
  const size_t room = options_.page_bytes - 64;  // for the envelope
  const auto size = [](const json::value& value) { return json::serialize(value).size() + 1; };
  const bool is_part = continued && data.is_string();
  if (size(data) <= room) return {{is_part ? "part" : "data", std::move(data)}};
  json::object page;
  if (json::array* items = data.if_array(); items != nullptr && size(items->front()) <= room) {
    auto* end = items->begin();
    for (size_t bytes = 0; end != items->end() && (bytes += size(*end)) <= room;) ++end;
    page["data"] = json::array(items->begin(), end);
    items->erase(items->begin(), end);
  } else {
    // Quoting JSON at most doubles it.
    const std::string text = is_part ? apply::TextOf(data) : json::serialize(data);
    size_t end = std::min(text.size(), room / 2);
    while (end > 1 && (text[end] & 0xC0) == 0x80) --end;
    page["part"] = text.substr(0, end);
    data = text.substr(end);
  }
  page["next"] = Keep({.data = std::move(data)});
  return page;
}

std::string Toolbox::Keep(Kept kept) {
  kept.token = absl::StrCat(absl::Hex(api_.env().secrets.Next(), absl::kZeroPad16));
  kept.expires = {api_.env().clock.WallNow().ns + kKeptTime.count()};
  if (kept_.size() == kKeptMax) kept_.pop_front();
  return kept_.emplace_back(std::move(kept)).token;
}

absl::StatusOr<Toolbox::Kept> Toolbox::Take(const std::string& token, bool preview) {
  std::erase_if(kept_, [&](const Kept& each) { return each.expires < api_.env().clock.WallNow(); });
  const auto found = std::ranges::find(kept_, token, &Kept::token);
  if (found == kept_.end() || (found->apply != nullptr) != preview)
    return absl::NotFoundError(
        "The token is unknown, used or older than ten minutes; repeat the first call");
  Kept kept = std::move(*found);
  kept_.erase(found);
  return kept;
}

}  // namespace konsul::ctl

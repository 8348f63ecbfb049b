#include <boost/json.hpp>
#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/no_such_service.h"
#include "core/base/status.h"
#include "core/hcl/hcl.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

// JSON, or else HCL.
absl::StatusOr<boost::json::object> ReadObject(absl::string_view text) {
  if (!absl::StartsWith(absl::StripLeadingAsciiWhitespace(text), "{")) return hcl::Parse(text);
  KONSUL_ASSIGN_OR_RETURN(boost::json::value value, ParseJsonFile(std::string(text)));
  return std::move(value.as_object());
}

struct Definitions {
  std::vector<boost::json::object> services, checks;
};

// One, or a list, under either key or both.
void Take(const boost::json::object& file, std::initializer_list<const char*> keys,
          std::vector<boost::json::object>& out) {
  for (const char* key : keys) {
    const boost::json::value* one = file.if_contains(key);
    if (one != nullptr && one->is_object()) out.push_back(one->get_object());
    for (boost::json::object& each : Objects(file, key)) out.push_back(std::move(each));
  }
}

// Adds those of a file as the agent's own configuration has them.
absl::Status ReadDefinitions(const std::string& path, Definitions& all) {
  KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(path));
  const auto bad = [&](absl::string_view why) {
    return absl::FailedPreconditionError(absl::StrCat("Error! ", path, ": ", why));
  };
  const absl::StatusOr<boost::json::object> file = ReadObject(text);
  if (!file.ok()) return bad(file.status().message());
  const size_t before = all.services.size() + all.checks.size();
  Take(*file, {"service", "services"}, all.services);
  Take(*file, {"check", "checks"}, all.checks);
  if (all.services.size() + all.checks.size() > before) return absl::OkStatus();
  return bad("nothing is defined under \"service\", \"services\", \"check\" or \"checks\"");
}

absl::StatusOr<Definitions> ReadFiles(const flags::Parsed& parsed) {
  Definitions all;
  for (const std::string& path : parsed.positional) {
    KONSUL_RETURN_IF_ERROR(ReadDefinitions(path, all));
  }
  return all;
}

// Letters of keys match in either case, and underscores do not count, as in the API.
std::string TextOf(const boost::json::object& definition, absl::string_view key) {
  for (const auto& [name, value] : definition) {
    const absl::string_view written(name.data(), name.size());
    if (absl::EqualsIgnoreCase(absl::StrReplaceAll(written, {{"_", ""}}), key)) {
      return Text(definition, written);
    }
  }
  return "";
}

// What the agent knows it by.
std::string IdOf(const boost::json::object& definition) {
  for (const char* key : {"ID", "CheckID", "Name"}) {
    if (std::string id = TextOf(definition, key); !id.empty()) return id;
  }
  return "";
}

absl::StatusOr<boost::json::object> ServiceOfFlags(const flags::Parsed& parsed) {
  boost::json::object service;
  for (const auto& [flag, member] :
       std::vector<std::pair<std::string, std::string>>{{"name", "Name"},
                                                        {"id", "ID"},
                                                        {"address", "Address"},
                                                        {"socket", "SocketPath"},
                                                        {"kind", "Kind"}}) {
    if (parsed.Has(flag)) service[member] = parsed.Get(flag);
  }
  if (parsed.Has("port")) {
    const auto port = flags::ParseNumber(parsed.Get("port"), 0, 65535);
    if (!port) return absl::InvalidArgumentError("-port: a number from 0 to 65535 is needed");
    service["Port"] = *port;
  }
  if (parsed.Has("tag")) {
    boost::json::array tags;
    for (const std::string& tag : parsed.values.at("tag")) tags.emplace_back(tag);
    service["Tags"] = std::move(tags);
  }
  if (parsed.Has("meta")) {
    boost::json::object meta;
    for (const std::string& pair : parsed.values.at("meta")) {
      const std::vector<std::string> parts = absl::StrSplit(pair, absl::MaxSplits('=', 1));
      if (parts.size() != 2) return absl::InvalidArgumentError("-meta: KEY=VALUE is needed");
      meta[parts[0]] = parts[1];
    }
    service["Meta"] = std::move(meta);
  }
  for (const std::string& pair : ValuesOf(parsed, "tagged-address")) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(pair, absl::MaxSplits('=', 1));
    const absl::StatusOr<env::Endpoint> address = env::Endpoint::Parse(parts.second, 0);
    if (!address.ok())
      return absl::InvalidArgumentError("-tagged-address: TAG=ADDR[:PORT] is needed");
    boost::json::value& all = service["TaggedAddresses"];
    (all.is_object() ? all.get_object() : all.emplace_object())[parts.first] = {
        {"Address", address->host}, {"Port", address->port}};
  }
  return service;
}

// `kind` is "service" or "check". Adds a line for each to `out`.
absl::Status Register(Api& api, const char* kind,
                      const std::vector<boost::json::object>& definitions, std::string& out) {
  for (const boost::json::object& definition : definitions) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                            api.Call("PUT", absl::StrCat("/v1/agent/", kind, "/register"), {},
                                     boost::json::serialize(boost::json::value(definition))));
    if (reply.status != 200) return UnexpectedReply(reply);
    absl::StrAppend(&out, "Registered ", kind, ": ", TextOf(definition, "Name"), "\n");
  }
  return absl::OkStatus();
}

absl::StatusOr<Outcome> RunRegister(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(Definitions all, ReadFiles(parsed));
  if (parsed.positional.empty()) {
    if (!parsed.Has("name"))
      return absl::InvalidArgumentError("specify the service with -name=NAME or a FILE");
    KONSUL_ASSIGN_OR_RETURN(all.services.emplace_back(), ServiceOfFlags(parsed));
  } else if (parsed.Has("name")) {
    return absl::InvalidArgumentError("either a FILE or -name, not both");
  }
  Outcome outcome;
  absl::Status status = Register(api, "service", all.services, outcome.out);
  // Behind them, for a check may be one of theirs.
  if (status.ok()) status = Register(api, "check", all.checks, outcome.out);
  outcome.error = std::string(status.message());
  return outcome;
}

absl::StatusOr<Outcome> RunDeregister(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Definitions all, ReadFiles(parsed));
  // Checks first, for a service takes its own with it.
  struct Target {
    std::string kind, id, name_space;
  };
  std::vector<Target> ids;
  for (const boost::json::object& check : all.checks)
    ids.push_back({"check", IdOf(check), TextOf(check, "Namespace")});
  if (parsed.Has("id")) ids.push_back({"service", parsed.Get("id"), ""});
  for (const boost::json::object& service : all.services)
    ids.push_back({"service", IdOf(service), TextOf(service, "Namespace")});
  if (ids.empty()) return absl::InvalidArgumentError("specify the service with -id=ID or a FILE");
  Outcome outcome;
  for (const auto& [kind, id, name_space] : ids) {
    std::vector<http::QueryParameter> query;
    if (!name_space.empty()) query.push_back({"ns", name_space});
    KONSUL_ASSIGN_OR_RETURN(
        const http::Response reply,
        api.Call("PUT", absl::StrCat("/v1/agent/", kind, "/deregister/", id), query));
    if (reply.status == 404) {
      outcome.error =
          kind == "check" ? absl::StrCat("Error! No such check: ", id) : NoSuchService(api, id);
      break;
    }
    absl::StrAppend(&outcome.out, "Deregistered ", kind, ": ", id, "\n");
  }
  return outcome;
}

}  // namespace

Command ServicesRegister() {
  return {
      "services register",
      "[FILE|-]...",
      "Register a service with the agent.\n\n"
      "Define the service with flags, or with HCL or JSON files in agent configuration format:\n\n"
      "  service {\n"
      "    name = \"web\"\n"
      "    port = 80\n"
      "    check { http = \"http://127.0.0.1/\", interval = \"10s\" }\n"
      "  }\n\n"
      "Top-level check or checks entries define node checks, or service checks with service_id.\n"
      "Registrations persist across restarts until deregistered.",
      {{"name", Kind::kString, "NAME", "Service name."},
       {"id", Kind::kString, "ID", "Service ID. Default: the name."},
       {"address", Kind::kString, "ADDR", "Service address. Default: the node's address."},
       {"port", Kind::kString, "PORT", "Service port."},
       {"socket", Kind::kString, "PATH", "Unix socket path, instead of address and port."},
       {"kind", Kind::kString, "KIND",
        "Service kind, such as mesh-gateway. Default: a plain service."},
       {"tagged-address", Kind::kList, "TAG=ADDR[:PORT]", "Additional address; may be repeated."},
       {"tag", Kind::kList, "TAG", "Service tag; may be repeated."},
       {"meta", Kind::kList, "KEY=VALUE", "Service metadata; may be repeated."}},
      0,
      kAnyNumber,
      RunRegister};
}

Command ServicesDeregister() {
  return {"services deregister",
          "[FILE|-]...",
          "Deregister services and their checks from the agent.\n\n"
          "Accepts the same files as `services register`.",
          {{"id", Kind::kString, "ID", "Service ID."}},
          0,
          kAnyNumber,
          RunDeregister};
}

}  // namespace konsul::ctl

// What programs have registered with an agent of Consul, from the files in which that one keeps it.
#include "cmd/konsulctl/migrate_services.h"

#include <algorithm>
#include <boost/json.hpp>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using Kept = ConsulRegistrations;
using Check = Kept::Check;

const boost::json::object* ObjectIn(const boost::json::object& object, const char* key) {
  const auto* value = object.if_contains(key);
  return value == nullptr ? nullptr : value->if_object();
}

// Whether it is a service as Consul writes it.
bool AddService(const boost::json::object& file, Kept& kept) {
  const auto* wrapped = ObjectIn(file, "Service");
  const boost::json::object& service = wrapped == nullptr ? file : *wrapped;  // before 0.5.1
  const std::string name = Text(service, "Service"), id = Text(service, "ID");
  if (name.empty()) return false;
  boost::json::object& definition = kept.services[id.empty() ? name : id];
  definition = {{"Name", name}};
  kept.service_tokens[id.empty() ? name : id] = Text(file, "Token");
  for (const char* key :
       {"Kind", "ID", "Tags", "Address", "TaggedAddresses", "Meta", "Port", "Ports", "SocketPath",
        "Weights", "EnableTagOverride", "Locality", "Connect"}) {
    const auto* value = service.if_contains(key);
    if (value != nullptr && !value->is_null()) definition[key] = *value;
  }
  // Every service has an empty one; only proxies may be registered with it.
  if (!Text(service, "Kind").empty() && service.contains("Proxy")) {
    definition["Proxy"] = service.at("Proxy");
  }
  return true;
}

// Whether it is a check as Consul writes it.
bool AddCheck(const boost::json::object& file, Kept& kept) {
  const auto* row = ObjectIn(file, "Check");
  const std::string id = row == nullptr ? "" : Text(*row, "CheckID");
  if (id.empty()) return false;
  Check& check = kept.checks[id];
  check.service_id = Text(*row, "ServiceID");
  check.reason = Text(*row, "Notes");
  check.token = Text(file, "Token");
  const auto* type = ObjectIn(file, "ChkType");
  if (type == nullptr) return true;
  check.definition = *type;
  // How it was is not how it is: it begins critical, as when Consul is started again. The other two
  // are of its proxies.
  for (const char* key : {"Status", "ProxyHTTP", "ProxyGRPC"}) check.definition.erase(key);
  for (const char* key : {"CheckID", "Name", "Notes", "ServiceID"}) {
    check.definition[key] = Text(*row, key);
  }
  return true;
}

// Brings to an agent what it does not have yet.
class Registrar {
 public:
  Registrar(Api& api, Kept kept) : api_(api), kept_(std::move(kept)) {}

  absl::StatusOr<Outcome> Run() {
    KONSUL_ASSIGN_OR_RETURN(const std::set<std::string> services, Known("/v1/agent/services"));
    KONSUL_ASSIGN_OR_RETURN(const std::set<std::string> checks, Known("/v1/agent/checks"));
    std::erase_if(kept_.services, [&](const auto& each) { return services.contains(each.first); });
    std::erase_if(kept_.checks, [&](const auto& each) { return checks.contains(each.first); });
    // First what takes all of the node out of use: no service is to be found for a moment.
    for (const auto& [id, check] : kept_.checks) {
      if (check.definition.empty() && check.service_id.empty()) {
        KONSUL_RETURN_IF_ERROR(Maintain("", check));
      }
    }
    for (const auto& [id, service] : kept_.services) {
      KONSUL_RETURN_IF_ERROR(RegisterService(id, service));
    }
    for (const auto& [id, check] : kept_.checks) {
      if (kept_.services.contains(check.service_id)) continue;  // went with its service
      if (!check.definition.empty()) {
        KONSUL_RETURN_IF_ERROR(Register("check", id, check.definition, check.token).status());
      } else if (!check.service_id.empty()) {
        KONSUL_RETURN_IF_ERROR(Maintain(check.service_id, check));
      }
    }
    if (out_.empty() && kept_.problems.empty()) out_ = "There is nothing that the agent lacks\n";
    Outcome outcome = Outcome::Ok(std::move(out_));
    if (!kept_.problems.empty()) {
      outcome.error = absl::StrCat("Error! ", absl::StrJoin(kept_.problems, "\nError! "));
    }
    if (!without_token_.empty()) {
      outcome.AddNote(
          absl::StrCat("Warning: these stay out of the catalog until their tokens exist, as "
                       "after konsulctl snapshot restore: ",
                       absl::StrJoin(without_token_, ", ")));
    }
    return outcome;
  }

 private:
  // The agent keeps the token of a registration, so it must be the owner's and not the operator's.
  // Before the restore of Consul's snapshot, that token does not exist.
  absl::StatusOr<bool> Register(const char* kind, const std::string& id,
                                boost::json::object definition, const std::string& token) {
    const std::string path = absl::StrCat("/v1/agent/", kind, "/register");
    const std::string what = absl::StrCat("Registered ", kind, ": ");
    if (token.empty()) return Put(path, {}, definition, what.c_str(), id);
    const std::vector<http::QueryParameter> as_owner = {{"token", token}};
    KONSUL_ASSIGN_OR_RETURN(const http::Response self,
                            api_.Send({.path = "/v1/acl/token/self", .query = as_owner}));
    if (self.status != 403) return Put(path, as_owner, definition, what.c_str(), id);
    definition["Token"] = token;
    KONSUL_ASSIGN_OR_RETURN(const bool done,
                            Put(path, {{"own-token", ""}}, definition, what.c_str(), id));
    if (done) without_token_.push_back(id);
    return done;
  }

  // The IDs in an answer.
  absl::StatusOr<std::set<std::string>> Known(const char* path) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api_.Call("GET", path));
    KONSUL_ASSIGN_OR_RETURN(const boost::json::object rows, ParseObject(reply.body));
    std::set<std::string> ids;
    for (const auto& row : rows) ids.emplace(row.key());
    return ids;
  }

  // With its checks: without them it would count as well until they are there.
  absl::Status RegisterService(const std::string& id, boost::json::object service) {
    boost::json::array checks;
    const Check* maintenance = nullptr;
    for (const auto& [check_id, check] : kept_.checks) {
      if (check.service_id != id) continue;
      if (check.definition.empty()) {
        maintenance = &check;
      } else {
        checks.emplace_back(check.definition);
      }
    }
    if (!checks.empty()) service["Checks"] = std::move(checks);
    KONSUL_ASSIGN_OR_RETURN(const bool done,
                            Register("service", id, std::move(service), kept_.service_tokens[id]));
    return done && maintenance != nullptr ? Maintain(id, *maintenance) : absl::OkStatus();
  }

  absl::Status Maintain(const std::string& service, const Check& check) {
    const std::string path = service.empty()
                                 ? "/v1/agent/maintenance"
                                 : absl::StrCat("/v1/agent/service/maintenance/", service);
    return Put(path, {{"enable", "true"}, {"reason", check.reason}}, {},
               "Maintenance: ", service.empty() ? "the node" : service)
        .status();
  }

  // What the agent refuses is noted, and is no reason to leave out the rest; whether it took it.
  absl::StatusOr<bool> Put(std::string path, std::vector<http::QueryParameter> query,
                           const boost::json::object& body, const char* what,
                           const std::string& id) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                            api_.Send({.method = "PUT",
                                       .path = std::move(path),
                                       .query = std::move(query),
                                       .body = body.empty() ? "" : boost::json::serialize(body)}));
    if (reply.status == 200) {
      absl::StrAppend(&out_, what, id, "\n");
    } else {
      kept_.problems.push_back(absl::StrCat(id, " was refused: ", reply.body));
    }
    return reply.status == 200;
  }

  Api& api_;
  Kept kept_;
  std::string out_;
  std::vector<std::string> without_token_;  // IDs of services and checks
};

absl::StatusOr<Outcome> RunServices(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(Kept kept, ReadConsulRegistrations(parsed.positional[0]));
  return Registrar(api, std::move(kept)).Run();
}

}  // namespace

absl::StatusOr<std::vector<std::string>> FilesIn(const std::filesystem::path& folder) {
  std::error_code error;
  std::vector<std::string> files;
  for (std::filesystem::directory_iterator each(folder, error), end; !error && each != end;
       each.increment(error)) {
    // Those that end so were being written when the agent was killed.
    const std::string path = each->path().string();
    if (each->is_regular_file() && !absl::EndsWith(path, "tmp")) files.push_back(path);
  }
  if (error == std::errc::no_such_file_or_directory) return absl::NotFoundError(folder.string());
  if (error) {
    return absl::PermissionDeniedError(
        absl::StrCat("Error! cannot read ", folder.string(), ": ", error.message()));
  }
  std::sort(files.begin(), files.end());
  return files;
}

absl::StatusOr<ConsulRegistrations> ReadConsulRegistrations(
    const std::filesystem::path& directory) {
  Kept kept;
  size_t folders = 0;
  using Add = bool (*)(const boost::json::object&, Kept&);
  for (const auto& [folder, add] :
       {std::pair<const char*, Add>("services", AddService), {"checks", AddCheck}}) {
    const absl::StatusOr<std::vector<std::string>> files = FilesIn(directory / folder);
    if (absl::IsNotFound(files.status())) continue;
    if (!files.ok()) return files.status();
    ++folders;
    for (const std::string& path : *files) {
      KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(path));
      const absl::StatusOr<boost::json::object> file = ParseObject(text);
      if (file.ok() && add(*file, kept)) continue;
      kept.problems.push_back(absl::StrCat(path, " is not as Consul writes it"));
    }
  }
  if (folders > 0) return kept;
  return absl::NotFoundError(
      absl::StrCat("Error! ", directory.string(),
                   " has neither services/ nor checks/; is it the data_dir of a Consul agent?"));
}

Command MigrateServices() {
  return {
      "migrate services",
      "DIR",
      "Import the services of a local Consul agent.\n\n"
      "DIR is the Consul agent's data_dir; that agent need not be running. Registers its\n"
      "services, checks and maintenance state with the agent at -http-addr. Existing\n"
      "registrations and the files are unchanged. Checks are critical until their first result.",
      {},
      1,
      1,
      RunServices};
}

}  // namespace konsul::ctl

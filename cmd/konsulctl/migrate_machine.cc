// `migrate machine`: converts a stopped agent's registrations between Consul's files and Konsul's.
#include <sys/stat.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <chrono>
#include <filesystem>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/migrate.h"
#include "cmd/konsulctl/migrate_services.h"
#include "cmd/konsulctl/output_file.h"
#include "core/agent/protocols/protocol.h"
#include "core/agent/state_file.h"
#include "core/base/status.h"
#include "core/migration/names.h"
#include "core/record/json_impl.h"
#include "net/reactor/directory_lock.h"

namespace konsul::ctl {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;
using agent::CheckDefinition;
using agent::Registration;

struct Converted {
  std::vector<const char*> folders;               // whose files are replaced
  std::map<std::string, std::string> files = {};  // by their paths in the directory
  size_t services = 0, checks = 0;
  std::vector<std::string> problems = {};
};

// The contents of a folder's files by name, if it exists.
absl::StatusOr<std::map<std::string, std::string>> ReadFolder(const fs::path& folder) {
  const absl::StatusOr<std::vector<std::string>> paths = FilesIn(folder);
  if (!paths.ok() && !absl::IsNotFound(paths.status())) return paths.status();
  std::map<std::string, std::string> files;
  for (const std::string& path : paths.value_or(std::vector<std::string>())) {
    KONSUL_ASSIGN_OR_RETURN(files[fs::path(path).filename()], ReadFile(path));
  }
  return files;
}

absl::StatusOr<CheckDefinition> CheckFromConsul(const std::string& id,
                                                const ConsulRegistrations::Check& check) {
  if (!check.definition.empty()) return agent::ReadCheck(serialize(check.definition));
  return CheckDefinition{
      .id = id,
      .name = check.service_id.empty() ? "Node Maintenance Mode" : "Service Maintenance Mode",
      .notes = check.reason,
      .service_id = check.service_id};
}

absl::StatusOr<agent::TtlStates> TtlsFromConsul(const fs::path& directory) {
  agent::TtlStates states = {std::chrono::system_clock::now().time_since_epoch()};
  KONSUL_ASSIGN_OR_RETURN(const auto files, ReadFolder(directory / "checks/state"));
  for (const auto& [name, text] : files) {
    const json::object file = ParseObject(text).value_or(json::object());
    const Duration expires = 1s * record::JsonView(file, "Expires").Count();
    states.checks.push_back({Text(file, "CheckID"), Text(file, "Status"), Text(file, "Output"),
                             expires - states.saved});
  }
  return states;
}

absl::StatusOr<Converted> ToKonsul(const fs::path& directory) {
  constexpr char kAnyNode[] = "node";  // the agent puts its own name there
  absl::StatusOr<ConsulRegistrations> read = ReadConsulRegistrations(directory);
  if (absl::IsNotFound(read.status())) read = ConsulRegistrations();
  KONSUL_RETURN_IF_ERROR(read.status());
  Converted out = {{"agent"}, {}, read->services.size(), read->checks.size(), read->problems};
  const auto refuse = [&](const char* kind, const std::string& id, const absl::Status& why) {
    out.problems.push_back(absl::StrCat(kind, " ", id, ": ", why.message()));
  };
  std::map<std::string, Registration> all;  // by the service's ID
  for (const auto& [id, definition] : read->services) {
    absl::StatusOr<Registration> service = agent::ReadService(serialize(definition), kAnyNode);
    if (!service.ok()) refuse("service", id, service.status());
    all[id] = std::move(service).value_or(Registration());
    all[id].token = read->service_tokens[id];
  }
  for (const auto& [id, check] : read->checks) {
    absl::StatusOr<CheckDefinition> definition = CheckFromConsul(id, check);
    if (!definition.ok()) refuse("check", id, definition.status());
    // A service without a file is in the configuration, which replaces this one.
    const Registration owner = {.service = {.id = check.service_id, .name = check.service_id},
                                .configured = !check.service_id.empty()};
    auto& checks = all.try_emplace(check.service_id, owner).first->second.checks;
    checks.push_back(std::move(definition).value_or(CheckDefinition()));
    checks.back().token = check.token;
  }
  for (auto& [id, registration] : all) {
    registration.sequence = out.files.size() + 1;
    out.files[absl::StrCat("agent/", registration.sequence)] = agent::FileOf(registration);
  }
  KONSUL_ASSIGN_OR_RETURN(const agent::TtlStates ttls, TtlsFromConsul(directory));
  out.files["agent/ttl"] = agent::FileOf(ttls);
  return out;
}

template <typename Record>
json::object MembersOf(const Record& record) {
  record::JsonWriter writer(false);
  record::WriteJson(record, writer);
  json::value members = json::parse(writer.Take());
  DropEmptyMembers(members);
  return std::move(members.as_object());
}

// Later versions of Consul rename such a file when they load it.
std::string ConsulPath(const char* folder, const std::string& id) {
  return absl::StrCat(folder, "/", absl::BytesToHexString(protocols::Digest("MD5", id)));
}

void AddCheckForConsul(const CheckDefinition& check, const Registration& owner, Converted& out) {
  json::object type = MembersOf(check);
  for (const char* member : {"ExpectStatus", "ExpectBody", "PassingTags", "WarningTags",
                             "CriticalTags", "AliasNamespace"}) {
    if (type.contains(member))
      out.problems.push_back(absl::StrCat("check ", check.id, ": Consul has no ", member));
  }
  if (check.System() != nullptr)
    out.problems.push_back(absl::StrCat("check ", check.id, ": Consul has no such type"));
  for (const char* member : {"ID", "ServiceID", "Args"}) type.erase(member);
  if (!check.args.empty()) type["ScriptArgs"] = json::value_from(check.args);
  if (!check.h2ping.empty()) type["H2PingUseTLS"] = !check.h2ping_plain;
  std::map<std::string, std::vector<std::string>> header;
  for (const agent::HeaderLine& line : check.header) header[line.name].push_back(line.value);
  if (!header.empty()) type["Header"] = json::value_from(header);
  json::object file = {{"Token", check.token.empty() ? owner.token : check.token},
                       {"Source", "remote"}};
  file["Check"] = {{"CheckID", check.id},
                   {"Name", check.name},
                   {"Status", "critical"},
                   {"Notes", check.notes},
                   {"ServiceID", owner.service.id},
                   {"ServiceName", owner.service.name},
                   {"Type", std::string(check.Type())}};
  if (check.Kind() != agent::CheckKind::kNone) file["ChkType"] = std::move(type);
  out.files[ConsulPath("checks", check.id)] = serialize(file);
  ++out.checks;
}

absl::Status AddFileForConsul(const std::string& name, const std::string& bytes, Converted& out) {
  if (name == "ttl") {
    KONSUL_ASSIGN_OR_RETURN(const agent::TtlStates ttls, agent::TtlStatesIn(bytes));
    for (const agent::TtlState& each : ttls.checks) {
      out.files[ConsulPath("checks/state", each.id)] =
          serialize(json::object{{"CheckID", each.id},
                                 {"Status", each.status},
                                 {"Output", each.output},
                                 {"Expires", (ttls.saved + each.left) / 1s}});
    }
  }
  if (!absl::ascii_isdigit(name.back())) return absl::OkStatus();
  if (name.contains('.')) return absl::FailedPreconditionError("it is in another namespace");
  KONSUL_ASSIGN_OR_RETURN(const Registration registration, agent::RegistrationIn(bytes));
  if (!registration.configured && !registration.service.id.empty()) {
    out.files[ConsulPath("services", registration.service.id)] =
        serialize(json::object{{"Token", registration.token},
                               {"Service", MembersOf(registration.service)},
                               {"Source", "remote"}});
    ++out.services;
  }
  for (const CheckDefinition& check : registration.checks)
    AddCheckForConsul(check, registration, out);
  return absl::OkStatus();
}

absl::StatusOr<Converted> ToConsul(const fs::path& directory) {
  Converted out = {{"services", "checks", "checks/state"}};
  KONSUL_ASSIGN_OR_RETURN(const auto files, ReadFolder(directory / "agent"));
  for (const auto& [name, bytes] : files) {
    if (const absl::Status added = AddFileForConsul(name, bytes, out); !added.ok())
      out.problems.push_back(absl::StrCat("agent/", name, ": ", added.message()));
  }
  return out;
}

absl::Status WriteWhole(const fs::path& path, absl::string_view bytes) {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<OutputFile> file, OutputFile::Create(path));
  KONSUL_RETURN_IF_ERROR(file->Write(bytes));
  return file->Publish();
}

absl::Status Replace(const fs::path& directory, const Converted& converted) {
  for (const char* folder : converted.folders) {
    std::error_code error;
    fs::remove_all(directory / folder, error);
    if (!error) fs::create_directory(directory / folder, directory, error);
    if (error)
      return absl::UnavailableError(absl::StrCat("Error! ", folder, ": ", error.message()));
  }
  for (const auto& [path, bytes] : converted.files)
    KONSUL_RETURN_IF_ERROR(WriteWhole(directory / path, bytes));
  return absl::OkStatus();
}

absl::Status CheckDirectory(const fs::path& directory) {
  struct stat status = {};
  const bool is_of_agent = ::stat(directory.c_str(), &status) == 0 &&
                           (::access((directory / "node-id").c_str(), F_OK) == 0 ||
                            ::access((directory / "LOCK").c_str(), F_OK) == 0);
  if (!is_of_agent) {
    return absl::NotFoundError(
        absl::StrCat("Error! ", directory.string(), " is not a readable data_dir of an agent"));
  }
  if (status.st_uid == ::geteuid()) return absl::OkStatus();
  return absl::PermissionDeniedError(absl::StrCat(
      "Error! The agent could not read the new files. Run this as the owner of the directory: ",
      "sudo -u '#", status.st_uid, "' konsulctl ..."));
}

// The source's files stay, and the marker is written last, so it can be run again after an error.
absl::StatusOr<Outcome> RunMachine(const flags::Parsed& parsed) {
  const std::string to = parsed.Get("to");
  if (to != "konsul" && to != "consul")
    return absl::InvalidArgumentError("-to must be konsul or consul");
  const fs::path directory = parsed.positional[0], marker = directory / migration::kMachineMarker;
  KONSUL_RETURN_IF_ERROR(CheckDirectory(directory));
  KONSUL_ASSIGN_OR_RETURN(const auto lock, reactor::LockDirectory(directory.string()));
  std::error_code error;
  const bool has_konsul_files = fs::exists(directory / "agent", error);
  // Without a marker, Konsul's files are the newer ones if there are any.
  const std::string owner = ReadFile(marker).value_or(has_konsul_files ? "konsul" : "consul");
  if (owner == to) {
    return Outcome::Failed(absl::StrCat(
        "Error! The current registrations are those of ", to, " already, so nothing was changed. ",
        "To replace them all the same, write the other name into ", marker.string()));
  }
  KONSUL_ASSIGN_OR_RETURN(const Converted converted,
                          to == "konsul" ? ToKonsul(directory) : ToConsul(directory));
  if (!converted.problems.empty()) {
    return Outcome::Failed(absl::StrCat("Error! ", absl::StrJoin(converted.problems, "\nError! "),
                                        "\nNothing was changed. Start the former agent again, and ",
                                        "change or deregister these."));
  }
  KONSUL_RETURN_IF_ERROR(WriteWhole(marker, owner));
  KONSUL_RETURN_IF_ERROR(Replace(directory, converted));
  KONSUL_RETURN_IF_ERROR(WriteWhole(marker, to));
  return Outcome::Ok(absl::StrCat("Converted ", converted.services, " services and ",
                                  converted.checks, " checks. Start ", to, " now.\n"));
}

}  // namespace

Command MigrateMachine() {
  return {"migrate machine",
          "DIR",
          "Hand a stopped agent's registrations over to Konsul, or back to Consul.\n\n"
          "DIR is the data_dir. Converts the services and checks that were registered through the\n"
          "API, with their tokens, maintenance mode and the state of TTL checks, and replaces the\n"
          "other agent's. Run it as the owner of DIR, after one agent has stopped and before the\n"
          "other starts.",
          {{"to", flags::Kind::kString, "AGENT", "The agent that starts next: konsul or consul."}},
          1,
          1,
          RunMachine};
}

}  // namespace konsul::ctl

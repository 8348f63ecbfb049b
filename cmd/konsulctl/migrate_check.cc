// What another cluster has that would be missing here.
#include <boost/json.hpp>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/migrate.h"
#include "cmd/konsulctl/migrate_acl.h"
#include "cmd/konsulctl/snapshot_save.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/mesh/ca/config.h"
#include "core/mesh/config/schema.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::ctl {

using flags::Kind;

std::vector<flags::Flag> WithFromFlags(const std::vector<flags::Flag>& own) {
  std::vector<flags::Flag> all = {
      {"from", Kind::kString, "ADDR", "HTTP or HTTPS address of an agent in the source cluster."},
      {"from-namespace", Kind::kString, "NAME",
       "Namespace to read in the source cluster. Default: its token's."},
      {"from-token", Kind::kString, "TOKEN", "Token for the source cluster."},
      {"from-token-file", Kind::kString, "FILE", "File containing the source cluster's token."}};
  for (flags::Flag& flag : TlsFlags("from-")) all.push_back(std::move(flag));
  all.insert(all.end(), own.begin(), own.end());
  return all;
}

absl::StatusOr<std::unique_ptr<Api>> OtherCluster(const Api& api, const flags::Parsed& parsed) {
  if (parsed.Get("from").empty()) return absl::InvalidArgumentError("which cluster? -from=ADDR");
  // Inherits nothing from `api`: each cluster sees only its own credentials.
  Api::Options options = {.token = parsed.Get("from-token"),
                          .name_space = parsed.Get("from-namespace"),
                          .is_source = true};
  if (options.token.empty() && parsed.Has("from-token-file")) {
    KONSUL_ASSIGN_OR_RETURN(options.token, ReadFile(parsed.Get("from-token-file")));
    absl::StripAsciiWhitespace(&options.token);
  }
  ApplyTlsFlags(parsed, "from-", options.tls);
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<Api> other,
                          Api::Open(api.env(), parsed.Get("from"), std::move(options)));
  const env::Endpoint& server = other->server();
  // Where nobody knows the API, "not found" would mean that there is nothing to copy.
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, other->Send({.path = "/v1/status/leader"}));
  boost::system::error_code error;
  const boost::json::value leader = boost::json::parse(reply.body, error);
  if (reply.status == 200 && !error && leader.is_string()) {
    if (!leader.get_string().empty()) return other;
    return absl::UnavailableError(
        absl::StrCat("Error! ", server.ToString(), " has no leader: ask again when it has one"));
  }
  return absl::FailedPreconditionError(absl::StrCat(
      "Error! ", server.ToString(), " does not answer /v1/status/leader as it should (",
      reply.status, "); is it a Consul or Konsul agent? For HTTPS, begin -from with https://"));
}

namespace {

// Objects or texts in the JSON list or object with which `path` is answered; 0 where the other
// cluster does not have this, nothing where it does not tell us all.
absl::StatusOr<std::optional<size_t>> CountAt(Api& other, const char* path,
                                              std::vector<http::QueryParameter> query = {}) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          other.Send({.path = path, .query = std::move(query)}));
  const bool filtered = reply.headers.Get("X-Consul-Results-Filtered-By-ACLs") == "true";
  if (reply.status == 403 || filtered) return std::nullopt;
  boost::system::error_code error;
  const boost::json::value value = boost::json::parse(reply.body, error);
  if (reply.status != 200 || error) return 0;
  if (const auto* list = value.if_array()) return list->size();
  if (const auto* object = value.if_object()) return object->size();
  return 0;
}

struct Item {
  const char* name;
  const char* path;
  const char* fate;  // "copied", "made anew", "missing"
  const char* text;
};
constexpr char kAgents[] = "/v1/health/state/any";  // with kOfAgents: a check for each agent
constexpr char kOfAgents[] = "CheckID == serfHealth";
constexpr Item kItems[] = {
    {"keys", "/v1/kv/", "copied", "by `konsulctl migrate copy`, without the locks on them"},
    {"sessions", "/v1/session/list", "made anew", "by the programs that hold them"},
    {"nodes", kAgents, "made anew", "by their agents"},
    {"services", "/v1/catalog/services", "made anew", "by the agents that run them"},
    {"prepared queries", "/v1/query", "copied", "with their tokens and new IDs"},
    {"ACL policies", "/v1/acl/policies", "copied", "with their IDs"},
    {"ACL roles", "/v1/acl/roles", "copied", "with their IDs"},
    {"ACL auth methods", "/v1/acl/auth-methods", "copied", "with their configurations"},
    {"ACL binding rules", "/v1/acl/binding-rules", "copied", "with their IDs"},
    {"ACL tokens", "/v1/acl/tokens", "copied", "with their IDs and secrets"},
    {"intentions", "/v1/connect/intentions", "copied", "as config entries, without their IDs"},
};

// Reads the cluster's snapshot as a restore would. Returns false if that would fail.
bool TryImport(Api& other, std::string& report) {
  std::string skipped;
  const absl::Status status = SaveSnapshot(other, "/dev/null", {{"stale", ""}}, &skipped).status();
  if (!skipped.empty()) absl::StrAppend(&report, "A snapshot restore would skip: ", skipped, "\n");
  if (status.ok()) return true;
  const bool refused = absl::StrContains(status.message(), "cannot be imported");
  absl::StrAppend(&report,
                  refused ? "A snapshot restore would fail: "
                          : "Note: no snapshot was checked; that needs a management token: ",
                  status.message(), "\n");
  return !refused;
}

// Returns false if Konsul could not use the configuration of the cluster's mesh CA.
absl::StatusOr<bool> CheckMeshCa(Api& other, std::string& report) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          other.Send({.path = "/v1/connect/ca/configuration"}));
  if (reply.status == 403)
    report += "Note: the mesh CA was not checked; that needs operator:write.\n";
  const boost::json::value body = record::ParseJson(reply.body).value_or(nullptr);
  const record::JsonView settings(body);
  const std::string provider = settings["Provider"].Text();
  if (reply.status != 200 || provider.empty()) return true;  // the mesh is disabled
  report +=
      "Note: the clusters have different mesh CAs, so mesh traffic cannot pass between them. Move "
      "all services that call each other through the mesh together.\n";
  const auto config =
      ca::ParseConfig(provider, boost::json::serialize(settings["Config"].Object()));
  const absl::Status status = config.ok() ? ca::CheckLogin(config->vault) : config.status();
  if (!status.ok()) {
    absl::StrAppend(&report, "The mesh CA configuration would fail: ", status.message(), "\n");
    return false;
  }
  for (const auto& [field, path] : config->vault.login_files) {
    absl::StrAppend(&report, "Note: for the Vault login of the mesh CA, each server needs ", path,
                    ca::IsStandardCredentialFile(path) ? "" : ", named in its connect.ca_config",
                    ".\n");
  }
  return true;
}

absl::StatusOr<Outcome> RunCheck(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Api> other, OtherCluster(api, parsed));
  std::vector<std::vector<std::string>> rows = {{"What", "How many", "Here", ""}};
  bool all = true, told = true;
  // The check is also useful before the destination exists.
  const absl::StatusOr<bool> acls_here = AclsEnabled(api);
  KONSUL_ASSIGN_OR_RETURN(const bool acls_there, AclsEnabled(*other));
  for (Item item : kItems) {
    if (std::string(item.name).starts_with("ACL") && !acls_here.value_or(true)) {
      item.fate = "missing";
      item.text = "ACLs are disabled here; enable them before the copy";
    }
    std::vector<http::QueryParameter> query;
    if (item.path == absl::string_view("/v1/kv/")) query.push_back({"keys", ""});
    if (item.path == absl::string_view(kAgents)) query.push_back({"filter", kOfAgents});
    KONSUL_ASSIGN_OR_RETURN(const auto count, CountAt(*other, item.path, std::move(query)));
    if (count == 0) continue;
    if (count) all = all && item.fate != absl::string_view("missing");
    told = told && count;
    rows.push_back({item.name, count ? absl::StrCat(*count) : "?", item.fate, item.text});
  }
  KONSUL_ASSIGN_OR_RETURN(const auto nodes, CountAt(*other, "/v1/catalog/nodes"));
  KONSUL_ASSIGN_OR_RETURN(const auto agents, CountAt(*other, kAgents, {{"filter", kOfAgents}}));
  if (nodes > agents && agents) {
    rows.push_back({"nodes without an agent", absl::StrCat(*nodes - *agents), "copied",
                    "by `konsulctl migrate copy`, with their services"});
  }
  KONSUL_ASSIGN_OR_RETURN(const auto datacenters, CountAt(*other, "/v1/catalog/datacenters"));
  if (datacenters > 1) {
    rows.push_back({"datacenters", absl::StrCat(*datacenters), "made anew",
                    "check and copy each one, then federate them with `konsulctl join -wan`"});
  }
  Refused refused;
  std::string notes;
  KONSUL_ASSIGN_OR_RETURN(const auto entries, ReadConfigEntries(*other, refused, notes));
  for (const boost::json::object& entry : entries) {
    const absl::Status valid = mesh::ParseEntry(entry).status();
    if (!valid.ok()) refused.emplace(EntryTitle(entry), valid.message());
  }
  if (!entries.empty()) {
    rows.push_back(
        {"config entries", absl::StrCat(entries.size()), "copied", "by `konsulctl migrate copy`"});
  }
  for (const auto& [what, why] : refused) {
    absl::StrAppend(&notes, "A copy would skip: ", what, ": ", why, "\n");
  }
  all = all && refused.empty();
  notes += "Note: a gradual migration also keeps sessions, locks and the IDs of queries.\n";
  Outcome outcome = Outcome::Ok(Table(rows) + notes);
  if (acls_there && !acls_here.ok()) {
    absl::StrAppend(&outcome.out, "Note: the copy needs ACLs enabled at ", api.address(),
                    ", which could not be queried.\n");
  } else if (!acls_there && acls_here.value_or(false)) {
    outcome.out += "Note: ACLs are enabled here but not in the source; clients may need tokens.\n";
  }
  KONSUL_ASSIGN_OR_RETURN(const bool ca_works, CheckMeshCa(*other, outcome.out));
  all = TryImport(*other, outcome.out) && ca_works && all;
  if (!all) outcome.error = "Some of it is missing here.";
  if (!told) {
    absl::StrAppend(
        &outcome.error, all ? "" : "\n",
        "What has a ? is not shown to this token: another one is given by -from-token.");
  }
  return outcome;
}

}  // namespace

Command MigrateCheck() {
  return {"migrate check",
          "",
          "Check another cluster for features that Konsul lacks.\n\n"
          "Queries any agent with Consul's API, read-only, and fails if anything is unsupported.\n"
          "Check configuration files with `konsul validate DIR`.",
          WithFromFlags({}),
          0,
          0,
          RunCheck};
}

}  // namespace konsul::ctl

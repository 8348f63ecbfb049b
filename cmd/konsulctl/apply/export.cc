// `konsulctl export`: the objects of a cluster as files that `apply` reads.
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/apply/apply.h"
#include "cmd/konsulctl/apply/cluster.h"
#include "cmd/konsulctl/apply/source.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/kv_secret.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "re2/re2.h"

namespace konsul::ctl {
namespace apply {
namespace {

namespace fs = std::filesystem;

constexpr char kSecretNote[] =
    ", which is secret; -reveal includes it, and without it, an apply by its owner deletes it";

// The Kubernetes operator keeps the gossip key there, which must not end up in a repository.
constexpr char kOperatorNamespace[] = "konsul-operator";

// Copies a member under its name in a file, unless it is empty or zero.
void Copy(const json::object& from, const char* name, json::object& to, const char* field) {
  const json::value& value = At(from, name);
  if (value.is_null() || value == "" || value == 0 || value == json::array() ||
      value == json::object()) {
    return;
  }
  to[field] = value;
}

class Exporter {
 public:
  explicit Exporter(Cluster& cluster) : cluster_(cluster) {}

  std::map<std::string, std::string> files;  // their text, by name
  Lines skipped;

  absl::Status Keys(const Scope& scope, const std::string& prefix, bool reveal) {
    KONSUL_ASSIGN_OR_RETURN(const auto secrets,
                            SecretsIn(cluster_.Send(scope, {.path = kv::kSecretPrefixesPath})));
    KONSUL_ASSIGN_OR_RETURN(const std::vector<KvPair> pairs, cluster_.Tree(scope, prefix));
    std::map<std::string, json::object> folders;
    for (const KvPair& pair : pairs) {
      const std::string subject = Describe(Id{scope, Type::kKey, pair.key});
      if (!reveal && secrets.Hides(pair.key)) {
        skipped.push_back(subject + kSecretNote);
        continue;
      }
      if (!pair.session.empty()) {
        skipped.push_back(subject + ", which a session holds");
        continue;
      }
      // The API shows bytes that are not UTF-8 as U+FFFD.
      if (absl::StrContains(pair.key, "\xEF\xBF\xBD")) {
        KONSUL_ASSIGN_OR_RETURN(const Live live, cluster_.ReadKey(scope, pair.key));
        if (Number(live.raw, "ModifyIndex") != pair.modify_index) {
          skipped.push_back(subject + ", whose name is not UTF-8");
          continue;
        }
      }
      std::string folder = pair.key.substr(0, pair.key.find('/') + 1);
      if (pair.key == folder + "<<") folder += "<";  // YAML's merge key
      const std::string name = pair.key.substr(folder.size());
      json::object& spec = folders[folder];
      if (!folder.empty()) spec["prefix"] = folder;
      const auto map = [&](const char* field) -> json::object& {
        return spec.contains(field) ? spec[field].get_object() : spec[field].emplace_object();
      };
      const bool text = IsPrintable(pair.value);
      map(text ? "data" : "binaryData")[name] = text ? pair.value : absl::Base64Escape(pair.value);
      if (pair.flags != 0) map("flags")[name] = pair.flags;
    }
    for (const auto& [folder, spec] : folders) {
      KONSUL_RETURN_IF_ERROR(Add("keys", "KVConfig", scope, folder, spec));
    }
    KONSUL_ASSIGN_OR_RETURN(const auto schemas, cluster_.List(scope, "/v1/schemas"));
    std::vector<Id> ids;
    for (const json::object& each : schemas) {
      if (Text(each, "Prefix").starts_with(prefix)) {
        ids.push_back({scope, Type::kSchema, Text(each, "Prefix")});
      }
    }
    return Each(ids, [&](const Id& id, const json::object& value) {
      json::object spec = {{"prefix", id.name}, {"schema", At(value, "Schema")}};
      return Add("schemas", "KVSchema", scope, id.name, spec);
    });
  }

  absl::Status Plain(const Scope& scope, const PlainKind& kind) {
    KONSUL_ASSIGN_OR_RETURN(const auto objects, cluster_.List(scope, kind.list));
    for (const json::object& each : objects) {
      if (Number(each, "ModifyIndex") == 0) continue;  // built in
      json::object spec = {{"name", Text(each, "Name")}};
      for (const auto& field : PlainFields(each, true)) spec[field.key()] = field.value();
      KONSUL_RETURN_IF_ERROR(Add(kind.file, kind.kind, scope, Text(each, "Name"), spec));
    }
    return absl::OkStatus();
  }

  absl::Status Services(const Scope& scope) {
    KONSUL_ASSIGN_OR_RETURN(const auto nodes, cluster_.List(scope, "/v1/catalog/nodes",
                                                            {{"node-meta", "external-node:true"}}));
    std::vector<Id> ids;
    for (const json::object& node : nodes) {
      const std::string name = Text(node, "Node");
      KONSUL_ASSIGN_OR_RETURN(const json::value found,
                              cluster_.Call(scope, {.path = "/v1/catalog/node-services/" + name}));
      if (!found.is_object()) continue;
      for (const json::object& each : Objects(found.get_object(), "Services")) {
        const Id id = {scope, Type::kService, absl::AsciiStrToLower(name + "/" + Text(each, "ID"))};
        if (Text(each, "Kind").empty() && !absl::StrContains(name, '/')) {
          ids.push_back(id);
        } else {
          skipped.push_back(Describe(id) + ", which a ServiceEntry cannot describe");
        }
      }
    }
    std::map<std::string, json::array> services;
    KONSUL_RETURN_IF_ERROR(Each(ids, [&](const Id& id, const json::object& value) {
      json::object endpoint = {{"id", Text(value, "ID")}, {"node", NodeOf(id)}};
      Copy(value, "Address", endpoint, "address");
      Copy(value, "Port", endpoint, "port");
      Copy(value, "Tags", endpoint, "tags");
      Copy(value, "Meta", endpoint, "meta");
      services[Text(value, "Service")].push_back(std::move(endpoint));
      return absl::OkStatus();
    }));
    for (const auto& [name, endpoints] : services) {
      KONSUL_RETURN_IF_ERROR(
          Add("services", "ServiceEntry", scope, name, {{"name", name}, {"endpoints", endpoints}}));
    }
    return absl::OkStatus();
  }

  absl::Status Policies(const Scope& scope) {
    KONSUL_ASSIGN_OR_RETURN(const auto policies, cluster_.List(scope, "/v1/acl/policies"));
    std::vector<Id> ids;
    for (const json::object& each : policies) {
      const std::string name = absl::AsciiStrToLower(Text(each, "Name"));
      if (!IsBuiltinPolicy(name)) ids.push_back({scope, Type::kPolicy, name});
    }
    return Each(ids, [&](const Id& id, const json::object& value) {
      json::object spec = {{"name", Text(value, "Name")}, {"rules", Text(value, "Rules")}};
      Copy(value, "Description", spec, "description");
      Copy(value, "Datacenters", spec, "datacenters");
      return Add("policies", "ACLPolicy", scope, id.name, spec);
    });
  }

  absl::Status Entries(const Scope& scope, bool reveal) {
    KONSUL_ASSIGN_OR_RETURN(const auto entries, cluster_.List(scope, "/v1/config/"));
    std::vector<Id> ids;
    for (const json::object& each : entries) {
      const Id id = EntryId(scope.datacenter, each);
      if (id.scope != scope) continue;
      if (reveal || Text(each, "Kind") != "inline-certificate") {
        ids.push_back(id);
      } else {
        skipped.push_back(Describe(id) + kSecretNote);
      }
    }
    return Each(ids, [&](const Id& id, json::object value) {
      if (id.name != kAllNamespacesEntry) value.stable_erase("Namespace");
      return Add("config", "ConfigEntry", id.scope, id.name, value);
    });
  }

  absl::Status Namespaces(const Scope& scope) {
    KONSUL_ASSIGN_OR_RETURN(const Lines names, cluster_.Namespaces(scope.datacenter));
    std::vector<Id> ids;
    for (const std::string& name : names) {
      if (name != kDefault && name != kOperatorNamespace)
        ids.push_back({scope, Type::kNamespace, name});
    }
    return Each(ids, [&](const Id& id, const json::object& value) {
      json::object spec = {{"name", id.name}}, quota;
      Copy(value, "Description", spec, "description");
      Copy(value, "Meta", spec, "meta");
      Copy(value, "PolicyDefaults", spec, "policyDefaults");
      Copy(value, "RoleDefaults", spec, "roleDefaults");
      for (const auto& [member, field] : kQuotas)
        Copy(ObjectAt(value, "Quota"), member, quota, field);
      if (!quota.empty()) spec["quota"] = quota;
      return Add("namespaces", "Namespace", scope, id.name, spec);
    });
  }

 private:
  absl::Status Each(const std::vector<Id>& ids,
                    absl::FunctionRef<absl::Status(const Id&, const json::object&)> visit) {
    KONSUL_ASSIGN_OR_RETURN(const std::vector<Live> lives, cluster_.Read(ids, false));
    for (size_t i = 0; i < ids.size(); ++i) {
      if (lives[i].value) KONSUL_RETURN_IF_ERROR(visit(ids[i], *lives[i].value));
    }
    return absl::OkStatus();
  }

  // A name that Kubernetes accepts, and that no other resource of the kind has.
  std::string ResourceName(const std::string& kind, const std::string& text) {
    std::string slug = absl::AsciiStrToLower(text.substr(0, 56));
    RE2::GlobalReplace(&slug, RE2("[^a-z0-9]+", RE2::Latin1), "-");
    slug = std::string(absl::StripSuffix(absl::StripPrefix(slug, "-"), "-"));
    if (slug.empty()) slug = "root";
    std::string name = slug;
    while (!names_.insert(absl::StrCat(kind, "/", name)).second) {
      name = absl::StrCat(slug, "-", names_.size() + repeats_++);
    }
    return name;
  }

  absl::Status Add(const std::string& file, const std::string& kind, const Scope& scope,
                   const std::string& title, const json::object& fields) {
    const bool shared = scope.name_space == kDefault;
    json::object spec;
    if (!shared) spec["namespace"] = scope.name_space;
    for (const auto& member : fields) spec[member.key()] = member.value();
    const json::object metadata = {
        {"name", ResourceName(kind, shared ? title : scope.name_space + "-" + title)}};
    const std::string text =
        Yaml({{"apiVersion", kApiVersion}, {"kind", kind}, {"metadata", metadata}, {"spec", spec}});
    Lines problems;
    const std::vector<Document> again = ParseDocuments(file, text, problems);
    if (!problems.empty() || again.size() != 1 || Yaml(again[0].root) != text) {
      return absl::InternalError(absl::StrCat(kind, " ", JsonString(title), " in ", Describe(scope),
                                              " cannot be written as YAML without loss"));
    }
    files[absl::StrCat(file, shared ? "" : "." + scope.name_space, ".yaml")] += text;
    return absl::OkStatus();
  }

  Cluster& cluster_;
  std::set<std::string> names_;
  size_t repeats_ = 0;
};

// Complete or not at all, and readable only by its owner. Replaces a link instead of following it.
absl::Status WriteFile(const fs::path& path, absl::string_view text, bool replace) {
  std::string temporary = path.parent_path() / ".export-XXXXXX";
  const int fd = mkostemp(temporary.data(), O_CLOEXEC);
  if (fd < 0) return absl::ErrnoToStatus(errno, "Error! Cannot write " + path.string());
  for (ssize_t n = 0; !text.empty() && (n = write(fd, text.data(), text.size())) > 0;) {
    text.remove_prefix(static_cast<size_t>(n));
  }
  const bool done = text.empty() && fsync(fd) == 0 &&
                    (replace ? rename(temporary.c_str(), path.c_str())
                             : link(temporary.c_str(), path.c_str())) == 0;
  const int error = errno;
  close(fd);
  unlink(temporary.c_str());
  return done ? absl::OkStatus()
              : absl::ErrnoToStatus(error, "Error! Cannot write " + path.string());
}

absl::StatusOr<Outcome> RunExport(Api& api, const flags::Parsed& parsed) {
  const fs::path target = parsed.Get("f");
  if (target.empty()) return absl::InvalidArgumentError("-f is required");
  KONSUL_ASSIGN_OR_RETURN(Cluster cluster, Cluster::Open(api));
  const Scope home = cluster.home();
  Lines namespaces = {home.name_space};
  if (home.name_space == "*") {
    KONSUL_ASSIGN_OR_RETURN(namespaces, cluster.Namespaces(home.datacenter));
    std::erase(namespaces, kOperatorNamespace);
  }
  Exporter exporter(cluster);
  for (const std::string& name : namespaces) {
    const Scope scope = {home.datacenter, name};
    KONSUL_RETURN_IF_ERROR(exporter.Keys(scope, parsed.Get("prefix"), parsed.GetBool("reveal")));
    if (parsed.Has("prefix")) continue;
    KONSUL_RETURN_IF_ERROR(exporter.Services(scope));
    for (const PlainKind& kind : kPlainKinds) KONSUL_RETURN_IF_ERROR(exporter.Plain(scope, kind));
    KONSUL_RETURN_IF_ERROR(exporter.Policies(scope));
    KONSUL_RETURN_IF_ERROR(exporter.Entries(scope, parsed.GetBool("reveal")));
    if (name == kDefault) KONSUL_RETURN_IF_ERROR(exporter.Namespaces(scope));
  }
  if (exporter.files.empty()) return absl::NotFoundError("There is nothing to export");
  std::error_code error;
  const bool single = (target.extension() == ".yaml" || target.extension() == ".yml") &&
                      !fs::is_directory(target, error);
  std::map<std::string, std::string> files;
  for (const auto& [name, text] : exporter.files) files[single ? target : target / name] += text;
  const bool force = parsed.GetBool("force");
  for (const auto& [path, text] : files) {
    if (force || !fs::exists(fs::symlink_status(path, error))) continue;
    return absl::AlreadyExistsError(path +
                                    " exists; pass -force to replace it. Nothing was written");
  }
  if (!single) fs::create_directories(target, error);  // WriteFile reports a failure
  Outcome outcome = {.code = kExitOk};
  json::array written;
  for (const auto& [path, text] : files) {
    KONSUL_RETURN_IF_ERROR(WriteFile(path, text, force));
    absl::StrAppend(&outcome.out, "Wrote ", path, "\n");
    written.emplace_back(path);
  }
  if (WantsJson(parsed)) outcome.out = PrettyJson(written);
  for (const std::string& line : exporter.skipped) {
    absl::StrAppend(&outcome.error, outcome.error.empty() ? "" : "\n", "Skipped ", line);
  }
  return outcome;
}

}  // namespace
}  // namespace apply

Command ExportCommand() {
  using flags::Kind;
  return {"export",
          "",
          "Write the cluster's configuration as YAML files for `apply`.\n\n"
          "Exports the keys, KV schemas, external services, policies and config entries of one\n"
          "namespace, or of all with -namespace='*'. Namespaces come with the default one.",
          {{"f", Kind::kString, "PATH", "Directory to write to, or one file ending in .yaml."},
           {"prefix", Kind::kString, "PREFIX", "Export only the keys and KV schemas below PREFIX."},
           RevealFlag(),
           {"force", Kind::kBool, "", "Replace existing files of the same names."}},
          0,
          0,
          &apply::RunExport};
}

}  // namespace konsul::ctl

#include "cmd/konsulctl/apply/cluster.h"

#include <algorithm>
#include <numeric>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/apply/source.h"
#include "cmd/konsulctl/json.h"
#include "core/archive/sha256.h"
#include "core/base/status.h"

namespace konsul::ctl::apply {
namespace {

constexpr size_t kOperationsMax = 128;  // of a transaction
constexpr int kRetries = 20;            // of a request that had no effect, half a second apart

bool LacksNamespace(const http::Response& reply) {
  return reply.status == 400 && reply.body.starts_with("Namespace ") &&
         absl::StrContains(reply.body, "does not exist");
}

absl::Status ErrorOf(const Scope& scope, const http::Response& reply) {
  absl::StatusCode code = absl::StatusCode::kUnknown;
  if (LacksNamespace(reply)) code = absl::StatusCode::kNotFound;
  if (reply.status == 401 && absl::StrContains(reply.body, "ACL support disabled")) {
    code = absl::StatusCode::kUnimplemented;
  }
  // As in Consul, only the text tells a failure of the cluster from a refusal.
  for (const char* word :
       {"leader", "deadline", "timed out", "outcome is unknown", "connection", "may or may not"}) {
    if (reply.status > 500 || (reply.status == 500 && absl::StrContains(reply.body, word)))
      code = absl::StatusCode::kUnavailable;
  }
  if (reply.status == 403) code = absl::StatusCode::kPermissionDenied;
  if (reply.status == 501) code = absl::StatusCode::kUnimplemented;  // a disabled feature
  return {code, absl::StrCat("Unexpected response code: ", reply.status, " (",
                             absl::StripAsciiWhitespace(reply.body), ") in ", Describe(scope))};
}

absl::StatusOr<json::value> Parse(const std::string& text) {
  boost::system::error_code error;
  json::parse_options options;
  options.max_depth = 128;
  json::value value = json::parse(text, error, {}, options);
  if (error) return NotUnderstood();
  return value;
}

json::object Operation(const char* type, json::object fields) {
  json::object operation;
  operation[type] = std::move(fields);
  return operation;
}

absl::StatusOr<Live> LiveKey(json::object row) {
  Live live;
  if (row.empty()) return live;
  std::string value;
  if (!absl::Base64Unescape(Text(row, "Value"), &value)) return NotUnderstood();
  live.value = json::object{{"Value", value}, {"Flags", Number(row, "Flags")}};
  row.erase("Value");
  live.raw = std::move(row);
  return live;
}

Live LiveService(const json::object& node, json::object row) {
  Live live;
  live.lacks_node = node.empty();
  if (!node.empty() && Text(ObjectAt(node, "Meta"), "external-node") != "true") {
    live.obstacle = absl::StrCat("the node ", JsonString(Text(node, "Node")),
                                 " lacks the meta external-node=true, so it may be an agent's");
  }
  if (row.empty()) return live;
  live.value = json::object{{"ID", Text(row, "ID")},
                            {"Service", Text(row, "Service")},
                            {"Address", Text(Text(row, "Address").empty() ? node : row, "Address")},
                            {"Port", Number(row, "Port")},
                            {"Tags", ArrayAt(row, "Tags")},
                            {"Meta", ObjectAt(row, "Meta")}};
  live.raw = std::move(row);
  return live;
}

json::object NamespaceValue(const json::object& raw) {
  json::object value = {{"Description", Text(raw, "Description")}, {"Meta", ObjectAt(raw, "Meta")}};
  for (const char* links : {"PolicyDefaults", "RoleDefaults"}) {
    json::array& names = value[links].emplace_array();
    for (const json::object& link : Objects(ObjectAt(raw, "ACLs"), links)) {
      names.emplace_back(absl::AsciiStrToLower(Text(link, "Name")));
    }
  }
  json::object& quota = value["Quota"].emplace_object();
  for (const auto& each : kQuotas) quota[each.first] = Number(ObjectAt(raw, "Quota"), each.first);
  return value;
}

}  // namespace

absl::StatusOr<Cluster> Cluster::OpenOwn(const Api& api) {
  Api::Options options = api.options();
  if (options.name_space.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response token,
                            api.Clone()->Send({.path = "/v1/acl/token/self"}));
    // The lower errors mean that there are no ACLs, or no token.
    if (token.status > 404) return UnexpectedReply(token);
    options.name_space = Text(ParseObject(token.body).value_or(json::object()), "Namespace");
  }
  return Open(Api(api.env(), api.server(), options));
}

absl::StatusOr<Cluster> Cluster::Open(const Api& api) {
  Api::Options options = api.options();
  Scope home = {absl::AsciiStrToLower(std::exchange(options.datacenter, "")),
                absl::AsciiStrToLower(std::exchange(options.name_space, ""))};
  Cluster cluster(std::make_unique<Api>(api.env(), api.server(), std::move(options)));
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, cluster.api_->Call("GET", "/v1/agent/ui"));
  KONSUL_ASSIGN_OR_RETURN(const json::object agent, ParseObject(reply.body));
  const std::string local = Text(agent, "Datacenter");
  if (local.empty()) return NotUnderstood();
  if (home.datacenter.empty()) home.datacenter = local;
  if (home.name_space.empty()) home.name_space = kDefault;
  cluster.home_ = std::move(home);
  return cluster;
}

absl::StatusOr<http::Response> Cluster::Send(const Scope& scope, Api::Question request) {
  request.query.push_back({"dc", scope.datacenter});
  request.query.push_back({"ns", scope.name_space});
  for (int retries = 0;; ++retries) {
    absl::StatusOr<http::Response> reply = api_->Send(request);
    if (!reply.ok()) {
      return absl::Status(absl::IsCancelled(reply.status()) ? absl::StatusCode::kCancelled
                                                            : absl::StatusCode::kUnavailable,
                          absl::StripPrefix(reply.status().message(), "Error! "));
    }
    // A namespace that was just created takes a moment to reach other datacenters.
    const bool transient =
        (reply->status == 429 && !absl::StrContains(reply->body, "Quota exceeded")) ||
        (request.method != "GET" && scope != home_ && LacksNamespace(*reply));
    if (!transient || retries == kRetries) return reply;
    KONSUL_RETURN_IF_ERROR(env().Sleep(500ms));
  }
}

absl::StatusOr<json::value> Cluster::Call(const Scope& scope, Api::Question request) {
  const std::string path = request.path;
  const bool reads = request.method == "GET";
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, Send(scope, std::move(request)));
  if (reply.headers.Get("X-Consul-Results-Filtered-By-ACLs") == "true") {
    return absl::PermissionDeniedError(absl::StrCat(
        "Permission denied: the token cannot read all of ", path, " in ", Describe(scope)));
  }
  if (reply.status == 404 && reads) return json::value();
  // An older server has no config entries in other namespaces.
  if (reply.status == 400 && path == "/v1/config/" &&
      absl::StrContains(reply.body, "has only the default namespace")) {
    return json::value();
  }
  if (reply.status != 200) return ErrorOf(scope, reply);
  return Parse(reply.body);
}

absl::StatusOr<std::vector<json::object>> Cluster::List(const Scope& scope, const std::string& path,
                                                        std::vector<http::QueryParameter> query) {
  std::vector<json::object> objects;
  absl::StatusOr<json::value> list = Call(scope, {.path = path, .query = std::move(query)});
  if (absl::IsUnimplemented(list.status()) || (list.ok() && list->is_null())) return objects;
  KONSUL_RETURN_IF_ERROR(list.status());
  if (!list->is_array()) return NotUnderstood();
  for (json::value& each : list->get_array()) {
    if (!each.is_object()) return NotUnderstood();
    objects.push_back(std::move(each.get_object()));
  }
  return objects;
}

absl::Status Cluster::Commit(const Scope& scope, const json::array& operations) {
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      Send(scope, {.method = "PUT", .path = "/v1/txn", .body = json::serialize(operations)}));
  if (reply.status == 200) return absl::OkStatus();
  const absl::StatusOr<json::object> body = ParseObject(reply.body);
  if (reply.status != 409 || !body.ok()) return ErrorOf(scope, reply);
  Lines reasons;
  for (const json::object& error : Objects(*body, "Errors")) reasons.push_back(Text(error, "What"));
  const std::string text = absl::StrJoin(reasons, "\n");
  return absl::AbortedError(absl::StrCat(
      "in ", Describe(scope), ": ", text,
      absl::StrContains(text, "stale") ? "\nIt was changed after the plan was made." : ""));
}

absl::Status Cluster::Commit(const Scope& scope, json::object operation) {
  json::array operations;
  operations.push_back(std::move(operation));
  return Commit(scope, operations);
}

absl::StatusOr<std::string> Cluster::Secret() {
  if (!api_->options().token.empty()) return api_->options().token;
  const absl::StatusOr<json::value> self = Call(home_, {.path = "/v1/acl/token/self"});
  if (absl::IsUnimplemented(self.status()) || absl::IsPermissionDenied(self.status())) return "";
  KONSUL_RETURN_IF_ERROR(self.status());
  return self->is_object() ? Text(self->get_object(), "SecretID") : "";
}

absl::StatusOr<std::vector<KvPair>> Cluster::Tree(const Scope& scope, const std::string& prefix) {
  KONSUL_ASSIGN_OR_RETURN(const json::value list,
                          Call(scope, {.path = "/v1/kv/" + prefix, .query = {{"recurse", ""}}}));
  KONSUL_ASSIGN_OR_RETURN(auto pairs, ParsePairs(list.is_null() ? "[]" : json::serialize(list)));
  // An empty prefix with "//" is redirected to the one without.
  std::erase_if(pairs, [&](const KvPair& pair) {
    return !pair.key.starts_with(prefix) || pair.key.starts_with(kOwners);
  });
  return pairs;
}

absl::Status Cluster::GetBatch(const Scope& scope, const json::array& operations,
                               std::vector<size_t> batch, std::vector<json::object>& rows) {
  // A missing row fails the transaction, which is then repeated without it.
  while (!batch.empty()) {
    json::array body;
    for (const size_t i : batch) body.push_back(operations[i]);
    KONSUL_ASSIGN_OR_RETURN(
        const http::Response reply,
        Send(scope, {.method = "PUT", .path = "/v1/txn", .body = json::serialize(body)}));
    if (reply.status == 413 && batch.size() > 1) {
      const auto middle = batch.begin() + static_cast<ptrdiff_t>(batch.size() / 2);
      KONSUL_RETURN_IF_ERROR(GetBatch(scope, operations, {middle, batch.end()}, rows));
      batch.erase(middle, batch.end());
      continue;
    }
    if (reply.status != 200 && reply.status != 409) return ErrorOf(scope, reply);
    KONSUL_ASSIGN_OR_RETURN(const json::object outcome, ParseObject(reply.body));
    if (reply.status == 409) {
      for (const json::object& error : Objects(outcome, "Errors")) {
        const std::string what = Text(error, "What");
        if (!what.ends_with("doesn't exist") || Number(error, "OpIndex") >= batch.size()) {
          return absl::UnknownError(absl::StrCat("in ", Describe(scope), ": ", what));
        }
        batch[Number(error, "OpIndex")] = SIZE_MAX;
      }
      if (std::erase(batch, SIZE_MAX) == 0) return NotUnderstood();
      continue;
    }
    const std::vector<json::object> results = Objects(outcome, "Results");
    if (results.size() != batch.size()) {
      // Narrows it down, to name what is hidden.
      for (size_t i = 0; batch.size() > 1 && i < batch.size(); ++i) {
        KONSUL_RETURN_IF_ERROR(GetBatch(scope, operations, {batch[i]}, rows));
      }
      return absl::PermissionDeniedError(absl::StrCat("Permission denied in ", Describe(scope),
                                                      ": the token cannot read ", TextOf(body[0])));
    }
    for (size_t i = 0; i < batch.size(); ++i) {
      if (results[i].empty() || !results[i].begin()->value().is_object()) return NotUnderstood();
      rows[batch[i]] = results[i].begin()->value().get_object();
    }
    break;
  }
  return absl::OkStatus();
}

absl::StatusOr<std::vector<json::object>> Cluster::Get(const Scope& scope,
                                                       const json::array& operations) {
  std::vector<json::object> rows(operations.size());
  for (size_t first = 0; first < operations.size(); first += kOperationsMax) {
    std::vector<size_t> batch(std::min(kOperationsMax, operations.size() - first));
    std::iota(batch.begin(), batch.end(), first);
    KONSUL_RETURN_IF_ERROR(GetBatch(scope, operations, std::move(batch), rows));
  }
  return rows;
}

absl::StatusOr<Live> Cluster::ReadKey(const Scope& scope, const std::string& key) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<Live> lives, Read({{scope, Type::kKey, key}}, false));
  return std::move(lives.front());
}

absl::StatusOr<Lines> Cluster::Namespaces(const std::string& datacenter) {
  const Scope scope = {datacenter, kDefault};
  // This needs operator:read, without which servers of 1.0 filter the list with no notice.
  KONSUL_RETURN_IF_ERROR(Call(scope, {.path = "/v1/namespace/default/usage"}).status());
  KONSUL_ASSIGN_OR_RETURN(const auto list, List(scope, "/v1/namespaces"));
  Lines names;
  for (const json::object& each : list) names.push_back(Text(each, "Name"));
  return names;
}

absl::StatusOr<std::string> Cluster::PrimaryOf(const std::string& datacenter) {
  if (const auto known = primaries_.find(datacenter); known != primaries_.end())
    return known->second;
  const Scope scope = {datacenter, kDefault};
  // The first needs no permission, but ACLs; without ACLs, neither does the second.
  absl::StatusOr<json::value> status = Call(scope, {.path = "/v1/acl/replication"});
  if (absl::IsUnimplemented(status.status())) {
    status = Call(scope, {.path = "/v1/operator/replication"});
  }
  KONSUL_RETURN_IF_ERROR(status.status());
  if (!status->is_object()) return NotUnderstood();
  std::string primary = Text(status->get_object(), "SourceDatacenter");
  for (const json::object& stream : Objects(status->get_object(), "Streams")) {
    if (Text(stream, "Stream") == "acl") primary = Text(stream, "Source");
  }
  return primaries_[datacenter] = primary.empty() ? datacenter : primary;
}

absl::StatusOr<Live> Cluster::ReadOne(const Id& id) {
  Api::Question request = {.path = "/v1/schema", .query = {{"prefix", id.name}}};
  if (id.type == Type::kPolicy) request = {.path = "/v1/acl/policy/name/" + id.name};
  if (id.type == Type::kNamespace) request = {.path = "/v1/namespace/" + id.name};
  const PlainKind* plain = PlainKindOf(id.type);
  if (plain != nullptr) request = {.path = plain->path + id.name};
  if (id.type == Type::kConfig) request = {.path = "/v1/config/" + id.name};
  KONSUL_ASSIGN_OR_RETURN(json::value found, Call(id.scope, std::move(request)));
  Live live;
  if (found.is_null()) {
    // A hidden namespace is also 404.
    if (id.type == Type::kNamespace)
      KONSUL_RETURN_IF_ERROR(Namespaces(id.scope.datacenter).status());
    return live;
  }
  if (!found.is_object()) return NotUnderstood();
  live.raw = std::move(found.get_object());
  const json::object& raw = live.raw;
  if (id.type == Type::kPolicy) {
    live.value = json::object{{"Name", Text(raw, "Name")},
                              {"Description", Text(raw, "Description")},
                              {"Rules", Text(raw, "Rules")},
                              {"Datacenters", ArrayAt(raw, "Datacenters")}};
  } else if (id.type == Type::kNamespace) {
    live.value = NamespaceValue(raw);
  } else if (plain != nullptr) {
    if (Number(raw, "ModifyIndex") == 0) return Live();  // built in
    live.value = PlainFields(raw);
  } else if (id.type == Type::kConfig) {
    live.value = NormalizeEntry(raw).value_or(raw);
  } else {
    KONSUL_ASSIGN_OR_RETURN(live.value.emplace()["Schema"], Parse(Text(raw, "Schema")));
  }
  return live;
}

absl::StatusOr<std::vector<Live>> Cluster::Read(const std::vector<Id>& ids, bool records) {
  std::map<Scope, json::array> operations;
  for (const Id& id : ids) {
    json::array& list = operations[id.scope];
    if (id.type == Type::kKey) list.push_back(KeyOperation("get", id.name));
    if (id.type == Type::kService) {
      const std::string node = NodeOf(id);
      list.push_back(Operation("Node", {{"Verb", "get"}, {"Node", json::object{{"Node", node}}}}));
      const json::object instance = {{"ID", id.name.substr(node.size() + 1)}};
      list.push_back(
          Operation("Service", {{"Verb", "get"}, {"Node", node}, {"Service", instance}}));
    }
    if (records) list.push_back(KeyOperation("get", RecordKey(id)));
  }
  std::map<Scope, std::pair<std::vector<json::object>, size_t>> found;
  for (const auto& [scope, list] : operations) {
    KONSUL_ASSIGN_OR_RETURN(found[scope].first, Get(scope, list));
  }
  std::vector<Live> lives;
  for (const Id& id : ids) {
    const auto next = [&rows = found[id.scope]] { return std::move(rows.first[rows.second++]); };
    Live live;
    if (id.type == Type::kKey) {
      KONSUL_ASSIGN_OR_RETURN(live, LiveKey(next()));
    } else if (id.type == Type::kService) {
      const json::object node = next();
      live = LiveService(node, next());
    } else {
      absl::StatusOr<Live> one = ReadOne(InApi(id));
      KONSUL_RETURN_IF_ERROR(Annotate(one.status(), "reading " + Describe(id)));
      live = *std::move(one);
    }
    if (records) {
      KONSUL_ASSIGN_OR_RETURN(const Live record, LiveKey(next()));
      if (record.value) live.record = Text(*record.value, "Value");
      live.record_index = Number(record.raw, "ModifyIndex");
    }
    lives.push_back(std::move(live));
  }
  return lives;
}

std::string RecordKey(const Id& id) {
  archive::Sha256 hash;
  hash.Add(id.name);
  return absl::StrCat(kOwners, NameOf(id.type), "/", hash.TakeHex());
}

json::object KeyOperation(const char* verb, const std::string& key, uint64_t index,
                          const std::string& value, uint64_t flags) {
  json::object fields = {{"Verb", verb}, {"Key", key}};
  if (index != 0) fields["Index"] = index;
  if (!value.empty()) fields["Value"] = absl::Base64Escape(value);
  if (flags != 0) fields["Flags"] = flags;
  return Operation("KV", std::move(fields));
}

std::string NodeOf(const Id& id) { return id.name.substr(0, id.name.find('/')); }

absl::Status Pause(const env::Env& env, client::Host& host, Duration time) {
  const absl::Status waited = host.NextSignal(env.After(time)).status();
  if (absl::IsDeadlineExceeded(waited)) return absl::OkStatus();
  return absl::CancelledError("interrupted by a signal");
}

}  // namespace konsul::ctl::apply

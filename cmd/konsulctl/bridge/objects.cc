#include "cmd/konsulctl/bridge/objects.h"

#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/migrate_acl.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/migration/names.h"

namespace konsul::ctl::bridge {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr char kMirrorPath[] = "/v1/operator/migration/mirror";
constexpr char kQueryPath[] = "/v1/query/";
constexpr Duration kPollMin = 2s, kRetryRefused = 10s;
constexpr int kRestPerEffort = 10;

json::object MarkOf(const std::string& path, absl::string_view version, uint64_t index) {
  return {{"Name", absl::AsciiStrToLower(path)},
          {"Value", absl::Base64Escape(version)},
          {"Index", index}};
}

// The session stays in Consul until the cut-over, and a query without one needs a name.
json::object MirrorOfQuery(json::object query) {
  const bool is_template = !JsonView(query, "Template")["Type"].IsEmpty();
  if (Text(query, "Name").empty() && !is_template) query["Name"] = "mirror-" + Text(query, "ID");
  query.erase("Session");
  return query;
}

// After the way back, Consul has Konsul's newer policies and roles under other IDs. Such a twin
// makes room for the mirror once nothing links to it.
absl::Status DeleteUnusedTwin(Side& consul, Side& konsul, const AclKind& kind,
                              const json::object& listed) {
  const auto twin = konsul.Get(kind.Path("name/" + Text(listed, "Name")));
  if (!twin.ok()) return absl::OkStatus();
  const std::string id = JsonView(*twin)["ID"].Text();
  KONSUL_ASSIGN_OR_RETURN(const json::value original, consul.Get(kind.Path(Text(listed, "ID"))));
  const auto content = [](JsonView object) {
    json::array all = {object["Description"].Text(), object["Rules"].Text()};
    for (const JsonView link : object["Policies"].List()) all.push_back(link["Name"].Value());
    return all;
  };
  if (id == Text(listed, "ID") || content(JsonView(*twin)) != content(JsonView(original)))
    return absl::OkStatus();
  for (const AclKind* user : {&kToken, &kRole}) {
    if (user == &kind) continue;
    KONSUL_ASSIGN_OR_RETURN(const json::value users,
                            konsul.Get(user->ListPath(), {{kind.word, id}}));
    if (!JsonView(users).IsEmpty()) return absl::OkStatus();
  }
  return konsul.Send("DELETE", kind.Path(id), {}).status();
}

// Likewise for a prepared query.
absl::Status DeleteTwinQuery(Side& konsul, const json::object& listed) {
  const auto content = [](const json::object& query) {
    json::value all = {{"Name", Text(query, "Name")},
                       {"Service", JsonView(query, "Service").Value()}};
    DropEmptyMembers(all);
    return all;
  };
  KONSUL_ASSIGN_OR_RETURN(const json::value queries, konsul.Get("/v1/query"));
  for (const JsonView query : JsonView(queries).List()) {
    const std::string id = query["ID"].Text();
    if (id != Text(listed, "ID") && content(query.Object()) == content(listed))
      return konsul.api().Call("DELETE", kQueryPath + id).status();
  }
  return absl::OkStatus();
}

}  // namespace

Objects::Objects(const Api& consul, const Api& konsul, Wrote wrote)
    : consul_api_(consul.Clone()),
      konsul_api_(konsul.Clone()),
      consul_(Origin::kConsul, *consul_api_),
      konsul_(Origin::kKonsul, *konsul_api_),
      wrote_(std::move(wrote)),
      changed_(consul.env().scheduler),
      watches_(consul.env().scheduler) {
  const auto watch = [&](const Api& original, std::string path) {
    watches_.Spawn("watch", [this, api = original.Clone(), path] { Watch(*api, path); });
  };
  watch(konsul, kMigrationPath);
  for (const AclKind* kind : {&kPolicy, &kRole, &kToken}) watch(consul, kind->ListPath());
}

void Objects::Watch(Api& api, const std::string& path) {
  client::Follower follower(api.env(), {.wait = 1min, .backoff = {1s, 30s}});
  while (!api.env().scheduler.cancelled()) {
    const absl::StatusOr<http::Response> response = api.Poll(follower, path);
    if (!response.ok()) {
      follower.Fail();
      continue;
    }
    if (path == kMigrationPath) {
      const json::object state = ParseObject(response->body).value_or(json::object());
      if (Number(state, "WantedIndex") <= Number(state, "MirroredIndex")) continue;
    }
    due_ = Instant::Past();
    changed_.WakeAll();
  }
}

bool Objects::Await(Instant deadline) {
  const env::Clock& clock = consul_.api().env().clock;
  while (clock.Now() < std::min(due_, deadline)) {
    if (absl::IsCancelled(changed_.Wait(std::min(due_, deadline)))) return false;
  }
  return clock.Now() < deadline && !consul_.api().env().scheduler.cancelled();
}

absl::Status Objects::Round(const std::function<json::object(absl::string_view)>& report) {
  const env::Env& env = consul_.api().env();
  const Instant began = env.clock.Now();
  due_ = env.After(kPollMin);
  KONSUL_ASSIGN_OR_RETURN(const json::value stored, konsul_.ReadMigration());
  const JsonView state(stored);
  const std::string phase = state["Phase"].Text();
  absl::Status status;
  if (phase == "cut-over") {
    refused_.clear();
  } else {
    status = MirrorAll(state["OwnsACLs"].IsTrue());
  }
  if (absl::IsCancelled(status)) return status;
  if (!status.ok()) {
    differences_.clear();
    refused_ = {{"ACLs, queries and config entries", std::string(status.message())}};
  }
  if (due_ != Instant::Past())
    due_ = std::max(due_, env.After(kRestPerEffort * (env.clock.Now() - began)));
  const uint64_t mirrored = state[status.ok() ? "WantedIndex" : "MirroredIndex"].Unsigned();
  const json::value now = report(phase);
  if (now != state["Report"].Value() || mirrored != state["MirroredIndex"].Unsigned())
    status.Update(konsul_.Put(kMirrorPath, {{"MirroredIndex", mirrored}, {"Report", now}}));
  return status;
}

absl::StatusOr<std::vector<Objects::Object>> Objects::List(bool owns_global, Refused& refused) {
  std::vector<Object> objects;
  const auto add = [&](std::string path, const json::object& listed, const AclKind* kind) {
    const std::string version = absl::StrCat(absl::Hex(HashContent(serialize(listed))));
    objects.push_back({std::move(path), version, listed, kind});
  };
  KONSUL_ASSIGN_OR_RETURN(const bool has_acls, AclsEnabled(konsul_.api()));
  for (const AclKind* kind : {&kPolicy, &kRole, &kAuthMethod, &kBindingRule, &kToken}) {
    // The primary datacenter's bridge mirrors the global objects, and Konsul replicates them.
    if (!has_acls || (!owns_global && (kind == &kPolicy || kind == &kRole))) continue;
    KONSUL_ASSIGN_OR_RETURN(const json::value list, consul_.Get(kind->ListPath()));
    for (const JsonView each : JsonView(list).List()) {
      if (owns_global || kind != &kToken || each["Local"].IsTrue())
        add(kind->Path(each[kind->id_key].Text()), each.Object(), kind);
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const json::value queries, consul_.Get("/v1/query"));
  for (const JsonView each : JsonView(queries).List())
    add(kQueryPath + each["ID"].Text(), each.Object(), nullptr);
  if (!owns_global) return objects;
  if (const env::Env& env = consul_.api().env(); env.clock.Now() >= absent_expire_) {
    absent_.clear();
    absent_expire_ = env.After(10min);
  }
  std::string notes;
  KONSUL_ASSIGN_OR_RETURN(const auto entries,
                          ReadConfigEntries(consul_.api(), refused, notes, &absent_));
  for (const auto& [subject, why] : refused) {
    const bool is_list = subject.starts_with('/');
    if (is_list) return consul_.Named(absl::UnavailableError(absl::StrCat(subject, ": ", why)));
  }
  for (const json::object& entry : entries)
    add(absl::StrCat("/v1/config/", Text(entry, "Kind"), "/", Text(entry, "Name")), entry, nullptr);
  return objects;
}

absl::Status Objects::MirrorAll(bool owns_global) {
  const env::Env& env = consul_.api().env();
  // Before the listing, so that an object which another bridge mirrors meanwhile is not deleted.
  KONSUL_ASSIGN_OR_RETURN(const auto stored, konsul_.ReadMarks(migration::kObjectMarks));
  Refused refused;
  KONSUL_ASSIGN_OR_RETURN(std::vector<Object> pending, List(owns_global, refused));
  std::map<std::string, Mark> gone = stored;
  std::string differences;
  std::erase_if(pending, [&](const Object& object) {
    const auto mark = gone.extract(absl::AsciiStrToLower(object.path));
    return !mark.empty() && mark.mapped().value == object.version;
  });
  for (const Object& object : pending) absl::StrAppend(&differences, object.path, object.version);
  for (const auto& [name, mark] : gone) differences += name;
  const bool is_known = differences == differences_ && !refused_.empty();
  if (!differences.empty() && is_known && env.clock.Now() < retry_) return absl::OkStatus();
  differences_ = std::move(differences);
  retry_ = env.After(kRetryRefused);
  // What seems to be gone may only have been hidden from the lists.
  if (!gone.empty()) KONSUL_RETURN_IF_ERROR(VerifySides(consul_, konsul_));
  // A name may have passed to another object, and a config entry may depend on a later one.
  for (size_t before = SIZE_MAX; gone.size() + pending.size() < before;) {
    before = gone.size() + pending.size();
    for (auto& [path, mark] : std::exchange(gone, {})) {
      KONSUL_RETURN_IF_ERROR(Delete(path, refused));
      if (refused.contains(path)) gone[path] = std::move(mark);
    }
    for (Object& object : std::exchange(pending, {})) {
      const bool is_new = !stored.contains(absl::AsciiStrToLower(object.path));
      KONSUL_RETURN_IF_ERROR(Store(object, is_new, refused));
      if (refused.contains(object.path)) pending.push_back(std::move(object));
    }
  }
  refused_ = std::move(refused);
  return absl::OkStatus();
}

absl::Status Objects::Delete(const std::string& path, Refused& refused) {
  refused.erase(path);
  KONSUL_ASSIGN_OR_RETURN(const http::Response deleted,
                          konsul_.api().Send({.method = "DELETE", .path = path}));
  if (deleted.status != 200) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response left, konsul_.api().Send({.path = path}));
    // A missing token is reported with 403.
    if (left.status != 404 && left.status != 403) {
      refused[path] = std::string(absl::StripAsciiWhitespace(deleted.body));
      return absl::OkStatus();
    }
  }
  wrote_("delete", path);
  return konsul_.Put(kMirrorPath, {{"Unmarked", json::array(1, json::string(path))}});
}

// The mark comes first, so that a bridge which stops here leaves no object without one.
absl::Status Objects::Store(const Object& object, bool is_new, Refused& refused) {
  const auto mark = [&](absl::string_view version) {
    const json::object one = MarkOf(object.path, version, Number(object.listed, "ModifyIndex"));
    return konsul_.Put(kMirrorPath, {{"Marks", json::array(1, one)}});
  };
  refused.erase(object.path);
  absl::Status status = is_new ? mark("") : absl::OkStatus();
  if (status.ok() && object.kind != nullptr) {
    if (object.kind == &kPolicy || object.kind == &kRole)
      KONSUL_RETURN_IF_ERROR(DeleteUnusedTwin(consul_, konsul_, *object.kind, object.listed));
    Refused reasons;
    KONSUL_RETURN_IF_ERROR(
        CopyAclObject(consul_.api(), konsul_.api(), *object.kind, object.listed, reasons).status());
    if (!reasons.empty()) status = absl::FailedPreconditionError(reasons.begin()->second);
  } else if (status.ok() && object.path.starts_with(kQueryPath)) {
    status = konsul_.Put(kMirrorPath, {{"Queries", json::array(1, MirrorOfQuery(object.listed))}});
    if (absl::IsFailedPrecondition(status))
      KONSUL_RETURN_IF_ERROR(DeleteTwinQuery(konsul_, object.listed));
  } else if (status.ok()) {
    status = konsul_.Put("/v1/config", object.listed);
  }
  if (absl::IsFailedPrecondition(status)) {
    refused[object.path] = std::string(status.message());
    return absl::OkStatus();
  }
  KONSUL_RETURN_IF_ERROR(status);
  wrote_(is_new ? "create" : "update", object.path);
  return mark(object.version);
}

}  // namespace konsul::ctl::bridge

// Copies what can be copied from another cluster that speaks the same API.
#include "cmd/konsulctl/migrate.h"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdint>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/migrate_acl.h"
#include "cmd/konsulctl/progress.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

// Of one transaction.
constexpr size_t kOperationsMax = 64;
constexpr size_t kBytesMax = 256 << 10;
constexpr Duration kWait = 5min;  // for a change of the other cluster

struct Entry {
  uint64_t flags = 0;
  std::string value;
  friend bool operator==(const Entry&, const Entry&) = default;
};
using Tree = std::map<std::string, Entry>;

struct Keys {
  Tree tree;
  size_t locked = 0;
};

// With `follower`, as soon as they have changed since its last response.
absl::StatusOr<Keys> ReadKeys(Api& api, const std::string& prefix,
                              client::Follower* follower = nullptr) {
  client::Follower once(api.env(), {.wait = kWait});
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      api.Poll(follower != nullptr ? *follower : once, "/v1/kv/" + prefix, {{"recurse", ""}}));
  Keys keys;
  if (reply.status == 404) return keys;
  KONSUL_ASSIGN_OR_RETURN(std::vector<KvPair> pairs, ParsePairs(reply.body));
  for (KvPair& pair : pairs) {
    if (!pair.session.empty()) ++keys.locked;
    keys.tree[std::move(pair.key)] = {pair.flags, std::move(pair.value)};
  }
  return keys;
}

// Whether it was taken.
absl::StatusOr<bool> Put(Api& api, Api::Question question, const std::string& what,
                         Refused& refused) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Send(std::move(question)));
  if (reply.status != 200) refused[what] = std::string(absl::StripAsciiWhitespace(reply.body));
  return reply.status == 200;
}

// Writes what differs, in transactions. Keys and entries have to stay where they are meanwhile.
class Writer {
 public:
  explicit Writer(Api& api) : api_(api) {}

  // Without an entry, the key is deleted.
  absl::Status Add(const std::string& key, const Entry* entry) {
    const size_t bytes = entry == nullptr ? 0 : entry->value.size();
    if (changes_.size() == kOperationsMax || bytes_ + bytes > kBytesMax) {
      KONSUL_RETURN_IF_ERROR(Finish());
    }
    bytes_ += bytes;
    changes_.emplace_back(&key, entry);
    return absl::OkStatus();
  }

  absl::Status Finish() {
    if (changes_.empty()) return absl::OkStatus();
    const auto changes = std::exchange(changes_, {});
    // One value alone may be too large for a transaction, where it is in base64.
    if (std::exchange(bytes_, 0) <= kBytesMax) {
      boost::json::array operations;
      for (const auto& [key, entry] : changes) operations.emplace_back(Operation(*key, entry));
      const std::string body = boost::json::serialize(operations);
      KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                              api_.Send({.method = "PUT", .path = "/v1/txn", .body = body}));
      if (reply.status == 200) return absl::OkStatus();
      // What one of them is refused for takes the others with it.
      const bool refused_one = reply.status == 400 || reply.status == 409 || reply.status == 413;
      if (!refused_one) return UnexpectedReply(reply);
    }
    for (const auto& [key, entry] : changes) {
      Api::Question question = {.method = "DELETE", .path = absl::StrCat("/v1/kv/", *key)};
      if (entry != nullptr) {
        question.method = "PUT";
        question.query = {{"flags", absl::StrCat(entry->flags)}};
        question.body = entry->value;
      }
      KONSUL_RETURN_IF_ERROR(
          Put(api_, std::move(question), absl::StrCat("key ", *key), refused).status());
    }
    return absl::OkStatus();
  }

  Refused refused;

 private:
  static boost::json::object Operation(const std::string& key, const Entry* entry) {
    boost::json::object operation = {{"Verb", entry == nullptr ? "delete" : "set"}, {"Key", key}};
    if (entry != nullptr) {
      operation["Flags"] = entry->flags;
      operation["Value"] = absl::Base64Escape(entry->value);
    }
    return {{"KV", std::move(operation)}};
  }

  Api& api_;
  std::vector<std::pair<const std::string*, const Entry*>> changes_;
  size_t bytes_ = 0;
};

struct Copied {
  size_t written = 0, deleted = 0;
  Refused refused = {};
};

// Makes the keys here as they are there, and looks whether they are.
absl::StatusOr<Copied> CopyKeys(const Tree& there, Api& api, const std::string& prefix,
                                bool remove) {
  KONSUL_ASSIGN_OR_RETURN(const Keys here, ReadKeys(api, prefix));
  Copied copied;
  Writer writer(api);
  Progress progress("Copying keys", there.size());
  size_t seen = 0;
  for (const auto& [key, entry] : there) {
    progress.Update(++seen);
    const auto own = here.tree.find(key);
    if (own != here.tree.end() && own->second == entry) continue;
    KONSUL_RETURN_IF_ERROR(writer.Add(key, &entry));
    ++copied.written;
  }
  for (const auto& [key, entry] : here.tree) {
    if (!remove || there.contains(key)) continue;
    KONSUL_RETURN_IF_ERROR(writer.Add(key, nullptr));
    ++copied.deleted;
  }
  KONSUL_RETURN_IF_ERROR(writer.Finish());
  copied.refused = std::move(writer.refused);
  copied.written -= copied.refused.size();
  if (copied.written + copied.deleted == 0) return copied;
  KONSUL_ASSIGN_OR_RETURN(const Keys now, ReadKeys(api, prefix));
  const bool same = std::all_of(there.begin(), there.end(), [&](const auto& each) {
    const auto own = now.tree.find(each.first);
    return (own != now.tree.end() && own->second == each.second) ||
           copied.refused.contains(absl::StrCat("key ", each.first));
  });
  if (same) return copied;
  return absl::AbortedError("Error! Somebody else writes the same keys here: run it again");
}

boost::json::value ValueOf(const boost::json::object& object, const char* key) {
  return record::JsonView(object, key).Value();
}

// Nodes that no agent looks after: nobody would register them here. Their number.
absl::StatusOr<size_t> CopyNodes(Api& other, Api& api, Refused& refused) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response nodes, other.Call("GET", "/v1/catalog/nodes"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array list, ParseArray(nodes.body));
  size_t copied = 0;
  for (const boost::json::value& each : list) {
    if (!each.is_object()) return NotUnderstood();
    const boost::json::object& node = each.get_object();
    const std::string name = Text(node, "Node");
    KONSUL_ASSIGN_OR_RETURN(const http::Response health,
                            other.Call("GET", absl::StrCat("/v1/health/node/", name)));
    KONSUL_ASSIGN_OR_RETURN(const boost::json::array checks, ParseArray(health.body));
    const bool has_agent = std::any_of(checks.begin(), checks.end(), [](const auto& check) {
      return check.is_object() && Text(check.get_object(), "CheckID") == "serfHealth";
    });
    if (has_agent) continue;
    const boost::json::object base = {{"Node", name},
                                      {"Address", Text(node, "Address")},
                                      {"TaggedAddresses", ValueOf(node, "TaggedAddresses")},
                                      {"NodeMeta", ValueOf(node, "Meta")}};
    std::vector<boost::json::object> commands = {base};
    KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                            other.Call("GET", absl::StrCat("/v1/catalog/node/", name)));
    KONSUL_ASSIGN_OR_RETURN(const boost::json::object all, ParseObject(reply.body));
    const boost::json::value services = ValueOf(all, "Services");
    if (const auto* by_id = services.if_object()) {
      for (const auto& [id, service] : *by_id) {
        commands.push_back(base);
        commands.back()["Service"] = service;
      }
    }
    if (!checks.empty()) {
      commands.push_back(base);
      commands.back()["Checks"] = checks;
    }
    bool all_taken = true;
    for (const boost::json::object& command : commands) {
      KONSUL_ASSIGN_OR_RETURN(const bool taken, Put(api,
                                                    {.method = "PUT",
                                                     .path = "/v1/catalog/register",
                                                     .body = boost::json::serialize(command)},
                                                    absl::StrCat("node ", name), refused));
      all_taken = all_taken && taken;
    }
    if (all_taken) ++copied;
  }
  return copied;
}

// By what a cluster tells prepared queries apart, whatever their IDs: names in either case, of
// which a template may have an empty one. Nothing for those that only a session holds.
std::optional<std::string> NameOf(const boost::json::object& query) {
  const boost::json::value options = ValueOf(query, "Template");
  const bool is_template = options.is_object() && !Text(options.get_object(), "Type").empty();
  std::string name = absl::AsciiStrToLower(Text(query, "Name"));
  return name.empty() && !is_template ? std::nullopt : std::optional(std::move(name));
}

// Prepared queries that no session holds, each by its name, since IDs are made by the cluster.
// Their number; 0 where the other cluster does not have any or does not tell.
absl::StatusOr<size_t> CopyQueries(Api& other, Api& api, Refused& refused) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, other.Send({.path = "/v1/query"}));
  if (reply.status != 200) return 0;
  KONSUL_ASSIGN_OR_RETURN(boost::json::array there, ParseArray(reply.body));
  KONSUL_ASSIGN_OR_RETURN(const http::Response own, api.Call("GET", "/v1/query"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array here, ParseArray(own.body));
  std::map<std::string, std::string> ids;
  for (const boost::json::value& each : here) {
    if (!each.is_object()) return NotUnderstood();
    const auto name = NameOf(each.get_object());
    if (name) ids[*name] = Text(each.get_object(), "ID");
  }
  size_t copied = 0;
  for (boost::json::value& each : there) {
    if (!each.is_object()) return NotUnderstood();
    boost::json::object& query = each.get_object();
    if (!Text(query, "Session").empty()) continue;
    if (Text(query, "Token") == kHiddenSecret) {
      refused[absl::StrCat("prepared query ", Text(query, "Name"))] =
          "its token is hidden; -from-token needs acl:write";
      continue;
    }
    for (const char* key : {"ID", "CreateIndex", "ModifyIndex"}) query.erase(key);
    const auto known = ids.find(NameOf(query).value_or(""));
    const bool is_new = known == ids.end();
    KONSUL_ASSIGN_OR_RETURN(
        const bool taken,
        Put(api,
            {.method = is_new ? "POST" : "PUT",
             .path = is_new ? "/v1/query" : absl::StrCat("/v1/query/", known->second),
             .body = boost::json::serialize(each)},
            absl::StrCat("prepared query ", Text(query, "Name")), refused));
    if (taken) ++copied;
  }
  return copied;
}

std::string Tell(const Refused& refused) {
  const auto line = [](std::string* out, const auto& each) {
    absl::StrAppend(out, "Error! not copied: ", each.first, ": ", each.second);
  };
  return absl::StrJoin(refused, "\n", line);
}

absl::StatusOr<Outcome> RunCopy(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Api> other, OtherCluster(api, parsed));
  const std::string prefix = parsed.Get("prefix");
  const bool remove = parsed.GetBool("delete"), follow = parsed.GetBool("follow");
  client::Follower follower(other->env(), {.wait = kWait});
  KONSUL_ASSIGN_OR_RETURN(Keys there, ReadKeys(*other, prefix, &follower));
  std::string told;
  while (true) {
    KONSUL_ASSIGN_OR_RETURN(Copied copied, CopyKeys(there.tree, api, prefix, remove));
    const std::string line = absl::StrCat(
        "Keys: ", there.tree.size(), " there, ", copied.written, " written, ", copied.deleted,
        " deleted here; all ", copied.refused.empty() ? "" : "others ", "are the same now\n");
    if (!follow) {
      KONSUL_ASSIGN_OR_RETURN(const size_t nodes, CopyNodes(*other, api, copied.refused));
      std::string out = absl::StrCat(line, "Nodes without an agent: ", nodes, " registered\n");
      KONSUL_ASSIGN_OR_RETURN(const std::string acls, CopyAcls(*other, api, copied.refused));
      out += acls;
      KONSUL_ASSIGN_OR_RETURN(const size_t queries, CopyQueries(*other, api, copied.refused));
      if (queries > 0) absl::StrAppend(&out, "Prepared queries: ", queries, " written\n");
      KONSUL_ASSIGN_OR_RETURN(const std::string entries,
                              CopyConfigEntries(*other, api, copied.refused));
      out += entries;
      if (there.locked > 0) {
        absl::StrAppend(&out, "Locks: ", there.locked, " were not copied\n");
      }
      return Outcome{std::move(out), Tell(copied.refused)};
    }
    const std::string refused = Tell(copied.refused);
    if (!refused.empty() && refused != told) std::cerr << refused << std::endl;
    told = refused;
    if (copied.written + copied.deleted > 0) std::cout << line << std::flush;
    KONSUL_ASSIGN_OR_RETURN(there, ReadKeys(*other, prefix, &follower));
  }
}

}  // namespace

Command MigrateCopy() {
  return {
      "migrate copy",
      "",
      "Copy keys, nodes, ACLs, queries and config entries from another cluster.\n\n"
      "Writes only differences, then verifies the copy; rerunning is safe. Copies only nodes\n"
      "without an agent, since agents register themselves. Clients must recreate their sessions\n"
      "and locks. Tokens keep their IDs and secrets; both -token and -from-token need acl:write.",
      WithFromFlags({{"prefix", Kind::kString, "PREFIX", "Copy only keys with this prefix."},
                     {"delete", Kind::kBool, "", "Delete keys that are absent from the source."},
                     {"follow", Kind::kBool, "", "Keep replicating key changes until Ctrl-C."}}),
      0,
      0,
      RunCopy};
}

}  // namespace konsul::ctl

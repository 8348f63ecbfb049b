#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/object_commands.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

absl::StatusOr<Outcome> RunCreate(Api& api, const flags::Parsed& parsed) {
  for (const std::string flag : {"ttl", "lock-delay"}) {
    // An unset shell variable must not create a session that never expires.
    if (parsed.Has(flag) && parsed.Get(flag).empty())
      return absl::InvalidArgumentError("-" + flag + " is empty");
  }
  boost::json::object session;
  for (const auto& [flag, field] :
       std::vector<std::pair<std::string, std::string>>{{"name", "Name"},
                                                        {"node", "Node"},
                                                        {"ttl", "TTL"},
                                                        {"behavior", "Behavior"},
                                                        {"lock-delay", "LockDelay"}}) {
    if (parsed.Has(flag)) session[field] = parsed.Get(flag);
  }
  if (parsed.Has("check")) {
    boost::json::array checks;
    for (const std::string& check : parsed.values.at("check")) {
      if (!check.empty()) checks.emplace_back(check);
    }
    session["NodeChecks"] = std::move(checks);
  }
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("PUT", "/v1/session/create", {},
                                   boost::json::serialize(boost::json::value(session))));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object made, ParseObject(reply.body));
  if (Text(made, "ID").empty()) return NotUnderstood();
  return Outcome::Ok(absl::StrCat(Text(made, "ID"), "\n"));
}

absl::StatusOr<Outcome> RunRenew(Api& api, const flags::Parsed& parsed) {
  const std::string& id = parsed.positional[0];
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("PUT", absl::StrCat("/v1/session/renew/", id)));
  if (reply.status == 404) return Outcome::Failed(absl::StrCat("Error! No such session: ", id));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array list, ParseArray(reply.body));
  if (list.size() != 1 || !list[0].is_object()) return NotUnderstood();
  const std::string ttl = Text(list[0].get_object(), "TTL");
  return Outcome::Ok(absl::StrCat("Success! Session renewed: ", id,
                                  ttl.empty() ? "" : absl::StrCat(" for ", ttl), "\n"));
}

absl::StatusOr<Outcome> RunDestroy(Api& api, const flags::Parsed& parsed) {
  const std::string& id = parsed.positional[0];
  const absl::StatusOr<boost::json::value> found = GetJson(api, "/v1/session/info/" + id);
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("PUT", absl::StrCat("/v1/session/destroy/", id)));
  if (found.ok() && record::JsonView(*found).IsEmpty()) {
    Outcome nothing = NothingToDelete(parsed, "No such session: " + id);
    if (WantsJson(parsed)) nothing.out = reply.body + "\n";
    return nothing;
  }
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  return Outcome::Ok(absl::StrCat("Success! Session destroyed: ", id, "\n"));
}

}  // namespace

Command SessionCreate() {
  return {"session write",
          "",
          "Create a session and print its ID.\n\n"
          "A session can hold locks (a KV write with ?acquire=ID). It is invalidated when it is\n"
          "destroyed, its TTL expires, its node is deregistered or one of its checks becomes\n"
          "critical. Its locks are then released or their keys deleted, and cannot be reacquired\n"
          "during the lock delay.",
          {{"name", Kind::kString, "NAME", "Human-readable session name."},
           IdempotencyKey(),
           {"node", Kind::kString, "NODE", "Node of the session. Default: the queried agent."},
           {"ttl", Kind::kString, "DURATION", "Session TTL, 10s to 24h. Default: no expiry."},
           {"behavior",
            Kind::kString,
            "WHAT",
            "Action on locked keys at invalidation: release (default) or delete.",
            {"release", "delete"}},
           {"lock-delay", Kind::kString, "DURATION",
            "Time before a lost lock can be reacquired, 0s to 60s. Default: 15s."},
           {"check", Kind::kList, "CHECK",
            "Node check to bind the session to; may be repeated. Default: serfHealth. -check= for "
            "none."}},
          0,
          0,
          RunCreate};
}

Command SessionRenew() {
  return {"session renew",
          "ID",
          "Renew a session. Fails if it does not exist.\n\n"
          "A renewed session does not expire for another full TTL.",
          {},
          1,
          1,
          RunRenew};
}

Command SessionDestroy() {
  return {"session delete",
          "ID",
          "Destroy a session.\n\n"
          "Releases its locks or deletes their keys, according to its behavior.",
          {IfExistsFlag()},
          1,
          1,
          RunDestroy};
}

}  // namespace konsul::ctl

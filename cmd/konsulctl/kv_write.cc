#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/replayed_lock.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

flags::Flag Cas() {
  return {"cas", Kind::kBool, "", "Check-and-set: require the key to match -modify-index."};
}

flags::Flag ModifyIndex() {
  return {
      "modify-index", Kind::kString, "INDEX",
      "Expected ModifyIndex for -cas. For put, 0 (default) requires that the key does not exist."};
}

absl::StatusOr<Outcome> Done(const http::Response& reply, const flags::Parsed& parsed,
                             std::string success, std::string refused) {
  bool done = absl::StartsWith(reply.body, "true");
  if (WantsJson(parsed)) return Outcome{done ? "true\n" : "false\n", done ? "" : refused};
  return done ? Outcome::Ok(absl::StrCat(success, "\n")) : Outcome::Failed(refused);
}

absl::StatusOr<Outcome> RunPut(Api& api, const flags::Parsed& parsed) {
  const std::string key = KeyOf(parsed);
  if (key.empty()) return absl::InvalidArgumentError("the KEY is empty");
  std::string argument = parsed.positional.size() > 1 ? parsed.positional[1] : "";
  KONSUL_ASSIGN_OR_RETURN(std::string value, ReadBinaryValue(argument));
  if (parsed.GetBool("base64")) {
    std::string decoded;
    if (!absl::Base64Unescape(value, &decoded)) {
      return absl::InvalidArgumentError("-base64: the value is not base64");
    }
    value = std::move(decoded);
  }
  std::vector<http::QueryParameter> query;
  KONSUL_ASSIGN_OR_RETURN(std::string flags, NumberOf(parsed, "flags"));
  if (flags != "0") query.push_back({"flags", flags});
  if (parsed.GetBool("cas")) {
    KONSUL_ASSIGN_OR_RETURN(std::string index, NumberOf(parsed, "modify-index"));
    query.push_back({"cas", index});
  } else if (parsed.Has("modify-index")) {
    return absl::InvalidArgumentError("-modify-index needs -cas");
  }
  std::string done = "Data written to",
              refused = absl::StrCat("Did not write to ", key, ": CAS failed");
  for (const char* what : {"acquire", "release"}) {
    if (!parsed.GetBool(what)) continue;
    if (!parsed.Has("session") || query.size() > (flags != "0" ? 1 : 0)) {
      return absl::InvalidArgumentError(
          absl::StrCat("-", what, " needs -session=ID, and neither -cas nor its opposite"));
    }
    query.push_back({what, parsed.Get("session")});
    const bool acquire = what == absl::string_view("acquire");
    done = acquire ? "Lock acquired on" : "Lock released on";
    refused = acquire ? "Did not acquire lock" : "Did not release lock";
  }
  KONSUL_ASSIGN_OR_RETURN(http::Response reply, api.Call("PUT", absl::StrCat("/v1/kv/", key),
                                                         std::move(query), std::move(value)));
  if (parsed.GetBool("acquire") && absl::StartsWith(reply.body, "true")) {
    const absl::Status held = ConfirmLock(api, key, parsed.Get("session"));
    if (absl::IsAborted(held)) {
      reply.body = "false";
      refused = "Did not acquire lock: it was acquired with this idempotency key, and then lost";
    } else {
      KONSUL_RETURN_IF_ERROR(held);
    }
  }
  return Done(reply, parsed, absl::StrCat("Success! ", done, ": ", key),
              absl::StrCat("Error! ", refused));
}

absl::StatusOr<Outcome> RunDelete(Api& api, const flags::Parsed& parsed) {
  const std::string key = KeyOf(parsed);
  bool recurse = parsed.GetBool("recurse");
  bool cas = parsed.GetBool("cas");
  // Not with "/" either, which may be what is left of "$DIR/".
  if (key.empty() && (!recurse || !parsed.positional[0].empty())) {
    return absl::InvalidArgumentError("the KEY is empty; all keys are deleted with -recurse \"\"");
  }
  if (recurse && cas) return absl::InvalidArgumentError("-cas is for one key, not for -recurse");
  std::vector<http::QueryParameter> query;
  if (recurse) query.push_back({"recurse", ""});
  if (cas) {
    if (!parsed.Has("modify-index")) {
      return absl::InvalidArgumentError("-cas needs -modify-index=INDEX");
    }
    KONSUL_ASSIGN_OR_RETURN(std::string index, NumberOf(parsed, "modify-index"));
    query.push_back({"cas", index});
  }
  const std::string path = absl::StrCat("/v1/kv/", key);
  std::vector<http::QueryParameter> probe;
  if (recurse) probe = {{"keys", ""}, {"separator", "/"}};
  // A repeated command finds nothing, although its first result is valid.
  const bool was_missing = !parsed.Has("idempotency-key") && IsMissing(api, path, std::move(probe));
  KONSUL_ASSIGN_OR_RETURN(http::Response reply, api.Call("DELETE", path, std::move(query)));
  KONSUL_ASSIGN_OR_RETURN(Outcome outcome,
                          Done(reply, parsed,
                               recurse ? absl::StrCat("Success! Deleted keys with prefix: ", key)
                                       : absl::StrCat("Success! Deleted key: ", key),
                               absl::StrCat("Error! Did not delete key ", key, ": CAS failed")));
  if (was_missing) outcome.AddNote("Warning: nothing was deleted, because no such key exists.");
  return outcome;
}

}  // namespace

Command KvPut() {
  return {"kv put",
          "KEY [VALUE|@FILE|-]",
          "Write a key from an argument, a file or standard input.",
          {Cas(),
           ModifyIndex(),
           IdempotencyKey(),
           {"flags", Kind::kString, "N", "Application-defined number stored with the key."},
           {"base64", Kind::kBool, "", "Decode the value from base64."},
           {"acquire", Kind::kBool, "", "Write only if the session acquires the key's lock."},
           {"release", Kind::kBool, "", "Release the session's lock on the key."},
           {"session", Kind::kString, "ID", "The session for -acquire and -release."}},
          1,
          2,
          RunPut};
}

Command KvDelete() {
  return {"kv delete",
          "KEY|PREFIX",
          "Delete a key, or all keys with a prefix.",
          {Cas(),
           ModifyIndex(),
           IdempotencyKey(),
           {"recurse", Kind::kBool, "", "Delete all keys that begin with PREFIX."}},
          1,
          1,
          RunDelete};
}

}  // namespace konsul::ctl

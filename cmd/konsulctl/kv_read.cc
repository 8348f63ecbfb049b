#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/kv_history.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

std::string Detailed(const KvPair& pair) {
  return absl::StrFormat(
      "CreateIndex      %d\nFlags            %d\nKey              %s\nLockIndex        %d\n"
      "ModifyIndex      %d\nSession          %s\nValue            %s\n",
      pair.create_index, pair.flags, pair.key, pair.lock_index, pair.modify_index,
      pair.session.empty() ? "-" : pair.session, pair.value);
}

std::string Lines(const std::vector<std::string>& lines) {
  std::string out;
  for (const std::string& line : lines) absl::StrAppend(&out, line, "\n");
  return out;
}

absl::StatusOr<Outcome> Keys(Api& api, const flags::Parsed& parsed, const std::string& prefix,
                             const std::string& separator) {
  std::vector<http::QueryParameter> query = {{"keys", ""}};
  if (!separator.empty()) query.push_back({"separator", separator});
  KONSUL_ASSIGN_OR_RETURN(query, WithMode(parsed, std::move(query)));
  KONSUL_ASSIGN_OR_RETURN(http::Response reply,
                          api.Call("GET", absl::StrCat("/v1/kv/", prefix), std::move(query)));
  std::string body = reply.status == 404 ? "[]" : std::move(reply.body);
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(std::vector<std::string> keys, ParseStrings(body));
  return Outcome::Ok(Lines(keys));
}

// The JSON array of the entries; "[]" without any.
absl::StatusOr<std::string> Entries(Api& api, const flags::Parsed& parsed, const std::string& key,
                                    std::vector<http::QueryParameter> query) {
  if (parsed.Has("at")) return EntriesAt(api, parsed);
  KONSUL_ASSIGN_OR_RETURN(query, WithMode(parsed, std::move(query)));
  KONSUL_ASSIGN_OR_RETURN(http::Response reply,
                          api.Call("GET", absl::StrCat("/v1/kv/", key), std::move(query)));
  return reply.status == 404 ? "[]" : std::move(reply.body);
}

absl::StatusOr<Outcome> Recurse(Api& api, const flags::Parsed& parsed, const std::string& prefix) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Entries(api, parsed, prefix, {{"recurse", ""}}));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(std::vector<KvPair> pairs, ParsePairs(body));
  std::string out;
  for (size_t i = 0; i < pairs.size(); ++i) {
    if (parsed.GetBool("base64")) pairs[i].value = absl::Base64Escape(pairs[i].value);
    if (parsed.GetBool("detailed")) {
      absl::StrAppend(&out, i > 0 ? "\n" : "", Detailed(pairs[i]));
    } else {
      absl::StrAppend(&out, pairs[i].key, ":", pairs[i].value, "\n");
    }
  }
  return Outcome::Data(std::move(out));
}

absl::StatusOr<Outcome> RunGet(Api& api, const flags::Parsed& parsed) {
  const std::string key = KeyOf(parsed);
  if (parsed.GetBool("keys") && parsed.Has("at")) {
    return absl::InvalidArgumentError("-at cannot be combined with -keys; use -recurse");
  }
  if (parsed.GetBool("keys")) return Keys(api, parsed, key, parsed.Get("separator", "/"));
  if (parsed.GetBool("recurse")) return Recurse(api, parsed, key);
  if (key.empty()) return absl::InvalidArgumentError("the KEY is missing");

  KONSUL_ASSIGN_OR_RETURN(const std::string body, Entries(api, parsed, key, {}));
  if (body == "[]") return Outcome::Failed(absl::StrCat("Error! No key exists at: ", key));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(std::vector<KvPair> pairs, ParsePairs(body));
  if (pairs.size() != 1) return absl::InternalError("Error! The server sent more than one key");
  const bool base64 = parsed.GetBool("base64");
  if (base64) pairs[0].value = absl::Base64Escape(pairs[0].value);
  if (parsed.GetBool("detailed")) return Outcome::Data(Detailed(pairs[0]));
  return Outcome::Data(absl::StrCat(pairs[0].value, parsed.GetBool("raw") && !base64 ? "" : "\n"));
}

absl::StatusOr<Outcome> RunList(Api& api, const flags::Parsed& parsed) {
  return Keys(api, parsed, KeyOf(parsed), parsed.Get("separator"));
}

}  // namespace

Command KvGet() {
  return {
      "kv get",
      "KEY|PREFIX",
      "Read a key, or all keys with a prefix.",
      WithReadFlags({{"raw", Kind::kBool, "", "Print the raw value without a trailing newline."},
                     {"base64", Kind::kBool, "", "Print the value in base64."},
                     {"detailed", Kind::kBool, "", "Include indexes, flags and session."},
                     {"recurse", Kind::kBool, "", "Print all keys with PREFIX as KEY:VALUE lines."},
                     {"keys", Kind::kBool, "",
                      "Print only key names, up to the first separator after PREFIX."},
                     {"separator", Kind::kString, "TEXT", "Separator for -keys. Default: \"/\"."},
                     AtFlag()}),
      0,
      1,
      RunGet};
}

Command KvList() {
  return {"kv list",
          "[PREFIX]",
          "List the keys with a prefix.",
          WithReadFlags({{"separator", Kind::kString, "TEXT",
                          "Truncate names at the first TEXT after PREFIX."}}),
          0,
          1,
          RunList};
}

}  // namespace konsul::ctl

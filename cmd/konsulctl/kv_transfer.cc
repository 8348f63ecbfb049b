// Whole subtrees as one JSON document, in the form that Consul's own command exports and imports:
// a list of {"key", "flags", "value" in base64}.
#include <boost/json.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/kv_secret.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

absl::StatusOr<Outcome> RunExport(Api& api, const flags::Parsed& parsed) {
  const std::string prefix = KeyOf(parsed);
  KONSUL_ASSIGN_OR_RETURN(std::vector<http::QueryParameter> query,
                          WithMode(parsed, {{"recurse", ""}}));
  KONSUL_ASSIGN_OR_RETURN(http::Response reply,
                          api.Call("GET", absl::StrCat("/v1/kv/", prefix), std::move(query)));
  if (reply.status == 404) return Outcome{"[]\n", "No results.", kExitOk};
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvPair> pairs, ParsePairs(reply.body));
  // Only an export across namespaces names them; any other can be imported anywhere.
  const bool across = api.options().name_space == "*";
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array rows, ParseArray(across ? reply.body : "[]"));
  std::string out = "[";
  std::map<std::string, kv::SecretPrefixes> secrets;  // by namespace
  size_t hidden = 0;
  for (size_t i = 0; i < pairs.size(); ++i) {
    const std::string name_space = across ? Text(rows[i].get_object(), "Namespace") : "";
    const auto [marks, is_new] = secrets.try_emplace(name_space);
    if (is_new && !parsed.GetBool("reveal")) {
      Api::Options options = api.options();
      if (across) options.name_space = name_space;
      options.observed = std::make_shared<Api::Observed>();  // hidden marks are not hidden keys
      KONSUL_ASSIGN_OR_RETURN(query, WithMode(parsed, {}));
      KONSUL_ASSIGN_OR_RETURN(
          marks->second,
          SecretsIn(
              Api(api.env(), api.server(), options).Call("GET", kv::kSecretPrefixesPath, query)));
    }
    if (marks->second.Hides(pairs[i].key)) {
      ++hidden;
      continue;
    }
    absl::StrAppend(&out, i == hidden ? "\n" : ",\n",
                    "\t{\n\t\t\"key\": ", JsonString(pairs[i].key),
                    ",\n\t\t\"flags\": ", pairs[i].flags, ",\n\t\t\"value\": \"",
                    absl::Base64Escape(pairs[i].value), "\"");
    if (across) {
      absl::StrAppend(&out, ",\n\t\t\"namespace\": ", JsonString(name_space));
    }
    out += "\n\t}";
  }
  out += pairs.size() == hidden ? "]\n" : "\n]\n";
  if (hidden == 0) return Outcome::Ok(std::move(out));
  return Outcome{out, absl::StrCat("Secret keys left out: ", hidden, "; -reveal includes them"),
                 kExitOk};
}

struct Entry {
  std::string key;
  std::string value;
  uint64_t flags = 0;
  std::string name_space = {};
};

// All of it is checked before anything is written.
absl::StatusOr<std::vector<Entry>> ReadEntries(absl::string_view text) {
  const auto malformed = [](absl::string_view why) {
    return absl::UnknownError(absl::StrCat("Error! The data to import is malformed: ", why));
  };
  const absl::StatusOr<boost::json::value> value = ParseJsonFile(std::string(text));
  if (!value.ok()) return malformed(value.status().message());
  if (!value->is_array()) return malformed("not a JSON list");
  std::vector<Entry> entries;
  for (const boost::json::value& element : value->get_array()) {
    if (!element.is_object()) return malformed("not a list of objects");
    const boost::json::object& object = element.get_object();
    // The API itself writes them in capitals, and an empty value as null.
    const bool answer = object.contains("Key");
    const char* const flags_key = answer ? "Flags" : "flags";
    Entry entry{.key = Text(object, answer ? "Key" : "key"), .flags = Number(object, flags_key)};
    entry.name_space = Text(object, answer ? "Namespace" : "namespace");
    if (entry.key.empty()) return malformed("an entry without a \"key\"");
    const size_t known =
        1 + object.count(flags_key) + object.count("namespace") + object.count("partition");
    if (!answer && !object.contains("value") && object.size() > known)
      return malformed(absl::StrCat(entry.key, " has no \"value\", but a member that is unknown"));
    const boost::json::value* flags = object.if_contains(flags_key);
    if (flags != nullptr && Number(object, flags_key) == 0 &&
        boost::json::serialize(*flags) != "0") {
      return malformed(absl::StrCat("the \"flags\" of ", entry.key, " are not a number"));
    }
    if (!absl::Base64Unescape(Text(object, answer ? "Value" : "value"), &entry.value)) {
      return malformed(absl::StrCat("the \"value\" of ", entry.key, " is not base64"));
    }
    entries.push_back(std::move(entry));
  }
  return entries;
}

absl::StatusOr<Outcome> RunImport(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string text,
                          ReadValue(parsed.positional.empty() ? "-" : parsed.positional[0]));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Entry> entries, ReadEntries(text));
  std::string prefix = parsed.Get("prefix");
  if (!prefix.empty() && !absl::EndsWith(prefix, "/")) prefix += "/";
  const std::string& target = api.options().name_space;
  for (const Entry& entry : entries) {
    if (!target.empty() && entry.name_space != entries[0].name_space) {
      return absl::InvalidArgumentError(
          "the data names several namespaces: import it without -namespace and CONSUL_NAMESPACE");
    }
  }
  Outcome outcome;
  std::string list;
  for (const Entry& entry : entries) {
    const std::string key = absl::StrCat(prefix, entry.key);
    std::vector<http::QueryParameter> query;
    if (entry.flags != 0) query.push_back({"flags", absl::StrCat(entry.flags)});
    if (target.empty() && !entry.name_space.empty()) query.push_back({"ns", entry.name_space});
    const absl::Status written =
        api.Call("PUT", absl::StrCat("/v1/kv/", key), std::move(query), entry.value).status();
    if (!written.ok()) {
      outcome.error = absl::StrCat(written.message(), "\nNot imported: ", key, " and what follows");
      break;
    }
    absl::StrAppend(&outcome.out, "Imported: ", key, "\n");
    absl::StrAppend(&list, list.empty() ? "" : ",", JsonString(key));
  }
  if (WantsJson(parsed)) outcome.out = absl::StrCat("[", list, "]\n");
  return outcome;
}

}  // namespace

Command KvExport() {
  return {
      "kv export",
      "[PREFIX]",
      "Export the keys with a prefix as JSON.\n\n"
      "Prints a point-in-time list of {\"key\", \"flags\", \"value\"} with base64 values, without\n"
      "sessions or indexes. Both `konsulctl kv import` and Consul can import it.",
      WithReadFlags({RevealFlag()}),
      0,
      1,
      RunExport};
}

Command KvImport() {
  return {"kv import",
          "[DATA|@FILE|-]",
          "Import keys from `kv export` JSON.\n\n"
          "Also accepts a /v1/kv/PREFIX?recurse response. Reads standard input by default.\n"
          "Validates all input, then writes one key at a time, overwriting existing keys and\n"
          "leaving others unchanged. Stops at the first error; rerunning is safe.",
          {{"prefix", Kind::kString, "PREFIX", "Import under PREFIX/."}},
          0,
          1,
          RunImport};
}

}  // namespace konsul::ctl

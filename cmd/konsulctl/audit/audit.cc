// Offline commands that read audit logs: `audit verify` and `acl suggest`.
#include <algorithm>
#include <boost/json.hpp>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/audit/chain.h"
#include "cmd/konsulctl/audit/policy.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/archive/sha256.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

namespace fs = std::filesystem;
using flags::Kind;

// The time in a rotated file's name, NAME-<Unix nanoseconds>.EXTENSION.
std::optional<uint64_t> RotationTime(const fs::path& file) {
  constexpr uint64_t kTimeMin = 1'000'000'000;  // smaller numbers are part of NAME: node-1.json
  const std::string stem = file.stem();
  const size_t dash = stem.rfind('-');
  if (dash == std::string::npos) return std::nullopt;
  return flags::ParseNumber(stem.substr(dash + 1), kTimeMin, UINT64_MAX);
}

// Rotated files by age, then the others as given. A directory stands for its audit*.json.
absl::StatusOr<std::vector<fs::path>> FilesOf(const std::vector<std::string>& paths) {
  std::vector<fs::path> files;
  std::set<fs::path> seen;
  const auto add = [&](const fs::path& file) {
    if (seen.insert(file.lexically_normal()).second) files.push_back(file);
  };
  for (const std::string& path : paths) {
    std::error_code error;
    if (!fs::is_directory(path, error)) {
      add(path);
      continue;
    }
    bool found = false;
    for (fs::directory_iterator it(path, error), end; !error && it != end; it.increment(error)) {
      const std::string name = it->path().filename();
      const bool rotated =
          name.starts_with("audit-") && name.ends_with(".json") && RotationTime(name);
      if (name != "audit.json" && !rotated) continue;
      add(it->path());
      found = true;
    }
    if (error || !found) {
      return absl::NotFoundError(
          absl::StrCat("cannot read ", path, ": ",
                       error ? error.message() : "no audit.json or audit-TIME.json"));
    }
  }
  absl::c_stable_sort(files, [](const fs::path& a, const fs::path& b) {
    return RotationTime(a).value_or(UINT64_MAX) < RotationTime(b).value_or(UINT64_MAX);
  });
  return files;
}

absl::Status ForEachLine(const std::vector<std::string>& paths,
                         absl::FunctionRef<void(const AuditLine&)> visit) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<fs::path> files, FilesOf(paths));
  for (const fs::path& file : files) {
    std::ifstream in(file, std::ios::binary);
    std::string text;
    for (uint64_t number = 1; std::getline(in, text); ++number) {
      visit({file.native(), number, text, !in.eof()});
    }
    if (!in.eof() || in.bad()) {
      return absl::NotFoundError(absl::StrCat("cannot read ", file.native(), ": ",
                                              std::generic_category().message(errno)));
    }
  }
  return absl::OkStatus();
}

// A success whose warnings go to standard error.
Outcome WithWarnings(std::string out, const std::vector<std::string>& warnings) {
  const auto line = [](std::string* all, const std::string& each) { *all += "Warning: " + each; };
  return {std::move(out), absl::StrJoin(warnings, "\n", line), kExitOk};
}

absl::StatusOr<Outcome> RunVerify(const flags::Parsed& parsed) {
  const std::string head = absl::AsciiStrToLower(parsed.Get("head"));
  if (parsed.Has("head") &&
      (head.size() != archive::kSha256HexDigits || !absl::c_all_of(head, absl::ascii_isxdigit))) {
    return absl::InvalidArgumentError("-head must be 64 hexadecimal digits");
  }
  AuditChain chain(head);
  KONSUL_RETURN_IF_ERROR(
      ForEachLine(parsed.positional, [&](const AuditLine& line) { chain.Add(line); }));
  KONSUL_ASSIGN_OR_RETURN(const AuditChain::Summary summary, chain.Finish());
  std::vector<std::string> warnings;
  for (const std::string& place : summary.torn) {
    warnings.push_back(place + ": torn line, as a crash leaves it; not part of the chain");
  }
  if (WantsJson(parsed)) {
    return WithWarnings(
        PrettyJson(boost::json::object{{"Entries", summary.entries},
                                       {"FirstPrev", summary.first_prev},
                                       {"LastHash", summary.last_hash},
                                       {"Torn", boost::json::value_from(summary.torn)}}),
        warnings);
  }
  return WithWarnings(absl::StrCat("The hash chain is intact.\nEntries:     ", summary.entries,
                                   "\nFirst prev:  ", summary.first_prev,
                                   "\nLast hash:   ", summary.last_hash, "\n"),
                      warnings);
}

absl::StatusOr<Outcome> RunSuggest(const flags::Parsed& parsed) {
  std::string accessor = parsed.Get("accessor-id");
  if (accessor.empty()) return absl::InvalidArgumentError("-accessor-id is required");
  if (accessor == "anonymous") accessor = kAnonymousAccessor;
  PolicySuggestion suggestion(accessor, parsed.GetBool("include-denied"));
  KONSUL_RETURN_IF_ERROR(
      ForEachLine(parsed.positional, [&](const AuditLine& line) { suggestion.Add(line.text); }));
  if (suggestion.requests() == 0) {
    return absl::NotFoundError("the audit log has no request with that full accessor ID");
  }
  const std::string rules =
      absl::StrCat("# Audited requests: ", suggestion.requests(), "\n", suggestion.Rules());
  return WithWarnings(WantsJson(parsed) ? PrettyJson(boost::json::object{{"Rules", rules}}) : rules,
                      suggestion.Warnings());
}

}  // namespace

Command AclSuggest() {
  return {
      "acl suggest",
      "FILE|DIR...",
      "Derive a least-privilege policy from audit logs.\n\n"
      "Prints HCL rules that permit the token's audited requests. Works offline. Pass the logs\n"
      "of every agent that the token uses, and review the result: it covers only requests\n"
      "made while the logs were written.",
      {{"accessor-id", Kind::kString, "ID", "Full accessor ID, or anonymous. Required."},
       {"include-denied", Kind::kBool, "", "Also grant permissions that were denied."}},
      1,
      kAnyNumber,
      RunSuggest};
}

Command AuditVerify() {
  return {"audit verify",
          "FILE|DIR...",
          "Verify the hash chain of one agent's audit log.\n\n"
          "Works offline and reads rotated files in order. Exits 1 and names the first entry that\n"
          "was edited, removed, reordered or is unchained. Store the last hash elsewhere and pass\n"
          "it as -head next time: only that detects a truncated or fully rewritten log.",
          {{"head", Kind::kString, "HASH", "Fail unless the chain contains this hash."}},
          1,
          kAnyNumber,
          RunVerify};
}

}  // namespace konsul::ctl

#include "core/policy/rules.h"

#include <algorithm>
#include <boost/json/value.hpp>
#include <optional>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/hcl/hcl.h"
#include "core/hcl/scanner.h"
#include "core/policy/glob.h"

namespace konsul::policy {
namespace {

namespace json = boost::json;

// Rewrites JSON as HCL with every token in its place. A JSON parser would keep only the last of
// two equal keys, and so could drop a deny rule.
std::string AsHcl(absl::string_view text) {
  absl::ConsumePrefix(&text, "\xEF\xBB\xBF");
  std::string out = absl::StrReplaceAll(text, {{"\r\n", "\n"}});
  const absl::string_view body = absl::StripAsciiWhitespace(out);
  if (!absl::StartsWith(body, "{")) return out;
  if (absl::EndsWith(body, "}")) out[out.rfind('}')] = ' ';
  out[out.find('{')] = ' ';
  if (!absl::EndsWith(absl::StripAsciiWhitespace(text), "}")) out += "\n{";
  std::string hcl;
  bool quoted = false;
  for (size_t i = 0; i < out.size(); ++i) {
    if (quoted && out[i] == '\\' && i + 1 < out.size()) {
      if (out[++i] != '/') hcl += '\\';
      hcl += out[i];
    } else if (!quoted && out.compare(i, 4, "null") == 0) {
      hcl += "[  ]";
      i += 3;
    } else {
      quoted ^= out[i] == '"';
      hcl += !quoted && out[i] == ':' ? '=' : out[i];
    }
  }
  return hcl;
}

std::string Quoted(absl::string_view text) {
  return absl::StrCat("\"", absl::Utf8SafeCEscape(text.substr(0, 100)), "\"");
}

class Reader {
 public:
  Reader(absl::string_view text, UnknownKeys unknown) : text_(text), unknown_(unknown) {}

  absl::StatusOr<Rules> Read(const json::object& top) {
    for (const auto& [key, value] : top) {
      path_ = {std::string(key)};
      KONSUL_RETURN_IF_ERROR(ReadKind(absl::AsciiStrToLower(path_[0]), value));
    }
    return std::move(rules_);
  }

 private:
  using Member = absl::Status (Reader::*)(const std::string& key, const json::value& value);

  absl::Status ReadKind(absl::string_view kind, const json::value& value) {
    match_ = absl::ConsumeSuffix(&kind, "_prefix") ? &Rules::OfResource::prefix
             : absl::ConsumeSuffix(&kind, "_glob") ? &Rules::OfResource::glob
                                                   : &Rules::OfResource::exact;
    const std::optional<Resource> resource = FindName<Resource>(kResourceNames, kind);
    if (kind == "identity") return absl::OkStatus();  // of an API that Consul has withdrawn
    if ((kind == "namespace" || kind == "partition") && unknown_ == UnknownKeys::kRefused) {
      return Error(
          absl::StrCat(kind, " blocks are not supported: move their rules to the top level"));
    }
    if (!resource || resource == Resource::kIntention ||
        (!HasNames(*resource) && match_ != &Rules::OfResource::exact)) {
      return Unknown("a rule type such as key_prefix, service, node_prefix or operator");
    }
    resource_ = *resource;
    if (HasNames(resource_)) return ForEachMember(value, &Reader::ReadRule);
    KONSUL_ASSIGN_OR_RETURN(const std::optional<Access> access, ReadAccess(value));
    return access ? Add(resource_, "", *access) : absl::OkStatus();
  }

  // Of an object, or of each object in a list, which is what repeated blocks become.
  absl::Status ForEachMember(const json::value& value, Member read) {
    if (value.is_array()) {
      for (const json::value& each : value.get_array()) {
        KONSUL_RETURN_IF_ERROR(ForEachMember(each, read));
      }
      return absl::OkStatus();
    }
    if (!value.is_object()) return ExpectedBlock();
    for (const auto& [key, member] : value.get_object()) {
      path_.emplace_back(key);
      KONSUL_RETURN_IF_ERROR((this->*read)(std::string(key), member));
      path_.pop_back();
    }
    return absl::OkStatus();
  }

  absl::Status ReadRule(const std::string& name, const json::value& body) {
    if (body.is_array()) {
      for (const json::value& each : body.get_array()) KONSUL_RETURN_IF_ERROR(ReadRule(name, each));
      return absl::OkStatus();
    }
    policy_ = intentions_ = std::nullopt;
    KONSUL_RETURN_IF_ERROR(ForEachMember(body, &Reader::ReadSetting));
    if (!policy_) return Error("the rule needs policy = \"read\", \"write\" or \"deny\"");
    KONSUL_RETURN_IF_ERROR(Add(resource_, name, *policy_));
    if (resource_ != Resource::kService) return absl::OkStatus();
    const Access implied = policy_ == Access::kDeny ? Access::kDeny : Access::kRead;
    return Add(Resource::kIntention, name, intentions_.value_or(implied));
  }

  absl::Status ReadSetting(const std::string& key, const json::value& value) {
    const bool is_policy = absl::EqualsIgnoreCase(key, "policy");
    if (!is_policy &&
        !(resource_ == Resource::kService && absl::EqualsIgnoreCase(key, "intentions"))) {
      return Unknown("a setting of this rule; write policy = \"read\", \"write\" or \"deny\"");
    }
    KONSUL_ASSIGN_OR_RETURN((is_policy ? policy_ : intentions_), ReadAccess(value));
    return absl::OkStatus();
  }

  // Nothing for an empty string and for null.
  absl::StatusOr<std::optional<Access>> ReadAccess(const json::value& value) {
    if (value == "" || value == json::array()) return std::nullopt;
    if (value.is_string()) {
      const std::string text(value.get_string());
      const std::optional<Access> access = FindName<Access>(kAccessNames, text);
      if (access && (access != Access::kList || resource_ == Resource::kKey)) return access;
      path_.push_back(text);
    }
    return Error(absl::StrCat("Invalid ", NameOf(resource_), " policy ", Quoted(path_.back()),
                              ": \"read\", ", resource_ == Resource::kKey ? "\"list\", " : "",
                              "\"write\" or \"deny\" is expected"));
  }

  absl::Status Add(Resource resource, std::string name, Access access) {
    Rules::OfResource& rules = rules_.all[static_cast<size_t>(resource)];
    if (IgnoresCase(resource)) absl::AsciiStrToLower(&name);
    if (match_ == &Rules::OfResource::prefix) rules.prefix_lengths.insert(name.size());
    Access& known = (rules.*match_).try_emplace(name, access).first->second;
    known = std::max(known, access);
    if (match_ != &Rules::OfResource::glob) return absl::OkStatus();
    if (name.size() > kGlobBytesMax || absl::StrContains(name, "***")) {
      return Error(absl::StrCat("a glob has at most ", kGlobBytesMax, " bytes and no \"***\""));
    }
    if (rules.glob.size() <= kGlobsMax) return absl::OkStatus();
    return Error(absl::StrCat("a policy has at most ", kGlobsMax, " globs of one type"));
  }

  absl::Status ExpectedBlock() const {
    return Error(
        absl::StrCat("a block is expected: ", path_[0], " \"NAME\" { policy = \"read\" }"));
  }

  absl::Status Unknown(absl::string_view expected) const {
    if (unknown_ == UnknownKeys::kIgnored) return absl::OkStatus();
    return Error(absl::StrCat(Quoted(path_.back()), " is not ", expected));
  }

  // Points at the end of `path_`, which it finds by scanning the text again.
  absl::Status Error(absl::string_view what) const {
    hcl::Scanner scanner(text_);
    absl::string_view place = text_.substr(0, 0);
    for (auto wanted = path_.begin(); wanted != path_.end();) {
      const absl::StatusOr<hcl::Token> token = scanner.Next();
      if (!token.ok() || token->kind == hcl::Token::Kind::kEnd) break;
      if (token->value != json::string_view(*wanted)) continue;
      place = token->source;
      ++wanted;
    }
    return scanner.ErrorAt(place, what);
  }

  const absl::string_view text_;
  const UnknownKeys unknown_;
  Rules rules_;
  // The rule that is being read.
  std::vector<std::string> path_;
  Resource resource_ = Resource::kAcl;
  Rules::ByName Rules::OfResource::* match_ = nullptr;
  std::optional<Access> policy_, intentions_;
};

}  // namespace

absl::StatusOr<Rules> ParseRules(absl::string_view text, UnknownKeys unknown) {
  if (text.size() > kRulesBytesMax) {
    return absl::InvalidArgumentError(absl::StrCat("the rules have ", text.size(),
                                                   " bytes, more than ", kRulesBytesMax,
                                                   ": split the policy"));
  }
  const std::string source = AsHcl(text);
  KONSUL_ASSIGN_OR_RETURN(const json::object top, hcl::Parse(source));
  return Reader(source, unknown).Read(top);
}

}  // namespace konsul::policy

#include "core/acl/policy/rules.h"

#include <algorithm>
#include <boost/json/value.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "core/acl/policy/glob.h"
#include "core/base/status.h"
#include "core/hcl/hcl.h"
#include "core/hcl/scanner.h"

namespace konsul::policy {
namespace {

namespace json = boost::json;

constexpr absl::string_view kDefault = "default";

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
  // What surrounds a rule. kNamespace is also the top level of a confined policy.
  enum class Place { kTop, kPartition, kDefaultNamespace, kNamespace };

  Reader(absl::string_view text, UnknownKeys unknown, Place place)
      : text_(text), unknown_(unknown), place_(place) {}

  absl::StatusOr<Rules> Read(const json::object& top) {
    for (const auto& [key, value] : top) {
      path_ = {std::string(key)};
      KONSUL_RETURN_IF_ERROR(ReadKind(std::string(key), value));
    }
    return std::move(rules_);
  }

 private:
  using Member = absl::Status (Reader::*)(const std::string& key, const json::value& value);

  absl::Status ReadKind(const std::string& key, const json::value& value) {
    kind_ = key;
    const std::string lower = absl::AsciiStrToLower(key);
    absl::string_view kind = lower;
    if (kind == "policy" && block_ != nullptr) {
      resource_ = Resource::kAcl;
      KONSUL_ASSIGN_OR_RETURN(const std::optional<Access> access, ReadAccess(value));
      block_->policy = std::max(block_->policy, access);
      return absl::OkStatus();
    }
    match_ = absl::ConsumeSuffix(&kind, "_prefix") ? &Rules::OfResource::prefix
             : absl::ConsumeSuffix(&kind, "_glob") ? &Rules::OfResource::glob
                                                   : &Rules::OfResource::exact;
    const std::optional<Resource> resource = FindName<Resource>(kResourceNames, kind);
    if (kind == "identity") return absl::OkStatus();  // of an API that Consul has withdrawn
    if ((kind == "namespace" || kind == "partition") && match_ != &Rules::OfResource::glob) {
      const bool partition = kind == "partition";
      if (place_ > (partition ? Place::kTop : Place::kPartition)) {
        return Refuse(absl::StrCat(
            kind,
            " blocks are allowed only at the top level of a policy in the default namespace"));
      }
      rules_.has_tenancy = true;
      return ForEachMember(value, partition ? &Reader::ReadPartition : &Reader::ReadNamespace);
    }
    if (!resource || resource == Resource::kIntention ||
        (!HasNames(*resource) && match_ != &Rules::OfResource::exact)) {
      return Unknown("a rule type such as key_prefix, service, node_prefix or operator");
    }
    resource_ = *resource;
    if (place_ == Place::kNamespace && IsGlobal(resource_)) return RefuseGlobal(kind);
    if (HasNames(resource_)) return ForEachMember(value, &Reader::ReadRule);
    KONSUL_ASSIGN_OR_RETURN(const std::optional<Access> access, ReadAccess(value));
    return access ? Add(resource_, "", *access) : absl::OkStatus();
  }

  absl::Status ReadPartition(const std::string& name, const json::value& body) {
    const bool prefix = match_ == &Rules::OfResource::prefix;
    if (prefix ? !absl::StartsWith(kDefault, name) : name != kDefault) {
      return Refuse("the only partition is \"default\"");
    }
    return ReadInside(Place::kPartition, body);
  }

  absl::Status ReadNamespace(const std::string& label, const json::value& body) {
    const bool prefix = match_ == &Rules::OfResource::prefix;
    const std::string name = absl::AsciiStrToLower(label);
    const auto allowed = [](unsigned char c) { return absl::ascii_isalnum(c) || c == '-'; };
    if ((name.empty() && !prefix) || !std::all_of(name.begin(), name.end(), allowed)) {
      return Refuse(
          "a namespace name has letters, digits and hyphens; for all, write namespace_prefix \"\"");
    }
    std::vector<Rules::Block>& blocks = rules_.blocks;
    const auto same = std::find_if(blocks.begin(), blocks.end(), [&](const Rules::Block& each) {
      return each.name == name && each.prefix == prefix;
    });
    block_ = same != blocks.end() ? &*same : &blocks.emplace_back(Rules::Block{name, prefix});
    if (blocks.size() > kNamespaceBlocksMax) {
      return Error(absl::StrCat("a policy has at most ", kNamespaceBlocksMax, " namespace blocks"));
    }
    if (prefix) block_->rules->rank = name.size() + 1;
    KONSUL_RETURN_IF_ERROR(ReadInside(
        !prefix && name == kDefault ? Place::kDefaultNamespace : Place::kNamespace, body));
    block_ = nullptr;
    return absl::OkStatus();
  }

  absl::Status ReadInside(Place place, const json::value& body) {
    const Place outer = std::exchange(place_, place);
    const auto match = match_;
    KONSUL_RETURN_IF_ERROR(ForEachMember(body, &Reader::ReadKind));
    place_ = outer;
    match_ = match;
    return absl::OkStatus();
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
    // Consul reads `key { policy = "read" }` as a rule for the name "policy".
    const bool unnamed = body.is_string() && unknown_ == UnknownKeys::kIgnored;
    KONSUL_RETURN_IF_ERROR(unnamed ? ReadSetting(name, body)
                                   : ForEachMember(body, &Reader::ReadSetting));
    if (!policy_) return Error("the rule needs policy = \"read\", \"write\" or \"deny\"");
    if (place_ == Place::kNamespace && resource_ == Resource::kNode && policy_ == Access::kWrite) {
      KONSUL_RETURN_IF_ERROR(RefuseGlobal("node write"));
      policy_ = Access::kRead;
    }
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
      const std::optional<Access> access =
          FindName<Access>(kAccessNames, absl::AsciiStrToLower(text));
      if (access && (access != Access::kList || resource_ == Resource::kKey)) return access;
      path_.push_back(text);
    }
    return Error(absl::StrCat("Invalid ", NameOf(resource_), " policy ", Quoted(path_.back()),
                              ": \"read\", ", resource_ == Resource::kKey ? "\"list\", " : "",
                              "\"write\" or \"deny\" is expected"));
  }

  absl::Status Add(Resource resource, std::string name, Access access) {
    // Consul's policies put the rules for nodes and agents in `namespace "default"`.
    const bool shared =
        place_ == Place::kDefaultNamespace && (IsGlobal(resource) || resource == Resource::kNode);
    Rules& target = block_ == nullptr || shared ? rules_ : *block_->rules;
    Rules::OfResource& rules = target.all[static_cast<size_t>(resource)];
    if (IgnoresCase(resource)) absl::AsciiStrToLower(&name);
    if (match_ == &Rules::OfResource::prefix) rules.prefix_lengths.insert(name.size());
    Access& known = (rules.*match_).try_emplace(name, access).first->second;
    known = std::max(known, access);
    if (match_ != &Rules::OfResource::glob) return absl::OkStatus();
    if (rules.glob_filters.size() < rules.glob.size())
      rules.glob_filters.emplace_back(BytePairsOf(name), name);
    if (name.size() > kGlobBytesMax || absl::StrContains(name, "***")) {
      return Error(absl::StrCat("a glob has at most ", kGlobBytesMax, " bytes and no \"***\""));
    }
    if (rules.glob.size() <= kGlobsMax) return absl::OkStatus();
    return Error(absl::StrCat("a policy has at most ", kGlobsMax, " globs of one type"));
  }

  absl::Status ExpectedBlock() const {
    return Error(absl::StrCat("a block is expected: ", kind_, " \"NAME\" { policy = \"read\" }"));
  }

  absl::Status Unknown(absl::string_view expected) const {
    return Refuse(absl::StrCat(Quoted(path_.back()), " is not ", expected));
  }

  absl::Status RefuseGlobal(absl::string_view what) const {
    return Refuse(absl::StrCat(what,
                               " rules apply to the whole cluster: put them at the top level of a "
                               "policy in the default namespace"));
  }

  // Stored policies are parsed leniently: the caller then skips the rule.
  absl::Status Refuse(absl::string_view why) const {
    return unknown_ == UnknownKeys::kIgnored ? absl::OkStatus() : Error(why);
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
  Place place_;
  Rules::Block* block_ = nullptr;
  std::vector<std::string> path_;
  std::string kind_;
  Resource resource_ = Resource::kAcl;
  Rules::ByName Rules::OfResource::* match_ = nullptr;
  std::optional<Access> policy_, intentions_;
};

absl::StatusOr<Rules> Parse(absl::string_view text, UnknownKeys unknown, Reader::Place place) {
  if (text.size() > kRulesBytesMax) {
    return absl::InvalidArgumentError(absl::StrCat("the rules have ", text.size(),
                                                   " bytes, more than ", kRulesBytesMax,
                                                   ": split the policy"));
  }
  const std::string source = AsHcl(text);
  KONSUL_ASSIGN_OR_RETURN(const json::object top, hcl::Parse(source));
  return Reader(source, unknown, place).Read(top);
}

}  // namespace

absl::StatusOr<Rules> ParseRules(absl::string_view text, UnknownKeys unknown) {
  return Parse(text, unknown, Reader::Place::kTop);
}

absl::StatusOr<Rules> ParseConfinedRules(absl::string_view text) {
  return Parse(text, UnknownKeys::kRefused, Reader::Place::kNamespace);
}

}  // namespace konsul::policy

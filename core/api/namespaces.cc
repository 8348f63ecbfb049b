#include "core/api/namespaces.h"

#include <algorithm>
#include <boost/json/value.hpp>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::api {
namespace {

// The objects in which Consul's clients put a Namespace member; "Node" and "Session" are
// operations of a transaction.
constexpr absl::string_view kParts[] = {"Service", "Check", "Checks", "KV", "Node", "Session"};

void Collect(const boost::json::value& value, std::set<std::string>& names) {
  if (const auto* list = value.if_array()) {
    for (const boost::json::value& each : *list) Collect(each, names);
  }
  if (!value.is_object()) return;
  for (const auto& member : value.get_object()) {
    const absl::string_view key(member.key().data(), member.key().size());
    const auto is = [&](absl::string_view name) { return absl::EqualsIgnoreCase(key, name); };
    const auto* text = member.value().if_string();
    if (is("Namespace") && text != nullptr && !text->empty()) {
      names.insert(absl::AsciiStrToLower({text->data(), text->size()}));
    } else if (absl::c_any_of(kParts, is)) {
      Collect(member.value(), names);
    }
  }
}

// The body of keys, events and schemas is the user's own data.
bool HasJsonBody(const Endpoint& endpoint) {
  return !absl::StartsWith(endpoint.path, "/v1/kv/") &&
         !absl::StartsWith(endpoint.path, "/v1/schema") &&
         !absl::StartsWith(endpoint.path, "/v1/event/");
}

// Saves parsing the body twice. An escape could spell the word, too.
bool MayNameOne(absl::string_view body) {
  constexpr absl::string_view kWord = "namespace";
  return absl::StrContains(body, "\\u") ||
         std::search(body.begin(), body.end(), kWord.begin(), kWord.end(), [](char a, char b) {
           return absl::ascii_tolower(static_cast<unsigned char>(a)) == b;
         }) != body.end();
}

std::string NamedInHead(const http::Request& request) {
  absl::string_view given = request.Query("ns").value_or("");
  if (given.empty()) given = request.headers.Get(kNamespaceHeader).value_or("");
  return absl::AsciiStrToLower(given);
}

// A client agent does not know which namespaces exist.
bool MayExist(const Node& root, const std::string& name) {
  if (!root.options.server) return ValidateNamespace(name).ok();
  return root.namespaces != nullptr && root.namespaces->Find(name) != nullptr;
}

}  // namespace

std::shared_ptr<Node> FindNamespace(Node& root, absl::string_view name) {
  if (name == kDefaultNamespace) return {std::shared_ptr<Node>(), &root};
  return root.namespaces != nullptr ? root.namespaces->Find(name) : nullptr;
}

absl::Status ValidateNamespace(absl::string_view name) {
  const auto allowed = [](unsigned char c) {
    return absl::ascii_islower(c) || absl::ascii_isdigit(c) || c == '-';
  };
  if (!name.empty() && name.size() <= kNamespaceNameMax && absl::c_all_of(name, allowed) &&
      name.front() != '-' && name.back() != '-') {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(absl::StrCat(
      "Invalid namespace name \"", absl::Utf8SafeCEscape(name.substr(0, 2 * kNamespaceNameMax)),
      "\": use 1 to ", kNamespaceNameMax, " letters, digits and inner hyphens"));
}

absl::Status NoSuchNamespace(absl::string_view name) {
  return absl::InvalidArgumentError(absl::StrCat("Namespace \"", name, "\" does not exist"));
}

std::string ExpectedNamespace(const Node& root, const http::Request& request) {
  std::string name = NamedInHead(request);
  if (!name.empty() && MayExist(root, name)) return name;
  if (name == kDefaultNamespace || root.access == nullptr) return std::string(kDefaultNamespace);
  return root.access->HomeOf(TokenOf(request));
}

absl::StatusOr<std::string> NamespaceOf(const Endpoint& endpoint, const http::Request& request) {
  std::string name = NamedInHead(request);
  // Their handlers read it: a peer's namespace, and that of the intentions for all namespaces.
  if (!name.empty() && endpoint.name == "meshVirtualAddress" &&
      !request.Query("peer").value_or("").empty())
    return "";
  if (name == kAllNamespaces && absl::StartsWith(endpoint.path, "/v1/config") &&
      (request.method == "PUT" || absl::EndsWith(request.path, "/service-intentions/*"))) {
    name.clear();
  }
  if (!request.body.empty() && HasJsonBody(endpoint) && MayNameOne(request.body)) {
    std::set<std::string> names;
    // The handler reports a malformed body.
    if (const auto body = record::ParseJson(request.body); body.ok()) Collect(*body, names);
    if (endpoint.name == "configWrite") names.erase(std::string(kAllNamespaces));
    for (const std::string& each : names) KONSUL_RETURN_IF_ERROR(ValidateNamespace(each));
    if (names.size() > 1) {
      return absl::InvalidArgumentError(absl::StrCat("The request names the namespaces \"",
                                                     *names.begin(), "\" and \"", *names.rbegin(),
                                                     "\": send one request for each namespace"));
    }
    if (!names.empty()) name = *names.begin();
  }
  if (!name.empty() && name != kAllNamespaces) KONSUL_RETURN_IF_ERROR(ValidateNamespace(name));
  return name;
}

}  // namespace konsul::api

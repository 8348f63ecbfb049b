#include "cmd/keys/transit.h"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdlib>
#include <memory>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/client/client_world.h"
#include "cmd/client/system_names.h"
#include "cmd/client/tls_network.h"
#include "cmd/flags/read_file.h"
#include "core/base/status.h"
#include "core/client/vault.h"
#include "core/env/named_network.h"
#include "core/record/json_view.h"
#include "net/egress/route.h"
#include "net/http/client.h"

namespace konsul::keys {
namespace {

constexpr Duration kVaultTimeout = std::chrono::seconds(10);
constexpr size_t kVaultBytesMax = 64 << 10;  // of a response or token

bool IsSegment(absl::string_view name) {
  return !name.empty() && name[0] != '.' && std::ranges::all_of(name, [](char c) {
    return absl::ascii_isalnum(c) || absl::StrContains("-_.", c);
  });
}

bool IsWord(absl::string_view text) { return std::ranges::all_of(text, absl::ascii_isgraph); }

std::vector<std::string> MountOf(const Vault& vault) {
  return absl::StrSplit(vault.mount.empty() ? "transit" : vault.mount, '/', absl::SkipEmpty());
}

absl::StatusOr<http::Response> Exchange(const env::Env& env, const Vault& vault,
                                        const client::VaultUrl& url, const http::Request& request) {
  client::SystemNames names;
  env::NamedNetwork named(env.clock, env.network, names);
  egress::Route route(named, egress::Proxies::Read(std::getenv), url.secure);
  const auto on = [&](env::Network& network) -> env::Env {
    return {env.clock, network, env.disk, env.random, env.secrets, env.scheduler, env.logger};
  };
  std::shared_ptr<env::Network> tls;
  if (url.secure) {
    KONSUL_ASSIGN_OR_RETURN(
        tls, client::MakeTlsNetwork(on(route), {.ca_file = vault.ca_file}, url.server.host));
  }
  http::Client connection(on(url.secure ? *tls : route), url.server,
                          {.limits = {.body_bytes_max = kVaultBytesMax}, .host = url.host});
  return connection.Do(route.Prepare(request, url.server, url.host), env.After(kVaultTimeout));
}

struct DataKey {
  std::string secret, ciphertext;
};

absl::StatusOr<DataKey> CallTransit(const env::Env* env, const Vault& vault,
                                    const std::string& operation, const boost::json::object& body) {
  client::VaultRequest call{
      .method = "POST",
      .target = absl::StrCat(absl::StrJoin(MountOf(vault), "/"), "/", operation),
      .body = serialize(body),
      .name_space = vault.space};
  if (!vault.token_file.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const auto text, flags::ReadFile(vault.token_file, kVaultBytesMax));
    call.token = std::string(absl::StripAsciiWhitespace(absl::StripPrefix(text, "\xEF\xBB\xBF")));
    if (call.token.empty() || !IsWord(call.token)) {
      return absl::InvalidArgumentError(vault.token_file +
                                        " must hold one Vault token, saved as UTF-8");
    }
  }
  absl::StatusOr<boost::json::value> json;
  const auto send = [&](const env::Env& on) {
    json = client::CallVault(vault.address, call, [&](const auto& url, const auto& request) {
      return Exchange(on, vault, url, request);
    });
  };
  env != nullptr ? send(*env) : std::make_unique<client::ClientWorld>()->Run(send);
  if (absl::IsCancelled(json.status())) return json.status();
  if (!json.ok()) return absl::UnavailableError(json.status().message());
  const record::JsonView data = record::JsonView(*json)["data"];
  DataKey key{.ciphertext = data["ciphertext"].Text()};
  if (!absl::Base64Unescape(data["plaintext"].Text(), &key.secret) ||
      key.secret.size() != crypt::kSecretBytes) {
    return absl::UnavailableError("Vault returned no 256-bit key for " + call.target);
  }
  return key;
}

}  // namespace

absl::Status CheckVault(const Vault& vault) {
  const auto wrong = [](const char* what, const std::string& value, const char* expected) {
    return absl::InvalidArgumentError(
        absl::StrCat("encryption: Vault's ", what, " is \"", value, "\", but must be ", expected));
  };
  if (vault == Vault()) return absl::OkStatus();
  const auto url = client::VaultUrl::Parse(absl::StripSuffix(vault.address, "/"));
  if (!url || !url->target.empty()) {
    return wrong("address", vault.address, "a URL such as https://vault.example:8200");
  }
  if (!vault.ca_file.empty() && !url->secure) {
    return wrong("address", vault.address, "an https URL if a CA file is set");
  }
  if (MountOf(vault).empty() || !std::ranges::all_of(MountOf(vault), IsSegment)) {
    return wrong("mount", vault.mount, "a path such as transit");
  }
  if (!vault.key_name.empty() && !IsSegment(vault.key_name)) {
    return wrong("key name", vault.key_name, "made of letters, digits, -, _ and .");
  }
  return IsWord(vault.space) ? absl::OkStatus()
                             : wrong("namespace", vault.space, "a path without spaces");
}

absl::StatusOr<WrappedKey> ParseWrappedKey(const std::string& id) {
  const std::vector<std::string> parts = absl::StrSplit(id, absl::ByAnyChar(": "));
  if (id.size() > crypt::kKeyIdBytesMax || parts.size() != 4 || !IsSegment(parts[1]) ||
      !IsSegment(parts[2]) || !IsWord(parts[3]) ||
      id != absl::StrCat("vault:", parts[1], ":", parts[2], " ", parts[3])) {
    return absl::DataLossError("the wrapped Vault key is malformed or longer than 1024 bytes");
  }
  return WrappedKey{parts[1], absl::StrCat("vault:", parts[2], ":", parts[3])};
}

absl::StatusOr<crypt::Key> GenerateDataKey(const env::Env* env, const Vault& vault) {
  // Unlike `encrypt`, this endpoint does not create a key whose name was misspelt.
  KONSUL_ASSIGN_OR_RETURN(
      const DataKey key,
      CallTransit(env, vault, "datakey/plaintext/" + vault.key_name, {{"bits", 256}}));
  std::string wrapped(absl::StripPrefix(key.ciphertext, "vault:"));
  std::ranges::replace(wrapped, ':', ' ');
  const std::string id = absl::StrCat("vault:", vault.key_name, ":", wrapped);
  KONSUL_RETURN_IF_ERROR(Annotate(ParseWrappedKey(id).status(), vault.address));
  return crypt::Key{id, key.secret};
}

absl::StatusOr<crypt::Key> UnwrapDataKey(const env::Env* env, const Vault& vault,
                                         const std::string& id) {
  KONSUL_ASSIGN_OR_RETURN(const WrappedKey wrapped, ParseWrappedKey(id));
  KONSUL_ASSIGN_OR_RETURN(const DataKey key, CallTransit(env, vault, "decrypt/" + wrapped.key_name,
                                                         {{"ciphertext", wrapped.ciphertext}}));
  return crypt::Key{id, key.secret};
}

}  // namespace konsul::keys

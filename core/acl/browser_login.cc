// Logins in a browser: /v1/acl/oidc/* and /v1/acl/login-methods (docs/reference/api/sso.md).
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/acl/endpoints.h"
#include "core/acl/grants.h"
#include "core/acl/login_state.h"
#include "core/acl/provider.h"
#include "core/acl/tenancy.h"
#include "core/api/execute.h"
#include "core/api/reply.h"
#include "core/record/codec_impl.h"
#include "core/record/json_reader.h"

namespace konsul::acl {
namespace {

namespace json = boost::json;
using api::Answer;
using api::Call;

constexpr state::Table kTable = state::Table::kAclLogins;
constexpr absl::string_view kLedgerKey = "l", kUsedPrefix = "u";
constexpr uint64_t kUsedMax = 100'000;
constexpr size_t kDroppedAtOnce = 64, kMetaBytesMax = 1024;

// A state is a tag, a random part, three numbers (expiry, serial, position of the redirect URI) and
// any metadata. Without metadata it has 75 characters; SAML allows a RelayState of 80.
constexpr size_t kTagBytes = 16, kRandomBytes = 16, kNumberBytes = 8;
constexpr size_t kNumbersAt = kTagBytes + kRandomBytes, kMetaAt = kNumbersAt + 3 * kNumberBytes;

std::string BigEndian(uint64_t number) {
  std::string out;
  for (int shift = 56; shift >= 0; shift -= 8) out.push_back(static_cast<char>(number >> shift));
  return out;
}

uint64_t NumberAt(absl::string_view bytes, size_t at) {
  uint64_t number = 0;
  for (const char c : bytes.substr(at, kNumberBytes))
    number = number << 8 | static_cast<uint8_t>(c);
  return number;
}

std::string UsedKey(const UseLoginState& use) {
  return absl::StrCat(kUsedPrefix, BigEndian(use.serial), use.state);
}

std::string SecretBytes(api::Node& node, size_t size) {
  std::string out;
  while (out.size() < size) out += BigEndian(node.env.secrets.Next());
  return out;
}

uint64_t WallSeconds(const api::Node& node) {
  return static_cast<uint64_t>(Duration(node.env.clock.WallNow().ns) / 1s);
}

absl::Status Sync(api::Node& node) {
  return node.consensus.ReadBarrier(server::Consistency::kDefault, node.ReadDeadline()).status();
}

bool UsesBrowser(const AuthMethod& method) {
  return method.type == "oidc" || method.type == "github" || method.type == "saml";
}

// What both requests of a login have.
struct Flow {
  AuthMethod method;
  std::vector<std::string> redirect_uris;
  std::string client_nonce;
  record::Texts meta;
  LoginLedger ledger;

  // HMAC-SHA256 of `text`, bound to this version of the method and to the client.
  absl::StatusOr<std::string> Derive(absl::string_view purpose, absl::string_view text) const {
    const std::string input =
        absl::StrCat(purpose, ":", Sha256Of(method.Key()), BigEndian(method.modify_index),
                     Sha256Of(method.config), Sha256Of(client_nonce), text);
    std::string out(32, '\0');
    if (HMAC(EVP_sha256(), ledger.key.data(), static_cast<int>(ledger.key.size()),
             reinterpret_cast<const unsigned char*>(input.data()), input.size(),
             reinterpret_cast<unsigned char*>(out.data()), nullptr) == nullptr) {
      return absl::InternalError("OpenSSL cannot compute an HMAC");
    }
    return out;
  }

  // `state` is decoded and authentic.
  absl::StatusOr<BrowserLogin> LoginOf(absl::string_view state) const {
    KONSUL_ASSIGN_OR_RETURN(const std::string nonce, Derive("nonce", state));
    KONSUL_ASSIGN_OR_RETURN(const std::string verifier, Derive("verifier", state));
    return BrowserLogin{redirect_uris.at(NumberAt(state, kNumbersAt + 2 * kNumberBytes)),
                        absl::WebSafeBase64Escape(state), absl::BytesToHexString(nonce),
                        absl::WebSafeBase64Escape(verifier)};
  }
};

absl::StatusOr<Flow> ReadFlow(Call& call, record::JsonReader& reader) {
  api::Node& node = call.node;
  Flow flow;
  std::string name;
  reader.Read("AuthMethod", name);
  reader.Read("ClientNonce", flow.client_nonce);
  reader.Read("Meta", flow.meta);
  KONSUL_RETURN_IF_ERROR(reader.status());
  // Anybody may send these requests.
  KONSUL_RETURN_IF_ERROR(node.env.scheduler.YieldInBackground());
  KONSUL_RETURN_IF_ERROR(Sync(node));
  KONSUL_ASSIGN_OR_RETURN(auto method,
                          FindIn<AuthMethod>(*node.store.Read(), call.caller.name_space, name));
  if (!method) return TokenNotFound();
  if (!UsesBrowser(*method)) {
    return absl::InvalidArgumentError(absl::StrCat("An auth method of type ", method->type,
                                                   " has no browser login: use /v1/acl/login"));
  }
  flow.method = *std::move(method);
  const json::value config = record::ParseJson(flow.method.config).value_or(json::object());
  record::JsonReader(config).Read("AllowedRedirectURIs", flow.redirect_uris);
  KONSUL_ASSIGN_OR_RETURN(flow.ledger, ReadLedger(*node.store.Read()));
  return flow;
}

Answer AuthUrl(Call& call) {
  api::Node& node = call.node;
  KONSUL_ASSIGN_OR_RETURN(const json::value body, ReadBody(call));
  std::string redirect_uri;
  record::JsonReader reader(body);
  reader.Read("RedirectURI", redirect_uri);
  KONSUL_ASSIGN_OR_RETURN(Flow flow, ReadFlow(call, reader));
  const auto allowed = absl::c_find(flow.redirect_uris, redirect_uri);
  if (allowed == flow.redirect_uris.end()) {
    return absl::InvalidArgumentError(
        absl::StrCat("RedirectURI \"", absl::CEscape(redirect_uri.substr(0, 256)),
                     "\" is not among the auth method's AllowedRedirectURIs"));
  }
  const std::string meta = flow.meta.empty() ? "" : json::serialize(json::value_from(flow.meta));
  if (meta.size() > kMetaBytesMax)
    return absl::InvalidArgumentError(absl::StrCat("Meta has more than ", kMetaBytesMax, " bytes"));
  if (flow.ledger.key.empty()) {
    KONSUL_RETURN_IF_ERROR(
        api::ExecuteAsServer(node, UseLoginState{.key = SecretBytes(node, 32)}).status());
    KONSUL_RETURN_IF_ERROR(Sync(node));
    KONSUL_ASSIGN_OR_RETURN(flow.ledger, ReadLedger(*node.store.Read()));
    if (flow.ledger.key.empty()) return absl::UnavailableError("the login key does not exist yet");
  }
  const std::string content =
      absl::StrCat(SecretBytes(node, kRandomBytes),
                   BigEndian(WallSeconds(node) + static_cast<uint64_t>(kLoginLifetime / 1s)),
                   BigEndian(flow.ledger.used),
                   BigEndian(static_cast<uint64_t>(allowed - flow.redirect_uris.begin())), meta);
  KONSUL_ASSIGN_OR_RETURN(const std::string tag, flow.Derive("tag", content));
  KONSUL_ASSIGN_OR_RETURN(const BrowserLogin login,
                          flow.LoginOf(tag.substr(0, kTagBytes) + content));
  KONSUL_ASSIGN_OR_RETURN(const auto provider,
                          MakeProvider(flow.method, call.node.long_reads.BackgroundPace()));
  KONSUL_ASSIGN_OR_RETURN(const std::string url, provider->AuthUrl(node, login));
  // Clients open it, and it may come from the provider's metadata.
  if (!url.starts_with("https://") && !url.starts_with("http://"))
    return absl::UnavailableError("the identity provider's login URL is not an HTTP URL");
  return http::Response::Json(200, json::serialize(json::object{{"AuthURL", url}}));
}

Answer Complete(Call& call, Flow& flow, const std::string& encoded, const std::string& code) {
  api::Node& node = call.node;
  const absl::Status invalid = LoginDenied(
      "the login state is not valid for this auth method and ClientNonce, or the method has "
      "changed; log in again");
  const absl::Status used = LoginDenied("the login state has been used; log in again");
  std::string state;
  if (flow.ledger.key.empty() || !absl::WebSafeBase64Unescape(encoded, &state) ||
      state.size() < kMetaAt)
    return invalid;
  KONSUL_ASSIGN_OR_RETURN(const std::string tag, flow.Derive("tag", state.substr(kTagBytes)));
  if (CRYPTO_memcmp(tag.data(), state.data(), kTagBytes) != 0) return invalid;
  const UseLoginState use{.state = state.substr(kTagBytes, kRandomBytes),
                          .serial = NumberAt(state, kNumbersAt + kNumberBytes),
                          .seconds = WallSeconds(node)};
  if (use.seconds > NumberAt(state, kNumbersAt))
    return LoginDenied("the login state has expired; log in again");
  // A provider that sees a code twice may end the user's session.
  if (IsUsed(*node.store.Read(), flow.ledger, use)) return used;
  if (code.empty()) return absl::InvalidArgumentError("Missing Code");

  KONSUL_ASSIGN_OR_RETURN(const BrowserLogin login, flow.LoginOf(state));
  KONSUL_ASSIGN_OR_RETURN(const auto provider,
                          MakeProvider(flow.method, call.node.long_reads.BackgroundPace()));
  KONSUL_ASSIGN_OR_RETURN(const Verified verified, provider->Callback(node, login, code));
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(node, use));
  if (!outcome.success) return used;
  if (const auto meta = record::ParseJson(state.substr(kMetaAt)); meta.ok() && meta->is_object()) {
    for (const auto& [key, value] : meta->get_object())
      flow.meta[std::string(key)] = TextAt(value, "");
  }
  return IssueToken(call, flow.method, verified, flow.meta);
}

Answer Callback(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const json::value body, ReadBody(call));
  std::string state, code;
  record::JsonReader reader(body);
  reader.Read("State", state);
  reader.Read("Code", code);
  KONSUL_ASSIGN_OR_RETURN(Flow flow, ReadFlow(call, reader));
  return CountLogin(call.node, flow.method, Complete(call, flow, state, code));
}

Answer ListMethods(Call& call) {
  const std::string name_space = StoredNamespace(call.caller.name_space);
  json::array list;
  // From this server's tables, so that the login page also loads without a leader.
  const api::FrozenTables tables(call.node.long_reads, call.node.store);
  KONSUL_RETURN_IF_ERROR(
      state::ScanRows<AuthMethod>(tables, MethodKey(name_space, ""), [&](const AuthMethod& each) {
        if (each.name_space == name_space && (UsesBrowser(each) || each.type == "ldap")) {
          list.push_back(json::object{
              {"Name", each.name}, {"DisplayName", each.display_name}, {"Type", each.type}});
        }
        return true;
      }));
  KONSUL_RETURN_IF_ERROR(tables.status());
  return http::Response::Json(200, json::serialize(list));
}

// Drops the rows of expired states. Raising the floor keeps them unusable whatever the clocks say.
absl::Status DropOld(state::Effects& effects, uint64_t now, LoginLedger& ledger) {
  constexpr auto kAgeMax = static_cast<uint64_t>(2 * kLoginLifetime / 1s);
  std::vector<std::string> keys;
  effects.read().ScanPrefix(kTable, kUsedPrefix, [&](absl::string_view key, absl::string_view row) {
    const uint64_t then = NumberAt(row, 0);
    const bool old = std::max(now, then) - std::min(now, then) > kAgeMax;
    if (!old && ledger.kept - keys.size() < kUsedMax) return false;
    keys.emplace_back(key);
    return keys.size() < kDroppedAtOnce;
  });
  for (const std::string& key : keys) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(kTable, key));
    ledger.floor = std::max(ledger.floor, NumberAt(key, kUsedPrefix.size()) + 1);
    --ledger.kept;
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<LoginLedger> ReadLedger(const state::ReadTxn& txn) {
  const auto row = txn.Get(kTable, kLedgerKey);
  if (!row) return LoginLedger();
  return record::Decode<LoginLedger>(*row);
}

bool IsUsed(const state::ReadTxn& txn, const LoginLedger& ledger, const UseLoginState& use) {
  return use.serial < ledger.floor || txn.Get(kTable, UsedKey(use)).has_value();
}

state::OutcomeOr Apply(state::Effects& effects, const UseLoginState& use) {
  KONSUL_ASSIGN_OR_RETURN(LoginLedger ledger, ReadLedger(effects.read()));
  if (ledger.key.empty()) ledger.key = use.key;
  if (!use.state.empty()) {
    if (IsUsed(effects.read(), ledger, use)) return state::Outcome::No();
    KONSUL_RETURN_IF_ERROR(DropOld(effects, use.seconds, ledger));
    KONSUL_RETURN_IF_ERROR(effects.Put(kTable, UsedKey(use), BigEndian(use.seconds)));
    ++ledger.used;
    ++ledger.kept;
  }
  KONSUL_RETURN_IF_ERROR(effects.Put(kTable, kLedgerKey, record::Encode(ledger)));
  return state::Outcome::Done();
}

api::Endpoints BrowserLoginEndpoints() {
  return {
      {"GET", "/v1/acl/login-methods", "aclLoginMethods",
       "List the auth methods that people can sign in with.", api::kAnyone,
       &IfEnabled<ListMethods>},
      {"POST", "/v1/acl/oidc/auth-url", "aclOidcAuthUrl",
       "Start a browser login, and get the identity provider's URL.", api::kAnyone,
       &IfEnabled<AuthUrl>},
      {"POST", "/v1/acl/oidc/callback", "aclOidcCallback",
       "Exchange the identity provider's response for an ACL token.", api::kAnyone,
       &IfEnabled<Callback>},
  };
}

}  // namespace konsul::acl

template struct konsul::record::Codec<konsul::acl::LoginLedger>;
template struct konsul::record::UnionCodec<konsul::acl::UseLoginState>;

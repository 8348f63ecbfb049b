#include "core/peering/peering.h"

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "core/api/execute.h"
#include "core/api/namespaces.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/peering/imports.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::peering {

absl::Status ValidateName(absl::string_view name) {
  if (api::ValidateNamespace(name).ok()) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "\"", absl::CEscape(name.substr(0, 128)),
      "\" is not a valid peer name: use 1 to 63 lowercase letters, digits and inner hyphens"));
}

absl::Status ValidateAddresses(const std::vector<std::string>& addresses) {
  if (addresses.size() > kAddressesMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("more than ", kAddressesMax, " server addresses"));
  }
  for (const std::string& each : addresses) {
    if (each.size() > 260) return absl::InvalidArgumentError("a server address is too long");
    KONSUL_RETURN_IF_ERROR(env::Endpoint::Parse(each).status());
  }
  return absl::OkStatus();
}

absl::Status Peering::Validate() const {
  KONSUL_RETURN_IF_ERROR(ValidateName(name));
  if (name == "token" || name == "establish") {
    return absl::InvalidArgumentError(
        absl::StrCat("The peer name \"", name, "\" is a path of the API: choose another"));
  }
  KONSUL_RETURN_IF_ERROR(CheckUuid(id));
  KONSUL_RETURN_IF_ERROR(ValidateAddresses(addresses));
  const absl::Status valid = catalog::ValidateMeta(meta);
  return valid.ok() ? valid : absl::InvalidArgumentError(absl::StrCat("Meta: ", valid.message()));
}

std::string TooManyPeerings() {
  return absl::StrCat("The limit of ", kPeeringsMax, " peerings is reached; delete one first");
}

bool Peering::HasValidToken(const state::ReadTxn& txn, WallTime now) const {
  if (token_secret.empty()) return false;
  if (state::LevelOf(txn) < state::kLevelShares) return true;
  const bool has_expired = token_expires != 0 && std::cmp_greater_equal(now.ns, token_expires);
  return !has_expired &&
         token_restored == txn.Get(state::Table::kMeta, state::kMetaRestored).value_or("");
}

state::OutcomeOr Apply(state::Effects& effects, const Change& change) {
  const Peering& row = change.row;
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Peering>(effects.read(), change.key));
  if ((before ? before->modify_index : 0) != row.modify_index) return state::Outcome::No();
  const bool removes = row.id.empty();
  if (const absl::Status valid = row.Validate(); !removes && !valid.ok()) {
    return state::Outcome::Refused(std::string(valid.message()));
  }
  size_t live = 0;
  std::set<std::pair<uint64_t, std::string>> deleted;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Peering>(effects.read(), "", [&](const Peering& each) {
    if (each.state == kDeleted) {
      deleted.emplace(each.modify_index, each.Key());
    } else {
      ++live;
    }
    return true;
  }));
  if (!before && live >= kPeeringsMax) return state::Outcome::Refused(TooManyPeerings());
  if (before && !before->ended() && (removes || row.ended())) {
    KONSUL_RETURN_IF_ERROR(effects.DeletePrefix(kImports, PrefixOf(before->name)));
  }
  if (before && (removes || row.Key() != change.key)) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(Peering::kTable, change.key));
    if (!removes && deleted.size() >= kPeeringsMax)
      KONSUL_RETURN_IF_ERROR(effects.Delete(Peering::kTable, deleted.begin()->second));
  }
  if (!removes) KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, row, before));
  return state::Outcome::Done();
}

std::string Token::Text() const {
  record::JsonWriter json(false);
  record::WriteJson(*this, json);
  return absl::Base64Escape(json.Take());
}

absl::StatusOr<Token> Token::Parse(absl::string_view text) {
  std::string plain;
  Token token;
  if (!absl::Base64Unescape(absl::StripAsciiWhitespace(text), &plain) ||
      !record::ReadJson(record::ParseJson(plain).value_or(0), record::Others::kAllowed, token)
           .ok() ||
      !CheckUuid(token.peer_id).ok() || token.secret.size() != kSecretSize ||
      token.addresses.empty()) {
    return absl::InvalidArgumentError(
        "PeeringToken is not a token of a Konsul cluster: pass the whole output of `konsulctl "
        "peering generate-token`");
  }
  return token;
}

std::string NewSecret(env::Secrets& secrets) {
  std::string secret;
  while (secret.size() < kSecretSize)
    absl::StrAppend(&secret, absl::Hex(secrets.Next(), absl::kZeroPad16));
  return secret;
}

absl::Status CatchUp(api::Node& node) {
  return node.consensus.ReadBarrier(server::Consistency::kConsistent, node.ReadDeadline()).status();
}

absl::Status Edit(api::Node& node, const std::string& key,
                  absl::FunctionRef<absl::Status(Peering&)> edit) {
  for (const Instant deadline = node.WriteDeadline(); node.env.clock.Now() < deadline;) {
    KONSUL_RETURN_IF_ERROR(CatchUp(node));
    KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Peering>(*node.store.Read(), key));
    Change change{key, before.value_or(Peering())};
    KONSUL_RETURN_IF_ERROR(edit(change.row));
    if (change.row == before.value_or(Peering())) return absl::OkStatus();
    if (!change.row.id.empty()) KONSUL_RETURN_IF_ERROR(change.row.Validate());
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(node, change));
    if (outcome.success) return absl::OkStatus();
  }
  return absl::UnavailableError("The peering keeps changing; try again");
}

absl::StatusOr<std::vector<std::string>> ServerAddresses(api::Node& node) {
  KONSUL_ASSIGN_OR_RETURN(const auto members, node.cluster.Members(true, node.ReadDeadline()));
  std::vector<std::string> addresses;
  for (const server::Peer& each : members.peers) addresses.push_back(each.member.address);
  return addresses;
}

}  // namespace konsul::peering

namespace konsul::record {

template struct Codec<peering::Peering>;
template struct UnionCodec<peering::Change>;
template void WriteJson(const peering::Peering&, JsonWriter&);

}  // namespace konsul::record

// The relationship with another cluster, and the command that changes it
// (docs/internals/peering.md). Functions that read tables suspend as those do; a damaged row is
// DataLoss.
#ifndef KONSUL_CORE_PEERING_PEERING_H_
#define KONSUL_CORE_PEERING_PEERING_H_

#include <optional>
#include <string>
#include <vector>

#include "core/api/node.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"

namespace konsul::peering {

inline constexpr size_t kPeeringsMax = 64;  // and as many deleted ones
inline constexpr size_t kAddressesMax = 64;

inline constexpr char kPending[] = "PENDING", kEstablishing[] = "ESTABLISHING",
                      kActive[] = "ACTIVE", kFailing[] = "FAILING", kTerminated[] = "TERMINATED";
// Never shown. The row keeps its secret until the peer has been told.
inline constexpr char kDeleted[] = "DELETED";

struct Peering {
  std::string id, name, state;
  record::Texts meta = {};
  // Only in the dialer.
  std::string peer_id = {};
  std::vector<std::string> addresses = {};
  bool manual = false;  // `addresses` are external ones; otherwise they follow the peer's servers

  std::string token_secret = {};  // of the unused token
  std::string secret = {};        // empty until a token is redeemed
  uint64_t session = 0;           // the only one that may import; 0: none
  std::string error = {};
  // The peer's claim, and the index since which it stands. Unlike imports, it outlasts a restore.
  std::string trust_domain = {};
  uint64_t claimed = 0;
  uint64_t create_index = 0, modify_index = 0;
  // Of the unused token, from state::kLevelShares: its expiry in nanoseconds since the Unix epoch,
  // and state::kMetaRestored when it was generated. A restore could make a used token unused again.
  uint64_t token_expires = 0;
  std::string token_restored = {};

  // Whether there is an unused token that can still be redeemed.
  bool HasValidToken(const state::ReadTxn& txn, WallTime now) const;
  bool dials() const { return !peer_id.empty(); }
  bool ended() const { return state == kTerminated || state == kDeleted; }

  static constexpr state::Table kTable{72};
  static constexpr absl::string_view kNoun = "peering";
  static constexpr uint64_t kLevel = state::kLevelZones;
  std::string Key() const { return state == kDeleted ? "~" + id : name; }
  // InvalidArgument names the member.
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    using record::Hidden;
    return record::List(
        Field("ID", &Peering::id, 0), Field("Name", &Peering::name, 1),
        Field("State", &Peering::state, 2),
        Field("Meta", &Peering::meta, 3).WhenEmpty(record::Empty::kLeftOut),
        Field("PeerID", &Peering::peer_id, 4).WhenEmpty(record::Empty::kLeftOut),
        Field("PeerServerAddresses", &Peering::addresses, 5).WhenEmpty(record::Empty::kLeftOut),
        Hidden(&Peering::manual, 6), Hidden(&Peering::token_secret, 7), Hidden(&Peering::secret, 8),
        Hidden(&Peering::session, 9),
        Field("Error", &Peering::error, 10).WhenEmpty(record::Empty::kLeftOut),
        Hidden(&Peering::trust_domain, 13), Hidden(&Peering::claimed, 14),
        Hidden(&Peering::token_expires, 15), Hidden(&Peering::token_restored, 16),
        Field("CreateIndex", &Peering::create_index, 11).Label("indexes"),
        Field("ModifyIndex", &Peering::modify_index, 12).Label("indexes"));
  }
  friend bool operator==(const Peering&, const Peering&) = default;
};

// Replaces the row at `key` if it has the ModifyIndex of `row`; without an ID, removes it. A
// peering that ends loses its imports.
struct Change {
  std::string key;
  Peering row;

  static constexpr uint8_t kCommand = 63;
  static constexpr uint64_t kLevel = Peering::kLevel;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&Change::key, 0), record::Embedded("", &Change::row, 1));
  }
  friend bool operator==(const Change&, const Change&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const Change& change);

// A peering token is this as JSON in base64.
struct Token {
  std::vector<std::string> addresses, manual_addresses;
  std::string peer_id, secret, cluster;

  std::string Text() const;
  // InvalidArgument never quotes the secret.
  static absl::StatusOr<Token> Parse(absl::string_view text);
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("ServerAddresses", &Token::addresses, 0),
                        Field("ManualServerAddresses", &Token::manual_addresses, 1),
                        Field("PeerID", &Token::peer_id, 2),
                        Field("EstablishmentSecret", &Token::secret, 3),
                        Field("ClusterID", &Token::cluster, 4));
  }
};

std::string TooManyPeerings();  // the message

// Both InvalidArgument.
absl::Status ValidateName(absl::string_view name);
absl::Status ValidateAddresses(const std::vector<std::string>& addresses);

inline constexpr size_t kSecretSize = 64;  // hexadecimal digits
std::string NewSecret(env::Secrets& secrets);

// Suspends until this server has every committed change. Errors as server::Consensus.
absl::Status CatchUp(api::Node& node);
// Commits what `edit` makes of the latest row at `key`, which has no ID if it is missing. `edit`
// may run several times. Suspends. Errors: those of `edit`, Validate and api::ExecuteAsServer.
absl::Status Edit(api::Node& node, const std::string& key,
                  absl::FunctionRef<absl::Status(Peering&)> edit);
// The server ports of this cluster. Errors as server::Operator.
absl::StatusOr<std::vector<std::string>> ServerAddresses(api::Node& node);

}  // namespace konsul::peering

#endif  // KONSUL_CORE_PEERING_PEERING_H_

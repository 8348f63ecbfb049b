// Where a write has to go, and whether this datacenter may acknowledge it.
#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/acl/commands.h"
#include "core/api/caller.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/federation/fence.h"
#include "core/federation/roles.h"
#include "core/federation/runtime.h"
#include "core/record/json_reader.h"
#include "core/state/rows.h"

namespace konsul::federation {
namespace {

constexpr Duration kLeasePatience = 2s, kPoll = 10ms;
constexpr absl::string_view kOwnedPaths[] = {"/v1/namespace", "/v1/config",
                                             "/v1/connect/intentions"};

}  // namespace

bool Runtime::OwnsAcls() const {
  const std::string& configured = node_.options.acl.primary_datacenter;
  const Role acl = settings().acl;
  return acl.epoch > 0 ? acl.IsLedBy(node_.options.datacenter)
                       : configured.empty() || configured == node_.options.datacenter;
}

std::string Runtime::PortableToken(const std::string& secret) const {
  const auto token = acl::FindByIndex<acl::Token>(*node_.store.Read(), acl::SecretKey(secret));
  return token.ok() && *token && (*token)->local ? "" : secret;
}

std::string Runtime::OwnerOf(const http::Request& request) const {
  absl::string_view path = request.path;
  if (request.method == "GET") return "";
  // With or without ACLs.
  const bool owned = absl::c_any_of(kOwnedPaths, [path](absl::string_view each) {
    return absl::StartsWith(path, each) && (path.size() == each.size() || path[each.size()] == '/');
  });
  if (!(owned || (absl::ConsumePrefix(&path, "/v1/acl/") && node_.access != nullptr)) || OwnsAcls())
    return "";
  absl::ConsumePrefix(&path, "import/");
  const absl::string_view kind = path.substr(0, path.find('/'));
  bool global =
      owned || kind == "policy" || kind == "role" || kind == "assignment" || kind == "bootstrap";
  if (kind == "token" || kind == "logout") {
    const std::unique_ptr<state::ReadTxn> txn = node_.store.Read();
    const std::string id = absl::AsciiStrToLower(
        absl::StripSuffix(path.substr(std::min(path.size(), kind.size() + 1)), "/clone"));
    const auto stored =
        kind == "token" ? state::FindRow<acl::Token>(*txn, id)
                        : acl::FindByIndex<acl::Token>(*txn, acl::SecretKey(api::TokenOf(request)));
    bool local = stored.ok() && *stored && (*stored)->local;
    if (kind == "token" && id.empty()) {
      if (const auto body = record::ParseJson(request.body); body.ok())
        record::JsonReader(*body).Read("Local", local);
    }
    global = !local;
  }
  const Role acl = settings().acl;
  const std::string& primary = acl.epoch > 0 ? acl.primary : node_.options.acl.primary_datacenter;
  return global && primary != node_.options.datacenter ? primary : "";
}

bool Runtime::IsHeld() const {
  const Inflow inflow{std::string(kAclStream), settings().acl.primary};
  return CursorOf(*node_.store.Read(), inflow).value_or(Cursor()).held;
}

bool Runtime::HasLease(const Role& dr) const {
  if (dr.witness.empty() || mutation::On(Mutation::kLeaseIgnored)) return true;
  return absl::c_any_of(std::array{&dr.standby, &dr.witness}, [&](const std::string* name) {
    const Peer* peer = PeerOf(*name);
    return peer != nullptr && peer->dr.pair == dr.pair && peer->dr.epoch == dr.epoch &&
           peer->dr.IsLedBy(node_.options.datacenter) &&
           node_.env.clock.Now() < peer->leased + kLease;
  });
}

absl::StatusOr<std::string> Runtime::UnderLease(std::string command, Execute execute) {
  // After a crash the tables are rebuilt from the log, and may not show the DR role yet.
  if (!current_ && node_.datacenters != nullptr) {
    KONSUL_RETURN_IF_ERROR(
        node_.consensus.ReadBarrier(server::Consistency::kDefault, node_.WriteDeadline()).status());
    current_ = true;
  }
  if (!IsConfigured()) return execute(std::move(command));
  const Settings now = settings();
  const bool waits_for_peers = mutation::On(Mutation::kWriteWaitsForPeers);
  if (!waits_for_peers && (now.dr.witness.empty() || !now.dr.Pairs(now.self)))
    return execute(std::move(command));
  KONSUL_ASSIGN_OR_RETURN(const state::WrittenRows writes, WritesOf(*node_.store.Read(), command));
  if (absl::c_none_of(writes, [&](const state::WrittenRow& each) {
        return !waits_for_peers ? !StreamOfRow(now, each.table, each.key).empty() : true;
      }))
    return execute(std::move(command));
  if (waits_for_peers) {
    for (const std::string& name : node_.datacenters->Others()) Exchange(name, {}).IgnoreError();
  }
  // This server may lag behind a promotion, so the state machine's refusal is not enough.
  if (const std::string refusal = RefusalOf(now, writes); !refusal.empty())
    return absl::FailedPreconditionError(refusal);
  if (!now.dr.IsLedBy(now.self)) return execute(std::move(command));
  // A server that has just started, or learned of its promotion, asks for its first lease.
  for (const Instant end = node_.env.After(kLeasePatience); !HasLease(now.dr);) {
    const auto reaches = [&](const std::string& name) {
      return PeerOf(name) == nullptr || PeerOf(name)->status.ok();
    };
    if (node_.env.clock.Now() >= end || !(reaches(now.dr.standby) || reaches(now.dr.witness))) {
      return absl::UnavailableError(
          absl::StrCat("The DR primary has no lease: it reaches neither its standby ",
                       now.dr.standby, " nor its witness ", now.dr.witness));
    }
    KONSUL_RETURN_IF_ERROR(node_.env.Sleep(kPoll));
  }
  KONSUL_ASSIGN_OR_RETURN(std::string result, execute(std::move(command)));
  if (HasLease(now.dr)) return result;
  return absl::UnavailableError(
      "The DR primary lost its lease during the write, which may or may not survive");
}

absl::Status Runtime::CheckRestore() const {
  const Settings now = settings();
  const bool unleased = now.dr.IsLedBy(now.self) && !HasLease(now.dr);
  if (!unleased && !(now.dr.Pairs(now.self) && now.dr.pending)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "The DR primary is changing or has no lease, so a restore could be lost: see `konsulctl dr "
      "status`");
}

}  // namespace konsul::federation

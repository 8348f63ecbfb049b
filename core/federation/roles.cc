#include "core/federation/roles.h"

#include "absl/strings/str_cat.h"
#include "core/api/execute.h"
#include "core/base/status.h"
#include "core/federation/commands.h"
#include "core/federation/streams.h"

namespace konsul::federation {
namespace {

constexpr int kAttempts = 10;

void Take(const Role& theirs, Role& ours) {
  const uint64_t since = ours.since;
  ours = theirs;
  ours.since = since;
}

// If the DR primary was also the ACL primary, both move together.
void MoveAclsWithDr(const state::ReadTxn& txn, const Settings& before, Settings& after) {
  const Role& dr = after.dr;
  Role& acl = after.acl;
  if (acl.epoch == 0 || before.dr.epoch == 0 || !dr.Supersedes(before.dr)) return;
  if (before.dr.IsLedBy(after.self) && dr.pending && !dr.forced && acl.IsLedBy(after.self))
    Take(acl.HandedTo(dr.primary), acl);
  if (!dr.IsLedBy(after.self) || !dr.forced || !HasCopy(txn, before, kAclStream)) return;
  if (acl.primary == dr.previous) Take(acl.HandedTo(after.self), acl);
  if (acl.primary == after.self && acl.pending) acl.pending = false, acl.forced = true;
}

}  // namespace

absl::StatusOr<Settings> Update(api::Node& node,
                                absl::FunctionRef<absl::Status(Settings&)> change) {
  const auto read = [&]() -> absl::StatusOr<Settings> {
    KONSUL_RETURN_IF_ERROR(
        node.consensus.ReadBarrier(server::Consistency::kConsistent, node.ReadDeadline()).status());
    KONSUL_ASSIGN_OR_RETURN(Settings settings, SettingsOf(*node.store.Read()));
    settings.self = node.options.datacenter;
    return settings;
  };
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    KONSUL_ASSIGN_OR_RETURN(const Settings before, read());
    Settings after = before;
    KONSUL_RETURN_IF_ERROR(change(after));
    if (after == before) return after;
    MoveAclsWithDr(*node.store.Read(), before, after);
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                            api::ExecuteAsServer(node, Configure{after}));
    if (!outcome.success) continue;
    for (const auto& [name, role] : {std::pair("ACL", &Settings::acl), {"DR", &Settings::dr}}) {
      const Role& now = after.*role;
      if (now == before.*role || now.epoch == 0) continue;
      node.env.logger.Info(
          "replication",
          absl::StrCat("the ", name, " primary is ", now.pending ? "moving to " : "", now.primary),
          {{"epoch", now.epoch}, {"forced", now.forced}});
    }
    return read();
  }
  return absl::UnavailableError("the replication settings keep changing: try again");
}

bool HasCopy(const state::ReadTxn& txn, const Settings& settings, absl::string_view stream) {
  const Role* role = RoleOf(settings, stream);
  if (role == nullptr) return false;
  // A former primary has the data even if it has not replicated since.
  return role->since > 0 || role->previous == settings.self ||
         !CursorOf(txn, {std::string(stream)}).value_or(Cursor()).verified.empty();
}

bool HasEntriesOfPrimary(const state::ReadTxn& txn) {
  const Role acl = SettingsOf(txn).value_or(Settings()).acl;
  const Cursor cursor = CursorOf(txn, {std::string(kAclStream), acl.primary}).value_or(Cursor());
  return cursor.complete && cursor.mesh && !cursor.held;
}

void Adopt(const Contact& theirs, const std::string& configured, Settings& settings) {
  // As in Consul, a datacenter without primary_datacenter is its own primary; it takes part once
  // another one follows it.
  const bool named = theirs.acl.primary == settings.self && theirs.acl.epoch == 1 &&
                     (configured.empty() || configured == settings.self);
  const bool takes_part =
      settings.acl.epoch > 0 || named || (!configured.empty() && theirs.acl.epoch > 1);
  if (takes_part && theirs.acl.Supersedes(settings.acl)) Take(theirs.acl, settings.acl);
  const Role& dr = settings.dr;
  const bool same_pair = dr.HasMembersOf(theirs.dr) && dr.pair == theirs.dr.pair;
  if (same_pair && theirs.dr.Supersedes(dr)) Take(theirs.dr, settings.dr);
}

std::string SplitBrainOf(absl::string_view what, const std::string& self, const Role& ours,
                         const std::string& peer, const Role& theirs) {
  if (ours.pair != theirs.pair)
    return absl::StrCat(self, " and ", peer,
                        " have different setups of their DR pair; run `dr setup` again");
  if (ours.epoch == 0 || ours.epoch != theirs.epoch || ours.primary == theirs.primary) return "";
  return absl::StrCat("two ", what, " primaries at epoch ", ours.epoch, ": ", self, " follows ",
                      ours.primary, " and ", peer, " follows ", theirs.primary,
                      "; run `promote -force` in the one to keep");
}

}  // namespace konsul::federation

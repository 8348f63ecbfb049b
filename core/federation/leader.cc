// The leader's replication work. It restarts with each term and each change of the settings.
#include "core/acl/records.h"
#include "core/api/execute.h"
#include "core/api/long_reads.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/federation/commands.h"
#include "core/federation/journal.h"
#include "core/federation/roles.h"
#include "core/federation/runtime.h"
#include "core/federation/transfer.h"
#include "core/state/rows.h"

namespace konsul::federation {
namespace {

constexpr Duration kInterval = 250ms;
constexpr uint64_t kPrunedAtOnce = 4096;

// Ends the pending phase of the role of `stream`, if it is still at `epoch`.
absl::Status TakeOver(api::Node& node, absl::string_view stream, uint64_t epoch, bool forced) {
  return Update(node,
                [&](Settings& settings) {
                  Role& role = stream == kAclStream ? settings.acl : settings.dr;
                  if (role.pending && role.epoch == epoch && role.primary == settings.self)
                    role.pending = false, role.forced = forced;
                  return absl::OkStatus();
                })
      .status();
}

}  // namespace

void Runtime::Lead(const Settings& settings) {
  fiber::Group pullers(node_.env.scheduler);
  for (const Inflow& inflow : InflowsOf(settings)) {
    pullers.Spawn("replication-pull", [this, &settings, inflow] {
      const auto drained = [&](const Role& theirs) {
        if (theirs.primary == settings.self)
          TakeOver(node_, inflow.stream, theirs.epoch, false).IgnoreError();
      };
      const Role* role = RoleOf(settings, inflow.stream);
      if (role != nullptr && role->pending && !role->forced &&
          mutation::On(Mutation::kHandoverUndrained))
        drained(*role);
      PullForever(node_, options_, settings, inflow, drained);
    });
  }
  Instant fenced = Instant::Never();
  absl::Status logged;
  do {
    absl::Status status = FollowConfiguration(settings);
    status.Update(FailOver(settings, fenced));
    status.Update(PublishRoots(settings));
    for (const absl::string_view stream : {kAclStream, kDrStream})
      status.Update(PruneJournal(settings, std::string(stream)));
    for (const Rule& rule : settings.rules) status.Update(PruneJournal(settings, StreamOf(rule)));
    if (!status.ok() && !absl::IsCancelled(status) && status != logged)
      node_.env.logger.Warn("replication", status.message());
    logged = status;
  } while (node_.env.Sleep(kInterval).ok());
}

// primary_datacenter counts until a command has moved the primary.
absl::Status Runtime::FollowConfiguration(const Settings& settings) {
  const std::string& self = node_.options.datacenter;
  const std::string& configured = node_.options.acl.primary_datacenter;
  const auto follow = [&](Settings& next) {
    if (next.acl.epoch > 1 || (next.invited && configured.empty()) ||
        (next.acl.epoch == 0 ? self : next.acl.primary) == (configured.empty() ? self : configured))
      return absl::OkStatus();
    next.acl = configured.empty() ? Role() : Role{.epoch = 1, .primary = configured};
    return absl::OkStatus();
  };
  Settings next = settings;
  follow(next).IgnoreError();
  return next == settings ? absl::OkStatus() : Update(node_, follow).status();
}

// `fenced`: since when the standby and the witness are known to grant no more leases.
absl::Status Runtime::FailOver(const Settings& settings, Instant& fenced) {
  const Instant now = node_.env.clock.Now();
  const std::string& self = settings.self;
  const Role &acl = settings.acl, &dr = settings.dr;
  const auto is_lost = [&](const std::string& datacenter) {
    const Peer* peer = PeerOf(datacenter);
    return dr.automatic && dr.Pairs(datacenter) && peer != nullptr &&
           now - peer->since >= dr.failover_after;
  };
  // The old primary may have failed after it had handed over only the DR role.
  if (acl.pending && acl.primary == self &&
      (acl.forced || (dr.IsLedBy(self) && is_lost(acl.previous) &&
                      HasCopy(*node_.store.Read(), settings, kAclStream)))) {
    return TakeOver(node_, kAclStream, acl.epoch, true);
  }
  const bool promoting = dr.pending && dr.primary == self;
  if (promoting && dr.forced) {
    const Peer* witness = PeerOf(dr.witness);
    if (witness != nullptr && witness->dr.pair == dr.pair && witness->dr.epoch == dr.epoch &&
        witness->dr.primary == self)
      fenced = std::min(fenced, now);
    return dr.witness.empty() || now >= fenced + kLeaseWait
               ? TakeOver(node_, kDrStream, dr.epoch, true)
               : absl::OkStatus();
  }
  if (!dr.automatic || !dr.Pairs(self) || dr.IsLedBy(self)) return absl::OkStatus();
  const std::string& other = promoting ? dr.previous : dr.primary;
  if (!is_lost(other)) return absl::OkStatus();
  // A primary that has begun to hand over still has all the data.
  KONSUL_ASSIGN_OR_RETURN(const Cursor cursor,
                          CursorOf(*node_.store.Read(), {std::string(kDrStream), other}));
  if (!cursor.complete && dr.since == 0)
    return absl::FailedPreconditionError("no automatic failover: the standby is not in sync");
  Contact proposal{.dr = promoting ? dr : dr.HandedTo(self), .if_unreachable = true};
  proposal.dr.forced = true;
  return Annotate(Exchange(dr.witness, std::move(proposal)), "no automatic failover");
}

absl::Status Runtime::PruneJournal(const Settings& settings, const std::string& stream) {
  const uint64_t since = SourceSince(settings, stream);
  KONSUL_ASSIGN_OR_RETURN(const Head head, HeadOf(*node_.store.Read(), stream));
  if (since == 0 || head.deletions <= options_.deletions_kept) return absl::OkStatus();
  Prune prune{stream, HistoryOf(*node_.store.Read(), since)};
  const uint64_t oldest = OldDeletion(*node_.store.Read(), stream, 1);
  {
    const api::FrozenTables tables(node_.long_reads, node_.store);
    const uint64_t excess = head.deletions - options_.deletions_kept;
    prune.through = OldDeletion(tables, stream, std::min(kPrunedAtOnce, excess));
    KONSUL_RETURN_IF_ERROR(tables.status());
  }
  // A datacenter that has missed a shared key's deletion would bring the key back.
  for (const Inflow& inflow : InflowsOf(settings)) {
    if (inflow.stream != stream || !inflow.shared) continue;
    const Progress::Sample* sample = Reached(inflow);
    prune.through =
        std::min(prune.through, sample != nullptr && sample->position.acked_history == prune.history
                                    ? sample->position.acked
                                    : 0);
  }
  return prune.through < oldest ? absl::OkStatus() : api::ExecuteAsServer(node_, prune).status();
}

absl::Status Runtime::PublishRoots(const Settings& settings) {
  if (!settings.acl.IsLedBy(settings.self)) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const auto authority, state::FindRow<acl::Authority>(
                                                    *node_.store.Read(), acl::Authority().Key()));
  if (!authority) return absl::OkStatus();
  const Root root{acl::DerivedUuid(authority->certificate), authority->certificate, settings.self};
  if (node_.store.Read()->Get(Root::kTable, root.id)) return absl::OkStatus();
  return api::ExecuteAsServer(node_, PublishRoot{root}).status();
}

}  // namespace konsul::federation

// Promoting, demoting, verifying and accepting: docs/reference/api/replication.md.
#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/api/execute.h"
#include "core/api/flag.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/federation/feature.h"
#include "core/federation/roles.h"
#include "core/federation/runtime.h"
#include "core/federation/status.h"

namespace konsul::federation {
namespace {

using api::Answer;
using api::Call;
using Which = Role Settings::*;

// How long a forced promotion waits to drain a primary that has answered after all.
constexpr Duration kDrainTimeout = 5s, kPoll = 20ms;

absl::Status Refused(const auto&... why) {
  return absl::FailedPreconditionError(absl::StrCat(why...));
}

absl::StatusOr<Settings> Current(Call& call) {
  if (call.node.replication == nullptr) return Refused("this node does not replicate");
  return Update(call.node, [](Settings&) { return absl::OkStatus(); });
}

bool Await(Call& call, Instant deadline, absl::FunctionRef<bool(const Settings&)> done) {
  while (!done(Runtime::Of(call.node).settings())) {
    if (call.node.env.clock.Now() >= deadline || !call.node.env.Sleep(kPoll).ok()) return false;
  }
  return true;
}

absl::Status AwaitHandover(Call& call, Which which, uint64_t epoch) {
  // The ACL role may move along with the DR role.
  const auto done = [&](const Settings& now) {
    const Role& role = now.*which;
    return role.epoch >= epoch && !role.pending &&
           !(now.acl.pending && now.acl.primary == role.primary);
  };
  if (Await(call, call.node.AdminDeadline(), done)) return absl::OkStatus();
  return Refused(
      "the handover is not finished and continues in the background: see the status, or promote "
      "with -force");
}

// Has a datacenter commit the role, which this one then adopts from its response.
absl::Status Propose(Call& call, const std::string& datacenter, Which which, const Role& role) {
  Contact proposal;
  (which == &Settings::acl ? proposal.acl : proposal.dr) = role;
  KONSUL_RETURN_IF_ERROR(Runtime::Of(call.node).Exchange(datacenter, std::move(proposal)));
  KONSUL_ASSIGN_OR_RETURN(const Settings now, Current(call));
  if ((now.*which).epoch == role.epoch && (now.*which).primary == role.primary)
    return absl::OkStatus();
  return Refused("datacenter ", datacenter, " did not agree: compare the status of both");
}

absl::Status Force(Call& call, Which which, Role role) {
  role.forced = true;
  if (!role.witness.empty()) {
    const absl::Status agreed = Propose(call, role.witness, which, role);
    return agreed.ok() ? agreed
                       : Refused("the witness ", role.witness, " has to agree: ", agreed.message(),
                                 "; if it is lost too, dissolve the pair with `dr remove -local`");
  }
  return Update(call.node,
                [&](Settings& settings) {
                  Role& stored = settings.*which;
                  if (!role.Supersedes(stored)) return absl::OkStatus();
                  // A primary that ends a split brain never stops writing.
                  role.pending = !stored.IsLedBy(settings.self);
                  stored = role;
                  return absl::OkStatus();
                })
      .status();
}

absl::Status CheckInSync(Call& call, const Inflow& inflow) {
  KONSUL_ASSIGN_OR_RETURN(const Cursor cursor, CursorOf(*call.node.store.Read(), inflow));
  const uint64_t level = LastReplicatedLevel(state::LevelOf(*call.node.store.Read()));
  const bool compared =
      cursor.complete && (level < state::kLevelMesh || StatedLevel(cursor) >= level);
  if (compared && cursor.refusal.empty() && cursor.skipped.empty()) return absl::OkStatus();
  const std::string why = !cursor.refusal.empty()  ? cursor.refusal
                          : cursor.skipped.empty() ? "the first comparison is not finished"
                                                   : "it would lose " + cursor.skipped.front();
  return Refused(call.node.options.datacenter, " is not in sync with ", inflow.source, " (stream ",
                 inflow.stream, "): ", why, "; nothing was changed");
}

absl::Status Promote(Call& call, Which which, absl::string_view stream) {
  KONSUL_ASSIGN_OR_RETURN(const Settings now, Current(call));
  const Role* role = RoleOf(now, stream);
  if (role == nullptr)
    return Refused(now.self, stream == kDrStream
                                 ? " is not part of a DR pair: see `konsulctl dr setup`"
                                 : " does not replicate ACLs: set primary_datacenter");
  KONSUL_ASSIGN_OR_RETURN(const bool force, api::ParseFlag(call.request, "force"));
  const bool begun = role->pending && role->primary == now.self;
  Role next = begun ? *role : role->HandedTo(now.self);
  if (role->IsLedBy(now.self)) {
    if (force && now.acl.pending && now.acl.primary == now.self)
      return Promote(call, &Settings::acl, kAclStream);
    if (!force || Runtime::Of(call.node).SplitBrain().empty()) return absl::OkStatus();
    // The rival was never replicated from, so its rows stay until an operator accepts.
    next.previous.clear();
    KONSUL_RETURN_IF_ERROR(Force(call, which, next));
    return AwaitHandover(call, which, next.epoch);
  }
  if (force && !HasCopy(*call.node.store.Read(), now, stream))
    return Refused(now.self, " is not in sync with ", next.previous,
                   " and never was; nothing was changed");
  if (!force && !begun) {
    if (role->pending)
      return Refused("the role is moving to ", role->primary,
                     ": wait for that, or promote with -force");
    KONSUL_RETURN_IF_ERROR(CheckInSync(call, {std::string(stream), next.previous}));
    if (now.acl.primary == next.previous)
      KONSUL_RETURN_IF_ERROR(CheckInSync(call, {std::string(kAclStream), next.previous}));
  }
  const absl::Status fenced = begun           ? absl::OkStatus()
                              : role->pending ? Refused("")
                                              : Propose(call, next.previous, which, next);
  if (!fenced.ok() && !force) {
    return Refused("the primary ", next.previous, " cannot be fenced: ", fenced.message(),
                   "; -force promotes without it, and loses what is not replicated");
  }
  const auto drained = [&](const Settings& later) { return !(later.*which).pending; };
  if (force && !(fenced.ok() && Await(call, call.node.env.After(kDrainTimeout), drained)))
    KONSUL_RETURN_IF_ERROR(Force(call, which, next));
  return AwaitHandover(call, which, next.epoch);
}

Answer PromoteAcls(Call& call) {
  KONSUL_RETURN_IF_ERROR(Promote(call, &Settings::acl, kAclStream));
  return ReplicationStatus(call);
}

Answer PromoteStandby(Call& call) {
  KONSUL_RETURN_IF_ERROR(Promote(call, &Settings::dr, kDrStream));
  Await(call, call.node.env.After(kDrainTimeout),
        [&](const Settings& now) { return Runtime::Of(call.node).HasLease(now.dr); });
  return DrStatus(call);
}

// The standby knows whether it is in sync, so it runs the switchover.
Answer Demote(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Settings now, Current(call));
  if (!now.dr.Pairs(now.self))
    return Refused(now.self, " is not part of a DR pair: see `konsulctl dr setup`");
  if (now.dr.primary != now.self) return DrStatus(call);
  http::Request request = http::Request::Make("PUT", "/v1/operator/dr/promote");
  if (!call.caller.secret.empty()) request.headers.Set("X-Consul-Token", call.caller.secret);
  if (call.node.datacenters == nullptr) return Refused(api::kNoPath);
  const auto response = call.node.datacenters->Ask(now.dr.standby, request, 64 << 10,
                                                   call.node.AdminDeadline() + kDrainTimeout);
  if (!response.ok() || response->status != 200)
    return Refused("the standby ", now.dr.standby, ": ",
                   response.ok() ? response->body : response.status().message());
  KONSUL_RETURN_IF_ERROR(AwaitHandover(call, &Settings::dr, now.dr.epoch + 1));
  return DrStatus(call);
}

using Cursors = std::vector<std::pair<Inflow, Cursor>>;

// Of the streams that ?stream and ?source select.
absl::StatusOr<Cursors> Selected(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Settings now, Current(call));
  Cursors all;
  for (const Inflow& inflow : InflowsOf(now)) {
    if (call.request.Query("stream").value_or(inflow.stream) != inflow.stream ||
        absl::AsciiStrToLower(call.request.Query("source").value_or(inflow.source)) !=
            inflow.source)
      continue;
    KONSUL_ASSIGN_OR_RETURN(Cursor cursor, CursorOf(*call.node.store.Read(), inflow));
    all.emplace_back(inflow, std::move(cursor));
  }
  if (all.empty())
    return Refused("no such stream is replicated to ", now.self,
                   ": run this in the datacenter that has the replica");
  return all;
}

Answer Accept(Call& call) {
  if (!call.request.HasQuery("stream")) return absl::InvalidArgumentError("Missing ?stream");
  KONSUL_ASSIGN_OR_RETURN(Cursors selected, Selected(call));
  std::erase_if(selected, [](const auto& each) { return !each.second.held; });
  if (selected.empty()) return Refused("the stream is not held");
  for (auto& [inflow, cursor] : selected) {
    cursor.accepted = true;
    cursor.gives_up_entries = state::LevelOf(*call.node.store.Read()) >= state::kLevelMesh;
    cursor.held = cursor.complete = false;
    cursor.refusal.clear();
    cursor.history.clear();
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                            api::ExecuteAsServer(call.node, Replicate{cursor}));
    if (!outcome.success) return Refused("the stream has changed meanwhile: see its status");
  }
  return api::BoolReply(call.request, true);
}

Answer Verify(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Cursors before, Selected(call));
  KONSUL_ASSIGN_OR_RETURN(const Settings asked, Update(call.node, [](Settings& settings) {
                            return ++settings.verifications, absl::OkStatus();
                          }));
  const Instant deadline = call.node.AdminDeadline();
  std::vector<Cursor> after;
  for (const auto& each : before) {
    const Inflow& inflow = each.first;
    Cursor& cursor = after.emplace_back();
    const Runtime::Peer* peer = Runtime::Of(call.node).PeerOf(inflow.source);
    std::string why;
    Await(call, deadline, [&](const Settings&) {
      cursor = CursorOf(*call.node.store.Read(), inflow).value_or(Cursor());
      why = peer == nullptr || peer->status.ok() ? cursor.refusal
                                                 : std::string(peer->status.message());
      return cursor.verification >= asked.verifications || !why.empty();
    });
    if (cursor.verification >= asked.verifications) continue;
    return Refused(
        "stream ", inflow.stream, " from ", inflow.source, " is not verified yet: ",
        why.empty() ? "the comparison continues in the background; see the status" : why);
  }
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginArray();
    for (size_t i = 0; i < after.size(); ++i) {
      const uint64_t repairs = after[i].repairs - before[i].second.repairs;
      json.BeginObject();
      json.Add("Stream", after[i].stream);
      json.Add("Source", after[i].source);
      json.Add("Equal", repairs == 0 && after[i].skipped.empty());
      json.Add("Repairs", repairs);
      json.EndObject();
    }
    json.EndArray();
  });
}

}  // namespace

api::Endpoints OperationEndpoints() {
  constexpr auto kNothing = api::Reads::kNothing;
  return {
      {"PUT",
       "/v1/operator/dr/promote",
       "drPromote",
       "Make this standby the DR primary.",
       api::kAclWrite,
       &PromoteStandby,
       kNothing,
       {"force"}},
      {"PUT", "/v1/operator/dr/demote", "drDemote",
       "Hand the DR primary role to the standby without losing writes.", api::kAclWrite, &Demote},
      {"PUT",
       "/v1/operator/replication/promote",
       "replicationPromote",
       "Make this datacenter the ACL primary.",
       api::kAclWrite,
       &PromoteAcls,
       kNothing,
       {"force"}},
      {"PUT",
       "/v1/operator/replication/accept",
       "replicationAccept",
       "Let a held stream replace the local rows.",
       api::kAclWrite,
       &Accept,
       kNothing,
       {"stream", "source"}},
      {"PUT",
       "/v1/operator/replication/verify",
       "replicationVerify",
       "Compare replicas with their sources by digest, and repair them.",
       api::kOperatorWrite,
       &Verify,
       kNothing,
       {"stream", "source"}},
  };
}

}  // namespace konsul::federation

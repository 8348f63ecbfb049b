#include "core/agent/syncer.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/holds.h"
#include "core/catalog/server_id.h"
#include "core/env/backoff.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::agent {
namespace {

// With its service, in one command; the others follow one by one.
constexpr size_t kChecksAtOnce = 64;
// Of a comparison, which takes some microseconds for each.
constexpr size_t kRowsInOneTurn = 64;

bool IsFailing(const LocalCheck* check) { return check->row.status != catalog::kPassing; }

// A failing check of the node itself that the catalog does not know yet; null: there is none.
const LocalCheck* PendingNodeFailure(const LocalState& state) {
  for (const LocalCheck* check : state.ChecksOf("")) {
    if (IsFailing(check) && state.changes.checks.contains(check->row.id)) return check;
  }
  return nullptr;
}

// Whether a namespace refuses this one write, and may accept others.
bool IsRefusal(const absl::Status& status) {
  return absl::IsFailedPrecondition(status) || absl::IsOutOfRange(status) || IsOverQuota(status) ||
         (absl::IsInvalidArgument(status) && !IsMissingNamespace(status));
}

// Remediation may have lowered the weights in the catalog.
bool IsSynced(const catalog::Service& own, catalog::Service row) {
  if (state::SameRow(own, row)) return true;
  const auto held = row.meta.extract(catalog::kHoldMeta);
  row.weights = own.weights;
  return held && held.mapped() == absl::StrCat(own.weights.passing, ",", own.weights.warning) &&
         state::SameRow(own, row);
}

Latencies LatenciesOf(const LocalState& state) {
  Latencies out{state.node()};
  for (const auto& [id, service] : state.services()) {
    Duration took{};
    for (const LocalCheck* check : state.ChecksOf(id)) took = std::max(took, check->took);
    if (took > 0s) out.instances.push_back({id, took});
    if (out.instances.size() == Latencies::kInstancesMax) break;
  }
  return out;
}

}  // namespace

bool IsOfServer(const catalog::Service& service) {
  return absl::AsciiStrToLower(service.id) == "consul";
}
bool IsOfServer(const catalog::Check& check) {
  return check.id == state::kAliveCheck || check.id.starts_with(catalog::kHoldCheck);
}

absl::Status Syncer::CheckName() const {
  const Self& self = state_.self();
  if (!self.name_is_taken || !self.name_is_taken()) return absl::OkStatus();
  return absl::UnavailableError(absl::StrCat("another node of the pool is named ", self.node,
                                             ": give one of them another name"));
}

absl::Status Syncer::Compare() {
  const absl::StatusOr<NodeRows> read = catalog_.Read(state_.node(), std::nullopt, Deadline());
  refusals_.erase("");
  if (IsMissingNamespace(read.status())) refusals_[""] = read.status();
  if (api::IsDenial(read.status())) {
    if (!compared_) return absl::UnavailableError("the agent's tokens have just changed");
    WarnOfDenial("comparison; set acl.tokens.agent", read.status());
    NoteAll();
    return absl::OkStatus();
  }
  KONSUL_RETURN_IF_ERROR(read.status());
  const NodeRows& there = *read;
  std::erase_if(tokens_, [&](const auto& each) {
    const std::string id = each.first.substr(1);
    return each.first[0] == 'c' && state_.FindCheck(id) == nullptr &&
           !state_.changes.checks.contains(id);
  });
  if (there.nodes.empty()) {
    const Self& self = state_.self();
    const std::string other = self.id_taken_by ? self.id_taken_by() : "";
    if (other.empty()) return absl::UnavailableError("this node is not in the catalog yet");
    return absl::UnavailableError(absl::StrCat("node ", other, " has the same ID, ", self.id,
                                               ": give one of them another -node-id, or none"));
  }
  const catalog::Node& node = there.nodes.front();
  // What is told about another node of the same name would go with it, when the leader finds out
  // that this one has taken its place.
  const bool is_other =
      !node.id.empty() && !absl::EqualsIgnoreCase(catalog::InternalId(node), state_.self().id);
  if (is_other && !mutation::On(Mutation::kTellsNodeBefore)) {
    return absl::UnavailableError(absl::StrCat("the catalog has another node named ", state_.node(),
                                               ", with the ID ", node.id, "; this one has ",
                                               state_.self().id));
  }
  KONSUL_RETURN_IF_ERROR(CheckName());
  if (root_ == nullptr) KONSUL_RETURN_IF_ERROR(TellNode(node));
  for (const std::string& name_space : there.namespaces) found_namespace(name_space);
  // What changes here while others run is noted as it changes.
  size_t looked = 0;
  const auto let_others_run = [&] {
    return ++looked % kRowsInOneTurn == 0 ? env_.scheduler.YieldInBackground() : absl::OkStatus();
  };
  presence_ = 0;
  for (const catalog::Check& row : there.checks) {
    if (row.id == state::kAliveCheck) presence_ = row.modify_index;
  }
  // What the catalog has was said before the node was lost, and may have died with it.
  if (told_presence_ != 0 && presence_ != told_presence_) state_.DoubtUnheard();
  std::set<std::string> same_services, same_checks;
  for (const catalog::Service& row : there.services) {
    KONSUL_RETURN_IF_ERROR(let_others_run());
    if (IsOfServer(row)) continue;
    state_.AdoptTags(row);
    const catalog::Service* own = state_.FindService(row.id);
    if (own != nullptr && IsSynced(*own, row)) {
      const std::string key = absl::AsciiStrToLower(row.id);
      state_.changes.services.erase(key);
      same_services.insert(key);
      refusals_.erase(key);
      tokens_["s" + key] = state_.TokenOf(*own);
    } else {
      state_.NoteService(row.id);
    }
  }
  for (const catalog::Check& row : there.checks) {
    KONSUL_RETURN_IF_ERROR(let_others_run());
    // Those of an unknown service go with it.
    const bool unknown = !row.service_id.empty() && state_.FindService(row.service_id) == nullptr;
    if (unknown || IsOfServer(row) || (root_ != nullptr && row.service_id.empty())) continue;
    state_.Adopt(row);
    const LocalCheck* own = state_.FindCheck(row.id);
    if (own != nullptr && SaysTheSame(own->row, row)) {
      state_.changes.checks.erase(row.id);
      same_checks.insert(row.id);
      tokens_["c" + row.id] = state_.TokenOf(own->definition);
    } else {
      state_.NoteCheck(row.id);
    }
  }
  for (const auto& [key, service] : state_.services()) {
    if (same_services.count(key) == 0) state_.NoteService(key);
  }
  for (const auto& [id, check] : state_.checks()) {
    if (same_checks.count(id) == 0) state_.NoteCheck(id);
  }
  if (there.wants_latency && !state_.checks().empty())
    catalog_.Report(LatenciesOf(state_), env_.After(1s)).IgnoreError();
  return absl::OkStatus();
}

void Syncer::NoteAll() {
  // These include the removals that have failed.
  for (const auto& [key, token] : tokens_) {
    key[0] == 's' ? state_.NoteService(key.substr(1)) : state_.NoteCheck(key.substr(1));
  }
  for (const auto& [key, service] : state_.services()) state_.NoteService(key);
  for (const auto& [id, check] : state_.checks()) state_.NoteCheck(id);
}

void Syncer::Report(const absl::Status& status, absl::string_view id) {
  if (env_.clock.Now() < warn_at_) return;
  warn_at_ = env_.After(kInterval);
  env_.logger.Warn(
      "agent", "cannot sync the services of a namespace; retrying",
      {{"namespace", state_.self().name_space}, {"id", id}, {"error", status.message()}});
}

absl::Status Syncer::RefusalOf(absl::string_view service_id) const {
  if (refusals_.empty()) return absl::OkStatus();
  auto found = refusals_.find("");
  if (found == refusals_.end()) found = refusals_.find(absl::AsciiStrToLower(service_id));
  return found == refusals_.end() ? absl::OkStatus() : found->second;
}

void Syncer::RetryIfRefused(absl::string_view service_id) {
  if (RefusalOf(service_id).ok()) return;
  refusals_.erase("");
  refusals_.erase(absl::AsciiStrToLower(service_id));
  state_.NoteService(service_id);
}

void Syncer::WarnOfDenial(absl::string_view what, const absl::Status& status) {
  if (root_ != nullptr) return Report(Annotate(status, what));
  if (env_.clock.Now() < warn_at_) return;
  warn_at_ = env_.After(kRetryMax / 2);
  env_.logger.Warn("agent", absl::StrCat("ACLs block the anti-entropy ", what),
                   {{"error", status.message()}});
}

absl::Status Syncer::Remove(const catalog::Deregister& command, const std::string& key) {
  // The registration's token may have been revoked; the agent's own can then remove it.
  const Catalog::Token own =
      tokens_.contains(key) && !tokens_[key].empty() ? Catalog::Token(tokens_[key]) : std::nullopt;
  absl::Status status = catalog_.Write(command, own, Deadline());
  if (api::IsDenial(status) && own) status = catalog_.Write(command, std::nullopt, Deadline());
  if (status.ok() || api::IsDenial(status)) tokens_.erase(key);
  return Written(status, "deregistration", key.substr(1));
}

absl::Status Syncer::TellNode(const catalog::Node& there) {
  catalog::Node node = there;
  node.meta = state_.self().meta;
  for (const auto& [key, value] : there.meta) {
    if (key == catalog::kSegmentMeta) {
      node.meta.try_emplace(key);
    } else if (absl::StartsWith(key, catalog::kServersMeta)) {
      node.meta[key] = value;
    }
  }
  node.tagged_addresses = catalog::AddressesOf(node.address, state_.self().wan);
  if (state::SameRow(node, there)) return absl::OkStatus();
  const catalog::Register command{.node = std::move(node)};
  const absl::Status status = catalog_.Write(command, std::nullopt, Deadline());
  // The node was an external one, and the leader is about to give it this agent's ID.
  if (there.id.empty() && absl::IsFailedPrecondition(status)) {
    retries_soon_ = true;
    return absl::OkStatus();
  }
  return Written(status, "node's metadata", state_.node());
}

absl::Status Syncer::Written(const absl::Status& status, absl::string_view what,
                             absl::string_view id) {
  if (api::IsDenial(status)) {
    retries_soon_ = true;
    WarnOfDenial(absl::StrCat("update of ", what, " ", id), status);
    return absl::OkStatus();
  }
  if (root_ != nullptr && IsRefusal(status)) {
    Report(status, id);
    return absl::OkStatus();
  }
  if (!absl::IsFailedPrecondition(status) && !absl::IsOutOfRange(status)) return status;
  env_.logger.Error("agent", absl::StrCat("the catalog refuses a ", what),
                    {{"id", id}, {"error", status.message()}});
  return absl::OkStatus();
}

absl::Status Syncer::TellService(const std::string& key) {
  const catalog::Service* service = state_.FindService(key);
  refusals_.erase(key);
  if (service == nullptr) {
    state_.changes.removed_with.erase(key);
    const catalog::Deregister command{.node = state_.node(), .service = key};
    return Remove(command, "s" + key);
  }
  catalog::Register command{
      .node = {.name = state_.node()}, .skip_node = true, .services = {*service}};
  std::vector<const LocalCheck*> checks = state_.ChecksOf(service->id);
  if (checks.size() > kChecksAtOnce) absl::c_stable_partition(checks, IsFailing);
  for (const LocalCheck* check : checks) {
    if (command.checks.size() == kChecksAtOnce) break;
    command.checks.push_back(check->row);
    state_.changes.checks.erase(check->row.id);
  }
  const std::string token = tokens_["s" + key] = state_.TokenOf(*service);
  const absl::Status status = catalog_.Write(command, token, Deadline());
  if (root_ != nullptr && (IsRefusal(status) || IsMissingNamespace(status) ||
                           absl::IsPermissionDenied(status) || absl::IsResourceExhausted(status))) {
    refusals_[key] = status;
  }
  return Written(status, "service", key);
}

absl::Status Syncer::TellCheck(const std::string& id) {
  const LocalCheck* check = state_.FindCheck(id);
  if (check == nullptr) {
    const catalog::Deregister command{.node = state_.node(), .check = id};
    return Remove(command, "c" + id);
  }
  const catalog::Register command{
      .node = {.name = state_.node()}, .skip_node = true, .checks = {check->row}};
  const std::string token = tokens_["c" + id] = state_.TokenOf(check->definition);
  return Written(catalog_.Write(command, token, Deadline()), "check", id);
}

absl::Status Syncer::Tell() {
  LocalState::Changes& changes = state_.changes;
  // A new service must not appear healthy on a failing node.
  if (root_ != nullptr && !changes.services.empty() &&
      absl::c_any_of(state_.NodeChecks(), IsFailing)) {
    root_->AwaitTry(Deadline());
  }
  // Services first: their checks go with them.
  while (!changes.empty()) {
    KONSUL_RETURN_IF_ERROR(CheckName());
    // But a new service must not appear healthy on a failing node.
    const LocalCheck* urgent = changes.services.empty() ? nullptr : PendingNodeFailure(state_);
    const bool is_service = !changes.services.empty() && urgent == nullptr;
    std::set<std::string>& ids = is_service ? changes.services : changes.checks;
    const std::string id = urgent == nullptr ? *ids.begin() : urgent->row.id;
    ids.erase(id);
    const absl::Status status = is_service ? TellService(id) : TellCheck(id);
    if (mutation::On(Mutation::kNewcomerForgotten)) ids.erase(id);
    // The comparison that follows notes it again if need be.
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

void Syncer::Run(uint64_t presence) {
  told_presence_ = presence;
  runs_ = true;
  KeepTelling();
  runs_ = false;
  tried_.WakeAll();
}

void Syncer::RememberPresence() {
  if (presence_ != told_presence_ && remember_(presence_).ok()) told_presence_ = presence_;
}

void Syncer::KeepTelling() {
  Instant compare_at = env_.clock.Now();
  env::Backoff backoff(kRetryMin, kRetryMax), denials = backoff;
  // Until then, a command that has failed, or that an earlier process sent, may still be done.
  Instant late = env_.After(kLate);
  while (true) {
    uint64_t count = state_.change_count();
    absl::Status status;
    const std::string restored = catalog_.restored();
    if (!compared_ || restored != restored_ || env_.clock.Now() >= compare_at) {
      compared_ = true;
      restored_ = restored;
      status = Compare();
      // A node that was lost is soon found again.
      const Duration pause = presence_ == told_presence_ ? kInterval : kRetryMax;
      const uint64_t more = random_.Below(static_cast<uint64_t>(pause.count()) / 4);
      compare_at = env_.After(pause + Duration(static_cast<int64_t>(more)));
      if (late > env_.clock.Now()) compare_at = std::min(compare_at, late);
    }
    // Before anything is told, since a restart would take all that is found for what is so now.
    if (status.ok() && told_presence_ == 0) RememberPresence();
    if (status.ok()) status = Tell();
    // What the comparison has noted counts as changes, and was sent too.
    if (status.ok()) count = state_.change_count();
    // The token may be about to be created, or the node to be registered.
    if (std::exchange(retries_soon_, false) && env_.After(denials.delay()) < compare_at) {
      compare_at = env_.After(denials.Next());
    }
    // Without it, the next restart has all checks looked at anew.
    if (status.ok()) RememberPresence();
    if (absl::IsCancelled(status)) return;
    tried_count_ = std::max(tried_count_, count);
    tried_.WakeAll();
    const bool is_done = status.ok() && compared_ && state_.changes.empty();
    if ((is_done || IsMissingNamespace(status)) && retire_()) return;
    if (status.ok()) {
      backoff.Reset();
      if (compared_ && state_.changes.empty()) {
        status = state_.changed.Wait(std::min(compare_at, env_.After(kRestoreLook)));
      }
    } else {
      compared_ = false;
      late = env_.After(kLate);
      const Duration retry = backoff.Next();
      // An election, or a server that is not in the catalog yet, is nothing to report.
      if (root_ != nullptr) {
        // Not at once: a registration that is undone has reported the error to its caller.
        if (retry >= 4 * kRetryMin && (retry == kRetryMax || IsMissingNamespace(status)))
          Report(status);
      } else if (retry == kRetryMax) {
        env_.logger.Warn("agent", "cannot sync this agent's services to the catalog",
                         {{"error", status.message()}});
      }
      // Agents that retried together would overload the leader again, and the same ones would lose.
      const Duration pause =
          absl::IsResourceExhausted(status) ? env::Jitter(retry, random_) : retry;
      const uint64_t noted = state_.change_count();
      status = env_.Sleep(kRetryMin);
      // Whoever changes something waits for a try of its own.
      if (status.ok() && state_.change_count() == noted) {
        status = state_.changed.Wait(env_.After(pause - kRetryMin));
      }
    }
    if (absl::IsCancelled(status)) return;
  }
}

void Syncer::CompareAgain() {
  compared_ = false;
  state_.changed.WakeAll();
}

void Syncer::AwaitTry(Instant deadline) {
  const uint64_t count = state_.change_count();
  while (runs_ && tried_count_ < count && tried_.Wait(deadline).ok()) {
  }
}

}  // namespace konsul::agent

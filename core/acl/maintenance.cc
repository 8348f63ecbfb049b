// The leader's ACL work: expiry, user sync, the policy directory and the bootstrap reset file.
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/acl/builtin.h"
#include "core/acl/commands.h"
#include "core/acl/runtime.h"
#include "core/acl/user_sync.h"
#include "core/api/execute.h"
#include "core/env/backoff.h"

namespace konsul::acl {
namespace {

constexpr Duration kInterval = 1s;
constexpr size_t kExpiredAtOnce = 4096;
constexpr absl::string_view kResetFile = "acl-bootstrap-reset";

bool IsLocal(const state::ReadTxn& txn, absl::string_view accessor) {
  const auto token = state::FindRow<Token>(txn, accessor);
  return token.ok() && *token && (*token)->local;
}

absl::Status RemoveExpired(api::Node& node) {
  const bool primary = IsPrimary(node);
  Remove remove{.table = Token::kTable};
  const std::string end = ExpiryKey(node.env.clock.WallNow(), "");
  {
    const api::FrozenTables tables(node.long_reads, node.store);
    KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(tables, Token::kTable));
    remove.index = changed.value;
    tables.ScanPrefix(state::Table::kAclIndex, kExpiryPrefix,
                      [&](absl::string_view key, absl::string_view accessor) {
                        if (key < end && (primary || IsLocal(tables, accessor)))
                          remove.keys.emplace_back(accessor);
                        return key < end && remove.keys.size() < kExpiredAtOnce;
                      });
  }
  return remove.keys.empty() ? absl::OkStatus() : api::ExecuteAsServer(node, remove).status();
}

class PolicyDirectory {
 public:
  explicit PolicyDirectory(api::Node& node) : node_(node) {}

  // Stores what differs, and removes the policies whose files are gone.
  absl::Status Sync() {
    KONSUL_ASSIGN_OR_RETURN(const std::vector<PolicyFile> files,
                            Runtime::Of(node_).options.policy_files());
    std::set<std::string> names;
    absl::Status status;
    for (const PolicyFile& file : files) {
      names.insert(absl::AsciiStrToLower(file.name));
      status.Update(Annotate(Load(file), absl::StrCat("policy file ", file.name)));
    }
    KONSUL_ASSIGN_OR_RETURN(const Index changed,
                            state::LastChange(*node_.store.Read(), Policy::kTable));
    if (names == names_ && changed == changed_) return status;
    KONSUL_RETURN_IF_ERROR(RemoveAllBut(names));
    names_ = std::move(names);
    changed_ = changed;
    return status;
  }

 private:
  absl::Status Load(const PolicyFile& file) {
    KONSUL_RETURN_IF_ERROR(file.rules.status());
    KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(file.rules->size()));
    KONSUL_ASSIGN_OR_RETURN(const auto before, FindByName<Policy>(*node_.store.Read(), file.name));
    if (before && before->from_file && before->rules == *file.rules) return absl::OkStatus();
    Policy policy = before.value_or(Policy());
    if (absl::StartsWith(policy.id, kReservedIdPrefix))
      return absl::FailedPreconditionError("its name is that of a built-in policy");
    // A file that is removed and put back keeps its ID, and so its tokens.
    if (!before)
      policy.id = DerivedUuid(absl::StrCat("policy file ", absl::AsciiStrToLower(file.name)));
    policy.name = file.name;
    policy.rules = *file.rules;
    policy.from_file = true;
    SetHash(policy);
    KONSUL_RETURN_IF_ERROR(policy.Validate());
    KONSUL_ASSIGN_OR_RETURN(const policy::Rules rules,
                            policy::ParseRules(policy.rules, policy::UnknownKeys::kRefused));
    if (rules.has_tenancy) KONSUL_RETURN_IF_ERROR(api::RequireLevel(node_, state::kLevelTenancy));
    KONSUL_RETURN_IF_ERROR(
        api::ExecuteAsServer(node_, Store{Store::Mode::kReplace, {policy}}).status());
    node_.env.logger.Info("acl", "loaded a policy file", {{"policy", file.name}});
    return absl::OkStatus();
  }

  absl::Status RemoveAllBut(const std::set<std::string>& names) {
    Remove remove{.table = Policy::kTable};
    {
      const api::FrozenTables tables(node_.long_reads, node_.store);
      KONSUL_RETURN_IF_ERROR(state::ScanRows<Policy>(tables, "", [&](const Policy& policy) {
        if (policy.from_file && !names.contains(absl::AsciiStrToLower(policy.name)))
          remove.keys.push_back(policy.id);
        return true;
      }));
      KONSUL_RETURN_IF_ERROR(tables.status());
    }
    if (remove.keys.empty()) return absl::OkStatus();
    node_.env.logger.Info("acl", "deleting policies whose files are gone",
                          {{"count", remove.keys.size()}});
    return api::ExecuteAsServer(node_, remove).status();
  }

  api::Node& node_;
  std::set<std::string> names_;
  Index changed_;
};

}  // namespace

absl::Status ApplyBootstrapReset(api::Node& node) {
  KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadSmallFile(node.env.disk, kResetFile));
  uint64_t index = 0;
  if (!absl::SimpleAtoi(text, &index)) return absl::OkStatus();
  const std::string key = Bootstrap().Key();
  KONSUL_ASSIGN_OR_RETURN(const auto done, state::FindRow<Bootstrap>(*node.store.Read(), key));
  if (!done || done->modify_index != index) return absl::OkStatus();
  node.env.logger.Warn("acl",
                       "the ACL bootstrap is reset; the next caller gets a management token");
  KONSUL_RETURN_IF_ERROR(
      api::ExecuteAsServer(node, Remove{Bootstrap::kTable, {key}, index}).status());
  node.env.disk.Remove(kResetFile).IgnoreError();  // its index cannot match again
  return absl::OkStatus();
}

void Maintain(api::Node& node) {
  PolicyDirectory directory(node);
  UserSync users(node);
  absl::Status logged;
  env::Random random = node.env.random.Fork("acl-maintenance");
  bool overloaded = false;
  // After a rejected write, jitter keeps the next pass from meeting the same periodic writer again.
  while (node.env.Sleep(overloaded ? env::Jitter(kInterval, random) : kInterval).ok()) {
    overloaded = false;
    absl::Status status = users.Poll();
    const server::ServerStats before = node.cluster.Stats();
    if (before.role != raft::Role::kLeader) continue;
    status.Update(RemoveExpired(node));
    if (IsPrimary(node)) status.Update(RemoveExpiredAssignments(node));
    if (IsPrimary(node)) status.Update(ApplyBootstrapReset(node));
    if (Runtime::Of(node).options.policy_files && IsPrimary(node)) status.Update(directory.Sync());
    if (!status.ok() && !absl::IsCancelled(status) && status != logged)
      node.env.logger.Error("acl", status.message());
    logged = status;
    overloaded =
        !status.ok() && node.cluster.Stats().rejected_proposals > before.rejected_proposals;
  }
}

}  // namespace konsul::acl

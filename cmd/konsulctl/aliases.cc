#include "cmd/konsulctl/aliases.h"

#include <utility>

#include "absl/strings/str_split.h"
#include "cmd/konsulctl/commands.h"

namespace konsul::ctl {
namespace {

// They are applied in order, so one alias may lead to a later one. Released names must stay.
constexpr std::pair<const char*, const char*> kAliases[] = {
    {"acl assignment create", "acl assignment write"},
    {"anomaly watch set", "anomaly watch write"},
    {"backup get", "backup download"},
    {"catalog describe", "catalog profile read"},
    {"catalog export", "catalog backstage"},
    {"catalog search", "catalog profile list"},
    {"catalog set", "catalog profile write"},
    {"cluster snapshot", "cluster compact"},
    {"rollout", "device rollout"},
    {"device rollout set", "device rollout write"},
    {"device rollout show", "device rollout read -format=json"},
    {"device set", "device write"},
    {"device show", "device read -format=json"},
    {"device type set", "device type write"},
    {"device type show", "device type read -format=json"},
    {"edge set", "edge write"},
    {"edge show", "edge read -format=json"},
    {"export-changes", "sync changes"},
    {"kv history-rule set", "kv history-rule write"},
    {"kv schema get", "kv schema read"},
    {"kv schema set", "kv schema write"},
    {"kv secret mark", "kv secret write"},
    {"kv secret unmark", "kv secret delete"},
    {"quota clear", "quota delete"},
    {"quota set", "quota write"},
    {"quota show", "quota read"},
    {"remediation policy set", "remediation policy write"},
    {"remediation preview", "remediation start -dry-run"},
    {"remediation show", "remediation read"},
    {"replication kv add", "replication kv write"},
    {"replication kv remove", "replication kv delete"},
    {"session create", "session write"},
    {"session destroy", "session delete -if-exists"},
    {"session info", "session read"},
    {"session node", "session list"},
    {"usage budgets", "usage budget list"},
    {"usage set-budget", "usage budget write"},
    // The standard verbs for Consul's commands.
    {"connect ca read", "connect ca get-config"},
    {"connect ca write", "connect ca set-config"},
    {"intention read", "intention get"},
    {"intention write", "intention create -replace"},
    {"kv read", "kv get"},
    {"kv set", "kv put"},
    {"kv write", "kv put"},
    {"nodes", "catalog nodes"},
    {"operator autopilot read", "operator autopilot get-config"},
    {"operator autopilot write", "operator autopilot set-config"},
    {"services delete", "services deregister"},
    {"services list", "catalog services"},
    {"services write", "services register"}};

Words After(const Words& words, size_t count) {
  return {words.begin() + static_cast<ptrdiff_t>(count), words.end()};
}

}  // namespace

Words ExpandAlias(Words args) {
  for (const auto& [alias, meaning] : kAliases) {
    const Words words = absl::StrSplit(alias, ' ');
    if (!BeginsWith(args, words)) continue;
    const Words rest = After(args, words.size());
    args = Words(absl::StrSplit(meaning, ' '));
    args.insert(args.end(), rest.begin(), rest.end());
  }
  return args;
}

std::optional<Invocation> FindCommand(const Words& args) {
  const Words expanded = ExpandAlias(args);
  for (Command& command : CommandsWithUnlisted()) {
    const Words words = WordsOf(command);
    if (BeginsWith(expanded, words))
      return Invocation{std::move(command), After(expanded, words.size())};
  }
  return std::nullopt;
}

}  // namespace konsul::ctl

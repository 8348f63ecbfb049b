#include "cmd/konsulctl/commands.h"

#include <algorithm>

#include "cmd/konsulctl/anomaly/commands.h"
#include "cmd/konsulctl/apply/apply.h"
#include "cmd/konsulctl/assist/commands.h"
#include "cmd/konsulctl/chaos.h"
#include "cmd/konsulctl/config.h"
#include "cmd/konsulctl/connect/ca.h"
#include "cmd/konsulctl/connect/envoy.h"
#include "cmd/konsulctl/connect/proxy.h"
#include "cmd/konsulctl/connect/redirect.h"
#include "cmd/konsulctl/connect/status.h"
#include "cmd/konsulctl/connect/troubleshoot.h"
#include "cmd/konsulctl/credentials.h"
#include "cmd/konsulctl/edge/commands.h"
#include "cmd/konsulctl/incidents.h"
#include "cmd/konsulctl/intention.h"
#include "cmd/konsulctl/kv_schema.h"
#include "cmd/konsulctl/kv_secret.h"
#include "cmd/konsulctl/namespace.h"
#include "cmd/konsulctl/peering.h"
#include "cmd/konsulctl/portal/commands.h"
#include "cmd/konsulctl/quota.h"
#include "cmd/konsulctl/segment.h"
#include "cmd/konsulctl/sync/sync.h"

namespace konsul::ctl {
namespace {

std::vector<Command> BasicCommands() {
  return {KvGet(),
          KvPut(),
          KvDelete(),
          KvList(),
          KvSearch(),
          KvExport(),
          KvImport(),
          SessionList(),
          SessionInfo(),
          SessionCreate(),
          SessionDestroy(),
          SessionRenew(),
          TxnCommand(),
          EventFire(),
          EventList(),
          CatalogDatacenters(),
          CatalogNodes(),
          CatalogServices(),
          CatalogSearch(),
          CatalogDescribe(),
          CatalogSet(),
          CatalogProfileDelete(),
          CatalogExport(),
          ServicesRegister(),
          ServicesDeregister(),
          ServicesExport(),
          ServicesExported(),
          MaintCommand(),
          ExplainService(),
          Dependencies(),
          ScorecardCommand(),
          NewCommand(),
          WatchCommand(),
          LockCommand(),
          TemplateCommand(),
          SnapshotSave(),
          SnapshotRestore(),
          SnapshotInspect(),
          SnapshotDiff(),
          MembersCommand(),
          JoinCommand(),
          LeaveCommand(),
          ReloadCommand(),
          ForceLeaveCommand(),
          KeyringCommand(),
          KeygenCommand(),
          RttCommand(),
          MonitorCommand(),
          DebugCommand(),
          HealthCommand(),
          DoctorCommand(),
          InfoCommand(),
          ClusterJoin(),
          ClusterRemove(),
          ClusterSnapshot(),
          RaftListPeers(),
          RaftTransferLeader(),
          RaftRemovePeer(),
          AutopilotState(),
          AutopilotGetConfig(),
          AutopilotSetConfig()};
}

}  // namespace

std::vector<Command> Commands() {
  std::vector<Command> all = BasicCommands();
  const auto add = [&](const std::vector<Command>& more) {
    all.insert(all.end(), more.begin(), more.end());
  };
  const auto is_kv = [](const Command& command) { return command.words.starts_with("kv "); };
  for (const std::vector<Command>& more :
       {KvHistoryCommands(), KvSchemaCommands(), KvSecretCommands()}) {
    all.insert(std::find_if_not(all.begin(), all.end(), is_kv), more.begin(), more.end());
  }
  add({MigrateCheck(), MigrateCopy(), MigrateStart(), MigrateBridge(), MigrateStatus(),
       MigrateMachine(), MigrateCutOver(), MigrateFinish(), MigrateAbort(), MigrateServices()});
  add(WaitCommands());
  add(QueryCommands());
  add({ApplyCommand(), DiffCommand(), ExportCommand()});
  add({DiscoverCommand()});
  add(SyncCommands());
  add({ExportChangesCommand(), BackupRun()});
  add(BackupReadCommands());
  add(ReplicationCommands());
  add(PeeringCommands());
  add(CredentialsCommands());
  add(NamespaceCommands());
  add({NamespacePreview()});
  add(QuotaCommands());
  add({UsageAdvice()});
  add(IntentionCommands());
  add(SegmentCommands());
  add({TimelineCommand()});
  add(AlertCommands());
  add(AnomalyCommands());
  add(RemediationCommands());
  add(EdgeCommands());
  add(ConfigCommands());
  add(ConnectCaCommands());
  add({ConnectProxyCommand(), ConnectEnvoyCommand()});
  add(ConnectGrpcCommands());
  add({ConnectRedirectCommand(), ConnectStatusCommand()});
  add(TroubleshootCommands());
  add(AclSetupCommands());
  add(AclObjectCommands());
  add(AclRoleCommands());
  add(AclTemplatedCommands());
  add({AclExplain(), AclSuggest()});
  add(LoginCommands());
  add(TlsCommands());
  add({AuditVerify()});
  add(ChaosCommands());
  add({AskCommand(), McpCommand(), VersionCommand(), CompletionCommand(), ManCommand()});
  return all;
}

std::vector<Command> CommandsWithUnlisted() {
  std::vector<Command> all = Commands();
  all.insert(all.end(), {StatusCommand(), ClusterStatus(), ClusterPeers(), ClusterLeave()});
  return all;
}

}  // namespace konsul::ctl

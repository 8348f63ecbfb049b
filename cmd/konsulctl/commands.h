// All commands there are.
#ifndef KONSUL_CMD_KONSULCTL_COMMANDS_H_
#define KONSUL_CMD_KONSULCTL_COMMANDS_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command KvGet();
Command KvPut();
Command KvDelete();
Command KvList();
Command KvSearch();
Command KvExport();
Command KvImport();
std::vector<Command> KvHistoryCommands();
Command SessionCreate();
Command SessionRenew();
Command SessionDestroy();
Command SessionInfo();
Command SessionList();
Command TxnCommand();
Command EventFire();
Command EventList();
Command CatalogDatacenters();
Command CatalogNodes();
Command CatalogServices();
Command ServicesRegister();
Command ServicesDeregister();
Command MaintCommand();
Command ExplainService();
Command Dependencies();
Command WatchCommand();
Command LockCommand();
Command TemplateCommand();
Command SnapshotSave();
Command SnapshotRestore();
Command SnapshotInspect();
Command SnapshotDiff();
Command BackupRun();
std::vector<Command> BackupReadCommands();
Command MembersCommand();
Command JoinCommand();
Command LeaveCommand();
Command ReloadCommand();
Command ForceLeaveCommand();
Command KeyringCommand();
Command KeygenCommand();
Command RttCommand();
Command MonitorCommand();
Command DebugCommand();
Command HealthCommand();
Command DoctorCommand();
std::vector<Command> WaitCommands();
std::vector<Command> QueryCommands();
Command StatusCommand();
Command InfoCommand();
Command ClusterStatus();
Command ClusterPeers();
Command ClusterJoin();
Command ClusterLeave();
Command ClusterRemove();
Command ClusterSnapshot();
Command RaftListPeers();
Command RaftRemovePeer();
Command RaftTransferLeader();
Command AutopilotState();
Command AutopilotGetConfig();
Command AutopilotSetConfig();
Command MigrateAbort();
Command MigrateBridge();
Command MigrateCheck();
Command MigrateCopy();
Command MigrateCutOver();
Command MigrateFinish();
Command MigrateMachine();
Command MigrateServices();
Command MigrateStart();
Command MigrateStatus();
std::vector<Command> ReplicationCommands();
std::vector<Command> AclSetupCommands();
std::vector<Command> AclObjectCommands();
std::vector<Command> AclTemplatedCommands();
std::vector<Command> AclRoleCommands();
Command AclExplain();
Command AclSuggest();
std::vector<Command> LoginCommands();
std::vector<Command> TlsCommands();
Command AuditVerify();
Command VersionCommand();
Command CompletionCommand();
Command ManCommand();

// In the order in which people are shown them; the commands of a group are neighbours.
std::vector<Command> Commands();
// Also the released commands that others have replaced, which the help does not list.
std::vector<Command> CommandsWithUnlisted();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_COMMANDS_H_

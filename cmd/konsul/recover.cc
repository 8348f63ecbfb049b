#include "cmd/konsul/recover.h"

#include <unistd.h>

#include <iostream>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/agent/encryption.h"
#include "cmd/agent/logger.h"
#include "cmd/agent/tables_seal.h"
#include "cmd/flags/flags.h"
#include "cmd/konsul/agent.h"
#include "cmd/node/forced_configuration.h"
#include "cmd/node/storage.h"
#include "core/base/status.h"
#include "net/reactor/real_world.h"

namespace konsul::agent {
namespace {

constexpr char kUsage[] =
    R"(Usage: konsul recover -data-dir=DIR [-voter=ID[@ADDRESS]]... [-CONFIRMATION]

Use only when a majority of the servers is PERMANENTLY lost. If a majority can
return, wait for it or repair it: that loses no data. This command breaks the
guarantee that acknowledged writes are durable.

It changes the data directory of one surviving server so that this server (or
those given with -voter) forms the quorum. Risks:

  - Acknowledged writes are lost if only the lost servers had them.
  - Unacknowledged writes may appear.
  - Split brain: if another server keeps running or returns with its old data,
    two clusters with the same name accept writes independently.

Procedure:

  1. Stop all surviving servers. Make sure the lost servers cannot return: wipe
     their data directories or disconnect them.
  2. Run `konsul recover -data-dir=DIR` on each survivor. Without the
     confirmation it only shows the last log entry. Choose the most up-to-date
     server: highest term of that entry, then highest index.
  3. Back up its data directory.
  4. Run the command there with the confirmation and start the server as usual.
     It becomes the leader of a single-server cluster with all its data.
  5. Wipe the other servers' data directories and join them as new servers
     (-retry-join). Former members cannot rejoin under their old IDs.

With several -voter flags, the listed servers vote together with this one. They
keep their data directories; start them after recovering this one. This is
useful only if the recovered cluster must survive another failure soon.

An encrypted data directory needs its key, and stays encrypted with it.

Exit codes: 0 success, 1 failed or not confirmed, 2 usage error.

Flags:
)";

constexpr char kConfirmation[] = "yes-i-know-that-this-can-lose-writes";

std::vector<flags::Flag> RecoverFlags() {
  return keys::WithKeyFlags({
      {"data-dir", flags::Kind::kString, "DIR", "The server's data directory. Required."},
      {"voter", flags::Kind::kList, "ID[@ADDRESS]",
       "ID of a voter, with its RPC address unless it is already a member. May be repeated. "
       "Default: only this server."},
      {kConfirmation, flags::Kind::kBool, "",
       "Confirm the recovery. Without this flag nothing is changed."},
  });
}

struct Request {
  std::string data_dir;
  std::vector<node::ForcedVoter> voters;
  bool confirmed = false;
  keys::Source encryption;
};

absl::StatusOr<Request> RequestOf(const flags::Parsed& parsed) {
  Request request;
  request.data_dir = parsed.Get("data-dir");
  if (request.data_dir.empty()) return absl::InvalidArgumentError("-data-dir is missing");
  if (!parsed.positional.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat("\"", parsed.positional.front(), "\" is not expected"));
  }
  const auto voters = parsed.values.find("voter");
  if (voters != parsed.values.end()) {
    for (const std::string& text : voters->second) {
      KONSUL_ASSIGN_OR_RETURN(node::ForcedVoter voter, node::ParseForcedVoter(text));
      request.voters.push_back(std::move(voter));
    }
  }
  request.confirmed = parsed.GetBool(kConfirmation);
  request.encryption = keys::SourceOf(parsed);
  return request;
}

void Print(absl::string_view title, const raft::Configuration& configuration) {
  std::cout << title << "\n";
  for (const raft::Member& member : configuration.Members()) {
    std::cout << "    " << member.name << "  " << ToHex(member.id.value) << "@" << member.address
              << (configuration.IsVoter(member.id) ? "" : "  (learner)") << "\n";
  }
}

// On a fiber.
absl::Status Recover(const env::Env& env, const Request& request,
                     const std::optional<crypt::Key>& key) {
  KONSUL_ASSIGN_OR_RETURN(const wal::Identity identity, wal::LoadIdentity(env.disk));
  node::Storage storage(env.scheduler);
  const std::string tables = absl::StrCat(env.disk.root(), "/tables");
  KONSUL_RETURN_IF_ERROR(
      storage.Open(env, {.name = identity.name,
                         .tables_path = tables,
                         .boot_id = UnsealTables(tables, env.random.Fork("tables")),
                         .keys = {.current = key}}));
  const raft::Recovered recovered = storage.TakeRecovered();
  KONSUL_ASSIGN_OR_RETURN(const node::ForcedConfiguration forced,
                          node::ForceConfiguration(recovered, identity.id, request.voters));

  const bool has_entries = !recovered.entries.empty();
  std::cout << "Server " << identity.name << ", " << ToHex(identity.id.value) << ", of cluster "
            << ToHex(identity.cluster.value) << "\n  last entry: term "
            << (has_entries ? recovered.entries.back().term : recovered.snapshot.last.term).value
            << ", index "
            << (has_entries ? recovered.entries.back().index : recovered.snapshot.last.index).value
            << "\n";
  Print(absl::StrCat("  members now (entry ", forced.before_index.value, "):"), forced.before);
  Print(absl::StrCat("  members from entry ", forced.entry.index.value, " of term ",
                     forced.entry.term.value, " on:"),
        forced.after);
  if (!request.confirmed) {
    return absl::FailedPreconditionError(
        absl::StrCat("nothing was changed. `konsul recover -h` says what this can cost; to do it, "
                     "add -",
                     kConfirmation));
  }
  // It may be all that is left, though this server had left the cluster.
  KONSUL_RETURN_IF_ERROR(storage.StoreLeft(false));
  KONSUL_RETURN_IF_ERROR(node::WriteForced(forced, env.disk, storage.log()));
  std::cout << "Done. Start the server as usual. Every other server that was a member must not\n"
               "start again with its old data.\n";
  return absl::OkStatus();
}

absl::Status Run(const Request& request) {
  // Before anything is made: a wrong path must not become a data directory.
  const std::string file = absl::StrCat(request.data_dir, "/node");
  if (::access(file.c_str(), F_OK) != 0) {
    return absl::NotFoundError(absl::StrCat(file, " is not there: no server's data directory"));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto keyring, keys::Keyring::Open(request.encryption));
  KONSUL_ASSIGN_OR_RETURN(const auto key, FindDirectoryKey(keyring, request.data_dir));
  reactor::RealWorld world;
  const std::unique_ptr<Logger> logger = MakeLogger(world.clock(), {.level = LogLevel::kWarn});
  KONSUL_ASSIGN_OR_RETURN(const env::Env env, world.MakeEnv(request.data_dir, *logger));
  absl::Status status;
  world.Run([&] { status = Recover(env, request, key); });
  return status;
}

}  // namespace

int RunRecover(const std::vector<std::string>& args) {
  const absl::StatusOr<flags::Parsed> parsed = flags::Parse(RecoverFlags(), args);
  if (parsed.ok() && parsed->help) {
    std::cout << kUsage << flags::Help(RecoverFlags());
    return kExitClean;
  }
  const absl::StatusOr<Request> request =
      parsed.ok() ? RequestOf(*parsed) : absl::StatusOr<Request>(parsed.status());
  if (!request.ok()) {
    std::cerr << "konsul recover: " << request.status().message()
              << "\n`konsul recover -h` explains it.\n";
    return kExitUsage;
  }
  const absl::Status status = Run(*request);
  if (status.ok()) return kExitClean;
  std::cerr << "konsul recover: " << status.message() << "\n";
  return absl::IsInvalidArgument(status) ? kExitUsage : kExitFailure;
}

}  // namespace konsul::agent

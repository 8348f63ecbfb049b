#include "cmd/node/witness_file.h"

#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "net/gossip/lines_file.h"

namespace konsul::node {
namespace {

constexpr char kWitnessFile[] = "witnessed";
constexpr Duration kWitnessInterval = 10s;

std::vector<std::string> WitnessLines(const server::Introduction& self) {
  std::vector<std::string> lines;
  for (const server::Reached& peer : self.reached) {
    lines.push_back(absl::StrCat(ToHex(self.cluster.value), " ", ToHex(peer.id.value), " ",
                                 peer.term.value, " ", peer.committed.value));
  }
  return lines;
}

bool WriteWitnessLines(const env::Env& env, const std::vector<std::string>& lines, bool logs) {
  const absl::Status status = gossip::WriteLines(env.disk, kWitnessFile, lines);
  if (!status.ok() && !absl::IsCancelled(status) && logs) {
    env.logger.Warn("raft", "cannot save the progress of the other servers",
                    {{"error", status.message()}});
  }
  return status.ok();
}

}  // namespace

std::vector<server::Reached> LoadWitnessed(const env::Env& env, ClusterId cluster) {
  const auto lines = gossip::ReadLines(env.disk, kWitnessFile);
  if (!lines.ok()) {
    env.logger.Warn("raft", "cannot read the saved progress of the other servers",
                    {{"error", lines.status().message()}});
    return {};
  }
  std::vector<server::Reached> peers;
  for (const std::string& line : *lines) {
    const std::vector<absl::string_view> fields = absl::StrSplit(line, ' ');
    server::Reached peer;
    const bool valid = fields.size() == 4 && absl::SimpleHexAtoi(fields[1], &peer.id.value) &&
                       absl::SimpleAtoi(fields[2], &peer.term.value) &&
                       absl::SimpleAtoi(fields[3], &peer.committed.value);
    if (!valid) {
      env.logger.Warn("raft", "ignoring a damaged line", {{"file", kWitnessFile}});
    } else if (fields[0] == ToHex(cluster.value)) {
      peers.push_back(peer);
    }
  }
  return peers;
}

void SaveWitnessed(const env::Env& env, const server::Introduction& self) {
  if (!self.reached.empty()) WriteWitnessLines(env, WitnessLines(self), /*logs=*/true);
}

void KeepWitnessed(const env::Env& env, const server::TransportHandler& server) {
  std::vector<std::string> saved;
  bool succeeded = true;
  while (env.Sleep(kWitnessInterval).ok()) {
    std::vector<std::string> lines = WitnessLines(server.Introduce());
    if (lines == saved) continue;
    succeeded = WriteWitnessLines(env, lines, /*logs=*/succeeded);
    if (succeeded) saved = std::move(lines);
  }
}

absl::Status ForgetWitnessed(env::Disk& disk) {
  const absl::Status status = disk.Remove(kWitnessFile);
  if (absl::IsNotFound(status)) return absl::OkStatus();
  return status.ok() ? disk.SyncDir("") : status;
}

}  // namespace konsul::node

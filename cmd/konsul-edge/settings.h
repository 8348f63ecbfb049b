// The flags of konsul-edge (docs/reference/edge.md#flags).
#ifndef KONSUL_CMD_KONSUL_EDGE_SETTINGS_H_
#define KONSUL_CMD_KONSUL_EDGE_SETTINGS_H_

#include "cmd/agent/logger.h"
#include "cmd/edge/node.h"
#include "cmd/flags/flags.h"
#include "net/tls/client.h"
#include "net/tls/node.h"

namespace konsul::edge {

struct Settings {
  std::string data_dir;
  agent::LogOptions log;
  Options node;
  tls::PortSettings server_tls;
  std::optional<tls::Client::Files> bridge_tls;
};

const std::vector<flags::Flag>& Flags();
// Adds the environment variables, and blocks to read files. InvalidArgument names the flag.
absl::StatusOr<Settings> ReadSettings(flags::Parsed given);

}  // namespace konsul::edge

#endif  // KONSUL_CMD_KONSUL_EDGE_SETTINGS_H_

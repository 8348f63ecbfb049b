// Keeps what a server knows of its peers' progress across restarts, so that it still recognises a
// peer whose disk has gone back in time (docs/internals/raft.md#disk-rollback).
//
// All functions suspend. A file that cannot be read or written only weakens the detection, so such
// errors are logged and the server continues.
#ifndef KONSUL_CMD_NODE_WITNESS_FILE_H_
#define KONSUL_CMD_NODE_WITNESS_FILE_H_

#include <vector>

#include "absl/status/status.h"
#include "core/base/ids.h"
#include "core/env/env.h"
#include "core/server/transport.h"

namespace konsul::node {

// Empty if there is no file, or if it was written in another cluster.
std::vector<server::Reached> LoadWitnessed(const env::Env& env, ClusterId cluster);
// Saves the progress that the introduction reports.
void SaveWitnessed(const env::Env& env, const server::Introduction& self);
// Saves it periodically if it has changed, until the fiber is cancelled.
void KeepWitnessed(const env::Env& env, const server::TransportHandler& server);
// A forced recovery may drop committed entries, after which the peers rightly have fewer.
absl::Status ForgetWitnessed(env::Disk& disk);

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_WITNESS_FILE_H_

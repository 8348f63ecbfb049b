// Reading KV history, for `kv get -at`. Suspends; errors are fit for the user.
#ifndef KONSUL_CMD_KONSULCTL_KV_HISTORY_H_
#define KONSUL_CMD_KONSULCTL_KV_HISTORY_H_

#include <string>

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"

namespace konsul::ctl {

flags::Flag AtFlag();
// The JSON array that /v1/kv would have returned at the point of -at; "[]" without entries.
absl::StatusOr<std::string> EntriesAt(Api& api, const flags::Parsed& parsed);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_KV_HISTORY_H_

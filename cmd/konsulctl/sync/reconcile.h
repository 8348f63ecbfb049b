// Makes the catalog match the instances that another system lists. Each instance is an external
// node with one service, so that agents can share the checks.
#ifndef KONSUL_CMD_KONSULCTL_SYNC_RECONCILE_H_
#define KONSUL_CMD_KONSULCTL_SYNC_RECONCILE_H_

#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "cmd/konsulctl/sync/loop.h"
#include "core/env/network.h"
#include "core/record/field.h"

namespace konsul::ctl::sync {

struct Instance {
  std::string id;  // unique and stable in the source
  std::string service;
  env::Endpoint address;
  bool healthy = true;  // according to the source
  std::vector<std::string> tags = {};
  record::Texts meta = {};
  boost::json::object check = {};  // an external check's Definition; empty: that of -check
};
using Instances = std::vector<Instance>;

// `own`, and the flags of Import.
std::vector<flags::Flag> WithImportFlags(std::vector<flags::Flag> own);
// The same with -check and -endpoint.
std::vector<flags::Flag> WithSourceFlags(std::vector<flags::Flag> own);

// RunRounds with a round that registers what `list` returns, and removes the owner's other
// instances. `list` returns everything or an error.
absl::StatusOr<Outcome> Import(Api& api, client::Host& host, const flags::Parsed& parsed,
                               absl::string_view kind, absl::string_view source,
                               absl::FunctionRef<absl::StatusOr<Instances>(Round&)> list);

// The part of the list at `path` that is on this sync's nodes and visible to its token. Suspends.
absl::StatusOr<boost::json::array> ReadOwned(const Round& round, const std::string& path);

}  // namespace konsul::ctl::sync

#endif  // KONSUL_CMD_KONSULCTL_SYNC_RECONCILE_H_

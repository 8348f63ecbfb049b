#include "core/txn/access.h"

#include <string>
#include <utility>
#include <variant>

#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/kv/access.h"
#include "core/session/access.h"

namespace konsul::txn {
namespace {

using api::Resource;

absl::StatusOr<bool> IsVisible(const policy::Authorizer& rights, const state::TxnResult& result) {
  if (!result.check.empty()) return catalog::IsCheckRowVisible(rights, "", result.check);
  if (!result.service.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const auto service, record::Decode<catalog::Service>(result.service));
    return rights.Reads(Resource::kService, service.name);
  }
  if (result.node.empty()) return rights.Reads(Resource::kKey, result.key);
  KONSUL_ASSIGN_OR_RETURN(const auto node, record::Decode<catalog::Node>(result.node));
  return rights.Reads(Resource::kNode, node.name);
}

}  // namespace

absl::StatusOr<std::vector<state::TxnError>> Authorize(api::Call& call, Txn& txn) {
  api::Caller& caller = call.caller;
  std::vector<state::TxnError> denied;
  if (!caller.is_checked()) return denied;
  if (caller.identity != nullptr && !caller.confirmed && !IsReadOnly(txn)) {
    caller.confirmed = true;
    KONSUL_ASSIGN_OR_RETURN(
        caller.identity,
        call.node.access->Resolve(caller.secret, api::AccessControl::Freshness::kLatest));
  }
  std::vector<catalog::Service> coming;
  const auto authorize = [&]<typename T>(const T& op) {
    if constexpr (std::is_same_v<T, catalog::CheckOp>) {
      return Authorize(caller, call.node, op, coming);
    } else {
      return Authorize(caller, call.node, op);
    }
  };
  for (size_t i = 0; i < txn.ops.size(); ++i) {
    const absl::Status status = std::visit(authorize, txn.ops[i]);
    if (!api::IsDenial(status)) KONSUL_RETURN_IF_ERROR(status);
    if (!status.ok()) denied.push_back({static_cast<uint32_t>(i), std::string(status.message())});
    const auto* service = std::get_if<catalog::ServiceOp>(&txn.ops[i]);
    if (service != nullptr &&
        (service->verb == catalog::Verb::kSet || service->verb == catalog::Verb::kCas)) {
      coming.push_back(service->row);
    }
    auto* key = std::get_if<kv::Op>(&txn.ops[i]);
    if (key != nullptr && key->verb == kv::Verb::kGet && !caller.Sees(Resource::kKey, key->key)) {
      key->verb = kv::Verb::kGetOrEmpty;
    }
  }
  return denied;
}

absl::Status FilterResults(const api::Call& call, state::Outcome& outcome) {
  const policy::Authorizer* rights = call.caller.filter();
  if (rights == nullptr) return absl::OkStatus();
  std::vector<state::TxnResult> kept;
  for (state::TxnResult& result : outcome.txn_results) {
    KONSUL_RETURN_IF_ERROR(call.node.long_reads.Work(result.key.size()));
    KONSUL_ASSIGN_OR_RETURN(const bool visible, IsVisible(*rights, result));
    call.caller.filtered |= !visible;
    if (visible) kept.push_back(std::move(result));
  }
  outcome.txn_results = std::move(kept);
  return absl::OkStatus();
}

}  // namespace konsul::txn

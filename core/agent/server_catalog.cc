#include "core/agent/server_catalog.h"

#include <type_traits>
#include <utility>

#include "core/agent/remote_catalog.h"
#include "core/api/long_reads.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/reader.h"
#include "core/state/command.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/outcome.h"
#include "core/state/rows.h"

namespace konsul::agent {
namespace {

template <typename Row>
absl::Status ReadRowsOf(const state::ReadTxn& txn, const std::string& node,
                        std::vector<Row>& rows) {
  return state::ScanRows<Row>(txn, state::NodePrefix(node), [&](Row row) {
    rows.push_back(std::move(row));
    return true;
  });
}

}  // namespace

absl::StatusOr<const api::Caller*> ServerCatalog::CallerOf(const Token& token,
                                                           api::Caller& resolved) const {
  if (caller_ != nullptr) return caller_;
  if (token && node_.access != nullptr) {
    KONSUL_ASSIGN_OR_RETURN(resolved.identity,
                            node_.access->Resolve(*token, api::AccessControl::Freshness::kLatest));
  }
  return &resolved;
}

absl::StatusOr<NodeRows> ServerCatalog::Read(const std::string& node, const Token& token,
                                             Instant deadline) {
  api::Caller resolved;
  KONSUL_ASSIGN_OR_RETURN(const api::Caller* caller, CallerOf(token, resolved));
  KONSUL_RETURN_IF_ERROR(caller->Require(api::Resource::kNode, node, api::Access::kRead));
  KONSUL_RETURN_IF_ERROR(
      node_.consensus.ReadBarrier(server::Consistency::kDefault, deadline).status());
  const api::FrozenTables tables(node_.long_reads, node_.store);
  NodeRows rows;
  KONSUL_ASSIGN_OR_RETURN(const auto found, catalog::FindNode(tables, node));
  if (found) rows.nodes.push_back(*found);
  KONSUL_RETURN_IF_ERROR(ReadRowsOf(tables, node, rows.services));
  KONSUL_RETURN_IF_ERROR(ReadRowsOf(tables, node, rows.checks));
  KONSUL_RETURN_IF_ERROR(tables.status());
  const auto hidden = [&](const std::string& service) {
    return !service.empty() && !caller->Sees(api::Resource::kService, service);
  };
  std::erase_if(rows.services, [&](const auto& service) { return hidden(service.name); });
  std::erase_if(rows.checks, [&](const auto& check) { return hidden(check.service_name); });
  return rows;
}

template <typename Command>
absl::Status ServerCatalog::Execute(Command command, const Token& token, Instant deadline) {
  api::Caller resolved;
  KONSUL_ASSIGN_OR_RETURN(const api::Caller* caller, CallerOf(token, resolved));
  if constexpr (std::is_same_v<Command, catalog::Register>) {
    // An agent that may not read its node cannot know this, and would create it without an address.
    if (command.skip_node && caller->identity != nullptr) {
      KONSUL_ASSIGN_OR_RETURN(const auto node,
                              catalog::FindNode(*node_.store.Read(), command.node.name));
      if (!node) return absl::UnavailableError("this node is not in the catalog yet");
    }
  }
  if (caller->is_checked()) KONSUL_RETURN_IF_ERROR(Authorize(*caller, node_, command));
  command.asked = Duration(node_.env.clock.WallNow().ns);
  KONSUL_ASSIGN_OR_RETURN(const std::string bytes,
                          node_.consensus.Execute(state::EncodeCommand(command), deadline));
  KONSUL_ASSIGN_OR_RETURN(const auto outcome, record::Decode<state::Outcome>(bytes));
  if (!outcome.error.empty()) return absl::FailedPreconditionError(outcome.error);
  return absl::OkStatus();
}

absl::Status ServerCatalog::Write(const catalog::Register& command, const Token& token,
                                  Instant deadline) {
  return Execute(command, token, deadline);
}

absl::Status ServerCatalog::Write(const catalog::Deregister& command, const Token& token,
                                  Instant deadline) {
  return Execute(command, token, deadline);
}

api::Endpoints CatalogServiceEndpoints() {
  const api::Handler serve = [](api::Call& call) -> api::Answer {
    if (call.request.method == "GET") {
      KONSUL_RETURN_IF_ERROR(call.caller.Require(
          api::Resource::kNode, call.request.Query("node").value_or(""), api::Access::kRead));
      call.caller.Note({api::Resource::kService, "", api::Access::kRead, true, true});
    }
    ServerCatalog catalog(call.node, &call.caller);
    return CatalogService(call.node.env.clock, catalog).Handle(call.request);
  };
  return {{"GET", kCatalogPath, "antiEntropyRead", "", api::kNodeRead, serve},
          {"PUT", kCatalogPath, "antiEntropyWrite", "", api::kPerOperation, serve}};
}

std::string ServerCatalog::restored() const {
  return std::string(
      node_.store.Read()->Get(state::Table::kMeta, state::kMetaRestored).value_or(""));
}

}  // namespace konsul::agent

#include "core/agent/server_catalog.h"

#include <cstdint>
#include <iterator>
#include <set>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "core/agent/remote_catalog.h"
#include "core/api/admission.h"
#include "core/api/long_reads.h"
#include "core/api/namespaces.h"
#include "core/api/tally.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/reader.h"
#include "core/state/command.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/outcome.h"
#include "core/state/rows.h"
#include "core/state/scope.h"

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

// Replaces the default namespace's services, and their checks, with those in `scoped`.
absl::Status ReadInstances(const state::ReadTxn& scoped, const std::string& node, NodeRows& rows) {
  const auto of_service = [](const catalog::Check& check) { return !check.service_id.empty(); };
  std::vector<catalog::Check> checks;
  KONSUL_RETURN_IF_ERROR(ReadRowsOf(scoped, node, checks));
  std::erase_if(rows.checks, of_service);
  absl::c_copy_if(checks, std::back_inserter(rows.checks), of_service);
  return ReadRowsOf(scoped, node, rows.services);
}

// Those other than the default that have a service on the node.
std::vector<std::string> NamespacesOn(const api::Node& root, const state::ReadTxn& tables,
                                      const std::string& node) {
  const std::string prefix = state::NodePrefix(node);
  std::set<uint64_t> scopes;
  tables.ScanPrefix(state::Table::kNodeScopes, prefix,
                    [&](absl::string_view key, absl::string_view) {
                      scopes.insert(state::DecodeU64(key.substr(prefix.size())).value_or(0));
                      return true;
                    });
  if (scopes.empty() || root.namespaces == nullptr) return {};
  std::vector<std::string> names = root.namespaces->Names();
  std::erase_if(names, [&](const std::string& name) {
    const std::shared_ptr<api::Node> space = root.namespaces->Find(name);
    if (space == nullptr || !scopes.contains(space->scope)) return true;
    bool empty = true;
    state::ScopedTables(tables, space->scope)
        .ScanPrefix(state::Table::kServices, prefix,
                    [&](absl::string_view, absl::string_view) { return empty = false; });
    return empty;
  });
  return names;
}

api::Answer Serve(api::Call& call) {
  const absl::string_view name_space = call.rest.empty() ? api::kDefaultNamespace : call.rest;
  if (call.caller.name_space != name_space && call.caller.name_space != api::kDefaultNamespace) {
    return absl::InvalidArgumentError("?ns must be the namespace in the path, or default");
  }
  if (call.request.method == "GET") {
    KONSUL_RETURN_IF_ERROR(call.caller.Require(
        api::Resource::kNode, call.request.Query("node").value_or(""), api::Access::kRead));
    call.caller.Note({api::Resource::kService, "", api::Access::kRead, true, true});
  }
  ServerCatalog catalog(call.node, &call.caller, name_space);
  return CatalogService(call.node.env.clock, catalog).Handle(call.request);
}

}  // namespace

std::unique_ptr<Catalog> ServerCatalog::In(const std::string& name_space) {
  return std::make_unique<ServerCatalog>(node_, caller_, name_space);
}

std::shared_ptr<api::Node> ServerCatalog::Find() const {
  return node_.namespaces == nullptr ? nullptr : node_.namespaces->Find(name_space_);
}

absl::StatusOr<const api::Caller*> ServerCatalog::CallerOf(const Token& token,
                                                           api::Caller& resolved) const {
  if (caller_ != nullptr) return caller_;
  resolved.name_space = name_space_;
  if (token && node_.access != nullptr) {
    KONSUL_ASSIGN_OR_RETURN(
        resolved.identity,
        node_.access->ResolveIn(name_space_, *token, api::AccessControl::Freshness::kLatest));
    if (node_.admission != nullptr)
      KONSUL_RETURN_IF_ERROR(node_.admission->CheckSuspension(*resolved.identity));
  }
  return &resolved;
}

absl::StatusOr<NodeRows> ServerCatalog::Read(const std::string& node, const Token& token,
                                             Instant deadline) {
  api::Caller resolved;
  KONSUL_ASSIGN_OR_RETURN(const api::Caller* caller, CallerOf(token, resolved));
  KONSUL_RETURN_IF_ERROR(caller->Require(
      api::Resource::kNode, node,
      caller->name_space == name_space_ ? api::Access::kRead : api::Access::kWrite));
  KONSUL_RETURN_IF_ERROR(
      node_.consensus.ReadBarrier(server::Consistency::kDefault, deadline).status());
  const std::shared_ptr<api::Node> space = Find();
  if (space == nullptr && name_space_ != api::kDefaultNamespace)
    return api::NoSuchNamespace(name_space_);
  const api::FrozenTables tables(node_.long_reads, node_.store);
  NodeRows rows;
  rows.wants_latency = api::Tally::Of(space == nullptr ? node_ : *space) != nullptr;
  KONSUL_ASSIGN_OR_RETURN(const auto found, catalog::FindNode(tables, node));
  if (found) rows.nodes.push_back(*found);
  KONSUL_RETURN_IF_ERROR(ReadRowsOf(tables, node, rows.checks));
  if (space != nullptr) {
    KONSUL_RETURN_IF_ERROR(ReadInstances(state::ScopedTables(tables, space->scope), node, rows));
  } else {
    KONSUL_RETURN_IF_ERROR(ReadRowsOf(tables, node, rows.services));
    if (caller->Allows(api::Resource::kNode, node, api::Access::kWrite)) {
      rows.namespaces = NamespacesOn(node_, tables, node);
    }
  }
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
  const bool for_node = caller->name_space != name_space_;
  if constexpr (std::is_same_v<Command, catalog::Register>) {
    if (for_node)
      return absl::FailedPreconditionError("a registration needs rights in its namespace");
    // An agent that may not read its node cannot know this, and would create it without an address.
    if (command.skip_node && caller->identity != nullptr) {
      KONSUL_ASSIGN_OR_RETURN(const auto found,
                              catalog::FindNode(*node_.store.Read(), command.node.name));
      if (!found) return absl::UnavailableError("this node is not in the catalog yet");
    }
  } else if (for_node) {
    KONSUL_RETURN_IF_ERROR(
        caller->Require(api::Resource::kNode, command.node, api::Access::kWrite));
  }
  std::shared_ptr<api::Node> space = Find();
  if (space == nullptr && name_space_ != api::kDefaultNamespace) {
    KONSUL_RETURN_IF_ERROR(
        node_.consensus.ReadBarrier(server::Consistency::kDefault, deadline).status());
    space = Find();
    if (space == nullptr) return api::NoSuchNamespace(name_space_);
  }
  api::Node& node = space == nullptr ? node_ : *space;
  if (caller->is_checked() && !for_node) KONSUL_RETURN_IF_ERROR(Authorize(*caller, node, command));
  if constexpr (std::is_same_v<Command, catalog::Deregister>) {
    // The same ID may be that of a check of the node, which must stay.
    if (space != nullptr && command.service.empty()) {
      KONSUL_ASSIGN_OR_RETURN(const auto check,
                              catalog::FindCheck(*node.store.Read(), command.node, command.check));
      if (!check || check->service_id.empty()) return absl::OkStatus();
    }
  }
  command.asked = Duration(node_.env.clock.WallNow().ns);
  KONSUL_ASSIGN_OR_RETURN(const std::string bytes,
                          node.consensus.Execute(state::EncodeCommand(command), deadline));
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

absl::Status ServerCatalog::Report(const Latencies& latencies, Instant) {
  if (caller_ != nullptr)
    KONSUL_RETURN_IF_ERROR(
        caller_->Require(api::Resource::kNode, latencies.node, api::Access::kWrite));
  const std::shared_ptr<api::Node> space = Find();
  if (space == nullptr && name_space_ != api::kDefaultNamespace)
    return api::NoSuchNamespace(name_space_);
  const api::Node& node = space == nullptr ? node_ : *space;
  const api::FrozenTables tables(node.long_reads, node.store);
  for (const auto& [id, took] : latencies.instances) {
    KONSUL_ASSIGN_OR_RETURN(const auto service, catalog::FindService(tables, latencies.node, id));
    api::Tally* tally = api::Tally::Of(node);
    if (service && tally != nullptr &&
        (tally->latencies.size() < api::Tally::kInstancesMax ||
         tally->latencies.contains(service->Key())))
      tally->latencies[service->Key()] = {state::ServiceNameKey(service->name),
                                          std::clamp<Duration>(took, 0s, 1h), node.env.clock.Now()};
  }
  return tables.status();
}

api::Endpoints CatalogServiceEndpoints() {
  constexpr absl::string_view kPath = "/agent/namespace/{name}";
  api::Endpoints all =
      api::With(api::Tenancy::kNamed,
                {{"GET", kPath, "antiEntropyNamespaceRead", "", api::kNodeRead, &Serve},
                 {"PUT", kPath, "antiEntropyNamespaceWrite", "", api::kPerOperation, &Serve}});
  all.push_back({"GET", kCatalogPath, "antiEntropyRead", "", api::kNodeRead, &Serve});
  all.push_back({"PUT", kCatalogPath, "antiEntropyWrite", "", api::kPerOperation, &Serve});
  return all;
}

std::string ServerCatalog::restored() const {
  return std::string(
      node_.store.Read()->Get(state::Table::kMeta, state::kMetaRestored).value_or(""));
}

}  // namespace konsul::agent

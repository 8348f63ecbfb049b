#include "tests/support/core/features/contradiction.h"

#include <algorithm>
#include <functional>
#include <set>

#include "absl/strings/str_cat.h"
#include "core/catalog/instances.h"
#include "core/catalog/node_ids.h"
#include "core/catalog/reader.h"
#include "core/catalog/tables.h"
#include "core/kv/reader.h"
#include "core/record/codec.h"
#include "core/session/reader.h"
#include "core/session/remainder.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::features {

using namespace konsul::state;  // NOLINT: the tables are all that this is about

namespace {

// Returns true.
using Complain = std::function<bool(absl::string_view what, absl::string_view key)>;

size_t Count(const ReadTxn& txn, Table table) {
  size_t rows = 0;
  txn.Scan(table, "", [&](absl::string_view, absl::string_view) { return ++rows > 0; });
  return rows;
}

// What is said of a service has changed at `index`, and its own index must not be older.
bool Knows(const ReadTxn& txn, absl::string_view service, uint64_t index) {
  WatchSet watches(false);
  return catalog::WatchHealth(txn, watches, service)->value >= index;
}

void FindInCatalog(const ReadTxn& txn, const Complain& complain) {
  std::set<std::string> names;
  const absl::Status services =
      ScanRows<catalog::Service>(txn, "", [&](const catalog::Service& service) {
        names.insert(ServiceNameKey(service.name));
        const auto node = *catalog::FindNode(txn, service.node);
        if (!node) return complain("of no node", service.id);
        const catalog::DerivedRow row = catalog::RowOf(service);
        if (!txn.Get(row.table, row.key)) complain("not found by its name", service.id);
        return Knows(txn, service.name, std::max(service.modify_index, node->modify_index)) ||
               complain("too old an index of", service.name);
      });
  const absl::Status checks = ScanRows<catalog::Check>(txn, "", [&](const catalog::Check& check) {
    if (!*catalog::FindNode(txn, check.node)) complain("of no node", check.id);
    const catalog::DerivedRow row = catalog::RowOf(check);
    if (!txn.Get(row.table, row.key)) complain("not found by its service", check.id);
    if (check.service_id.empty()) return true;
    const auto service = *catalog::FindService(txn, check.node, check.service_id);
    if (!service) return complain("of no service", check.id);
    if (check.service_name != service->name || check.service_tags != service->tags) {
      complain("does not know its service", check.id);
    }
    return Knows(txn, service->name, check.modify_index) ||
           complain("too old an index of", service->name);
  });
  if (!services.ok() || !checks.ok()) complain("damaged", "row of the catalog");
  if (Count(txn, Table::kServiceNames) != Count(txn, Table::kServices)) {
    complain("a name of", "no service");
  }
  if (Count(txn, Table::kServiceChanges) != names.size()) complain("an index of", "no service");
  txn.Scan(Table::kServiceHealth, "", [&](absl::string_view key, absl::string_view) {
    return names.contains(std::string(key)) || complain("an index of no service", key);
  });
  if (Count(txn, Table::kServiceChecks) != Count(txn, Table::kChecks)) {
    complain("a service of", "no check");
  }
  std::set<std::string> ids;
  const absl::Status nodes = ScanRows<catalog::Node>(txn, "", [&](const catalog::Node& node) {
    if (!node.id.empty() && LevelOf(txn) >= catalog::kLevelNodeIds) {
      ids.insert(catalog::NodeIdPrefix(node.id) + node.Key());
    }
    return true;
  });
  txn.ScanPrefix(state::Table::kNodeIds, "", [&](absl::string_view key, absl::string_view) {
    return ids.erase(std::string(key)) == 1 || complain("an ID of no node", key);
  });
  if (!nodes.ok() || !ids.empty()) complain("not found by its ID:", "a node");
}

}  // namespace

std::string Contradiction(const state::ReadTxn& txn) {
  std::string wrong;
  const Complain complain = [&](absl::string_view what, absl::string_view key) {
    absl::StrAppend(&wrong, what, " ", key, "\n");
    return true;
  };
  const auto remains = [&](Table index, absl::string_view prefix) {
    return txn.Get(session::Remainder::kTable, session::Remainder::KeyOf(index, prefix))
        .has_value();
  };
  txn.Scan(Table::kKv, "", [&](absl::string_view key, absl::string_view bytes) {
    const auto entry = record::Decode<kv::EntryView>(bytes);
    if (!entry.ok()) return complain("damaged", key);
    if (entry->session.empty()) return true;
    if (!txn.Get(Table::kSessions, entry->session) && !remains(Table::kSessionKeys, entry->session))
      complain("held by no session", key);
    const auto held = txn.Get(Table::kSessionKeys, HeldKeyKey(entry->session, entry->lock_slot));
    return held == key || complain("held, and its session does not know", key);
  });
  txn.Scan(Table::kSessionKeys, "", [&](absl::string_view at, absl::string_view key) {
    const auto entry = kv::Find(txn, key);
    return (entry.ok() && *entry && HeldKeyKey((*entry)->session, (*entry)->lock_slot) == at) ||
           complain("a session thinks that it holds", key);
  });
  size_t with_ttl = 0;
  size_t checks = 0;
  size_t sessions = 0;
  txn.Scan(Table::kSessions, "", [&](absl::string_view id, absl::string_view bytes) {
    const auto session = record::Decode<session::Session>(bytes);
    if (!session.ok() || session->id != id) return complain("damaged", id);
    ++sessions;
    with_ttl += session->ttl > Duration::zero();
    const auto its_checks = session::ChecksOf(*session);
    checks += its_checks.size();
    if (!txn.Get(Table::kNodes, NodeKey(session->node)) &&
        !remains(Table::kNodeSessions, NodePrefix(session->node)))
      complain("of no node", id);
    if (!txn.Get(Table::kNodeSessions, absl::StrCat(NodePrefix(session->node), id))) {
      complain("its node does not know", id);
    }
    if (session->ttl > Duration::zero() && !txn.Get(Table::kRenewals, id))
      complain("never renewed", id);
    for (const absl::string_view check : its_checks) {
      if (!txn.Get(Table::kChecks, CheckKey(session->node, check)) &&
          !remains(Table::kCheckSessions, CheckPrefix(session->node, check)))
        complain("of no check", id);
      if (!txn.Get(Table::kCheckSessions, absl::StrCat(CheckPrefix(session->node, check), id))) {
        complain("its check does not know", id);
      }
    }
    return true;
  });
  if (Count(txn, Table::kRenewals) != with_ttl) complain("renewals of", "nobody");
  if (Count(txn, Table::kNodeSessions) != sessions) complain("sessions of", "nobody");
  if (Count(txn, Table::kCheckSessions) != checks) complain("checks of", "nobody");
  FindInCatalog(txn, complain);
  return wrong;
}

}  // namespace konsul::features

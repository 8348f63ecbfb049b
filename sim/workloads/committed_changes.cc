#include "sim/workloads/committed_changes.h"

#include <boost/json.hpp>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/log.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/kv/entry.h"
#include "core/record/codec.h"
#include "core/record/json.h"
#include "core/state/command.h"
#include "core/state/rows.h"
#include "core/txn/txn.h"
#include "sim/workloads/kv_reply.h"

namespace konsul::workloads {

using catalog::Service;

CommittedChanges::CommittedChanges(const std::string& path, checkers::StreamCompleteness& oracle,
                                   bool ranges)
    : oracle_(oracle), ranges_(ranges) {
  store_ = lmdb::Store::Open(path, {.in_memory_directory = true}, "", NullLogger()).value();
  machine_ = features::TableMachine::Open(*store_).value();
}

CommittedChanges::Rows CommittedChanges::Read() {
  Rows rows;
  const std::unique_ptr<state::ReadTxn> tables = store_->Read();
  tables->Scan(state::Table::kKv, "", [&](absl::string_view key, absl::string_view row) {
    const kv::EntryView entry = record::Decode<kv::EntryView>(row).value();
    rows[std::string(key)] = RowText({.key = {},
                                      .value = std::string(entry.value),
                                      .modify_index = entry.modify_index,
                                      .create_index = entry.create_index,
                                      .lock_index = entry.lock_index,
                                      .session = std::string(entry.session)});
    return true;
  });
  const absl::Status read = state::ScanRows<Service>(*tables, "", [&](const Service& service) {
    const auto node = catalog::FindNode(*tables, service.node).value();
    record::JsonWriter json(false);
    record::WriteJson(catalog::WithChecks(*tables, *node, service).value(), json);
    rows[absl::StrCat("services:", service.name, "/", service.node, "/", service.id)] =
        boost::json::serialize(boost::json::parse(json.Take()));
    return true;
  });
  KONSUL_CHECK(read.ok(), "the oracle's own tables are damaged");
  return rows;
}

void CommittedChanges::NoteTrees(uint64_t index, absl::string_view command) {
  if (kv::Delete erase; state::DecodeCommand(command, erase) && erase.recurse) {
    oracle_.OnRangeDeleted(index, std::string(erase.key));
  } else if (txn::Txn txn; state::DecodeCommand(command, txn)) {
    for (const txn::Op& each : txn.ops) {
      const auto* op = std::get_if<kv::Op>(&each);
      if (op != nullptr && op->verb == kv::Verb::kDeleteTree)
        oracle_.OnRangeDeleted(index, op->key);
    }
  }
}

void CommittedChanges::OnCommit(const std::vector<raft::Entry>& entries) {
  for (const raft::Entry& entry : entries) {
    if (entry.index != machine_->applied() + 1) continue;
    const bool command = entry.kind == raft::EntryKind::kCommand;
    const state::Committed committed{entry.index, command ? absl::string_view(*entry.payload) : ""};
    KONSUL_CHECK(machine_->Apply({&committed, 1}).ok(), "the oracle's own tables fail");
    Rows now = command ? Read() : rows_;
    checkers::StreamCompleteness::Changes changes;
    for (const auto& [key, row] : now) {
      const auto it = rows_.find(key);
      if (it == rows_.end() || it->second != row) changes[key] = row;
    }
    for (const auto& [key, row] : rows_) {
      if (!now.contains(key)) changes[key] = std::nullopt;
    }
    rows_ = std::move(now);
    if (command && state::IsLongCommand(*entry.payload)) oracle_.OnRestored(entry.index.value);
    if (ranges_ && !changes.empty()) NoteTrees(entry.index.value, *entry.payload);
    oracle_.OnCommitted(entry.index.value, changes);
  }
}

}  // namespace konsul::workloads

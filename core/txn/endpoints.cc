#include <algorithm>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/long_reads.h"
#include "core/api/metering.h"
#include "core/api/node.h"
#include "core/api/reply.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/catalog/large_node.h"
#include "core/http/reply_memory.h"
#include "core/idempotency/execute.h"
#include "core/kv/feature.h"
#include "core/kv/origin.h"
#include "core/kv/schema/checker.h"
#include "core/record/json.h"
#include "core/txn/access.h"
#include "core/txn/body.h"
#include "core/txn/txn.h"

namespace konsul::txn {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;
using state::Outcome;

// Until the transaction is done, what it has deleted is still gone through by whatever looks for
// it.
constexpr size_t kDeletedTreesMax = 8;

// How many operations on trees go through one that an operation before them has deleted.
size_t CountDeletedTrees(const Txn& txn) {
  size_t count = 0;
  std::vector<absl::string_view> deleted;
  for (const Op& op : txn.ops) {
    const auto* kv = std::get_if<kv::Op>(&op);
    if (kv == nullptr) continue;
    const bool deletes = kv->verb == kv::Verb::kDeleteTree;
    if (!deletes && kv->verb != kv::Verb::kGetTree) continue;
    const auto meets = [kv](absl::string_view tree) {
      return absl::StartsWith(tree, kv->key) || absl::StartsWith(kv->key, tree);
    };
    count += std::any_of(deleted.begin(), deleted.end(), meets);
    if (deletes) deleted.push_back(kv->key);
  }
  return count;
}

absl::Status CheckLimits(const Call& call, const Txn& txn) {
  if (txn.ops.size() > kOpsMax) {
    return absl::OutOfRangeError(absl::StrCat("Transaction contains too many operations (",
                                              txn.ops.size(), " > ", kOpsMax, ")"));
  }
  if (const size_t count = CountDeletedTrees(txn); count > kDeletedTreesMax) {
    return absl::OutOfRangeError(
        absl::StrCat("Transaction goes through trees that it has deleted (", count, " > ",
                     kDeletedTreesMax, ")"));
  }
  const size_t max = kv::ValueBytesMax(call);
  for (const Op& op : txn.ops) {
    if (const auto* of = std::get_if<catalog::ServiceOp>(&op); of && !of->row.ports.empty())
      KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, catalog::kLevelPorts));
    const auto* kv = std::get_if<kv::Op>(&op);
    if (kv == nullptr || kv->value.size() <= max) continue;
    return absl::OutOfRangeError(absl::StrCat("Value for key \"", absl::Utf8SafeCEscape(kv->key),
                                              "\" is too large (", kv->value.size(), " > ", max,
                                              " bytes)"));
  }
  return absl::OkStatus();
}

absl::Status CheckDeletedNodes(api::Node& node, const Txn& txn) {
  using catalog::Verb;
  size_t rows = 0;
  std::set<std::string> counted;
  for (const Op& op : txn.ops) {
    const auto* of = std::get_if<catalog::NodeOp>(&op);
    if (of == nullptr || (of->verb != Verb::kDelete && of->verb != Verb::kDeleteCas)) continue;
    if (!counted.insert(absl::AsciiStrToLower(of->row.name)).second) continue;
    KONSUL_ASSIGN_OR_RETURN(const auto size, catalog::SizeOfNode(node.root, of->row.name));
    rows += size.rows;
    if (rows <= catalog::kTxnNodeRowsMax) continue;
    return absl::OutOfRangeError(
        absl::StrCat("Transaction deletes nodes with more than ", catalog::kTxnNodeRowsMax,
                     " services and checks, which would delay all other requests. Remove node \"",
                     absl::Utf8SafeCEscape(of->row.name), "\" with PUT /v1/catalog/deregister"));
  }
  return absl::OkStatus();
}

// Before it enters the log.
absl::StatusOr<size_t> CheckResults(api::Node& node, const Txn& txn) {
  const api::FrozenTables tables(node.long_reads, node.store, &node.replies);
  const absl::StatusOr<size_t> bytes = CheckResults(tables, txn);
  KONSUL_RETURN_IF_ERROR(tables.status());
  return bytes;
}

absl::StatusOr<Outcome> ReadTxn(Call& call, const Txn& txn) {
  Outcome outcome;
  const auto query = [&](const state::ReadTxn& tables, state::WatchSet&) -> absl::StatusOr<Index> {
    KONSUL_ASSIGN_OR_RETURN(outcome, Read(tables, txn));
    return Index();
  };
  KONSUL_RETURN_IF_ERROR(api::Read(call, query));
  return outcome;
}

bool GetsFromCatalog(const Op& op) {
  return std::visit(
      [](const auto& each) {
        if constexpr (requires { each.row; }) return each.verb == catalog::Verb::kGet;
        return false;
      },
      op);
}

// Reads within the caller's network segment. Of a transaction that writes, it only checks that the
// catalog rows that it gets are visible beforehand.
absl::StatusOr<Outcome> ReadInSegment(Call& call, const Txn& txn) {
  absl::StatusOr<Outcome> outcome;
  const auto read = [&](Call& within) -> Answer {
    if (IsReadOnly(txn)) {
      outcome = ReadTxn(within, txn);
      return http::Response();
    }
    outcome = Outcome::Done();
    for (size_t i = 0; i < txn.ops.size() && api::IsRestricted(within.caller); ++i) {
      if (!GetsFromCatalog(txn.ops[i])) continue;
      outcome = ReadTxn(within, {.ops = {txn.ops[i]}});
      if (!outcome.ok()) break;
      for (state::TxnError& error : outcome->txn_errors) error.op = static_cast<uint32_t>(i);
      if (!outcome->success) break;
    }
    return http::Response();
  };
  KONSUL_RETURN_IF_ERROR(api::WithinSegment(call, read).status());
  return outcome;
}

// Operations whose values violate a schema fail it before it enters the log.
absl::StatusOr<Outcome> ExecuteIfValid(const Call& call, Txn& txn, idempotency::Write& write) {
  std::vector<state::TxnError> errors;
  const auto check = [&](schema::Checker& checker) {
    errors.clear();
    for (uint32_t i = 0; i < txn.ops.size(); ++i) {
      const auto* op = std::get_if<kv::Op>(&txn.ops[i]);
      if (op == nullptr || !kv::WritesValue(op->verb)) continue;
      absl::Status valid = checker.Require(op->key, op->value);
      if (valid.ok()) continue;
      if (!absl::IsInvalidArgument(valid)) return valid;
      errors.push_back({i, std::string(valid.message())});
    }
    return errors.empty() ? absl::OkStatus() : absl::InvalidArgumentError("Schema violation");
  };
  const auto execute = [&](uint64_t validated) {
    errors.clear();
    txn.validated = validated;
    return write.ExecuteAuthorized(txn);
  };
  absl::StatusOr<Outcome> outcome = schema::ExecuteChecked(call.node, check, execute);
  if (errors.empty() || !absl::IsInvalidArgument(outcome.status())) return outcome;
  return Outcome{.success = false, .txn_errors = std::move(errors)};
}

// One that only reads does not enter the log.
absl::StatusOr<Outcome> RunTxn(Call& call, Txn& txn, idempotency::Write& write) {
  KONSUL_RETURN_IF_ERROR(CheckLimits(call, txn));
  KONSUL_ASSIGN_OR_RETURN(std::vector<state::TxnError> denied, Authorize(call, txn));
  if (!denied.empty()) return Outcome{.success = false, .txn_errors = std::move(denied)};
  const bool discovers = std::any_of(txn.ops.begin(), txn.ops.end(), GetsFromCatalog);
  for (const Op& op : txn.ops) {
    if (const auto* key = std::get_if<kv::Op>(&op);
        key != nullptr && call.node.metering != nullptr) {
      call.node.metering->UseKey(call.node, key->key, key->verb == kv::Verb::kGetTree);
    }
  }
  if (!IsReadOnly(txn)) {
    if (discovers) {
      KONSUL_ASSIGN_OR_RETURN(Outcome visible, ReadInSegment(call, txn));
      if (!visible.success) return visible;
    }
    KONSUL_RETURN_IF_ERROR(CheckDeletedNodes(call.node, txn));
    KONSUL_ASSIGN_OR_RETURN(const size_t bytes, CheckResults(call.node, txn));
    KONSUL_RETURN_IF_ERROR(call.node.replies.Check(bytes));
    // Once it is done its client must be told, so there has to be room.
    const http::ReplyMemory::Part results(call.node.replies, bytes);
    txn.author = kv::OriginOf(call).author;
    return ExecuteIfValid(call, txn, write);
  }
  KONSUL_ASSIGN_OR_RETURN(Outcome outcome,
                          discovers ? ReadInSegment(call, txn) : ReadTxn(call, txn));
  const bool too_large = outcome.success && !outcome.txn_errors.empty();
  if (too_large) return absl::OutOfRangeError(outcome.txn_errors.front().what);
  KONSUL_RETURN_IF_ERROR(call.node.replies.Check(ResultBytes(outcome)));
  return outcome;
}

template <typename Record>
absl::Status WriteRow(absl::string_view name, absl::string_view bytes, JsonWriter& json) {
  KONSUL_ASSIGN_OR_RETURN(const Record row, record::Decode<Record>(bytes));
  json.Key(name);
  record::WriteJson(row, json);
  return absl::OkStatus();
}

absl::Status WriteResult(const state::TxnResult& result, JsonWriter& json) {
  if (!result.check.empty()) return WriteRow<catalog::Check>("Check", result.check, json);
  if (!result.node.empty()) return WriteRow<catalog::Node>("Node", result.node, json);
  if (!result.service.empty()) {
    return WriteRow<catalog::Service>("Service", result.service, json);
  }
  KONSUL_ASSIGN_OR_RETURN(const auto entry, record::Decode<kv::EntryView>(result.entry));
  json.Key("KV");
  record::WriteJson(kv::Own(result.key, entry), json);
  return absl::OkStatus();
}

// Thousands of rows, with others' turns in between.
absl::Status WriteOutcome(api::LongReads& reads, const Outcome& outcome, JsonWriter& json) {
  json.BeginObject();
  json.Key("Results");
  if (outcome.success) {
    json.BeginArray();
    for (const state::TxnResult& each : outcome.txn_results) {
      json.BeginObject();
      KONSUL_RETURN_IF_ERROR(WriteResult(each, json));
      json.EndObject();
      KONSUL_RETURN_IF_ERROR(reads.Work(each.bytes()));
    }
    json.EndArray();
  } else {
    json.Null();
  }
  json.Key("Errors");
  outcome.txn_errors.empty() ? json.Null() : record::WriteJson(outcome.txn_errors, json);
  json.EndObject();
  return absl::OkStatus();
}

Answer PutTxn(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Body body, ReadBody(call.request.body, call.node.options.datacenter));
  body.txn.asked = Duration(call.node.env.clock.WallNow().ns);
  Outcome outcome{.success = false};
  idempotency::Write write(call);
  if (body.errors.empty()) {
    KONSUL_ASSIGN_OR_RETURN(outcome, RunTxn(call, body.txn, write));
    KONSUL_RETURN_IF_ERROR(FilterResults(call, outcome));
  } else {
    outcome.txn_errors = std::move(body.errors);
  }
  absl::Status written;
  http::Response response = api::JsonReply(call.request, [&](JsonWriter& json) {
    written = WriteOutcome(call.node.long_reads, outcome, json);
  });
  KONSUL_RETURN_IF_ERROR(written);
  if (!outcome.success) response.status = 409;
  return write.Mark(std::move(response));
}

}  // namespace

api::Endpoints MakeEndpoints() {
  return {{.method = "PUT",
           .path = "/v1/txn",
           .name = "txn",
           .about = "Run an atomic transaction of up to 128 operations.",
           .needs = api::kPerOperation,
           .handler = &PutTxn,
           .reads = api::Reads::kConsistency,
           .records = {{"Check", &record::Describe<catalog::Check>}}}};
}

}  // namespace konsul::txn

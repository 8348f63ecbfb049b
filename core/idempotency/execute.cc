#include "core/idempotency/execute.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/idempotency/receipts.h"
#include "core/record/codec.h"

namespace konsul::idempotency {
namespace {

constexpr size_t kKeyBytesMax = 128;

// Leaves out what may differ between two attempts: how they authenticate and where they are sent.
uint64_t HashOf(const api::Call& call) {
  const http::Request& request = call.request;
  uint64_t parameters = 0;  // in any order
  for (const http::QueryParameter& each : request.query) {
    if (each.key == "token" || each.key == "dc" || each.key == "ns" || each.key == "pretty")
      continue;
    parameters += HashContent(each.value, HashContent(each.key));
  }
  const std::string head =
      absl::StrCat(request.method, " ", call.node.name_space, " ", request.path);
  return HashContent(request.body, HashContent(head, parameters));
}

}  // namespace

absl::StatusOr<state::Outcome> Write::ExecuteKeyed(absl::string_view command, std::string* id) {
  const api::Call& call = call_;
  const absl::string_view text = call.request.headers.Get(kHeader).value_or("");
  if (text.empty() || text.size() > kKeyBytesMax || call.request.headers.Count(kHeader) > 1 ||
      !std::ranges::all_of(text, absl::ascii_isgraph)) {
    return absl::InvalidArgumentError(absl::StrCat("Send one ", kHeader, " of 1 to ", kKeyBytesMax,
                                                   " visible ASCII characters, such as a UUID"));
  }
  const auto& identity = call.caller.identity;
  const std::string key =
      absl::StrCat(identity == nullptr ? "" : identity->accessor, absl::string_view("\0", 1), text);
  KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node.root, Once::kLevel));
  const Once once{key, HashOf(call), id == nullptr ? absl::string_view() : *id, command};
  const absl::StatusOr<state::Outcome> done =
      api::ExecuteBytes(call.node, state::EncodeCommand(once));
  const absl::string_view error = done.status().message();
  if (absl::StartsWith(error, kReused)) return absl::InvalidArgumentError(error);
  if (absl::StartsWith(error, kFull)) return absl::ResourceExhaustedError(error);
  KONSUL_RETURN_IF_ERROR(done.status());
  if (done->txn_results.size() != 1) return absl::InternalError("the leader sent no receipt");
  KONSUL_ASSIGN_OR_RETURN(Receipt receipt, record::Decode<Receipt>(done->txn_results[0].entry));
  KONSUL_ASSIGN_OR_RETURN(state::Outcome outcome, record::Decode<state::Outcome>(receipt.outcome));
  KONSUL_CHECK(outcome.index <= done->index, "a receipt is newer than the command that found it");
  replayed_ = outcome.index < done->index;
  for (state::TxnError& each : outcome.txn_errors) {
    if (!each.what.empty()) continue;
    each.what = outcome.success
                    ? "the transaction was applied before, and its results were too large to keep"
                    : "this operation failed when the transaction was first sent";
  }
  if (id != nullptr) *id = std::move(receipt.id);
  return outcome;
}

http::Response Write::Mark(http::Response response) const {
  if (replayed_) response.headers.Set(kReplayedHeader, "true");
  return response;
}

}  // namespace konsul::idempotency

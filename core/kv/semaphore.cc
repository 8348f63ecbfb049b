#include "core/kv/semaphore.h"

#include <algorithm>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/api/blocking.h"
#include "core/base/status.h"
#include "core/kv/reader.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::kv {
namespace {

// Larger values are not parsed, to keep the event loop responsive. This is about 1,400 holders.
constexpr size_t kSemaphoreBytesMax = 64 << 10;
constexpr Duration kSlotPollInterval = 1s;

std::set<std::string> HoldersIn(absl::string_view value) {
  std::set<std::string> holders;
  if (value.size() > kSemaphoreBytesMax) return holders;
  const absl::StatusOr<boost::json::value> parsed = record::ParseJson(value);
  if (!parsed.ok()) return holders;
  for (const auto& holder : record::JsonView(*parsed)["Holders"].Object())
    holders.emplace(holder.key());
  return holders;
}

// The longest lock delay that is in force for a holder which is stored, but not `wanted`.
absl::StatusOr<Duration> DelayOfDropped(api::Node& node, absl::string_view key,
                                        absl::string_view prefix,
                                        const std::set<std::string>& wanted) {
  Duration longest{};
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet&) -> absl::StatusOr<Index> {
    KONSUL_ASSIGN_OR_RETURN(const auto entry, Find(txn, key));
    const std::set<std::string> stored = HoldersIn(entry ? entry->value : "");
    const bool releases_own_slot =
        wanted.size() + 1 == stored.size() && std::ranges::includes(stored, wanted);
    for (const std::string& holder : stored) {
      if (releases_own_slot || wanted.contains(holder)) continue;
      const std::string contender = absl::StrCat(prefix, holder);
      if (!ValidateKey(contender).ok()) continue;
      KONSUL_ASSIGN_OR_RETURN(const auto delay, FindLockDelay(txn, contender));
      if (delay) longest = std::max(longest, Duration(static_cast<int64_t>(delay->nanoseconds)));
    }
    return Index(1);
  };
  api::ReadMeta meta;
  KONSUL_RETURN_IF_ERROR(api::Freeze(node, {}, meta, query).status());
  return longest;
}

}  // namespace

absl::Status AwaitFormerHolders(api::Node& node, absl::string_view key, absl::string_view value) {
  absl::string_view prefix = key;
  if (!absl::ConsumeSuffix(&prefix, ".lock")) return absl::OkStatus();
  const std::set<std::string> wanted = HoldersIn(value);
  KONSUL_ASSIGN_OR_RETURN(Duration delay, DelayOfDropped(node, key, prefix, wanted));
  // The delay began earlier, so it usually ends before this.
  const Instant latest = node.env.After(delay);
  while (delay > Duration::zero() && node.env.clock.Now() < latest) {
    KONSUL_RETURN_IF_ERROR(node.env.Sleep(std::min(delay, kSlotPollInterval)));
    KONSUL_ASSIGN_OR_RETURN(delay, DelayOfDropped(node, key, prefix, wanted));
  }
  return absl::OkStatus();
}

}  // namespace konsul::kv

// /v1/usage/idle (docs/reference/api/metering.md#idle-services-keys-and-tokens).
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "core/acl/records.h"
#include "core/api/parameters.h"
#include "core/base/status.h"
#include "core/kv/entry.h"
#include "core/record/json_writer.h"
#include "core/record/text.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/tenancy/quota/feature.h"
#include "core/tenancy/quota/idle.h"
#include "core/tenancy/quota/meter.h"
#include "core/tenancy/quota/report.h"
#include "core/tenancy/quota/rights.h"

namespace konsul::quota {
namespace {

using api::Access;
using api::Resource;
using record::JsonWriter;
using state::Table;

constexpr uint64_t kLimitDefault = 100, kLimitMax = 10'000;

class Search {
 public:
  Search(const api::Call& call, const state::ReadTxn& tables, uint64_t cutoff, uint64_t resolution,
         uint64_t limit, JsonWriter& json)
      : call_(call),
        tables_(tables),
        meter_(call.node.root.Find<Meter>()),
        cutoff_(cutoff),
        resolution_(resolution),
        limit_(limit),
        json_(json) {}

  absl::Status List(absl::string_view name, absl::Status (Search::*find)(), bool observed) {
    count_ = 0;
    json_.Key(name);
    json_.BeginObject();
    json_.Key("Items");
    json_.BeginArray();
    if (observed) KONSUL_RETURN_IF_ERROR((this->*find)());
    json_.EndArray();
    json_.Add("Count", count_);
    json_.EndObject();
    return absl::OkStatus();
  }

  absl::Status Services() {
    const std::string prefix = absl::StrCat(kLevelPrefix, SubjectOf(call_.node.scope));

    return state::ScanRows<UsageRow>(tables_, prefix, [&](const UsageRow& level) {
      const std::string name = level.key.substr(prefix.size());
      if (name.empty() || level.first > cutoff_ || !tables_.Get(Table::kServiceChanges, name) ||
          !call_.caller.Sees(Resource::kService, name)) {
        return true;
      }
      Add(LastLookup(name), [&] {
        json_.Add("Name", name);
        json_.Add("Instances", level.instances);
      });
      return true;
    });
  }

  bool IsIdle(const std::string& service) const { return !IsRecent(LastLookup(service)); }

  absl::Status Keys() {
    const uint64_t scope = call_.node.scope;
    KONSUL_ASSIGN_OR_RETURN(const Index flushed, state::LastChange(tables_, Table::kUsage));
    absl::Status status;
    tables_.Scan(Table::kKv, "", [&](absl::string_view stored, absl::string_view bytes) {
      const auto entry = record::Decode<kv::EntryView>(bytes);
      status = entry.status();
      if (!entry.ok()) return false;
      if (!entry->session.empty() || entry->modify_index > flushed.value ||
          !call_.caller.Sees(Resource::kKey, stored)) {
        return true;
      }
      const std::string key(stored);
      const size_t size = entry->value.size();
      uint64_t last = std::max(LastUse(scope, Used::kKey, key), LastUse(scope, Used::kFolder, ""));
      for (size_t slash = key.find('/'); slash != std::string::npos && !IsRecent(last);
           slash = key.find('/', slash + 1)) {
        last = std::max(last, LastUse(scope, Used::kFolder, key.substr(0, slash + 1)));
      }
      Add(last, [&] {
        json_.Add("Key", key);
        json_.Add("Bytes", size);
      });
      return true;
    });
    return status;
  }

  absl::Status Tokens() {
    if (call_.caller.identity == nullptr ||
        !call_.caller.Allows(Resource::kAcl, "", Access::kRead)) {
      return absl::OkStatus();
    }
    const std::string home = call_.node.scope == 0 ? "" : call_.node.name_space;
    const api::AgentTokens& own = call_.node.tokens;
    return state::ScanRows<acl::Token>(tables_, "", [&](const acl::Token& token) {
      absl::Time created;
      // A server uses its own tokens without making requests.
      const bool configured = token.secret == own.agent || token.secret == own.fallback ||
                              token.secret == own.registration || token.secret == own.replication;
      if (token.name_space != home || token.id == api::kAnonymousAccessor || configured ||
          !absl::ParseTime(absl::RFC3339_full, token.created, &created, nullptr) ||
          absl::ToUnixSeconds(created) > static_cast<int64_t>(cutoff_)) {
        return true;
      }
      Add(LastUse(0, Used::kToken, token.id), [&] {
        json_.Add("AccessorID", token.id);
        json_.Add("Description", token.description);
      });
      return true;
    });
  }

 private:
  // 0: never. The cutoff if this server has not flushed the use yet.
  uint64_t LastUse(uint64_t scope, Used kind, absl::string_view name) const {
    const api::Metering::Item item = ItemOf(scope, kind, name);
    if (meter_ != nullptr && meter_->IsUsed(item)) return cutoff_;
    const auto page = state::FindRow<UsageRow>(tables_, PageKey(PageOf(item)));
    if (!page.ok()) return cutoff_;
    if (!page->has_value()) return 0;
    uint64_t time = UINT32_MAX;
    for (uint64_t slot = 0; slot < kSlots; ++slot) {
      if ((SlotsOf(item) >> slot & 1U) != 0) time = std::min(time, TimeAt(**page, slot));
    }
    return time;
  }

  uint64_t LastLookup(const std::string& service) const {
    const uint64_t all = LastUse(call_.node.scope, Used::kServices, "");
    return std::max(all, LastUse(call_.node.scope, Used::kService, service));
  }

  bool IsRecent(uint64_t time) const { return time != 0 && time + resolution_ >= cutoff_; }

  void Add(uint64_t last_use, absl::FunctionRef<void()> members) {
    if (IsRecent(last_use) || ++count_ > limit_) return;
    json_.BeginObject();
    members();
    json_.Add("LastUsed", FormatTime(last_use));
    json_.EndObject();
  }

  const api::Call& call_;
  const state::ReadTxn& tables_;
  const Meter* const meter_;
  const uint64_t cutoff_, resolution_, limit_;
  JsonWriter& json_;
  uint64_t count_ = 0;
};

api::Answer ListIdle(api::Call& call) {
  const std::optional<Duration> time =
      record::ParseDuration(call.request.Query("for").value_or("720h"));
  if (!time || *time < 1s) {
    return absl::InvalidArgumentError("Invalid for: use a time of at least 1s, such as 720h");
  }
  KONSUL_ASSIGN_OR_RETURN(const auto limit, api::ParseNumber(call.request, "limit"));
  if (limit.value_or(0) > kLimitMax) {
    return absl::InvalidArgumentError(absl::StrCat("Invalid limit: at most ", kLimitMax));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTables(call));
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(*tables));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t since, ObservedSince(*tables));
  const uint64_t now = Now(call.node.env);
  const uint64_t cutoff = now - std::min(now, static_cast<uint64_t>(*time / 1s));
  const bool observed = since != 0 && since <= cutoff;
  JsonWriter json(call.request.HasQuery("pretty"));
  json.BeginObject();
  json.Add("Namespace", call.node.name_space);
  json.Add("For", record::FormatDuration(*time));
  json.Add("ObservedSince", FormatTime(since));
  json.Add("Observed", observed);
  Search search(call, *tables, cutoff, settings.Resolution(), limit.value_or(kLimitDefault), json);
  KONSUL_RETURN_IF_ERROR(search.List("Services", &Search::Services, observed));
  KONSUL_RETURN_IF_ERROR(search.List("Keys", &Search::Keys, observed));
  KONSUL_RETURN_IF_ERROR(search.List("Tokens", &Search::Tokens, observed));
  json.EndObject();
  KONSUL_RETURN_IF_ERROR(tables->status());
  return http::Response::Json(200, json.Take());
}

}  // namespace

absl::StatusOr<bool> IsIdleService(const api::Call& call, const state::ReadTxn& tables,
                                   const std::string& name, Duration time) {
  const uint64_t now = Now(call.node.env);
  const uint64_t cutoff = now - std::min(now, static_cast<uint64_t>(time / 1s));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t since, ObservedSince(tables));
  if (since == 0 || since > cutoff) return false;
  const std::string key = absl::StrCat(kLevelPrefix, SubjectOf(call.node.scope), name);
  KONSUL_ASSIGN_OR_RETURN(const auto level, state::FindRow<UsageRow>(tables, key));
  if (!level || level->first > cutoff) return false;
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(tables));
  JsonWriter unused(false);
  return Search(call, tables, cutoff, settings.Resolution(), 0, unused).IsIdle(name);
}

api::Endpoints IdleEndpoints() {
  return {{.method = "GET",
           .path = "/v1/usage/idle",
           .name = "usageIdle",
           .about = "List the services, keys and tokens that have not been used for some time.",
           .needs = api::kAnyToken,
           .handler = &ListIdle,
           .reads = api::Reads::kConsistency,
           .parameters = {"for", "limit"},
           .tenancy = api::Tenancy::kScoped}};
}

}  // namespace konsul::quota

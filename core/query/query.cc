#include "core/query/query.h"

#include <optional>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/catalog/service.h"
#include "core/query/reader.h"
#include "core/query/template.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/record/text.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::query {
namespace {

using state::Effects;
using state::Outcome;
using state::Table;

absl::Status Invalid(absl::string_view why) {
  return absl::FailedPreconditionError(absl::StrCat("Invalid prepared query: ", why));
}

absl::Status ValidateTtl(const std::string& ttl) {
  if (ttl.empty()) return absl::OkStatus();
  const std::optional<Duration> time = record::ParseDuration(ttl);
  if (!time) return Invalid(absl::StrCat("Bad DNS TTL '", ttl, "': time: invalid duration ", ttl));
  if (*time >= Duration::zero()) return absl::OkStatus();
  return Invalid(absl::StrCat("DNS TTL '", time->count(), "', must be >=0"));
}

absl::Status Delete(Effects& effects, const PreparedQuery& query) {
  for (const DerivedRow& row : RowsOf(query)) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(row.table, row.key));
  }
  return effects.Delete(Table::kQueries, query.id);
}

// Why no query may have this name; empty: it may.
absl::StatusOr<std::string> WhyNotNamed(const Effects& effects, const PreparedQuery& query) {
  const bool needs_none = query.name.empty() && !query.is_template();
  const auto other = needs_none ? std::nullopt : FindByName(effects.read(), query.name);
  if (other && *other != query.id) {
    return query.name.empty()
               ? "a query template with an empty name already exists"
               : absl::StrCat("name '", query.name, "' aliases an existing query name");
  }
  if (!query.name.empty() && effects.read().Get(Table::kQueries, query.name)) {
    return absl::StrCat("name '", query.name, "' aliases an existing query ID");
  }
  return "";
}

absl::Status EndWithSession(Effects& effects, absl::string_view session,
                            std::optional<absl::string_view> value) {
  if (value) return absl::OkStatus();
  std::vector<std::string> ids;  // a scan does not survive a write
  effects.read().ScanPrefix(Table::kSessionQueries, session, [&](absl::string_view key, auto) {
    ids.emplace_back(key.substr(session.size()));
    return true;
  });
  for (const std::string& id : ids) {
    KONSUL_RETURN_IF_ERROR(Apply(effects, Remove{id}).status());
  }
  return absl::OkStatus();
}

}  // namespace

const state::Trigger kEndsWithSession = {
    .table = Table::kSessions, .run = &EndWithSession, .scoped = true};

bool Failover::NeedsLevel() const {
  return critical_as_last_resort ||
         absl::c_any_of(targets, [](const Target& each) { return !each.service.empty(); });
}

absl::Status PreparedQuery::Validate() const {
  if (name.empty() && !is_template() && session.empty()) {
    return Invalid("Must be bound to a session");
  }
  if (name.size() > kNameMax) {
    return Invalid(absl::StrCat("Name is longer than ", kNameMax, " bytes"));
  }
  if (service.service.empty()) return Invalid("Must provide a Service name to query");
  if (const absl::Status good = catalog::ValidateMeta(service.node_meta); !good.ok()) {
    return Invalid(good.message());
  }
  KONSUL_RETURN_IF_ERROR(ValidateTtl(dns.ttl));
  return is_template() ? ValidateTemplate(*this) : absl::OkStatus();
}

std::vector<DerivedRow> RowsOf(const PreparedQuery& query) {
  std::vector<DerivedRow> rows;
  if (!query.name.empty() || query.is_template()) {
    rows.push_back({Table::kQueryNames, NameKey(query.name),
                    absl::StrCat(query.id, query.is_template() ? kTemplateMark : "")});
  }
  if (!query.session.empty()) {
    rows.push_back({Table::kSessionQueries, absl::StrCat(query.session, query.id), ""});
  }
  return rows;
}

// A query with a session is local, but may replace one that is not.
state::WrittenRows Store::ListWrites() const {
  state::WrittenRows rows = Remove{query.id}.ListWrites();
  if (query.session.empty())
    rows.insert(rows.begin(), state::WrittenRow{Table::kQueries, query.id});
  return rows;
}

state::OutcomeOr Apply(Effects& effects, const Store& store) {
  const PreparedQuery& query = store.query;
  // Both become keys of tables.
  if (query.id.size() != state::kSessionIdSize || query.name.size() > PreparedQuery::kNameMax) {
    return Outcome::Refused("a prepared query needs an id of 36 characters and a short name");
  }
  KONSUL_ASSIGN_OR_RETURN(const auto before,
                          state::FindRow<PreparedQuery>(effects.read(), query.id));
  if (before && store.is_new) {
    return Outcome::Refused(absl::StrCat("prepared query ", query.id, " exists"));
  }
  if (!before && !store.is_new) {
    return Outcome::Refused(
        absl::StrCat("Cannot modify non-existent prepared query: '", query.id, "'"));
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string why, WhyNotNamed(effects, query));
  if (!why.empty()) return Outcome::Refused(why);
  if (!query.session.empty() && (query.session.size() != state::kSessionIdSize ||
                                 !effects.read().Get(Table::kSessions, query.session))) {
    return Outcome::Refused(absl::StrCat("invalid session \"", query.session, "\""));
  }
  if (before) {
    for (const DerivedRow& row : RowsOf(*before)) {
      KONSUL_RETURN_IF_ERROR(effects.Delete(row.table, row.key));
    }
  }
  for (const DerivedRow& row : RowsOf(query)) {
    KONSUL_RETURN_IF_ERROR(effects.Put(row.table, row.key, row.value));
  }
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, query, before));
  return Outcome::Done();
}

absl::StatusOr<std::string> StoreReplica(Effects& effects, const PreparedQuery& query) {
  for (const DerivedRow& name : RowsOf(query)) {
    const std::string id(
        effects.read().Get(name.table, name.key).value_or("").substr(0, state::kSessionIdSize));
    KONSUL_ASSIGN_OR_RETURN(auto other, state::FindRow<PreparedQuery>(effects.read(), id));
    if (!other || other->id == query.id || !other->session.empty()) continue;
    other->name.clear();
    other->options = {};
    KONSUL_RETURN_IF_ERROR(Apply(effects, Store{*std::move(other)}).status());
  }
  const bool is_new = !effects.read().Get(Table::kQueries, query.id);
  KONSUL_ASSIGN_OR_RETURN(const Outcome outcome, Apply(effects, Store{query, is_new}));
  return outcome.error;
}

state::WrittenRows Remove::ListWrites() const {
  return {{.table = Table::kQueries, .key = id, .when = state::WrittenRow::When::kIfReplicated}};
}

state::OutcomeOr Apply(Effects& effects, const Remove& remove) {
  KONSUL_ASSIGN_OR_RETURN(const auto query,
                          state::FindRow<PreparedQuery>(effects.read(), remove.id));
  if (!query) {
    return Outcome::Refused(
        absl::StrCat("Cannot modify non-existent prepared query: '", remove.id, "'"));
  }
  KONSUL_RETURN_IF_ERROR(Delete(effects, *query));
  return Outcome::Done();
}

}  // namespace konsul::query

namespace konsul::record {

template struct Codec<query::PreparedQuery>;
template struct UnionCodec<query::Store>;
template struct UnionCodec<query::Remove>;
template void WriteJson(const query::PreparedQuery&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, query::PreparedQuery&);
template void WriteJson(const query::DnsOptions&, JsonWriter&);
template std::vector<Member> Describe<query::PreparedQuery>();

}  // namespace konsul::record

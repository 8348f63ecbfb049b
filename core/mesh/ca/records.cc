#include "core/mesh/ca/records.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "core/base/status.h"
#include "core/mesh/ca/trust_domain.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/rows.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::ca {
namespace {

absl::Status CheckKey(const std::string& key) {
  if (!key.empty() && key.size() <= state::TableStore::kMaxKeySize) return absl::OkStatus();
  return absl::InvalidArgumentError("a CA record has no valid ID");
}

// Makes `rows` the contents of their table.
template <typename Row>
absl::Status Replace(state::Effects& effects, const std::vector<Row>& rows) {
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::ListRows<Row>(effects.read()));
  for (const Row& old : before.rows) {
    if (absl::c_none_of(rows, [&](const Row& row) { return row.Key() == old.Key(); })) {
      KONSUL_RETURN_IF_ERROR(effects.Delete(Row::kTable, old.Key()));
    }
  }
  for (const Row& row : rows) {
    KONSUL_ASSIGN_OR_RETURN(const auto old, state::FindRow<Row>(effects.read(), row.Key()));
    KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, row, old));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status Root::Validate() const {
  if (certificate.empty()) return absl::InvalidArgumentError("a CA root has no certificate");
  return CheckKey(id);
}

absl::Status State::Validate() const { return CheckKey(name); }

const Root* Set::active() const {
  const auto found = absl::c_find_if(roots, [](const Root& root) { return root.active; });
  return found == roots.end() ? nullptr : &*found;
}

const Root* Set::Find(absl::string_view id) const {
  const auto found = absl::c_find_if(roots, [&](const Root& root) { return root.id == id; });
  return found == roots.end() ? nullptr : &*found;
}

state::OutcomeOr Apply(state::Effects& effects, const Set& set) {
  if (set.state.name != State::kCurrent || set.active() == nullptr ||
      !absl::c_all_of(set.roots, [](const Root& root) { return root.Validate().ok(); })) {
    return state::Outcome::Refused("the CA needs valid roots, one of which is active");
  }
  KONSUL_ASSIGN_OR_RETURN(const auto before,
                          state::FindRow<State>(effects.read(), State::kCurrent));
  if ((before ? before->modify_index : 0) != set.state.modify_index) return state::Outcome::No();
  State next = set.state;
  ++next.version;
  KONSUL_RETURN_IF_ERROR(Replace<State>(effects, {next}));
  KONSUL_RETURN_IF_ERROR(Replace(effects, set.roots));
  return state::Outcome::Done();
}

absl::StatusOr<Set> Load(const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(auto current, state::FindRow<State>(txn, State::kCurrent));
  KONSUL_ASSIGN_OR_RETURN(auto roots, state::ListRows<Root>(txn));
  std::stable_sort(roots.rows.begin(), roots.rows.end(),
                   [](const Root& a, const Root& b) { return a.create_index < b.create_index; });
  return Set{std::move(current).value_or(State()), std::move(roots.rows)};
}

absl::StatusOr<std::string> TrustDomain(const state::ReadTxn& txn, state::WatchSet* watch) {
  if (watch != nullptr) watch->Prefix(Root::kTable, "");
  std::string domain;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Root>(txn, "", [&](const Root& root) {
    if (root.active) domain = root.cluster + ".consul";
    return !root.active;
  }));
  return domain;
}

}  // namespace konsul::ca

namespace konsul::record {

template struct Codec<ca::Root>;
template struct Codec<ca::State>;
template struct Codec<ca::Report>;
template struct Codec<ca::Grant>;
template struct UnionCodec<ca::Set>;
template void WriteJson(const ca::Root&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, ca::Root&);
template std::vector<Member> Describe<ca::Root>();

}  // namespace konsul::record

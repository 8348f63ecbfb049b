// How ACL objects are selected and shown, shared by /v1/acl and /v1/browse. Functions with a
// ReadTxn suspend and fail as reading it does.
#ifndef KONSUL_CORE_ACL_LISTING_H_
#define KONSUL_CORE_ACL_LISTING_H_

#include <string>
#include <type_traits>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "core/acl/endpoints.h"
#include "core/acl/records.h"
#include "core/acl/tenancy.h"
#include "core/http/message.h"
#include "core/state/table_store.h"

namespace konsul::acl {

inline constexpr absl::string_view kHidden = "<hidden>";

template <typename Record>
constexpr bool kIsToken = std::is_same_v<Record, Token>;

// An expired token is gone, even before the leader has deleted it.
template <typename Record>
bool IsLive(const Record& object, WallTime now) {
  if constexpr (kIsToken<Record>) return object.Expiry() > now;
  return true;
}

// Replaces the credentials in its configuration by kHidden (provider.cc).
void HideSecrets(AuthMethod& method);

template <typename Record>
absl::Status Present(const state::ReadTxn& txn, bool with_secret, Record& object) {
  if constexpr (kIsToken<Record>) {
    if (!with_secret) object.secret = std::string(kHidden);
    if (absl::EqualsIgnoreCase(object.spelling, object.id)) object.id = object.spelling;
  }
  if constexpr (std::is_same_v<Record, AuthMethod>) {
    if (!with_secret) HideSecrets(object);
  }
  if constexpr (std::is_base_of_v<Grantor, Record>) return NameLinks(txn, object);
  return absl::OkStatus();
}

// Lists omit the large fields.
template <typename Record>
absl::Status PresentInList(const state::ReadTxn& txn, bool with_secret, Record& object) {
  if constexpr (std::is_same_v<Record, Policy>) object.rules.clear();
  if constexpr (std::is_same_v<Record, AuthMethod>) object.config.clear();
  return Present(txn, with_secret, object);
}

// What a list's parameters select.
struct Selection {
  explicit Selection(const http::Request& request)
      : name_space(StoredNamespace(request.name_space)),
        policy(request.Query("policy").value_or("")),
        role(request.Query("role").value_or("")),
        method(request.Query("authmethod").value_or("")),
        service(request.Query("servicename").value_or("")) {}

  template <typename Record>
  bool Has(const Record& object) const {
    if (object.name_space != name_space) return false;
    bool kept = true;
    if constexpr (std::is_base_of_v<Grantor, Record>) {
      kept = (policy.empty() || absl::c_linear_search(object.policies, Link{policy})) &&
             (service.empty() || absl::c_any_of(object.services, [&](const auto& each) {
                return each.name == service;
              }));
    }
    if constexpr (kIsToken<Record>)
      kept = kept && (role.empty() || absl::c_linear_search(object.roles, Link{role}));
    if constexpr (requires { object.auth_method; }) {
      kept = kept && (method.empty() || absl::EqualsIgnoreCase(object.auth_method, method));
    }
    return kept;
  }

  std::string name_space, policy, role, method, service;
};

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_LISTING_H_

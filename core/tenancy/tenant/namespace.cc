#include "core/tenancy/tenant/namespace.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "core/api/caller.h"
#include "core/api/namespaces.h"
#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/rows.h"

namespace konsul::tenant {
namespace {

constexpr size_t kDescriptionMax = 4096, kLinksMax = 256;
constexpr size_t kMetaMax = 64, kMetaKeyMax = 128, kMetaValueMax = 512;

absl::Status AtMost(absl::string_view what, size_t size, size_t limit) {
  if (size <= limit) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat(what, ": ", size, " exceeds the limit of ", limit));
}

}  // namespace

std::optional<WallTime> ParseExpiry(const std::string& text) {
  absl::Time time;
  if (!absl::ParseTime(absl::RFC3339_full, text, &time, nullptr)) return std::nullopt;
  return WallTime{absl::ToUnixNanos(time)};
}

absl::Status Namespace::Validate() const {
  KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(name));
  if ((id == 0) != (name == api::kDefaultNamespace)) {
    return absl::InvalidArgumentError("Only the default namespace has the ID 0");
  }
  if (id == 0 && (quota.keys | quota.bytes | quota.instances | quota.sessions) != 0) {
    return absl::InvalidArgumentError(
        "Quota: the default namespace has no limit on Keys, Bytes, Instances or Sessions; move "
        "the data to another namespace to limit it");
  }
  if (id == 0 && suspended) {
    return absl::InvalidArgumentError("The default namespace cannot be suspended; suspend a token");
  }
  KONSUL_RETURN_IF_ERROR(AtMost("Description bytes", description.size(), kDescriptionMax));
  KONSUL_RETURN_IF_ERROR(AtMost("ACLs.PolicyDefaults", acls.policies.size(), kLinksMax));
  KONSUL_RETURN_IF_ERROR(AtMost("ACLs.RoleDefaults", acls.roles.size(), kLinksMax));
  KONSUL_RETURN_IF_ERROR(AtMost("Meta entries", meta.size(), kMetaMax));
  for (const auto& [key, value] : meta) {
    KONSUL_RETURN_IF_ERROR(AtMost("Meta key bytes", key.size(), kMetaKeyMax));
    KONSUL_RETURN_IF_ERROR(AtMost("Meta value bytes", value.size(), kMetaValueMax));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::optional<Namespace>> Find(const state::ReadTxn& txn, absl::string_view name) {
  KONSUL_ASSIGN_OR_RETURN(auto row, state::FindRow<Namespace>(txn, name));
  if (row || name != api::kDefaultNamespace) return row;
  return Namespace{.name = std::string(name),
                   .description = "Builtin Default Namespace",
                   .create_index = 1,
                   .modify_index = 1};
}

}  // namespace konsul::tenant

namespace konsul::record {

template struct Codec<tenant::Namespace>;
template void WriteJson(const tenant::Namespace&, JsonWriter&);
template void WriteJson(const tenant::Quota&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, tenant::Namespace&);
template absl::Status ReadJson(const boost::json::value&, Others, tenant::Quota&);
template absl::Status ReadJson(const boost::json::value&, Others, tenant::Link&);
template std::vector<Member> Describe<tenant::Namespace>();

}  // namespace konsul::record

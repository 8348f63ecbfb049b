#include "core/acl/directory.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "core/acl/relations.h"
#include "core/acl/tenancy.h"
#include "core/api/namespaces.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"

namespace konsul::acl {
namespace {

constexpr size_t kMethodNameMax = 128, kNameMax = 1024, kGroupsMax = 4096;
constexpr size_t kUserBytesMax = 256 << 10;  // of groups and credential

absl::Status Invalid(absl::string_view noun, absl::string_view what) {
  return absl::FailedPreconditionError(absl::StrCat("Invalid ", noun, ": ", what));
}

absl::Status ValidateCommon(absl::string_view noun, const Object& object, absl::string_view id,
                            absl::string_view method) {
  if (!CheckUuid(id).ok()) return Invalid(noun, "its ID is not a valid UUID");
  if (object.description.size() > kDescriptionMax)
    return Invalid(noun, absl::StrCat("the Description has more than ", kDescriptionMax, " bytes"));
  if (method.size() > kMethodNameMax) return Invalid(noun, "the AuthMethod is too long");
  if (!object.name_space.empty() &&
      (IsDefault(object.name_space) || !api::ValidateNamespace(object.name_space).ok())) {
    return Invalid(noun, "its Namespace is not a valid name");
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status Assignment::Validate() const {
  constexpr absl::string_view kWhat = "Assignment";
  KONSUL_RETURN_IF_ERROR(ValidateCommon(kWhat, *this, id, auth_method));
  if (!user.empty() + !group.empty() + !accessor.empty() != 1)
    return Invalid(kWhat, "set exactly one of User, Group and AccessorID");
  if (auth_method.empty() == accessor.empty())
    return Invalid(kWhat, "User and Group need an AuthMethod, and AccessorID takes none");
  if (!IsDefault(method_namespace))
    return Invalid(kWhat, "the auth method must be in the role's namespace or the default one");
  if (user.size() + group.size() > kNameMax)
    return Invalid(kWhat, absl::StrCat("the User or Group has more than ", kNameMax, " bytes"));
  if (!accessor.empty() && !CheckUuid(accessor).ok())
    return Invalid(kWhat, "the AccessorID is not a valid UUID");
  if (!CheckUuid(role.id).ok()) return Invalid(kWhat, "no Role is set");
  absl::Time time;
  if (!expires.empty() && !absl::ParseTime(absl::RFC3339_full, expires, &time, nullptr))
    return Invalid(kWhat, "the ExpirationTime is not a time such as 2030-01-02T03:04:05Z");
  return absl::OkStatus();
}

WallTime Assignment::Expiry() const {
  Token token;
  if (!mutation::On(Mutation::kAssignmentNeverExpires)) token.expires = expires;
  return token.Expiry();
}

std::string AssignmentId(const Assignment& assignment) {
  return DerivedUuid(absl::StrCat(assignment.expires.empty() ? "permanent " : "temporary ",
                                  assignment.role.id, SubjectOf(assignment)));
}

absl::Status User::Validate() const {
  constexpr absl::string_view kWhat = "User";
  KONSUL_RETURN_IF_ERROR(ValidateCommon(kWhat, *this, id, auth_method));
  if (auth_method.empty() || name.empty() || name.size() > kNameMax)
    return Invalid(kWhat,
                   absl::StrCat("it needs an AuthMethod and a Name of 1 to ", kNameMax, " bytes"));
  size_t bytes = credential.size();
  for (const std::string& group : groups) bytes += group.size();
  if (groups.size() > kGroupsMax || bytes > kUserBytesMax) {
    return Invalid(
        kWhat, absl::StrCat("the identity provider reports ", groups.size(), " groups in ", bytes,
                            " bytes; the limits are ", kGroupsMax, " and ", kUserBytesMax));
  }
  return absl::c_is_sorted(groups) ? absl::OkStatus() : Invalid(kWhat, "its Groups are not sorted");
}

void User::SetGroups(std::vector<std::string> names) {
  groups = std::move(names);
  std::erase(groups, "");
  absl::c_sort(groups);
  groups.erase(std::unique(groups.begin(), groups.end()), groups.end());
}

std::string UserId(absl::string_view method, absl::string_view name) {
  return DerivedUuid(absl::StrCat("user ", method, "/", name));
}

}  // namespace konsul::acl

namespace konsul::record {

template struct Codec<acl::Assignment>;
template struct Codec<acl::User>;
template struct Codec<acl::SyncState>;
template struct UnionCodec<acl::SyncUsers>;
template void WriteJson(const acl::Assignment&, JsonWriter&);
template void WriteJson(const acl::User&, JsonWriter&);
template std::vector<Member> Describe<acl::Assignment>();
template std::vector<Member> Describe<acl::User>();

}  // namespace konsul::record

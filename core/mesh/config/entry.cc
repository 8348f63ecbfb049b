#include "core/mesh/config/entry.h"

#include <boost/json/monotonic_resource.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <boost/system/error_code.hpp>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/mesh/config/schema.h"
#include "core/mesh/config/tenancy.h"
#include "core/mesh/defaults/name.h"
#include "core/record/codec.h"
#include "core/record/codec_impl.h"
#include "core/state/table_store.h"

namespace konsul::mesh {
namespace {

// Null if it is malformed.
boost::json::value Parsed(const std::string& body, const boost::json::storage_ptr& storage) {
  boost::system::error_code error;
  return boost::json::parse(body, error, storage);
}

// Allocating and freeing each member of a large entry by itself would stall the event loop.
boost::json::storage_ptr StorageFor(const std::string& body) {
  constexpr size_t kLargeBytes = 64 << 10;
  if (body.size() < kLargeBytes) return {};
  return boost::json::make_shared_resource<boost::json::monotonic_resource>(body.size());
}

}  // namespace

std::string EntryKey(absl::string_view kind, absl::string_view name) {
  return absl::StrCat(kind, absl::string_view("\0", 1), absl::AsciiStrToLower(name));
}

std::string EntryKey(absl::string_view kind, absl::string_view name, absl::string_view space) {
  return EntryKey(kind, Name(name, space).Key());
}

// Replicas of all versions must agree on this, so it knows nothing of the schema.
absl::Status Entry::Validate() const {
  if (kind.empty() || name.empty() || absl::StrContains(kind + name, '\0') ||
      Key().size() > state::TableStore::kMaxKeySize) {
    return absl::InvalidArgumentError("the kind or the name of a config entry is malformed");
  }
  if (body.size() > kEntryBytesMax) {
    return absl::InvalidArgumentError(absl::StrCat("the entry is too large: ", body.size(),
                                                   " bytes, and the limit is ", kEntryBytesMax));
  }
  boost::json::monotonic_resource arena;
  if (Parsed(body, &arena).is_object()) return absl::OkStatus();
  return absl::InvalidArgumentError("the body of a config entry is not a JSON object");
}

boost::json::object Entry::Json() const {
  boost::json::object json(StorageFor(body));
  json["Kind"] = kind;
  json["Name"] = name;
  boost::json::value members = Parsed(body, json.storage());
  if (members.is_object()) {
    for (auto& member : members.get_object()) json.emplace(member.key(), std::move(member.value()));
  }
  json["CreateIndex"] = create_index;
  json["ModifyIndex"] = modify_index;
  return json;
}

boost::json::object Entry::Shown() const {
  boost::json::object json = Json();
  if (HasQualifiedNames(*this)) UnfoldNames(json);
  return json;
}

}  // namespace konsul::mesh

template struct konsul::record::Codec<konsul::mesh::Entry>;

#include "cmd/konsulctl/apply/journal.h"

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/json.h"
#include "core/archive/sha256.h"
#include "core/base/status.h"
#include "storage/crypt/cipher.h"

namespace konsul::ctl::apply {
namespace {

// A part is in base64 twice when it is sent in a transaction of at most 512 KiB.
constexpr size_t kPartBytes = 256 << 10, kJournalBytesMax = 16 << 20;

json::value Encode(const Value& value) { return value ? json::value(*value) : json::value(); }
Value Decode(const json::value& value) {
  return value.is_object() ? Value(value.get_object()) : std::nullopt;
}

std::string Encode(const Groups& groups) {
  json::array all;
  for (size_t group = 0; group < groups.size(); ++group) {
    for (const Change& change : groups[group]) {
      all.push_back(json::object{{"Group", group},
                                 {"Datacenter", change.id.scope.datacenter},
                                 {"Namespace", change.id.scope.name_space},
                                 {"Type", static_cast<int>(change.id.type)},
                                 {"Name", change.id.name},
                                 {"Before", Encode(change.live.value)},
                                 {"RecordBefore", change.live.record},
                                 {"After", Encode(change.value)},
                                 {"RecordAfter", change.record}});
    }
  }
  return json::serialize(all);
}

bool Append(const std::string& text, Groups& groups) {
  json::parse_options options;
  options.max_depth = 256;
  options.allow_invalid_utf8 = true;
  boost::system::error_code error;
  const json::value all = json::parse(text, error, {}, options);
  if (!all.is_array()) return false;
  uint64_t group = UINT64_MAX;
  for (const json::value& item : all.get_array()) {
    if (!item.is_object() || Number(item.get_object(), "Type") >= std::size(kTypeNames))
      return false;
    const json::object& each = item.get_object();
    if (std::exchange(group, Number(each, "Group")) != Number(each, "Group")) groups.emplace_back();
    groups.back().push_back(
        {{{Text(each, "Datacenter"), Text(each, "Namespace")},
          static_cast<Type>(Number(each, "Type")),
          Text(each, "Name")},
         {.value = Decode(At(each, "Before")), .record = Text(each, "RecordBefore")},
         Decode(At(each, "After")),
         Text(each, "RecordAfter")});
  }
  return true;
}

absl::StatusOr<crypt::Cipher> CipherOf(Cluster& cluster) {
  KONSUL_ASSIGN_OR_RETURN(const std::string secret, cluster.Secret());
  archive::Sha256 hash;
  hash.Add("konsul rollout " + secret);
  return crypt::Cipher(absl::HexStringToBytes(hash.TakeHex()));
}

}  // namespace

Journal::Journal(Cluster& cluster, const std::string& owner)
    : cluster_(cluster),
      marker_(absl::StrCat(kOwners, "rollouts/", owner)),
      folder_(FolderOf(owner)) {}

absl::StatusOr<Journal> Journal::Read(Cluster& cluster, const std::string& owner) {
  Journal journal(cluster, owner);
  const auto read = [&](const std::string& key) -> absl::StatusOr<Value> {
    KONSUL_ASSIGN_OR_RETURN(const Live live, cluster.ReadKey(cluster.home(), key));
    if (!live.value) return Value();
    return Value(ParseObject(Text(*live.value, "Value")).value_or(json::object()));
  };
  KONSUL_ASSIGN_OR_RETURN(const Value marker, read(journal.marker_));
  if (!marker) return journal;
  journal.unfinished_ = true;
  journal.runs_ = ArrayAt(*marker, "Runs");
  if (journal.runs_.empty()) journal.runs_.emplace_back("");  // an older konsulctl stored nothing
  KONSUL_ASSIGN_OR_RETURN(crypt::Cipher cipher, CipherOf(cluster));
  for (const json::value& run : journal.runs_) {
    const std::string prefix = absl::StrCat(journal.folder_, TextOf(run), "/");
    std::string sealed, text;
    for (size_t i = 0; sealed.size() <= kJournalBytesMax + kPartBytes; ++i) {
      KONSUL_ASSIGN_OR_RETURN(const Value part, read(absl::StrCat(prefix, i)));
      std::string bytes;
      if (!part || !absl::Base64Unescape(Text(*part, "Data"), &bytes) || bytes.empty()) break;
      sealed += bytes;
    }
    journal.complete_ &= cipher.Decrypt(prefix, sealed, text) && Append(text, journal.earlier_);
  }
  return journal;
}

absl::Status Journal::Store(const std::string& run, const Groups& planned) {
  const std::string prefix = absl::StrCat(folder_, run, "/"), text = Encode(planned);
  if (text.size() > kJournalBytesMax) return absl::OutOfRangeError("they exceed 16 MiB");
  KONSUL_ASSIGN_OR_RETURN(crypt::Cipher cipher, CipherOf(cluster_));
  std::string sealed;
  cipher.Encrypt(cluster_.env().secrets, prefix, text, sealed);
  for (size_t i = 0; i * kPartBytes < sealed.size(); ++i) {
    const json::object part = {
        {"Data", absl::Base64Escape(sealed.substr(i * kPartBytes, kPartBytes))}};
    KONSUL_RETURN_IF_ERROR(cluster_.Commit(
        cluster_.home(), KeyOperation("set", absl::StrCat(prefix, i), 0, json::serialize(part))));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> Journal::Begin(const Groups& planned) {
  const std::string run = absl::BytesToHexString(crypt::DrawSalt(cluster_.env().secrets));
  const absl::Status stored = Store(run, planned);
  if (!stored.ok()) {
    // The parts must not use up a quota that the rollout needs.
    KONSUL_RETURN_IF_ERROR(
        cluster_.Commit(cluster_.home(), KeyOperation("delete-tree", folder_ + run + "/")));
  }
  runs_.emplace_back(run);
  const std::string marker = json::serialize(json::object{{"Runs", runs_}});
  KONSUL_RETURN_IF_ERROR(cluster_.Commit(cluster_.home(), KeyOperation("set", marker_, 0, marker)));
  return std::string(stored.message());
}

absl::Status Journal::Clear() {
  return cluster_.Commit(cluster_.home(), json::array{KeyOperation("delete", marker_),
                                                      KeyOperation("delete-tree", folder_)});
}

}  // namespace konsul::ctl::apply

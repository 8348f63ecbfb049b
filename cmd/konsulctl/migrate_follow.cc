// `migrate copy -follow`: a three-way merge of the source's keys, the keys here, and a record of
// their last common content. Only a key that still has that content here is written, with CAS.
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/migrate_keys.h"
#include "cmd/konsulctl/snapshot_text.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/state/meta.h"

namespace konsul::ctl {
namespace {

// A hash of a key's flags and value.
using Content = uint64_t;
constexpr Content kAbsent = 0;

const KvPair* FindPair(const KeyTree& tree, const std::string& key) {
  const auto found = tree.find(key);
  return found == tree.end() ? nullptr : &found->second;
}

Content ContentOf(const KvPair* pair) {
  return pair == nullptr ? kAbsent : HashContent(pair->value, pair->flags) | 1U;
}

// The content that each key had when both clusters last agreed on it. It is stored in keys, so that
// it outlasts the process (docs/internals/formats/kv.md#records-of-a-migration).
class CommonContents {
 public:
  CommonContents(Api& api, const std::string& prefix)
      : api_(api), folder_(absl::StrCat(kFollowerRecords, absl::Hex(HashContent(prefix)), "/")) {}

  absl::Status Load() {
    const absl::StatusOr<KeyTree> stored = ReadKeyTree(api_, folder_);
    if (absl::IsPermissionDenied(stored.status())) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(stored_, stored);
    for (const auto& [name, shard] : stored_) {
      for (absl::string_view rest = shard.value; rest.size() >= 2 * kHalf;
           rest.remove_prefix(2 * kHalf)) {
        contents_[state::DecodeU64(rest.substr(0, kHalf)).value_or(0)] =
            state::DecodeU64(rest.substr(kHalf, kHalf)).value_or(kAbsent);
      }
    }
    return absl::OkStatus();
  }

  Content Get(const std::string& key) const {
    const auto found = contents_.find(HashContent(key));
    return found == contents_.end() ? kAbsent : found->second;
  }
  void Set(const std::string& key, Content content) { contents_[HashContent(key)] = content; }
  // Forgets the keys that neither cluster has.
  void Keep(const std::set<std::string>& keys) {
    std::set<uint64_t> hashes;
    for (const std::string& key : keys) hashes.insert(HashContent(key));
    std::erase_if(contents_, [&](const auto& each) { return !hashes.contains(each.first); });
  }

  // Writes only the shards that have changed. Returns why one of them was refused, or nothing.
  absl::StatusOr<std::string> Store() {
    KeyTree shards;
    for (const auto& [name, shard] : stored_) shards[name] = {};
    for (const auto& [key, content] : contents_) {
      shards[absl::StrCat(folder_, key % kShards)].value +=
          state::EncodeU64(key) + state::EncodeU64(content);
    }
    KeyWriter writer(api_);
    for (const auto& [name, shard] : shards) {
      if (shard.value != stored_[name].value) KONSUL_RETURN_IF_ERROR(writer.Add(name, &shard));
    }
    KONSUL_RETURN_IF_ERROR(writer.Finish());
    if (!writer.refused.empty()) return writer.refused.begin()->second;
    stored_ = std::move(shards);
    return "";
  }

 private:
  static constexpr size_t kShards = 64, kHalf = sizeof(uint64_t);

  Api& api_;
  const std::string folder_;
  std::map<uint64_t, Content> contents_;  // by the hash of the key
  KeyTree stored_;
};

class KeyFollower {
 public:
  KeyFollower(Api& api, const std::string& prefix, bool remove)
      : api_(api), prefix_(prefix), remove_(remove), common_(api, prefix) {}

  absl::Status Run(Api& source) {
    KONSUL_RETURN_IF_ERROR(common_.Load());
    client::Follower follower(source.env(), {.wait = kSourceWait});
    while (true) {
      KONSUL_ASSIGN_OR_RETURN(const KeyTree there, ReadKeyTree(source, prefix_, &follower));
      for (bool is_settled = false; !is_settled;) {
        KONSUL_ASSIGN_OR_RETURN(is_settled, Round(there));
      }
    }
  }

 private:
  // Why a key that differs must stay as it is here, or nothing.
  static std::string ConflictOf(const KvPair* here, Content common) {
    if (here != nullptr && !here->session.empty()) return "it is locked here";
    if (ContentOf(here) == common) return "";
    return here == nullptr ? "it was deleted here" : "it was written here";
  }

  // Returns false if a key changed here meanwhile, so that the round must be repeated.
  absl::StatusOr<bool> Round(const KeyTree& there) {
    KONSUL_ASSIGN_OR_RETURN(const KeyTree here, ReadKeyTree(api_, prefix_));
    std::set<std::string> keys, written, problems;
    for (const KeyTree* tree : {&there, &here}) {
      for (const auto& [key, pair] : *tree) keys.insert(key);
    }
    common_.Keep(keys);
    KeyWriter writer(api_);
    for (const std::string& key : keys) {
      const KvPair *original = FindPair(there, key), *copy = FindPair(here, key);
      if (ContentOf(original) == ContentOf(copy)) {
        common_.Set(key, ContentOf(copy));
        continue;
      }
      const bool was_copied = common_.Get(key) != kAbsent;
      if (original == nullptr && !(remove_ && was_copied)) continue;
      if (const std::string why = ConflictOf(copy, common_.Get(key)); !why.empty()) {
        problems.insert(absl::StrCat("Conflict: key ", Printable(key), " is not followed, because ",
                                     why, ". To follow it again, make it equal in both clusters"));
        continue;
      }
      KONSUL_RETURN_IF_ERROR(writer.Add(key, original, copy == nullptr ? 0 : copy->modify_index));
      written.insert(key);
    }
    KONSUL_RETURN_IF_ERROR(writer.Finish());
    CopiedKeys copied = {.refused = writer.refused};
    for (const std::string& key : written) {
      if (writer.HasFailed(key)) continue;
      common_.Set(key, ContentOf(FindPair(there, key)));
      ++(there.contains(key) ? copied.written : copied.deleted);
    }
    const bool has_conflicts = !problems.empty() || !writer.outdated.empty();
    if (!copied.refused.empty()) problems.insert(DescribeRefused(copied.refused));
    KONSUL_RETURN_IF_ERROR(StoreCommon(problems));
    Tell(std::move(problems));
    if (copied.written + copied.deleted > 0)
      std::cout << copied.Summary(there.size(), has_conflicts) << std::flush;
    return writer.outdated.empty();
  }

  absl::Status StoreCommon(std::set<std::string>& problems) {
    const absl::StatusOr<std::string> stored = common_.Store();
    if (!absl::IsPermissionDenied(stored.status())) KONSUL_RETURN_IF_ERROR(stored.status());
    const std::string why = stored.value_or("permission denied");
    if (why.empty()) return absl::OkStatus();
    problems.insert(
        absl::StrCat("Warning: cannot write below ", kFollowerRecords, " (", why,
                     "). After a restart, keys that were deleted here are copied again"));
    return absl::OkStatus();
  }

  // Each problem once, for as long as it lasts.
  void Tell(std::set<std::string> problems) {
    for (const std::string& each : problems) {
      if (!told_.contains(each)) std::cerr << each << '\n';
    }
    told_ = std::move(problems);
  }

  Api& api_;
  const std::string prefix_;
  const bool remove_;
  CommonContents common_;
  std::set<std::string> told_;
};

}  // namespace

absl::Status FollowKeys(Api& source, Api& api, const std::string& prefix, bool remove) {
  return KeyFollower(api, prefix, remove).Run(source);
}

}  // namespace konsul::ctl

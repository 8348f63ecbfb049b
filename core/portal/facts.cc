#include "core/portal/facts.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/catalog/dependencies.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/kv/schema/store.h"
#include "core/mesh/config/entry.h"
#include "core/record/json_view.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/timeline/timeline.h"

namespace konsul::portal {
namespace {

using api::Resource;
using state::Table;

constexpr size_t kListedMax = 64;  // tags, dependencies and prefixes of one service

class Collector {
 public:
  Collector(const state::ReadTxn& tables, const api::Caller& caller, const std::string& name)
      : tables_(tables), caller_(caller), profile_{name} {}

  absl::StatusOr<std::optional<Profile>> Run() {
    const std::string prefix = state::ServiceNamePrefix(profile_.name);
    absl::Status status;
    tables_.ScanPrefix(Table::kServiceNames, prefix, [&](absl::string_view key, absl::string_view) {
      status = AddInstance(std::string(key.substr(prefix.size())));
      return status.ok();
    });
    KONSUL_RETURN_IF_ERROR(status);
    KONSUL_RETURN_IF_ERROR(AddEntry());
    if (profile_.instances == 0 && !profile_.has_entry) return std::nullopt;
    const std::string& name = profile_.name;
    profile_.tags.assign(tags_.begin(), tags_.end());
    profile_.depends_on.assign(needs_.begin(), needs_.end());
    profile_.in_mesh |= Has(Table::kServiceChanges, state::ServiceNameKey(name + "-sidecar-proxy"));
    profile_.has_intentions = caller_.Sees(Resource::kIntention, name) &&
                              Has(mesh::Entry::kTable, mesh::EntryKey(mesh::kServiceIntentions,
                                                                      name, caller_.name_space));
    if (prefixes_.empty()) Keep(prefixes_, timeline::DefaultPrefixes(name));
    for (const std::string& each : prefixes_) KONSUL_RETURN_IF_ERROR(AddKeys(each));
    KONSUL_CHECK(profile_.nodes <= profile_.instances && profile_.healthy <= profile_.instances);
    return std::move(profile_);
  }

 private:
  static void Keep(std::set<std::string>& kept, const std::vector<std::string>& texts) {
    for (const std::string& each : texts) {
      const absl::string_view text = absl::StripAsciiWhitespace(each);
      if (!text.empty()) kept.emplace(text);
      if (kept.size() > kListedMax) kept.erase(std::prev(kept.end()));
    }
  }

  bool Has(Table table, const std::string& key) const {
    return key.size() <= state::TableStore::kMaxKeySize && tables_.Get(table, key);
  }

  absl::Status AddInstance(const std::string& key) {
    KONSUL_ASSIGN_OR_RETURN(auto instance, state::FindRow<catalog::Service>(tables_, key));
    if (!instance || instance->kind == catalog::kConnectProxy ||
        !caller_.Sees(Resource::kNode, instance->node))
      return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const auto own,
                            catalog::ListChecksWithoutTags(tables_, instance->node, instance->id));
    KONSUL_ASSIGN_OR_RETURN(const auto of_node,
                            catalog::ListChecksWithoutTags(tables_, instance->node, ""));
    const auto fails = [](const catalog::Check& check) { return check.status == "critical"; };
    // Only an agent lets a TTL expire.
    const bool has_agent = std::ranges::count(of_node, state::kAliveCheck, &catalog::Check::id) > 0;
    const auto runs = [&](const catalog::Check& check) {
      return !catalog::IsMaintenance(check.id) && !check.type.empty() && check.type != "alias" &&
             (check.type != "ttl" || has_agent);
    };
    profile_.name = instance->name;
    ++profile_.instances;
    profile_.healthy += std::ranges::none_of(own, fails) && std::ranges::none_of(of_node, fails);
    profile_.unchecked += std::ranges::none_of(own, runs);
    // Instances are sorted by node.
    profile_.nodes += !absl::EqualsIgnoreCase(std::exchange(node_, instance->node), instance->node);
    profile_.in_mesh |= !catalog::ConnectedName(*instance).empty();
    Keep(tags_, instance->tags);
    Keep(needs_, absl::StrSplit(instance->meta[catalog::kDependsOn], ','));
    Keep(prefixes_, absl::StrSplit(instance->meta[timeline::kPrefixesMeta], ','));
    for (size_t i = 0; i < std::size(kLabels); ++i) {
      const std::string& text = instance->meta[kLabels[i].meta];
      if (text.empty() || instance->modify_index < set_at_[i] ||
          (kLabels[i].is_link && !IsLink(text)))
        continue;
      profile_.*kLabels[i].member = text;
      set_at_[i] = instance->modify_index;
    }
    return absl::OkStatus();
  }

  absl::Status AddEntry() {
    const std::string key = mesh::EntryKey(kCatalogEntry, profile_.name, caller_.name_space);
    KONSUL_ASSIGN_OR_RETURN(const auto row, state::FindRow<mesh::Entry>(tables_, key));
    if (!row) return absl::OkStatus();
    const boost::json::value shown = row->Shown();
    const record::JsonView entry(shown);
    profile_.has_entry = true;
    if (profile_.instances == 0) profile_.name = entry["Name"].Text();
    profile_.page = entry["Page"].Text();
    for (const Label& label : kLabels)
      profile_.*label.member = entry[label.field].Text(profile_.*label.member);
    return absl::OkStatus();
  }

  absl::Status AddKeys(const std::string& prefix) {
    if (prefix.size() > schema::kPrefixBytesMax ||
        !caller_.Allows(Resource::kKey, prefix, api::Access::kRead))
      return absl::OkStatus();
    const auto any = [&](Table table, const std::string& start) {
      bool found = false;
      tables_.ScanPrefix(table, start, [&](absl::string_view key, absl::string_view) {
        found = caller_.Allows(Resource::kKey, key.substr(start.size() - prefix.size()),
                               api::Access::kRead);
        return !found;
      });
      return found;
    };
    profile_.has_keys |= any(Table::kKv, prefix);
    KONSUL_ASSIGN_OR_RETURN(const auto above, schema::SchemasOf(tables_, prefix));
    profile_.has_schema |= !above.empty() || any(Table::kKvSchemas, schema::RowKey(prefix));
    return absl::OkStatus();
  }

  const state::ReadTxn& tables_;
  const api::Caller& caller_;
  Profile profile_;
  std::string node_;  // of the previous instance
  std::set<std::string> tags_, needs_, prefixes_;
  std::array<uint64_t, std::size(kLabels)> set_at_ = {};  // the newest registration wins
};

}  // namespace

absl::StatusOr<std::optional<Profile>> ReadProfile(const state::ReadTxn& tables,
                                                   const api::Caller& caller,
                                                   const std::string& name) {
  return Collector(tables, caller, name).Run();
}

}  // namespace konsul::portal

#include "core/event/recipients.h"

#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/node.h"
#include "core/filter/regex.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::event {
namespace {

// Bytes times steps of regular expressions in one time slice: about a millisecond.
constexpr size_t kWorkPerSlice = 50'000;

std::string HashOf(absl::string_view node) {
  return state::EncodeU64(HashContent(state::NodeKey(node), 0));
}

}  // namespace

absl::StatusOr<std::string> RecipientsOf(const state::ReadTxn& txn, const Event& event,
                                         absl::FunctionRef<absl::Status()> yield) {
  KONSUL_ASSIGN_OR_RETURN(const auto nodes, filter::Regex::Compile(event.node_filter));
  KONSUL_ASSIGN_OR_RETURN(const auto services, filter::Regex::Compile(event.service_filter));
  KONSUL_ASSIGN_OR_RETURN(const auto tags, filter::Regex::Compile(event.tag_filter));
  absl::Status yielded;
  size_t work = 0;
  const auto finds = [&](const filter::Regex& regex, const std::string& text) {
    work += regex.size() * text.size();
    if (work > kWorkPerSlice) {
      yielded.Update(yield());
      work = 0;
    }
    return regex.Finds(text);
  };
  std::set<std::string> hashes;
  const auto add_node = [&](const catalog::Node& node) {
    if (finds(nodes, node.name)) hashes.insert(HashOf(node.name));
    return yielded.ok();
  };
  const auto add_service = [&](const catalog::Service& service) {
    const auto has_tag = [&](const std::string& tag) { return finds(tags, tag); };
    if ((finds(services, service.name) || finds(services, service.id)) &&
        (event.tag_filter.empty() || absl::c_any_of(service.tags, has_tag))) {
      add_node({.name = service.node});
    }
    return yielded.ok();
  };
  KONSUL_RETURN_IF_ERROR(event.service_filter.empty()
                             ? state::ScanRows<catalog::Node>(txn, "", add_node)
                             : state::ScanRows<catalog::Service>(txn, "", add_service));
  KONSUL_RETURN_IF_ERROR(yielded);
  return absl::StrCat("1", absl::StrJoin(hashes, ""));
}

bool IsFor(const Event& event, absl::string_view node) {
  if (!event.recipients.empty()) return absl::StrContains(event.recipients, HashOf(node));
  if (event.node_filter.empty()) return true;
  const auto nodes = filter::Regex::Compile(event.node_filter);
  return nodes.ok() && nodes->Finds(node);
}

}  // namespace konsul::event

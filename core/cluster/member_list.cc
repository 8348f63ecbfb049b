// GET /v1/agent/members. The list of a large pool has tens of megabytes, so it is written while it
// is sent.
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/api/endpoint.h"
#include "core/api/filtering.h"
#include "core/api/reply.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/reader.h"
#include "core/cluster/agent.h"
#include "core/gossip/pool.h"
#include "core/http/reply_memory.h"

namespace konsul::cluster {
namespace {

constexpr size_t kMembersPerPiece = 128;

class MemberBody final : public http::BodyStream {
 public:
  MemberBody(const api::Call& call, std::vector<gossip::Member> members)
      : node_(call.node),
        members_(std::move(members)),
        json_(call.request.HasQuery("pretty"), call.request.name_space),
        memory_(node_.replies) {
    memory_.Add(members_.size() * sizeof(gossip::Member));
    json_.BeginArray();
  }

  absl::StatusOr<Step> Next(std::string& out) override {
    KONSUL_RETURN_IF_ERROR(node_.env.scheduler.YieldInBackground());
    for (size_t i = 0; i < kMembersPerPiece && next_ < members_.size(); ++i) {
      record::WriteJson(ShowMember(node_.pool->gossip(), members_[next_++]), json_);
    }
    if (next_ == members_.size()) json_.EndArray();
    out += json_.Take();
    return next_ == members_.size() ? Step::kEnd : Step::kMore;
  }

 private:
  api::Node& node_;
  const std::vector<gossip::Member> members_;
  size_t next_ = 0;
  record::JsonWriter json_;
  http::ReplyMemory::Part memory_;
};

bool IsInSegment(const api::Call& call, const api::FrozenTables& tables, AgentMember& member) {
  // As in Consul, servers are members of every segment.
  if (member.tags["role"] == "consul") return true;
  const std::string& tag = member.tags[catalog::kSegmentTag];
  const absl::string_view segment = call.request.Query("segment").value_or("");
  if (!segment.empty() && segment != "_all" && segment != (tag.empty() ? "default" : tag))
    return false;
  // Such an agent forwards this request while it has a server, which knows the policy.
  const api::Options& options = call.node.options;
  const auto own = options.meta.find(catalog::kSegmentMeta);
  if (!options.server && own != options.meta.end() && tag != own->second) return false;
  return !api::IsRestricted(call.caller) ||
         catalog::FindNode(tables, member.name).value_or(std::nullopt);
}

}  // namespace

api::Answer ListMembers(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<AgentMember>(call.request));
  api::Node& node = call.node;
  const bool wan = !call.request.Query("wan").value_or("").empty();
  const api::FrozenTables tables(node.long_reads, node.store);
  const auto hidden = [&](AgentMember member) {
    constexpr size_t kMemberBytes = 256;
    return !tables.Work((1 + filter.work()) * kMemberBytes).ok() ||
           !call.caller.Sees(api::Resource::kNode,
                             wan ? member.name.substr(0, member.name.rfind('.')) : member.name) ||
           !IsInSegment(call, tables, member) || !filter.Keeps(member);
  };
  std::vector<AgentMember> shown;
  std::vector<gossip::Member> members;
  if (wan || node.pool == nullptr) {
    KONSUL_ASSIGN_OR_RETURN(shown, wan ? WanMembers(node) : RaftMembers(node));
    std::erase_if(shown, hidden);
  } else {
    const gossip::Gossip& gossip = node.pool->gossip();
    // Bounds the number of copies.
    if (gossip.members_known() > kMembersPerPiece) KONSUL_RETURN_IF_ERROR(tables.BecomeLong());
    gossip::ScanMembers(node.env.scheduler, gossip,
                        [&](const gossip::Member& each) { members.push_back(each); });
    std::erase_if(members, [&](const gossip::Member& each) {
      return !tables.status().ok() || hidden(ShowMember(gossip, each));
    });
  }
  KONSUL_RETURN_IF_ERROR(tables.status());
  if (members.size() <= kMembersPerPiece) {
    for (const gossip::Member& each : members)
      shown.push_back(ShowMember(node.pool->gossip(), each));
    return api::RecordReply(call.request, shown);
  }
  http::Response response = api::RecordReply(call.request, shown);
  response.body.clear();
  response.stream = std::make_shared<MemberBody>(call, std::move(members));
  return response;
}

}  // namespace konsul::cluster

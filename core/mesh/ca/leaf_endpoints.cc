// /v1/agent/connect/ca: the CA roots and leaf certificates in this node's cache
// (docs/reference/api/sidecars.md).
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/api/blocking.h"
#include "core/api/caller.h"
#include "core/api/endpoint.h"
#include "core/api/mesh.h"
#include "core/api/parameters.h"
#include "core/api/permission.h"
#include "core/api/reply.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/fiber/continuation.h"
#include "core/http/message.h"
#include "core/http/shares.h"
#include "core/mesh/ca/feature.h"
#include "core/mesh/ca/leaves.h"
#include "core/mesh/ca/local_leaves.h"
#include "core/mesh/defaults/name.h"

namespace konsul::ca {
namespace {

using api::Answer;
using api::Call;

constexpr Duration kFetchTimeout = 30s;  // of a request without an index
constexpr size_t kServiceBytesMax = 511, kDnsNamesMax = 100, kDnsNameBytesMax = 253;

struct ParkedFetch : http::Parked {
  Instant until;
  uint64_t failures = 0;  // of the item, when the request arrived
};

absl::StatusOr<Leaves*> LeavesOf(const Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  KONSUL_RETURN_IF_ERROR(api::ParseRead(call.request).status());
  if (auto* const leaves = call.node.Find<LocalLeaves>()) return &leaves->cache;
  return absl::FailedPreconditionError("Connect must be enabled in order to use this endpoint");
}

// A blocking query outlasts failed attempts, so that its client has the item as soon as it exists.
Answer ServeOrPark(Call& call, const Leaves& leaves, Leaves::Item& item) {
  KONSUL_ASSIGN_OR_RETURN(const api::ReadParameters read, api::ParseRead(call.request));
  const env::Env& env = call.node.env;
  auto parked = std::dynamic_pointer_cast<ParkedFetch>(call.request.parked);
  const bool is_first = parked == nullptr;
  if (is_first) {
    const Duration wait = read.wait > 0s ? read.wait : api::Blocking::kDefaultWait;
    parked = std::make_shared<ParkedFetch>();
    parked->until =
        env.After(read.index == 0 ? kFetchTimeout : std::min(wait, api::Blocking::kLongestWait));
    parked->failures = item.failures;
  }
  const bool is_over = parked->answer_now || env.clock.Now() >= parked->until;
  if (item.usable && (is_over || item.index != read.index)) {
    http::Response response = ValueReply(call.request, item.value);
    const std::optional<Duration> outage = leaves.Outage();
    api::SetReadHeaders(
        {.index = Index(item.index),
         .consistency = outage ? server::Consistency::kStale : server::Consistency::kDefault,
         .known_leader = !outage,
         .last_contact = outage.value_or(Duration::zero())},
        response);
    response.headers.Set("X-Cache", is_first ? "HIT" : "MISS");
    response.headers.Set("Cache-Control", "no-store");
    return response;
  }
  if (is_over || (read.index == 0 && item.failures != parked->failures)) {
    if (item.error.status != 200) return item.error;
    return absl::UnavailableError("the CA has not responded yet; try again");
  }
  parked->wakes = std::make_unique<fiber::Continuation>(env.scheduler);
  parked->wakes->WaitIn(item.changed);
  parked->deadline = parked->until;
  if (const auto& identity = call.caller.identity) {
    parked->deadline = std::min(parked->until, identity->Watch(*parked->wakes));
  }
  return http::Response{.parked = std::move(parked)};
}

Answer Roots(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Leaves* const leaves, LeavesOf(call));
  return ServeOrPark(call, *leaves, leaves->Roots(call.request.parked == nullptr));
}

// The permission is checked before each evaluation.
Answer Leaf(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Leaves* const leaves, LeavesOf(call));
  if (call.rest.empty() || call.rest.size() > kServiceBytesMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("The service name must have 1 to ", kServiceBytesMax, " bytes"));
  }
  Leaves::Subject subject;
  subject.first = mesh::Name(call.rest, call.caller.name_space).Key();
  for (const absl::string_view name : call.request.QueryAll("dns-name")) {
    subject.second.emplace(name);
    if (name.size() <= kDnsNameBytesMax && subject.second.size() <= kDnsNamesMax) continue;
    return absl::InvalidArgumentError(absl::StrCat("dns-name takes at most ", kDnsNamesMax,
                                                   " names of ", kDnsNameBytesMax, " bytes"));
  }
  http::Holder holder = http::ByAddress(call.request);
  const auto& identity = call.caller.identity;
  if (identity != nullptr && identity->accessor != api::kAnonymousAccessor) {
    holder.accessor = identity->accessor;
  }
  KONSUL_ASSIGN_OR_RETURN(
      Leaves::Item* const leaf,
      leaves->Leaf(subject, api::TokenOf(call.request), holder, call.request.parked == nullptr));
  return ServeOrPark(call, *leaves, *leaf);
}

}  // namespace

api::Endpoints LeafEndpoints() {
  return api::Own({
      {.method = "GET",
       .path = "/v1/agent/connect/ca/roots",
       .name = "agentConnectCARoots",
       .about = "List the mesh's CA roots from the agent's cache.",
       .needs = api::kAnyone,
       .handler = &Roots,
       .parameters = {"index", "wait"}},
      {.method = "GET",
       .path = "/v1/agent/connect/ca/leaf/{service}",
       .name = "agentConnectCALeaf",
       .about = "Read a service's leaf certificate and private key, which the agent renews.",
       .needs = api::kServiceWrite.OnPath(),
       .handler = &Leaf,
       .parameters = {"dns-name", "index", "wait"},
       .tenancy = api::Tenancy::kNamed},
  });
}

}  // namespace konsul::ca

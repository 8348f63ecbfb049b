#include "core/api/endpoint.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "core/api/all_namespaces.h"
#include "core/api/audit.h"
#include "core/api/guard.h"
#include "core/api/namespaces.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/api/segments.h"
#include "core/base/mutation.h"
#include "core/base/status.h"

namespace konsul::api {
namespace {

// A query that waits, with its connection.
struct ParkedRead : http::Parked {
  ParkedRead(Blocking& blocking, uint64_t index, Duration wait) : query(blocking, index, wait) {
    deadline = query.deadline();
  }
  BlockingQuery query;
};

// Runs the handler; while its answer is the one that the client has already, the request is parked,
// and comes again when there may be more to say.
Answer AnswerOrWait(const Endpoint& endpoint, Call& call, const ReadParameters& parameters) {
  auto parked = std::static_pointer_cast<ParkedRead>(call.request.parked);
  if (parked == nullptr) {
    parked = std::make_shared<ParkedRead>(call.node.blocking, parameters.index, parameters.wait);
  }
  if (parked->answer_now) parked->query.AnswerNow();
  call.read.blocking = &parked->query;
  Answer answer = Handle(endpoint, call);
  parked->wakes = parked->query.TakeContinuation();
  if (parked->wakes == nullptr) return answer;
  if (Segments* segments = call.node.segments; segments != nullptr && IsDiscovery(endpoint)) {
    parked->wakes->WaitIn(segments->changed);
  }
  if (const auto& identity = call.caller.identity) {
    parked->deadline = std::min(parked->query.deadline(), identity->Watch(*parked->wakes));
  }
  http::Response waits;
  waits.parked = std::move(parked);
  return waits;
}

Answer Run(const Endpoint& endpoint, Call& call) {
  if (endpoint.reads == Reads::kNothing) return Handle(endpoint, call);
  if (endpoint.reads == Reads::kConsistency) {
    KONSUL_ASSIGN_OR_RETURN(call.read.consistency, ParseConsistency(call.request));
    return Handle(endpoint, call);
  }
  KONSUL_ASSIGN_OR_RETURN(const ReadParameters parameters, ParseRead(call.request));
  call.read.consistency = parameters.consistency;
  call.read.stale_max = parameters.stale_max;
  const bool waits = endpoint.reads == Reads::kBlocking && parameters.index > 0;
  return waits ? AnswerOrWait(endpoint, call, parameters) : Handle(endpoint, call);
}

}  // namespace

Endpoint AsPut(Endpoint endpoint) {
  endpoint.method = "PUT";
  endpoint.name += "Put";
  endpoint.about = "Alias for the POST operation on the same path.";
  return endpoint;
}

Endpoints Own(Endpoints endpoints) {
  for (Endpoint& endpoint : endpoints) endpoint.own = true;
  return endpoints;
}

Endpoints With(Tenancy tenancy, Endpoints endpoints) {
  for (Endpoint& endpoint : endpoints) endpoint.tenancy = tenancy;
  return endpoints;
}

namespace {

// Reports `refusal` only to an authorized caller, so that others cannot probe for namespaces.
http::Response MakeAnswer(const Endpoint& endpoint, Call& call, const absl::Status& refusal) {
  Answer answer =
      Guarded(endpoint, call, [&] { return refusal.ok() ? Run(endpoint, call) : refusal; });
  if (!answer.ok()) {
    http::Response error = ErrorReply(answer.status());
    if (absl::IsFailedPrecondition(answer.status())) error.status = endpoint.conflict_status;
    return error;
  }
  // Who has changed something must be told so, whatever it takes.
  if (endpoint.method == "GET") {
    const bool for_operators = endpoint.needs.text() == kAgentRead.text();
    const absl::Status room = call.node.replies.Check(answer->body.size(), for_operators);
    if (!room.ok()) return ErrorReply(room);
  }
  if (call.meta && answer->parked == nullptr) {
    SetReadHeaders(*call.meta, *answer);
    // What an agent has to remember, a server has in its tables.
    if (endpoint.reads == Reads::kBlocking && call.request.HasQuery("cached")) {
      answer->headers.Set("X-Cache", "HIT");
      answer->headers.Set("Age", "0");
    }
  }
  return *std::move(answer);
}

void Finish(const Endpoint& endpoint, Call& call, Instant begin, http::Response& response) {
  Node& node = call.node.root;
  if (http::Parked* lasting =
          response.parked != nullptr ? response.parked.get() : response.stream.get()) {
    // The query of a parked request belongs to the node of its first evaluation.
    if (lasting->held.empty()) lasting->held = std::move(call.held);
  }
  if (response.parked != nullptr) return;
  response.endpoint = endpoint.name;
  api::Node::Answers& answers = node.answers[endpoint.name];
  answers.method = endpoint.method;
  answers.path = endpoint.path;
  answers.times.Add(begin, node.env.clock.Now());
  if (call.meta) ++node.reads;
  if (node.access != nullptr) {
    response.headers.Set("X-Consul-Default-ACL-Policy",
                         node.options.acl.default_deny ? "deny" : "allow");
  }
  if (node.audit != nullptr &&
      (endpoint.method != "GET" || endpoint.needs.scope != Permission::Scope::kPublic)) {
    // A token has no identity in a namespace where it has no permissions.
    if (Caller& caller = call.caller; caller.identity == nullptr && node.access != nullptr &&
                                      caller.name_space != kDefaultNamespace &&
                                      endpoint.needs.scope != Permission::Scope::kPublic) {
      caller.identity =
          node.access->Resolve(caller.secret, AccessControl::Freshness::kCached).value_or(nullptr);
    }
    node.audit(AuditEntry(endpoint, call, response.status));
  }
}

// Null for the default namespace, and for any on a client agent. May suspend.
absl::StatusOr<std::shared_ptr<Node>> Locate(const Endpoint& endpoint, Node& root,
                                             const http::Request& request, absl::string_view name) {
  const bool unchecked =
      root.namespaces == nullptr || endpoint.needs.scope == Permission::Scope::kPublic;
  if (name == kDefaultNamespace || (unchecked && endpoint.tenancy == Tenancy::kNamed))
    return nullptr;
  if (root.namespaces == nullptr) return NoSuchNamespace(name);
  std::shared_ptr<Node> node = root.namespaces->Find(name);
  if (node == nullptr) {
    // This server may not have applied its creation yet.
    using enum server::Consistency;
    KONSUL_RETURN_IF_ERROR(
        root.consensus
            .ReadBarrier(request.HasQuery("stale") ? kStale : kDefault, root.ReadDeadline())
            .status());
    node = root.namespaces->Find(name);
  }
  if (node == nullptr) return NoSuchNamespace(name);
  return node;
}

// An empty `name` stands for the token's namespace.
http::Response AnswerIn(const Endpoint& endpoint, Node& root, const http::Request& request,
                        absl::string_view rest, const absl::StatusOr<std::string>& name) {
  const Instant begin = root.env.clock.Now();
  const bool named = name.ok() && !name->empty();
  const absl::string_view name_space = named ? *name : kDefaultNamespace;
  const absl::StatusOr<std::shared_ptr<Node>> located =
      name.ok() ? Locate(endpoint, root, request, name_space) : name.status();
  const std::shared_ptr<Node> node = located.value_or(nullptr);
  Call call{.node = node != nullptr && endpoint.tenancy == Tenancy::kScoped ? *node : root,
            .request = request,
            .rest = rest};
  call.caller.name_space = name_space;
  call.inherits_namespace = name.ok() && !named;
  if (node != nullptr) call.held.push_back(node);
  if (name_space != kDefaultNamespace) request.name_space = std::string(name_space);
  http::Response response = MakeAnswer(endpoint, call, located.status());
  const auto& identity = call.caller.identity;
  if (call.inherits_namespace && identity != nullptr && identity->home != name_space) {
    return AnswerIn(endpoint, root, request, rest, identity->home);
  }
  // The read has waited for its replica, which has deleted or replaced the namespace meanwhile.
  if (node != nullptr && endpoint.method == "GET" && root.namespaces->Find(name_space) != node &&
      !mutation::On(Mutation::kReadOutlivesNamespace)) {
    response = {};
    return AnswerIn(endpoint, root, request, rest, name);
  }
  Finish(endpoint, call, begin, response);
  return response;
}

}  // namespace

http::Response AnswerTo(const Endpoint& endpoint, Node& node, const http::Request& request,
                        absl::string_view rest) {
  const bool global = endpoint.tenancy != Tenancy::kScoped && endpoint.tenancy != Tenancy::kNamed;
  const absl::StatusOr<std::string> name =
      global ? std::string(kDefaultNamespace) : NamespaceOf(endpoint, request);
  if (!name.ok() || *name != kAllNamespaces) return AnswerIn(endpoint, node, request, rest, name);
  // Only the agent knows in which namespaces it has services, so its lists merge them.
  if (endpoint.own && endpoint.needs.scope == Permission::Scope::kRows) {
    return AnswerIn(endpoint, node, request, rest, std::string());
  }
  return AnswerForAll(endpoint, node, request,
                      [&](const http::Request& part, const std::string& each) {
                        return AnswerIn(endpoint, node, part, rest, each);
                      });
}

std::string AskedNode(const Call& call) {
  return call.request.agent.empty() ? call.node.cluster.Stats().name : call.request.agent;
}

absl::StatusOr<std::unique_ptr<FrozenTables>> Freeze(Call& call, Query query) {
  const auto with_rights = [&](const state::ReadTxn& txn,
                               state::WatchSet& watches) -> absl::StatusOr<Index> {
    if (call.caller.segment != nullptr) return QueryInSegment(call, query, txn, watches);
    KONSUL_ASSIGN_OR_RETURN(call.data_index, query(txn, watches));
    const auto& identity = call.caller.identity;
    return identity == nullptr ? call.data_index : std::max(call.data_index, identity->changed);
  };
  return Freeze(call.node, call.read, call.meta.emplace(), with_rights);
}

absl::Status Read(Call& call, Query query) {
  return Freeze(call.node, call.read, call.meta.emplace(), query).status();
}

}  // namespace konsul::api

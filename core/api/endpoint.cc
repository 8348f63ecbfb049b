#include "core/api/endpoint.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "core/api/audit.h"
#include "core/api/guard.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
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
  Answer answer = endpoint.handler(call);
  parked->wakes = parked->query.TakeContinuation();
  if (parked->wakes == nullptr) return answer;
  if (const auto& identity = call.caller.identity) {
    parked->deadline = std::min(parked->query.deadline(), identity->Watch(*parked->wakes));
  }
  http::Response waits;
  waits.parked = std::move(parked);
  return waits;
}

Answer Run(const Endpoint& endpoint, Call& call) {
  if (endpoint.reads == Reads::kNothing) return endpoint.handler(call);
  if (endpoint.reads == Reads::kConsistency) {
    KONSUL_ASSIGN_OR_RETURN(call.read.consistency, ParseConsistency(call.request));
    return endpoint.handler(call);
  }
  KONSUL_ASSIGN_OR_RETURN(const ReadParameters parameters, ParseRead(call.request));
  call.read.consistency = parameters.consistency;
  call.read.stale_max = parameters.stale_max;
  const bool waits = endpoint.reads == Reads::kBlocking && parameters.index > 0;
  return waits ? AnswerOrWait(endpoint, call, parameters) : endpoint.handler(call);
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

namespace {

http::Response MakeAnswer(const Endpoint& endpoint, Call& call) {
  Answer answer = Guarded(endpoint, call, [&] { return Run(endpoint, call); });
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

}  // namespace

http::Response AnswerTo(const Endpoint& endpoint, Node& node, const http::Request& request,
                        absl::string_view rest) {
  const Instant begin = node.env.clock.Now();
  Call call{.node = node, .request = request, .rest = rest};
  http::Response response = MakeAnswer(endpoint, call);
  if (response.parked == nullptr) {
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
        (endpoint.method != "GET" || endpoint.needs.scope != Permission::Scope::kPublic))
      node.audit(AuditEntry(endpoint, call, response.status));
  }
  return response;
}

std::string AskedNode(const Call& call) {
  return call.request.agent.empty() ? call.node.cluster.Stats().name : call.request.agent;
}

absl::StatusOr<std::unique_ptr<FrozenTables>> Freeze(Call& call, Query query) {
  const auto with_rights = [&](const state::ReadTxn& txn,
                               state::WatchSet& watches) -> absl::StatusOr<Index> {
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

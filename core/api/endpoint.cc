#include "core/api/endpoint.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/admission.h"
#include "core/api/all_namespaces.h"
#include "core/api/audit.h"
#include "core/api/events.h"
#include "core/api/guard.h"
#include "core/api/imported.h"
#include "core/api/metering.h"
#include "core/api/namespaces.h"
#include "core/api/optional.h"
#include "core/api/parameters.h"
#include "core/api/quorum.h"
#include "core/api/relay.h"
#include "core/api/reply.h"
#include "core/api/segments.h"
#include "core/base/contain.h"
#include "core/base/mutation.h"
#include "core/base/status.h"

namespace konsul::api {
namespace {

// 2026-12-26, as RFC 9745 writes it. So far, all deprecations have this date.
constexpr absl::string_view kDeprecatedSince = "@1798243200";

// A query that waits, with its connection.
struct ParkedRead : http::Parked {
  ParkedRead(Blocking& blocking, uint64_t index, Duration wait) : query(blocking, index, wait) {
    deadline = query.deadline();
  }
  BlockingQuery query;
  WatchSlot slot;
};

// A stream without an end of its own. It counts as a watch, and ends when it is suspended.
class AdmittedStream final : public http::BodyStream {
 public:
  AdmittedStream(std::shared_ptr<BodyStream> inner, bool events, Metering* metering)
      : inner_(std::move(inner)), events_(events), metering_(metering) {}
  ~AdmittedStream() override { wakes.reset(); }

  absl::StatusOr<Step> Next(std::string& out) override {
    wakes.reset();
    const size_t before = out.size();
    inner_->answer_now = answer_now;
    KONSUL_ASSIGN_OR_RETURN(const Step step, inner_->Next(out));
    if (slot.IsSuspended()) {
      out.resize(before);
      if (events_) AppendEvent({.name = "access-changed", .data = "{}", .last = true}, out);
      return Step::kEnd;
    }
    for (const Metering::Item item : items) metering_->Use(item);
    if (step == Step::kWaits) {
      wakes = std::move(inner_->wakes);
      deadline = inner_->deadline;
      slot.WakeOnSuspension(*wakes);
    }
    return step;
  }

  WatchSlot slot;
  std::vector<Metering::Item> items;

 private:
  const std::shared_ptr<BodyStream> inner_;
  const bool events_;
  Metering* const metering_;
};

// Runs the handler; while its answer is the one that the client has already, the request is parked,
// and comes again when there may be more to say.
Answer AnswerOrWait(const Endpoint& endpoint, Call& call, const ReadParameters& parameters,
                    bool deferred) {
  auto parked = std::dynamic_pointer_cast<ParkedRead>(call.request.parked);
  if (parked == nullptr) {
    parked = std::make_shared<ParkedRead>(call.node.blocking, parameters.index, parameters.wait);
    // The agent has hidden from its client that a server ended, perhaps to be rolled back.
    const bool repeated = call.request.forwarded && call.request.headers.Has(kRepeatedHeader);
    if (repeated && parameters.consistency != server::Consistency::kStale)
      parked->query.ReportLowerIndex();
    // It has waited in a Relay, for an unknown part of its time.
    parked->answer_now = call.request.parked != nullptr;
  }
  if (deferred) {
    parked->wakes = std::make_unique<fiber::Continuation>(call.node.env.scheduler);
    parked->deadline = call.node.env.After(Admission::kDeferral);
    return http::Response{.parked = std::move(parked)};
  }
  if (parked->answer_now) parked->query.AnswerNow();
  call.read.blocking = &parked->query;
  Answer answer = Handle(endpoint, call);
  parked->wakes = parked->query.TakeContinuation();
  if (parked->wakes == nullptr) return answer;
  if (Segments* segments = call.node.segments; segments != nullptr && IsDiscovery(endpoint)) {
    parked->wakes->WaitIn(segments->changed);
  }
  parked->deadline = parked->query.deadline();
  if (const auto& identity = call.caller.identity) {
    parked->deadline = std::min(parked->deadline, identity->Watch(*parked->wakes));
  }
  http::Response waits;
  waits.parked = std::move(parked);
  return waits;
}

// Unless it is stale, an event stream neither begins nor goes on without a quorum.
Answer HandleWithQuorum(const Endpoint& endpoint, Call& call) {
  Answer answer = Handle(endpoint, call);
  const bool waits = answer.ok() && answer->stream != nullptr &&
                     answer->headers.Get("Content-Type") == "text/event-stream";
  if (!waits || call.read.consistency == server::Consistency::kStale) return answer;
  if (Quorum* const quorum = Quorum::Of(call.node)) {
    KONSUL_RETURN_IF_ERROR(quorum->Check());
    answer->stream = quorum->Guard(std::move(answer->stream));
  }
  return answer;
}

Answer Run(const Endpoint& endpoint, Call& call, bool deferred) {
  if (endpoint.reads == Reads::kNothing) return Handle(endpoint, call);
  call.read.part_of_wait = call.request.part_of_wait;
  if (endpoint.reads == Reads::kConsistency) {
    KONSUL_ASSIGN_OR_RETURN(call.read.consistency, ParseConsistency(call.request));
    return HandleWithQuorum(endpoint, call);
  }
  KONSUL_ASSIGN_OR_RETURN(const ReadParameters parameters, ParseRead(call.request));
  call.read.consistency = parameters.consistency;
  call.read.stale_max = parameters.stale_max;
  const bool waits = endpoint.reads == Reads::kBlocking && parameters.index > 0;
  return waits ? AnswerOrWait(endpoint, call, parameters, deferred) : Handle(endpoint, call);
}

// Runs the handler within the caller's quotas, and meters it.
Answer RunAdmitted(const Endpoint& endpoint, Call& call, Ticket& ticket) {
  Admission* admission = call.node.admission;
  if (admission == nullptr || endpoint.needs.scope == Permission::Scope::kPublic) {
    return Run(endpoint, call, false);
  }
  // Not as an error, which the guard would confirm with the leader.
  const auto refusal = [&](const absl::Status& why) {
    call.meta.reset();
    return ErrorReply(why);
  };
  if (const absl::Status why = admission->Admit(endpoint, call, ticket); !why.ok()) {
    return refusal(why);
  }
  Answer answer = Run(endpoint, call, ticket.deferred);
  if (IsDenial(answer.status()) && !ticket.all_namespaces) Admission::Refund(ticket);
  AdmittedStream* stream = nullptr;
  if (answer.ok()) {
    absl::Status why;
    if (endpoint.method == "GET") why = admission->CheckSuspension(endpoint, call, ticket);
    if (why.ok() && answer->parked != nullptr && endpoint.reads == Reads::kBlocking) {
      auto& parked = static_cast<ParkedRead&>(*answer->parked);
      why = admission->Watch(ticket, parked.slot);
      parked.slot.WakeOnSuspension(*parked.wakes);
    } else if (why.ok() && answer->parked != nullptr && endpoint.own) {
      // A query that waits for a hash. Its first evaluation's slot lasts.
      auto& held = answer->parked->held;
      if (held.empty()) (held = call.held).push_back(std::make_shared<WatchSlot>());
      auto& slot = *static_cast<WatchSlot*>(held.back().get());
      why = admission->Watch(ticket, slot);
      slot.WakeOnSuspension(*answer->parked->wakes);
    } else if (why.ok() && answer->stream != nullptr) {
      const bool events = answer->headers.Get("Content-Type") == "text/event-stream";
      if (events || endpoint.name == "agentMonitor") {
        auto outer = std::make_shared<AdmittedStream>(answer->stream, events, call.node.metering);
        stream = outer.get();
        answer->stream = std::move(outer);
        why = admission->Watch(ticket, stream->slot);
      }
    }
    if (!why.ok()) return refusal(why);
  }
  // Each part of `?ns=*` uses keys or services, but only one counts as a request.
  if (call.node.metering != nullptr && (!ticket.metered || ticket.all_namespaces)) {
    const bool repeated = call.request.forwarded && call.request.headers.Has(kRepeatedHeader);
    const Limiter* payer = ticket.metered || repeated ? nullptr : ticket.limiters.payer.get();
    ticket.metered |= answer.ok();
    call.node.metering->Count(endpoint, call, answer.ok() ? answer->status : 0, payer,
                              stream == nullptr ? nullptr : &stream->items);
  }
  return answer;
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

// A server may learn of its Relay only while the handler waits for the log. The handler has then
// read the wrong data, or its write was refused.
Answer RunOrRelay(const Endpoint& endpoint, Call& call, absl::FunctionRef<Answer()> run) {
  const auto relay = [&] {
    Relay* const active = call.node.Find<Relay>();
    return active == nullptr ? std::nullopt : active->Serve(endpoint, call);
  };
  const bool had_relay = call.node.Find<Relay>() != nullptr;
  if (std::optional<Answer> relayed = relay()) return *std::move(relayed);
  Answer answer = Guarded(endpoint, call, run);
  if (had_relay && answer.ok() && call.meta) answer->headers.Set(kOwnIndexHeader, "true");
  if (had_relay || (answer.ok() && endpoint.reads == Reads::kNothing)) return answer;
  std::optional<Answer> relayed = relay();
  if (!relayed) return answer;
  call.meta.reset();
  return *std::move(relayed);
}

// Reports `refusal` only to an authorized caller, so that others cannot probe for namespaces.
http::Response MakeAnswer(const Endpoint& endpoint, Call& call, const absl::Status& refusal,
                          Ticket& ticket) {
  const auto run = [&] { return refusal.ok() ? RunAdmitted(endpoint, call, ticket) : refusal; };
  Answer answer =
      Contain(call.node.env.logger, endpoint.name, [&] { return RunOrRelay(endpoint, call, run); });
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
  if (!endpoint.successor.empty()) {
    response.headers.Set("Deprecation", kDeprecatedSince);
    response.headers.Add("Link",
                         absl::StrCat("<", endpoint.successor, ">; rel=\"successor-version\""));
  }
  if (call.node.scope != 0) response.headers.Set(kNamespaceHeader, call.node.name_space);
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
                        absl::string_view rest, const absl::StatusOr<std::string>& name,
                        Ticket& ticket) {
  const Instant begin = root.env.clock.Now();
  const bool named = name.ok() && !name->empty();
  const absl::string_view name_space = named ? *name : kDefaultNamespace;
  const absl::StatusOr<std::shared_ptr<Node>> located =
      name.ok() ? Locate(endpoint, root, request, name_space) : name.status();
  const std::shared_ptr<Node> node = located.value_or(nullptr);
  Call call{.node = node != nullptr && endpoint.tenancy == Tenancy::kScoped ? *node : root,
            .request = request,
            .rest = rest};
  root.env.scheduler.SetOwner(node != nullptr ? name_space : kDefaultNamespace);
  call.caller.name_space = name_space;
  call.inherits_namespace = name.ok() && !named;
  if (node != nullptr) call.held.push_back(node);
  // Terraform replaces an ACL object whose Namespace differs from the one that it asked for.
  if (name_space != kDefaultNamespace || (named && absl::StartsWith(endpoint.path, "/v1/acl/"))) {
    request.name_space = std::string(name_space);
  }
  http::Response response = MakeAnswer(endpoint, call, located.status(), ticket);
  const auto& identity = call.caller.identity;
  if (call.inherits_namespace && identity != nullptr && identity->home != name_space) {
    return AnswerIn(endpoint, root, request, rest, identity->home, ticket);
  }
  // This server may have lagged behind the deletion or replacement of the namespace. Then a write
  // was refused without effect, and a read has seen no rows.
  const bool refused =
      node != nullptr && response.status == 400 &&
      response.body == NoSuchNamespace(name_space).message() &&
      root.consensus.ReadBarrier(server::Consistency::kDefault, root.ReadDeadline()).ok();
  if (node != nullptr && (endpoint.method == "GET" || refused) &&
      root.namespaces->Find(name_space) != node &&
      !mutation::On(Mutation::kReadOutlivesNamespace)) {
    response = {};
    return AnswerIn(endpoint, root, request, rest, name, ticket);
  }
  Finish(endpoint, call, begin, response);
  return response;
}

// One request and one watch, however many namespaces there are.
http::Response AnswerInAll(const Endpoint& endpoint, Node& root, const http::Request& request,
                           absl::string_view rest, Ticket& ticket) {
  // Only the agent knows in which namespaces it has services, so its lists merge them.
  if (endpoint.own && endpoint.needs.scope == Permission::Scope::kRows) {
    return AnswerIn(endpoint, root, request, rest, std::string(), ticket);
  }
  ticket.all_namespaces = true;
  std::optional<Limiters> first;
  http::Response response = AnswerForAll(
      endpoint, root, request, [&](const http::Request& part, const std::string& each) {
        http::Response one = AnswerIn(endpoint, root, part, rest, each, ticket);
        if (!first && ticket.charged) first = ticket.limiters;
        return one;
      });
  // The first part has paid for all, so only a denial of all is free.
  if (first && response.status == 403) {
    ticket.limiters = *first;
    Admission::Refund(ticket);
  }
  if (response.parked == nullptr || !response.parked->held.empty() || !first ||
      root.admission == nullptr) {
    return response;
  }
  ticket.limiters = {first->token, first->payer, nullptr};
  const auto slot = std::make_shared<WatchSlot>();
  response.parked->held.push_back(slot);
  const absl::Status room = root.admission->Watch(ticket, *slot);
  return room.ok() ? std::move(response) : ErrorReply(room);
}

// No endpoint may take a peer's name for this cluster's.
http::Response AnswerForPeer(const Endpoint& endpoint, Node& root, const http::Request& request,
                             absl::string_view rest, Ticket& ticket) {
  if (const auto* imported = root.Find<ImportedReads>()) {
    for (const Endpoint& each : imported->endpoints) {
      if (each.name == endpoint.name)
        return AnswerIn(each, root, request, rest, std::string(), ticket);
    }
  }
  return http::Response::Text(400,
                              "Invalid query parameter: \"peer\" - cluster peering is disabled, or "
                              "this endpoint has no imported data");
}

}  // namespace

http::Response AnswerTo(const Endpoint& endpoint, Node& node, const http::Request& request,
                        absl::string_view rest) {
  node.env.scheduler.SetRoute(endpoint.method, endpoint.path);
  if (Admission::IsDelayed(request)) return node.admission->Resume(request);
  if (auto refusal = RefuseIfUnavailable(node, endpoint.feature)) return *std::move(refusal);
  const bool global = endpoint.tenancy != Tenancy::kScoped && endpoint.tenancy != Tenancy::kNamed;
  const absl::StatusOr<std::string> name =
      global ? std::string(kDefaultNamespace) : NamespaceOf(endpoint, request);
  Ticket ticket{.charged = request.parked != nullptr, .metered = request.parked != nullptr};
  const bool imported = !request.Query("peer").value_or("").empty() &&
                        !absl::StartsWith(endpoint.path, "/v1/mesh/virtual-address/");
  http::Response response = imported ? AnswerForPeer(endpoint, node, request, rest, ticket)
                            : name.ok() && *name == kAllNamespaces
                                ? AnswerInAll(endpoint, node, request, rest, ticket)
                                : AnswerIn(endpoint, node, request, rest, name, ticket);
  if (ticket.slowed && response.status >= 400) {
    return node.admission->Delay(request, std::move(response));
  }
  return response;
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

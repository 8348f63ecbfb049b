// Endpoints: what a client can ask of a node, each said once.
//
// From an Endpoint come its route, the answers to OPTIONS and to methods that it does not have, its
// name in the access log, its path in docs/reference/openapi.yaml, and what access control asks
// for.
#ifndef KONSUL_CORE_API_ENDPOINT_H_
#define KONSUL_CORE_API_ENDPOINT_H_

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/blocking.h"
#include "core/api/caller.h"
#include "core/api/node.h"
#include "core/api/permission.h"
#include "core/http/message.h"
#include "core/record/json.h"

namespace konsul::api {

// Which of ?stale, ?consistent, ?max_stale, ?index and ?wait there are.
enum class Reads {
  kNothing,      // none is looked at
  kConsistency,  // ?stale and ?consistent
  kParameters,   // all are checked, but only the first three have an effect
  kBlocking,     // all: the answer may wait for a change (docs/reference/api/blocking.md)
};

// What a request's namespace means for an endpoint (docs/internals/namespaces.md).
enum class Tenancy {
  kOfFeature,  // Feature::kTenancy
  kGlobal,     // it is ignored, and the caller needs its rights in the default namespace
  kNamed,      // Call::caller has the namespace and the rights there; Call::node is the root
  kScoped,     // likewise, and Call::node is that of the namespace
};

// What a successful request uses, for metering (metering.h).
enum class Uses {
  kNothing,
  kKey,            // the one in the path, or its folder with ?recurse
  kService,        // the one in the path
  kFirstSegment,   // of the path, as a service
  kAllServices,    // of the namespace
  kPrefixes,       // those of ?prefix, or all keys; with another ?table, as kNamedServices
  kNamedServices,  // those of ?service
  kNamedServicesOrAll,
};

// One request on its way through a handler.
struct Call {
  Node& node;
  const http::Request& request;
  absl::string_view rest;  // the decoded path behind the endpoint's own: KEY in /v1/kv/KEY
  ReadOptions read = {};   // as Endpoint::reads says
  // Where the answer stands, told in its headers; nothing: it is no read.
  std::optional<ReadMeta> meta = std::nullopt;
  Index data_index = {};  // meta->index without Identity::changed
  Caller caller = {};
  bool inherits_namespace = false;               // the request names none, so the token decides
  std::vector<std::shared_ptr<void>> held = {};  // for http::Parked::held
};

// The node whose agent the client has asked: this one, unless an agent that is no server has handed
// the request on.
std::string AskedNode(const Call& call);

using Answer = absl::StatusOr<http::Response>;
// Runs on the fiber of the request and may suspend; reads the tables through Freeze, Read or
// list.h only. Errors: InvalidArgument when the request makes no sense, OutOfRange when a
// value is too large, and what server::Consensus or server::Operator returns. Texts are those of
// Consul, because clients match on them.
using Handler = Answer (*)(Call& call);

// A kind of record in a request or an answer, as docs/reference/openapi.yaml calls it.
struct Schema {
  absl::string_view name;
  std::vector<record::Member> (*members)();  // &record::Describe<R>
};

struct Endpoint {
  absl::string_view method;
  absl::string_view path;   // "/v1/session/info/{id}": {id} is the rest, slashes included
  std::string name;         // "sessionInfo", in logs and to those who generate clients
  absl::string_view about;  // one sentence for people
  Permission needs;
  Handler handler;
  Reads reads = Reads::kNothing;
  // Names in the query, beside those of `reads`; docs/reference/openapi.yaml says what they mean.
  std::vector<absl::string_view> parameters = {};
  std::vector<Schema> records = {};  // in the bodies
  // The body is read while it arrives, not gathered in memory before (http::Request::upload).
  bool uploads = false;
  // Of a FailedPrecondition. Consul says 500.
  int conflict_status = 500;
  // It is about the agent that is asked. One that is no server answers this itself, and hands on
  // everything else.
  bool own = false;
  Tenancy tenancy = Tenancy::kOfFeature;
  // Not empty: it is deprecated in favor of this path (docs/reference/api/versions.md).
  absl::string_view successor = {};
  Uses uses = Uses::kNothing;
  absl::string_view feature = {};  // Feature::kOptional, filled in from the descriptor
};
using Endpoints = std::vector<Endpoint>;
// The same by PUT, which some clients of Consul send where others POST.
Endpoint AsPut(Endpoint endpoint);
// The same, with Endpoint::own set.
Endpoints Own(Endpoints endpoints);
// The same, with Endpoint::tenancy set.
Endpoints With(Tenancy tenancy, Endpoints endpoints);

// The answer of `endpoint`, errors and headers included. Suspends as its handler does.
http::Response AnswerTo(const Endpoint& endpoint, Node& node, const http::Request& request,
                        absl::string_view rest);

// Suspends until this node's tables may answer `call`, then runs `query`, as Freeze of blocking.h
// does. A change of the caller's rights moves the index, since it can change a filtered list.
absl::StatusOr<std::unique_ptr<FrozenTables>> Freeze(Call& call, Query query);
// For whoever needs nothing more of the tables. Lists: list.h.
absl::Status Read(Call& call, Query query);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_ENDPOINT_H_

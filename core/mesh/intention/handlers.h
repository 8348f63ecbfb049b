// The handlers of the intention endpoints (api::Handler), and what they share. Errors are fit to be
// sent to the client. The handlers, Query and MayRead suspend.
#ifndef KONSUL_CORE_MESH_INTENTION_HANDLERS_H_
#define KONSUL_CORE_MESH_INTENTION_HANDLERS_H_

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/http/message.h"
#include "core/mesh/config/request.h"
#include "core/mesh/defaults/name.h"

namespace konsul::intention {

// Every handler starts with this: the mesh is enabled.
absl::Status CheckRequest(const api::Call& call);

struct Pair {
  // From ?source and ?destination.
  static absl::StatusOr<Pair> Parse(const api::Call& call);
  std::string source, destination;  // keys of mesh::Name
};
// For the names in a request. While the mesh has only the default namespace, "*/*" is another
// spelling of "*", unless a config entry has that very intention.
Pair PairOf(const api::Call& call, mesh::Name source, mesh::Name destination);

// Reading needs intention:read on the source or the destination; for `*`, on any name.
bool MayRead(mesh::Rights& rights, const boost::json::object& intention);
// The intention with this ID. NotFound; InvalidArgument unless the ID is a UUID.
absl::StatusOr<boost::json::object> FindById(api::Call& call, absl::string_view id);

// A GET request to this node's own API with the caller's token; it needs api::Mesh. The body of
// the response is in `body`, too. Errors keep the status code of the response. OutOfRange for a
// response above 8 MiB.
absl::StatusOr<http::Response> Query(const api::Call& call, const std::string& path,
                                     std::vector<http::QueryParameter> query,
                                     boost::json::value& body);

api::Answer Create(api::Call& call);
api::Answer UpdateById(api::Call& call);
api::Answer DeleteById(api::Call& call);
api::Answer PutExact(api::Call& call);
api::Answer DeleteExact(api::Call& call);
api::Answer AuthorizeConnection(api::Call& call);
api::Answer Explain(api::Call& call);

}  // namespace konsul::intention

#endif  // KONSUL_CORE_MESH_INTENTION_HANDLERS_H_

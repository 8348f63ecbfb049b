// Evaluates the permissions of an L7 intention as the proxies do. Nothing suspends.
#ifndef KONSUL_CORE_MESH_INTENTION_PERMISSION_H_
#define KONSUL_CORE_MESH_INTENTION_PERMISSION_H_

#include <boost/json/value.hpp>
#include <map>
#include <string>

namespace konsul::intention {

struct HttpRequest {
  std::string method;
  std::string path;                            // without the query
  std::map<std::string, std::string> headers;  // by lower-case name; repeated ones joined by commas
};

// Whether an element of Permissions applies to the request.
bool Applies(const boost::json::value& permission, const HttpRequest& request);

}  // namespace konsul::intention

#endif  // KONSUL_CORE_MESH_INTENTION_PERMISSION_H_

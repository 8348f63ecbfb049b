// Converts the messages of schema.txt between proto3 JSON and the protobuf wire format
// (docs/reference/xds.md). Pure; nothing here suspends. Errors are InvalidArgument, and begin with
// the path of the faulty field.
#ifndef KONSUL_CORE_MESH_XDS_PROTOBUF_H_
#define KONSUL_CORE_MESH_XDS_PROTOBUF_H_

#include <boost/json/value.hpp>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::xds {

inline constexpr absl::string_view kTypeUrlPrefix = "type.googleapis.com/";
inline constexpr int kDepthMax = 64;  // of nested messages

// `type` is a full name, such as "envoy.config.cluster.v3.Cluster". Field names may be in
// snake_case or lowerCamelCase. Equal content gives equal bytes, whatever the order of the members.
// An Any whose type is not in the schema becomes an xds.type.v3.TypedStruct, which Envoy converts.
absl::StatusOr<std::string> Encode(absl::string_view type, const boost::json::value& json);

enum class Sensitive { kShown, kRedacted };

// Names are in snake_case, and unknown fields are skipped. Of a singular field that occurs twice,
// the last one counts. An Any whose type is not in the schema has its bytes in "value".
absl::StatusOr<boost::json::value> Decode(absl::string_view type, absl::string_view bytes,
                                          Sensitive sensitive = Sensitive::kShown);

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_PROTOBUF_H_

// The protobuf types of the xDS API, read from schema.txt at the first call and kept until the
// process ends. Immutable; nothing here suspends.
#ifndef KONSUL_CORE_MESH_XDS_SCHEMA_H_
#define KONSUL_CORE_MESH_XDS_SCHEMA_H_

#include <cstdint>
#include <vector>

#include "absl/strings/string_view.h"

namespace konsul::xds::schema {

// The letters are those of schema.txt.
enum class Kind : char {
  kDouble = 'd',
  kFloat = 'f',
  kInt64 = 'I',
  kUint64 = 'U',
  kInt32 = 'i',
  kUint32 = 'u',
  kBool = 'b',
  kString = 's',
  kBytes = 'y',
  kEnum = 'E',
  kMessage = 'M',
};

// How a message is written in proto3 JSON.
enum class Form {
  kObject,
  kWrapper,  // as its only field: the wrappers, Struct and ListValue
  kValue,    // as whichever field is set
  kDuration,
  kAny,
};

struct Type;

// A field of a message. A value of an enum has only `name` and `number`.
struct Field {
  absl::string_view name;
  int32_t number = 0;
  Kind kind = Kind::kInt32;
  bool repeated = false;
  bool map = false;  // `type` has the key and the value
  bool sensitive = false;
  int oneof = 0;               // 0: it is in none
  const Type* type = nullptr;  // for kEnum and kMessage
};

struct Type {
  // Null if there is none. `field` may be in lowerCamelCase.
  const Field* Find(absl::string_view field) const;
  const Field* Find(int64_t number) const;

  absl::string_view name;
  Kind kind = Kind::kMessage;
  Form form = Form::kObject;
  std::vector<Field> fields;  // of a message: by number
};

// By its full name; null if it is not in the schema.
const Type* FindMessage(absl::string_view name);

}  // namespace konsul::xds::schema

#endif  // KONSUL_CORE_MESH_XDS_SCHEMA_H_

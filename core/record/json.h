// Records as JSON, in the names and with the nulls that Consul's clients know.
//
// Declared here for everybody; the .cc file of a record that includes json_impl.h instantiates what
// is needed of it.
#ifndef KONSUL_CORE_RECORD_JSON_H_
#define KONSUL_CORE_RECORD_JSON_H_

#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/record/json_writer.h"

namespace konsul::record {

template <typename Record>
void WriteJson(const Record& record, JsonWriter& json);

template <typename Record>
void WriteJson(const std::vector<Record>& records, JsonWriter& json) {
  json.BeginArray();
  for (const Record& record : records) WriteJson(record, json);
  json.EndArray();
}

// Whether a request may have members that the record does not list.
enum class Others { kAllowed, kRefused };

// Leaves fields alone that are missing, null, or of a type that JsonReader cannot read (enums,
// lists of records). Names match in either case. Errors are InvalidArgument, fit to be sent to the
// client.
template <typename Record>
absl::Status ReadJson(const boost::json::value& value, Others others, Record& record);

// One member of the JSON, for those who describe it: filters and docs/reference/openapi.yaml.
struct Member {
  enum class Kind {
    kText,
    kBytes,
    kBool,
    kNumber,
    kTexts,
    kTextMap,
    kRecords,
    kRecordMap,  // {"any name": record}
    kObject,
    kNull
  };
  absl::string_view name;
  Kind kind = Kind::kText;
  int bits = 0;  // of a number
  bool is_signed = false;
  bool shown = true;      // false: requests and filters may name it, and that is all
  bool filtered = true;   // filters may name it
  bool always = true;     // false: it is left out when it is empty
  bool nullable = false;  // it is null when it is empty
  absl::string_view about = {};
  std::vector<Member> members = {};  // of the records, or of a kObject that is one
};
template <typename Record>
std::vector<Member> Describe();

}  // namespace konsul::record

#endif  // KONSUL_CORE_RECORD_JSON_H_

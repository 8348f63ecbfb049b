// `?filter=` and `?node-meta=` (docs/reference/api/filtering.md).
#ifndef KONSUL_CORE_API_FILTERING_H_
#define KONSUL_CORE_API_FILTERING_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/long_reads.h"
#include "core/base/status.h"
#include "core/filter/filter.h"
#include "core/http/message.h"
#include "core/record/field.h"
#include "core/record/json.h"

namespace konsul::api {

// What filters may ask of records with these members: all that they show but their indexes.
filter::Type TypeOf(const std::vector<record::Member>& members);

// The expression of a request for records of one kind; of none, everything. It sees a record as the
// response shows it, with the request's namespace and peer.
class RecordFilter {
 public:
  // A bad expression is a 500 with Consul's text.
  template <typename Record>
  static absl::StatusOr<RecordFilter> Make(const http::Request& request) {
    static const auto* const kType = new filter::Type(TypeOf(record::Describe<Record>()));
    return Make(request, *kType);
  }

  // What this text of a record has to be (filter::Filter::Equal); empty: that is not said.
  std::string Equal(absl::string_view member) const {
    return filter_ ? filter_->Equal(member).value_or("") : "";
  }
  // How long Keeps may take, in terms of LongReads::Work, for each byte of a record.
  size_t work() const { return filter_ ? filter_->steps() : 0; }
  // Whether it is to be shown.
  template <typename Record>
  bool Keeps(const Record& record) const {
    return !filter_ || KeepsJson(JsonOf(record));
  }
  // The same of what was made of these tables: others run for as long as it takes.
  template <typename Record>
  absl::StatusOr<bool> Keeps(const FrozenTables& tables, const Record& record) const {
    if (!filter_) return true;
    const std::string json = JsonOf(record);
    KONSUL_RETURN_IF_ERROR(tables.Work(work() * json.size()));
    return KeepsJson(json);
  }

 private:
  static absl::StatusOr<RecordFilter> Make(const http::Request& request, const filter::Type& type);
  template <typename Record>
  std::string JsonOf(const Record& record) const {
    record::JsonWriter json(false, name_space_);
    record::WriteJson(record, json);
    return json.Take();
  }
  bool KeepsJson(absl::string_view json) const;

  std::optional<filter::Filter> filter_;
  std::string name_space_, peer_;  // that responses add to the records
};

// The pairs of all `?node-meta=KEY:VALUE`; of one key the last. Without a colon, the value is "".
record::Texts ParseNodeMeta(const http::Request& request);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_FILTERING_H_

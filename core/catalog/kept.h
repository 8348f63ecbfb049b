// Parts of definitions that are for others, such as the proxies of a service mesh: Konsul does not
// follow them, and gives back what was sent.
#ifndef KONSUL_CORE_CATALOG_KEPT_H_
#define KONSUL_CORE_CATALOG_KEPT_H_

#include <boost/json/value.hpp>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/record/json_writer.h"

namespace konsul::catalog {

void CopyJson(const boost::json::value& value, record::JsonWriter& json);

// The JSON text of an object, without members that are empty; empty: it has no others.
struct Kept : std::string {
  using basic_string::basic_string;
  void WriteTo(record::JsonWriter& json) const;
  absl::Status ReadFrom(const boost::json::value& value);
  // Rewrites the durations of a check definition from nanoseconds to "5s".
  void SpellDurations();
  bool Has(absl::string_view name) const;
  // A text among its members; empty when there is none.
  std::string TextOf(absl::string_view name) const;
};

// Of a service that is a proxy or a gateway.
struct Proxy : Kept {
  using Kept::Kept;
  // With the members that Consul shows always.
  void WriteTo(record::JsonWriter& json) const;

  // What filters may ask of it.
  struct Members {
    static constexpr auto Fields() {
      using record::Unused;
      return record::List(Unused{"DestinationServiceName"}, Unused{"DestinationServiceID"},
                          Unused{"Mode"});
    }
  };
};

// What a service that is neither has to do with the mesh.
struct Connect : Kept {
  using Kept::Kept;
  struct Members {
    bool native = false;  // it needs no proxy

    static constexpr auto Fields() {
      return record::List(record::Field("Native", &Members::native, record::kNotStored)
                              .WhenEmpty(record::Empty::kLeftOut));
    }
  };
};

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_KEPT_H_

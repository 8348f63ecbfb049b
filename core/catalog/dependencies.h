// What services need of each other. An instance says it in its Meta, {"depends-on": "db, cache"},
// and a service needs whatever one of its instances does.
#ifndef KONSUL_CORE_CATALOG_DEPENDENCIES_H_
#define KONSUL_CORE_CATALOG_DEPENDENCIES_H_

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/record/field.h"

namespace konsul::catalog {

inline constexpr char kDependsOn[] = "depends-on";

// A service that needs another one, or is needed.
struct Dependent {
  std::string name;
  bool registered = false;
  std::vector<std::string> needs;
  // Of all services that need each other in a circle, the first one; empty: it is in none.
  std::string cycle;

  static constexpr auto Fields() {
    using record::Field;
    using record::kNotStored;
    return record::List(Field("Service", &Dependent::name, kNotStored),
                        Field("Registered", &Dependent::registered, kNotStored)
                            .About("False: a dependency without instances."),
                        Field("DependsOn", &Dependent::needs, kNotStored),
                        Field("Cycle", &Dependent::cycle, kNotStored)
                            .About("Shared by all services in a dependency cycle."));
  }
  friend bool operator==(const Dependent&, const Dependent&) = default;
};

// Names are the same in either case. Lists are by name.
class Dependencies {
 public:
  // They are ordered in one turn, and nobody could read a picture of more.
  static constexpr size_t kMost = 10'000;

  static constexpr size_t kNone = static_cast<size_t>(-1);

  // Places in services(), ascending.
  using Places = std::vector<size_t>;
  struct Service {
    std::string name;
    bool registered = false;
    Places needs, needed_by;
  };

  // Collects the declarations of instances.
  class Builder {
   public:
    // `depends_on` is the Meta value. OutOfRange when there are more than kMost dependencies.
    absl::Status Add(absl::string_view service, absl::string_view depends_on);
    // The same for one dependency, whose name may contain commas.
    absl::Status AddOne(absl::string_view service, absl::string_view need);
    // Leaves `registered` false. Calls `pace` for each service, and returns its error.
    absl::StatusOr<Dependencies> Build(absl::FunctionRef<absl::Status()> pace) const;

   private:
    struct Named {
      std::string name;
      std::set<std::string> needs;  // in lower case, as the keys
    };
    Named& Find(absl::string_view name);

    std::map<std::string, Named> all_;
    size_t count_ = 0;
  };

  // Of the instances that the caller may read, as a blocking query. Suspends. OutOfRange when there
  // are more than kMost dependencies; other errors are those of ScanCache::Read.
  static absl::StatusOr<Dependencies> Read(api::Call& call);

  std::vector<Dependent> All() const;
  // The service with all that it needs, and that these need. Nothing when it is not among All().
  std::vector<Dependent> Of(absl::string_view service) const;
  // The service with all that need it, and that need these.
  std::vector<Dependent> On(absl::string_view service) const;

  const std::vector<Service>& services() const { return services_; }
  std::optional<size_t> PlaceOf(absl::string_view service) const;
  // For each service the first one of its circle, or kNone.
  Places FindCircles() const;

 private:
  // What can be reached from the service along these lists, itself included.
  Places Reach(absl::string_view service, Places Service::* along) const;
  std::vector<Dependent> List(const Places& shown) const;

  std::vector<Service> services_;
  std::map<std::string, size_t> places_;  // by name in lower case
};

// Pictures, as Graphviz (https://graphviz.org) and Mermaid (https://mermaid.js.org) read them: an
// arrow from each service to what it needs, a thick one within a circle. Who is not registered is
// dashed.
std::string DrawDot(const std::vector<Dependent>& services);
std::string DrawMermaid(const std::vector<Dependent>& services);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_DEPENDENCIES_H_

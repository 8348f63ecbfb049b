// The DNS records of a service's instances, by tag and type. Adding or removing an instance takes
// constant time. Nothing here suspends.
#ifndef KONSUL_CORE_DNS_INSTANCE_RECORDS_H_
#define KONSUL_CORE_DNS_INSTANCE_RECORDS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/node_hash_map.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/string_view.h"
#include "core/dns/message.h"
#include "core/dns/places.h"
#include "core/dns/records.h"

namespace konsul::dns {

// Records of one type. One that several instances have is there once (RFC 2181, section 5).
class RecordSet {
 public:
  void Add(const Record* record);
  void Remove(const Record* record);
  bool empty() const { return records.empty(); }

  // In the order in which they were added, until one is removed. A reader may shuffle them if it
  // restores the order.
  mutable std::vector<const Record*> records;

 private:
  struct Member {
    uint32_t instances = 0, position = 0;
  };
  absl::flat_hash_map<const Record*, Member> members_;  // never iterated
};

// Of the instances with one tag, or of all.
struct Chosen {
  RecordSet& Of(Type type);
  bool empty() const { return a.empty() && aaaa.empty() && aliases.empty() && srv.empty(); }

  RecordSet a, aaaa, aliases, srv, ns, txt;
};

// Owned by its Places. All tags share the records, so each further tag takes little memory.
class InstanceRecords final : public Derived {
 public:
  // Called for each instance. It may suspend while the places cannot change.
  using Pace = absl::FunctionRef<void()>;
  static void Unpaced() {}

  InstanceRecords(const Places& places, const Naming& naming, Pace pace = Unpaced);

  void Add(const Place& place) override;
  void Remove(const Place& place) override;
  // Of all instances for an empty tag. Valid until the places change. Only the first call for a tag
  // that exists looks at every instance.
  const Chosen& WithTag(absl::string_view tag, Pace pace = Unpaced);
  // The same, or null if that would look at every instance.
  const Chosen* Find(absl::string_view tag) const;

 private:
  struct Shared {
    Record record;
    size_t instances = 0;
  };
  struct Tag {
    size_t instances = 0;
    std::unique_ptr<Chosen> chosen;  // null until it is queried
  };

  const Places& places_;
  const Naming naming_;
  absl::node_hash_map<std::string, Shared> records_;  // by type and data; never iterated
  absl::flat_hash_map<std::string, Tag> tags_;        // in lower case; never iterated
  Chosen all_;
  Chosen none_;
};

}  // namespace konsul::dns

#endif  // KONSUL_CORE_DNS_INSTANCE_RECORDS_H_

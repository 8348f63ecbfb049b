// Where nodes and instances of services are, as the HTTP API tells it and DNS needs it.
#ifndef KONSUL_CORE_DNS_PLACES_H_
#define KONSUL_CORE_DNS_PLACES_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/client/view.h"
#include "core/env/random.h"
#include "core/fiber/mutex.h"
#include "core/record/field.h"

namespace konsul::dns {

// What is asked for.
enum class Kind : char {
  kService,      // by its name: the instances that are not critical
  kConnected,    // the same of those by which it can be reached in a service mesh
  kIngress,      // the same of the ingress gateways that expose it
  kQuery,        // the instances that a prepared query finds, by its name or id
  kNode,         // by its name
  kNodesAt,      // by their address
  kServicesAt,   // by the address of an instance: only their names are told
  kDatacenters,  // all of them, each named as a node
  kWithMeta,     // as kService, with the metadata of the instances
  kAnyHealth,    // as kService, with the critical ones that are not in maintenance
  kVirtual,      // the virtual addresses of a service, each as that of a node
};

inline bool IsByServiceName(Kind kind) {
  return kind == Kind::kService || kind == Kind::kWithMeta || kind == Kind::kAnyHealth;
}

// A node, or an instance of a service on it.
struct Place {
  std::string node;
  std::string node_address;  // an IP address or a name
  std::string node_other;    // an IP address of the other family; empty: there is none
  record::Texts node_meta;
  std::string service;
  std::string address;  // of the instance; empty: those of the node
  std::string other;    // likewise, of the other family
  uint16_t port = 0;
  uint16_t weight = 1;
  std::vector<std::string> tags;
  record::Texts meta = {};  // only for Kind::kWithMeta
  std::string key = {};     // in its subscription; empty: there is none
};

// Data that is computed from places and kept up to date with them (records.h).
class Derived {
 public:
  virtual ~Derived() = default;
  virtual void Add(const Place& place) = 0;
  virtual void Remove(const Place& place) = 0;
};

// The result of one lookup. A later lookup of the same name updates it in place, so references into
// it are valid until the next suspension only. Each update takes constant time.
class Places final : public subscription::View<Place> {
 public:
  // Of more places than fit into `bytes_max`, it keeps a random subset, or if `in_order` the first.
  explicit Places(size_t bytes_max = SIZE_MAX, env::Random random = env::Random(0))
      : bytes_max_(bytes_max), random_(random) {}

  void Put(std::string key, Place place) override;
  void Remove(const std::string& key) override;
  // Whether it is a subset that has shrunk so much that a new one should be drawn.
  bool depleted() const { return is_subset_ && bytes < bytes_max_ / 2; }

  // More places than are turned into records in one time slice.
  static constexpr size_t kPerTurn = 256;
  bool is_large() const { return all.size() > kPerTurn; }

  // Held while large places are updated, and while records are made of them.
  mutable std::optional<fiber::Mutex> mutex;
  std::vector<Place> all;
  bool in_order = false;             // the best first
  bool by_client = false;            // that order depends on the client's address
  std::optional<uint32_t> ttl = {};  // seconds, as a prepared query says
  std::string datacenter = {};       // empty: this one
  std::string destination = {};      // of proxies and gateways: the service that was looked up
  std::string name_space = {};       // empty: the default one
  size_t bytes = 0;                  // of memory, about
  size_t parsed = 0;                 // elements so far, including unhealthy ones
  mutable std::array<std::unique_ptr<Derived>, 4> derived = {};  // Zone::RecordsOf

 private:
  void RemoveAt(size_t position);

  const size_t bytes_max_;
  env::Random random_;
  size_t offered_ = 0;
  bool is_subset_ = false;
  absl::flat_hash_map<std::string, size_t> positions_;  // in `all`, by key
};

// Reads an element of a list (core/record/list_reader.h): an instance, or a node. Nothing: it does
// not count. `wan`: its addresses are translated for another datacenter. `port`: the name of the
// port to use; empty: the default.
absl::StatusOr<std::optional<Place>> ReadElement(Kind kind, absl::string_view element,
                                                 bool wan = false, absl::string_view port = "");
// Reads what an answer says beside the elements of its lists.
absl::Status ReadRest(Kind kind, absl::string_view body, Places& places, bool wan = false);

// The memory that it takes, about, with the records that are made of it.
size_t SizeOf(const Place& place);

}  // namespace konsul::dns

#endif  // KONSUL_CORE_DNS_PLACES_H_

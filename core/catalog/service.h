// Instances of services: a program that runs on a node and can be found by the service's name.
// (https://developer.hashicorp.com/consul/api-docs/catalog)
#ifndef KONSUL_CORE_CATALOG_SERVICE_H_
#define KONSUL_CORE_CATALOG_SERVICE_H_

#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/catalog/kept.h"
#include "core/record/field.h"
#include "core/record/json_writer.h"
#include "core/state/table.h"

namespace konsul::catalog {

// Where the instance is for those who come by another way, such as "wan".
struct TaggedAddress {
  std::string tag;
  std::string address;
  uint64_t port = 0;

  static constexpr auto Fields() {
    return record::List(record::Hidden(&TaggedAddress::tag, 0),
                        record::Field("Address", &TaggedAddress::address, 1),
                        record::Field("Port", &TaggedAddress::port, 2));
  }
  friend bool operator==(const TaggedAddress&, const TaggedAddress&) = default;
};
// By tag, ascending. In JSON an object: {"wan": {"Address": ..., "Port": ...}}.
struct TaggedAddresses : std::vector<TaggedAddress> {
  using vector::vector;
  void WriteTo(record::JsonWriter& json) const;
  absl::Status ReadFrom(const boost::json::value& value);
};

// For those who spread requests: the share of an instance that passes its checks, or warns.
struct Weights {
  uint64_t passing = 0;
  uint64_t warning = 0;

  static constexpr auto Fields() {
    return record::List(record::Field("Passing", &Weights::passing, 0),
                        record::Field("Warning", &Weights::warning, 1));
  }
  friend bool operator==(const Weights&, const Weights&) = default;
};

struct NamedPort {
  std::string name;
  uint64_t port = 0;
  bool is_default = false;

  static constexpr bool kReadInLists = true;
  static constexpr auto Fields() {
    return record::List(record::Field("Name", &NamedPort::name, 0),
                        record::Field("Port", &NamedPort::port, 1),
                        record::Field("Default", &NamedPort::is_default, 2));
  }
  friend bool operator==(const NamedPort&, const NamedPort&) = default;
};
inline constexpr uint64_t kLevelPorts = 9;

struct Service {
  std::string kind;  // empty: neither a proxy nor a gateway
  std::string node;
  std::string id;  // among those of the node
  std::string name;
  std::vector<std::string> tags;
  std::string address;  // empty: that of the node
  TaggedAddresses tagged_addresses;
  record::Texts meta;
  uint64_t port = 0;
  std::vector<NamedPort> ports = {};  // `port` is the default one of these
  std::string socket_path;            // instead of address and port
  Weights weights;
  bool enable_tag_override = false;
  Proxy proxy;
  Connect connect;
  Kept locality;  // {"Region": ..., "Zone": ...}
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kServices;
  static constexpr absl::string_view kNoun = "service";
  std::string Key() const;
  // InvalidArgument when it cannot be one; says why.
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Empty;
    using record::Field;
    using record::Unused;
    return record::List(
        Field("Kind", &Service::kind, 13).WhenEmpty(Empty::kLeftOut),
        record::Hidden(&Service::node, 0), Field("ID", &Service::id, 1).Label("id"),
        Field("Service", &Service::name, 2).Label("name"), Field("Tags", &Service::tags, 3),
        Field("Address", &Service::address, 4),
        Field("TaggedAddresses", &Service::tagged_addresses, 5)
            .WhenEmpty(Empty::kLeftOut)
            .Label("address"),
        Field("Meta", &Service::meta, 6).WhenEmpty(Empty::kShown), Field("Port", &Service::port, 7),
        Field("Ports", &Service::ports, 17).WhenEmpty(Empty::kLeftOut),
        Field("SocketPath", &Service::socket_path, 8).WhenEmpty(Empty::kLeftOut),
        Field("Weights", &Service::weights, 9),
        Field("EnableTagOverride", &Service::enable_tag_override, 10),
        Field("Proxy", &Service::proxy, 14), Field("Connect", &Service::connect, 15),
        Field("Locality", &Service::locality, 16).WhenEmpty(Empty::kLeftOut),
        Field("CreateIndex", &Service::create_index, 11).Label("indexes"),
        Field("ModifyIndex", &Service::modify_index, 12).Label("indexes"), Unused{"Namespace"},
        Unused{"Partition"}, Unused{"PeerName"});
  }
  friend bool operator==(const Service&, const Service&) = default;
};

// Whether a node or a service may have these; says why not.
absl::Status ValidateMeta(const record::Texts& meta);

// What a request leaves open: the id is the name then, the port is the default one of `ports`, and
// the weights are 1, also in the place of those that make no sense. OutOfRange: its tags are too
// long, which each of its checks repeats, or what it has for others is.
absl::Status Complete(Service& service);
inline constexpr size_t kTagBytesMax = 16 << 10;   // of all together
inline constexpr size_t kKeptBytesMax = 16 << 10;  // of proxy, connect and locality
inline constexpr absl::string_view kConnectProxy = "connect-proxy";  // a kind
inline constexpr char kNoServiceName[] =
    "Must provide service name (Service.Service) when service ID is provided";

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_SERVICE_H_

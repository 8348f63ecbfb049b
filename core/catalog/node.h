// Nodes and checks (https://developer.hashicorp.com/consul/api-docs/catalog), and the
// commands that change them.
#ifndef KONSUL_CORE_CATALOG_NODE_H_
#define KONSUL_CORE_CATALOG_NODE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/catalog/service.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/table.h"

namespace konsul::catalog {

struct Node {
  std::string id;  // a UUID; empty: none was given
  std::string name;
  std::string address;
  std::string datacenter;
  record::Texts tagged_addresses;
  record::Texts meta;
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kNodes;
  static constexpr absl::string_view kNoun = "node";
  std::string Key() const;
  // What people call it.
  std::string Title() const { return name; }
  // InvalidArgument when the name cannot be one.
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    using record::Unused;
    return record::List(
        Field("ID", &Node::id, 0).Label("id"), Field("Node", &Node::name, 1).Label("name"),
        Field("Address", &Node::address, 2), Field("Datacenter", &Node::datacenter, 3),
        Field("TaggedAddresses", &Node::tagged_addresses, 4).Label("address"),
        Field("Meta", &Node::meta, 5),
        Field("CreateIndex", &Node::create_index, 6).Label("indexes"),
        Field("ModifyIndex", &Node::modify_index, 7).Label("indexes"), Unused{"Partition"},
        Unused{"PeerName"}, Unused{"Locality", false});
  }
  friend bool operator==(const Node&, const Node&) = default;
};

inline constexpr absl::string_view kPassing = "passing";
inline constexpr absl::string_view kWarning = "warning";
inline constexpr absl::string_view kCritical = "critical";
inline bool IsStatus(absl::string_view text) {
  return text == kPassing || text == kWarning || text == kCritical;
}

struct Check {
  std::string node;
  std::string id;
  std::string name;
  std::string status;
  std::string notes;
  std::string output;
  std::string type;
  std::string service_id;  // empty: it is one of the node
  std::string service_name;
  std::vector<std::string> service_tags;
  std::string interval, timeout;  // how often it is run, as whoever runs it says
  Kept definition;                // how somebody is to run it that is no agent
  Duration since{};               // when its status became what it is: state::Effects::asked
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kChecks;
  static constexpr absl::string_view kNoun = "check";
  std::string Key() const;
  // InvalidArgument when node or id cannot be one.
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Constant;
    using record::Field;
    using record::Unused;
    return record::List(Field("Node", &Check::node, 0),
                        Field("CheckID", &Check::id, 1).About("Defaults to the name in requests."),
                        Field("Name", &Check::name, 2),
                        Field("Status", &Check::status, 3).About("passing, warning or critical."),
                        Field("Notes", &Check::notes, 4), Field("Output", &Check::output, 5),
                        Field("ServiceID", &Check::service_id, 9).Label("service"),
                        Field("ServiceName", &Check::service_name, 10).Label("service"),
                        Field("ServiceTags", &Check::service_tags, 11).Label("service"),
                        Field("Type", &Check::type, 6), Field("Interval", &Check::interval, 12),
                        Field("Timeout", &Check::timeout, 13), Constant("ExposedPort", 0),
                        Field("Definition", &Check::definition, 15),
                        Field("CreateIndex", &Check::create_index, 7).Label("indexes"),
                        Field("ModifyIndex", &Check::modify_index, 8).Label("indexes"),
                        Unused{"Namespace"}, Unused{"Partition"}, Unused{"PeerName"},
                        record::Hidden(&Check::since, 14));
  }
  friend bool operator==(const Check&, const Check&) = default;
};

// What a request leaves open: the check is critical then, and its id its name. An output that is
// too long is cut, as Consul's agents do. OutOfRange: the check is too large all the same.
absl::Status Complete(Check& check);
inline constexpr size_t kOutputMax = 4 << 10;
inline constexpr size_t kCheckBytesMax = 8 << 10;  // as stored
// Of a node itself, or of one service: they are shown together.
inline constexpr size_t kChecksMax = 1024;

struct Register {
  Node node;
  bool skip_node = false;  // leave the node as it is, if it is there
  std::vector<Check> checks;
  std::vector<Service> services = {};  // before the checks, which may belong to them
  Duration asked = {};                 // state::Effects::asked

  static constexpr uint8_t kCommand = 9;
  static constexpr auto kWrites = state::Writes::kUnfenced;  // may end sessions
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  static constexpr auto Fields() {
    return record::List(
        record::Embedded("", &Register::node, 0), record::Field("", &Register::skip_node, 1),
        record::Embedded("", &Register::checks, 2), record::Embedded("", &Register::services, 3),
        record::Field("", &Register::asked, 4));
  }
  friend bool operator==(const Register&, const Register&) = default;
};

struct Deregister {
  std::string node;
  std::string check = {};    // one check
  std::string service = {};  // one service, with its checks; both empty: the node, with all it has
  Duration asked = {};       // state::Effects::asked

  static constexpr uint8_t kCommand = 10;
  static constexpr auto kWrites = state::Writes::kUnfenced;  // may end sessions
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() {
    return record::List(
        record::Field("", &Deregister::node, 0), record::Field("", &Deregister::check, 1),
        record::Field("", &Deregister::service, 2), record::Field("", &Deregister::asked, 3));
  }
  friend bool operator==(const Deregister&, const Deregister&) = default;
};

// What an operation of a transaction does with a node or a check. The numbers are stored.
enum class Verb : uint8_t { kGet = 1, kSet, kCas, kDelete, kDeleteCas };

template <typename Row>
struct Op {
  Verb verb = Verb::kGet;
  Row row;
  uint64_t index = 0;  // what CAS verbs compare with

  static constexpr auto Fields() {
    return record::List(record::Field("", &Op::verb, 0), record::Embedded("", &Op::row, 1),
                        record::Field("", &Op::index, 2));
  }
  bool IsValid() const { return verb >= Verb::kGet && verb <= Verb::kDeleteCas; }
  friend bool operator==(const Op&, const Op&) = default;
};
using NodeOp = Op<Node>;
using CheckOp = Op<Check>;
using ServiceOp = Op<Service>;

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_NODE_H_

#include "core/graphql/resolvers/schema.h"

#include <map>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/catalog/answers.h"
#include "core/catalog/node.h"
#include "core/catalog/service.h"
#include "core/kv/entry.h"
#include "core/record/json.h"

namespace konsul::graph {
namespace {

using record::Member;

// Both Query and Subscription have these fields.
constexpr absl::string_view kReads = R"graphql(
  "One key; null if it does not exist."
  key(key: String! $READ): KvEntry
  "The keys with a prefix, sorted."
  keys(prefix: String! = "" $PAGE $READ): [KvEntry!]
  "The names of the keys with a prefix, each up to the first separator after the prefix."
  keyNames(prefix: String! = "" separator: String $PAGE $READ): [String!]
  "The services in the catalog, by name."
  services($FILTER $PAGE $READ): [CatalogService!]
  "The instances of a service, with their nodes and health checks."
  instances(service: String! $INSTANCES $FILTER $PAGE $READ): [Instance!]
  "One node, by name or ID; null if it does not exist."
  node(name: String! $READ): Node
  "The nodes in the catalog, by name."
  nodes($FILTER $PAGE $READ): [Node!]
  "The health checks in a state."
  checks(state: CheckState! = ANY $FILTER $PAGE $READ): [Check!]
)graphql";

constexpr absl::string_view kHandWritten = R"graphql(
"Bytes in base64 with padding (RFC 4648, section 4)."
scalar Base64
enum Consistency { DEFAULT CONSISTENT STALE }
enum CheckState { ANY PASSING WARNING CRITICAL }

type Query {
  $READS
  "The local datacenter, then the federated ones."
  datacenters: [String!]
}
"Each field is sent at once, and again whenever its result changes."
type Subscription { $READS }

type KvEntry {
  "The value as text; null if it is not valid UTF-8."
  text: String
}
type CatalogService {
  name: String!
  "The tags of all its instances."
  tags: [String!]!
  instances($INSTANCES $FILTER $PAGE): [Instance!]
  "The checks of its instances, without those of their nodes."
  checks($FILTER $PAGE): [Check!]
}
type Instance {
  "The worst status among its checks: passing, warning or critical."
  status: String!
}
type Node {
  services($FILTER $PAGE): [Service!]
  "The checks of the node and its services."
  checks($FILTER $PAGE): [Check!]
}
type Check {
  "The node that has this check."
  host: Node
}

type Mutation {
  "Stores either text or value. False if the CAS condition fails."
  putKey(key: String! text: String value: Base64 flags: Uint64 $CAS $WRITE): Boolean
  "False if the CAS condition fails."
  deleteKey(key: String! $CAS $WRITE): Boolean
  "Deletes all keys with a prefix."
  deleteKeys(prefix: String! $WRITE): Boolean
  "Applies key operations atomically."
  txn(operations: [KvOperation!]! $WRITE): TxnResult
  "Registers or updates a node, and optionally a service and checks on it, in the catalog."
  register(node: String! address: String id: String nodeMeta: JSON taggedAddresses: JSON
           skipNodeUpdate: Boolean service: ServiceInput checks: [CheckInput!] $WRITE): Boolean
  "Removes a node with its services and checks from the catalog."
  deregisterNode(node: String! $WRITE): Boolean
  deregisterService(node: String! serviceID: String! $WRITE): Boolean
  deregisterCheck(node: String! checkID: String! $WRITE): Boolean
}
enum KvVerb {
  SET CAS LOCK UNLOCK GET GET_OR_EMPTY GET_TREE CHECK_INDEX CHECK_SESSION CHECK_NOT_EXISTS DELETE
  DELETE_TREE DELETE_CAS
}
input KvOperation {
  verb: KvVerb! key: String! text: String value: Base64 flags: Uint64 index: Uint64 session: String
}
type TxnResult {
  "False if it was rolled back."
  committed: Boolean!
  "Only the entries of the GET verbs include their value."
  results: [KvEntry!]!
  errors: [TxnError!]!
}
type TxnError { opIndex: Int! what: String! }
)graphql";

// "ID" becomes "id", and "CheckID" becomes "checkID". Only the case changes, which both
// graphql::MemberOf and the HTTP API ignore.
std::string FieldName(absl::string_view member) {
  std::string name(member);
  for (size_t i = 0; i < name.size() && absl::ascii_isupper(static_cast<unsigned char>(name[i]));
       ++i) {
    const bool starts_word = absl::ascii_islower(static_cast<unsigned char>(name[i + 1]));
    if (i > 0 && starts_word) break;
    name[i] = absl::ascii_tolower(static_cast<unsigned char>(name[i]));
  }
  return name;
}

// Derives object or input types from records.
class Deriver {
 public:
  explicit Deriver(bool input) : input_(input) {}

  // Returns the type's name. A record with the members of an earlier one gets that one's type.
  std::string Add(absl::string_view name, const std::vector<Member>& members);
  const std::string& text() const { return text_; }

 private:
  std::string TypeOf(absl::string_view owner, const Member& member);

  const bool input_;
  std::string text_;
  std::map<std::string, std::string> names_;  // by the names of the members
};

std::string Deriver::Add(absl::string_view name, const std::vector<Member>& members) {
  std::string signature;
  for (const Member& member : members) {
    if (member.shown) absl::StrAppend(&signature, member.name, " ");
  }
  if (signature.empty()) return "JSON";
  const auto [entry, is_new] = names_.emplace(signature, absl::StrCat(name, input_ ? "Input" : ""));
  if (!is_new) return entry->second;
  std::string fields;
  for (const Member& member : members) {
    const bool assigned = member.name == "CreateIndex" || member.name == "ModifyIndex";
    if (!member.shown || (input_ && assigned)) continue;
    if (!member.about.empty()) absl::StrAppend(&fields, R"(""")", member.about, "\n", R"(""")");
    const bool required =
        !input_ && member.always && !member.nullable && member.kind != Member::Kind::kNull;
    absl::StrAppend(&fields, FieldName(member.name), ": ", TypeOf(name, member),
                    required ? "!\n" : "\n");
  }
  absl::StrAppend(&text_, input_ ? "input " : "type ", entry->second, " {\n", fields, "}\n");
  return entry->second;
}

std::string Deriver::TypeOf(absl::string_view owner, const Member& member) {
  switch (member.kind) {
    case Member::Kind::kText:
      return "String";
    case Member::Kind::kBytes:
      return "Base64";
    case Member::Kind::kBool:
      return "Boolean";
    case Member::Kind::kNumber:
      // Ports and weights are stored in 64 bits, but are validated to fit into 16.
      return member.bits < 32 || (member.bits == 32 && member.is_signed) ||
                     absl::EndsWith(member.name, "Port") || owner == "ServiceWeights"
                 ? "Int"
                 : "Uint64";
    case Member::Kind::kTexts:
      return "[String!]";
    case Member::Kind::kRecords:
      return absl::StrCat("[", Add(absl::StrCat(owner, member.name), member.members), "!]");
    case Member::Kind::kObject:
      return Add(absl::StrCat(owner, member.name), member.members);
    case Member::Kind::kTextMap:
    case Member::Kind::kRecordMap:
    case Member::Kind::kNull:
      break;
  }
  return "JSON";
}

}  // namespace

std::string Definitions() {
  Deriver outputs(/*input=*/false), inputs(/*input=*/true);
  outputs.Add("KvEntry", record::Describe<kv::Entry>());
  outputs.Add("Node", record::Describe<catalog::Node>());
  for (Deriver* each : {&outputs, &inputs}) {
    each->Add("Service", record::Describe<catalog::Service>());
    each->Add("Check", record::Describe<catalog::Check>());
  }
  outputs.Add("Instance", record::Describe<catalog::Instance>());
  const std::string written = absl::StrReplaceAll(
      absl::StrReplaceAll(kHandWritten, {{"$READS", kReads}}),
      {{"$READ", "namespace: String datacenter: String consistency: Consistency"},
       {"$WRITE", "namespace: String datacenter: String"},
       {"$PAGE", R"("Required for lists of more than 100 items." first: Int offset: Int)"},
       {"$FILTER", R"("A filter expression, in the field names of the HTTP API." filter: String)"},
       {"$INSTANCES", "passing: Boolean tags: [String!]"},
       {"$CAS", R"("The required modifyIndex; 0 requires a missing key." cas: Uint64)"}});
  return absl::StrCat(outputs.text(), inputs.text(), written);
}

}  // namespace konsul::graph

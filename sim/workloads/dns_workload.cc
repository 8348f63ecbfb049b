// A model client (episode.h) that changes nodes and instances, and compares every kind of DNS name
// and record with them (docs/guides/dns.md).
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/node/node.h"
#include "core/dns/bytes.h"
#include "core/dns/records.h"
#include "core/record/json_view.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/name_clients.h"

namespace konsul::workloads {
namespace {

using dns::Type;
using Records = std::multiset<std::string>;

constexpr int kRounds = 4, kLarge = 40;
constexpr uint32_t kServiceTtl = 7;
constexpr uint16_t kTruncated = 0x0200;

// The data of a record as text; for SRV without the target, which goes to `target`.
std::string DataOf(dns::Reader data, Type type, size_t size, std::string& target) {
  if (type == Type::kA || type == Type::kAaaa) return dns::AddressText(data.Bytes(size));
  if (type == Type::kTxt) return std::string(data.Bytes(size).substr(size > 0 ? 1 : 0));
  if (type != Type::kSrv) return data.ReadName().ToText();
  const uint16_t priority = data.U16(), weight = data.U16(), port = data.U16();
  target = data.ReadName().ToText();
  return absl::StrCat(priority, " ", weight, " ", port);
}

// "NXDOMAIN", or the answers, each with its TTL. An SRV record has the address of its target.
std::string Summary(absl::string_view message) {
  dns::Reader reader(message);
  (void)reader.U16();
  const uint16_t flags = reader.U16();
  (void)reader.U16();
  const size_t answers = reader.U16(), all = answers + reader.U16() + reader.U16();
  (void)reader.ReadName(), (void)reader.U32();
  std::vector<std::pair<std::string, std::string>> found;
  std::map<std::string, std::string> addresses;
  for (size_t i = 0; i < all && reader.ok(); ++i) {
    const std::string owner = reader.ReadName().ToText();
    const Type type{reader.U16()};
    (void)reader.U16();
    const uint32_t ttl = reader.U32();
    const size_t size = reader.U16();
    std::string target;
    const std::string data = type == Type::kOpt ? "" : DataOf(reader, type, size, target);
    (void)reader.Bytes(size);
    if (i < answers) found.emplace_back(absl::StrCat(data, " ttl ", ttl), target);
    if (type == Type::kA || type == Type::kAaaa) addresses[owner] = data;
  }
  if (!reader.ok() || reader.at() != message.size()) return "malformed";
  if ((flags & 0xf) != 0) return (flags & 0xf) == 3 ? "NXDOMAIN" : absl::StrCat("error ", flags);
  if ((flags & kTruncated) != 0) return "truncated";
  Records records;
  for (const auto& [text, target] : found)
    records.insert(target.empty() ? text : absl::StrCat(text, " at ", addresses[target]));
  return absl::StrJoin(records, ", ");
}

struct Instance {
  uint64_t node = 0;
  std::string address, tag, status;  // the address is empty if it is the node's
};

class Client {
 public:
  Client(Episode& episode, std::string host) : e_(episode), host_(std::move(host)) {}

  void Run() {
    if (e_.OneIn(2)) e_.Put("/v1/namespace", Make(R"({"Name":"$0"})", space_ = e_.Name("ns", 0)));
    const std::string in = space_.empty() ? "" : "?ns=" + space_;
    const Reply query =
        e_.Write("POST", "/v1/query" + in,
                 absl::Substitute(R"({"Name":"$0","DNS":{"TTL":"$1s"},"Service":{"Service":"$0"}})",
                                  service_, kServiceTtl));
    for (int round = 0; round < kRounds && e_.alive(); ++round) {
      for (uint64_t port = 1; port <= 3; ++port) {
        if (round == 0 || e_.OneIn(2)) Register(port);
      }
      CompareService();
    }
    CompareNode(instances_[1].node);
    if (e_.OneIn(2)) CompareLarge();
    for (uint64_t node = 0; node < 3; ++node)
      e_.Put("/v1/catalog/deregister", Make(R"({"Node":"$0"})", e_.Name("node", node)));
    Expect(service_ + ".service" + Suffix(), Type::kA, "NXDOMAIN");
    e_.Write("DELETE", "/v1/query/" + TextAt(query.json, "/ID") + in);
    if (!e_.calm()) return;
    // Each namespace has fibers, which would count as leaked.
    const Reply spaces = e_.Get("/v1/namespaces");
    for (const record::JsonView each : record::JsonView(spaces.json).List()) {
      if (each["Name"].Text().starts_with("edn"))
        e_.Write("DELETE", "/v1/namespace/" + each["Name"].Text());
    }
  }

 private:
  // Different in each episode, because reverse lookups find all nodes.
  std::string AddressOf(uint64_t node) const {
    return node == 2 ? absl::StrFormat("2001:db8::%x", network_)
                     : absl::StrCat("198.", 18 + node, ".", network_ >> 8, ".", network_ & 0xff);
  }

  void Put(uint64_t node, const std::string& members) {
    e_.Put("/v1/catalog/register" + (space_.empty() ? "" : "?ns=" + space_),
           Make(R"({"Node":"$0","Address":"$1","NodeMeta":{"rack":"7","rfc1035-a":"plain"},$2})",
                e_.Name("node", node), AddressOf(node), members));
  }

  void Register(uint64_t port) {
    Instance& each = instances_.try_emplace(port, Instance{e_.Below(3)}).first->second;
    each = {each.node, e_.Any({"", "", "192.0.2.1", "2001:db8:1::1"}), e_.Any({"a", "b"}),
            e_.Any({"passing", "passing", "warning", "critical"})};
    Put(each.node,
        absl::Substitute(R"("Service":{"ID":"i$0","Service":"$1","Port":$0,"Address":"$2",)"
                         R"("Tags":["$3"],"Weights":{"Passing":5,"Warning":2}},)"
                         R"("Check":{"CheckID":"c$0","Name":"c","ServiceID":"i$0","Status":"$4"})",
                         port, service_, each.address, each.tag, each.status));
  }

  std::string Suffix() {
    const std::string& dc = e_.context().experiment.datacenters[0].name;
    if (space_.empty()) return e_.Any({"", "." + dc, ".default.ns"}) + ".consul";
    return "." + space_ + e_.Any({".ns", ".ns." + dc + ".dc", "." + dc}) + ".consul";
  }

  void Expect(std::string name, Type type, const std::string& expected, bool may_be_small = true) {
    if (e_.OneIn(3)) absl::AsciiStrToUpper(&name);
    std::string question;
    const bool tcp = e_.OneIn(3), edns = !may_be_small || e_.OneIn(2);
    for (const int field : {7, 0x0100, 1, 0, 0, edns ? 1 : 0}) dns::Add16(question, field);
    for (const absl::string_view label : absl::StrSplit(name, '.'))
      absl::StrAppend(&question, std::string(1, static_cast<char>(label.size())), label);
    question += '\0';
    dns::Add32(question, static_cast<uint32_t>(type) << 16 | 1);
    if (edns) question += std::string("\0\0\x29\x20\0\0\0\0\0\0\0", 11);  // 8,192 bytes
    const auto view = [&] {
      const auto message = AskDns(e_.env(), host_, question, tcp);
      return Json(boost::json::object{{name, message.ok() ? Summary(*message) : "no response"}});
    };
    if (e_.alive()) e_.Await(e_.calm() ? 30s : 2s, view, boost::json::object{{name, expected}});
  }

  std::string AnswersOf(const std::string& tag, Type type) const {
    std::set<std::string> records;
    bool exists = false;
    for (const auto& [port, each] : instances_) {
      if (each.status == "critical" || (!tag.empty() && each.tag != tag)) continue;
      exists = true;
      const std::string address = each.address.empty() ? AddressOf(each.node) : each.address;
      if (type == Type::kSrv) {
        records.insert(absl::StrCat("1 ", each.status == "passing" ? 5 : 2, " ", port, " ttl ",
                                    kServiceTtl, " at ", address));
      } else if (absl::StrContains(address, ':') == (type == Type::kAaaa)) {
        records.insert(absl::StrCat(address, " ttl ", kServiceTtl));
      }
    }
    return exists ? absl::StrJoin(records, ", ") : "NXDOMAIN";
  }

  void CompareService() {
    for (const Type type : {Type::kA, Type::kAaaa, Type::kSrv}) {
      const std::string tag = e_.Any({"", "a", "b"});
      const std::string name = type == Type::kSrv && e_.OneIn(2)
                                   ? absl::StrCat("_", service_, "._", tag.empty() ? "tcp" : tag)
                                   : absl::StrCat(tag, tag.empty() ? "" : ".", service_);
      Expect(name + ".service" + Suffix(), type, AnswersOf(tag, type));
      if (e_.OneIn(2)) Expect(service_ + ".query" + Suffix(), type, AnswersOf("", type));
    }
  }

  void CompareNode(uint64_t number) {
    const std::string node = e_.Name("node", number), address = AddressOf(number) + " ttl 0";
    Expect(node + ".node.consul", Type::kA, number == 2 ? "" : address);
    Expect(node + ".node.consul", Type::kAaaa, number == 2 ? address : "");
    Expect(node + ".node.consul", Type::kTxt, "plain ttl 0, rack=7 ttl 0");
    Expect(node + "x.node.consul", Type::kA, "NXDOMAIN");
    if (number == 2) return;
    Expect(absl::StrFormat("c6%02x%04x.addr.consul", 18 + number, network_), Type::kA, address);
    Expect(absl::StrCat(network_ & 0xff, ".", network_ >> 8, ".", 18 + number, ".198.in-addr.arpa"),
           Type::kPtr,
           absl::StrCat(node, ".node.", e_.context().experiment.datacenters[0].name,
                        ".consul. ttl 0"));
  }

  void CompareLarge() {
    Records all;
    for (int i = 1; i <= kLarge && e_.alive(); ++i) {
      Put(0, absl::Substitute(R"("Service":{"ID":"l$0","Service":"$1x","Address":"203.0.113.$0"})",
                              i, service_));
      all.insert(absl::StrCat("203.0.113.", i, " ttl ", kServiceTtl));
    }
    Expect(service_ + "x.service" + Suffix(), Type::kA, absl::StrJoin(all, ", "), false);
  }

  Episode& e_;
  const std::string host_, service_ = e_.Name("s", 0);
  const uint64_t network_ = 1 + e_.Below(0xffff);
  std::string space_;                       // empty: the default namespace
  std::map<uint64_t, Instance> instances_;  // by port
};

void Run(Episode& episode, const std::string&) {
  const Site& site = episode.context().sites[0];
  const auto& nodes = site.agents.empty() || episode.OneIn(2) ? site.servers : site.agents;
  Client(episode, nodes[episode.Below(nodes.size())].http.host).Run();
}

void Configure(node::Options& options) {
  options.dns_addresses = {{options.http.front().host, kDnsPort}};
  options.dns.service_ttl["edn*"] = kServiceTtl;
}

constexpr Model kDnsModel = {
    .setting = "dnsModel", .oracle = "dns-model", .run = &Run, .configure = &Configure};

}  // namespace

WorkloadType DnsModel() { return ModelType<kDnsModel>(); }

}  // namespace konsul::workloads

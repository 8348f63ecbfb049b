// Writes generated services and checks as JSON, in the spellings of the API and of definition
// files, with at most one defect. A valid definition has to be read as it was meant, with the
// defaults of docs/reference/api/agent.md; a defect has to be refused with its message.
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "core/agent/agent.h"
#include "sim/trials/agent/support.h"

namespace konsul::sim::agent_trials {
namespace {

using agent::CheckDefinition;
using Members = std::vector<std::string>;

constexpr int kDefinitions = 1500;

struct Defect {
  const char *members, *message;
};
constexpr Defect kCheckDefects[] = {
    {R"("Notes":"a")", "TTL must be > 0"},
    {R"("TTL":"0s")", "TTL must be > 0"},
    {R"("TTL":"1s","UDP":"a:1")", "TTL and UDP cannot both"},
    {R"("Args":["a"],"AliasNode":"a","Interval":"1s")", "cannot both"},
    {R"("TTL":"1s","Interval":1)", "Interval and TTL"},
    {R"("Args":["a"])", "Interval must be > 0"},
    {R"("HTTP":"a:1","Interval":"1s")", "Invalid check: \"a:1\""},
    {R"("TCP":"a","Interval":"1s")", "port is missing"},
    {R"("UDP":"a","Interval":"1s")", "port is missing"},
    {R"("GRPC":"a/b:1","Interval":"1s")", "port is missing"},
    {R"("H2PING":"a","Interval":"1s")", "port is missing"},
    {R"("AliasService":"WEB-1","ServiceID":"web-1")", "belongs to"},
    {R"("TTL":"1s","FailuresBeforeWarning":3,"FailuresBeforeCritical":2)", "can't be higher"},
    {R"("TTL":"1s","Timeout":"-1ns")", "negative"},
    {R"("TTL":"1s","Method":"GET /")", "Method"},
    {R"("TTL":"1s","Status":"up")", "tatus"},
    {R"("TTL":"1s","Script":"a")", "\"Script\" is not supported"},
    {R"("TTL":"1s","script":["a"])", "not supported"},
    {R"("TTL":"1s","os_service":true)", "not supported"},
    {R"("TTL":"1s","Script":{"a":"","b":1})", "not supported"},
    {R"("TTL":"1s","Header":{"a":1})", "decode failed"},
    {R"("TTL":"1s","Header":1)", "decode failed"},
    {R"("TTL":"1s","H2PingUseTLS":1)", "decode failed"},
    {R"("TTL":"1s","Body":1)", "decode failed"},
    {R"("TTL":"1s","Tll":1)", "Tll"}};
constexpr Defect kServiceDefects[] = {{R"("Service":"a")", "Service"},
                                      {R"("Prt":1)", "Prt"},
                                      {R"("Port":"a")", "decode failed"},
                                      {R"("Name":1)", "decode failed"},
                                      {R"("Name":null)", "Missing service name"},
                                      {R"("Port":65536)", "Invalid port"},
                                      {R"("Weights":{"Passing":0})", "greater than 0"},
                                      {R"("Weights":{"Passing":65536})", "between 0"},
                                      {R"("Weights":{"Passing":1,"Warning":65536})", "between 0"},
                                      {R"("Meta":[{"a":"1"},2])", "decode failed"},
                                      {R"("tagged_addresses":1)", "decode failed"},
                                      {R"("Checks":1)", "decode failed"},
                                      {R"("Checks":[1])", "decode failed"},
                                      {R"("Checks":[{}])", "TTL must be > 0"}};

std::string Object(const Members& members) { return "{" + absl::StrJoin(members, ",") + "}"; }

class DefinitionCase : Generator {
 public:
  using Generator::Generator;

  void Run() {
    of_file_ = OneIn(2);
    if (OneIn(8)) return Together();
    OneIn(2) ? Service() : LoneCheck();
  }

 private:
  // `key` is like "Service_ID".
  void Add(Members& members, absl::string_view key, const absl::AlphaNum& value) {
    const std::string spelled =
        OneIn(2) ? absl::AsciiStrToLower(key) : absl::StrReplaceAll(key, {{"_", ""}});
    members.push_back(absl::StrCat("\"", spelled, "\":", value));
  }
  // An empty text may be left out.
  std::string AddText(Members& members, const char* key, std::initializer_list<const char*> any) {
    std::string text = Any(any);
    if (!text.empty() || OneIn(4)) Add(members, key, "\"" + text + "\"");
    return text;
  }
  // HCL turns a block into a list of one object.
  std::string Block(const std::string& object) { return OneIn(2) ? object : "[" + object + "]"; }

  void AddKind(Members& members, CheckDefinition& check, const std::string& service) {
    const std::string type =
        Any({"ttl", "http", "tcp", "udp", "grpc", "h2ping", "script", "alias"});
    if (type == "ttl") {
      check.ttl = 1ns;
      Add(members, "TTL", Any({"1", "\"1ns\""}));
      AddText(members, "Interval", {"", "0s"});
    } else if (type != "alias" || OneIn(2)) {
      check.interval = AddText(members, "Interval", {"1ms", "2s"}) == "2s" ? 2s : 1s;
    }
    if (type == "http") {
      check.http = AddText(members, "HTTP", {"http://a/"});
      check.method = AddText(members, "Method", {"", "M-SEARCH", "a_1"});
      check.header = {{"X_a", "1"}, {"X_a", "2"}};
      Add(members, "Header", Block(R"({"X_a":["1","2"]})"));
      check.tcp = AddText(members, "TCP", {"", "ignored"});
    }
    if (type == "tcp") check.tcp = AddText(members, "TCP", {"a:1", ":ssh"});
    if (type == "udp") check.udp = AddText(members, "UDP", {"a:1"});
    if (type == "grpc") check.grpc = AddText(members, "GRPC", {"a:1", "a:1/b"});
    if (type == "h2ping") {
      check.h2ping = AddText(members, "H2PING", {"a:1"});
      check.h2ping_plain = OneIn(2);
      if (check.h2ping_plain || OneIn(2))
        Add(members, "H2Ping_Use_TLS", check.h2ping_plain ? "false" : "true");
    }
    if (type == "script") {
      check.args = {"a"};
      Add(members, Any({"Args", "Script_Args"}), R"(["a"])");
    }
    Duration period = check.interval;
    if (type == "alias") {
      check.alias_node = AddText(members, "Alias_Node", {"", "n2"});
      const bool local = check.alias_node.empty();
      check.alias_service =
          AddText(members, "Alias_Service", {"db", local ? "db" : service.c_str()});
      if (period == 0s) period = local ? 1s : 5s;
    }
    check.container = AddText(members, "Docker_Container_ID", {"", "c"});
    Same("definition-type", check.Type(),
         type == "script" && !check.container.empty() ? "docker" : type);
    run_.Expect(check.Period() == period, "definition-period", Object(members), " runs every ",
                ToMillis(check.Period()), " ms");
  }

  CheckDefinition AddCheck(Members& members, const std::string& service) {
    CheckDefinition check{.service_id = service};
    if (error_.empty() && OneIn(6)) {
      const Defect& defect = Pick(kCheckDefects);
      error_ = defect.message;
      members.emplace_back(defect.members);
      return check;
    }
    AddKind(members, check, service);
    check.status = AddText(members, "Status", {"", "passing", "warning", "critical"});
    if (AddText(members, "Timeout", {"", "0s", "3s"}) == "3s") check.timeout = 3s;
    const std::string after =
        AddText(members, "Deregister_Critical_Service_After", {"", "1ns", "61s"});
    if (!after.empty()) check.deregister_after = after == "61s" ? 61s : 60s;
    check.failures_before_warning = Below(3);
    check.failures_before_critical = OneIn(2) ? 0 : 2;
    Add(members, "Failures_Before_Warning", check.failures_before_warning);
    Add(members, "Failures_Before_Critical", check.failures_before_critical);
    if (OneIn(3)) Add(members, Any({"Script", "OS_Service"}), AnyEmpty());
    return check;
  }
  // Clients send these for members that they do not use.
  std::string AnyEmpty() { return Any({"null", "false", "0", "[]", "{}", R"({"a":""})"}); }

  template <typename Read>
  void Judge(const std::string& json, const absl::StatusOr<Read>& read, const Read& meant) {
    run_.Note(of_file_ ? "file: " : "API: ", json.substr(0, 1000));
    if (error_.empty()) {
      run_.Expect(read.ok() && *read == meant, "definition-meaning",
                  "not read as it was meant: ", read.status().ToString());
    } else {
      run_.Expect(absl::StrContains(read.status().message(), error_), "definition-refusal",
                  "expected ", error_, ", got ", read.status().ToString());
    }
  }

  void LoneCheck() {
    Members members;
    const std::string name = AddText(members, "Name", {"", "name", "name", "name"});
    const std::string id = AddText(members, "ID", {"", "id"});
    if (name.empty() && (id.empty() || !of_file_)) error_ = "Missing check name";
    CheckDefinition check = AddCheck(members, "");
    check.name = name;
    check.id = id.empty() ? name : id;
    if (error_.empty()) {
      if (check.alias_node.empty()) check.service_id = AddText(members, "Service_ID", {"", "web"});
      const bool bad_token = OneIn(20);
      Add(members, "Token", bad_token ? "1" : "\"t\"");
      if (of_file_) check.token = "t";
      if (of_file_ && bad_token) error_ = "decode failed";
    }
    if (OneIn(40)) {
      members = {R"("Name":1)"};
      error_ = "decode failed";
    }
    Judge(Object(members), agent::ReadCheck(Object(members), of_file_), check);
  }

  // A numeric address is also the default of the tagged addresses of its family.
  void AddAddresses(Members& members, catalog::Service& service) {
    service.address = AddText(members, "Address", {"", "192.0.2.1", "2001:db8::1", "1.test"});
    std::map<std::string, catalog::TaggedAddress> tagged;
    if (service.address.ends_with('1')) {
      for (std::string tag : {"lan", "wan"}) {
        tag += service.address[0] == '1' ? "_ipv4" : "_ipv6";
        tagged[tag] = {tag, service.address, service.port};
      }
    }
    if (OneIn(2)) {
      const std::string tag = Any({"lan", "lan_ipv4", "wan_ipv6", "z"});
      tagged[tag] = {tag, "own", 0};
      const std::string address = Block(R"({"address":"own"})");
      Add(members, "Tagged_Addresses", Block("{\"" + tag + "\":" + address + "}"));
    }
    for (const auto& [tag, each] : tagged) service.tagged_addresses.push_back(each);
  }

  void AddChecks(Members& members, agent::Registration& meant) {
    const uint64_t count = Below(4), in_check = Below(count + 1);
    Members lists[2];
    if (OneIn(3)) lists[0].push_back(AnyEmpty());
    for (uint64_t place = 1; place <= count; ++place) {
      Members own;
      CheckDefinition check = AddCheck(own, meant.service.id);
      check.id = AddText(own, "Check_ID", {"", "c"});
      check.name = AddText(own, "Name", {"", "name"});
      if (check.id.empty())
        check.id = "service:" + meant.service.id + (count > 1 ? absl::StrCat(":", place) : "");
      if (check.name.empty()) check.name = "Service 'web' check";
      std::erase_if(meant.checks, [&](const auto& each) { return each.id == check.id; });
      meant.checks.push_back(check);
      lists[place <= in_check ? 0 : 1].push_back(Object(own));
    }
    for (const int i : {0, 1}) {
      const std::string all = absl::StrJoin(lists[i], ",");
      const bool bare = lists[i].size() == 1 && all[0] == '{' && OneIn(2);
      if (!all.empty() || OneIn(2))
        Add(members, i == 0 ? "Check" : "Checks", bare ? all : "[" + all + "]");
    }
  }

  void Service() {
    agent::Registration meant{.service = {.node = kNode, .name = "web", .port = 80}};
    catalog::Service& service = meant.service;
    Members members = {R"("Name":"web","Port":80)"};
    service.id = AddText(members, "ID", {"web-1"});
    if (OneIn(6)) {
      const Defect& defect = Pick(kServiceDefects);
      error_ = defect.message;
      members.emplace_back(defect.members);
    } else {
      const std::string token = AddText(members, "Token", {"", "t"});
      if (of_file_) meant.token = token;
      AddAddresses(members, service);
      AddOthers(members, meant);
      AddChecks(members, meant);
    }
    if (error_.empty() && OneIn(60)) {
      members.resize(1);
      members.push_back(R"("Tags":[")" + std::string(catalog::kTagBytesMax + 1, 't') + "\"]");
      error_ = "too long";
    }
    auto read = agent::ReadService(Object(members), kNode, of_file_);
    if (read.ok()) {
      read->service.connect = {};
      if (!read->sidecar.empty()) read->sidecar = "yes";
    }
    Judge(Object(members), read, meant);
  }

  void AddOthers(Members& members, agent::Registration& meant) {
    catalog::Service& service = meant.service;
    if (OneIn(4)) Add(members, "Tags", "[]");
    service.weights = {1, 1};
    if (const uint64_t form = Below(4); form == 0) {
      service.weights = {65535, 0};
      Add(members, "Weights", Block(R"({"passing":65535,"warning":0})"));
    } else if (form == 1) {
      service.weights = {1, of_file_ ? 1U : 0U};
      Add(members, "Weights", R"({"passing":1})");
    } else if (form == 2) {
      service.weights = {1, 2};
      Add(members, "Weights", R"({"warning":2})");
      if (!of_file_) error_ = "greater than 0";
    }
    if (OneIn(2)) {
      service.meta = {{"a_a", "1"}, {"b", "2"}};
      Add(members, "Meta", Any({R"({"a_a":"1","b":"2"})", R"([{"a_a":"1"},{"b":"2"}])"}));
    }
    if (OneIn(4)) {
      const bool sidecar = OneIn(2);
      Add(members, "Connect", sidecar ? R"({"sidecar_service":{}})" : R"({"Native":true})");
      if (sidecar) meant.sidecar = "yes";
    }
  }

  // What `konsul validate` reports about the definitions of all files together.
  void Together() {
    agent::Definitions all;
    const std::string id = Any({"Web", "Web", "Web", "db", "Consul"});
    all.services.push_back({.service = {.id = id, .name = "web"}, .checks = {{.id = "a"}}});
    all.checks.push_back({.id = "b", .service_id = Any({"", "WEB"})});
    if (id == "db" && !all.checks[0].service_id.empty()) error_ = "does not exist";
    if (OneIn(2)) {
      CheckDefinition& check = OneIn(2) ? all.checks[0] : all.services[0].checks[0];
      error_ = Any({"node itself", "too large", "200"});
      if (error_ == "node itself") check.id = "SerfHealth";
      if (error_ == "too large") check.notes.assign(catalog::kOutputMax, 'n');
      if (error_ == "200") check.id.assign(201, 'i');
    }
    if (id == "Consul") error_ = "servers themselves";
    const absl::Status status = agent::ValidateDefinitions(kNode, all);
    run_.Expect(status.ok() == error_.empty() && absl::StrContains(status.message(), error_),
                "definition-validation", "expected <", error_, ">, got ", status.ToString());
  }

  bool of_file_ = false;
  std::string error_;  // a part of the expected message; empty: the definition is valid
};

}  // namespace

void Definitions(TrialRun& run) {
  for (int i = 0; i < kDefinitions && run.ok(); ++i) DefinitionCase(run).Run();
}

}  // namespace konsul::sim::agent_trials

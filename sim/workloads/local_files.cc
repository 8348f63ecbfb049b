#include <map>

#include "sim/workloads/agent_model.h"

namespace konsul::workloads::agent_model {

void CheckFiles(Episode& e, const std::string& node) {
  const std::string by_api = e.Name("api", 0), by_file = e.Name("file", 0);
  e.Put("/v1/agent/service/register",
        Make(R"({"Name":"$0","Port":1,"Check":{"TTL":"24h"}})", by_api));
  std::map<std::string, std::string> api_checks = {
      {"service:" + by_api, by_api}};  // their services
  Files::Definitions& files = e.files().definitions[node];
  Json services = Exactly(Make(R"({"$0":{"Port":1}})", by_api));
  std::map<std::string, std::string> file_checks;
  for (int round = 7; round >= 0; --round) {
    // The last round removes everything.
    const bool defined = round > 0 && !e.OneIn(3);
    const uint64_t port = 1 + e.Below(2);
    std::map<std::string, std::string> checks;
    files = {};
    if (defined) {
      files.services = {absl::Substitute(R"({"name":"$0","port":$1,"weights":[{"passing":3}],)"
                                         R"("meta":[{"a":"1"},{"b":"2"}],"check":{"ttl":"24h"}})",
                                         by_file, port)};
      checks["service:" + by_file] = by_file;
    }
    bool valid = true;
    for (const std::string& owner : {std::string(), by_api, by_file}) {
      if (round == 0 || e.OneIn(2)) continue;
      files.checks.push_back(
          absl::Substitute(R"({"id":"of-$0","service_id":"$0","ttl":"24h"})", owner));
      checks["of-" + owner] = owner;
      valid &= defined || owner != by_file;
    }
    if (round > 0 && e.OneIn(8)) {
      files.services.emplace_back(e.Any(
          {R"({"name":"consul"})", R"({"name":"a","check":{"id":"serfHealth","ttl":"1s"}})"}));
      valid = false;
    }
    e.Put("/v1/agent/reload", {}, valid ? Want{} : Want{500});
    if (valid) {
      file_checks = checks;
      services.as_object().erase(by_file);
      if (!defined) api_checks.erase("added");
      if (defined) {
        services.as_object()[by_file] = Make(
            R"({"Port":$0,"Weights":{"Passing":3,"Warning":1},"Meta":{"a":"1","b":"2"}})", port);
      }
    }
    if (services.as_object().contains(by_file) && e.OneIn(2)) {
      e.Put("/v1/agent/check/register",
            Make(R"({"Name":"added","ServiceID":"$0","TTL":"24h"})", by_file));
      api_checks["added"] = by_file;
    }
    boost::json::object expected;
    for (const auto* each : {&api_checks, &file_checks}) {
      for (const auto& [id, owner] : *each) expected[id] = Make(R"({"ServiceID":"$0"})", owner);
    }
    // The mesh workload registers its proxies again.
    e.Expect(e.Get("/v1/agent/services?filter=Kind==%22%22").json, services);
    e.Expect(e.Get("/v1/agent/checks").json, Exactly(expected));
  }
  e.Put("/v1/agent/service/deregister/" + by_api, {});
}

}  // namespace konsul::workloads::agent_model

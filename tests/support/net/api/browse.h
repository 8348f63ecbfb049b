// The fixture of the /v1/browse tests: a server with ACLs, a change log and the browse cache.
// Requests use the management token until `As` names another.
#ifndef KONSUL_TESTS_SUPPORT_NET_API_BROWSE_H_
#define KONSUL_TESTS_SUPPORT_NET_API_BROWSE_H_

#include <boost/json.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/acl/feature.h"
#include "core/acl/resolver.h"
#include "core/acl/runtime.h"
#include "core/browse/feature.h"
#include "core/browse/summaries.h"
#include "core/http/uri.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {

class BrowseTest : public RoutesTest {
 protected:
  using Json = boost::json::value;
  using Array = boost::json::array;
  using Object = boost::json::object;

  BrowseTest() {
    node_.options.acl = {.enabled = true, .default_deny = true, .initial_management = "root"};
    runtimes_.Create(acl::Feature::kRuntime);
    runtimes_.Create(browse::Feature::kRuntime);
    const std::string raise = state::EncodeCommand(state::RaiseLevel{state::kLevelSecurity});
    EXPECT_TRUE(consensus_.machine().Apply({{consensus_.applied() + 1, raise}}).ok());
    consensus_.machine().RecordIn(changes_);
    As("root");
  }

  static std::string Text(const Json& object, absl::string_view field) {
    return std::string(object.at(std::string(field)).as_string());
  }
  void As(const std::string& secret) { request_headers_.Set("X-Consul-Token", secret); }

  // The body of a request that must succeed; a 404 is an empty array.
  Json Call(const std::string& ask, const Json& body = nullptr) {
    const http::Response response = Ask(ask, body.is_null() ? "" : serialize(body));
    if (response.status == 404) return Array();
    EXPECT_EQ(response.status, 200) << ask << ": " << response.body;
    return boost::json::parse(BodyOf(response));
  }
  // As Ask, but on the calling fiber.
  http::Response Handle(const std::string& ask, std::string body = {}) {
    http::Request request;
    request.method = ask.substr(0, ask.find(' '));
    request.target = ask.substr(ask.find(' ') + 1);
    request.body = std::move(body);
    request.headers = request_headers_;
    EXPECT_TRUE(
        http::ParseTarget(request.method, request.target, request.path, request.query).ok());
    return routes_.Handle(request);
  }
  Json Browse(const std::string& target) { return Call("GET /v1/browse/" + target); }
  // The items of all pages. `target` has a query.
  Array AllPages(const std::string& target) {
    Array all;
    std::string cursor;
    do {
      const Json page = Browse(absl::StrCat(target, "&cursor=", cursor));
      for (const Json& item : page.at("Items").as_array()) all.push_back(item);
      cursor = Text(page, "Next");
    } while (!cursor.empty());
    return all;
  }
  // One field of the items of a page; sets `next_`.
  std::vector<std::string> Page(const std::string& target, absl::string_view field) {
    const Json page = Browse(target);
    next_ = Text(page, "Next");
    std::vector<std::string> texts;
    for (const Json& item : page.at("Items").as_array()) texts.push_back(Text(item, field));
    return texts;
  }

  // The secret of a new token with one policy.
  std::string NewToken(const std::string& rules) {
    As("root");
    const std::string name = absl::StrCat("p", policies_++);
    Call("PUT /v1/acl/policy", {{"Name", name}, {"Rules", rules}});
    return Text(Call("PUT /v1/acl/token", Object{{"Policies", Array{Object{{"Name", name}}}}}),
                "SecretID");
  }
  // An instance whose ID is its name, with one check.
  void Register(const std::string& node, const std::string& name,
                const std::string& status = "passing", Object service = {}) {
    service["Service"] = name;
    Call("PUT /v1/catalog/register",
         {{"Node", node},
          {"Address", "10.0.0.1"},
          {"Service", service},
          {"Check", {{"CheckID", name}, {"ServiceID", name}, {"Status", status}}}});
  }
  // Writes rows behind the state machine's back, as installing a snapshot does.
  void Install(state::Table table, const std::vector<std::pair<std::string, std::string>>& rows) {
    auto txn = store_.Write();
    for (const auto& [key, value] : rows) ASSERT_TRUE(txn->Put(table, key, value).ok());
    ASSERT_TRUE(txn->Commit().ok());
    txn.reset();
    watches_.PublishAll();
  }
  uint64_t RowsReadBy(const std::string& target) {
    const uint64_t before = store_.rows_read();
    Browse(target);
    return store_.rows_read() - before;
  }
  // A blocking query for the present index. `target` has a query.
  http::Response Block(const std::string& target) {
    const std::string ask = "GET /v1/browse/" + target;
    return Ask(ask + "&index=" + IndexOf(ask));
  }

  std::string next_;
  int policies_ = 0;
};

}  // namespace konsul::net_api

#endif  // KONSUL_TESTS_SUPPORT_NET_API_BROWSE_H_

// docs/reference/openapi.yaml and the server say the same. A failure names what to add or to
// change.
#include "tests/support/net/api/openapi.h"

#include <boost/json.hpp>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <type_traits>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/anomaly/store/runs.h"
#include "core/http/uri.h"
#include "core/server/node_uuid.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/core/gossip/fake_pool.h"
#include "tests/support/net/api/openapi_text.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

namespace json = boost::json;

constexpr int kFirstTenancyStep = 2200, kFirstMeshStep = 3000, kFirstSchemaStep = 3700;

class OpenApiTest : public RoutesTest {
 protected:
  OpenApiTest() : pool_(MemberNumber(1), clock_.Now()) {
    pool_.Say(gossip::State::kAlive, MemberNumber(2));
    pool_.Say(gossip::State::kAlive, MemberNumber(3));
    pool_.Say(gossip::State::kFailed, MemberNumber(3));
    pool_.keys = {std::string(gossip::kKeyBytes, 'o')};
    node_.pool = &pool_;
  }

  static gossip::Profile MemberNumber(uint64_t number) {
    gossip::Profile profile;
    profile.name = absl::StrCat("n", number);
    profile.id = server::NodeUuid(NodeId(number));
    profile.address = {absl::StrCat("127.0.0.", number), 8301};
    profile.datacenter = "dc1";
    profile.role = gossip::kServerRole;
    profile.tags = {{"build", "0.1.0"}, {"port", "8300"}};
    return profile;
  }

  // The answer's content type without its parameters.
  static std::string TypeOf(const http::Response& response) {
    const std::string type(response.headers.Get("Content-Type").value_or(""));
    return type.substr(0, type.find(';'));
  }

  // What the leader's tasks, which do not run here, would have stored before a step.
  void ActAsLeader(const std::string& step) {
    const Duration now(clock_.WallNow().ns);
    const uint64_t last = consensus_.applied().value;
    const auto apply = [&](const auto& command) {
      EXPECT_TRUE(consensus_.machine()
                      .Apply({{consensus_.applied() + 1, state::EncodeCommand(command)}})
                      .ok());
    };
    const auto track = [&](uint64_t seconds) {
      return anomaly::Track::Of(seconds, static_cast<uint64_t>(now / 1s), 12.5);
    };
    if (step == "anomalySeriesList") {
      apply(catalog::Register{.node = {.name = "a1"},
                              .services = {{.node = "a1", .id = "cart", .name = "cart"}}});
      apply(anomaly::Samples{.series = {{"cart", "lookups", 0, true, track(3600), track(60)}}});
    }
    const uint64_t run = last + *state::ReadMetaU64(*store_.Read(), state::kMetaIndexOffset);
    if (step == "remediationRunRead") apply(remedy::Advance{run, run, {1, remedy::kStarted}, now});
  }

  http::Response Replay(const TriedExample& tried) {
    ActAsLeader(tried.name);
    // Raised late, so that it shifts no index of an earlier example.
    const uint64_t level = tried.step >= kFirstSchemaStep ? state::kLevelMax
                           : tried.step >= kFirstMeshStep ? state::kLevelMesh
                                                          : state::kLevelTenancy;
    if (tried.step >= kFirstTenancyStep && state::LevelOf(*store_.Read()) < level) {
      const std::string raise = state::EncodeCommand(state::RaiseLevel{level});
      const state::Committed entry{consensus_.applied() + 1, raise};
      EXPECT_TRUE(consensus_.machine().Apply({&entry, 1}).ok());
    }
    http::Response response = Ask(absl::StrCat(tried.method, " ", tried.target),
                                  tried.sends.empty() ? tried.body : streamed_[tried.sends]);
    if (response.stream != nullptr && tried.status == 200) Drain(tried.name, *response.stream);
    return response;
  }
  // As far as it goes without waiting.
  void Drain(const std::string& name, http::BodyStream& stream) {
    std::string& bytes = streamed_[name];
    bytes.clear();
    group_.Spawn("drain", [&] {
      auto step = http::BodyStream::Step::kMore;
      while (step == http::BodyStream::Step::kMore) step = stream.Next(bytes).value();
    });
    scheduler_.Run(clock_.Now());
  }

  gossip::testing::FakePool pool_;
  const OpenApi api_;
  std::map<std::string, std::string> streamed_;  // by example
};

// "ok", or what is wrong.
std::string Compare(const TriedExample& tried, const http::Response& response,
                    const std::string& type) {
  if (response.status != tried.status) return "the status is another one";
  if (type != tried.type) return "the content is of another type";
  for (const auto& [name, value] : tried.headers) {
    if (response.headers.Get(name) != value) {
      return absl::StrCat(name, " is \"", response.headers.Get(name).value_or("missing"), "\"");
    }
  }
  if (tried.any_body) return "ok";
  if (type.empty()) return response.body.empty() ? "ok" : "there is a body";
  if (type != "application/json") {
    return response.body == tried.value.as_string() ? "ok" : "the body is another one";
  }
  boost::system::error_code error;
  const json::value body = json::parse(response.body, error);
  if (error) return "the body is no JSON";
  return body == tried.value ? "ok" : "the body is another one";
}

TEST_F(OpenApiTest, RouterAndFileNameTheSameOperations) {
  std::set<std::string> in_file;
  for (const Operation& operation : api_.operations()) {
    in_file.insert(absl::StrCat(operation.method, " ", operation.route()));
  }
  std::set<std::string> in_router;
  for (const auto& [path, methods] : PathsOf(routes_.router())) {
    for (const std::string& method : methods) {
      const std::string name = absl::StrCat(method, " ", path);
      in_router.insert(name);
      EXPECT_TRUE(in_file.contains(name))
          << "docs/reference/openapi.yaml lacks an operation that the router has. Under `paths:` "
             "add\n  "
          << path << (path.back() == '/' ? "{...}:" : ":") << "\n    "
          << absl::AsciiStrToLower(method)
          << ":\n      tags: [...]\n      operationId: ...\n      summary: ...\n"
             "      parameters: [...]\n      responses:\n        '200':\n          description: "
             "...\n          content: {application/json: {schema: ..., examples: {NAME: {value: "
             "...}}}}\n      x-tried:\n        - {step: N, name: NAME, target: "
          << path << ", status: 200}\nand run this test again: it prints the body.";
    }
  }
  for (const Operation& operation : api_.operations()) {
    EXPECT_TRUE(in_router.contains(absl::StrCat(operation.method, " ", operation.route())))
        << "docs/reference/openapi.yaml has " << operation.name() << ", line "
        << operation.node.Mark().line + 1 << ", which the router does not know: take it out there";
  }
}

// KONSUL_WRITE_OPENAPI=1 has the test write them.
TEST_F(OpenApiTest, TheFileHasWhatTheCodeSays) {
  const std::string path = KONSUL_SOURCE_DIR "/docs/reference/openapi.yaml";
  std::ifstream file(path);
  const std::string text((std::istreambuf_iterator<char>(file)), std::istreambuf_iterator<char>());
  const std::string right = WithWhatCodeSays(text, routes_.router().endpoints());
  if (text == right) return;
  if (std::getenv("KONSUL_WRITE_OPENAPI") != nullptr) {
    std::ofstream(path) << right;
    return;
  }
  ADD_FAILURE()
      << "Summaries, permissions or schemas in docs/reference/openapi.yaml are not those of the "
         "endpoints and records. To have them written:\n  KONSUL_WRITE_OPENAPI=1 "
         "build/dev/net/api/net_api_test --gtest_filter='OpenApi*'";
}

TEST_F(OpenApiTest, ParametersAreThoseOfTheEndpoints) {
  std::map<std::string, const Operation*> operations;
  for (const Operation& operation : api_.operations()) {
    operations[At(operation.node, {"operationId"}).as<std::string>("")] = &operation;
  }
  for (const api::Endpoint& endpoint : routes_.router().endpoints()) {
    ASSERT_TRUE(operations.contains(endpoint.name)) << endpoint.name;
    std::set<std::string> in_file;
    for (const YAML::Node& parameter : operations[endpoint.name]->parameters) {
      const std::string name = At(parameter, {"name"}).Scalar();
      const bool of_all = name == "dc" || name == "pretty";
      if (At(parameter, {"in"}).Scalar() == "query" && !of_all) in_file.insert(name);
    }
    std::set<std::string> in_code(endpoint.parameters.begin(), endpoint.parameters.end());
    const bool answers = endpoint.method == "GET" || endpoint.reads == api::Reads::kConsistency;
    if (endpoint.reads != api::Reads::kNothing && answers) {
      in_code.insert({"stale", "consistent"});
    }
    if (endpoint.reads == api::Reads::kBlocking) {
      in_code.insert({"max_stale", "index", "wait", "cached"});
    }
    if (endpoint.tenancy == api::Tenancy::kScoped || endpoint.tenancy == api::Tenancy::kNamed) {
      in_code.insert("ns");
    }
    EXPECT_EQ(in_file, in_code) << endpoint.name;
  }
}

// Whoever adds an endpoint says what it takes to use it: there is no way to leave it out.
TEST_F(OpenApiTest, EveryEndpointDemandsAPermission) {
  static_assert(!std::is_default_constructible_v<api::Permission>);
  std::map<std::string, std::string> needs;
  for (const api::Endpoint& endpoint : routes_.router().endpoints()) {
    needs[endpoint.name] = std::string(endpoint.needs.text());
    const bool writes = endpoint.method != "GET" && endpoint.name != "aclTemplatePreview" &&
                        endpoint.name != "discoveryChainOverride";
    EXPECT_FALSE(writes && absl::EndsWith(endpoint.needs.text(), ":read")) << endpoint.name;
  }
  EXPECT_EQ(needs["kvPut"], "key:write");
  EXPECT_EQ(needs["snapshotRestore"], "management");
}

TEST_F(OpenApiTest, ExamplesAreWhatTheServerAnswers) {
  for (const TriedExample& tried : api_.Story()) {
    const http::Response response = Replay(tried);
    const std::string result = Compare(tried, response, TypeOf(response));
    EXPECT_EQ(result, "ok") << "step " << tried.step << ": " << tried.method << " " << tried.target
                            << " " << tried.body << "\nis answered with " << response.status << " "
                            << TypeOf(response)
                            << ". If that is right, docs/reference/openapi.yaml, "
                            << tried.operation << ", responses " << tried.status << ", example `"
                            << tried.name << "` has to be\nvalue: " << response.body;
  }
}

TEST_F(OpenApiTest, EveryOperationIsTriedAndEveryExampleToo) {
  std::map<int, std::string> steps;
  for (const Operation& operation : api_.operations()) {
    EXPECT_EQ(operation.tried.empty(), At(operation.node, {"x-untried"}).IsDefined())
        << operation.name() << " needs x-tried, or x-untried with what tries it instead";
    if (const YAML::Node elsewhere = At(operation.node, {"x-untried"}); elsewhere) {
      EXPECT_TRUE(std::ifstream(absl::StrCat(KONSUL_SOURCE_DIR "/", elsewhere.Scalar())).good())
          << operation.name() << ": there is no " << elsewhere.Scalar();
    }
    std::set<std::string> tried_names;
    for (const TriedExample& tried : operation.tried) {
      EXPECT_TRUE(steps.emplace(tried.step, tried.name).second)
          << "two examples are step " << tried.step;
      EXPECT_TRUE(
          absl::StartsWith(tried.target, operation.path.substr(0, operation.path.find('{'))))
          << tried.target;
      tried_names.insert(absl::StrCat(tried.status, " ", tried.name));
      tried_names.insert(tried.name);
    }
    for (const auto& media : At(operation.node, {"requestBody", "content"})) {
      for (const auto& example : At(media.second, {"examples"})) {
        EXPECT_TRUE(tried_names.contains(example.first.Scalar()))
            << operation.name() << ": the request `" << example.first.Scalar() << "` is not tried";
      }
    }
    for (const auto& response : At(operation.node, {"responses"})) {
      // Shared ones may have examples of others.
      if (At(response.second, {"$ref"})) continue;
      for (const auto& media : At(response.second, {"content"})) {
        for (const auto& example : At(media.second, {"examples"})) {
          const std::string name =
              absl::StrCat(response.first.Scalar(), " ", example.first.Scalar());
          EXPECT_TRUE(tried_names.contains(name))
              << operation.name() << ": the example `" << name << "` is not tried";
        }
      }
    }
  }
}

TEST_F(OpenApiTest, ExamplesAreAsTheirSchemasSay) {
  const auto check = [&](const Operation& operation, const YAML::Node& content) {
    for (const auto& media : content) {
      if (!absl::StrContains(media.first.Scalar(), "json")) continue;
      ASSERT_TRUE(At(media.second, {"schema"})) << operation.name();
      for (const auto& example : At(media.second, {"examples"})) {
        const auto why =
            api_.Mismatch(At(media.second, {"schema"}), ToJson(At(example.second, {"value"})));
        // A request that is refused may be wrong on purpose.
        EXPECT_FALSE(why) << operation.name() << ", example `" << example.first.Scalar()
                          << "`: " << *why;
      }
    }
  };
  for (const Operation& operation : api_.operations()) {
    for (const auto& response : At(operation.node, {"responses"})) {
      check(operation, At(api_.Resolve(response.second), {"content"}));
    }
    std::set<std::string> accepted;
    for (const TriedExample& tried : operation.tried) {
      if (tried.status != 200) continue;
      for (const auto& media : At(operation.node, {"requestBody", "content"})) {
        const YAML::Node value = At(media.second, {"examples", tried.name, "value"});
        if (!value || !At(media.second, {"schema"})) continue;
        const auto why = api_.Mismatch(At(media.second, {"schema"}), ToJson(value));
        EXPECT_FALSE(why) << operation.name() << ", request `" << tried.name << "`: " << *why;
      }
    }
  }
}

// Each is named in an example, or has one of its own with which a request that went well still
// does.
TEST_F(OpenApiTest, ParametersAreAccepted) {
  for (const TriedExample& tried : api_.Story()) Replay(tried);
  // In the end it was gone, and whoever asks it for a session waits for it.
  Brief("PUT /v1/catalog/register", R"({"Node":"n1","Address":"10.0.0.1",)"
                                    R"("Check":{"CheckID":"serfHealth","Status":"passing"}})");
  const auto accepted = [&](const TriedExample& good, const std::string& parameter) {
    TriedExample with = good;
    // Alone as well: what it would conflict with may be in the example.
    for (const std::string& target : {good.target, good.target.substr(0, good.target.find('?'))}) {
      with.target = absl::StrCat(target, absl::StrContains(target, '?') ? "&" : "?", parameter);
      if (Replay(with).status != 400) return true;
    }
    return false;
  };
  for (const Operation& operation : api_.operations()) {
    // Only an enrolled edge node can make a successful sync request.
    if (operation.tried.empty() || operation.route() == "/v1/edge/sync/") continue;
    for (const YAML::Node& parameter : operation.parameters) {
      const std::string name = At(parameter, {"name"}).Scalar();
      if (At(parameter, {"in"}).Scalar() != "query") continue;
      const YAML::Node example = At(parameter, {"example"});
      bool good = false;
      for (const TriedExample& tried : operation.tried) {
        if (tried.status / 100 != 2) continue;
        const std::string query =
            absl::StrCat("&", tried.target.substr(tried.target.find('?') + 1));
        good = good || absl::StrContains(query, absl::StrCat("&", name, "=")) ||
               absl::EndsWith(query, "&" + name) || absl::StrContains(query, "&" + name + "&") ||
               (example &&
                accepted(tried,
                         absl::StrCat(name, "=", http::EncodeQueryComponent(example.Scalar()))));
      }
      EXPECT_TRUE(good) << operation.name() << ": no example of the parameter " << name
                        << " is answered with anything but 400";
    }
  }
}

TEST_F(OpenApiTest, IsWellFormed) {
  EXPECT_TRUE(absl::StartsWith(At(api_.root(), {"openapi"}).Scalar(), "3.1."));
  std::set<std::string> tags;
  for (const YAML::Node& tag : At(api_.root(), {"tags"})) tags.insert(At(tag, {"name"}).Scalar());
  std::set<std::string> ids;
  for (const Operation& operation : api_.operations()) {
    EXPECT_TRUE(At(operation.node, {"summary"})) << operation.name();
    EXPECT_TRUE(tags.contains(At(operation.node, {"tags"})[0].Scalar())) << operation.name();
    EXPECT_TRUE(ids.insert(At(operation.node, {"operationId"}).as<std::string>("")).second)
        << operation.name() << ": operationId is missing or used twice";
    EXPECT_TRUE(At(operation.node, {"responses", "default"}))
        << operation.name() << " needs `default: {$ref: '#/components/responses/Error'}`";
    std::set<std::string> places;
    std::set<std::string> names;
    for (const YAML::Node& parameter : operation.parameters) {
      const std::string name = At(parameter, {"name"}).Scalar();
      EXPECT_TRUE(names.insert(name).second) << operation.name() << ": " << name << " twice";
      EXPECT_TRUE(At(parameter, {"schema"})) << operation.name() << ": " << name;
      EXPECT_TRUE(At(parameter, {"description"})) << operation.name() << ": " << name;
      if (At(parameter, {"in"}).Scalar() == "path") {
        places.insert(name);
        EXPECT_TRUE(At(parameter, {"required"}).as<bool>(false))
            << operation.name() << ": " << name;
      }
    }
    const size_t begin = operation.path.find('{');
    EXPECT_EQ(places.size(), begin == std::string::npos ? 0u : 1u) << operation.name();
    if (begin != std::string::npos) {
      const std::string place =
          operation.path.substr(begin + 1, operation.path.find('}') - begin - 1);
      EXPECT_TRUE(places.contains(place)) << operation.name() << ": {" << place << "}";
    }
    for (const auto& response : At(operation.node, {"responses"})) {
      EXPECT_TRUE(At(api_.Resolve(response.second), {"description"}))
          << operation.name() << ", " << response.first.Scalar();
    }
  }
}

}  // namespace
}  // namespace konsul::net_api

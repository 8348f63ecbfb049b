#include "net/wan/translate.h"

#include <gtest/gtest.h>

#include "tests/support/net/http/memory_stream.h"

namespace konsul::wan {
namespace {

std::string Body(const std::string& path, const std::string& datacenter, const std::string& body) {
  http::MemoryWorld world;
  std::string result;
  world.OnFiber([&] {
    result = Translated(world.env, "dc1", {.path = path, .query = {{"dc", datacenter}}},
                        [&](const http::Request&) { return http::Response::Json(200, body); })
                 .body;
  });
  return result;
}

TEST(Translate, NodesOfOtherDatacentersOnly) {
  const std::string nodes =
      R"([{"Address":"lan","TaggedAddresses":{"wan":"far"}},{"Address":"lan","TaggedAddresses":null},{"Address":"lan","TaggedAddresses":{"wan":""}}])";
  EXPECT_EQ(Body("/v1/catalog/nodes", "DC1", nodes), nodes);
  EXPECT_EQ(Body("/v1/kv/nodes", "dc2", nodes), nodes);
  EXPECT_EQ(Body("/v1/catalog/nodes", "dc2", nodes), R"([{"Address":"far)" + nodes.substr(16));
}

TEST(Translate, ServicesHaveAPortToo) {
  EXPECT_EQ(
      Body(
          "/v1/catalog/service/a", "dc2",
          R"([{"ServiceAddress":"","ServicePort":1,"ServiceTaggedAddresses":{"wan":{"Address":"far","Port":2}}}])"),
      R"([{"ServiceAddress":"far","ServicePort":2,"ServiceTaggedAddresses":{"wan":{"Address":"far","Port":2}}}])");
  EXPECT_EQ(
      Body(
          "/v1/query/q/execute", "dc2",
          R"({"Service":"[]","Nodes":[{"Service":{"Port":1,"TaggedAddresses":{"wan":{"Port":0}}}}],"Index":18446744073709551615})"),
      R"({"Service":"[]","Nodes":[{"Service":{"Port":1,"TaggedAddresses":{"wan":{"Port":0}}}}],"Index":18446744073709551615})");
}

TEST(Translate, EmptyResponsesStay) {
  for (const char* body : {"[]", "null", R"({"Node":null,"Services":[]})"})
    EXPECT_EQ(Body("/v1/catalog/node-services/n", "dc2", body), body);
}

}  // namespace
}  // namespace konsul::wan

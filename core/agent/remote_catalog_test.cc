#include "core/agent/remote_catalog.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/http/uri.h"
#include "tests/support/core/agent/world.h"

namespace konsul::agent {
namespace {

using ::testing::HasSubstr;

// A server without namespaces ignores parameters that it does not know, but no paths.
TEST_F(AgentTest, AnOlderServerGetsNoWriteOfAnotherNamespace) {
  CatalogService older(clock_, catalog_);
  RemoteCatalog remote(
      "n1",
      [&](http::Request request, size_t, Instant) {
        http::ParseTarget(request.method, request.target, request.path, request.query)
            .IgnoreError();
        return request.path == kCatalogPath ? older.Handle(request) : http::Response::Text(404, "");
      },
      nullptr);
  const catalog::Register command{
      .node = {.name = "n1"}, .skip_node = true, .services = {{.id = "web", .name = "web"}}};
  EXPECT_THAT(Do([&] { return remote.In("team")->Write(command, "", Instant::Never()); }),
              HasSubstr("upgrade the servers"));
  EXPECT_EQ(catalog_.Show(), "");
  EXPECT_EQ(Do([&] { return remote.In("default")->Write(command, "", Instant::Never()); }), "");
  EXPECT_EQ(catalog_.Show(), "web");
}

}  // namespace
}  // namespace konsul::agent

#include "net/ui/site.h"

#include <sys/stat.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/ui/directory.h"

namespace konsul::ui {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

constexpr BundledFile kBundle[] = {{"assets/app-12345678.js", "script", "packed script"},
                                   {"favicon.svg", "<svg/>", ""},
                                   {"index.html", R"(<base href="/ui/">page)", "packed page"}};

http::Response Get(const Site& site, const std::string& path, const std::string& header = "",
                   absl::string_view value = "") {
  http::Request request{.path = path};
  if (!header.empty()) request.headers.Add(header, value);
  EXPECT_TRUE(site.Serves(path)) << path;
  return site.Respond(request);
}

std::string Header(const http::Response& response, absl::string_view name) {
  return std::string(response.headers.Get(name).value_or(""));
}

TEST(ContentPath, IsNormalizedAndMustNotHideTheApi) {
  for (const char* text : {"a/B_1-", "/a/B_1-", "//a/B_1-//"}) {
    EXPECT_EQ(ParseContentPath(text).value(), "/a/B_1-/");
  }
  for (const char* text : {"v", "v1x", "a/v1"}) EXPECT_TRUE(ParseContentPath(text).ok()) << text;
  for (const char* text : {"/", "//", "v1", "/v22/", "v1/kv", "eureka", "a b", "..", "a\"", "é"}) {
    EXPECT_FALSE(ParseContentPath(text).ok()) << text;
  }
}

TEST(Site, LeavesOtherPathsToTheApi) {
  const Site site({.enabled = true}, kBundle);
  for (const char* path : {"/v1/kv/ui/", "/uix", "/api", "/api/docs/x", "*"}) {
    EXPECT_FALSE(site.Serves(path)) << path;
  }
}

TEST(Site, SaysWhyThereIsNoUi) {
  const Site disabled({}, kBundle);
  EXPECT_FALSE(disabled.Serves("/"));
  EXPECT_EQ(Get(disabled, "/ui/").status, 404);
  EXPECT_THAT(Get(disabled, "/ui/assets/app-12345678.js").body, HasSubstr("with -ui"));
  EXPECT_THAT(Get(Site({.enabled = true}, {}), "/ui/").body, HasSubstr("-DKONSUL_UI=ON"));
}

TEST(Site, RedirectsAndRewritesTheBaseForTheContentPath) {
  const Site site({.enabled = true, .content_path = "/a/b/"}, kBundle);
  EXPECT_FALSE(site.Serves("/ui/"));
  for (const char* path : {"/", "/a/b"}) {
    EXPECT_EQ(Get(site, path).status, 301);
    EXPECT_EQ(Header(Get(site, path), "Location"), "/a/b/");
    EXPECT_EQ(Header(Get(site, path), "Cache-Control"), "no-cache");
  }
  EXPECT_EQ(Header(Get(site, "/a/b/index.html"), "Location"), "./");
  EXPECT_EQ(Header(Get(site, "/api/docs"), "Location"), "/a/b/api");
  EXPECT_EQ(Get(site, "/a/b/", "Accept-Encoding", "gzip").body, R"(<base href="/a/b/">page)");
  EXPECT_NE(Header(Get(site, "/a/b/"), "ETag"),
            Header(Get(Site({.enabled = true}, kBundle), "/ui/"), "ETag"));
}

TEST(Site, RoutesGetThePageButMissingAssetsDoNot) {
  const Site site({.enabled = true}, kBundle);
  for (const char* path : {"/ui/", "/ui/dc1/kv/app.js/edit", "/ui/dc1/kv/assets/x", "/ui/../a"}) {
    const http::Response page = Get(site, path);
    EXPECT_THAT(page.body, HasSubstr("page")) << path;
    EXPECT_EQ(Header(page, "Content-Type"), "text/html; charset=utf-8");
    EXPECT_EQ(Header(page, "Cache-Control"), "no-cache");
  }
  const http::Response missing = Get(site, "/ui/assets/<b>.js");
  EXPECT_EQ(missing.status, 404);
  EXPECT_EQ(Header(missing, "Cache-Control"), "no-cache");
  EXPECT_EQ(Header(missing, "Content-Type"), "text/plain; charset=utf-8");
  EXPECT_EQ(Header(missing, "X-Content-Type-Options"), "nosniff");
}

TEST(Site, AssetsAreCompressedAndCached) {
  const Site site({.enabled = true}, kBundle);
  const std::string path = "/ui/assets/app-12345678.js";
  const http::Response packed = Get(site, path, "Accept-Encoding", "br, gzip");
  EXPECT_EQ(packed.body, "packed script");
  EXPECT_EQ(Header(packed, "Content-Encoding"), "gzip");
  EXPECT_EQ(Header(packed, "Content-Type"), "text/javascript; charset=utf-8");
  EXPECT_THAT(Header(packed, "Cache-Control"), HasSubstr("immutable"));
  const http::Response plain = Get(site, path, "Accept-Encoding", "gzip;q=0");
  EXPECT_EQ(plain.body, "script");
  EXPECT_EQ(Header(plain, "Content-Encoding"), "");
  EXPECT_EQ(Header(plain, "Vary"), "Accept-Encoding");
  const http::Response icon = Get(site, "/ui/favicon.svg", "Accept-Encoding", "gzip");
  EXPECT_EQ(icon.body, "<svg/>");
  EXPECT_EQ(Header(icon, "Cache-Control"), "no-cache");

  EXPECT_EQ(Get(site, path, "If-None-Match", "\"old\", " + Header(packed, "ETag")).status, 304);
  EXPECT_EQ(Get(site, path, "If-None-Match", Header(icon, "ETag")).status, 200);
}

TEST(Site, IsReadOnly) {
  const Site site({.enabled = true}, kBundle);
  EXPECT_EQ(site.Respond({.method = "PUT", .path = "/ui/"}).status, 405);
  EXPECT_EQ(Header(site.Respond({.method = "OPTIONS", .path = "/"}), "Allow"), "OPTIONS,GET,HEAD");
}

class Directory : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(mkdtemp(top_.data()), nullptr);
    root_ = top_ + "/ui";
    fs::create_directories(root_ + "/assets");
    Write("index.html", "page");
  }
  void TearDown() override { fs::remove_all(top_); }
  void Write(const std::string& name, const std::string& text) {
    std::ofstream(absl::StrCat(root_, "/", name)) << text;
  }

  std::string top_ = testing::TempDir() + "/ui-XXXXXX";
  std::string root_;
};

TEST_F(Directory, ChangesShowAtOnce) {
  const Site site({.enabled = true, .dir = root_}, kBundle);
  EXPECT_EQ(Get(site, "/ui/assets/app-12345678.js").status, 404);
  Write("assets/app-12345678.js", "");
  const http::Response empty = Get(site, "/ui/assets/app-12345678.js");
  EXPECT_EQ(empty.status, 200);
  EXPECT_EQ(Header(empty, "Cache-Control"), "no-cache");
  Write("assets/app-12345678.js", "new");
  EXPECT_EQ(Get(site, "/ui/assets/app-12345678.js", "If-None-Match", Header(empty, "ETag")).body,
            "new");
  fs::remove_all(root_);
  EXPECT_EQ(Get(site, "/ui/dc1").body, "Web UI: index.html: no such file");
}

TEST_F(Directory, OnlyVisibleRegularFilesInsideAreRead) {
  Write("../ui-private", "private");
  Write(".env", "private");
  Write("assets/.env", "private");
  fs::create_symlink("../ui-private", root_ + "/out");
  fs::create_directory_symlink(top_, root_ + "/up");
  fs::create_symlink("loop", root_ + "/loop");
  ASSERT_EQ(mkfifo((root_ + "/fifo").c_str(), 0600), 0);
  for (const std::string& name : std::vector<std::string>{
           "../ui-private", "assets/../../ui-private", top_ + "/ui-private", "out", "up/ui-private",
           ".env", "assets/.env", "loop", "fifo", "assets", "", std::string("index.html\0x", 12),
           std::string(5000, 'a')}) {
    EXPECT_TRUE(absl::IsNotFound(ReadBelow(root_, name).status())) << name;
  }
  fs::create_symlink("index.html", root_ + "/in");
  fs::create_directory_symlink(root_, top_ + "/current");
  EXPECT_EQ(ReadBelow(top_ + "/current/", "in").value(), "page");
}

TEST_F(Directory, FilesHaveASizeLimit) {
  fs::resize_file(root_ + "/index.html", kFileBytesMax);
  EXPECT_EQ(ReadBelow(root_, "index.html").value().size(), kFileBytesMax);
  fs::resize_file(root_ + "/index.html", kFileBytesMax + 1);
  const http::Response response = Get(Site({.enabled = true, .dir = root_}, {}), "/ui/");
  EXPECT_EQ(response.status, 500);
  EXPECT_THAT(response.body, HasSubstr("32 MiB"));
}

}  // namespace
}  // namespace konsul::ui

#include "net/http/gzip.h"

#include <string>

#include "gtest/gtest.h"
#include "tests/support/core/gzip/gzip.h"

namespace konsul::http {
namespace {

bool Accepts(absl::string_view header) {
  Request request;
  request.headers.Set("Accept-Encoding", header);
  return AcceptsGzip(request);
}

TEST(GzipTest, IsTakenByWhoeverSaysSo) {
  EXPECT_TRUE(Accepts("gzip"));
  EXPECT_TRUE(Accepts("deflate, GZIP;q=0.5, br"));
  EXPECT_FALSE(Accepts("gzip;q=0"));
  EXPECT_FALSE(Accepts("deflate"));
  EXPECT_FALSE(Accepts(""));
  EXPECT_FALSE(AcceptsGzip(Request()));
}

TEST(GzipTest, OnlyWhatIsLargeIsPacked) {
  Request request;
  request.headers.Set("Accept-Encoding", "gzip");
  Response small = Response::Json(200, "[]");
  PackIfWanted(request, small);
  EXPECT_EQ(small.body, "[]");
  Response large = Response::Json(200, std::string(kGzipWorthBytes, 'x'));
  PackIfWanted(request, large);
  EXPECT_EQ(large.headers.Get("Content-Encoding"), "gzip");
  EXPECT_EQ(gzip::Unpack(large.body).value(), std::string(kGzipWorthBytes, 'x'));
  Response plain = Response::Json(200, std::string(kGzipWorthBytes, 'x'));
  PackIfWanted(Request(), plain);
  EXPECT_FALSE(plain.headers.Has("Content-Encoding"));
  EXPECT_EQ(plain.headers.Get("Vary"), "Accept-Encoding");
}

TEST(GzipTest, EachBodyIsCompressedOnce) {
  Request request;
  request.headers.Set("Accept-Encoding", "gzip");
  Lru<std::string> cache(kGzipCacheBytes);
  const auto packed = [&](const std::string& body) {
    Response response = Response::Json(200, body);
    PackIfWanted(request, response, &cache);
    return response.body;
  };
  const std::string a(kGzipWorthBytes, 'x'), b = a + "y", huge(kGzipCachedBodyMax + 1, 'x');
  for (const std::string& body : {a, b, huge, a, b})
    EXPECT_EQ(gzip::Unpack(packed(body)).value(), body);
  ASSERT_EQ(cache.size(), 2u);
  *cache.Find(a) = "cached";
  EXPECT_EQ(packed(a), "cached");
}

}  // namespace
}  // namespace konsul::http

#include "core/agent/http_call.h"

#include <map>

#include "gtest/gtest.h"

namespace konsul::agent {
namespace {

HttpCall Redirected(const CheckDefinition& check, int status, const std::string& location) {
  HttpCall call = HttpCall::Of(check).value();
  http::Response response;
  response.status = status;
  response.headers.Set("Location", location);
  EXPECT_TRUE(call.Follow(response).value_or(false)) << location;
  return call;
}

TEST(HttpCall, AcceptsTheUrlsThatGoAccepts) {
  for (const auto& [written, meant] : std::map<std::string, std::string>{
           {"http://:81", "http://localhost:81/"},
           {"HTTP://h:/a b/é", "http://h/a%20b/%C3%A9"},
           {"http://h//a/../b?x=1|2&y=5%", "http://h//a/../b?x=1|2&y=5%"},
           {"http://h/api/%2F?a@b", "http://h/api/%2F?a@b"},
           {"http://[fe80::1%25eth0]:1/", "http://[fe80::1%eth0]:1/"},
           {"http://10.0.0.1.nip.test/", "http://10.0.0.1.nip.test/"},
           {"http://u:p@ss@h_1/", "http://h_1/"}}) {
    EXPECT_EQ(Url::Parse(written).value_or(Url()).ToString(), meant);
  }
  EXPECT_EQ(Url::Parse("http://u%20:p@s+s@h/")->credentials, "u :p@s+s");
  EXPECT_EQ(ParseHostPort(":ssh").value(), (env::Endpoint{"localhost", 22}));
  for (const char* bad :
       {"http://", "http://h:x/", "http://h:70000/", "http://h/\r\n", "http://a%0db/"}) {
    EXPECT_FALSE(Url::Parse(bad).ok()) << bad;
  }
}

TEST(HttpCall, ResolvesAnyReference) {
  for (const auto& [location, meant] :
       std::map<std::string, std::string>{{"ok", "http://h/a/ok"},
                                          {"./ui/", "http://h/a/ui/"},
                                          {"?b=1", "http://h/a/b?b=1"},
                                          {"../../x y", "http://h/x%20y"},
                                          {"/%2F", "http://h/%2F"},
                                          {"//[::1]:2/ok", "http://[::1]:2/ok"},
                                          {"https://i#f", "https://i/"}}) {
    EXPECT_EQ(Redirected({.http = "http://h/a/b?q"}, 302, location).url.ToString(), meant);
  }
}

TEST(Url, RefusesALocationWhosePortIsNoNumber) {
  for (const char* location : {"//a:x/", "http://a:x/"})
    EXPECT_FALSE(Url::Parse("http://h/")->Resolve(location).ok()) << location;
}

TEST(HttpCall, CredentialsStayWithTheirServer) {
  const CheckDefinition check{.http = "https://u:p@h/",
                              .header = {{"cookie", "c"}, {"Host", "shop"}}};
  const http::Headers same = Redirected(check, 302, "/x").request.headers;
  EXPECT_EQ(same.Get("Authorization"), "Basic dTpw");
  EXPECT_EQ(same.Get("Cookie"), "c");
  EXPECT_EQ(same.Get("Host"), "shop");
  for (const char* location : {"//other/", "https://hh/", "https://h:444/", "http://h:443/"}) {
    const http::Headers other = Redirected(check, 307, location).request.headers;
    EXPECT_FALSE(other.Has("Authorization") || other.Has("Cookie")) << location;
    EXPECT_NE(other.Get("Host"), "shop");
  }
}

TEST(HttpCall, Only307And308RepeatAPost) {
  for (const int status : {301, 302, 303, 307, 308}) {
    const auto request =
        Redirected({.http = "http://h/", .method = "POST", .body = "!"}, status, "/").request;
    EXPECT_EQ(request.method + request.body, status > 303 ? "POST!" : "GET");
  }
}

TEST(Url, KeepsTheQueryAsWrittenAndHostsThatBeginLikeAddresses) {
  const auto url = Url::Parse("http://u:p@10.0.0.1.nip.test:81/a?x={1}|2 3#end");
  ASSERT_TRUE(url.ok()) << url.status();
  EXPECT_EQ(url->ToString(), "http://10.0.0.1.nip.test:81/a?x={1}|2%203");
  EXPECT_EQ(url->Resolve("b//1")->ToString(), "http://10.0.0.1.nip.test:81/b//1");
}

}  // namespace
}  // namespace konsul::agent

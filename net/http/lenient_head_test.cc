#include "net/http/lenient_head.h"

#include "gtest/gtest.h"
#include "net/http/parser.h"

namespace konsul::http {
namespace {

TEST(LenientHead, AcceptsWhatGoAccepts) {
  for (const char* text :
       {"HTTP/1.1 200 OK\nContent-Length: 2\n\nok", "HTTP/1.1 200\r\nContent-Length: 2\r\n\r\nok",
        "HTTP/2.0  200 OK\r\nContent-Length: 2\r\n\r\nok",
        "HTTP/1.1 200 OK\r\nContent-Length:\r\nContent-Length: 2\r\n\r\nok",
        "HTTP/1.1 200 OK\r\nA: b\r\n c\r\nContent-Length: 2\r\n\r\nok",
        "HTTP/1.1 200 OK\r\nA b : c\r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nok",
        ("HTTP/1.1 200 OK\r\nContent-Length: 9\r\nTransfer-Encoding: "
         "chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n")}) {
    ResponseParser lenient({.lenient = true}), strict({.lenient = false});
    lenient.Append(text);
    ASSERT_EQ(lenient.Next(), Step::kMessage) << text;
    EXPECT_EQ(lenient.response().status, 200);
    EXPECT_EQ(lenient.response().body, "ok");
    strict.Append(text);
    EXPECT_EQ(strict.Next(), Step::kError) << text;
  }
}

TEST(LenientHead, RefusesOtherProtocols) {
  for (const char* text :
       {"SSH-2.0-x\n\n", "HTTP/1.1\n\n", "HTTP/1.1 OK\n\n", "HTTP/1.1 2000\n\n"}) {
    ResponseParser parser({.lenient = true});
    parser.Append(text);
    EXPECT_EQ(parser.Next(), Step::kError) << text;
  }
}

}  // namespace
}  // namespace konsul::http

#include "net/http2/health.h"

#include <optional>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/http2/fields.h"
#include "net/http2/server.h"
#include "tests/support/net/http/memory_stream.h"
#include "tests/support/net/http2/frame.h"

namespace konsul::http2 {
namespace {

using namespace std::string_literals;  // NOLINT
using ::testing::HasSubstr;

const std::string kHello = Frame(kSettings, 0, 0, "");
const std::string kHead = Frame(kHeaders, 4, 1, "\x88"s);  // :status 200

std::string Status(char code) { return Frame(kHeaders, 5, 1, "\0\x0bgrpc-status\x01"s + code); }

class GrpcHealthTest : public ::testing::Test {
 protected:
  GrpcHealthTest() { listener = world.network.Listen(at).value(); }

  absl::Status Check(absl::string_view service = "web") {
    absl::Status status;
    world.OnFiber([&] {
      status = CheckGrpcHealth(world.env, at, at.ToString(), service, world.env.After(5s));
    });
    return status;
  }
  // Of a program that says `bytes`, whatever it is asked.
  absl::Status CheckOf(const std::string& bytes) {
    world.group.Spawn("program", [&] {
      const auto stream = listener->Accept(Instant::Never()).value();
      char buffer[4096];
      if (!stream->Read(absl::MakeSpan(buffer), Instant::Never()).ok()) return;
      stream->Write(bytes, Instant::Never()).IgnoreError();
      while (stream->Read(absl::MakeSpan(buffer), Instant::Never()).value_or(0) > 0) {
      }
    });
    return Check();
  }

  http::MemoryWorld world;
  const env::Endpoint at{"10.0.0.1", 9090};
  std::unique_ptr<env::Listener> listener;
};

TEST_F(GrpcHealthTest, AsksAsTheProtocolSays) {
  std::optional<http::Request> asked;
  std::string body;
  Server server(world.env, {}, [&](const http::Request& request) {
    asked = request;
    return http::Response::Text(404, "");
  });
  world.group.Spawn("server", [&] {
    const auto stream = listener->Accept(Instant::Never()).value();
    server.Serve(*stream).IgnoreError();
  });
  const absl::Status status = Check();
  EXPECT_TRUE(absl::IsInvalidArgument(status)) << status;
  EXPECT_THAT(std::string(status.message()), HasSubstr("HTTP status 404"));
  EXPECT_EQ(asked->method, "POST");
  EXPECT_EQ(asked->path, "/grpc.health.v1.Health/Check");
  EXPECT_EQ(asked->headers.Get("content-type"), "application/grpc");
  EXPECT_EQ(asked->headers.Get("te"), "trailers");
  EXPECT_EQ(asked->headers.Get("grpc-timeout"), "5000m");
  EXPECT_EQ(asked->body, "\0\0\0\0\x05\x0a\x03web"s);
}

TEST_F(GrpcHealthTest, TellsWhoServes) {
  const auto state = [](const std::string& message) {
    return kHello + kHead +
           Frame(kData, 0, 1, "\0\0\0\0"s + static_cast<char>(message.size()) + message) +
           Status('0');
  };
  EXPECT_TRUE(CheckOf(state("\x08\x01")).ok());
  const absl::Status not_serving = CheckOf(state("\x08\x02"));
  EXPECT_TRUE(absl::IsFailedPrecondition(not_serving));
  EXPECT_EQ(not_serving.message(), "gRPC web serving status: NOT_SERVING");
  EXPECT_EQ(CheckOf(state("")).message(), "gRPC web serving status: UNKNOWN");
  EXPECT_TRUE(absl::IsInvalidArgument(CheckOf(state("junk"))));
}

TEST_F(GrpcHealthTest, TellsWhatWentWrong) {
  EXPECT_THAT(
      std::string(
          CheckOf(kHello + Frame(kHeaders, 5, 1, "\x88\0\x0bgrpc-status\x01\x35"s)).message()),
      HasSubstr("gRPC web status 5 NOT_FOUND"));
  const absl::Status other = CheckOf("HTTP/1.1 400 Bad Request\r\n\r\n");
  EXPECT_TRUE(absl::IsInvalidArgument(other)) << other;
  const absl::Status silent = CheckOf("");
  EXPECT_TRUE(absl::IsDeadlineExceeded(silent)) << silent;
  listener->Close();
  EXPECT_TRUE(absl::IsUnavailable(Check())) << Check();
}

TEST_F(GrpcHealthTest, APingIsAnswered) {
  const auto ping = [&] {
    absl::Status status;
    world.OnFiber([&] { status = CheckPing(world.env, at, world.env.After(5s)); });
    return status;
  };
  Server server(world.env, {}, [](const http::Request&) { return http::Response::Text(200, ""); });
  world.group.Spawn("server", [&] {
    const auto stream = listener->Accept(Instant::Never()).value();
    server.Serve(*stream).IgnoreError();
    listener->Accept(Instant::Never()).value()->Close();
    const auto silent = listener->Accept(Instant::Never()).value();
    world.scheduler.SleepUntil(Instant::Never()).IgnoreError();
  });
  EXPECT_TRUE(ping().ok());
  EXPECT_TRUE(absl::IsUnavailable(ping()));
  EXPECT_TRUE(absl::IsDeadlineExceeded(ping()));
  world.group.Cancel();
  world.Run();
}

TEST(Fields, TheSchemeIsThatOfTheConnection) {
  const http::Headers fields = FieldsOf(http::Request::Make("GET", "/"), "https://web.test:1");
  EXPECT_EQ(fields.Get(":scheme"), "https");
  EXPECT_EQ(fields.Get(":authority"), "web.test:1");
}

}  // namespace
}  // namespace konsul::http2

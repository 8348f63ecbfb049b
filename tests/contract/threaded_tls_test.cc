// TLS over real sockets, with and without I/O threads: a reader and a writer use each session at
// once.
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "absl/types/span.h"
#include "core/base/time.h"
#include "core/env/begun_stream.h"
#include "core/env/network.h"
#include "core/fiber/mutex.h"
#include "core/fiber/scheduler.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/reactor/io_threads.h"
#include "net/reactor/real_world.h"
#include "net/tls/authority.h"
#include "net/tls/context.h"
#include "net/tls/stream.h"
#include "tests/contract/contract_fixture.h"

namespace konsul::contract {
namespace {

class ThreadedTls : public ::testing::TestWithParam<size_t> {
 protected:
  ThreadedTls() {
    world.reactor().io_threads().Start(GetParam(), true);
    const tls::KeyPair pair = tls::CreateAuthority({"ca", env.clock.WallNow(), 1h, {}}).value();
    context = tls::MakeContext({}, {"", pair.certificate, pair.key}).value();
  }

  std::unique_ptr<env::Stream> Secure(std::unique_ptr<env::Stream> plain, bool server) {
    tls::Session session(SSL_new(context.get()));
    server ? SSL_set_accept_state(session.get()) : SSL_set_connect_state(session.get());
    if (server) {  // as the RPC port does
      std::string first = ReadSome(env, *plain, 1, 1).value();
      plain = std::make_unique<env::BegunStream>(std::move(first), std::move(plain));
    }
    auto stream =
        std::make_unique<tls::Stream>(env.scheduler, std::move(plain), std::move(session));
    EXPECT_EQ(stream->Handshake(env.After(kLong), server ? &pace : nullptr), absl::OkStatus());
    return stream;
  }
  auto Accept() { return Secure(listener->Accept(env.After(kLong)).value(), true); }

  reactor::RealWorld world{{.catch_signals = false}};
  env::Env env = world.MakeMemoryEnv(NullLogger());
  tls::Context context;
  tls::Pace pace{env.clock, fiber::Mutex(env.scheduler), fiber::WaitList(env.scheduler)};
  const std::unique_ptr<env::Listener> listener = MustListen(env, "127.0.0.1");
};

TEST_P(ThreadedTls, ManyConnectionsCarryBothDirectionsAtOnce) {
  const std::string data = Pattern(1 << 20);
  const auto exchange = [&](const std::unique_ptr<env::Stream>& stream) {
    fiber::Group writer(env.scheduler);
    writer.Spawn("writer", [&] {
      EXPECT_TRUE(stream->Write(data, env.After(kLong)).ok());
      stream->CloseWrite();
    });
    EXPECT_TRUE(ReadToEnd(env, *stream).value() == data);
    writer.Join();
  };
  world.Run([&] {
    fiber::Group all(env.scheduler);
    for (int i = 0; i < 20; ++i) {
      all.Spawn("client", [&] { exchange(Secure(MustDial(env, listener->local()), false)); });
      all.Spawn("server", [&] { exchange(Accept()); });
    }
    all.Join();
  });
  EXPECT_EQ(world.reactor().io_threads().calls_handed_over() > 0, GetParam() > 0);
}

TEST_P(ThreadedTls, TheReasonForAFailureComesBackFromItsThread) {
  world.Run([&] {
    fiber::Group server(env.scheduler);
    server.Spawn("server", [&] {
      EXPECT_THAT(ReadToEnd(env, *Accept()).status().ToString(),
                  testing::HasSubstr("bad record mac"));
    });
    auto plain = MustDial(env, listener->local());
    env::Stream& wire = *plain;
    const auto client = Secure(std::move(plain), false);
    EXPECT_TRUE(env.Sleep(kSoon).ok());
    EXPECT_TRUE(wire.Write("\x17\x03\x03\x01\x01" + std::string(257, 'x'), env.After(kLong)).ok());
    server.Join();
  });
}

INSTANTIATE_TEST_SUITE_P(Threads, ThreadedTls, ::testing::Values(0, 1, 4));

}  // namespace
}  // namespace konsul::contract

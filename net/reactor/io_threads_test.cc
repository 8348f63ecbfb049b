// When calls are handed over, and what happens to a socket during one. The behaviour of streams and
// datagrams with threads is in tests/contract.
#include "net/reactor/io_threads.h"

#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <functional>
#include <latch>
#include <memory>
#include <set>
#include <string>
#include <thread>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "core/base/time.h"
#include "core/env/network.h"
#include "core/fiber/scheduler.h"
#include "net/reactor/real_world.h"

namespace konsul::reactor {
namespace {

class IoThreadsTest : public ::testing::Test {
 protected:
  struct Ends {
    std::unique_ptr<env::Stream> near, far;
  };

  Instant Soon() { return world.clock().Now() + 10s; }
  Ends Connect() {
    const auto listener = world.network().Listen({"127.0.0.1", 0}).value();
    return {world.network().Dial(listener->local(), Soon()).value(),
            listener->Accept(Soon()).value()};
  }
  std::string ReadOnce(env::Stream& stream) {
    std::array<char, 16> bytes{};
    return {bytes.data(), stream.Read(absl::MakeSpan(bytes), Soon()).value()};
  }
  // Runs `meanwhile` while the first call of `queued` waits for the only thread.
  void WhileQueued(const std::function<void()>& queued, const std::function<void()>& meanwhile) {
    std::latch release(1);
    fiber::Group group(world.scheduler());
    group.Spawn("blocker", [&] { threads.Run([&] { release.wait(); }); });
    group.Spawn("queued", queued);
    EXPECT_TRUE(world.scheduler().Yield().ok());
    meanwhile();
    release.count_down();
    group.Join();
  }

  RealWorld world{{.catch_signals = false}};
  IoThreads& threads = world.reactor().io_threads();
  const std::thread::id loop = std::this_thread::get_id();
};

TEST_F(IoThreadsTest, OneClientStaysOnTheLoop) {
  threads.Start(2);
  world.Run([&] {
    const Ends ends = Connect();
    for (int i = 0; i < 100; ++i) {
      ASSERT_TRUE(ends.near->Write("ping", Soon()).ok());
      ASSERT_EQ(ReadOnce(*ends.far), "ping");
    }
  });
  EXPECT_EQ(threads.calls_handed_over(), 0);
}

TEST_F(IoThreadsTest, TheLoopMakesTheCallsThatAStalledThreadCannotQueue) {
  threads.Start(1);
  std::latch release(1);
  std::atomic<size_t> here = 0, there = 0;
  world.Run([&] {
    fiber::Group group(world.scheduler());
    for (int i = 0; i < 1000; ++i) {
      group.Spawn("call", [&] {
        threads.Run([&] {
          if (std::this_thread::get_id() != loop) release.wait();
          ++(std::this_thread::get_id() == loop ? here : there);
        });
      });
    }
    group.Spawn("release", [&] { release.count_down(); });
    group.Join();
  });
  // On a slow machine, a turn can end with a last batch of under eight calls, which the loop makes.
  EXPECT_LE(there, 128);
  EXPECT_GT(there, 128 - 8);
  EXPECT_EQ(here + there, 1000);
}

TEST_F(IoThreadsTest, NeitherAHandshakeNorAStalledPeerDelaysOtherConnections) {
  threads.Start(1, true);
  world.Run([&] {
    const Ends stalled = Connect(), healthy = Connect();
    std::latch release(1);
    fiber::Group group(world.scheduler());
    group.Spawn("handshake", [&] { threads.Compute([&] { release.wait(); }); });
    group.Spawn("writer", [&] {
      EXPECT_TRUE(absl::IsCancelled(stalled.near->Write(std::string(64 << 20, 'x'), Soon())));
    });
    for (int i = 0; i < 100; ++i) {
      EXPECT_TRUE(healthy.near->Write("ping", Soon()).ok());
      EXPECT_EQ(ReadOnce(*healthy.far), "ping");
    }
    release.count_down();
  });
}

TEST_F(IoThreadsTest, AQueuedWriteNeverReachesTheNextOwnerOfItsDescriptor) {
  threads.Start(1, true);
  world.Run([&] {
    const Ends old = Connect();
    Ends next;
    WhileQueued([&] { EXPECT_TRUE(old.near->Write("secret", Soon()).ok()); },
                [&] {
                  old.near->Close();
                  next = Connect();
                });
    next.near->CloseWrite();
    EXPECT_EQ(ReadOnce(*next.far), "");
    EXPECT_EQ(ReadOnce(*old.far), "secret");
    EXPECT_EQ(ReadOnce(*old.far), "");
  });
}

TEST_F(IoThreadsTest, TheEndOfAStreamFollowsAQueuedWrite) {
  threads.Start(1, true);
  world.Run([&] {
    const Ends ends = Connect();
    WhileQueued([&] { EXPECT_TRUE(ends.near->Write("last", Soon()).ok()); },
                [&] { ends.near->CloseWrite(); });
    EXPECT_EQ(ReadOnce(*ends.far), "last");
    EXPECT_EQ(ReadOnce(*ends.far), "");
  });
}

TEST_F(IoThreadsTest, ABurstOfDatagramsIsAnsweredFromTheAddressThatWasAsked) {
  threads.Start(2);
  world.Run([&] {
    const auto server = world.network().Bind({"0.0.0.0", 0}).value();
    const auto client = world.network().Bind({"127.0.0.1", 0}).value();
    const env::Endpoint asked{"127.0.0.2", server->local().port};
    for (int i = 0; i < 100; ++i) ASSERT_TRUE(client->Send(asked, std::to_string(i)).ok());
    for (int i = 0; i < 100; ++i) {
      const env::Datagram query = server->Receive(Soon()).value();
      ASSERT_TRUE(server->SendFrom(query.host, query.from, query.data).ok());
    }
    std::set<std::string> answered;
    while (answered.size() < 100) {
      const env::Datagram response = client->Receive(Soon()).value();
      EXPECT_EQ(response.from, asked);
      EXPECT_TRUE(answered.insert(response.data).second);
    }
  });
  EXPECT_GT(threads.calls_handed_over(), 50);
}

TEST_F(IoThreadsTest, QueuedDatagramsDoNotKeepAPortBound) {
  threads.Start(1, true);
  world.Run([&] {
    auto socket = world.network().Bind({"127.0.0.1", 0}).value();
    const env::Endpoint at = socket->local();
    for (int i = 0; i < 2; ++i) ASSERT_TRUE(socket->Send(at, "query").ok());
    ASSERT_TRUE(socket->Receive(Soon()).ok());
    ASSERT_TRUE(socket->Send(at, "queued").ok());
    socket.reset();
    socket = world.network().Bind(at).value();
    EXPECT_TRUE(absl::IsDeadlineExceeded(socket->Receive(world.clock().Now() + 50ms).status()));
  });
  EXPECT_EQ(threads.calls_handed_over(), 1);
}

}  // namespace
}  // namespace konsul::reactor

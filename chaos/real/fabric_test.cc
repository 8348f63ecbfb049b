// The contract of a Fabric, for both backends. It needs network namespaces. On a kernel without
// netem, `auto` is the user-space switch; tests/netem/guest.sh runs these tests on one that has it.
#include "chaos/real/fabric.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstdlib>
#include <numeric>
#include <thread>

#include "chaos/real/netem.h"

namespace konsul::chaos::real {
namespace {

using Backend = RealSettings::Backend;
using ::testing::AllOf;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::Ge;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Le;

constexpr uint32_t kAlways = 1'000'000;
constexpr int kEnd = -1;
// Only ends a test that would hang.
constexpr timeval kTimeout{.tv_sec = 60, .tv_usec = 0};

Duration Now() { return std::chrono::steady_clock::now().time_since_epoch(); }
std::string Ip(size_t machine) { return "10.0.0." + std::to_string(machine + 1); }

std::vector<int> Numbers(int count) {
  std::vector<int> all(static_cast<size_t>(count));
  std::iota(all.begin(), all.end(), 0);
  return all;
}

// Failures are printed by the child.
void Isolated(const std::function<void()>& body) {
  EXPECT_EQ(InChild(/*isolate=*/true,
                    [&] {
                      body();
                      return testing::Test::HasFailure() ? absl::UnknownError("see above")
                                                         : absl::OkStatus();
                    }),
            absl::OkStatus());
}

// Machines that send each other numbered datagrams. Sockets are closed when the child exits.
class Lan {
 public:
  Lan(std::unique_ptr<Fabric> fabric, size_t machines) : fabric_(std::move(fabric)) {
    while (machines_.size() < machines) Attach();
  }

  Fabric& fabric() { return *fabric_; }

  void Attach() {
    machines_.push_back(fabric_->Attach(Ip(machines_.size())).value());
    const int udp = udp_.emplace_back(Socket(machines_.size() - 1, SOCK_DGRAM));
    const int bytes = 1 << 20;
    setsockopt(udp, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes));
    // Also reports ICMP errors and drops in the sender's own queues.
    setsockopt(udp, IPPROTO_IP, IP_RECVERR, &bytes, sizeof(bytes));
    EXPECT_EQ(At(bind, udp, machines_.size() - 1), 0);
  }

  int Socket(size_t machine, int type) {
    EXPECT_EQ(machines_[machine]->Enter(), absl::OkStatus());
    const int made = socket(AF_INET, type, 0);
    for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO}) {
      setsockopt(made, SOL_SOCKET, option, &kTimeout, sizeof(kTimeout));
    }
    return made;
  }

  // Calls bind, connect or the like with the machine's address.
  template <typename Call>
  static int At(Call call, int socket, size_t machine) {
    const sockaddr_in address{AF_INET, htons(7000), {inet_addr(Ip(machine).c_str())}, {}};
    return static_cast<int>(
        call(socket, reinterpret_cast<const sockaddr*>(&address), sizeof(address)));
  }

  void Shape(const LinkShape& shape, size_t from = 0, size_t to = 1) {
    EXPECT_EQ(fabric_->Shape({{{Ip(from), Ip(to)}, shape}}), absl::OkStatus());
  }

  // Waits until the link has seen these many packets and drops.
  Fabric::Traffic Count(Fabric::Traffic least = {}, size_t from = 0, size_t to = 1) {
    for (const Duration start = Now();; std::this_thread::sleep_for(2ms)) {
      const Fabric::Traffic traffic = fabric_->Count({{Ip(from), Ip(to)}}).value();
      if (traffic.packets >= least.packets && traffic.dropped >= least.dropped) return traffic;
      if (Now() - start < kTimeout.tv_sec * 1s) continue;
      ADD_FAILURE() << "only " << traffic.packets << " packets, " << traffic.dropped << " drops";
      return traffic;
    }
  }

  void Send(const std::vector<int>& numbers, size_t from = 0, size_t to = 1) {
    for (const int number : numbers) {
      Datagram datagram{.sent = Now(), .copies = {}};
      std::ranges::fill(datagram.copies, number);
      const auto send = [&](int socket, const sockaddr* address, socklen_t size) {
        return sendto(socket, &datagram, sizeof(datagram), 0, address, size);
      };
      EXPECT_EQ(At(send, udp_[from], to), static_cast<int>(sizeof(datagram)));
    }
  }

  // Receives `count` datagrams, or those before kEnd.
  std::vector<int> Receive(size_t count, size_t at = 1) {
    std::vector<int> numbers;
    while (numbers.size() < count) {
      Datagram datagram{};
      if (recv(udp_[at], &datagram, sizeof(datagram), 0) != sizeof(datagram)) {
        ADD_FAILURE() << "no datagram after " << numbers.size();
        break;
      }
      EXPECT_THAT(datagram.copies, Each(datagram.copies[0]));
      if (datagram.copies[0] == kEnd) break;
      numbers.push_back(datagram.copies[0]);
      delays.push_back(Now() - datagram.sent);
    }
    return numbers;
  }

  // Heals the link, and returns everything that it has delivered or still holds.
  std::vector<int> Heal(size_t from = 0, size_t to = 1) {
    Shape({}, from, to);
    Send({kEnd}, from, to);
    return Receive(SIZE_MAX, to);
  }

  static constexpr size_t kPayloadBytes = 128;
  std::vector<Duration> delays;  // of the datagrams received

 private:
  struct Datagram {
    Duration sent;
    int copies[(kPayloadBytes - sizeof(Duration)) / sizeof(int)];
  };

  const std::unique_ptr<Fabric> fabric_;
  std::vector<const NetworkNamespace*> machines_;
  std::vector<int> udp_;
};

class FabricTest : public testing::TestWithParam<Backend> {
 protected:
  static void With(size_t machines, const std::function<void(Lan&)>& body) {
    Isolated([&] {
      auto fabric = MakeFabric(GetParam(), env::Random(1));
      ASSERT_EQ(fabric.status(), absl::OkStatus());
      Lan lan(std::move(*fabric), machines);
      body(lan);
    });
  }
};

INSTANTIATE_TEST_SUITE_P(Backends, FabricTest, testing::Values(Backend::kAuto, Backend::kUserspace),
                         [](const auto& info) {
                           return info.param == Backend::kAuto ? "auto" : "userspace";
                         });

TEST_P(FabricTest, CutDropsOneDirectionOfOneLink) {
  With(3, [](Lan& lan) {
    lan.Shape({.cut = true, .duplicate_ppm = kAlways});
    lan.Shape({}, 1, 0);
    lan.Send(Numbers(10));
    EXPECT_GE(lan.Count({.dropped = 10}).packets, 10u);
    lan.Attach();
    for (const auto& [from, to] : {std::pair(1u, 0u), {0, 2}, {2, 1}, {3, 1}}) {
      lan.Send({77}, from, to);
      EXPECT_THAT(lan.Receive(1, to), ElementsAre(77));
    }
    EXPECT_THAT(lan.Heal(), IsEmpty());
    const Fabric::Traffic cut = lan.Count();
    EXPECT_EQ(cut.packets, cut.dropped + 1);
    const Fabric::Traffic both = lan.fabric().Count({{Ip(0), Ip(1)}, {Ip(1), Ip(0)}}).value();
    EXPECT_EQ(both.packets, cut.packets + 1);
    EXPECT_EQ(both.dropped, cut.dropped);
  });
}

TEST_P(FabricTest, CutTakesPacketsInFlight) {
  With(2, [](Lan& lan) {
    for (Duration latency = 200ms;; latency *= 2) {
      lan.Shape({.latency = latency});
      const Fabric::Traffic before = lan.Count();
      const Duration start = Now();
      lan.Send({1});
      lan.Count({.packets = before.packets + 1});
      lan.Shape({.cut = true});
      if (Now() - start < latency) {
        lan.Count({.dropped = before.dropped + 1});
        break;
      }
      lan.Heal();  // The machine was too slow to cut in time.
    }
    EXPECT_THAT(lan.Heal(), IsEmpty());
  });
}

TEST_P(FabricTest, JitterAddsToLatencyAndKeepsOrder) {
  With(2, [](Lan& lan) {
    lan.Shape({.latency = 20ms, .jitter = 20ms});
    // Singly, since in a burst each packet also waits for the one before it.
    for (const int number : Numbers(20)) {
      lan.Send({number});
      lan.Receive(1);
    }
    EXPECT_GE(std::ranges::max(lan.delays), 28ms);
    lan.Send(Numbers(100));
    EXPECT_EQ(lan.Receive(100), Numbers(100));
    EXPECT_THAT(lan.delays, Each(Ge(20ms)));
  });
}

TEST_P(FabricTest, LossIsCounted) {
  With(2, [](Lan& lan) {
    lan.Shape({.loss_ppm = kAlways / 4});
    lan.Send(Numbers(200));
    const Fabric::Traffic traffic = lan.Count({.packets = 200});
    EXPECT_EQ(traffic.packets, 200u);
    EXPECT_THAT(traffic.dropped, AllOf(Ge(12u), Le(90u)));  // six standard deviations
    EXPECT_EQ(lan.Heal().size(), 200 - traffic.dropped);
  });
}

TEST_P(FabricTest, RateDelaysAndThenDrops) {
  With(2, [](Lan& lan) {
    lan.Shape({.rate = 500 * Lan::kPayloadBytes});
    const Duration start = Now();
    lan.Send(Numbers(50));
    EXPECT_EQ(lan.Receive(50), Numbers(50));
    EXPECT_GE(Now() - start, 100ms);
    lan.Shape({.rate = 10});
    lan.Send(Numbers(100));
    EXPECT_GE(lan.Count({.packets = 150}).dropped, 50u);
  });
}

TEST_P(FabricTest, Duplicates) {
  With(3, [](Lan& lan) {
    lan.Shape({.latency = 1ms}, 2, 1);
    lan.Shape({.duplicate_ppm = kAlways});
    lan.Send({1, 2});
    EXPECT_THAT(lan.Receive(4), ElementsAre(1, 1, 2, 2));
    lan.Send({3}, 2, 1);
    EXPECT_THAT(lan.Receive(1), ElementsAre(3));
    EXPECT_THAT(lan.Heal(2, 1), IsEmpty());
  });
}

TEST_P(FabricTest, ReorderingKeepsTheLatency) {
  With(2, [](Lan& lan) {
    lan.Shape({.latency = 10ms, .reorder_ppm = kAlways / 2});
    lan.Send(Numbers(100));
    std::vector<int> received = lan.Receive(100);
    EXPECT_NE(received, Numbers(100));
    std::ranges::sort(received);
    EXPECT_EQ(received, Numbers(100));
    EXPECT_THAT(lan.delays, Each(Ge(10ms)));
  });
}

TEST_P(FabricTest, ChecksumsCatchCorruption) {
  With(2, [](Lan& lan) {
    lan.Shape({.corrupt_ppm = kAlways});
    lan.Send(Numbers(100));
    lan.Count({.packets = 100});
    // No checksum covers the Ethernet header.
    EXPECT_LT(lan.Heal().size(), 50u);
  });
}

TEST_P(FabricTest, HealingClearsEveryParameter) {
  With(2, [](Lan& lan) {
    lan.Shape({.cut = true,
               .latency = 1h,
               .jitter = 1h,
               .loss_ppm = kAlways,
               .duplicate_ppm = kAlways,
               .corrupt_ppm = kAlways,
               .reorder_ppm = kAlways / 2,
               .rate = 1});
    lan.Shape({});
    lan.Send(Numbers(100));
    EXPECT_EQ(lan.Heal(), Numbers(100));
  });
}

TEST_P(FabricTest, TcpWaitsOutACutAndIsShapedPacketByPacket) {
  With(2, [](Lan& lan) {
    const int listener = lan.Socket(1, SOCK_STREAM);
    ASSERT_EQ(Lan::At(bind, listener, 1), 0);
    ASSERT_EQ(listen(listener, 8), 0);
    const int client = lan.Socket(0, SOCK_STREAM);
    ASSERT_EQ(Lan::At(connect, client, 1), 0);
    const int server = accept(listener, nullptr, nullptr);

    lan.Shape({.cut = true});
    const int late = lan.Socket(0, SOCK_STREAM | SOCK_NONBLOCK);
    EXPECT_EQ(Lan::At(connect, late, 1) == 0 ? 0 : errno, EINPROGRESS);
    const std::vector<int> sent = Numbers(100'000);
    const auto bytes = static_cast<ssize_t>(sent.size() * sizeof(int));
    std::jthread writer(
        [&] { EXPECT_EQ(send(client, sent.data(), static_cast<size_t>(bytes), 0), bytes); });
    const Fabric::Traffic before = lan.Count({.dropped = 2});
    pollfd idle[] = {{late, POLLOUT, 0}, {server, POLLIN, 0}};
    EXPECT_EQ(poll(idle, 2, 50), 0);

    lan.Shape({.loss_ppm = kAlways / 100});
    std::vector<int> received(sent.size());
    EXPECT_EQ(recv(server, received.data(), static_cast<size_t>(bytes), MSG_WAITALL), bytes);
    EXPECT_TRUE(received == sent);
    EXPECT_GE(lan.Count().packets - before.packets, static_cast<uint64_t>(bytes / 1500));
  });
}

// KONSUL_TEST_BACKEND names the backend that `auto` must choose, where that is known.
TEST(MakeFabricTest, NetemWorksOrSaysWhatIsMissing) {
  Isolated([&] {
    auto netem = MakeFabric(Backend::kNetem, env::Random(1));
    const std::string usable = netem.ok() ? "netem" : "userspace";
    if (const char* known = std::getenv("KONSUL_TEST_BACKEND")) {
      ASSERT_EQ(usable, known) << netem.status();
    }
    if (!netem.ok()) {
      EXPECT_EQ(netem.status().code(), absl::StatusCode::kFailedPrecondition);
      EXPECT_THAT(std::string(netem.status().message()),
                  AllOf(HasSubstr("netem is not available"), HasSubstr("sch_netem"),
                        HasSubstr("real.backend: userspace")));
    }
    Lan lan(MakeFabric(Backend::kAuto, env::Random(1)).value(), 2);
    EXPECT_EQ(lan.fabric().name(), usable);
    EXPECT_THAT(lan.Heal(), IsEmpty());
    if (!netem.ok()) return;

    for (size_t count = 2; count < kNetemMachinesMax; ++count) lan.Attach();
    const size_t last = kNetemMachinesMax - 1;
    EXPECT_EQ(lan.fabric().Attach(Ip(last + 1)).status().code(),
              absl::StatusCode::kResourceExhausted);
    lan.Shape({.cut = true}, last, 1);
    lan.Send({1}, last, 1);
    EXPECT_THAT(lan.Heal(last, 1), IsEmpty());
    EXPECT_EQ(lan.Count({}, last, 1).dropped, 1u);
  });
}

}  // namespace
}  // namespace konsul::chaos::real

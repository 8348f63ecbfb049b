// The responses of databases and brokers. The first byte chooses the system, the login and the
// query.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "core/agent/protocols/connection.h"
#include "core/base/check.h"
#include "core/env/connected_network.h"
#include "tests/support/net/http/memory_stream.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  static auto* const world = new http::MemoryWorld;
  if (size == 0) return 0;
  world->OnFiber([&] {
    const auto in = std::make_shared<http::MemoryPipe>(world->env.scheduler, SIZE_MAX);
    in->bytes.assign(data + 1, data + size);
    in->ended = true;
    env::ConnectedNetwork network(std::make_unique<http::MemoryStream>(
        in, std::make_shared<http::MemoryPipe>(world->env.scheduler, SIZE_MAX), env::Endpoint(),
        env::Endpoint()));
    protocols::Target target = {.system = static_cast<protocols::System>((data[0] & 7) % 5)};
    if (data[0] & 8) target.user = "user", target.password = "password";
    if (data[0] & 16) target.mechanism = "SCRAM-SHA-512";
    const auto connection =
        protocols::Connection::Open(world->env, network, target, Instant::Never());
    if (!connection.ok()) return;
    if (data[0] & 32)
      return (*connection)->Describe({.all_shards = true}, Instant::Never()).IgnoreError();
    // Each check consumes input, so this ends.
    for (auto report = (*connection)->Check(Instant::Never()); report.ok();
         report = (*connection)->Check(Instant::Never())) {
      KONSUL_CHECK(!report->lag ||
                   (report->role == protocols::Role::kReplica && *report->lag >= 0s));
    }
  });
  return 0;
}

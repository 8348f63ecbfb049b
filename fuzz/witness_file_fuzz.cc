// The file in which a server keeps its peers' progress. Any text loads, and what it yields is the
// same after it has been saved and loaded again.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "cmd/node/witness_file.h"
#include "core/base/check.h"
#include "tests/support/net/http/memory_stream.h"
#include "tests/support/storage/wal/memory_disk.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  constexpr ClusterId kCluster{0x1122334455667788};
  // Saving pads the IDs, and the result must stay within the limit of the file's size.
  constexpr size_t kInputMax = 32 << 10;
  if (size > kInputMax) return 0;
  static auto* const world = new http::MemoryWorld;
  wal::MemoryDisk disk;
  disk.Put("witnessed", std::string(data, data + size));
  const env::Env env{world->clock,   world->network,   disk,        env::Random(1),
                     world->secrets, world->scheduler, NullLogger()};
  world->OnFiber([&] {
    server::Introduction self;
    self.cluster = kCluster;
    self.reached = node::LoadWitnessed(env, kCluster);
    node::SaveWitnessed(env, self);
    const auto is_same = [](const server::Reached& a, const server::Reached& b) {
      return a.id == b.id && a.term == b.term && a.committed == b.committed;
    };
    KONSUL_CHECK(std::ranges::equal(self.reached, node::LoadWitnessed(env, kCluster), is_same));
  });
  return 0;
}

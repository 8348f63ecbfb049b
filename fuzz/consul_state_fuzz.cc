// The state.bin of a snapshot of Consul: the same rows or error, however the bytes are split.
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/snapshot/consul_state.h"

namespace konsul::snapshot {
namespace {

std::string Import(absl::string_view bytes, size_t chunk, fiber::Scheduler& scheduler) {
  ConsulState imported(scheduler);
  for (size_t at = 0; at < bytes.size(); at += chunk) {
    if (!imported.Push(bytes.substr(at, chunk)).ok()) return "refused";
  }
  if (!imported.Finish({}).ok()) return "incomplete";
  std::string all = imported.Skipped();
  const auto rows = imported.Rows();
  for (state::Row row; rows->Next(row).value();) absl::StrAppend(&all, row.key, row.value);
  return all;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const absl::string_view bytes(reinterpret_cast<const char*>(data), size);
  static fiber::StackPool stacks;
  fiber::Scheduler scheduler(stacks);
  fiber::Group group(scheduler);
  group.Spawn("import", [&] {
    KONSUL_CHECK(Import(bytes, size, scheduler) == Import(bytes, 1 + size % 13, scheduler));
  });
  while (!group.empty()) scheduler.Run(Instant{0});
  return 0;
}

}  // namespace konsul::snapshot

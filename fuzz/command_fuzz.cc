// Entries of the log. Whatever they hold, every replica does the same with them; one that decodes
// encodes to one that decodes again.
#include <cstddef>
#include <cstdint>
#include <string>

#include "core/base/check.h"
#include "core/features/features.h"
#include "core/features/table_machine.h"
#include "core/state/command.h"
#include "tests/support/core/features/contradiction.h"
#include "tests/support/core/state/memory_store.h"

namespace {

using namespace konsul;

Hash128 DigestAfter(absl::string_view command) {
  state::MemoryStore store;
  const auto machine = *features::TableMachine::Open(store, {.level_max = UINT64_MAX});
  const std::string raise = state::EncodeCommand(state::RaiseLevel{state::kLevelMax});
  KONSUL_CHECK(machine->Apply({{machine->applied() + 1, raise}}).ok());
  for (int i = 0; i < 2; ++i) {
    const auto results = machine->Apply({{machine->applied() + 1, command}});
    KONSUL_CHECK(results.ok(), results.status().message());
  }
  const std::string wrong = features::Contradiction(*store.Read());
  KONSUL_CHECK(wrong.empty(), wrong);
  return machine->digest();
}

template <size_t kIndex = 0>
void CheckEachKind(absl::string_view bytes) {
  if constexpr (kIndex < features::kCommandCount) {
    std::tuple_element_t<kIndex, features::Commands> command, again;
    if (state::DecodeCommand(bytes, command)) {
      const std::string encoded = state::EncodeCommand(command);
      KONSUL_CHECK(state::DecodeCommand(encoded, again) && command == again);
      KONSUL_CHECK(state::EncodeCommand(again) == encoded);
    }
    CheckEachKind<kIndex + 1>(bytes);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const absl::string_view bytes(reinterpret_cast<const char*>(data), size);
  KONSUL_CHECK(DigestAfter(bytes) == DigestAfter(bytes));
  CheckEachKind<>(bytes);
  return 0;
}

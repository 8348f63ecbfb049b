// What another datacenter sends: a page of replication, which no replica may fail on, and a
// response whose addresses are translated, which stays JSON.
#include "core/base/check.h"
#include "core/features/table_machine.h"
#include "core/federation/commands.h"
#include "core/record/codec.h"
#include "core/record/json_reader.h"
#include "core/state/command.h"
#include "net/wan/translate.h"
#include "tests/support/core/features/contradiction.h"
#include "tests/support/core/state/memory_store.h"
#include "tests/support/net/http/memory_stream.h"

namespace {

using namespace konsul;

void ApplyPage(const federation::Page& page) {
  const federation::Role role{.epoch = 1, .primary = "a", .standby = "b"};
  const federation::Rule shared{"s", "shared", "", {"a", "b"}};
  for (const char* stream : {"acl", "dr", "kv:s"}) {
    state::MemoryStore store;
    const auto machine = *features::TableMachine::Open(store, {});
    const auto apply = [&](const auto& command) {
      const auto results =
          machine->Apply({{machine->applied() + 1, state::EncodeCommand(command)}});
      KONSUL_CHECK(results.ok(), results.status().message());
    };
    apply(state::RaiseLevel{state::kLevelMax});
    apply(federation::Configure{{.self = "b", .acl = role, .dr = role, .rules = {shared}}});
    apply(federation::Replicate{{.stream = stream, .source = "a"}, page.changes});
    apply(federation::Replicate{{.version = 1, .stream = stream, .source = "a"}, page.rows});
    const std::string wrong = features::Contradiction(*store.Read());
    KONSUL_CHECK(wrong.empty(), wrong);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static auto* const world = new http::MemoryWorld;
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  record::Decode<federation::Pull>(bytes).IgnoreError();
  record::Decode<federation::Contact>(bytes).IgnoreError();
  if (const auto page = record::Decode<federation::Page>(bytes); page.ok()) ApplyPage(*page);
  // The same with one row, which needs no valid page around it.
  if (size > 2)
    ApplyPage({.changes = {{bytes.substr(1, data[0] % 40),
                            bytes.substr(std::min<size_t>(size, 1 + data[0] % 40))}}});
  world->OnFiber([&] {
    const http::Response response =
        wan::Translated(world->env, "a", {.path = "/v1/catalog/nodes", .query = {{"dc", "b"}}},
                        [&](const http::Request&) { return http::Response::Json(200, bytes); });
    KONSUL_CHECK(response.status != 200 || record::ParseJson(response.body).ok(), response.body);
  });
  return 0;
}

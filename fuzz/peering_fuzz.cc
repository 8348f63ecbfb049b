// A peering token, and a page from a cluster peer. Whatever the page says, each item that is taken
// has a storable key below its own type, and names no socket or upstream. As a server's half of the
// handshake, the same bytes never open a channel.
#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/peering/session.h"
#include "net/peering/channel.h"
#include "tests/support/net/http/memory_stream.h"

namespace {

using namespace konsul;

void DialImpostor(absl::string_view response) {
  static auto* const world = new http::MemoryWorld;
  world->OnFiber([&] {
    const env::Endpoint address = env::Endpoint::Parse("10.0.0.1:8300").value();
    const auto listener = world->network.Listen(address).value();
    std::unique_ptr<env::Stream> stream;
    fiber::Group server(world->scheduler);
    server.Spawn("impostor", [&] {
      stream = listener->Accept(Instant::Never()).value();
      stream->Write(response, Instant::Never()).IgnoreError();
      stream->CloseWrite();
    });
    const auto channel = peering::Dial(world->env, address, {std::string(36, 'a')}, "secret");
    KONSUL_CHECK(!channel.ok() && !absl::IsInternal(channel.status()));
  });
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul::peering;
  const absl::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto token = Token::Parse(absl::Base64Escape(text)); token.ok()) {
    KONSUL_CHECK(Token::Parse(token->Text()).value().secret == token->secret);
  }
  DialImpostor(text);
  Inventory inventory;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    inventory.Take(line, [](const Item&) { return absl::OkStatus(); }).IgnoreError();
  }
  Import import;
  inventory.Flush(import);
  KONSUL_CHECK(inventory.Digests().size() == 8 * import.items.size());
  for (const Item& item : import.items) {
    const std::string key = item.Key();
    KONSUL_CHECK(key.starts_with(PrefixOf(item.type)) &&
                 key.size() + 64 <= konsul::state::TableStore::kMaxKeySize);
    KONSUL_CHECK(item.service.socket_path.empty() && !item.service.proxy.Has("Upstreams"));
    KONSUL_CHECK(konsul::record::Decode<Item>(konsul::record::Encode(item)).value() == item);
    KONSUL_CHECK(ObjectOf(item.AsInstance()).contains("Checks"));
  }
  return 0;
}

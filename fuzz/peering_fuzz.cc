// A peering token, and a page from a cluster peer. Whatever the page says, each item that is taken
// has a storable key below its own type, and names no socket or upstream.
#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/peering/session.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul::peering;
  const absl::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto token = Token::Parse(absl::Base64Escape(text)); token.ok()) {
    KONSUL_CHECK(Token::Parse(token->Text()).value().secret == token->secret);
  }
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

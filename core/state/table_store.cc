#include "core/state/table_store.h"

#include <string>
#include <vector>

#include "core/base/status.h"

namespace konsul::state {

absl::Status WriteTxn::DeletePrefix(Table table, absl::string_view prefix) {
  constexpr size_t kKeysPerScan = 256;
  std::string from(prefix);
  std::vector<std::string> keys;
  while (true) {
    keys.clear();
    Scan(table, from, [&](absl::string_view key, absl::string_view) {
      if (key.substr(0, prefix.size()) != prefix) return false;
      keys.emplace_back(key);
      return keys.size() < kKeysPerScan;
    });
    for (const std::string& key : keys) KONSUL_RETURN_IF_ERROR(Delete(table, key));
    if (keys.size() < kKeysPerScan) return absl::OkStatus();
    from = keys.back();
  }
}

}  // namespace konsul::state

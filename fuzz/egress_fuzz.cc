// The proxy variables, as the lines PROXY, NO_PROXY and HOST: an error never repeats the value.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "net/egress/proxies.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using konsul::egress::Proxies;
  std::vector<std::string> lines = absl::StrSplit(std::string(data, data + size), '\n');
  lines.resize(3);
  const auto proxy = Proxies{lines[0], "", lines[1]}.For({lines[2], 443}, true);
  if (!proxy.ok()) {
    KONSUL_CHECK(proxy.status() == (Proxies{"#"}.For({"a.example", 443}, true).status()));
  } else if (*proxy) {
    KONSUL_CHECK((*proxy)->authorization.find_first_of("\r\n") == std::string::npos);
  }
  return 0;
}

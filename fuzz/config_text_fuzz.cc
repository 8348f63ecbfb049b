// Texts of configurations: YAML, watches, address templates, URLs, and the responses that checks
// get.
#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "cmd/addresses/sockaddr.h"
#include "cmd/agent/config_file.h"
#include "core/agent/url.h"
#include "core/agent/watch/plan.h"
#include "core/base/check.h"
#include "core/template/time_layout.h"
#include "net/http/parser.h"

namespace konsul {

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  agent::ParseConfigText(agent::FileFormat::kYaml, text).IgnoreError();
  watch::Plan::Read(text).IgnoreError();
  agent::RenderSockaddr(text, {{"eth0", "10.0.0.1", 8}, {"eth1", "fd00::1", 64}}).IgnoreError();
  templates::InLayout(text, absl::UnixEpoch());
  if (const auto url = agent::Url::Parse("http://a/b/c?d")->Resolve(text); url.ok()) {
    KONSUL_CHECK(absl::c_all_of(url->host + url->target, absl::ascii_isgraph), url->ToString());
  }
  http::ResponseParser parser({.lenient = true});
  parser.Append(text);
  parser.Next();
  return 0;
}

}  // namespace konsul

// Audit logs as konsulctl reads them. A verified chain accounts for every line, and a
// suggested policy is valid HCL whatever names the log contains.
#include <cstddef>
#include <cstdint>

#include "absl/strings/str_split.h"
#include "cmd/konsulctl/audit/chain.h"
#include "cmd/konsulctl/audit/policy.h"
#include "core/base/check.h"
#include "core/hcl/hcl.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  const absl::string_view log(reinterpret_cast<const char*>(data), size);
  ctl::AuditChain chain;
  ctl::PolicySuggestion suggestion("a", true);
  uint64_t lines = 0;
  for (const absl::string_view text : absl::StrSplit(log, '\n', absl::SkipEmpty())) {
    chain.Add({"audit.json", ++lines, text, text.end() != log.end()});
    suggestion.Add(text);
  }
  const auto summary = chain.Finish();
  KONSUL_CHECK(!summary.ok() || summary->entries + summary->torn.size() == lines);
  KONSUL_CHECK(hcl::Parse(suggestion.Rules()).ok(), suggestion.Rules());
  return 0;
}

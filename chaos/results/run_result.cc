#include "chaos/results/run_result.h"

#include "absl/strings/str_cat.h"

namespace konsul::chaos {

void Conclude(RunResult& result, bool require_effects) {
  if (result.verdict != Verdict::kPass) return;
  if (!result.findings.empty()) {
    result.verdict = Verdict::kFail;
    result.reason = absl::StrCat(result.findings[0].oracle, ": ", result.findings[0].text);
    return;
  }
  for (const Effect& effect : result.effects) {
    if (!require_effects || effect.count > 0) continue;
    std::string why = absl::StrCat("0 ", effect.unit);
    if (effect.injections == 0) why = "its trigger never fired";
    for (const Injection& each : result.schedule) {
      if (effect.injections == 0 && each.fault == effect.fault) why = "skipped: " + each.why;
    }
    result.verdict = Verdict::kInconclusive;
    result.reason = absl::StrCat("fault \"", effect.fault, "\" had no effect (", why, ")");
    return;
  }
}

}  // namespace konsul::chaos

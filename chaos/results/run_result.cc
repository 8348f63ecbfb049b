#include "chaos/results/run_result.h"

#include "absl/strings/str_cat.h"

namespace konsul::chaos {

const char* VerdictWord(Verdict verdict) {
  constexpr const char* kWords[] = {"pass", "fail", "error", "aborted", "inconclusive"};
  return kWords[static_cast<size_t>(verdict)];
}

void Conclude(RunResult& result, bool require_effects) {
  if (result.verdict != Verdict::kPass) return;
  if (!result.findings.empty()) {
    const checkers::Finding first = result.findings[0];
    result.verdict = first.oracle == checkers::kAborted        ? Verdict::kAborted
                     : first.oracle == checkers::kInconclusive ? Verdict::kInconclusive
                                                               : Verdict::kFail;
    const bool violated = result.verdict == Verdict::kFail;
    result.reason = violated ? absl::StrCat(first.oracle, ": ", first.text) : first.text;
    if (!violated) result.findings.clear();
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

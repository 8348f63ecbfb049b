#include "chaos/results/run_result.h"

#include <algorithm>
#include <functional>

#include "absl/strings/str_cat.h"

namespace konsul::chaos {

const char* VerdictWord(Verdict verdict) {
  constexpr const char* kWords[] = {"pass", "fail", "error", "aborted", "inconclusive"};
  return kWords[static_cast<size_t>(verdict)];
}

bool IsViolation(const checkers::Finding& finding) {
  return finding.oracle != checkers::kAborted && finding.oracle != checkers::kInconclusive;
}

void Conclude(RunResult& result, bool require_effects) {
  const auto violation = std::ranges::find_if(result.findings, &IsViolation);
  if (result.verdict == Verdict::kPass && violation != result.findings.end()) {
    result.verdict = Verdict::kFail;
    result.reason = absl::StrCat(violation->oracle, ": ", violation->text);
  } else if (result.verdict == Verdict::kPass && !result.findings.empty()) {
    const bool aborted = result.findings[0].oracle == checkers::kAborted;
    result.verdict = aborted ? Verdict::kAborted : Verdict::kInconclusive;
    result.reason = result.findings[0].text;
  }
  std::erase_if(result.findings, std::not_fn(&IsViolation));
  // A run that ended early has not judged its history, and an empty history shows nothing.
  const bool early = result.verdict != Verdict::kPass && result.verdict != Verdict::kFail;
  std::erase_if(result.checked, [&](const std::string& name) {
    const bool needs_history = name == "linearizability" || name == "no-lost-acked-writes";
    const bool unchecked = early || (needs_history && result.history.operations().empty());
    if (unchecked) result.unchecked.push_back(name);
    return unchecked;
  });
  if (result.verdict != Verdict::kPass) return;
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

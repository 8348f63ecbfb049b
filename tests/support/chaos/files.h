// Small experiment files for the tests of chaos/.
#ifndef KONSUL_TESTS_SUPPORT_CHAOS_FILES_H_
#define KONSUL_TESTS_SUPPORT_CHAOS_FILES_H_

#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/load.h"
#include "chaos/plan.h"
#include "gtest/gtest.h"

namespace konsul::chaos::files {

inline Vocabulary Words() {
  return {
      .settings = {{"watchers"}, {"lockers"}},
      .invariants = {"linearizability", "lock-exclusion", "watch-completeness", "steady-state"}};
}

// `keys` are further keys of the spec, and `datacenter` those of dc1; both in flow style.
inline std::string File(const std::string& mode, const std::string& keys,
                        const std::string& datacenter = "servers: 3") {
  return absl::StrCat("apiVersion: konsul.io/v1alpha1\nkind: Experiment\nmetadata: {name: test}\n",
                      "spec: {mode: ", mode, ", duration: 20s, topology: {datacenters: [{",
                      datacenter, "}]},\n  ", keys, "}\n");
}

inline Loaded Good(const std::string& text, const LoadOptions& options = {Words()}) {
  absl::StatusOr<Loaded> loaded = LoadExperiment(text, "x.yaml", options);
  EXPECT_TRUE(loaded.ok()) << loaded.status() << "\n" << text;
  return loaded.value_or(Loaded{});
}

// Empty for a valid file.
inline std::string ErrorOf(const std::string& text, const LoadOptions& options = {Words()}) {
  return std::string(LoadExperiment(text, "x.yaml", options).status().message());
}

// What begins or is skipped: "1s kill n1 for 2s; 2s skipped n2; ".
inline std::string Begins(const Experiment& experiment, uint64_t seed = 1) {
  std::string out;
  for (const Injection& each : MakePlan(experiment, seed).timeline) {
    if (each.kind == Injection::Kind::kEnd || each.kind == Injection::Kind::kRestart) continue;
    const bool lasts = each.lasts != Duration::max() && each.kind != Injection::Kind::kSkipped;
    absl::StrAppend(&out, FormatDuration(each.at), " ", KindName(each.kind), " ",
                    absl::StrJoin(each.targets, ","),
                    lasts ? " for " + FormatDuration(each.lasts) : "", "; ");
  }
  return out;
}

}  // namespace konsul::chaos::files

#endif  // KONSUL_TESTS_SUPPORT_CHAOS_FILES_H_

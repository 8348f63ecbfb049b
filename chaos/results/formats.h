// The result files besides result.json (summary.h) and report.html. Users' text is escaped for each
// format, and bytes that a format cannot hold become U+FFFD. Pure.
// Formats: docs/reference/chaos-results.md.
#ifndef KONSUL_CHAOS_RESULTS_FORMATS_H_
#define KONSUL_CHAOS_RESULTS_FORMATS_H_

#include <string>
#include <vector>

#include "chaos/results/run_result.h"
#include "chaos/results/summary.h"

namespace konsul::chaos {

// One test case per invariant and fault, and one for the verdict, which passes only with kPass.
std::string JunitXml(const Summary& summary);

// Prometheus text format: the number of results by verdict, and the measurements of the newest
// finished result of each experiment and world.
std::string PrometheusText(const std::vector<Summary>& summaries);

// One line per injection, skipped fault and healing.
std::string JournalLines(const RunResult& result);

// One line per client operation, in the order of invocation.
std::string HistoryLines(const RunResult& result);

// A row per experiment that compares its newest finished results in the two worlds.
std::string MarkdownTable(const std::vector<Summary>& summaries);

// "0.412", "12.5", "1230".
std::string Milliseconds(int64_t nanoseconds);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_RESULTS_FORMATS_H_

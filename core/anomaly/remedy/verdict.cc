#include "core/anomaly/remedy/verdict.h"

#include <algorithm>
#include <cmath>

#include "core/anomaly/remedy/cause.h"
#include "core/anomaly/timing.h"

namespace konsul::remedy {
namespace {

// An instance that has been critical for so long before a run is not part of its incident.
constexpr Duration kChronic = 1h;

// An anomaly ends only several samples after the recovery, so this looks at the samples.
absl::Status AssessSamples(const state::ReadTxn& tables, const anomaly::Anomaly& open,
                           Duration acted, Verdict& out) {
  KONSUL_ASSIGN_OR_RETURN(
      const auto series,
      state::FindRow<anomaly::Series>(
          tables, anomaly::kSeriesRow + anomaly::SeriesKey(open.service, open.metric)));
  const anomaly::Track track = series.value_or(anomaly::Series()).recent;
  const std::vector<float> values = track.Values();
  const size_t fresh =
      track.step == 0
          ? 0
          : std::min<uint64_t>(
                values.size(),
                track.last - std::min(track.last, static_cast<uint64_t>(acted / 1s) / track.step));
  if (fresh == 0 || std::isnan(values.back())) {
    out.problem = "the series has no new sample";
    out.may_have_helped = true;
  } else if (const double excess = open.Excess(values.back()); excess > 0) {
    out.problem = "the series is still abnormal";
    // A rate over several minutes falls only after them.
    out.may_have_helped |=
        fresh < 6 || std::any_of(
                         values.end() - static_cast<ptrdiff_t>(fresh), values.end(),
                         [&](float each) { return 0.75 * open.Excess(each) > excess; });
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Verdict> Assess(const api::Node& node, const Run& run) {
  const api::FrozenTables tables(node.long_reads, node.store);
  const auto begun = absl::MakeSpan(run.steps).subspan(0, run.events.back().step);
  const bool holds = std::ranges::any_of(begun, &Step::Holds);
  const ptrdiff_t restarted = std::ranges::count(begun, kRestart, &Step::action);
  ptrdiff_t back = 0, passing = 0;
  uint64_t all = 0, healthy = 0, affected = 0;  // the last are still critical
  Duration acted{}, changed{};
  for (const Event& each : run.events) {
    if (each.step == 0 || run.steps[each.step - 1].Acts()) acted = each.time;
  }
  KONSUL_RETURN_IF_ERROR(ScanHealth(tables, run.service, [&](const Health& each) {
    const ptrdiff_t target =
        std::ranges::find(run.instances, each.instance) - run.instances.begin();
    const bool is_target = target < std::ssize(run.instances);
    all += each.excused ? 0 : 1;
    healthy += each.healthy ? 1 : 0;
    back += target < restarted && each.healthy ? 1 : 0;
    passing += is_target && each.passing ? 1 : 0;
    if (is_target && holds) return true;
    changed = std::max(changed, each.changed);
    const bool is_chronic = each.changed < run.events.front().time - kChronic;
    affected += each.healthy || each.excused || is_chronic ? 0 : 1;
    return true;
  }));
  KONSUL_ASSIGN_OR_RETURN(auto alert, state::FindRow<alert::Alert>(tables, run.trigger));
  if (alert && !alert->fires()) alert.reset();
  KONSUL_ASSIGN_OR_RETURN(const auto anomaly, AnomalyOf(tables, alert ? &*alert : nullptr));
  const bool flaps = alert && alert::TypeNamed(alert->type) == alert::Type::kFlapping;
  Verdict out{"", affected == 0 && healthy > 0, healthy > run.healthy, back == restarted,
              alert && !anomaly && !flaps && passing == std::ssize(run.instances)};
  // Without an alert to judge by, a manual run must improve a failing service.
  const uint64_t needed = std::min(all, run.healthy + (run.policy.empty() ? 1 : 0));
  if (healthy < std::max<uint64_t>(needed, 1)) {
    out.problem = absl::StrCat(healthy, " of ", all, " instances are healthy");
  } else if (!out.restarts_healthy) {
    out.problem = "a restarted instance is missing or not healthy";
  } else if (affected > 0) {
    out.problem = absl::StrCat(healthy, " of ", all, " instances are healthy");
  } else if (anomaly) {
    KONSUL_RETURN_IF_ERROR(AssessSamples(tables, *anomaly, acted, out));
  } else if (flaps) {
    // Its alert fires for ten more minutes.
    if (!begun.empty() &&
        anomaly::WallTimeOf(node) - std::max(acted, changed) < begun.back().Time() / 2)
      out.problem = "a check still changes";
  } else if (alert) {
    out.problem = "the alert still fires";
  }
  KONSUL_RETURN_IF_ERROR(tables.status());
  return out;
}

}  // namespace konsul::remedy

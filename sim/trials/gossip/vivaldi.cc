// The `gossip-vivaldi` trial: network coordinates on a generated latency map, and with extreme and
// invalid samples. Each update must follow the paper, and the estimates must converge.
#include <cmath>
#include <deque>

#include "sim/trials/gossip/step.h"

namespace konsul::sim::gossip_trial {
namespace {

// All in seconds. Shorter distances count as zero; longer round trips are ignored.
constexpr double kResolution = 1e-6, kRoundTripLimit = 10, kDay = 86'400;
constexpr double kGain = 0.25;  // the paper's c_c and c_e
constexpr size_t kAdjustmentSamples = 20;

double Distance(const Coordinate& a, const Coordinate& b) {
  double sum = 0;
  for (size_t i = 0; i < a.vec.size(); ++i) sum += (a.vec[i] - b.vec[i]) * (a.vec[i] - b.vec[i]);
  return std::sqrt(sum);
}
double Path(const Coordinate& a, const Coordinate& b) {
  return Distance(a, b) + a.height + b.height;
}
bool Near(double a, double b) { return std::abs(a - b) <= 1e-8 * (1 + std::abs(b)); }
double Uniform(env::Random& random, double limit) {
  return limit * static_cast<double>(random.Below(1'000'000)) / 1e6;
}
Duration FromSeconds(double seconds) { return Duration(static_cast<int64_t>(seconds * 1e9)); }

struct Node {
  gossip::Position position;
  Coordinate truth;
  std::deque<double> residuals;
};

// The adjustment is half the mean residual of the last samples.
void Observe(TrialRun& run, Node& node, const Coordinate& other, Duration round_trip) {
  const Coordinate before = node.position.coordinate();
  node.position.Observe(other, round_trip);
  const Coordinate& after = node.position.coordinate();
  const std::string wrong = CheckSample(before, other, round_trip, after);
  run.Expect(wrong.empty(), "vivaldi", wrong);
  if (after == before || after == Coordinate()) return;
  node.residuals.push_back(std::max(ToSeconds(round_trip), kResolution) - Path(after, other));
  if (node.residuals.size() > kAdjustmentSamples) node.residuals.pop_front();
  double expected = 0;
  for (const double residual : node.residuals) expected += residual / (2 * kAdjustmentSamples);
  run.Expect(Near(after.adjustment, expected), "vivaldi", "the adjustment is ", after.adjustment,
             ", expected ", expected);
}

// Returns the mean relative error of all estimates.
double Converge(TrialRun& run) {
  env::Random& random = run.random();
  std::vector<Node> nodes;
  for (uint64_t count = random.Between(5, 10); count > 0; --count) {
    nodes.push_back(
        {gossip::Position(env::Random(random.Next())),
         {{Uniform(random, 0.1), Uniform(random, 0.1)}, 0.001 + Uniform(random, 0.005)}});
  }
  for (size_t sample = 0; sample < 300 * nodes.size(); ++sample) {
    Node &a = nodes[random.Below(nodes.size())], &b = nodes[random.Below(nodes.size())];
    if (&a != &b) Observe(run, a, b.position.coordinate(), FromSeconds(Path(a.truth, b.truth)));
  }
  double error = 0, total = 0;
  for (const Node& a : nodes) {
    for (const Node& b : nodes) {
      if (&a == &b) continue;
      const Duration estimate = RoundTrip(a.position.coordinate(), b.position.coordinate());
      error += std::abs(ToSeconds(estimate) - Path(a.truth, b.truth));
      total += Path(a.truth, b.truth);
    }
  }
  return error / total;
}

// A fresh node gets one sample with a field at or beyond its limit.
void Extremes(TrialRun& run) {
  env::Random& random = run.random();
  constexpr double kValues[] = {NAN, INFINITY, -kDay, kDay, kDay - 1, -1, 0, kResolution, 2e-6, 1};
  constexpr Duration kRoundTrips[] = {0s, 1ms, 9s, 10s, 10s + 1us};
  Coordinate other{.height = random.Chance(1, 2) ? 5 : 0.001};
  other.vec[0] = random.Chance(1, 2) ? 2e-6 : 0;
  double* const fields[] = {&other.vec[0], &other.vec[random.Below(other.vec.size())],
                            &other.height, &other.adjustment, &other.error};
  double* const field = fields[random.Below(std::size(fields))];
  *field = kValues[random.Below(std::size(kValues))];
  const bool valid = std::abs(*field) < kDay && other.height > 0 && other.error >= 0;
  run.Expect(other.IsValid() == valid, "coordinates", "IsValid is ", !valid, " with ", *field);

  Node node{gossip::Position(env::Random(random.Next()))};
  const Duration round_trip = kRoundTrips[random.Below(std::size(kRoundTrips))];
  if (!valid) {
    node.position.Observe(other, round_trip);
    run.Expect(node.position.coordinate() == Coordinate(), "vivaldi", "moved by invalid input");
    return;
  }
  Observe(run, node, other, round_trip);
  if (node.position.coordinate() == Coordinate()) return;
  // Ignoring an invalid sample differs from a reset only after a move.
  const Coordinate moved = node.position.coordinate();
  node.position.Observe({.error = -1}, 1ms);
  run.Expect(node.position.coordinate() == moved, "vivaldi", "moved by a negative error");

  // Adjustments apply unless they would cancel the estimate.
  const Coordinate a{.height = 0.25, .adjustment = -0.25 * static_cast<double>(random.Below(5))};
  const Coordinate b{.height = 0.25};
  const double expected = a.adjustment > -0.5 ? 0.5 + a.adjustment : 0.5;
  run.Expect(Near(ToSeconds(RoundTrip(a, b)), expected), "coordinates",
             "wrong estimate with an adjustment of ", a.adjustment);
}

}  // namespace

std::string CheckSample(const Coordinate& before, const Coordinate& other, Duration round_trip,
                        const Coordinate& after) {
  const double sample = std::max(ToSeconds(round_trip), kResolution);
  if (sample > kRoundTripLimit) return after == before ? "" : "moved by an overlong round trip";
  const double residual = sample - Path(before, other), apart = Distance(before, other);
  const double gain = kGain * before.error / (before.error + other.error);
  const double force = gain * residual;

  Coordinate expected = before;
  expected.error += gain * (std::abs(residual) / sample - before.error);
  expected.error = std::min(expected.error, Coordinate::kErrorMax);
  if (apart > kResolution) {
    expected.height += force * (before.height + other.height) / apart;
    expected.height = std::max(expected.height, Coordinate::kHeightMin);
    for (size_t i = 0; i < before.vec.size(); ++i) {
      expected.vec[i] += force * (before.vec[i] - other.vec[i]) / apart;
    }
  } else if (Near(Distance(before, after), std::abs(force))) {
    expected.vec = after.vec;  // coincident nodes part in any direction
  }
  if (expected.height >= kDay) return after == Coordinate() ? "" : "no reset after an overflow";
  if (Near(after.error, expected.error) && Near(after.height, expected.height) &&
      Near(Distance(after, expected), 0) && Near(Distance(before, after), std::abs(force))) {
    return "";
  }
  return absl::StrCat("a sample of ", sample, " s should give error ", expected.error, ", height ",
                      expected.height, " and a move by ", force, "; got ", after.error, ", ",
                      after.height, " and ", Distance(before, after));
}

void VivaldiTrial(TrialRun& run) {
  // A single map may end in a local minimum.
  double errors[5];
  for (double& error : errors) error = Converge(run);
  std::ranges::sort(errors);
  run.Expect(errors[2] < 0.1, "convergence", "the median map has a relative error of ", errors[2]);
  for (int i = 0; i < 3000; ++i) Extremes(run);
}

}  // namespace konsul::sim::gossip_trial

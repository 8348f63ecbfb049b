#include "cmd/konsul-chaos/tally.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/status.h"

namespace konsul::chaos::cli {
namespace {

namespace json = boost::json;
using checkers::Measurements;

constexpr std::vector<Duration> Measurements::* kSamples[] = {
    &Measurements::leader_gaps, &Measurements::read_latencies, &Measurements::write_latencies};

void AddSkipped(const std::vector<Injection>& schedule, std::vector<Injection>& skipped) {
  for (const Injection& each : schedule) {
    if (each.kind != Injection::Kind::kSkipped) continue;
    if (std::ranges::count(skipped, each.fault, &Injection::fault) > 0) continue;
    skipped.push_back({.fault = each.fault, .why = each.why});
  }
}

}  // namespace

SeedResult SeedResult::Of(const RunResult& result) {
  SeedResult seed{.measurements = result.measurements};
  Record(result, seed.summary);
  AddSkipped(result.schedule, seed.skipped);
  return seed;
}

std::string SeedResult::Encode() const {
  json::object out = chaos::ToJson(summary).as_object();
  json::object& reasons = out["skipped"].emplace_object();
  for (const Injection& each : skipped) reasons[ValidUtf8(each.fault)] = ValidUtf8(each.why);
  json::array& lists = out["samples"].emplace_array();
  for (const auto samples : kSamples) {
    json::array list;
    for (const Duration sample : measurements.*samples) list.emplace_back(sample.count());
    lists.push_back(std::move(list));
  }
  return json::serialize(out);
}

absl::StatusOr<SeedResult> SeedResult::Decode(const std::string& text) {
  boost::system::error_code error;
  const json::value in = json::parse(text, error);
  SeedResult seed;
  KONSUL_ASSIGN_OR_RETURN(seed.summary, SummaryFromJson(in));
  for (const auto& [fault, why] : in.at("skipped").as_object()) {
    seed.skipped.push_back({.fault = fault, .why = std::string(why.as_string())});
  }
  for (size_t i = 0; i < std::size(kSamples); ++i) {
    for (const json::value& sample : in.at("samples").at(i).as_array()) {
      (seed.measurements.*kSamples[i]).emplace_back(sample.as_int64());
    }
  }
  return seed;
}

bool SeedResult::EndsSearch() const {
  return summary.verdict != Verdict::kPass && summary.verdict != Verdict::kInconclusive;
}

void Tally::Add(const SeedResult& seed) {
  const Summary& one = seed.summary;
  const bool first_pass = one.verdict == Verdict::kPass && shown_.verdict != Verdict::kPass;
  if (runs_ == 0 || seed.EndsSearch() || first_pass) shown_ = one;
  runs_ += one.runs;
  inconclusive_ += one.inconclusive_runs;
  elapsed_ns_ += one.elapsed_ns;
  effects_.resize(std::max(effects_.size(), one.effects.size()));
  for (size_t i = 0; i < one.effects.size(); ++i) {
    effects_[i].fault = one.effects[i].fault;
    effects_[i].injections += one.effects[i].injections;
    if (effects_[i].count == 0 && !one.effects[i].unit.empty()) {
      effects_[i].unit = one.effects[i].unit;
    }
    effects_[i].count += one.effects[i].count;
  }
  AddSkipped(seed.skipped, skipped_);
  failover_.Add(seed.measurements.leader_gaps);
  reads_.Add(seed.measurements.read_latencies);
  writes_.Add(seed.measurements.write_latencies);
}

Summary Tally::Total() const {
  Summary total = shown_;
  total.runs = runs_;
  total.inconclusive_runs = inconclusive_;
  total.elapsed_ns = elapsed_ns_;
  total.effects = effects_;
  total.failover = failover_.Summarize();
  total.read_latency = reads_.Summarize();
  total.write_latency = writes_.Summarize();
  if (total.verdict == Verdict::kPass) {
    RunResult all{.schedule = skipped_, .effects = effects_};
    Conclude(all, /*require_effects=*/true);
    total.verdict = all.verdict;
    total.reason = all.reason;
  }
  return total;
}

}  // namespace konsul::chaos::cli

#include "core/timeline/causes.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/record/text.h"
#include "core/timeline/describe.h"

namespace konsul::timeline {
namespace {

using Effect = Change::Effect;

constexpr size_t kCausesMax = 5, kUndoneKeysMax = 16, kSummaryBytesMax = 256;
constexpr size_t kOpen = SIZE_MAX;
constexpr Duration kBurstGap = 2min;
constexpr Duration kSpreadMax = 15min;   // from a dependency's failure to its caller's
constexpr Duration kPartialGap = 30s;    // likewise, from a failure of some of its instances
constexpr Duration kKeyGap = 2s;         // between the writes of one script
constexpr Duration kRedeployGap = 1min;  // from the stop of one version to the start of the next
constexpr double kWeakScore = 0.1;

// While one check was critical, as positions in the list of changes.
struct Outage {
  size_t begin, end = kOpen;
};

class Ranker {
 public:
  Ranker(const api::FrozenTables& tables, const std::vector<const Change*>& changes, Duration now)
      : tables_(tables), changes_(changes), times_(changes.size() + 1, now) {
    // Clocks differ, and some changes have no time, but none is later than the next one.
    for (size_t i = changes.size(); i-- > 0;) {
      const Duration time = changes[i]->time;
      times_[i] = time > Duration::zero() ? std::min(time, times_[i + 1]) : times_[i + 1];
    }
  }

  // The last outages among the first `count` changes that belong together, oldest first. Those
  // that have not ended take precedence.
  std::vector<Outage> LastBurst(const Members::value_type& member, size_t count) const {
    const std::vector<Outage> all = Outages(member, count);
    auto each = std::ranges::find(all.rbegin(), all.rend(), kOpen, &Outage::end);
    std::vector<Outage> burst;
    for (each = each == all.rend() ? all.rbegin() : each; each != all.rend(); ++each) {
      if (burst.empty() || LeadsTo(*each, burst.back().begin)) burst.push_back(*each);
    }
    return {burst.rbegin(), burst.rend()};
  }

  // Of the changes up to position `point`, which may be the end.
  std::vector<Change> Rank(const Members& members, const std::string& service, size_t point,
                           const std::vector<Outage>& burst) {
    point_ = onset_ = point;
    for (const Outage& each : burst) NoteFailure(each);
    if (!burst.empty()) FindSetUp(service, members.at(service));
    size_t end = std::min(point + 1, changes_.size());
    while (end < changes_.size() && changes_[end]->index == changes_[point]->index) ++end;
    // A dependency's check may notice its failure later than the caller's does.
    size_t seen = end;
    while (seen < changes_.size() && times_[seen] - times_[point] < kBurstGap) ++seen;
    FindOrigin(members, seen);
    FindRedeployment(service, burst, end);
    std::map<absl::string_view, Candidate> objects;
    for (size_t i = seen;
         i-- > 0 && times_[point] - times_[i] <= kCauseAgeMax && tables_.Work(64).ok();) {
      const Change& change = *changes_[i];
      // A check that has recovered is no cause.
      const bool is_candidate = change.effect == Effect::kFails
                                    ? failures_.contains(i)
                                    : i < end || failures_.contains(i) || i == redeployment_;
      if (change.weight == 0 || !is_candidate || IsSetUp(i, service)) continue;
      Candidate& candidate = objects.try_emplace(change.object, Candidate{i}).first->second;
      if (IsLate(candidate.at) && times_[onset_] - times_[i] <= kSpreadMax) candidate.at = i;
      ++candidate.repeats;
    }
    std::multimap<std::pair<double, size_t>, Candidate, std::greater<>> ranked;
    for (const auto& [object, each] : objects) {
      if (tables_.Work(64).ok()) ranked.emplace(std::pair(Score(members, each), each.at), each);
    }
    std::vector<Change> causes;
    std::map<uint64_t, size_t> keys;  // by index
    for (const auto& [score, each] : ranked) {
      if (score.first > 0)
        Keep(each, burst.empty() ? "earlier" : "before the failure", keys, causes);
    }
    if (!burst.empty() && !causes.empty() && ranked.begin()->first.first < kWeakScore)
      causes.front().why += "; no change is a close match";
    for (Change& cause : causes) {
      if (cause.kind == "kv" && keys[cause.index] > 1)
        absl::StrAppend(&cause.summary, " (one of ", keys[cause.index], " keys in a transaction)");
    }
    return causes;
  }

 private:
  // The last change of an object, preferably before the onset.
  struct Candidate {
    size_t at, repeats = 0;
  };

  void NoteFailure(const Outage& outage) {
    failures_.insert(outage.begin);
    failed_.insert(changes_[outage.begin]->instance);
  }

  // The outages of a dependency that had not ended at the point. Losing all instances is one, and
  // so is losing the primary.
  std::vector<Outage> OutagesAtPoint(const Members::value_type& member, size_t seen) const {
    std::vector<Outage> outages = LastBurst(member, seen);
    const bool is_empty = member.second.instances == 0;
    const bool lacks_primary = member.second.has_failed_primary && !member.second.has_primary;
    for (size_t i = seen; (is_empty || lacks_primary) && i-- > 0 && tables_.Work(8).ok();) {
      if (changes_[i]->service != member.first || changes_[i]->effect != Effect::kLeaves) continue;
      if (!is_empty && !changes_[i]->of_primary) continue;
      outages.push_back({i});
      break;
    }
    std::erase_if(outages, [&](const Outage& each) {
      return each.end <= point_ || times_[point_] - times_[each.begin] > kSpreadMax;
    });
    return outages;
  }

  // As Member::IsDown, during these outages.
  bool WasDown(const Member& member, const std::vector<Outage>& outages) const {
    std::set<absl::string_view> instances;
    for (const Outage& each : outages) {
      if (changes_[each.begin]->of_primary) return true;
      instances.insert(changes_[each.begin]->instance);
    }
    return !member.has_primary && 2 * instances.size() >= member.instances;
  }

  // The origin is the most distant dependency that was down, or else the first that failed in part.
  void FindOrigin(const Members& members, size_t seen) {
    std::pair<size_t, size_t> best;
    for (const auto& member : members) {
      if (member.second.distance == 0) continue;
      std::vector<Outage> outages = OutagesAtPoint(member, seen);
      const bool was_down = WasDown(member.second, outages);
      // The caller has evidently coped with a partial failure that is not recent.
      std::erase_if(outages, [&](const Outage& each) {
        return !was_down && std::chrono::abs(times_[point_] - times_[each.begin]) > kPartialGap;
      });
      if (outages.empty()) continue;
      broken_.insert(member.first);
      for (const Outage& each : outages) NoteFailure(each);
      const size_t begin = std::ranges::min(outages, {}, &Outage::begin).begin;
      onset_ = std::min(onset_, begin);
      const std::pair rank(was_down ? member.second.distance : 0, kOpen - begin);
      if (rank <= best) continue;
      best = rank;
      origin_ = member.first;
      down_distance_ = rank.first;
    }
  }

  // A stop-then-start deployment registers its version after the old one's check has failed. A
  // version that ends the failure is a fix.
  void FindRedeployment(const std::string& service, const std::vector<Outage>& burst, size_t from) {
    if (std::ranges::count(burst, kOpen, &Outage::end) == 0) return;
    for (size_t i = from; i < changes_.size() && times_[i] - times_[point_] <= kRedeployGap; ++i) {
      if (changes_[i]->kind != "deployment" || changes_[i]->service != service) continue;
      redeployment_ = i;
      return;
    }
  }

  // Finds what is known to have worked: all that came before a new service's first passing check,
  // and the registration of each instance that has passed since.
  void FindSetUp(const std::string& service, const Member& member) {
    auto instances = static_cast<int64_t>(member.instances);  // at the start of the changes
    std::map<absl::string_view, size_t> arrivals;
    size_t first_pass = 0;
    for (size_t i = 0; i < changes_.size() && tables_.Work(8).ok(); ++i) {
      const Change& change = *changes_[i];
      if (change.effect == Effect::kArrives) arrivals[change.instance] = i;
      const bool passes = change.effect == Effect::kRecovers && i < point_;
      if (passes && arrivals.contains(change.instance)) worked_.insert(arrivals[change.instance]);
      if (change.service != service) continue;
      if (passes && first_pass == 0 && arrivals.contains(change.instance)) first_pass = i;
      if (change.effect == Effect::kArrives) --instances;
      if (change.effect == Effect::kLeaves) ++instances;
    }
    if (instances == 0 && first_pass > 0) set_up_until_ = changes_[first_pass]->index;
  }

  bool IsSetUp(size_t at, const std::string& service) const {
    const Change& change = *changes_[at];
    const bool is_own = change.service == service || change.service.empty();
    return worked_.contains(at) || (is_own && change.index <= set_up_until_);
  }

  bool LeadsTo(const Outage& earlier, size_t later) const {
    if (earlier.end > later && times_[later] - times_[earlier.begin] <= kBurstGap) return true;
    // The checks of a node that returns are critical until they have run again.
    return earlier.end != kOpen && changes_[earlier.begin]->instance.ends_with('\0') &&
           changes_[later]->instance.starts_with(changes_[earlier.begin]->instance) &&
           std::chrono::abs(times_[later] - times_[earlier.end]) <= 2s;
  }

  bool IsLate(size_t at) const {
    return at != redeployment_ && at > onset_ && changes_[at]->index > changes_[onset_]->index;
  }

  std::vector<Outage> Outages(const Members::value_type& member, size_t count) const {
    std::vector<Outage> all;
    std::map<absl::string_view, size_t> open;  // by check
    std::map<absl::string_view, size_t> last;  // the last change of each instance and check
    std::set<size_t> startups;
    absl::string_view primary;  // the last instance that became one
    for (size_t i = 0; i < count && tables_.Work(8).ok(); ++i) {
      const Change& change = *changes_[i];
      if (change.effect == Effect::kNone ||
          (change.service != member.first && !member.second.nodes.contains(change.instance)))
        continue;
      const size_t previous = std::exchange(last[change.object], i);
      if (change.effect == Effect::kArrives) continue;
      if (change.of_primary && change.effect == Effect::kRecovers) primary = change.instance;
      // Its successor was noticed first.
      const bool is_succeeded = change.of_primary && !primary.empty() && primary != change.instance;
      if (is_succeeded && change.effect != Effect::kLeaves) continue;
      if (change.effect == Effect::kFails) {
        if (open.try_emplace(change.object, all.size()).second) all.push_back({i});
        // Schedulers register an instance and its checks in separate requests.
        const auto arrival = last.find(change.instance + '\0');
        if (change.kind == "health" && arrival != last.end() && previous <= arrival->second &&
            times_[i] - times_[arrival->second] <= kBurstGap)
          startups.insert(i);
      } else {
        // An instance's object is a prefix of those of its checks.
        for (auto each = open.lower_bound(change.object);
             each != open.end() && absl::StartsWith(each->first, change.object);
             each = open.erase(each)) {
          all[each->second].end = i;
          if (change.effect == Effect::kLeaves) startups.erase(all[each->second].begin);
        }
      }
    }
    // A new check is critical until it first passes.
    std::erase_if(all, [&](const Outage& each) {
      return each.end != kOpen && startups.contains(each.begin);
    });
    return all;
  }

  double Score(const Members& members, const Candidate& candidate) const {
    const Change& change = *changes_[candidate.at];
    const auto member = members.find(change.service);
    const size_t distance = member == members.end() ? 0 : member->second.distance;
    const bool has_failed = failed_.contains(change.instance);
    double score = change.weight;
    const bool of_origin =
        !origin_.empty() &&
        (change.service == origin_ || members.at(origin_).nodes.contains(change.instance));
    if (distance > 0 && !broken_.contains(change.service)) {
      score *= change.affects_callers ? 0.7 : 0.25 / static_cast<double>(distance);
    } else if (!origin_.empty() && !of_origin) {
      score *= 0.4;
    }
    // A dependency that is down explains the failure better than any change of its callers.
    if (down_distance_ > 0 && !of_origin && member != members.end() && distance <= down_distance_)
      score *= 0.01;
    if (change.effect == Effect::kFails) {
      // The checks of the origin's callers are symptoms.
      const bool of_service = change.kind == "health" && !change.instance.ends_with('\0');
      if (of_service && change.service != origin_) return 0;
    } else if (IsLate(candidate.at)) {
      // Konsul or a scheduler removes an instance because it has failed.
      score *= change.effect == Effect::kLeaves && has_failed && !failures_.contains(candidate.at)
                   ? 0
                   : 0.2;
    }
    if (!change.instance.empty() && !has_failed) score *= 0.4;
    if (change.time == Duration::zero()) score *= 0.5;
    // The later a redeployment, the likelier it is an attempted fix.
    const Duration age = candidate.at == redeployment_
                             ? 4 * (times_[candidate.at] - times_[point_])
                             : std::max(times_[onset_] - times_[candidate.at], Duration::zero());
    // What changes all the time rarely breaks anything.
    return score / (1 + ToSeconds(age) / 60) * 4 /
           static_cast<double>(2 + std::max<size_t>(candidate.repeats, 2));
  }

  static bool IsSameScript(const Change& a, const Change& b) {
    return a.service == b.service && a.time > Duration::zero() && b.time > Duration::zero() &&
           std::chrono::abs(a.time - b.time) <= kKeyGap;
  }

  // The keys of a transaction or a script are one cause, and so is the same change of several
  // instances.
  void Keep(const Candidate& candidate, const char* relation, std::map<uint64_t, size_t>& keys,
            std::vector<Change>& causes) const {
    const Change& change = *changes_[candidate.at];
    const bool is_key = change.kind == "kv";
    if (is_key) ++keys[change.index];
    for (Change& cause : causes) {
      if (cause.kind != change.kind) continue;
      if (!change.instance.empty() && cause.service == change.service &&
          cause.effect == change.effect)
        return;
      if (is_key && cause.index != change.index && IsSameScript(cause, change)) {
        if (cause.summary.size() > kSummaryBytesMax) continue;
        absl::StrAppend(&cause.summary, ", and ", change.summary);
        if (!cause.undo.empty()) absl::StrAppend(&cause.undo, " && ", change.undo);
        return;
      }
      if (!is_key || cause.index != change.index) continue;
      if (cause.undo.empty()) return;
      absl::StrAppend(&cause.undo, " && ", change.undo);
      if (keys[change.index] <= kUndoneKeysMax && !change.undo.empty()) return;
      cause.undo.clear();
      cause.hint = absl::StrCat(
          "Preview a rollback of their prefix with konsulctl kv rollback -recurse -at=",
          change.index - 1);
      return;
    }
    if (causes.size() == kCausesMax) return;
    const Duration age = std::chrono::abs(times_[point_] - times_[candidate.at]);
    if (candidate.at > point_ && age >= 1s) relation = "later, when its own check noticed";
    if (candidate.at == redeployment_) relation = "after the previous version stopped";
    causes.emplace_back(change).why = absl::StrCat(
        change.time == Duration::zero() ? "some time"
        : age < 1s                      ? "under 1s"
                                        : record::FormatDuration(age - age % 1s),
        " ", relation, broken_.contains(change.service) ? "; this dependency failed too" : "",
        candidate.repeats > 2 ? absl::StrCat("; changed ", candidate.repeats, " times in an hour")
                              : "");
  }

  const api::FrozenTables& tables_;
  const std::vector<const Change*>& changes_;
  std::vector<Duration> times_;  // by position, ascending; the last is the present
  size_t point_ = 0;
  size_t redeployment_ = kOpen;   // a position
  std::set<std::string> failed_;  // instances and nodes
  std::set<std::string> broken_;  // dependencies that failed too
  std::set<size_t> failures_;     // the positions at which all these failed
  std::string origin_;            // the likeliest of those dependencies
  size_t down_distance_ = 0;      // its distance, if it was down
  size_t onset_ = 0;           // the first failure of a dependency, or `point_` if that is earlier
  std::set<size_t> worked_;    // positions of registrations
  uint64_t set_up_until_ = 0;  // an index
};

}  // namespace

absl::Status RankCauses(const api::FrozenTables& tables, const std::vector<const Change*>& changes,
                        const Members& members, uint64_t at, Duration now, Timeline& out) {
  const auto self = members.find(out.service);
  KONSUL_CHECK(self != members.end() && self->second.distance == 0);
  Ranker ranker(tables, changes, now);
  std::vector<Outage> burst = ranker.LastBurst(*self, changes.size());
  // The loss of the last instance is the failure, unless a check was critical then or later.
  const auto is_open = [&] { return std::ranges::count(burst, kOpen, &Outage::end) > 0; };
  for (size_t i = changes.size(), instances = out.instances, back = kOpen; i-- > 0;) {
    if (changes[i]->service != out.service) continue;
    if (changes[i]->effect == Effect::kArrives && --instances == 0) back = i;
    if (changes[i]->effect != Effect::kLeaves || instances++ != 0) continue;
    if (std::ranges::none_of(burst, [i](const Outage& each) { return each.end >= i; }))
      burst = {{i, back}};
    break;
  }
  if (!burst.empty()) {
    const Change& first = *changes[burst[0].begin];
    out.failure = {first.index,
                   FormatTime(first.time),
                   first.summary,
                   first.detail,
                   out.instances == 0 || (is_open() && out.healthy < out.instances),
                   first.time};
  }
  if (at == Question::kNow) {
    out.causes = ranker.Rank(members, out.service, changes.size(), {});
  } else if (at != 0) {
    const auto count = std::ranges::upper_bound(changes, at, {}, &Change::index) - changes.begin();
    if (count > 0)
      out.causes = ranker.Rank(members, out.service, static_cast<size_t>(count - 1), {});
  } else if (!burst.empty()) {
    out.causes = ranker.Rank(members, out.service, burst[0].begin, burst);
  }
  return tables.status();
}

}  // namespace konsul::timeline

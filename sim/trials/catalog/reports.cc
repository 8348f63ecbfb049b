// The catalog's reports. The health history and its explanations are compared with a list of the
// changes made, over hours of simulated time and across the retention limit.
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "core/catalog/history.h"
#include "core/record/text.h"
#include "core/state/rows.h"
#include "sim/trials/catalog/server.h"

namespace konsul::sim::catalog_trials {
namespace {

using catalog::HealthChange;

constexpr size_t kShownMax = 50;  // changes of an instance, and deregistered instances

std::string TimeText(Duration time) {
  return time == Duration::zero() ? "" : record::FormatRfc3339({time.count()});
}

// One node with instances of the service "web/v1", each with at most one check.
class History {
 public:
  History(Server& s, bool has_parity) : s_(s), run_(s.run), has_parity_(has_parity) {}

  void Run(bool preloads, bool churns) {
    s_.Apply(Register{.node = {.name = "n0", .address = "192.0.2.1"}});
    if (preloads) Preload();
    for (int step = 0; step < 130 && run_.ok(); ++step) {
      s_.env.Sleep(s_.OneIn(15) ? 30min : 0min).IgnoreError();
      asked_ = s_.OneIn(10) ? Duration::zero() : s_.WallNow();
      Change(churns ? absl::StrCat("i", step / 2) : "i0", churns && step % 2 == 1);
      run_.Expect(s_.node().store.CountRows(Table::kHistory) == kept_.size(), "history",
                  "it has more or fewer rows than there were changes");
      CheckRecent();
      if (s_.OneIn(8) || step > 125) CheckExplanation();
    }
  }

 private:
  // A history that is almost full, of which a restore has removed all but the oldest rows.
  void Preload() {
    count_ = catalog::kHistoryMax - 3;
    const auto txn = s_.node().store.Write();
    txn->Put(Table::kMeta, state::kMetaHistoryCount, state::EncodeU64(count_)).IgnoreError();
    for (uint64_t number = 1; number <= 5; ++number) {
      const HealthChange& old = kept_[number] = {.time = 1s, .index = 1, .node = "other"};
      txn->Put(Table::kHistory, state::EncodeU64(number), record::Encode(old)).IgnoreError();
    }
    txn->Commit().IgnoreError();
  }

  void Remember(HealthChange change) {
    change.time = asked_;
    change.index = s_.applied();
    change.node = "n0";
    change.service = change.service_id.empty() ? "" : "web/v1";
    kept_.erase(++count_ - catalog::kHistoryMax);
    const HealthChange& expected = kept_[count_] = change;
    const auto row =
        state::FindRow<HealthChange>(*s_.node().store.Read(), state::EncodeU64(count_));
    run_.Expect(row.ok() && *row && record::Encode(**row) == record::Encode(expected), "history",
                "change ", count_, " (", change.status, ") is not stored as expected");
  }

  void Change(const std::string& id, bool removes) {
    const Rows rows = s_.ReadRows();
    const Service* service = rows.FindService("n0", id);
    const std::string lease = catalog::kLeasePrefix + id;
    Register command{.node = {.name = "n0"}, .skip_node = true, .asked = asked_};
    if (service == nullptr) {
      command.services = {{.node = "n0", .id = id, .name = "web/v1", .port = 80}};
      command.services[0].address = s_.Any({"", "198.51.100.1"});
      s_.Apply(command);
      return Remember({.service_id = id, .status = "registered"});
    }
    if (removes || s_.OneIn(12)) {
      s_.Apply(Deregister{.node = "n0", .service = id, .asked = asked_});
      HealthChange change{.service_id = id, .status = "deregistered"};
      if (has_parity_) {
        change.address = service->address.empty() ? "192.0.2.1" : service->address;
        change.port = 80;
        change.lease = rows.FindCheck("n0", lease) == nullptr ? "" : "notes";
      }
      return Remember(change);
    }
    if (s_.OneIn(8)) {
      command.services = {*service};
      command.services[0].tags.emplace_back("t");
      s_.Apply(command);
      return;
    }
    const std::string owner = s_.OneIn(2) ? id : "", check = owner.empty() ? "disk" : lease;
    const Check* before = rows.FindCheck("n0", check);
    if (before != nullptr && s_.OneIn(8)) {
      s_.Apply(Deregister{.node = "n0", .check = check, .asked = asked_});
      return Remember({.service_id = owner,
                       .check = check,
                       .status = "deregistered",
                       .output = before->output.substr(0, 200)});
    }
    const Check& stored = command.checks.emplace_back(Check{
        "n0", check, "", s_.Any({"passing", "warning", "critical"}), "notes",
        std::string(s_.OneIn(2) ? 0 : 199 + s_.Below(3), 'o'), s_.Any({"", "maintenance"}), owner});
    s_.Apply(command);
    if (before != nullptr && before->status == stored.status) return;
    since_[check] = asked_;
    Remember({.service_id = owner,
              .check = check,
              .status = stored.status,
              .output = stored.output.substr(0, 200)});
  }

  // Changes without a time may fall on either side, so only the two at the cut are checked.
  void CheckRecent() {
    const Duration time = s_.WallNow() - 15min * static_cast<int>(s_.Below(6));
    const size_t before = s_.meter.read;
    const auto recent = catalog::FindRecent(*s_.node().store.Read(), time).value();
    const uint64_t first = state::DecodeU64(recent.first).value_or(0);
    const auto is_old = [&](uint64_t number) {
      const auto it = kept_.find(number);
      return it == kept_.end() || (it->second.time != Duration::zero() && it->second.time < time);
    };
    run_.Expect(first >= 1 && first <= count_ + 1 && is_old(first - 1) &&
                    (first > count_ || !is_old(first)) && s_.meter.read - before <= 16 &&
                    recent.before == (kept_.contains(first - 1) ? kept_[first - 1].index : 0),
                "recent", "the recent changes are said to begin at ", first, " of ", count_);
  }

  Texts ShownHistory(const std::string& id) const {
    uint64_t expired = 0;
    std::vector<const HealthChange*> changes;
    for (const auto& [number, each] : kept_) {
      if (each.time != Duration::zero() && each.time < s_.WallNow() - 1h) expired = each.index;
      if (each.node == "n0" && (each.service_id.empty() || each.service_id == id))
        changes.push_back(&each);
    }
    Texts shown;
    for (size_t i = 0; i < changes.size(); ++i) {
      const HealthChange& each = *changes[i];
      if (each.index > expired && i + kShownMax >= changes.size())
        shown.push_back(absl::StrCat(each.index, TimeText(each.time), each.check, each.status));
    }
    return shown;
  }

  void CheckExplanation() {
    const Rows rows = s_.ReadRows();
    const std::string only = s_.OneIn(3) ? "i0" : "";
    Rights rights = s_.OneIn(4) ? s_.DrawRights() : Rights();
    const Reply reply = s_.Ask(
        "GET", absl::StrCat("/v1/health/explain/web/v1", only.empty() ? "" : "/I0", "?passing"), "",
        rights);
    Texts expected, listed;
    std::set<std::string> seen;
    for (const auto& [key, each] : rows.services) {
      if (seen.insert(each.id); only.empty() || each.id == only) expected.push_back(each.id);
    }
    const size_t present = expected.size();
    std::map<std::string, Duration> gone;
    std::string begins;
    for (auto it = kept_.rbegin(); it != kept_.rend(); ++it) {
      const std::string& id = it->second.service_id;
      if (it->second.time != Duration::zero()) begins = TimeText(it->second.time);
      if (id.empty() || !seen.insert(id).second || (!only.empty() && id != only)) continue;
      if (gone.size() < kShownMax) expected.push_back(id), gone[id] = it->second.time;
    }
    // A name with a slash is recognized only while the service exists and may be read.
    const bool known = !rows.services.empty() && rights.levels.empty();
    if (!known) expected.clear();
    for (const Json& each : Items(At(reply.json, "/Instances"))) {
      const std::string& id = listed.emplace_back(TextAt(each, "/ServiceID"));
      Texts history;
      for (const Json& change : Items(At(each, "/History"))) {
        history.push_back(absl::StrCat(NumberAt(change, "/Index"), TextAt(change, "/Time"),
                                       TextAt(change, "/CheckID"), TextAt(change, "/Status")));
      }
      run_.Expect(history == ShownHistory(id), "explanation", id, " has the history ",
                  Joined(history), " instead of ", Joined(ShownHistory(id)));
      const std::string at = gone[id] == Duration::zero() ? "" : " at " + TimeText(gone[id]);
      run_.Expect(listed.size() <= present || TextAt(each, "/Why/0") == "it was deregistered" + at,
                  "explanation", id, " is gone because ", TextAt(each, "/Why/0"));
      CheckReasons(rows, each);
    }
    run_.Expect(listed == expected && TextAt(reply.json, "/HistoryBegins") == begins &&
                    TextAt(reply.json, "/Service") == (known ? "web/v1" : "web"),
                "explanation", "expected ", Joined(expected), " since ", begins, ", got ",
                reply.body.substr(0, 300));
  }

  void CheckReasons(const Rows& rows, const Json& instance) {
    size_t reasons = 0;
    for (const Json& shown : Items(At(instance, "/Checks"))) {
      const Check* check = rows.FindCheck("n0", TextAt(shown, "/CheckID"));
      if (!run_.Expect(check != nullptr, "explanation", "an unknown check is listed")) return;
      const bool fails = check->status != "passing";
      std::string output = check->output;
      if (fails && output.empty()) output = check->type.empty() ? "no report yet" : "notes";
      const std::string since = TimeText(since_[check->id]), said = TextAt(shown, "/Output");
      const std::string why = fails ? TextAt(instance, absl::StrCat("/Why/", reasons++)) : "";
      run_.Expect(said.substr(0, said.find(',')) == output && TextAt(shown, "/Since") == since &&
                      (!fails || absl::EndsWith(why, since.empty() ? check->status : since)),
                  "explanation", "check ", check->id, " says ", said, "; ", why);
    }
  }

  Server& s_;
  TrialRun& run_;
  const bool has_parity_;
  Duration asked_{};
  uint64_t count_ = 0;
  std::map<uint64_t, HealthChange> kept_;  // by number
  std::map<std::string, Duration> since_;  // by check
};

}  // namespace

void ReportTrial(TrialRun& run) {
  const bool churns = run.random().Chance(1, 2);
  Server::Run(run, {.level = 0}, [&](Server& s) { History(s, false).Run(false, !churns); });
  Server::Run(run, {}, [&](Server& s) { History(s, true).Run(true, churns); });
}

}  // namespace konsul::sim::catalog_trials

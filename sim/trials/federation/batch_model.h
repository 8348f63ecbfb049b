// Commits batches of valid, malformed, colliding and foreign rows in a replica, some with a stale
// cursor. Exactly the valid rows of current batches must be stored, and the skipped ones listed.
#ifndef KONSUL_SIM_TRIALS_FEDERATION_BATCH_MODEL_H_
#define KONSUL_SIM_TRIALS_FEDERATION_BATCH_MODEL_H_

#include "absl/strings/str_join.h"
#include "core/acl/builtin.h"
#include "core/federation/commands.h"
#include "core/kv/entry.h"
#include "core/query/query.h"
#include "sim/trials/federation/lab.h"

namespace konsul::federation::trial {

inline std::string PortableKey(Text value) {
  return record::Encode(kv::EntryView{.value = value, .flags = value.size()});
}

class Batches {
 public:
  Batches(Lab& lab, std::string stream)
      : lab_(lab), stream_(std::move(stream)), site_(lab.Add("b")) {
    site_.leads = false;
    site_.Set(Object(Table::kAclTokens, 0), "local", true);
    site_.Set(Object(Table::kQueries, 0), "local", true);
    site_.Reconfigure([&](Settings& next) { RoleIn(next) = {2, "a", "b"}; });
    lab.names.insert("a");
  }

  void Run() {
    const Content local = site_.Read(stream_, true);
    for (int i = 0; i < 60; ++i) Apply(i > 40);
    lab_.Equal("local row", site_.Read(stream_, true), local);
    if (stream_ == "acl") CheckDeletions();
    // A reset empties the list of skipped rows.
    lab_.on_request = [](Message& message) {
      if (message.pull() && message.pull()->history != "new")
        message.Respond(Page{.cluster = "cluster", .history = "new", .reset = true});
    };
    site_.leads = true;
    lab_.Sleep(300ms);
    skipped_.clear();
    site_.Expect(kStatus, "{'Streams':[{'Skipped':[]}]}");
    site_.leads = false;
    for (int i = 0; i < 3; ++i) Apply(true);
    site_.Reconfigure([&](Settings& next) {
      RoleIn(next) = {.epoch = 3, .primary = "b", .standby = "a", .previous = "a"};
    });
    const std::vector<std::string> lost(skipped_.size(),
                                        "{'Kind':'lost','Datacenter':'a','Winner':'b'}");
    site_.Expect(kConflicts, StrCat("[", absl::StrJoin(lost, ","), "]"));
    lab_.Within("cursors of a primary", site_.tables[Table::kCursors].size(), 0, 0);
  }

 private:
  Role& RoleIn(Settings& settings) const { return stream_ == "dr" ? settings.dr : settings.acl; }

  // A CA root can be deleted, but a built-in policy cannot.
  void CheckDeletions() {
    const acl::Policy policy = acl::BuiltinPolicies().front();
    const std::vector<Change> rows = {
        {Object(Table::kRoots, 99), record::Encode(Root{"id"})},
        {static_cast<char>(Table::kAclPolicies) + policy.id, record::Encode(policy)}};
    site_.Apply(Replicate{site_.cursor(), rows});
    site_.Apply(Replicate{site_.cursor(), {{rows[0].row}, {rows[1].row}}});
    lab_.Within("CA roots", site_.tables[Table::kRoots].size(), 0, 0);
    lab_.Within("built-in policies", site_.tables[Table::kAclPolicies].size(), 1, 1);
  }

  // Adds a change and predicts its effect. Flaws 0 to 4 make it malformed, 5 makes it foreign, and
  // 8 and 9 are deletions. Object 0 is local here.
  void Draw(Replicate& batch, Content& content, std::vector<std::string>& skipped, bool hostile) {
    const uint64_t id = lab_.Below(hostile ? 30 : 4), flaw = lab_.Below(hostile ? 6 : 10);
    const std::string value = flaw == 9 || flaw == 8 ? "" : StrCat("v", lab_.Below(3));
    const std::string key = Uuid(flaw == 1 ? id + 100 : id);
    Change change{Object(Table::kAclTokens, id),
                  record::Encode(acl::Token{{{value}}, key, flaw == 2 ? "" : key, {}, flaw == 3})};
    if (stream_ == "dr") {
      change = {Object(Table::kQueries, id),
                record::Encode(query::PreparedQuery{.id = key,
                                                    .name = flaw == 2 ? "" : "q" + key,
                                                    .session = flaw == 3 ? Uuid(0) : "",
                                                    .service = {.service = value}})};
      if (flaw % 4 == 0 && id > 0 && lab_.OneIn(2)) change = {Key(key), PortableKey(value)};
    }
    if (flaw == 0) change.value = "\xff";
    if (value.empty()) change.value = "";
    if (flaw == 4 && stream_ == "acl") change = {Object(Table::kRoots, id), "\xff"};
    if (flaw == 5) {
      change.row = lab_.Any({"", Key(""), Key(std::string(512, 'k')), Object(Table::kSessions, 0),
                             Object(stream_ == "dr" ? Table::kAclTokens : Table::kKv, id)});
    }
    batch.changes.push_back(change);
    if (flaw == 5) return;
    std::erase(skipped, change.row);
    if (flaw < 4 || change.value == "\xff" || (id == 0 && !value.empty())) {
      if (skipped.size() < 16) skipped.push_back(change.row);
    } else if (value.empty()) {
      content.erase(change.row);
    } else {
      content[change.row] = value;
    }
  }

  void Apply(bool hostile) {
    Replicate batch{site_.cursor(), {}, lab_.OneIn(2)};
    batch.cursor.stream = stream_, batch.cursor.source = "a";
    batch.cursor.cluster = "cluster", batch.cursor.history = lab_.Any({"old", ""});
    Content content = site_.Read(stream_);
    const Content before = content;
    std::vector<std::string> skipped = skipped_;
    bool changed = false;
    for (uint64_t i = lab_.Between(1, 4); i > 0; --i)
      Draw(batch, content, skipped, hostile), changed = changed || content != before;
    const uint64_t stale = lab_.Below(hostile ? 100 : 12);
    if (stale == 0) --batch.cursor.version;
    if (stale == 1) batch.cursor.source = "c";
    if (stale == 2) batch.cursor.stream = "kv:m/";
    if (stale == 3) batch.cursor.restored = "earlier";
    if (stale == 4) batch.cursor.source = "c", batch.cursor.history = "old", batch.changes = {};
    lab_.Equal("a batch", site_.Apply(batch), stale < 5 ? "no" : "ok");
    lab_.Equal("after a batch, row", site_.Read(stream_), stale < 5 ? before : content);
    if (stale < 5) return;
    skipped_ = skipped;
    const Cursor cursor = site_.cursor();
    lab_.Equal("skipped rows", absl::StrJoin(cursor.skipped_rows, " "),
               absl::StrJoin(skipped, " "));
    lab_.Within("reasons for skipped rows", cursor.skipped.size(), skipped.size(), skipped.size());
    for (size_t i = 0; i < std::min(skipped.size(), cursor.skipped.size()); ++i)
      lab_.Contains("reason for a skipped row", cursor.skipped[i], skipped[i].substr(1));
    if (!skipped.empty()) site_.Call("GET", kStatus, "", 200, skipped.back().substr(1));
    lab_.Equal("the metric", StrCat(site_.Metric("replication_skipped_rows")),
               StrCat(skipped.size()));
    const uint64_t repairs = batch.cursor.repairs + (batch.repairs && changed);
    lab_.Within("repairs", cursor.repairs, repairs, repairs);
  }

  Lab& lab_;
  const std::string stream_;
  Site& site_;
  std::vector<std::string> skipped_;  // rows, the latest failure last
};

}  // namespace konsul::federation::trial

#endif  // KONSUL_SIM_TRIALS_FEDERATION_BATCH_MODEL_H_

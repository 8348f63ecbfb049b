// Each end of a stream against a scripted other end, and the commands that store a stream, checked
// against docs/internals/federation.md#streams and docs/reference/limits.md#federation.
#include "core/txn/txn.h"
#include "sim/trials/federation/batch_model.h"

namespace konsul::federation::trial {
namespace {

// A real source, and a model of its journal. Rows have one size, so that pages end exactly at
// their limits.
class Source {
 public:
  Source(Lab& lab, std::string stream)
      : lab_(lab),
        limits_{lab.Between(2, 4), kRowBytes * lab.Between(2, 4), lab.Between(2, 6)},
        site_(lab.Add("a", {.limits = limits_})),
        base_{.stream = std::move(stream), .from = "b", .bytes_max = 1 << 20} {
    site_.Reconfigure([&](Settings& next) {
      if (base_.stream == "dr") next.dr = {1, "a", "b", "c"};
      if (base_.stream == "dr") return;
      next.acl = {2, "b"};
      next.rules = {{"m/", "mirrored", "a", {"a", "b"}},
                    {"n/", "mirrored", "b", {"a", "b"}},
                    {"o/", "shared", "", {"a", "c"}}};
      for (int i = 0; i < 20; ++i) site_.Set(Key(StrCat("n/", i)), "beyond the prefix");
    });
    index_ = site_.index();
    base_.history = Ask(base_).history;
  }

  void Run() {
    for (int round = 0; round < 25; ++round) {
      Write();
      if (lab_.OneIn(3)) Trim();
      for (int i = 0; i < 6; ++i) CheckChanges();
      CheckRange();
    }
    CheckWaits();
    CheckRefusals();
  }

 private:
  struct Entry {
    std::string row, value;
    uint64_t index;
  };
  static inline const uint64_t kRowBytes = Key("m/10").size() + PortableKey("v100").size();

  Page Ask(const Pull& pull, int status = 200, Text part = "") {
    const http::Response response =
        site_.Serve(Parsed(http::Request::Make("POST", kPullPath, record::Encode(pull))));
    lab_.Equal("status of a pull of " + pull.stream, StrCat(response.status), StrCat(status));
    lab_.Contains("refusal of a pull", response.body, part);
    return record::Decode<Page>(response.body).value_or(Page());
  }

  void Write() {
    txn::Txn txn;
    const Content before = site_.Read(base_.stream);
    const uint64_t count = lab_.OneIn(2) ? 1 : lab_.Between(1, 10);
    for (const size_t n : lab_.Shuffled(16)) {
      const std::string key = StrCat("m/", 10 + n);
      const bool deletes = before.contains(Key(key)) && lab_.OneIn(2);
      const std::string value = StrCat("v", 100 + ++head_);
      txn.ops.emplace_back(kv::Op{deletes ? kv::Verb::kDelete : kv::Verb::kSet, key, value, 4});
      std::erase_if(journal_, [&](const auto& each) { return each.second.row == Key(key); });
      journal_[head_] = {Key(key), deletes ? "" : PortableKey(value), index_ = site_.index() + 1};
      if (txn.ops.size() == count) break;
    }
    lab_.Equal("a transaction", site_.Apply(txn), "ok");
  }

  void Trim() {
    const uint64_t index = site_.index(), floor = floor_;
    lab_.Equal("trimming in another history", site_.Apply(Prune{base_.stream, "0/", head_}), "no");
    lab_.Sleep(600ms);
    uint64_t kept = 0;
    for (uint64_t at = head_; at > floor; --at) {
      if (!journal_.contains(at) || !journal_[at].value.empty()) continue;
      if (++kept > limits_.deletions_kept) floor_ = std::max(floor_, at), journal_.erase(at);
    }
    kept = std::min(kept, limits_.deletions_kept);
    lab_.Within("deletions kept", site_.deletions(base_.stream), kept, kept);
    lab_.Within("commands that trim", site_.index() - index - 1, 0, floor_ != floor);
    lab_.Within("journal rows", site_.tables[Table::kJournal].size(), 1,
                1 + 2 * journal_.size() + kept);
  }

  void CheckChanges() {
    Pull pull = base_;
    pull.sequence = lab_.Between(std::max<uint64_t>(floor_, 1) - 1, head_ + 1);
    pull.bytes_max = kRowBytes * lab_.Below(6);
    pull.scans = lab_.OneIn(2);
    if (lab_.OneIn(10)) pull.history = "other";
    const Page page = Ask(pull);
    const bool is_void =
        pull.history != base_.history || pull.sequence < floor_ || pull.sequence > head_;
    lab_.Require(page.reset == is_void, "a reset exactly for a void cursor");
    lab_.Require(page.scanned == (pull.scans && page.at_head), "ranges only at the head");
    auto next = is_void ? journal_.end() : journal_.upper_bound(pull.sequence);
    // A page ends at its first limit, which is twice as far within a transaction.
    uint64_t rows = 0, bytes = 0, index = 0;
    for (; next != journal_.end(); ++next) {
      const auto& [row, value, at] = next->second;
      if (at == index ? rows >= 2 * limits_.page_rows || bytes >= 2 * limits_.page_bytes
                      : rows >= limits_.page_rows ||
                            (rows > 0 && bytes >= std::min(pull.bytes_max, limits_.page_bytes)))
        break;
      lab_.Require(rows < page.changes.size() && page.changes[rows] == Change{row, value},
                   StrCat("change ", next->first, " in the page after ", pull.sequence));
      ++rows, bytes += row.size() + value.size(), index = at;
    }
    lab_.Within("changes in a page", page.changes.size(), rows, rows);
    const bool ends = next == journal_.end();
    lab_.Require(page.at_head == (ends && !is_void), "at_head exactly in the last page");
    const uint64_t sequence = ends ? head_ : std::prev(next)->first;
    lab_.Within("sequence number of a page", page.sequence, sequence, sequence);
    index = ends ? index_ : std::min(index, next->second.index - 1);
    lab_.Within("last complete index of a page", page.index, index, index);
  }

  void CheckRange() {
    Pull pull = base_;
    pull.sequence = head_, pull.scans = true, pull.fetches = lab_.OneIn(2);
    pull.bytes_max = kRowBytes * lab_.Between(1, 5);
    if (!lab_.OneIn(4)) pull.after = Key(StrCat("m/", lab_.Between(9, 26)));
    const Content all = site_.Read(base_.stream);
    site_.tables.reads = {};
    const Page page = Ask(pull);
    const uint64_t bytes = std::min(pull.bytes_max, limits_.page_bytes);
    const uint64_t most = std::min(limits_.page_rows, pull.fetches ? bytes / kRowBytes : 99);
    std::vector<Change> rows;
    for (auto at = all.upper_bound(pull.after); at != all.end() && rows.size() < most; ++at)
      rows.push_back({at->first, PortableKey(at->second)});
    lab_.Equal("end of a range", page.until, rows.size() == most ? rows.back().row : "");
    lab_.Require(page.rows == (pull.fetches ? rows : std::vector<Change>()),
                 "the rows of a range exactly if they are fetched");
    lab_.Within("keys read for a range", site_.tables.reads[1], 0, most + 2);
  }

  void CheckWaits() {
    for (const size_t kind : lab_.Shuffled(6)) {
      Trim();
      Pull pull = base_;
      pull.waits = kind != 0;
      pull.sequence = head_ - (kind == 1);
      if (kind == 2) pull.history = "other";
      const Instant begun = lab_.now();
      fiber::Group group(lab_.env.scheduler);
      group.Spawn("change", [&] {
        if (!lab_.env.Sleep(1s).ok()) return;
        if (kind == 3) Write();
        if (kind == 4) site_.Reconfigure([](Settings& next) { ++next.verifications; });
      });
      const Page page = Ask(pull);
      const uint64_t wait = kind < 3 ? 0 : kind < 5 ? 1000 : 10'000;
      lab_.Within("milliseconds that a pull waits", lab_.MillisSince(begun), wait, wait);
      lab_.Require(kind != 3 || !page.changes.empty(), "the change that ended the wait");
    }
  }

  void CheckRefusals() {
    const bool dr = base_.stream == "dr";
    const auto refused = [&](Text why, auto change) {
      Pull pull = base_;
      pull.sequence = head_, pull.waits = true;
      change(pull);
      const Instant begun = lab_.now();
      Ask(pull, 409, why);
      lab_.Within("milliseconds until a refusal", lab_.MillisSince(begun), 0, 1000);
    };
    refused("is not set up", [&](Pull& pull) { pull.stream = lab_.Any({"m/", "kv:m", ""}); });
    refused(dr ? "another standby" : "different rule", [](Pull& pull) { pull.from = "c"; });
    if (dr) refused("has ACLs disabled", [](Pull& pull) { pull.acls = true; });
    if (!dr) refused("different rule", [](Pull& pull) { pull.shared = true; });
    if (!dr) refused("different rule", [](Pull& pull) { pull.stream = "kv:n/"; });
    if (!dr) refused("is not the primary", [](Pull& pull) { pull.stream = "acl"; });
    lab_.Equal("trimming a replica", site_.Apply(Prune{"kv:n/", "0/", 1}), "no");
    const Contact heads = site_.Greet({.from = "b"});
    lab_.Require(heads.positions.size() == 1 && heads.positions[0].sequence == head_,
                 "a contact to report the head of the one stream that is served to the requester");
    site_.quorum = false;
    Ask(base_, 500, "No cluster leader");
    site_.Greet({.from = "b"}, 500);
    site_.quorum = true;
    Trim();
    fiber::Group group(lab_.env.scheduler);
    group.Spawn("removal", [&] {
      lab_.Sleep(500ms);
      site_.Reconfigure([](Settings& next) { next.dr = {}, next.rules = {}; });
    });
    refused("is not set up", [](Pull&) {});
  }

  Lab& lab_;
  const Options limits_;
  Site& site_;
  Pull base_;
  std::map<uint64_t, Entry> journal_;  // by sequence number
  uint64_t head_ = 0, floor_ = 0, index_ = 0;
};

// Pages shrink and grow with the link. A failed pull is retried after a pause, and logged once if
// it follows another failure.
void Pace(Lab& lab) {
  constexpr uint64_t kLeast = 16 << 10, kMost = 128 << 10;
  Site& site = lab.Add("b", {.limits = {.page_bytes = kMost}});
  lab.names.insert("a");
  site.Reconfigure([](Settings& next) { next.rules = {{"m/", "mirrored", "a", {"a", "b"}}}; });
  uint64_t pulls = 0, bytes = 64 << 10, lines = 0;
  std::string logged;
  bool failed = false, refused = false, races = false;
  site.after_commit = [&](Text) {
    if (std::exchange(races, false)) site.Apply(Replicate{site.cursor()});
  };
  Instant due = Instant::Past();
  lab.on_request = [&](Message& message) {
    const std::optional<Pull> pull = message.pull();
    if (!pull) return;
    lab.Within("bytes that a pull asks for", pull->bytes_max, bytes, bytes);
    lab.Within("log lines", site.log.size(), lines, lines);
    if (pulls > 0) lab.Within("milliseconds of delay", lab.MillisSince(due), 0, 20);
    enum {
      kFast,
      kFastToo,
      kBarely,
      kSlow,
      kSmall,
      kTimeout,
      kError,
      kRefusal,
      kRace,
      kLateRace,
      kKinds
    };
    const uint64_t kind = pulls++ < 2 ? uint64_t{kSmall} : lab.Below(kKinds);
    Page page{"cluster", "history", pulls, pulls, false, true};
    page.scanned = pull->scans, page.digest = RollingHash().value().ToHex();
    while (kind < kSmall && record::Encode(page).size() != bytes)
      page.role.pair.resize(page.role.pair.size() + bytes - record::Encode(page).size());
    message.Respond(page);
    if (kind >= kBarely && kind <= kSmall) message.delay = 2s - 2 * Lab::kLatency;
    if (kind == kSlow || kind == kSmall) message.delay += 1ms;
    if (kind == kTimeout) message.response = absl::DeadlineExceededError("timeout");
    if (kind == kError) message.response = http::Response::Text(500, "error");
    if (kind == kRefusal) message.response = http::Response::Text(409, "refusal");
    if (kind == kRace) site.Apply(Replicate{site.cursor()});
    races = kind == kLateRace;
    lab.Require(pull->waits == (pulls > 2 && !refused),
                "a long poll unless there is work or a refusal");
    refused = kind == kRefusal || (refused && kind >= kTimeout && !races);
    if (kind <= kBarely) bytes = std::min(2 * bytes, kMost);
    if (kind == kSlow || kind == kTimeout) bytes = std::max(bytes / 2, kLeast);
    const bool fails = kind >= kTimeout;
    const std::string state = fails ? StrCat(kind) : "";
    if (kind < kRace && (!fails || failed) && std::exchange(logged, state) != state) ++lines;
    failed = fails;
    due = lab.now() + message.delay + (fails ? 500ms : 0ms);
  };
  lab.Await(2min, "50 pulls", [&] { return pulls >= 50; });
}

}  // namespace

void TryStreams(sim::TrialRun& run) {
  Lab::Run(run, "stream",
           {[](Lab& lab) { Source(lab, "kv:m/").Run(); }, [](Lab& lab) { Source(lab, "dr").Run(); },
            Pace, [](Lab& lab) { Batches(lab, "acl").Run(); },
            [](Lab& lab) { Batches(lab, "dr").Run(); }});
}

}  // namespace konsul::federation::trial

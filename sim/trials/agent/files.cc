// Stores and removes registrations, the node's index and TTL states on a disk with I/O errors,
// power losses and corruption. Each start has to find what was acknowledged, or a later attempt
// that failed, in the order of storing. Damage costs one file. Some seeds fill a limit exactly.
#include <set>

#include "absl/strings/match.h"
#include "core/agent/registration_files.h"
#include "core/base/crc32c.h"
#include "core/base/fixed.h"
#include "core/record/codec.h"
#include "sim/trials/agent/support.h"

namespace konsul::sim::agent_trials {
namespace {

using agent::RegistrationFiles;

constexpr int kEpisodes = 40, kStarts = 8, kSteps = 8;
constexpr char kPresence[] = "agent/presence", kTtl[] = "agent/ttl";

class Episode : Generator {
 public:
  using Generator::Generator;

  void Run() {
    for (int i = 0; i < kStarts && run_.ok(); ++i) {
      if (OneIn(3)) {
        world_.After(Duration(Below(10'000'000)), [this, start = host_.starts() + 1] {
          if (host_.starts() == start) host_.PowerLoss();
        });
      }
      RunProcess(run_, world_, host_, [this](const env::Env& env) { Live(env); });
      host_.PowerLoss();
      host_.disk().DisarmAll();
      if (OneIn(3)) Damage();
    }
  }

  // Both limits hold across a restart, and a removal makes room.
  void Fill(bool bytes) {
    RunProcess(run_, world_, host_,
               [](const env::Env& env) { env.disk.CreateDir("agent").IgnoreError(); });
    // In the format of docs/internals/formats/agent-state.md.
    for (size_t i = 1; !bytes && i < RegistrationFiles::kMost; ++i) {
      const std::string body =
          record::Encode(agent::Registration{.service = {.id = absl::StrCat(i)}});
      std::string head = "KNSLREG1";
      PutFixed32(head, Crc32c(body));
      host_.disk().Restore(absl::StrCat("agent/", i), head + body);
    }
    uint64_t room = 0;  // for the token of "last"
    for (int start = 0; start < 2; ++start) {
      RunProcess(run_, world_, host_, [&](const env::Env& env) {
        RegistrationFiles files(env.disk, env.logger);
        run_.Expect(files.Load().ok(), "files-limit", "a full directory cannot be loaded");
        const auto store = [&](const std::string& id, uint64_t size, bool fits) {
          const absl::Status status =
              files.Store({.service = {.id = id}, .token = std::string(size, 't')});
          run_.Expect(fits ? status.ok() : absl::IsFailedPrecondition(status), "files-limit", id,
                      " with ", size, " bytes: ", status.ToString());
        };
        if (start == 0) {
          if (bytes) store("large", RegistrationFiles::kBytesMax - 1000, true);
          store("last", 8, true);
          room = bytes ? (RegistrationFiles::kBytesMax - host_.disk().used()) / 8 * 8 + 8 : 8;
        }
        store("last", room, true);
        store("last", room + 8, !bytes);
        store("more", 0, false);
        run_.Expect(files.Remove("last").ok(), "files-limit", "a removal fails");
        store("last", room, true);
      });
    }
  }

 private:
  // Each attempt stores a higher number; 0 stands for nothing.
  struct Slot {
    std::set<uint64_t> possible = {0};
    uint64_t acknowledged = 0;
  };

  void Found(const std::string& name, uint64_t value) {
    run_.Expect(slots_[name].possible.contains(value), "files-durability", name, " is ", value,
                " after ", slots_[name].acknowledged, " was acknowledged");
    slots_[name] = {{value}, value};
  }

  void Live(const env::Env& env) {
    const size_t lines = host_.log().lines().size();
    if (OneIn(2)) CancelLoad(env);
    RegistrationFiles files(env.disk, env.logger);
    const size_t cancelled = host_.log().lines().size() - lines;
    const auto loaded = files.Load();
    if (env.scheduler.cancelled()) return;
    if (!run_.Expect(loaded.ok(), "files-load", loaded.status().ToString())) return;
    const size_t reported = host_.log().lines().size() - lines - cancelled;
    run_.Expect(reported == damaged_.size() && cancelled <= reported, "files-damage", reported,
                " and ", cancelled, " reports of ", damaged_.size(), " damaged files");
    for (const auto& [path, content] : damaged_)
      run_.Expect(host_.disk().Content(path) == content, "files-damage", path, " was changed");
    std::map<std::string, uint64_t> found = {{kPresence, files.presence()}};
    uint64_t last = 0;
    for (const agent::Registration& each : *loaded) {
      const uint64_t value = each.service.port;
      run_.Expect(found.emplace(absl::AsciiStrToLower(each.service.id), value).second,
                  "files-durability", each.service.id, " is there twice");
      if (failed_.contains(value)) continue;
      run_.Expect(std::exchange(last, value) < value, "files-order", value, " follows a later one");
    }
    for (const char* name : {"service-a", "service-b", "service-c", kPresence})
      Found(name, found[name]);
    TakeTtls(env, files);
    for (int i = 0; i < kSteps && !env.scheduler.cancelled(); ++i) Step(env, files);
  }

  void CancelLoad(const env::Env& env) {
    fiber::Group group(env.scheduler);
    group.Spawn("load", [&] {
      const absl::Status status = RegistrationFiles(env.disk, env.logger).Load().status();
      run_.Expect(status.ok() != env.scheduler.cancelled(), "files-load",
                  "a cancelled load returns ", status.ToString());
    });
    env.Sleep(Duration(Below(500'000))).IgnoreError();
  }

  void MayArmError(const env::Env& env) {
    if (OneIn(4)) world_.After(0s, [this] { host_.disk().Arm({.ppm = 300'000, .times = 1}); });
    env.Sleep(1ns).IgnoreError();
  }
  // Returns whether the operation succeeded. It has to report each I/O error.
  bool Attempt(const env::Env& env, const std::function<absl::Status()>& operation) {
    MayArmError(env);
    const uint64_t failures = host_.disk().counters().failures;
    const absl::Status status = operation();
    if (env.scheduler.cancelled()) return false;
    const bool hit = host_.disk().counters().failures > failures;
    run_.Expect(status.ok() != hit, "files-errors", hit ? "an I/O error" : "no I/O error", ", but ",
                status.ToString());
    return status.ok();
  }

  // They must not return after a later crash.
  void TakeTtls(const env::Env& env, RegistrationFiles& files) {
    Slot& slot = slots_[kTtl];
    MayArmError(env);
    const uint64_t syncs = host_.disk().counters().syncs;
    const bool exists = !host_.disk().Content(kTtl).empty();
    const uint64_t failures = host_.disk().counters().failures;
    const absl::StatusOr<agent::TtlStates> states = files.TakeTtls();
    if (!states.ok()) {
      slot.possible.insert(0);
      return;
    }
    run_.Expect(host_.disk().Content(kTtl).empty(), "files-durability", "the TTL states stay");
    if (host_.disk().counters().failures == failures) {
      run_.Expect(exists || host_.disk().counters().syncs == syncs, "files-cost",
                  "a needless sync");
      Found(kTtl, static_cast<uint64_t>(states->saved.count()));
    }
    slot = {};
  }

  void Step(const env::Env& env, RegistrationFiles& files) {
    const std::string name =
        Any({"service-a", "Service-A", "service-b", "service-c", kPresence, kTtl});
    Slot& slot = slots_[absl::AsciiStrToLower(name)];
    const uint64_t value = !name.starts_with("agent") && OneIn(3) ? 0 : ++attempts_;
    run_.Note(name, " becomes ", value);
    slot.possible.insert(value);
    failed_.insert(value);
    const uint64_t syncs = host_.disk().counters().syncs;
    const bool done = Attempt(env, [&] {
      if (name == kPresence) return files.StorePresence(value);
      if (name == kTtl) return files.StoreTtls({.saved = Duration(value)});
      return value == 0 ? files.Remove(name)
                        : files.Store({.service = {.id = name, .port = value}});
    });
    if (!done) return;
    failed_.erase(value);
    const uint64_t most = value == 0 ? (slot.acknowledged == 0 ? 0 : 1) : written_ ? 2 : 3;
    run_.Expect(host_.disk().counters().syncs - syncs <= most, "files-cost", "over ", most,
                " syncs");
    written_ |= value != 0;
    if (name == kPresence) run_.Expect(files.presence() == value, "files-presence", "it is stale");
    // A removal does not know the file of a first attempt that failed.
    if (value != 0 || slot.acknowledged != 0) slot = {{value}, value};
  }

  void Damage() {
    SimDisk& disk = host_.disk();
    const std::vector<std::string> paths = disk.Paths();
    if (paths.empty()) return;
    const std::string path = Pick(paths);
    std::string content = disk.Content(path);
    if (path == "agent/new" || spoiled_.contains(content) || content.size() <= 12) return;

    run_.Note("damage to ", path);
    for (auto& [name, slot] : slots_) {
      if (name == path || absl::StrContains(absl::AsciiStrToLower(content), name)) slot = {};
    }
    if (const uint64_t how = Below(4); how == 0) {
      content.resize(8 + Below(5));
    } else if (how == 1 && path == kPresence) {
      content = disk.Content(kTtl);
    } else {
      content[Below(OneIn(2) ? 12 : content.size())] ^= 1;
    }
    disk.Restore(path, content);
    spoiled_.insert(content);
    if (path != kPresence && path != kTtl) damaged_[path] = content;
  }

  std::map<std::string, Slot> slots_;           // by service, or by path
  std::map<std::string, std::string> damaged_;  // contents by path
  std::set<std::string> spoiled_;               // contents, which further damage could repair
  std::set<uint64_t> failed_;
  uint64_t attempts_ = 0;
  bool written_ = false;
  World world_{run_.random().Next()};
  Host& host_ = world_.AddHost("192.0.2.1");
};

}  // namespace

void Files(TrialRun& run) {
  for (int i = 0; i < kEpisodes && run.ok(); ++i) Episode(run).Run();
  if (run.seed() % 2 == 0) Episode(run).Fill(run.seed() % 4 == 0);
}

}  // namespace konsul::sim::agent_trials

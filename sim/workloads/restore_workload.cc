// A client that writes a set of keys, saves the whole state, and restores an earlier one, on one
// server after the other, while faults happen and until all clients stop. What it is told is judged
// as it comes (sim/checkers/restore_safety.h).
//
// Now and then it sends a damaged archive, which must be refused, or asks only what a restore would
// change. In half of the runs, restores are rare enough for other oracles to judge between them.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "net/http/client.h"
#include "sim/checkers/restore_safety.h"
#include "sim/workloads/kv_reply.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

// Outlives the client's process.
struct RestoreState {
  Context& context;
  checkers::RestoreSafety& oracle;
  std::string prefix;       // of its keys
  uint64_t generation = 0;  // the last one that was written
  uint64_t saved = 0;
  uint64_t restored = 0;  // acknowledged
  uint64_t unknown = 0;   // not acknowledged
  uint64_t refused = 0;   // damaged ones
};

using Generations = checkers::RestoreSafety::Generations;

constexpr uint64_t kStay = 5;
constexpr Duration kTimeout = 5s;  // of one request
constexpr Duration kPauseAfterError = 20ms;
constexpr uint64_t kPauseMaxMs = 100;
constexpr uint64_t kRare = 20;
constexpr size_t kKeys = 6;
constexpr size_t kArchivesKept = 3;
constexpr size_t kUploadPiece = 300;
// So that the smallest restore has several pieces.
constexpr size_t kPieceBytes = 200;

class Restorer {
 public:
  Restorer(const env::Env& env, RestoreState& shared)
      : env_(env), shared_(shared), random_(env.random.Fork("restorer")) {}

  void Run() {
    while (!shared_.context.stop && !env_.scheduler.cancelled()) {
      Step();
      const Duration pause = std::chrono::milliseconds(random_.Between(1, kPauseMaxMs));
      if (!env_.Sleep(pause).ok()) return;
    }
  }

 private:
  struct Archive {
    std::string bytes;
    Generations holds;
    Duration from, to;  // when it was saved
  };
  // Nothing: no answer to rely on.
  struct Answer {
    int status = 0;
    std::string body;
    uint64_t index = 0;

    bool refused() const { return IsRefusal(status, body); }
    bool invalid() const { return status >= 400 && status < 500 && !refused(); }
  };

  void Step() {
    const std::vector<env::Endpoint>& servers = shared_.context.servers;
    if (server_ == nullptr || random_.Chance(1, kStay)) {
      server_ = std::make_unique<http::Client>(env_, servers[random_.Below(servers.size())]);
    }
    bool good = false;
    switch (random_.Below(6)) {
      case 0:
        good = Write();
        break;
      case 1:
        good = Save();
        break;
      case 2:
      case 3:
        good = archives_.empty() || (rare_ && !random_.Chance(1, kRare)) ? Write() : Restore();
        break;
      default:
        good = Read();
    }
    if (good) return;
    server_.reset();
    (void)env_.Sleep(kPauseAfterError);
  }

  std::optional<Answer> Ask(const char* method, const std::string& target,
                            const std::string& body) {
    const Instant deadline = env_.After(kTimeout);
    http::Client::Upload upload;
    upload.size = body.size();
    size_t sent = 0;
    upload.next = [&](std::string& piece) {
      piece += body.substr(sent, kUploadPiece);
      sent += kUploadPiece;
      return absl::OkStatus();
    };
    const auto head = server_->Begin(http::Request::Make(method, target), deadline, &upload);
    if (!head.ok()) return std::nullopt;
    Answer answer{.status = head->status};
    while (true) {
      const auto more = server_->ReadBody(answer.body, deadline);
      if (!more.ok()) return std::nullopt;
      if (!*more) break;
    }
    const auto index = head->headers.Get("X-Consul-Index");
    if (index && !absl::SimpleAtoi(*index, &answer.index)) return std::nullopt;
    return answer;
  }

  void Unexpected(const Answer& answer, absl::string_view what) {
    shared_.context.findings.Report(
        "unexpected-reply", absl::StrCat(what, " was answered with status ", answer.status, ": ",
                                         answer.body.substr(0, 200)));
  }

  // What changes something: its outcome for the oracle.
  bool Note(const std::optional<Answer>& answer, Generations made) {
    const bool never = !server_->maybe_sent() || (answer && answer->refused());
    if (answer && answer->status == 200) {
      shared_.oracle.OnDone(std::move(made));
      return true;
    }
    if (!never) shared_.oracle.OnUnknown(std::move(made));
    return false;
  }

  bool Write() {
    const uint64_t generation = ++shared_.generation;
    const std::string value = absl::Base64Escape(absl::StrCat(generation));
    std::string ops = "[";
    for (size_t i = 0; i < kKeys; ++i) {
      absl::StrAppend(&ops, i > 0 ? "," : "", R"({"KV":{"Verb":"set","Key":")", shared_.prefix, i,
                      R"(","Value":")", value, R"("}})");
    }
    const auto answer = Ask("PUT", "/v1/txn", absl::StrCat(ops, "]"));
    if (answer && answer->invalid()) {
      Unexpected(*answer, "a transaction");
    }
    return Note(answer, {generation});
  }

  bool Save() {
    if (!shared_.context.begun) return true;
    const Duration from = shared_.context.Now();
    // A step whose outcome is unknown may happen meanwhile.
    const auto answer = Ask("GET", "/v1/snapshot", "");
    if (!answer || answer->status != 200) return false;
    ++shared_.saved;
    if (archives_.size() == kArchivesKept) archives_.erase(archives_.begin());
    archives_.push_back({answer->body, shared_.oracle.Saved(), from, shared_.context.Now()});
    return true;
  }

  bool Restore() {
    const Archive& archive = archives_[random_.Below(archives_.size())];
    if (random_.Chance(1, 6)) return SendDamaged(archive.bytes);
    if (random_.Chance(1, 6)) {
      const auto answer = Ask("PUT", "/v1/snapshot?dry-run", archive.bytes);
      return answer && answer->status == 200;
    }
    shared_.context.before_restore(archive.from, archive.to);
    const auto answer = Ask("PUT", "/v1/snapshot", archive.bytes);
    if (answer && answer->invalid()) {
      Unexpected(*answer, "an intact archive");
    }
    const bool done = Note(answer, archive.holds);
    ++(done ? shared_.restored : shared_.unknown);
    return done;
  }

  bool SendDamaged(std::string bytes) {
    const size_t at = random_.Below(bytes.size());
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << random_.Below(8)));
    const auto answer = Ask("PUT", "/v1/snapshot?dry-run", bytes);
    if (!answer) return false;
    // Some bits of the gzip header have no meaning, so damage there may go unnoticed.
    constexpr size_t kGzipHead = 10;
    if (answer->status == 200 && at >= kGzipHead) Unexpected(*answer, "a damaged archive");
    ++shared_.refused;
    return true;
  }

  bool Read() {
    const auto answer = Ask("GET",
                            absl::StrCat("/v1/kv/", shared_.prefix,
                                         random_.Chance(1, 2) ? "?recurse&consistent" : "?recurse"),
                            "");
    if (!answer || (answer->status != 200 && answer->status != 404)) return false;
    std::vector<checkers::RestoreSafety::Item> items;
    if (answer->status == 200) {
      const auto parsed = ParseKvReply(answer->body);
      if (!parsed.ok()) {
        Unexpected(*answer, "a read");
        return false;
      }
      for (const KvItem& item : *parsed) {
        items.push_back({item.key, item.value, item.modify_index});
      }
    }
    shared_.oracle.OnRead(kKeys, server_->server().host, items, answer->index);
    return true;
  }

  const env::Env env_;
  RestoreState& shared_;
  env::Random random_;
  std::unique_ptr<http::Client> server_;
  std::vector<Archive> archives_;
  const bool rare_ = random_.Fork("rare").Chance(1, 2);
};

class RestoreWorkload final : public Workload {
 public:
  explicit RestoreWorkload(Context& context)
      : context_(context), host_(context.AddHost("restorer")) {
    for (const chaos::Workload& item : context.experiment.workloads) {
      if (item.Get("restores") > 0) restores_.prefix = absl::StrCat(item.name, "-saved/");
    }
  }

  void Configure(node::Options& options) override { options.restore_piece_bytes = kPieceBytes; }
  void Begin() override {
    context_.Checks("restore-safety");
    host_.Start([this](env::Env env) { Restorer(env, restores_).Run(); });
  }
  void Settle() override { host_.Kill(); }

  void Summarize(Summary& out) const override {
    out.probes["restore-saved"] = restores_.saved;
    out.probes["restore-done"] = restores_.restored;
    out.probes["restore-unknown"] = restores_.unknown;
    out.probes["restore-refused"] = restores_.refused;
    out.probes["restore-reads"] = oracle_.reads();
  }

 private:
  Context& context_;
  sim::Host& host_;
  checkers::RestoreSafety oracle_{context_.findings};
  RestoreState restores_{context_, oracle_};
};

}  // namespace

WorkloadType Restores() {
  return {.name = "restore",
          .usual = 1,
          .needs = kPrimary,
          .disturbs = kNoRestores,
          .settings = {{"restores", chaos::Setting::Kind::kFlag}},
          .invariants = {{"restore-safety", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("restores") == 0) return nullptr;
            return std::make_unique<RestoreWorkload>(context);
          }};
}

}  // namespace konsul::workloads

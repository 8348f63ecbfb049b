// One client changes which network segments the others may discover, while these list a service
// with an instance in each. A consistent read must show exactly the instances of a policy that may
// have been in force during it.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "net/http/client.h"
#include "sim/workloads/token_admin.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr Duration kTimeout = 5s;
constexpr size_t kSegments = 12;
constexpr const char* kInvariant = "segment-visibility";
// Each uses another cache.
constexpr const char* kReads[] = {
    "/v1/health/service/zoned?consistent",
    "/v1/health/service/zoned?consistent&delta=", "/v1/catalog/service/zoned?consistent&tag=zoned",
    "/v1/catalog/services?consistent"};

std::string TagOf(size_t segment) { return absl::StrCat("\"zone-", segment, "\""); }

class SegmentWorkload final : public Workload {
 public:
  SegmentWorkload(Context& context, size_t readers)
      : context_(context), host_(context.AddHost("segment-client")), readers_(readers) {}

  void Begin() override {
    context_.Checks(kInvariant);
    Context::StartClients(
        host_, "segment-client", readers_ + 1, [this](const env::Env& env, size_t i) {
          env::Random random = env.random.Fork(absl::StrCat("segment client ", i));
          while (!context_.stop && !env.scheduler.cancelled()) {
            http::Client client(env, context_.servers[random.Below(context_.servers.size())]);
            i == 0 ? Write(env, client, random) : Read(env, client, random);
            if (!env.Sleep(std::chrono::milliseconds(random.Between(1, 40))).ok()) return;
          }
        });
  }
  void Settle() override { host_.Kill(); }
  void Summarize(Summary& out) const override {
    out.probes["segment-policies"] = acknowledged_.size();
    out.probes["segment-reads"] = reads_;
  }

 private:
  void Write(const env::Env& env, http::Client& client, env::Random& random) {
    const auto put = [&](const char* target, const std::string& body) {
      const auto reply = client.Do(http::Request::Make("PUT", target, body), env.After(kTimeout));
      return reply.ok() && reply->status == 200;
    };
    if (context_.restores.Since(began_)) {
      began_ = context_.Now();
      registered_ = 0;
      acknowledged_.clear();
    }
    if (registered_ < kSegments) {
      const std::string zone = TagOf(registered_);
      if (put("/v1/catalog/register",
              absl::StrCat(R"({"Node":)", zone, R"(,"Address":"192.0.2.1","NodeMeta":{)",
                           R"("consul-network-segment":)", zone,
                           R"(},"Service":{"Service":"zoned","Tags":["zoned",)", zone, "]}}"))) {
        ++registered_;
      }
      return;
    }
    const uint64_t policy = random.Below(uint64_t{1} << kSegments);
    std::vector<std::string> names;
    for (size_t i = 0; i < kSegments; ++i) {
      if ((policy >> i & 1U) != 0) names.push_back(TagOf(i));
    }
    // A write without an acknowledgement may be applied at any later time.
    const auto pending = uncertain_.insert(policy);
    if (put("/v1/segment/default",
            absl::StrCat(R"({"Discover":[)", absl::StrJoin(names, ","), "]}"))) {
      uncertain_.erase(pending);
      acknowledged_.push_back(policy);
    }
  }

  void Read(const env::Env& env, http::Client& client, env::Random& random) {
    if (acknowledged_.empty()) return;
    const size_t first = acknowledged_.size() - 1;
    const char* target = kReads[random.Below(std::size(kReads))];
    const Duration began = began_;
    // An operator would see all segments.
    const auto reply = AskAsUser(env, context_, client.server(), context_.Request("GET", target));
    if (!reply || reply->status != 200 || context_.restores.Since(began)) return;
    ++reads_;
    uint64_t shown = 0;
    for (size_t i = 0; i < kSegments; ++i) {
      if (absl::StrContains(reply->body, TagOf(i))) shown |= uint64_t{1} << i;
    }
    for (size_t i = first; i < acknowledged_.size(); ++i) {
      if (acknowledged_[i] == shown) return;
    }
    if (uncertain_.contains(shown)) return;
    context_.findings.Report(
        kInvariant, absl::StrCat(target, " on ", client.server().host, " shows the segments 0x",
                                 absl::Hex(shown), ", but the acknowledged policy allows 0x",
                                 absl::Hex(acknowledged_[first])));
  }

  Context& context_;
  sim::Host& host_;
  const size_t readers_;
  Duration began_{};  // the registrations, which a restore may take back
  size_t registered_ = 0;
  // Policies, with a bit for each segment that may be discovered.
  std::vector<uint64_t> acknowledged_;
  std::multiset<uint64_t> uncertain_;
  uint64_t reads_ = 0;
};

}  // namespace

WorkloadType Segments() {
  return {.name = "segment",
          .usual = 2,
          .settings = {{"segmentReaders"}},
          .invariants = {{kInvariant, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t readers = context.experiment.Get("segmentReaders");
            if (readers == 0) return nullptr;
            return std::make_unique<SegmentWorkload>(context, readers);
          }};
}

}  // namespace konsul::workloads

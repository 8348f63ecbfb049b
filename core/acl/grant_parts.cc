#include "core/acl/grant_parts.h"

#include <cstdint>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/record/codec.h"
#include "core/state/meta.h"

namespace konsul::acl {
namespace {

constexpr size_t kPartBytes = 256 << 10;

class Parts final : public http::BodyStream {
 public:
  Parts(Grants grants, fiber::Scheduler& scheduler)
      : sources_(std::exchange(grants.sources, {})),
        part_(std::move(grants)),
        scheduler_(scheduler) {}

  absl::StatusOr<Step> Next(std::string& out) override {
    KONSUL_RETURN_IF_ERROR(scheduler_.YieldInBackground());
    part_.sources.clear();
    for (size_t bytes = 0; next_ < sources_.size() && bytes < kPartBytes; ++next_) {
      bytes += sources_[next_].rules.size();
      part_.sources.push_back(std::move(sources_[next_]));
    }
    const std::string encoded = record::Encode(part_);
    absl::StrAppend(&out, state::EncodeU64(encoded.size()), encoded);
    return next_ < sources_.size() ? Step::kMore : Step::kEnd;
  }

 private:
  std::vector<Grants::Source> sources_;  // those before `next_` have been sent
  size_t next_ = 0;
  Grants part_;
  fiber::Scheduler& scheduler_;
};

}  // namespace

http::Response EncodeGrants(Grants grants, const http::Request& request,
                            fiber::Scheduler& scheduler) {
  size_t bytes = 0;
  for (const Grants::Source& source : grants.sources) bytes += source.rules.size();
  if (bytes <= kPartBytes || !request.headers.Has(kPartsHeader))
    return {.body = record::Encode(grants)};
  http::Response response;
  response.headers.Set(kPartsHeader, absl::StrCat(grants.sources.size()));
  response.stream = std::make_shared<Parts>(std::move(grants), scheduler);
  return response;
}

absl::StatusOr<Grants> DecodeGrants(const http::Response& response, fiber::Scheduler& scheduler) {
  if (!response.headers.Has(kPartsHeader)) return record::Decode<Grants>(response.body);
  const absl::Status incomplete = absl::DataLossError("a token's rules are incomplete");
  Grants grants;
  std::vector<Grants::Source> sources;
  for (absl::string_view rest = response.body; !rest.empty();) {
    const auto size = state::DecodeU64(rest.substr(0, sizeof(uint64_t)));
    if (!size || *size > rest.size() - sizeof(uint64_t)) return incomplete;
    rest.remove_prefix(sizeof(uint64_t));
    KONSUL_ASSIGN_OR_RETURN(grants, record::Decode<Grants>(rest.substr(0, *size)));
    rest.remove_prefix(*size);
    std::move(grants.sources.begin(), grants.sources.end(), std::back_inserter(sources));
    KONSUL_RETURN_IF_ERROR(scheduler.YieldInBackground());
  }
  // A missing part might have had a rule that denies.
  if (sources.empty() || response.headers.Get(kPartsHeader) != absl::StrCat(sources.size()))
    return incomplete;
  grants.sources = std::move(sources);
  return grants;
}

}  // namespace konsul::acl

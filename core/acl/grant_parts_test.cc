#include "core/acl/grant_parts.h"

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/record/codec.h"
#include "gtest/gtest.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::acl {
namespace {

class GrantParts : public ::testing::Test, protected http::MemoryWorld {
 protected:
  static Grants WithPolicies(int count) {
    Grants grants{.accessor = "a", .default_deny = false, .changed = 7, .home = "team"};
    for (int i = 0; i < count; ++i)
      grants.sources.push_back({absl::StrCat("p", i), std::string(100'000, 'x'), "team", true});
    return grants;
  }

  // Notes in `ends_` where each part of the body ends.
  http::Response Send(const Grants& grants, bool accepts_parts) {
    http::Request request;
    if (accepts_parts) request.headers.Set(kPartsHeader, "1");
    http::Response response = EncodeGrants(grants, request, scheduler);
    ends_.clear();
    OnFiber([&] {
      for (bool more = response.stream != nullptr; more; ends_.push_back(response.body.size()))
        more = response.stream->Next(response.body).value() == http::BodyStream::Step::kMore;
    });
    return response;
  }
  absl::StatusOr<Grants> Receive(const http::Response& response) {
    absl::StatusOr<Grants> grants;
    OnFiber([&] { grants = DecodeGrants(response, scheduler); });
    return grants;
  }

  std::vector<size_t> ends_;
};

TEST_F(GrantParts, OnlyManyRulesGoInPartsAndOnlyToAgentsThatAcceptThem) {
  for (const int policies : {0, 2, 10}) {
    for (const bool accepts_parts : {false, true}) {
      const Grants sent = WithPolicies(policies);
      const absl::StatusOr<Grants> received = Receive(Send(sent, accepts_parts));
      ASSERT_TRUE(received.ok()) << received.status();
      EXPECT_TRUE(record::Encode(*received) == record::Encode(sent));
      EXPECT_EQ(ends_.size(), policies == 10 && accepts_parts ? 4U : 0U);
    }
  }
}

TEST_F(GrantParts, AnIncompleteResponseGrantsNothing) {
  const http::Response whole = Send(WithPolicies(10), true);
  for (const size_t size : {size_t{0}, size_t{3}, ends_[0], ends_[0] + 8, ends_[3] - 1}) {
    http::Response cut = whole;
    cut.body.resize(size);
    EXPECT_TRUE(absl::IsDataLoss(Receive(cut).status())) << size;
  }
}

}  // namespace
}  // namespace konsul::acl

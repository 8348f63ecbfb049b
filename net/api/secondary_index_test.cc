// What DNS asks of a catalog, and others that name an address, an ID or a service of the mesh: it
// is found without a look at everything else, and nothing is missed.
#include "core/catalog/secondary_index.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/env/random.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

std::string Uuid(uint64_t number) {
  return absl::StrFormat("0a0b0c0d-0000-0000-0000-%012d", number);
}

class SecondaryIndexTest : public RoutesTest {
 protected:
  SecondaryIndexTest() {
    const std::string raise = state::EncodeCommand(state::RaiseLevel{state::kLevelMax});
    EXPECT_TRUE(consensus_.machine().Apply({{consensus_.applied() + 1, raise}}).ok());
  }

  // A node with an instance. Both have addresses; the instance is a proxy for a service, or needs
  // none, or has nothing to do with the mesh.
  void Register(uint64_t node, uint64_t address, uint64_t mesh) {
    const std::string connected =
        mesh % 2 == 0 ? absl::StrCat(R"("Kind":"connect-proxy","Proxy":{)",
                                     R"("DestinationServiceName":"web-)", mesh, "\"}")
                      : R"("Connect":{"Native":true})";
    const std::string body = absl::StrCat(
        R"({"Node":"node-)", node, R"(","ID":")", Uuid(node), R"(","Address":"10.0.0.)", address,
        R"(","Service":{"ID":"one","Service":"web-)", mesh, R"(","Address":"10.1.0.)", address,
        "\",\"Port\":80,", connected, "}}");
    ASSERT_EQ(Brief("PUT /v1/catalog/register", body), "200 true");
  }
  static std::vector<std::string> QuestionsAbout(uint64_t node, uint64_t address, uint64_t mesh) {
    return {
        absl::StrCat("/v1/catalog/nodes?filter=Address%3D%3D%2210.0.0.", address, "%22"),
        absl::StrCat("/v1/catalog/nodes?filter=Node%21%3D%22a%22+and+Address%3D%3D%2210.0.0.",
                     address, "%22"),
        absl::StrCat("/v1/catalog/services?filter=ServiceAddress%3D%3D%2210.1.0.", address, "%22"),
        absl::StrCat("/v1/catalog/connect/web-", mesh),
        absl::StrCat("/v1/health/connect/web-", mesh),
        absl::StrCat("/v1/catalog/node-services/", Uuid(node)),
    };
  }
  std::string Answer(const std::string& question) {
    const http::Response response = Ask(absl::StrCat("GET ", question));
    return absl::StrCat(response.status, " ", response.headers.Get("X-Consul-Index").value_or(""),
                        " ", BodyOf(response));
  }
};

TEST_F(SecondaryIndexTest, AQuestionTakesNoLongerInALargeCatalog) {
  Register(7, 7, 7);
  const auto turns = [&](const std::string& question) {
    EXPECT_NE(Answer(question).find("7"), std::string::npos);  // takes in what has changed
    const uint64_t before = scheduler_.switches();
    Answer(question);
    return scheduler_.switches() - before;
  };
  std::vector<uint64_t> alone;
  for (const std::string& question : QuestionsAbout(7, 7, 7)) alone.push_back(turns(question));
  for (uint64_t i = 100; i < 400; ++i) Register(i, i, i);
  for (size_t i = 0; i < alone.size(); ++i) {
    const std::string question = QuestionsAbout(7, 7, 7)[i];
    EXPECT_LE(turns(question), alone[i] + 2) << question;
  }
}

TEST_F(SecondaryIndexTest, FindsAllThatALookAtEverythingFinds) {
  env::Random random(1);
  for (int round = 0; round < 60; ++round) {
    // Now and then more than is taken in at once.
    const uint64_t changes = random.Chance(1, 10) ? 200 : random.Below(4);
    for (uint64_t i = 0; i < changes; ++i) {
      const uint64_t node = random.Below(20);
      if (random.Chance(1, 4)) {
        Brief("PUT /v1/catalog/deregister", absl::StrCat(R"({"Node":"node-)", node, "\"}"));
      } else {
        Register(node, random.Below(5), random.Below(5));
      }
    }
    if (random.Chance(1, 10)) watches_.PublishAll();
    const uint64_t node = random.Below(20);
    for (const std::string& question : QuestionsAbout(node, random.Below(5), random.Below(5))) {
      api::Runtime* const index =
          std::exchange(node_.runtimes.At<catalog::SecondaryIndex>(), nullptr);
      const std::string all = Answer(question);
      node_.runtimes.At<catalog::SecondaryIndex>() = index;
      ASSERT_EQ(Answer(question), all) << question;
    }
  }
}

// One address for everything is no reason to hold up the others.
TEST_F(SecondaryIndexTest, LooksAtAllWhereManyHaveTheSame) {
  const uint64_t many = catalog::SecondaryIndex::kFoundMax + 1;
  for (uint64_t i = 0; i < many; ++i) Register(i, 1, 1);
  const std::string answer = Answer(QuestionsAbout(0, 1, 1).front());
  EXPECT_NE(answer.find(absl::StrCat("\"node-", many - 1, "\"")), std::string::npos);
}

}  // namespace
}  // namespace konsul::net_api

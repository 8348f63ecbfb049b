// Pages that no Konsul server sends. sim/scenarios/api-peering.yaml covers the others.
#include <gtest/gtest.h>

#include "core/base/hash.h"
#include "core/peering/session.h"

namespace konsul::peering {
namespace {

absl::Status Take(Inventory& inventory, const std::string& line) {
  return inventory.Take(line, [](const Item&) { return absl::OkStatus(); });
}

std::string Instance(const std::string& service) {
  return R"(+{"Type":"instances","Namespace":"a","Name":"web","Status":"passing",)"
         R"("Node":{"Node":"n"},"Service":{)" +
         service + "}}";
}

TEST(Inventory, SkipsInvalidLines) {
  Inventory inventory;
  for (const std::string& line : std::vector<std::string>{
           "?", "-x", "+[]", R"(+{"Type":"contact"})", R"(+{"Type":"cluster","Name":"second"})",
           R"(+{"Type":"cluster","TrustDomain":"a/ns/b"})",
           R"(+{"Type":"service","Namespace":"a","Name":"*"})",
           R"(+{"Type":"service","Namespace":"*","Name":"a"})",
           R"(+{"Type":"service","Namespace":"a","Name":"a\u0000b"})", Instance(R"("Port":65536)"),
           Instance(std::string(kItemBytesMax, ' '))}) {
    EXPECT_FALSE(Take(inventory, line).ok()) << line.substr(0, 200);
  }
  EXPECT_EQ(inventory.Digests(), "");
}

TEST(Inventory, AtTheLimitTakesOnlyUpdatesRemovalsAndTheTrustBundle) {
  for (const bool by_bytes : {false, true}) {
    Inventory inventory;
    ASSERT_TRUE(Take(inventory, Instance(R"("ID":"a","Port":1)")).ok());
    Import first;
    inventory.Flush(first);
    if (by_bytes)
      inventory.Add({kService}, kImportBytesMax - record::Encode(first.items[0]).size());
    for (size_t i = 2; !by_bytes && i < kItemsMax; ++i)
      inventory.Add({kService, "a", absl::StrCat(i)}, 1);
    const std::string update = Instance(R"("ID":"a","Port":2)"), other = Instance(R"("ID":"b")");
    EXPECT_TRUE(absl::IsOutOfRange(Take(inventory, other)));
    EXPECT_TRUE(Take(inventory, update).ok());
    EXPECT_TRUE(Take(inventory, absl::StrCat("-", HashContent(update.substr(1)))).ok());
    EXPECT_TRUE(Take(inventory, other).ok());
    EXPECT_TRUE(Take(inventory, R"(+{"Type":"cluster"})").ok());
  }
}

}  // namespace
}  // namespace konsul::peering

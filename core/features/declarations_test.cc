// What commands and tables declare, and what federation and namespaces derive from it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/features/features.h"
#include "core/federation/fence.h"
#include "core/federation/streams.h"
#include "core/state/command_policy.h"
#include "core/state/scope.h"
#include "core/state/table_info.h"
#include "tests/support/core/features/machine.h"

namespace konsul::features::declarations {
namespace {

using federation::RowId;
using state::DeclaresPolicy;
using state::InNamespace;
using state::Stream;
using state::Table;
using state::TableInfo;
using state::Writes;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

template <auto kValue>
struct WithWrites {
  static constexpr auto kWrites = kValue;
};
struct WithNamespace {
  static constexpr auto kInNamespace = InNamespace::kChecked;
};
struct WithList {
  state::WrittenRows ListWrites() const { return {}; }
};
template <typename... Parts>
struct Sample : Parts... {};

static_assert(DeclaresPolicy<Sample<WithWrites<Writes::kLocal>, WithNamespace>>);
static_assert(DeclaresPolicy<Sample<WithWrites<Writes::kListed>, WithNamespace, WithList>>);
static_assert(!DeclaresPolicy<Sample<>>);
static_assert(!DeclaresPolicy<Sample<WithNamespace>>);
static_assert(!DeclaresPolicy<Sample<WithWrites<Writes::kLocal>>>);
static_assert(!DeclaresPolicy<Sample<WithWrites<true>, WithNamespace>>);
static_assert(!DeclaresPolicy<Sample<WithWrites<Writes::kListed>, WithNamespace>>);
static_assert(!DeclaresPolicy<Sample<WithWrites<Writes::kLocal>, WithNamespace, WithList>>);

constexpr bool NewTableCompiles(uint64_t level, Stream stream, bool scoped = false) {
  return TableInfo{.table = Table{state::kTableCount},
                   .type = "Sample",
                   .scoped = scoped,
                   .level = level,
                   .stream = stream}
      .IsComplete();
}

static_assert(NewTableCompiles(9, Stream::kLocal));
static_assert(NewTableCompiles(9, Stream::kDr, true));
static_assert(!NewTableCompiles(9, TableInfo().stream));
static_assert(!NewTableCompiles(TableInfo().level, Stream::kLocal));
static_assert(!NewTableCompiles(state::kLevelSchemas, Stream::kDr));
static_assert(!NewTableCompiles(9, Stream::kAcl, true));

// The numbers of the released commands that declare `value`.
template <typename Value>
std::vector<int> ReleasedWith(Value value) {
  std::vector<int> numbers;
  const auto add = [&]<typename Command>() {
    const std::tuple declared(Command::kWrites, Command::kInNamespace);
    if (std::get<Value>(declared) == value) numbers.push_back(Command::kCommand);
  };
  [&]<size_t... I>(std::index_sequence<I...>) {
    (add.template operator()<std::tuple_element_t<I, Commands>>(), ...);
  }(std::make_index_sequence<schema::Remove::kCommand>());
  return numbers;
}

std::vector<int> ReleasedIn(Stream stream) {
  std::vector<int> numbers;
  for (const TableInfo& info : state::kTables) {
    if (info.table <= Table::kKvSchemas && info.stream == stream)
      numbers.push_back(static_cast<int>(info.table));
  }
  return numbers;
}

// Released servers apply the same log, so a change here needs a feature level.
TEST(Declarations, ReleasedOnesAreFixed) {
  EXPECT_THAT(ReleasedWith(Writes::kListed),
              ElementsAre(1, 2, 3, 4, 13, 14, 18, 19, 28, 30, 31, 40, 41, 42));
  EXPECT_THAT(ReleasedWith(InNamespace::kChecked),
              ElementsAre(1, 3, 4, 5, 9, 10, 11, 13, 25, 28, 38, 41, 42));  // 38 from level 9
  EXPECT_THAT(ReleasedWith(InNamespace::kRemoval), ElementsAre(2));
  EXPECT_THAT(ReleasedWith(InNamespace::kCleanup), ElementsAre(6, 7, 8, 14, 24, 26, 27));
  EXPECT_THAT(ReleasedIn(Stream::kDr), ElementsAre(1, 19, 25, 26, 41, 54));
  EXPECT_THAT(ReleasedIn(Stream::kAcl), ElementsAre(23, 24, 27, 28, 34, 43));
  EXPECT_THAT(ReleasedIn(Stream::kAclOrDr), ElementsAre(40, 50));
}

TEST(Declarations, ThisVersionSupportsEveryLevel) {
  for (const TableInfo& info : state::kTables) EXPECT_LE(info.level, state::kLevelMax) << info.type;
  const auto check = []<typename Command>(const Command&) {
    if constexpr (requires { Command::kLevel; }) {
      EXPECT_LE(Command::kLevel, state::kLevelMax) << int{Command::kCommand};
    }
  };
  std::apply([&](const auto&... command) { (check(command), ...); }, Commands());
}

// The DR standby of datacenter "a", with the namespace "team".
struct Standby : MachineWorld {
  static constexpr uint64_t kTeam = 7;

  explicit Standby(uint64_t level) {
    Apply(state::RaiseLevel{level});
    EXPECT_EQ(Say(namespaces::Store{{.name = "team", .id = kTeam}}), "ok");
    EXPECT_EQ(Say(federation::Configure{
                  {.self = "b", .dr = {.epoch = 1, .primary = "a", .standby = "b"}}}),
              "ok");
  }

  std::string InTeam(const auto& command) {
    return Say(namespaces::Scoped{"team", kTeam, state::EncodeCommand(command)});
  }
};

TEST(Declarations, AStandbyRefusesListedWritesAndAcceptsLocalOnes) {
  Standby standby(state::kLevelMax);
  const auto refused = HasSubstr("read-only replica");
  EXPECT_THAT(standby.Say(kv::Put{"k", "v"}), refused);
  EXPECT_THAT(standby.Say(query::Store{{.id = "q"}}), refused);
  EXPECT_THAT(standby.Say(acl::Remove{Table::kAclMethods, {"missing"}}), refused);
  EXPECT_THAT(standby.Say(namespaces::Remove{"team"}), refused);
  EXPECT_THAT(standby.Say(mesh::Write{}), refused);
  EXPECT_THAT(standby.Say(schema::Set{"p/", "{}"}), refused);
  EXPECT_THAT(standby.InTeam(kv::Delete{"k"}), refused);
  EXPECT_THAT(standby.InTeam(schema::Remove{"p/"}), refused);

  EXPECT_THAT(standby.Say(query::Remove{"missing"}), ::testing::Not(refused));
  EXPECT_EQ(standby.Say(acl::Remove{Table{200}, {"k"}}), "not a table of ACL objects");
  EXPECT_EQ(standby.InTeam(event::Expire{1}), standby.Say(event::Expire{1}));
  EXPECT_EQ(standby.InTeam(state::RaiseLevel{1}), "unknown command");
}

TEST(Declarations, AReplicaSkipsRowsAboveItsLevel) {
  const schema::Schema row = {.prefix = "p/", .version = 1, .text = "{}"};
  const std::string scoped = state::ScopedKey{Standby::kTeam, row.kTable, row.Key()}.Stored();
  for (const uint64_t level : {state::kLevelMesh, state::kLevelSchemas}) {
    Standby standby(level);
    ASSERT_EQ(standby.Say(
                  federation::Replicate{*federation::CursorOf(*standby.store().Read(), {"dr", "a"}),
                                        {{RowId(row.kTable, row.Key()), record::Encode(row)},
                                         {RowId(Table::kScoped, scoped), record::Encode(row)}}}),
              "ok");
    const bool stored = level == state::kLevelSchemas;
    EXPECT_EQ(standby.store().Read()->Get(row.kTable, row.Key()).has_value(), stored);
    EXPECT_EQ(standby.store().Read()->Get(Table::kScoped, scoped).has_value(), stored);
  }
}

TEST(Declarations, ReleasedLevelsAreStatedWithFlagsOnly) {
  for (uint64_t level = 5; level <= 10; ++level) {
    federation::Cursor cursor;
    SetLevel(cursor, level);
    const federation::Cursor flags = {
        .tenancy = level >= 6, .mesh = level >= 7, .schemas = level >= 8};
    EXPECT_EQ(record::Encode(cursor) == record::Encode(flags), level <= 8) << level;
    EXPECT_EQ(StatedLevel(*record::Decode<federation::Cursor>(record::Encode(cursor))), level);
    EXPECT_EQ(std::tie(cursor.tenancy, cursor.mesh, cursor.schemas),
              std::tie(flags.tenancy, flags.mesh, flags.schemas));
  }
  EXPECT_LT(federation::LastReplicatedLevel(5), 5U);
  for (const uint64_t level : {6U, 7U, 8U})
    EXPECT_EQ(federation::LastReplicatedLevel(level), level);
}

}  // namespace
}  // namespace konsul::features::declarations

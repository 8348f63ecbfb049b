// A GraphQL document, optionally followed by a line "#variables" and a JSON object. Whatever is
// accepted executes within its estimated cost, and every result is JSON.
#include <boost/json/parse.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "core/base/check.h"
#include "core/graphql/language/execute.h"
#include "core/graphql/language/plan.h"
#include "core/graphql/language/schema.h"
#include "core/record/json_reader.h"

namespace {

namespace json = boost::json;
namespace graphql = konsul::graphql;

constexpr absl::string_view kDefinitions = R"graphql(
enum Mode { A B }
input In { name: String! mode: Mode! = A size: Uint64 any: JSON more: [[In!]] }
type Query { item(id: Int! = 1): Item items(first: Int offset: Int): [Item!] }
type Mutation { echo(in: In list: [Int] flag: Boolean): JSON }
type Subscription { item: Item }
type Item {
  name: String! size: Uint64 wrong: Int missing: Int! fails: String stops: String
  item: Item items(first: Int offset: Int): [Item]!
}
)graphql";

struct Counter final : graphql::Context {
  absl::Status Produced(size_t size) override {
    bytes += size;
    return bytes < (64 << 10) ? absl::OkStatus() : absl::AbortedError("too large");
  }
  size_t bytes = 0;
  uint64_t calls = 0;
};

graphql::Resolved Resolve(const graphql::Call& call) {
  static const json::value kItems = json::parse(
      R"([{"Name":"a\"\u00e9","Size":18446744073709551615,"Wrong":"x"},null,{"Missing":1}])");
  ++static_cast<Counter&>(call.context).calls;
  const absl::string_view name = call.field.name;
  if (name == "fails") return absl::PermissionDeniedError("denied \xff");
  if (name == "stops") return absl::AbortedError("stopped");
  if (name == "echo") return &(call.scratch = call.arguments);
  return name == "items" ? &kItems : &kItems.at(0);
}

const graphql::Schema& TheSchema() {
  static const graphql::Schema* const kSchema = [] {
    auto* schema = new graphql::Schema(kDefinitions);
    for (const char* type : {"Query", "Mutation", "Subscription", "Item"}) {
      for (const graphql::Field& field : schema->Find(type)->fields) {
        if (field.resolver != nullptr) continue;
        for (const char* name : {"item", "items", "echo", "fails", "stops"}) {
          if (field.name == name) schema->Bind(type, name, &Resolve, /*cost=*/1);
        }
      }
    }
    return schema;
  }();
  return *kSchema;
}

void CheckJson(const std::string& text) {
  json::parse_options options;
  options.max_depth = 256;
  boost::system::error_code error;
  (void)json::parse(text, error, {}, options);
  KONSUL_CHECK(!error, text);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::pair<absl::string_view, absl::string_view> input =
      absl::StrSplit(absl::string_view(reinterpret_cast<const char*>(data), size),
                     absl::MaxSplits("\n#variables", 1));
  const absl::StatusOr<json::value> variables = konsul::record::ParseJson(input.second);
  graphql::Plan plan;
  const std::optional<graphql::Error> error = graphql::Prepare(
      TheSchema(), input.first, "",
      variables.ok() && variables->is_object() ? variables->get_object() : json::object(), plan);
  if (error) {
    CheckJson(graphql::Result::Of(*error).ToJson());
    return 0;
  }
  Counter counter;
  const graphql::Result result = graphql::Execute(TheSchema(), plan, counter);
  CheckJson(result.ToJson());
  KONSUL_CHECK(result.data != "null" || !result.errors.empty());
  KONSUL_CHECK(counter.calls <= plan.cost, counter.calls, " calls, estimated ", plan.cost);
  return 0;
}

// What the HTTP API does not show. tests/cluster/test_jsonschema.py tests validation.
#include "core/jsonschema/schema.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

namespace konsul::jsonschema {
namespace {

TEST(JsonSchema, MarksWhatOlderServersRefuse) {
  for (const char* text :
       {R"({"$dynamicAnchor": "a"})", R"({"$anchor": "a", "$dynamicAnchor": "a"})",
        R"({"markdownDescription": ""})", R"({"minimum": 1, "exclusiveMinimum": true})"}) {
    const auto schema = Schema::Compile(boost::json::parse(text));
    ASSERT_TRUE(schema.ok()) << text << ": " << schema.status();
    EXPECT_TRUE(schema->is_extended()) << text;
  }
  EXPECT_FALSE(Schema::Compile(boost::json::parse(R"({"$anchor": "a"})")).value().is_extended());
}

TEST(JsonSchema, RefusesOneAnchorOnTwoObjects) {
  const auto twice = boost::json::parse(R"({"$anchor": "a", "not": {"$dynamicAnchor": "a"}})");
  EXPECT_TRUE(absl::IsInvalidArgument(Schema::Compile(twice).status()));
}

}  // namespace
}  // namespace konsul::jsonschema

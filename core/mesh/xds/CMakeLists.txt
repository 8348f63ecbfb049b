# schema.txt becomes a string constant, which takes no memory until a proxy connects.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS schema.txt)
file(READ schema.txt schema)
set(text ${CMAKE_CURRENT_BINARY_DIR}/schema_text.cc)
file(CONFIGURE OUTPUT ${text} @ONLY CONTENT [[
#pragma GCC diagnostic ignored "-Woverlength-strings"
namespace konsul::xds {
const char* SchemaText() { return R"(@schema@)"; }
}
]])
konsul_library(SRCS ${text})
konsul_knows_source(protobuf_test.cc)

// JSON, YAML, TOML, Base64 and checksums.
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <boost/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/template/functions.h"
#include "core/template/toml.h"
#include "core/template/yaml.h"

namespace konsul::templates {
namespace {

namespace json = boost::json;

// All numbers are floating ones, as Go reads them.
Value ToValue(const json::value& read) {
  if (read.is_bool()) return Value(read.get_bool());
  if (read.is_number()) return Value(read.to_number<double>());
  if (read.is_string()) {
    return Value(absl::string_view(read.get_string().data(), read.get_string().size()));
  }
  if (read.is_array()) {
    Value::List list;
    for (const json::value& item : read.get_array()) list.push_back(ToValue(item));
    return Value::Of(std::move(list));
  }
  if (!read.is_object()) return Value();
  Value::Map map;
  for (const auto& member : read.get_object()) map[member.key()] = ToValue(member.value());
  return Value::Of(std::move(map));
}

Value ParseJson(Arguments& arguments) {
  const std::string& text = arguments.Text(0);
  if (text.empty()) return Value::Of(Value::Map());
  boost::system::error_code error;
  const json::value value = json::parse(text, error);
  if (error) return arguments.Fail(absl::StrCat("this is not JSON: ", error.message()));
  return ToValue(value);
}

Value ToJson(Arguments& arguments, bool escape, absl::string_view indent) {
  std::string out;
  PrintJson(arguments[0], escape, indent, out);
  return Value(std::move(out));
}

Value FromYaml(Arguments& arguments) {
  const std::string& text = arguments.Text(0);
  if (text.empty()) return Value::Of(Value::Map());
  const absl::StatusOr<Value> value = ParseYaml(text);
  if (value.ok()) return *value;
  return arguments.Fail(absl::StrCat("this is not YAML: ", value.status().message()));
}

Value ToYaml(Arguments& arguments) {
  std::string out;
  PrintYaml(arguments[0], out);
  return Value(absl::StripAsciiWhitespace(out));
}

Value ToToml(Arguments& arguments) {
  std::string out;
  const absl::Status status = PrintToml(arguments[0], out);
  return status.ok() ? Value(absl::StripAsciiWhitespace(out)) : arguments.Fail(status);
}

// Of Go's two alphabets, the one for URLs has other signs for two digits.
Value Decode(Arguments& arguments, bool url) {
  std::string text = arguments.Text(0);
  if (url) text = absl::StrReplaceAll(text, {{"-", "+"}, {"_", "/"}});
  std::string out;
  if (!absl::Base64Unescape(text, &out)) return arguments.Fail("this is not Base64");
  return Value(std::move(out));
}

Value Digest(Arguments& arguments, const EVP_MD* kind) {
  const std::string& text = arguments.Text(0);
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  if (EVP_Digest(text.data(), text.size(), digest, &size, kind, nullptr) != 1) {
    return arguments.Fail("this system's libcrypto refuses it");
  }
  return Value(absl::BytesToHexString({reinterpret_cast<const char*>(digest), size}));
}

// Text, key.
Value Hmac(Arguments& arguments) {
  const std::string& text = arguments.Text(0);
  const std::string& key = arguments.Text(1);
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest, &size);
  return Value(absl::BytesToHexString({reinterpret_cast<const char*>(digest), size}));
}

}  // namespace

void AddEncodings(Functions& functions) {
  functions["parseJSON"] = {1, 1, ParseJson};
  functions["toJSON"] = {1, 1, [](Arguments& a) { return ToJson(a, true, ""); }};
  functions["toJSONPretty"] = {1, 1, [](Arguments& a) { return ToJson(a, true, "  "); }};
  functions["toUnescapedJSON"] = {1, 1, [](Arguments& a) { return ToJson(a, false, ""); }};
  functions["toUnescapedJSONPretty"] = {1, 1, [](Arguments& a) { return ToJson(a, false, "  "); }};
  functions["parseYAML"] = {1, 1, FromYaml};
  functions["toYAML"] = {1, 1, ToYaml};
  functions["toTOML"] = {1, 1, ToToml};
  functions["base64Encode"] = {1, 1,
                               [](Arguments& a) { return Value(absl::Base64Escape(a.Text(0))); }};
  functions["base64Decode"] = {1, 1, [](Arguments& a) { return Decode(a, false); }};
  functions["base64URLEncode"] = {
      1, 1, [](Arguments& a) {
        return Value(absl::StrReplaceAll(absl::Base64Escape(a.Text(0)), {{"+", "-"}, {"/", "_"}}));
      }};
  functions["base64URLDecode"] = {1, 1, [](Arguments& a) { return Decode(a, true); }};
  functions["sha256Hex"] = {1, 1, [](Arguments& a) { return Digest(a, EVP_sha256()); }};
  functions["md5sum"] = {1, 1, [](Arguments& a) { return Digest(a, EVP_md5()); }};
  functions["hmacSHA256Hex"] = {2, 2, Hmac};
}

}  // namespace konsul::templates

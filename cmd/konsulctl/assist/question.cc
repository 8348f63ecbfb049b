// Splits a question into words and names.
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/apply/model.h"
#include "cmd/konsulctl/assist/suggest.h"
#include "core/base/utf8.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "re2/re2.h"

namespace konsul::ctl {
namespace {

using record::JsonView;
using Token = Question::Token;

constexpr size_t kTokensMax = 64, kKeyDepthMax = 6;
constexpr Duration kLookupTime = 500ms;

std::string SlotByShape(const std::string& text) {
  static const std::pair<const char*, RE2> kShapes[] = {
      {"URL", R"(\w+://.+)"},
      {"ADDR", R"(\d+(\.\d+){3}(:\d+)?)"},
      {"FILE", R"(\./.*|.+\.(snap|json|hcl|ya?ml|csv|sh|tmpl|ctmpl|conf))"},
      {"PREFIX", ".+/"},
      {"", "(?i)key/value|k/v|and/or|read/write"},
      {"KEY", ".+/.+"},
      {"DURATION", R"(\d+[smhd])"},
      {"ID", "[0-9a-f]{8}-[0-9a-f-]{27}"},
      {"NUMBER", R"(\d+)"},
      {"DC", R"(dc\d+)"}};
  for (const auto& [slot, shape] : kShapes) {
    if (RE2::FullMatch(text, shape)) return slot;
  }
  return "";
}

std::vector<Token> TokensOf(absl::string_view text) {
  static const RE2 kToken(R"re([\s(]*(?:"([^"]+)"|'([^']+)'|`([^`]+)`|(\S+)))re");
  static const RE2 kEnd("('s|’s)?[?!.,;:)]*$"),
      kUnit("(?i)(s)ec(?:ond)?s?|(m)in(?:ute)?s?|(h)(?:ou)?rs?");
  std::vector<Token> tokens;
  re2::StringPiece rest(text.data(), text.size());
  for (std::string a, b, c, word;
       tokens.size() < kTokensMax && RE2::Consume(&rest, kToken, &a, &b, &c, &word);) {
    RE2::Replace(&word, kEnd, "");
    const std::string all = absl::StrCat(a, b, c, word), slot = SlotByShape(all);
    Token* last = tokens.empty() ? nullptr : &tokens.back();
    if (last != nullptr && RE2::FullMatch(word, kUnit) &&
        (last->slot == "NUMBER" || !word.ends_with('s'))) {
      if (last->slot != "NUMBER") last = &tokens.emplace_back(Token{"1"});
      *last = {last->text + absl::ascii_tolower(word[0]), "DURATION"};
    } else if (!all.empty()) {
      tokens.push_back({all, slot.empty() && word.empty() ? "TEXT" : slot});
    }
  }
  return tokens;
}

class Lookup {
 public:
  Lookup(Api& api, std::vector<Token>& tokens)
      : api_(api), tokens_(tokens), end_(api.env().After(kLookupTime)) {}

  void Names() {
    std::vector<http::QueryParameter> query;
    for (const Token& each : tokens_) query.push_back({"name", each.text.substr(0, 128)});
    Mark("SERVICE", Get("/v1/browse/services", query));
    Mark("NODE", Get("/v1/browse/nodes", query));
    Mark("NAMESPACE", Get("/v1/namespaces"));
    Mark("DC", Get("/v1/catalog/datacenters"));
  }

  // Follows the words down the tree: "the db host of checkout" leads to checkout/db/host.
  void Key() {
    for (Token& each : tokens_) {
      if (each.slot == "KEY" && !Below(each.text + "/", "1").empty())
        each = {each.text + "/", "PREFIX"};
      if (each.slot == "KEY" || each.slot == "PREFIX") return;
    }
    std::string path;
    for (size_t depth = 0; depth < kKeyDepthMax && (path.empty() || path.ends_with('/')); ++depth) {
      const Words keys = Below(path, "200");
      const auto found =
          absl::c_find_first_of(keys, tokens_, [&](absl::string_view key, const Token& token) {
            return absl::EqualsIgnoreCase(absl::StripSuffix(absl::StripPrefix(key, path), "/"),
                                          token.text);
          });
      if (found == keys.end()) break;
      path = *found;
    }
    if (!path.empty()) tokens_.push_back({path, path.ends_with('/') ? "FOLDER" : "KEY"});
  }

 private:
  boost::json::array Get(const std::string& path, std::vector<http::QueryParameter> query = {}) {
    const Duration left = end_ - api_.env().clock.Now();
    if (left <= 0s) return {};
    query.push_back({"stale", ""});
    const auto reply = api_.Send({.path = path, .query = std::move(query), .timeout = left});
    if (!reply.ok()) end_ = api_.env().clock.Now();
    const boost::json::value body =
        record::ParseJson(reply.ok() ? reply->body : "").value_or(nullptr);
    return body.is_array() ? body.get_array() : JsonView(body)["Items"].Array();
  }

  Words Below(const std::string& prefix, const char* limit) {
    Words keys;
    for (const auto& each : Get("/v1/browse/kv", {{"prefix", prefix}, {"limit", limit}}))
      keys.push_back(JsonView(each)["Key"].Text());
    return keys;
  }

  void Mark(const char* slot, const boost::json::array& items) {
    for (const boost::json::value& item : items) {
      const JsonView view(item);
      const std::string name = view.Text(view["Name"].Text(view["Node"].Text()));
      if (name == "default" || name == "consul") continue;
      for (Token& each : tokens_) {
        if ((each.slot.empty() || each.slot == "TEXT") && absl::EqualsIgnoreCase(each.text, name))
          each = {name, slot};
      }
    }
  }

  Api& api_;
  std::vector<Token>& tokens_;
  Instant end_;
};

}  // namespace

absl::Status CheckQuestion(absl::string_view text) {
  if (!absl::StripAsciiWhitespace(text).empty() && text.size() <= kQuestionBytesMax && IsUtf8(text))
    return absl::OkStatus();
  return absl::InvalidArgumentError("give a question of up to 4096 bytes of UTF-8");
}

Question ReadQuestion(Api* api, absl::string_view text) {
  Question question = {TokensOf(text.substr(0, kQuestionBytesMax))};
  if (api != nullptr && !question.tokens.empty()) {
    Lookup lookup(*api, question.tokens);
    lookup.Names();
    lookup.Key();
  }
  return question;
}

}  // namespace konsul::ctl

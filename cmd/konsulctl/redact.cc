#include "cmd/konsulctl/redact.h"

#include "absl/strings/str_replace.h"
#include "re2/re2.h"

namespace konsul::ctl {

std::string Redact(std::string text, const std::string& token) {
  constexpr size_t kTokenBytesMin = 8;
  if (token.size() >= kTokenBytesMin) absl::StrReplaceAll({{token, "hidden"}}, &text);
  const RE2 parameter(R"(((?:[?&]|\\u0026)token=)[^&\s"\\]+)", RE2::Latin1);
  RE2::GlobalReplace(&text, parameter, R"(\1hidden)");
  const RE2 member(R"((?i)("[\w.-]*(?:token|secret|secret_?id|password|encrypt|encrypt_?key|jwt))"
                   R"("\s*:\s*")(?:[^"\\\n]|\\.)+)",
                   RE2::Latin1);
  RE2::GlobalReplace(&text, member, R"(\1hidden)");
  return text;
}

}  // namespace konsul::ctl

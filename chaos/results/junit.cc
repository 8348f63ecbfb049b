#include <algorithm>
#include <pugixml.hpp>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "chaos/results/formats.h"
#include "core/base/escape.h"

namespace konsul::chaos {
namespace {

// XML 1.0 has no way to write control characters, U+FFFE or U+FFFF.
std::string XmlText(absl::string_view text) {
  return absl::StrReplaceAll(EscapeControls(ValidUtf8(text), "\n\t"),
                             {{"\uFFFE", "\uFFFD"}, {"\uFFFF", "\uFFFD"}});
}

void Set(pugi::xml_node node, const char* name, const absl::AlphaNum& value) {
  node.append_attribute(name) = XmlText(value.Piece()).c_str();
}

class Suite {
 public:
  Suite(pugi::xml_node parent, const Summary& summary)
      : node_(parent.append_child("testsuite")),
        name_(absl::StrCat(summary.experiment, ".", WorldName(summary.world))) {
    Set(node_, "name", name_);
    Set(node_, "timestamp", summary.started.substr(0, summary.started.find('.')));
    Set(node_, "time", absl::StrFormat("%.3f", ToSeconds(Duration(summary.wall_ns))));
    pugi::xml_node properties = node_.append_child("properties");
    const auto property = [&](const char* name, const absl::AlphaNum& value) {
      const pugi::xml_node node = properties.append_child("property");
      Set(node, "name", name);
      Set(node, "value", value);
    };
    property("seed", summary.seed);
    property("runs", summary.runs);
    property("repeat", summary.repeat);
  }

  // `outcome` is "failure", "error" or "skipped"; empty for a case that passed.
  void Add(absl::string_view name, const std::string& outcome = "", absl::string_view text = "") {
    pugi::xml_node test = node_.append_child("testcase");
    Set(test, "classname", name_);
    Set(test, "name", name);
    ++counts_[outcome];
    ++tests_;
    if (outcome.empty()) return;
    pugi::xml_node detail = test.append_child(outcome.c_str());
    Set(detail, "message", text.substr(0, text.find('\n')));
    detail.text() = XmlText(text).c_str();
  }

  void Finish() {
    Set(node_, "tests", tests_);
    Set(node_, "failures", counts_["failure"]);
    Set(node_, "errors", counts_["error"]);
    Set(node_, "skipped", counts_["skipped"]);
  }

 private:
  pugi::xml_node node_;
  const std::string name_;
  std::map<std::string, int> counts_;
  int tests_ = 0;
};

void AddInvariants(const Summary& summary, Suite& suite) {
  std::map<std::string, std::string> violated;
  for (const checkers::Finding& finding : summary.findings) {
    absl::StrAppend(&violated[finding.oracle], finding.text, "\n");
  }
  for (const auto& [name, text] : violated) suite.Add(name, "failure", text);
  for (const std::string& name : summary.checked) {
    if (!violated.contains(name)) suite.Add(name);
  }
  for (const std::string& name : summary.unchecked) {
    if (!violated.contains(name)) suite.Add(name, "skipped", "not checked in this run");
  }
}

}  // namespace

std::string JunitXml(const Summary& summary) {
  pugi::xml_document document;
  Suite suite(document.append_child("testsuites"), summary);
  if (summary.verdict == Verdict::kPass) {
    suite.Add("verdict");
  } else {
    suite.Add("verdict", summary.verdict == Verdict::kFail ? "failure" : "error",
              absl::StrCat(VerdictName(summary.verdict), ": ", summary.reason));
  }
  AddInvariants(summary, suite);
  for (const Effect& effect : summary.effects) {
    suite.Add(absl::StrCat("fault ", effect.fault), effect.count > 0 ? "" : "skipped",
              "the fault had no effect");
  }
  suite.Finish();
  std::ostringstream out;
  document.save(out, "  ");
  return out.str();
}

}  // namespace konsul::chaos

#include "cmd/agent/ui_settings.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/agent/access.h"
#include "net/ui/site.h"

namespace konsul::agent {
namespace {

absl::Status ContentPath(const Values& values, Config& config) {
  const absl::StatusOr<std::string> path = ui::ParseContentPath(values.back());
  if (!path.ok()) return Wrong(values.back(), path.status().message());
  config.ui_content_path = *path;
  return absl::OkStatus();
}

// Takes the valid entries, and reports the others.
absl::Status DashboardTemplates(const Values& values, Config& config) {
  const auto in_name = [](char c) {
    return absl::ascii_islower(c) || absl::ascii_isdigit(c) || c == '-' || c == '_';
  };
  std::vector<std::string> problems;
  for (const std::string& line : values) {
    const std::pair<std::string, std::string> entry = absl::StrSplit(line, absl::MaxSplits(':', 1));
    const auto& [name, url] = entry;
    if (name.empty() || !std::ranges::all_of(name, in_name)) {
      problems.emplace_back(Wrong(name, "a name of lowercase letters, digits, - and _").message());
    } else if (!absl::StartsWithIgnoreCase(url, "http://") &&
               !absl::StartsWithIgnoreCase(url, "https://")) {
      problems.push_back(absl::StrCat(name, ": ", Wrong(url, "an http or https URL").message()));
    } else {
      config.ui_dashboard_url_templates[name] = url;
    }
  }
  if (problems.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrJoin(problems, "; "));
}

}  // namespace

std::vector<Setting> UiSettings() {
  using flags::Kind;
  const Access enabled = Bool(&Config::ui_enabled);
  const Access dir = Text(&Config::ui_dir);
  const Access results = Text(&Config::chaos_results_dir);
  const auto see = [](const std::string& key) {
    return [key](const Config&) { return "see " + key; };
  };
  // Rows apply in order, so `ui_config` and the flags override the deprecated keys.
  return {
      {{.name = ""}, "ui", enabled.apply, see("ui_config.enabled")},
      {{.name = ""}, "ui_dir", dir.apply, see("ui_config.dir")},
      {{.name = ""}, "ui_content_path", ContentPath, see("ui_config.content_path")},
      {{"ui", Kind::kBool, "", "Serve the built-in web UI. Default: only with -dev."},
       "ui_config.enabled",
       enabled.apply,
       enabled.show},
      {{"ui-dir", Kind::kString, "DIR",
        "Serve the web UI from this directory instead of the built-in one."},
       "ui_config.dir",
       dir.apply,
       dir.show},
      {{"ui-content-path", Kind::kString, "PATH", "URL path of the web UI. Default: /ui/."},
       "ui_config.content_path",
       ContentPath,
       [](const Config& config) { return config.ui_content_path; }},
      {{"", Kind::kList},
       "ui_config.dashboard_url_templates",
       DashboardTemplates,
       [](const Config& config) {
         return absl::StrJoin(config.ui_dashboard_url_templates, ",", absl::PairFormatter(":"));
       },
       [](const Config& from, Config& to) {
         to.ui_dashboard_url_templates = from.ui_dashboard_url_templates;
       }},
      {{"chaos-results-dir", Kind::kString, "DIR",
        "Serve the chaos experiment results below this directory to the web UI and the API."},
       "chaos_results_dir",
       results.apply,
       results.show,
       [](const Config& from, Config& to) { to.chaos_results_dir = from.chaos_results_dir; }},
  };
}

bool IsUiKey(absl::string_view key) { return key == "ui" || absl::StartsWith(key, "ui_"); }

std::string UiWarning(absl::string_view problem) {
  return absl::StrCat(problem, " (ignored, as if it were not set; correct or remove it)");
}

ui::Options UiOptionsOf(const Config& config) {
  return {.enabled = config.ui_enabled.value_or(config.dev) || !config.ui_dir.empty(),
          .dir = config.ui_dir,
          .content_path = config.ui_content_path};
}

}  // namespace konsul::agent

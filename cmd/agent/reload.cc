#include "cmd/agent/reload.h"

#include "absl/strings/str_cat.h"
#include "cmd/agent/settings.h"

namespace konsul::agent {

Changes Adopt(const Config& wanted, Config& running) {
  Changes changes;
  const Config old = running;
  for (const Setting& setting : Settings()) {
    if (!setting.show) continue;
    // Also when nothing seems to differ: secrets are not shown.
    if (setting.adopt) setting.adopt(wanted, running);
    const std::string before = setting.show(old);
    const std::string after = setting.show(wanted);
    if (before == after) continue;
    const std::string& name = setting.key.empty() ? setting.flag.name : setting.key;
    std::string change = absl::StrCat(name, ": ", before, " -> ", after);

    (setting.adopt ? changes.adopted : changes.at_restart).push_back(std::move(change));
  }
  return changes;
}

}  // namespace konsul::agent

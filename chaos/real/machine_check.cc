#include "chaos/real/machine_check.h"

#include <filesystem>
#include <fstream>
#include <limits>
#include <map>

#include "absl/strings/str_cat.h"

namespace konsul::chaos::real {
namespace {

uint64_t DiskFreePercent(const std::string& directory) {
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(directory, error);
  return error || space.capacity < 100 ? 100 : space.available / (space.capacity / 100);
}

uint64_t MemoryFreePercent() {
  std::ifstream file("/proc/meminfo");
  std::map<std::string, uint64_t> kib;
  for (std::string name; file >> name;
       file.ignore(std::numeric_limits<std::streamsize>::max(), '\n'))
    file >> kib[name];
  return kib["MemTotal:"] == 0 ? 100 : 100 * kib["MemAvailable:"] / kib["MemTotal:"];
}

}  // namespace

std::string HostCondition(const Execution& execution, const std::string& directory) {
  for (const AbortCondition& condition : execution.abort_when) {
    if (condition.host == AbortCondition::Host::kNone) continue;
    const bool disk = condition.host == AbortCondition::Host::kDiskFreePercent;
    const uint64_t percent = disk ? DiskFreePercent(directory) : MemoryFreePercent();
    if (percent >= condition.below) continue;
    return absl::StrCat(disk ? "disk" : "memory", "_free_percent is ", percent, ", below ",
                        condition.below);
  }
  return "";
}

}  // namespace konsul::chaos::real

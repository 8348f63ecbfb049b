#include "cmd/agent/watched_files.h"

#include <sys/stat.h>

#include <filesystem>
#include <set>
#include <system_error>

#include "absl/strings/str_cat.h"

namespace konsul::agent {

std::vector<std::string> WatchedPaths(const Config& config) {
  std::vector<std::string> paths = config.config_paths;
  paths.push_back(config.ca_file);
  for (const auto& [key, value] : config.security) {
    if (key.starts_with("tls.") && (key.ends_with("_file") || key.ends_with("_path"))) {
      paths.push_back(value);
    }
  }
  return paths;
}

std::string VersionOfFiles(const std::vector<std::string>& paths) {
  std::set<std::string> files(paths.begin(), paths.end());
  for (const std::string& path : paths) {
    std::error_code error;
    for (std::filesystem::directory_iterator it(path, error), end; !error && it != end;
         it.increment(error)) {
      // A log or pid file beside the configuration would otherwise cause reloads without end.
      for (const char* type : {".hcl", ".json", ".yaml", ".yml", ".pem", ".crt"}) {
        if (it->path().extension() == type) files.insert(it->path());
      }
    }
  }
  std::string version;
  for (const std::string& file : files) {
    struct stat info = {};
    if (stat(file.c_str(), &info) != 0 || !S_ISREG(info.st_mode)) continue;
    absl::StrAppend(&version, file, " ", info.st_ino, " ", info.st_size, " ", info.st_ctim.tv_sec,
                    ".", info.st_ctim.tv_nsec, "\n");
  }
  return version;
}

}  // namespace konsul::agent

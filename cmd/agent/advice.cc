#include "cmd/agent/advice.h"

#include <cstdint>
#include <filesystem>
#include <system_error>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/env/unix_socket.h"

namespace konsul::agent {
namespace {

std::string ForAddressInUse(absl::string_view message, const Config& config) {
  bool http = false;
  for (const env::Endpoint& each : config.HttpAddresses()) {
    if (!absl::StrContains(message, each.ToString())) continue;
    if (env::IsUnixSocket(each)) return "another process listens there, or the file is no socket";
    http = true;
  }
  int32_t port = http ? config.http_port : config.server_port;
  absl::string_view flag = http ? "-http-port" : "-server-port";
  if (absl::StrContains(message, "-serf-lan-port")) {
    port = config.serf_lan_port;
    flag = "-serf-lan-port";
  }
  if (absl::StrContains(message, "-https-port")) {
    http = true;
    port = config.https_port;
    flag = "-https-port";
  }
  if (absl::StrContains(message, "-dns-port")) {
    http = true;  // it is where clients are
    port = config.dns_port;
    flag = "-dns-port";
  }
  return absl::StrCat("another process has that port; `ss -ltnp 'sport = :", port,
                      "'` names it. Stop it, or choose another ", flag, " or ",
                      http ? "-client" : "-bind", " address");
}

// A full disk causes many different errors (LMDB reports a short write as EIO), so the file system
// is asked.
bool IsFull(const std::string& directory) {
  constexpr uintmax_t kHardlyAnything = 1 << 20;
  std::error_code error;
  std::filesystem::space_info space = std::filesystem::space(directory, error);
  return !error && space.available < kHardlyAnything;
}

bool IsAboutPort(absl::string_view message) {
  return (absl::StrContains(message, "listen on ") ||
          absl::StrContains(message, "datagrams to ")) &&
         !absl::StrContains(message, "unix://");
}

}  // namespace

std::string Advice(const absl::Status& error, const Config& config) {
  absl::string_view message = error.message();
  if (absl::StrContains(message, "oo many open files")) {
    return "let the process have more descriptors (LimitNOFILE of its service, or `ulimit -Hn`) "
           "and start again; nothing acknowledged is lost";
  }
  if (!config.data_dir.empty() && IsFull(config.data_dir)) {
    return absl::StrCat("no space left on the file system of ", config.data_dir,
                        "; make room and start again, nothing acknowledged is lost");
  }
  if (absl::StrContains(absl::AsciiStrToLower(message), "address already in use")) {
    return ForAddressInUse(message, config);
  }
  switch (error.code()) {
    case absl::StatusCode::kPermissionDenied:
      if (IsAboutPort(message)) {
        return "a port below 1024 needs the capability CAP_NET_BIND_SERVICE; a systemd service has "
               "it by AmbientCapabilities=";
      }
      return "run konsul as the user who owns it, or give that user access";
    case absl::StatusCode::kResourceExhausted:
      return "make room on that file system and start again; nothing acknowledged is lost";
    case absl::StatusCode::kDataLoss:
      return "nothing was changed. Keep a copy of the directory, check the disk; if the other "
             "servers "
             "of the cluster are healthy, they still have every acknowledged write";
    default:
      return "";
  }
}

}  // namespace konsul::agent

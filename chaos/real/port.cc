#include "chaos/real/port.h"

#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "chaos/real/process.h"
#include "core/base/status.h"

namespace konsul::chaos::real {
namespace {

constexpr const char* kMac = "02:00:00:00:00:01";

// With offloading, the kernel would leave checksums and segmentation to the receiver's driver:
// corruption would go unnoticed, and one loss would take up to 64 KiB.
absl::Status DisableOffload() {
  ethtool_value off{.cmd = ETHTOOL_STXCSUM, .data = 0};
  ifreq request{};
  std::memcpy(request.ifr_name, "eth0", sizeof("eth0"));
  request.ifr_data = reinterpret_cast<char*>(&off);
  const int any = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  const int error = ioctl(any, SIOCETHTOOL, &request) == 0 ? 0 : errno;
  close(any);
  if (error == 0) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("cannot disable checksum offloading: ", std::strerror(error)));
}

}  // namespace

absl::StatusOr<std::unique_ptr<NetworkNamespace>> ConnectMachine(const NetworkNamespace& home,
                                                                 const std::string& port,
                                                                 const std::string& ip) {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<NetworkNamespace> machine, NetworkNamespace::Create());
  const std::string pair = absl::StrCat("link add name ", port, " up type veth peer name eth0 ",
                                        "address ", kMac, " netns /proc/self/fd/3\n");
  KONSUL_RETURN_IF_ERROR(RunTool({"ip"}, pair, home, machine.get()).status());
  const std::string address =
      absl::StrCat("link set lo up\nlink set eth0 arp off up\naddress add ", ip, "/8 dev eth0\n");
  KONSUL_RETURN_IF_ERROR(RunTool({"ip"}, address, *machine).status());
  KONSUL_RETURN_IF_ERROR(DisableOffload());
  return machine;
}

}  // namespace konsul::chaos::real

// `tls ca create` and `tls cert create`.
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/output_file.h"
#include "core/base/status.h"
#include "net/tls/authority.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

constexpr uint64_t kDaysMax = 36500;

WallTime Now() { return {Duration(std::chrono::system_clock::now().time_since_epoch()).count()}; }

absl::StatusOr<Duration> LifetimeOf(const flags::Parsed& parsed, const char* default_days) {
  const auto days = flags::ParseNumber(parsed.Get("days", default_days), 1, kDaysMax);
  if (days) return static_cast<int64_t>(*days) * 24h;
  return absl::InvalidArgumentError(absl::StrCat("-days must be a number from 1 to ", kDaysMax));
}

// For flags whose value becomes part of a file name.
absl::StatusOr<std::string> NameOf(const flags::Parsed& parsed, const char* flag,
                                   const char* fallback) {
  std::string name = parsed.Get(flag, fallback);
  if (!name.empty() && !absl::StrContains(name, '/')) return name;
  return absl::InvalidArgumentError(absl::StrCat("-", flag, " must be a DNS name"));
}

bool Exists(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
}

// Never replaces a file, and leaves none behind on failure.
absl::Status WriteNew(const std::string& path, const std::string& text, mode_t mode) {
  const int fd = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (fd < 0 && errno == EEXIST) return absl::AlreadyExistsError(path + " already exists.");
  if (fd < 0) return absl::ErrnoToStatus(errno, "cannot create " + path);
  errno = ENOSPC;  // the cause of a short write, which sets no errno
  const bool written =
      write(fd, text.data(), text.size()) == static_cast<ssize_t>(text.size()) && fsync(fd) == 0;
  const int error = errno;
  close(fd);
  if (written) return SyncDirectoryOf(path);
  std::remove(path.c_str());
  return absl::ErrnoToStatus(error, "cannot write " + path);
}

// Writes STEM.pem and STEM-key.pem, both or neither, and returns the lines that report it.
absl::StatusOr<std::string> Save(const std::string& stem, const tls::KeyPair& pair) {
  const std::string certificate = stem + ".pem", key = stem + "-key.pem";
  KONSUL_RETURN_IF_ERROR(WriteNew(certificate, pair.certificate, 0644));
  const absl::Status status = WriteNew(key, pair.key, 0600);
  if (status.ok()) return absl::StrCat("==> Saved ", certificate, "\n==> Saved ", key, "\n");
  std::remove(certificate.c_str());
  return status;
}

absl::StatusOr<Outcome> RunCaCreate(const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string domain, NameOf(parsed, "domain", "consul"));
  tls::AuthorityOptions options = {.now = Now()};
  // Distinct names keep the old and the new CA apart during a rotation.
  options.common_name = parsed.Get("common-name", absl::StrCat("Konsul Agent CA ", options.now.ns));
  KONSUL_ASSIGN_OR_RETURN(options.lifetime, LifetimeOf(parsed, "1825"));
  options.permitted_domains = ValuesOf(parsed, "additional-name-constraint");
  if (parsed.GetBool("name-constraint")) {
    options.permitted_domains.insert(options.permitted_domains.end(), {domain, "localhost"});
  } else if (!options.permitted_domains.empty()) {
    return absl::InvalidArgumentError("-additional-name-constraint requires -name-constraint");
  }
  KONSUL_ASSIGN_OR_RETURN(const tls::KeyPair pair, tls::CreateAuthority(options));
  KONSUL_ASSIGN_OR_RETURN(const std::string saved, Save(domain + "-agent-ca", pair));
  return Outcome::Ok(saved);
}

absl::StatusOr<Outcome> RunCertCreate(const flags::Parsed& parsed) {
  std::vector<std::string> roles = {"server", "client", "cli"};
  std::erase_if(roles, [&](const std::string& role) { return !parsed.GetBool(role); });
  if (roles.size() != 1) {
    return absl::InvalidArgumentError("give exactly one of -server, -client and -cli");
  }
  const std::string& role = roles[0];
  if (parsed.Has("node") && role != "server") {
    return absl::InvalidArgumentError("-node requires -server");
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string domain, NameOf(parsed, "domain", "consul"));
  KONSUL_ASSIGN_OR_RETURN(const std::string datacenter, NameOf(parsed, "dc", "dc1"));
  const std::string name = absl::StrCat(role, ".", datacenter, ".", domain);
  tls::LeafOptions options = {.common_name = name,
                              .dns_names = ValuesOf(parsed, "additional-dnsname"),
                              .ip_addresses = ValuesOf(parsed, "additional-ipaddress"),
                              .now = Now()};
  KONSUL_ASSIGN_OR_RETURN(options.lifetime, LifetimeOf(parsed, "365"));
  // Scripts pass empty values for unset variables, and Consul skips them.
  std::erase(options.dns_names, "");
  std::erase(options.ip_addresses, "");
  if (parsed.Has("node")) options.dns_names.push_back(absl::StrCat(parsed.Get("node"), ".", name));
  options.dns_names.insert(options.dns_names.end(), {name, "localhost"});
  if (role != "cli") options.ip_addresses.emplace_back("127.0.0.1");

  const std::string ca_file = parsed.Get("ca", domain + "-agent-ca.pem");
  const std::string key_file = parsed.Get("key", domain + "-agent-ca-key.pem");
  tls::KeyPair authority;
  KONSUL_ASSIGN_OR_RETURN(authority.certificate, ReadFile(ca_file));
  KONSUL_ASSIGN_OR_RETURN(authority.key, ReadFile(key_file));
  const std::string files = absl::StrCat(ca_file, " and ", key_file);
  const absl::StatusOr<tls::KeyPair> pair = tls::CreateLeaf(authority, options);
  if (!pair.ok()) return Annotate(pair.status(), "Error! Cannot issue a certificate with " + files);

  std::string stem;
  for (int i = 0; stem.empty() || Exists(stem + ".pem") || Exists(stem + "-key.pem"); ++i) {
    stem = absl::StrCat(datacenter, "-", role, "-", domain, "-", i);
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string saved, Save(stem, *pair));
  constexpr char kWarning[] =
      "==> WARNING: The holder of a server certificate can join as a server and read\n"
      "    all cluster data, including ACL tokens. Install it only on servers, and\n"
      "    protect its key like the CA's.\n";
  return Outcome::Ok(
      absl::StrCat(role == "server" ? kWarning : "", "==> Using ", files, "\n", saved));
}

}  // namespace

std::vector<Command> TlsCommands() {
  const flags::Flag domain = {"domain", Kind::kString, "NAME", "Cluster domain. Default: consul."};
  return {
      {"tls ca create",
       "",
       "Create a certificate authority.\n\n"
       "Writes DOMAIN-agent-ca.pem and DOMAIN-agent-ca-key.pem to the current directory. Fails\n"
       "if either exists.",
       {domain,
        {"days", Kind::kString, "N", "Validity in days. Default: 1825."},
        {"common-name", Kind::kString, "NAME", "Subject of the CA. Default: a unique name."},
        {"name-constraint", Kind::kBool, "", "Limit the CA to names in -domain and localhost."},
        {"additional-name-constraint", Kind::kList, "DOMAIN",
         "With -name-constraint: another permitted domain. May be repeated."}},
       0,
       0,
       RunCaCreate},
      {"tls cert create",
       "",
       "Create a certificate for a server, client agent or CLI.\n\n"
       "Writes DC-ROLE-DOMAIN-N.pem and DC-ROLE-DOMAIN-N-key.pem to the current directory, with\n"
       "the first unused N. The certificate is for ROLE.DC.DOMAIN and localhost; those of agents\n"
       "are also for 127.0.0.1.",
       {{"server", Kind::kBool, "", "Create a server certificate."},
        {"client", Kind::kBool, "", "Create a client agent certificate."},
        {"cli", Kind::kBool, "", "Create a certificate for API clients."},
        {"ca", Kind::kString, "FILE", "CA certificate. Default: DOMAIN-agent-ca.pem."},
        {"key", Kind::kString, "FILE", "CA key. Default: DOMAIN-agent-ca-key.pem."},
        {"dc", Kind::kString, "NAME", "Datacenter. Default: dc1."},
        domain,
        {"node", Kind::kString, "NAME", "With -server: add the name NAME.server.DC.DOMAIN."},
        {"days", Kind::kString, "N", "Validity in days, limited by the CA's. Default: 365."},
        {"additional-dnsname", Kind::kList, "NAME", "Another DNS name. May be repeated."},
        {"additional-ipaddress", Kind::kList, "IP", "Another IP address. May be repeated."}},
       0,
       0,
       RunCertCreate}};
}

}  // namespace konsul::ctl

#include "cmd/konsul/identity.h"

#include <unistd.h>

#include <array>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"

namespace konsul::agent {
namespace {

constexpr size_t kWaitingMax = 128;
constexpr Duration kWaitMax = 10s;

// PATH is not searched: the program is given passwords.
std::string ProgramPath() {
  std::array<char, 4096> buffer{};
  const bool found = readlink("/proc/self/exe", buffer.data(), buffer.size() - 1) > 0;
  const std::string own = found ? buffer.data() : "/usr/bin/konsul";
  return own.substr(0, own.rfind('/')) + "/konsul-identity";
}

}  // namespace

IdentityProgram::IdentityProgram(const env::Env& env, env::Programs& programs)
    : clock_(env.clock), programs_(programs), path_(ProgramPath()), finished_(env.scheduler) {}

absl::StatusOr<std::string> IdentityProgram::Run(Purpose purpose, const std::string& method,
                                                 std::string request, Duration timeout) {
  Lane& lane = purpose == Purpose::kLogin ? logins_ : syncs_;
  absl::Status admitted = absl::DeadlineExceededError("");
  if (lane.waiting < kWaitingMax || lane.HasRoomFor(method)) {
    ++lane.waiting;
    admitted = finished_.Await([&] { return lane.HasRoomFor(method); }, clock_.Now() + kWaitMax);
    --lane.waiting;
  }
  if (absl::IsDeadlineExceeded(admitted))
    return absl::ResourceExhaustedError("too many LDAP and SAML logins are in progress; try again");
  if (!admitted.ok()) return admitted;
  const auto slot = lane.running.insert(method);
  absl::StatusOr<env::ProgramEnd> end = programs_.Run(
      {path_}, env::Programs::kWrittenMax, clock_.Now() + timeout, {.input = std::move(request)});
  lane.running.erase(slot);
  finished_.NotifyAll();
  if (absl::IsCancelled(end.status()) || absl::IsDeadlineExceeded(end.status()))
    return end.status();
  if (end.ok() && end->code == 0) return std::move(end->output);
  // The program silences its standard error, so this output is the dynamic loader's.
  const std::string why =
      end.ok() ? absl::StrCat("it exited with code ", end->code, ": ",
                              absl::CEscape(absl::StripAsciiWhitespace(end->output).substr(0, 300)))
               : std::string(end.status().message());
  return absl::FailedPreconditionError(absl::StrCat(
      "LDAP and SAML logins need the program konsul-identity and its libraries installed beside "
      "konsul on each server: ",
      why));
}

}  // namespace konsul::agent

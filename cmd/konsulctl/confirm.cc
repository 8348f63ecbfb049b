#include "cmd/konsulctl/confirm.h"

#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace konsul::ctl {
namespace {

struct Destructive {
  absl::string_view words;
  absl::string_view only_with;  // a flag; empty: always
  absl::string_view effect;
};

constexpr Destructive kDestructive[] = {
    {"kv delete", "recurse", "deletes all keys with this prefix"},
    {"kv schema delete", "", "deletes the schema with all its versions"},
    {"anomaly watch delete", "", "also deletes the history of its series"},
    {"edge delete", "", "also deletes the edge node's devices"},
    {"namespace delete", "", "deletes the namespace with all its data, in every datacenter"},
    {"snapshot restore", "", "replaces stored data with that of the snapshot"},
    {"leave", "", "removes the agent from the cluster and stops it"},
    {"cluster leave", "", "permanently removes a server"},
    {"cluster remove", "", "permanently removes a server"},
    {"operator raft remove-peer", "", "permanently removes a server"},
    {"acl auth-method delete", "", "also deletes the method's binding rules and tokens"},
    {"credentials rotate", "", "retires the credential, and any that it reveals"},
    {"federation remove", "", "disconnects the datacenter from all others"},
    {"dr promote", "force", "loses the writes that have not been replicated"},
    {"replication promote", "force", "loses the writes that have not been replicated"},
    {"replication conflicts", "clear", "deletes the recorded conflicts and lost writes"}};

// An interactive shell makes each command the leader of a process group; a script does not, even
// if it runs on a terminal.
bool WasTyped() {
  return isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1 &&
         tcgetpgrp(STDIN_FILENO) == getpid();
}

}  // namespace

bool MayConfirm(absl::string_view words) {
  return std::ranges::count(kDestructive, words, &Destructive::words) > 0;
}

bool Confirm(absl::string_view words, const flags::Parsed& parsed, const std::string& address) {
  const Destructive* found = std::ranges::find(kDestructive, words, &Destructive::words);
  if (found == std::end(kDestructive) || parsed.GetBool("yes") || parsed.GetBool("dry-run") ||
      (!found->only_with.empty() && !parsed.GetBool(found->only_with)) || !WasTyped()) {
    return true;
  }
  return Agrees(absl::StrCat("This ", found->effect, " (agent ", address, "). Continue?"));
}

bool Agrees(absl::string_view question) {
  if (isatty(STDIN_FILENO) != 1 || isatty(STDERR_FILENO) != 1) return false;
  std::cerr << question << " [y/N] ";
  std::string answer;
  std::getline(std::cin, answer);
  answer = absl::AsciiStrToLower(absl::StripAsciiWhitespace(answer));
  return answer == "y" || answer == "yes";
}

}  // namespace konsul::ctl

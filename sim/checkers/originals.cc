#include "sim/checkers/originals.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace konsul::checkers {

void Originals::OnFaults(Duration now, const std::set<std::string>& copied,
                         const std::set<std::string>& harmed) {
  for (const auto* names : {&copied, &harmed}) {
    for (const std::string& name : *names) nodes_.try_emplace(name);
  }
  for (auto& [name, node] : nodes_) {
    if (node.has_fault) node.harmed = now;
    if (node.has_copy) node.copy_ended = now;
    if (!node.has_copy && copied.contains(name)) {
      if (JudgedCopy(name, now) == 0) node.holdings.clear();
      ++node.copies;
      node.copied = now;
    }
    node.has_fault = harmed.contains(name);
    node.has_copy = copied.contains(name);
  }
}

void Originals::OnHarm(const std::string& node, Duration when) {
  nodes_[node].harmed = std::max(nodes_[node].harmed, when);
}

uint64_t Originals::JudgedCopy(const std::string& name, Duration now) const {
  const auto it = nodes_.find(name);
  if (it == nodes_.end()) return 0;
  const Node& node = it->second;
  const bool unharmed = !node.has_fault && node.harmed < node.copied - kRecovery;
  const bool at_risk = node.has_copy || now < node.copy_ended + kAftermath;
  return unharmed && at_risk ? node.copies : 0;
}

bool Originals::JudgesAny(Duration now) const {
  return std::ranges::any_of(nodes_,
                             [&](const auto& each) { return JudgedCopy(each.first, now) > 0; });
}

void Originals::OnAddress(const std::string& node, Duration now, const std::string& place,
                          const std::string& found, const std::string& own) {
  if (JudgedCopy(node, now) == 0) return;
  ++addresses_judged_;
  if (found != own) Report(node, absl::StrCat(place, " has it at ", found, " instead of ", own));
}

void Originals::OnHolding(const std::string& node, Duration now, const std::string& what,
                          bool present) {
  if (JudgedCopy(node, now) == 0) return;
  std::set<std::string>& holdings = nodes_[node].holdings;
  if (present) holdings.insert(what);
  if (!holdings.contains(what)) return;
  ++holdings_judged_;
  if (!present) Report(node, absl::StrCat("it has lost its ", what));
}

void Originals::Report(const std::string& node, const std::string& text) {
  findings_.Report(kOriginalUnharmed,
                   absl::StrFormat("%s was copied at %.3fs and has no other fault, but %s", node,
                                   ToSeconds(nodes_[node].copied), text));
}

}  // namespace konsul::checkers

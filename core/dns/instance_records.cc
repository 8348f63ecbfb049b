#include "core/dns/instance_records.h"

#include <set>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace konsul::dns {
namespace {

std::string KeyOf(const Record& record) {
  return absl::StrCat(static_cast<uint16_t>(record.type()), " ", record.data());
}

std::set<std::string> TagsOf(const Place& place) {
  std::set<std::string> tags;
  for (const std::string& tag : place.tags) tags.insert(absl::AsciiStrToLower(tag));
  return tags;
}

}  // namespace

void RecordSet::Add(const Record* record) {
  Member& member = members_[record];
  if (member.instances++ > 0) return;
  member.position = static_cast<uint32_t>(records.size());
  records.push_back(record);
}

void RecordSet::Remove(const Record* record) {
  Member& member = members_.at(record);
  if (--member.instances > 0) return;
  records[member.position] = records.back();
  members_.at(records.back()).position = member.position;
  records.pop_back();
  members_.erase(record);
}

RecordSet& Chosen::Of(Type type) {
  switch (type) {
    case Type::kA:
      return a;
    case Type::kAaaa:
      return aaaa;
    case Type::kSrv:
      return srv;
    case Type::kNs:
      return ns;
    case Type::kTxt:
      return txt;
    default:
      return aliases;
  }
}

InstanceRecords::InstanceRecords(const Places& places, const Naming& naming, Pace pace)
    : places_(places), naming_(naming) {
  for (const Place& place : places.all) {
    pace();
    Add(place);
  }
}

void InstanceRecords::Add(const Place& place) {
  std::vector<Chosen*> sets = {&all_};
  for (const std::string& name : TagsOf(place)) {
    Tag& tag = tags_[name];
    ++tag.instances;
    if (tag.chosen != nullptr) sets.push_back(tag.chosen.get());
  }
  const Place* previous = &place == places_.all.data() ? nullptr : &place - 1;
  for (Record& record : RecordsOfInstance(place, naming_, previous)) {
    Shared& shared = records_.try_emplace(KeyOf(record), Shared{record}).first->second;
    // The additional records describe the node, and the latest instance has its current state.
    if (shared.instances++ > 0) shared.record = std::move(record);
    for (Chosen* each : sets) each->Of(shared.record.type()).Add(&shared.record);
  }
}

void InstanceRecords::Remove(const Place& place) {
  std::vector<Chosen*> sets = {&all_};
  for (const std::string& name : TagsOf(place)) {
    Tag& tag = tags_.at(name);
    if (--tag.instances == 0) {
      tags_.erase(name);
    } else if (tag.chosen != nullptr) {
      sets.push_back(tag.chosen.get());
    }
  }
  for (const Record& record : RecordsOfInstance(place, naming_)) {
    const std::string key = KeyOf(record);
    Shared& shared = records_.at(key);
    for (Chosen* each : sets) each->Of(record.type()).Remove(&shared.record);
    if (--shared.instances == 0) records_.erase(key);
  }
}

const Chosen* InstanceRecords::Find(absl::string_view tag) const {
  if (tag.empty()) return &all_;
  const auto found = tags_.find(absl::AsciiStrToLower(tag));
  return found == tags_.end() ? &none_ : found->second.chosen.get();
}

const Chosen& InstanceRecords::WithTag(absl::string_view tag, Pace pace) {
  if (const Chosen* known = Find(tag)) return *known;
  auto chosen = std::make_unique<Chosen>();
  const auto is_tag = [&](const std::string& each) { return absl::EqualsIgnoreCase(each, tag); };
  for (const Place& place : places_.all) {
    pace();
    if (absl::c_none_of(place.tags, is_tag)) continue;
    for (const Record& record : RecordsOfInstance(place, naming_)) {
      chosen->Of(record.type()).Add(&records_.at(KeyOf(record)).record);
    }
  }
  tags_.at(absl::AsciiStrToLower(tag)).chosen = std::move(chosen);
  return *Find(tag);
}

}  // namespace konsul::dns

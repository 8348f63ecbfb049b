#include "core/snapshot/consul_entries.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/fiber/scheduler.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/schema.h"
#include "core/mesh/defaults/name.h"
#include "core/record/codec.h"
#include "core/snapshot/consul_records.h"
#include "core/snapshot/message_pack.h"
#include "core/state/table.h"

namespace konsul::snapshot {
namespace {

namespace json = boost::json;
using mesh::Entry;
using mesh::Place;

constexpr absl::string_view kProvisional = "~";  // behind all kinds

// Consumes one value that Go has marshaled into a byte string.
absl::StatusOr<json::value> Unpack(absl::string_view& bytes) {
  KONSUL_ASSIGN_OR_RETURN(auto value, MessagePackReader().Read(bytes, false));
  if (!value) return absl::InvalidArgumentError("malformed MessagePack");
  return *std::move(value);
}

bool IsLocal(const Place& name_space) {
  return name_space.text().empty() || name_space.text() == "default";
}

// A wildcard namespace, which includes the default one, always comes with a wildcard name.
bool IncludesLocal(const Place& name_space) {
  return IsLocal(name_space) || name_space.text() == "*";
}

absl::Status Add(const json::value& fields, absl::string_view key_prefix,
                 absl::string_view key_suffix, ImportedRows& rows) {
  const absl::StatusOr<Entry> entry = mesh::ParseEntry(fields, mesh::Origin::kImport);
  if (!entry.ok()) {
    return {entry.status().code(),
            absl::StripPrefix(entry.status().message(), mesh::kDecodingFailed)};
  }
  if (!mesh::Name::FromKey(entry->name).in_default()) {
    return absl::UnimplementedError(absl::StrCat("config entry ", entry->kind, " ",
                                                 mesh::InQuotes(entry->name),
                                                 ": namespaces are not imported"));
  }
  rows.push_back(
      {Entry::kTable, absl::StrCat(key_prefix, entry->Key(), key_suffix), record::Encode(*entry)});
  return absl::OkStatus();
}

absl::Status SpellTimes(json::object& source) {
  for (const char* name : {"LegacyCreateTime", "LegacyUpdateTime"}) {
    json::value* time = source.if_contains(name);
    if (time == nullptr || !time->is_string()) continue;
    KONSUL_ASSIGN_OR_RETURN(*time, TimeText(Place(time).text()));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status ImportConfigEntry(const json::value& record, ImportedRows& rows) {
  absl::string_view bytes = Place(&record).text();
  KONSUL_ASSIGN_OR_RETURN(const json::value kind, Unpack(bytes));
  const absl::string_view kind_name = Place(&kind).text();
  if (!mesh::CheckKind(kind_name).ok()) {
    return absl::UnimplementedError(absl::StrCat("ConfigEntry ", mesh::InQuotes(kind_name)));
  }
  KONSUL_ASSIGN_OR_RETURN(json::value request, Unpack(bytes));
  json::value fields = request.is_object() ? std::move(request.get_object()["Entry"]) : nullptr;
  if (fields.is_string()) {
    bytes = Place(&fields).text();
    KONSUL_ASSIGN_OR_RETURN(fields, Unpack(bytes));
  }
  if (!fields.is_object()) return absl::InvalidArgumentError("it has no entry");
  fields.get_object()["Kind"] = kind;
  // Other partitions have no callers here, so their sources can be left out safely.
  absl::Status skipped;
  if (json::value* sources = fields.get_object().if_contains("Sources");
      sources != nullptr && sources->is_array()) {
    json::array kept;
    for (json::value& each : sources->get_array()) {
      const Place source(&each);
      // Konsul cannot rank it below the wildcard of the default namespace.
      if (source["Namespace"].text() == "*" || Place(&fields)["Namespace"].text() == "*") {
        return absl::InvalidArgumentError("an intention has a wildcard namespace");
      }
      if (!each.is_object() || !IsLocal(source["Partition"]) ||
          source["SamenessGroup"].size() > 0) {
        skipped = absl::UnimplementedError(
            "ConfigEntry with intentions of a partition or sameness group");
        continue;
      }
      KONSUL_RETURN_IF_ERROR(SpellTimes(each.get_object()));
      kept.push_back(std::move(each));
    }
    if (kept.empty()) return skipped;
    *sources = std::move(kept);
  }
  const absl::Status added = Add(fields, "", "", rows);
  if (added.ok()) return skipped;
  // The other kinds only route traffic, which intentions still restrict.
  if (absl::IsUnimplemented(added) || kind_name == mesh::kServiceIntentions ||
      kind_name == "mesh") {
    return added;
  }
  return absl::UnimplementedError(absl::StrCat("ConfigEntry ", kind_name, " ",
                                               mesh::InQuotes(Place(&fields)["Name"].text()), ": ",
                                               added.message()));
}

absl::Status ImportIntention(const json::value& record, ImportedRows& rows) {
  if (!record.is_object()) return absl::InvalidArgumentError("it is not an object");
  const Place old(&record);
  if (!IncludesLocal(old["SourceNS"]) || !IncludesLocal(old["DestinationNS"])) {
    return absl::UnimplementedError("Intention of a peer or namespace");
  }
  constexpr std::pair<const char*, const char*> kRenamed[] = {
      {"SourceName", "Name"},           {"Action", "Action"},
      {"Description", "Description"},   {"ID", "LegacyID"},
      {"Meta", "LegacyMeta"},           {"CreatedAt", "LegacyCreateTime"},
      {"UpdatedAt", "LegacyUpdateTime"}};
  json::object source, entry;
  for (const auto& [from, to] : kRenamed) {
    if (const json::value* value = record.get_object().if_contains(from)) source[to] = *value;
  }
  KONSUL_RETURN_IF_ERROR(SpellTimes(source));
  entry["Kind"] = std::string(mesh::kServiceIntentions);
  entry["Name"] = std::string(old["DestinationName"].text());
  entry["Sources"] = std::move(source);
  // Of intentions that differ only in wildcard namespaces or in case, the first in this order
  // stays.
  const std::string rank =
      absl::StrCat(absl::string_view("\0", 1), old["DestinationNS"].text() == "*" ? 1 : 0,
                   old["SourceNS"].text() == "*" ? 1 : 0, old["Action"].text() == "deny" ? 0 : 1,
                   old["ID"].text());
  return Add(entry, kProvisional, rank, rows);
}

absl::Status MergeIntentions(std::map<std::pair<state::Table, std::string>, std::string>& rows,
                             fiber::Scheduler& scheduler) {
  auto row = rows.lower_bound({Entry::kTable, std::string(kProvisional)});
  const auto starts_with = [&](absl::string_view prefix) {
    return row != rows.end() && row->first.first == Entry::kTable &&
           absl::StartsWith(row->first.second, prefix);
  };
  while (starts_with(kProvisional)) {
    KONSUL_RETURN_IF_ERROR(scheduler.YieldInBackground());
    KONSUL_ASSIGN_OR_RETURN(const Entry first, record::Decode<Entry>(row->second));
    const std::string prefix = absl::StrCat(kProvisional, first.Key(), absl::string_view("\0", 1));
    json::array sources;
    std::set<std::string> seen;
    for (; starts_with(prefix); row = rows.erase(row)) {
      KONSUL_ASSIGN_OR_RETURN(const Entry each, record::Decode<Entry>(row->second));
      json::value source = each.Json().at("Sources").at(0);
      if (!seen.insert(absl::AsciiStrToLower(Place(&source)["Name"].text())).second) continue;
      sources.push_back(std::move(source));
    }
    json::object entry = first.Json();
    entry["Sources"] = std::move(sources);
    ImportedRows merged;
    KONSUL_RETURN_IF_ERROR(Add(entry, "", "", merged));
    // An entry of Consul 1.9 or later supersedes them.
    rows.emplace(std::pair(Entry::kTable, first.Key()), std::move(merged.front().value));
  }
  return absl::OkStatus();
}

}  // namespace konsul::snapshot

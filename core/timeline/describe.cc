#include "core/timeline/describe.h"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "core/anomaly/store/runs.h"
#include "core/api/federation.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/catalog/roles.h"
#include "core/mesh/config/entry.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/record/text.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::timeline {
namespace {

// konsulctl drops a leading slash, and takes a leading dash for a flag.
std::string KeyArgument(absl::string_view key) {
  return ShellWord(
      absl::StrCat(absl::StartsWith(key, "/") || absl::StartsWith(key, "-") ? "/" : "", key));
}

// By path. Items with a name, such as the sources of intentions, are matched by that.
void Flatten(record::JsonView value, const std::string& path, record::Texts& out) {
  if (value.Value().is_object()) {
    for (const auto& [name, member] : value.Members()) {
      if (path.empty() && (name == "Kind" || name == "Name" || name.ends_with("Index"))) continue;
      if (path.starts_with("Sources[") && path.ends_with(']') &&
          (name == "Name" || name == "Precedence" || name == "Type" || name.starts_with("Legacy")))
        continue;
      Flatten(member, absl::StrCat(path, path.empty() ? "" : ".", name.substr(0, 64)), out);
    }
  } else if (value.At("/0").Value().is_object()) {
    int position = 0;
    for (const record::JsonView item : value.List())
      Flatten(
          item,
          absl::StrCat(path, "[", item["Name"].Text(absl::StrCat(position++)).substr(0, 64), "]"),
          out);
  } else if (!value.IsEmpty()) {
    out[path] = value.Value().is_double() ? record::FormatDecimal(value.Number())
                                          : boost::json::serialize(value.Value());
  }
}

// Such as `Port: 80 -> 81`.
std::string Difference(const boost::json::value& before, const boost::json::value& after) {
  record::Texts from, to;
  Flatten(record::JsonView(before), "", from);
  Flatten(record::JsonView(after), "", to);
  for (const auto& [path, text] : from) to.try_emplace(path);
  const auto shown = [](const std::string& text) {
    return text.empty() ? "unset" : text.size() > 64 ? text.substr(0, 64) + "..." : text;
  };
  std::string out;
  for (const auto& [path, text] : to) {
    if (from[path] == text) continue;
    if (out.size() > catalog::kHistoryOutputMax) return out + ", ...";
    absl::StrAppend(&out, out.empty() ? "" : ", ", path, ": ", shown(from[path]), " -> ",
                    shown(text));
  }
  return out;
}

boost::json::value JsonOf(const catalog::Service& service) {
  record::JsonWriter json(false);
  record::WriteJson(service, json);
  return record::ParseJson(json.Take()).value_or(nullptr);
}

bool IsPrimary(absl::string_view role) {
  return role == catalog::kPrimaryTag || role == catalog::kMultiPrimaryTag;
}

void DescribeUpdate(catalog::Service before, const catalog::Service& after, bool has_roles,
                    Change& out) {
  const std::string who = absl::StrCat(after.id, " on ", after.node);
  const absl::string_view from = catalog::RoleIn(before.tags), to = catalog::RoleIn(after.tags);
  const bool is_hold =
      before.meta.contains(catalog::kHoldMeta) != after.meta.contains(catalog::kHoldMeta);
  before.tags = after.tags;
  out.only_tags = state::SameRow(std::move(before), after);
  const bool follows_role = has_roles && out.only_tags && from != to;
  out.object = out.instance = after.Key();
  if (follows_role && IsPrimary(from) != IsPrimary(to)) {
    out.kind = "health";
    out.summary = who + (IsPrimary(to) ? " became a primary" : " is no longer a working primary");
    out.object = "primary " + state::ServiceNameKey(after.name);
    out.effect = IsPrimary(to) ? Change::Effect::kRecovers : Change::Effect::kFails;
    out.weight = IsPrimary(to) ? 0 : 0.4;
    out.of_primary = true;
    out.only_tags = false;
    return;
  }
  out.kind = "update";
  out.summary = who + " was updated";
  if (follows_role || is_hold) return;
  out.hint = "Register its previous definition again";
  out.weight = 0.6;
}

}  // namespace

std::string FormatTime(Duration time) {
  return time <= Duration::zero() ? "" : record::FormatRfc3339({time.count()});
}

Describer::Describer(const api::Node& node) {
  if (node.scope != 0) flags_ = namespace_flag_ = " -namespace=" + node.name_space;
  if (node.datacenters != nullptr && !node.datacenters->Others().empty())
    flags_ += " -datacenter=" + ShellWord(node.options.datacenter);
}

Change Describer::OfHealth(const catalog::HealthChange& row) const {
  const bool of_node = row.service_id.empty(), fails = row.status == catalog::kCritical;
  const std::string who =
      of_node ? "node " + row.node : absl::StrCat(row.service_id, " on ", row.node);
  Change out{.index = row.index,
             .time = row.time,
             .detail = row.output,
             .instance = state::ServiceKey(row.node, row.service_id)};
  out.object = out.instance + '\0';
  if (row.check.empty()) {
    const bool leaves = row.status == catalog::kDeregistered;
    out.kind = "registration";
    out.summary = absl::StrCat(who, " was ", row.status);
    out.effect = leaves ? Change::Effect::kLeaves : Change::Effect::kArrives;
    out.weight = leaves ? 0.9 : 0.3;
    out.affects_callers = leaves;
    out.of_primary = row.was_primary;
    return out;
  }
  out.object += row.check + '\0';
  out.effect = fails ? Change::Effect::kFails : Change::Effect::kRecovers;
  out.weight = !fails ? 0 : of_node ? 1 : 0.4;
  if (!catalog::IsMaintenance(row.check)) {
    out.kind = "health";
    out.summary = absl::StrCat(who, ": check ", row.check, " is ", row.status);
    return out;
  }
  out.kind = "maintenance";
  out.summary = absl::StrCat(who, fails ? " entered" : " left", " maintenance");
  if (!fails) return out;
  out.weight = 1;
  if (absl::string_view run = row.check; absl::ConsumePrefix(&run, remedy::kHoldCheck)) {
    out.undo = absl::StrCat("konsulctl remediation cancel", flags_, " ",
                            ShellWord(run.substr(0, run.find('.'))));
    out.weight = 0;
    return out;
  }
  out.undo = "konsulctl maint -disable";
  if (!of_node)
    absl::StrAppend(&out.undo, namespace_flag_, " -service=", ShellWord(row.service_id));
  out.hint = "Run this on node " + row.node;
  return out;
}

Change Describer::OfKey(absl::string_view key, uint64_t index, const char* verb,
                        absl::string_view prefix) const {
  return {.index = index,
          .kind = "kv",
          .summary = absl::StrCat("key ", key, " was ", verb),
          .hint = absl::StrCat("No history. To record it: konsulctl kv history-rule write", flags_,
                               " ", KeyArgument(prefix)),
          .object = absl::StrCat("key ", key),
          .weight = 1};
}

Change Describer::OfKey(const history::Version& version) const {
  const char* verb = version.deleted ? "deleted" : version.before.empty() ? "created" : "updated";
  Change out = OfKey(version.key, version.stamp.index, verb, "");
  out.time = Duration(version.stamp.time);
  const history::Author& author = version.author;
  out.detail = absl::StrCat(author.accessor.empty() ? "" : "by token " + author.accessor + " ",
                            author.address.empty() ? "" : "from " + author.address);
  out.hint.clear();
  out.undo = absl::StrCat("konsulctl kv rollback", flags_, " -at=", out.index - 1, " -yes ",
                          KeyArgument(version.key));
  return out;
}

absl::StatusOr<Change> Describer::OfEntry(const Revision& revision) const {
  mesh::Entry entry;
  boost::json::value before, after;
  for (const auto& [row, json] :
       {std::pair(&revision.before, &before), std::pair(&revision.after, &after)}) {
    if (row->empty()) continue;
    KONSUL_ASSIGN_OR_RETURN(entry, record::Decode<mesh::Entry>(*row));
    *json = entry.Shown();
    entry.name = std::string(json->at("Name").get_string());
    // Details reach alert destinations.
    for (const char* secret : {"PrivateKey", "JSONWebKeySet"}) json->get_object().erase(secret);
  }
  const std::string name = absl::StrCat(entry.kind, "/", entry.name);
  return Change{
      .index = revision.index,
      .time = revision.time,
      .kind = entry.kind == mesh::kServiceIntentions ? "intention" : "config",
      .summary = absl::StrCat(name, " was ",
                              after.is_null()    ? "deleted"
                              : before.is_null() ? "created"
                                                 : "updated"),
      .detail = Difference(before, after),
      .undo = absl::StrCat("konsulctl config rollback", flags_, " -kind=", ShellWord(entry.kind),
                           " -name=", ShellWord(entry.name), " -before=", revision.index, " -yes"),
      .object = name,
      .weight = 0.9,
      .affects_callers = true};
}

absl::StatusOr<Change> Describer::OfService(const Revision& revision, const catalog::Service& after,
                                            bool has_roles) {
  Change out{.index = revision.index, .time = revision.time};
  catalog::Service before;
  if (!revision.before.empty()) {
    KONSUL_ASSIGN_OR_RETURN(before, record::Decode<catalog::Service>(revision.before));
    out.detail = Difference(JsonOf(before), JsonOf(after));
  }
  if (revision.version.empty()) {
    DescribeUpdate(before, after, has_roles, out);
    return out;
  }
  out.kind = "deployment";
  out.summary = absl::StrCat("version ", revision.version, " of ", after.name,
                             " was deployed, first on ", after.node);
  if (!revision.previous_version.empty())
    out.hint = absl::StrCat("Deploy version ", revision.previous_version, " again");
  out.object = "version " + after.name;
  out.weight = revision.previous_version.empty() ? 0.5 : 1;
  return out;
}

}  // namespace konsul::timeline

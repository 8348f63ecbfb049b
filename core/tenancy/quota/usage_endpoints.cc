// /v1/usage, with its settings and budgets (docs/reference/api/metering.md).
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cmath>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/time/time.h"
#include "core/acl/endpoints.h"
#include "core/api/execute.h"
#include "core/api/namespaces.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"
#include "core/state/rows.h"
#include "core/tenancy/quota/feature.h"
#include "core/tenancy/quota/report.h"
#include "core/tenancy/quota/rights.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::quota {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

constexpr double kMoneyMax = 1e12;
constexpr std::pair<const char*, uint64_t Settings::*> kPrices[] = {
    {"MillionReads", &Settings::million_reads},
    {"MillionWrites", &Settings::million_writes},
    {"GiBMonth", &Settings::gib_month},
    {"InstanceMonth", &Settings::instance_month}};

absl::StatusOr<uint64_t> ReadTime(const http::Request& request, absl::string_view name,
                                  uint64_t fallback) {
  const absl::string_view text = request.Query(name).value_or("");
  if (text.empty()) return fallback;
  absl::Time time;
  if ((!absl::ParseTime("%Y-%m-%d", text, &time, nullptr) &&
       !absl::ParseTime(absl::RFC3339_full, text, &time, nullptr)) ||
      absl::ToUnixSeconds(time) < 0 || absl::ToUnixSeconds(time) > UINT32_MAX) {
    return absl::InvalidArgumentError(
        absl::StrCat("Invalid ", name,
                     ": use a date such as 2026-01-31, or a time such as 2026-01-31T12:00:00Z"));
  }
  return static_cast<uint64_t>(absl::ToUnixSeconds(time));
}

// The first choice is the default.
absl::StatusOr<bool> IsSecond(const http::Request& request, absl::string_view name,
                              absl::string_view first, absl::string_view second) {
  const absl::string_view text = request.Query(name).value_or(first);
  if (text == first || text == second) return text == second;
  return absl::InvalidArgumentError(
      absl::StrCat("Invalid ", name, ": use ", first, " or ", second));
}

absl::StatusOr<Selection> ReadSelection(const http::Request& request, uint64_t now) {
  KONSUL_ASSIGN_OR_RETURN(const bool hourly, IsSecond(request, "step", "day", "hour"));
  KONSUL_ASSIGN_OR_RETURN(bool services, IsSecond(request, "by", "namespace", "service"));
  services |= request.HasQuery("service");
  if (services && hourly) {
    return absl::InvalidArgumentError("Invalid step: the usage of services is kept by day");
  }
  Selection selection{.buckets = services ? kOfServices
                                 : hourly ? kHourly
                                          : kDaily,
                      .points = !services || request.HasQuery("step")};
  KONSUL_ASSIGN_OR_RETURN(selection.from, ReadTime(request, "from", StartOfMonth(now)));
  KONSUL_ASSIGN_OR_RETURN(selection.to, ReadTime(request, "to", now + 1));
  if (selection.from >= selection.to) {
    return absl::InvalidArgumentError("Invalid range: from must be before to");
  }
  return selection;
}

struct Line {
  std::string service;
  bool deleted;
  Series series;
};

// Ascending by namespace and service.
absl::StatusOr<std::vector<Line>> VisibleLines(const Call& call, const api::FrozenTables& tables,
                                               absl::string_view name,
                                               std::map<std::string, Series> report) {
  const bool is_operator = IsOperator(call, api::Access::kRead);
  const std::string wanted = absl::AsciiStrToLower(call.request.Query("service").value_or(""));
  std::vector<Line> lines;
  for (auto& [subject, series] : report) {
    const std::string service = subject.substr(kSubjectPrefixSize);
    if ((name != api::kAllNamespaces && name != series.name_space) ||
        (!wanted.empty() && wanted != service)) {
      continue;
    }
    KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(tables, series.name_space));
    const bool deleted = !space || !absl::StartsWith(subject, SubjectOf(space->id));
    if (!is_operator) {
      const auto rights = deleted || space->id == 0 ? nullptr : RightsIn(call, space->name);
      if (rights == nullptr ||
          (!service.empty() && !rights->authorizer.Reads(api::Resource::kService, service))) {
        continue;
      }
    }
    lines.push_back({service, deleted, std::move(series)});
  }
  absl::c_stable_sort(lines, [&](const Line& a, const Line& b) {
    tables.Work(api::LongReads::kRowBytes / 8).IgnoreError();  // the caller checks the status
    return a.series.name_space < b.series.name_space;
  });
  return lines;
}

void WriteAmounts(const Amounts& amounts, const Settings& prices, JsonWriter& json) {
  json.Add("Reads", amounts.reads);
  json.Add("Writes", amounts.writes);
  json.Add("GiBHours", amounts.gib_hours);
  json.Add("InstanceHours", amounts.instance_hours);
  json.Add("Cost", amounts.Cost(prices));
}

void WriteTotal(const Amounts& amounts, const Settings& prices, JsonWriter& json) {
  json.Key("Total");
  json.BeginObject();
  WriteAmounts(amounts, prices, json);
  json.EndObject();
}

// Spreadsheets run a cell that starts with one of these, even in quotes.
std::string Cell(absl::string_view text) {
  const bool formula = !text.empty() && absl::StrContains("=+-@\t\r\n ", text.front());
  if (!formula && text.find_first_of(",;\"\t\r\n") == absl::string_view::npos) {
    return std::string(text);
  }
  return absl::StrCat(formula ? "\"'" : "\"", absl::StrReplaceAll(text, {{"\"", "\"\""}}), "\"");
}

Answer CsvReply(const api::FrozenTables& tables, const std::vector<Line>& lines,
                const Settings& prices) {
  std::string csv =
      "Time,Namespace,Deleted,Service,Reads,Writes,GiBHours,InstanceHours,Cost,Currency\r\n";
  for (const Line& line : lines) {
    const auto add = [&](uint64_t time, const Amounts& each) {
      absl::StrAppendFormat(&csv, "%s,%s,%s,%s,%d,%d,%.9f,%.6f,%.6f,%s\r\n", FormatTime(time),
                            Cell(line.series.name_space), line.deleted ? "true" : "false",
                            Cell(line.service), each.reads, each.writes, each.gib_hours,
                            each.instance_hours, each.Cost(prices), prices.currency);
    };
    if (line.series.points.empty()) add(0, line.series.total);
    for (const auto& [time, amounts] : line.series.points) add(time, amounts);
    KONSUL_RETURN_IF_ERROR(tables.Work(256 * (1 + line.series.points.size())));
  }
  http::Response response{.body = std::move(csv)};
  response.headers.Set("Content-Type", "text/csv; charset=utf-8");
  response.headers.Set("Content-Disposition", "attachment; filename=\"usage.csv\"");
  return response;
}

Answer ReadUsage(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string name, RequestedNamespace(call));
  const uint64_t now = Now(call.node.env);
  KONSUL_ASSIGN_OR_RETURN(Selection selection, ReadSelection(call.request, now));
  KONSUL_ASSIGN_OR_RETURN(const bool csv, IsSecond(call.request, "format", "json", "csv"));
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTables(call));
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(*tables));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t observed, ObservedSince(*tables));
  // Without a namespace of this name, all rows are searched for deleted ones.
  KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(*tables, name));
  if (space) {
    selection.prefix =
        SubjectOf(space->id, absl::AsciiStrToLower(call.request.Query("service").value_or(""))
                                 .substr(0, kServiceNameMax));
  }
  KONSUL_ASSIGN_OR_RETURN(auto report, Report(*tables, settings, now, selection));
  KONSUL_ASSIGN_OR_RETURN(const auto lines, VisibleLines(call, *tables, name, std::move(report)));
  KONSUL_RETURN_IF_ERROR(tables->status());
  if (csv) return CsvReply(*tables, lines, settings);
  JsonWriter json(call.request.HasQuery("pretty"));
  json.BeginObject();
  json.Add("From", FormatTime(selection.from));
  json.Add("To", FormatTime(selection.to));
  json.Add("Currency", settings.currency);
  json.Add("ObservedSince", FormatTime(observed));
  Amounts total;
  for (const Line& line : lines) total += line.series.total;
  WriteTotal(total, settings, json);
  json.Key("Rows");
  json.BeginArray();
  for (const Line& line : lines) {
    json.BeginObject();
    json.Add("Namespace", line.series.name_space);
    json.Add("Deleted", line.deleted);
    if (!line.service.empty()) json.Add("Service", line.service);
    WriteTotal(line.series.total, settings, json);
    if (selection.points) {
      json.Key("Points");
      json.BeginArray();
      for (const auto& [time, amounts] : line.series.points) {
        json.BeginObject();
        json.Add("Time", FormatTime(time));
        WriteAmounts(amounts, settings, json);
        json.EndObject();
      }
      json.EndArray();
    }
    json.EndObject();
    KONSUL_RETURN_IF_ERROR(tables->Work(256 * (1 + line.series.points.size())));
  }
  json.EndArray();
  json.EndObject();
  return http::Response::Json(200, json.Take());
}

http::Response SettingsReply(const Call& call, const Settings& settings) {
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Currency", settings.currency);
    json.Key("Prices");
    json.BeginObject();
    for (const auto& [name, member] : kPrices) {
      json.Add(name, static_cast<double>(settings.*member) / kMicros);
    }
    json.EndObject();
    json.Add("FlushInterval", record::FormatDuration(settings.interval));
    json.Add("RetentionDays", settings.retention_days);
    json.EndObject();
  });
}

Answer ReadSettings(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTables(call));
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(*tables));
  return SettingsReply(call, settings);
}

// `object` is one. A missing or null member leaves `micros` as it is.
absl::Status ReadMoney(const boost::json::value& object, absl::string_view name, uint64_t& micros) {
  for (const auto& member : object.get_object()) {
    const boost::json::value& value = member.value();
    if (!absl::EqualsIgnoreCase(std::string(member.key()), name) || value.is_null()) continue;
    const double amount = value.is_number() ? value.to_number<double>() : -1;
    if (amount < 0 || amount > kMoneyMax) {
      return absl::InvalidArgumentError(absl::StrCat(name, " must be a number from 0 to 1e12"));
    }
    micros = static_cast<uint64_t>(std::llround(amount * kMicros));
  }
  return absl::OkStatus();
}

absl::Status Merge(const boost::json::value& body, Settings& settings) {
  record::JsonReader reader(body);
  reader.Known({"Currency", "Prices", "FlushInterval", "RetentionDays"});
  reader.Read("Currency", settings.currency);
  reader.Read("FlushInterval", settings.interval);
  reader.Read("RetentionDays", settings.retention_days);
  const boost::json::value* prices = reader.Object("Prices");
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (prices != nullptr) {
    std::vector<absl::string_view> names;
    for (const auto& [name, member] : kPrices) {
      names.emplace_back(name);
      KONSUL_RETURN_IF_ERROR(ReadMoney(*prices, name, settings.*member));
    }
    record::JsonReader members(*prices);
    members.Known(names);
    KONSUL_RETURN_IF_ERROR(record::Within("Prices", members.status()));
  }
  return settings.Validate();
}

Answer UpdateSettings(Call& call) {
  constexpr int kAttempts = 8;
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, acl::ReadBody(call));
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    KONSUL_RETURN_IF_ERROR(
        call.node.consensus.ReadBarrier(server::Consistency::kDefault, call.node.ReadDeadline())
            .status());
    KONSUL_ASSIGN_OR_RETURN(Settings settings, SettingsOf(*call.node.store.Read()));
    KONSUL_RETURN_IF_ERROR(Merge(body, settings));
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                            api::ExecuteAsServer(call.node, SetSettings{settings}));
    if (outcome.success) return SettingsReply(call, settings);
  }
  return absl::FailedPreconditionError("The settings keep changing; try again");
}

Answer ListBudgets(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTables(call));
  const uint64_t now = Now(call.node.env);
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(*tables));
  KONSUL_ASSIGN_OR_RETURN(std::vector<Budget> budgets, Budgets(*tables, now));
  KONSUL_RETURN_IF_ERROR(tables->status());
  call.caller.filtered |= std::erase_if(budgets, [&](const Budget& each) {
                            return !SeesUsage(call, each.name_space);
                          }) > 0;
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    for (const Budget& each : budgets) {
      json.BeginObject();
      json.Add("Namespace", each.name_space);
      json.Add("Month", FormatTime(now).substr(0, 7));
      json.Add("Currency", settings.currency);
      json.Add("Amount", each.amount);
      json.Add("Spent", each.spent);
      json.Add("Forecast", each.forecast);
      json.Add("State", each.State());
      json.EndObject();
    }
    json.EndArray();
  });
}

Answer SetBudget(Call& call) {
  Settings row{.key = absl::AsciiStrToLower(call.rest)};
  KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(row.key));
  if (call.request.method == "PUT") {
    KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, acl::ReadBody(call));
    record::JsonReader reader(body);
    reader.Known({"Amount"});
    KONSUL_RETURN_IF_ERROR(reader.status());
    KONSUL_RETURN_IF_ERROR(ReadMoney(body, "Amount", row.budget));
    if (row.budget == 0) {
      return absl::InvalidArgumentError("Amount must be above 0; DELETE removes a budget");
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                          api::ExecuteAsServer(call.node, SetSettings{row}));
  if (!outcome.success) return absl::NotFoundError(api::NoSuchNamespace(row.key).message());
  return api::BoolReply(call.request, true);
}

}  // namespace

api::Endpoints UsageEndpoints() {
  constexpr api::Reads kReads = api::Reads::kConsistency;
  return {
      {"GET",
       "/v1/usage",
       "usageRead",
       "Report metered use and its cost.",
       api::kAnyToken,
       &ReadUsage,
       kReads,
       {"ns", "from", "to", "step", "by", "service", "format"}},
      {"GET", "/v1/usage/settings", "usageSettings", "Read the price list and metering settings.",
       api::kAnyToken, &ReadSettings, kReads},
      {"PUT", "/v1/usage/settings", "usageConfigure",
       "Update the price list and metering settings.", api::kOperatorWrite, &UpdateSettings},
      {"GET", "/v1/usage/budgets", "usageBudgetList", "List budgets with this month's cost.",
       api::kAnyToken, &ListBudgets, kReads},
      {"PUT", "/v1/usage/budget/{name}", "usageBudgetSet", "Set a namespace's monthly budget.",
       api::kOperatorWrite, &SetBudget},
      {"DELETE", "/v1/usage/budget/{name}", "usageBudgetDelete", "Remove a namespace's budget.",
       api::kOperatorWrite, &SetBudget},
  };
}

}  // namespace konsul::quota

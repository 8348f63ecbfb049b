#include "cmd/konsulctl/quota.h"

#include <boost/json.hpp>
#include <cmath>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/durations.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/object_commands.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using boost::json::object;
using flags::Kind;
using flags::Parsed;
using Result = absl::StatusOr<Outcome>;
using Rows = std::vector<std::vector<std::string>>;
using Query = std::vector<http::QueryParameter>;
using record::JsonView;

// A flag, and the member of the request that it sets.
struct Setting {
  const char *flag, *member, *help;
};
constexpr Setting kLimits[] = {
    {"rate", "RequestsPerSecond", "Requests per second on each server; 0 is unlimited."},
    {"burst", "Burst", "Requests allowed at once; 0 is one second of the rate."},
    {"watches", "Watches", "Blocking queries and streams on each server; 0 is unlimited."}};
constexpr Setting kPrices[] = {
    {"million-reads", "MillionReads", "Price of a million reads."},
    {"million-writes", "MillionWrites", "Price of a million writes."},
    {"gib-month", "GiBMonth", "Price of one GiB stored for a month."},
    {"instance-month", "InstanceMonth", "Price of one service instance for a month."}};

flags::Flag Option(const char* name, const char* placeholder, const char* help) {
  return {name, Kind::kString, placeholder, help, {}};
}

double Decimal(const object& whole, const char* key) {
  const JsonView part(whole, key);
  return part.Value().is_number() ? part.Number() : 0;
}

std::string Fixed(const object& whole, const char* key) {
  return absl::StrFormat("%.2f", Decimal(whole, key));
}

absl::StatusOr<double> ReadAmount(const std::string& what, const std::string& text) {
  double amount = 0;
  if (absl::SimpleAtod(text, &amount) && std::isfinite(amount) && amount >= 0) return amount;
  return absl::InvalidArgumentError(absl::StrCat(what, " must be an amount such as 12.50"));
}

absl::Status SetNumber(const Parsed& parsed, const char* flag, const char* member, object& body) {
  if (!parsed.Has(flag)) return absl::OkStatus();
  const auto number = flags::ParseNumber(parsed.Get(flag), 0, INT64_MAX);
  if (!number)
    return absl::InvalidArgumentError(absl::StrCat("-", flag, " must be a whole number"));
  body[member] = *number;
  return absl::OkStatus();
}

// Shows the response with `show`, unless JSON is wanted. An array is passed as {"Items": [...]}.
Result Show(const Parsed& parsed, const absl::StatusOr<http::Response>& reply,
            std::string (*show)(const object&)) {
  KONSUL_RETURN_IF_ERROR(reply.status());
  if (reply->status != 200) return UnexpectedReply(*reply);
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply->body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(
      const object value,
      ParseObject(reply->body.starts_with('{') ? reply->body
                                               : absl::StrCat("{\"Items\":", reply->body, "}")));
  return Outcome::Ok(show(value));
}

std::string Limit(const object& limits, const char* key) {
  return Number(limits, key) == 0 ? "-" : absl::StrCat(Number(limits, key));
}

std::string QuotaText(const object& quota) {
  const object limits = JsonView(quota, "Limits").Object(), use = JsonView(quota, "Use").Object();
  const object refused = JsonView(quota, "Refused").Object();
  const auto number = [](const object& of, const char* key) {
    return absl::StrCat(Number(of, key));
  };
  Rows head = {{"Namespace:", Text(quota, "Namespace")}};
  if (quota.contains("AccessorID")) head.push_back({"AccessorID:", Text(quota, "AccessorID")});
  if (quota.contains("Server")) head.push_back({"Server:", Text(quota, "Server")});
  head.push_back({"Suspended:", Bool(JsonView(quota, "Operator").Object(), "Suspended")
                                    ? "true, by an operator"
                                : Bool(quota, "Suspended") ? "true"
                                                           : "false"});
  return absl::StrCat(Table(head), "\n",
                      Table({{"Quota", "Use", "Limit", "Refused"},
                             {"RequestsPerSecond", number(use, "RequestsPerSecond"),
                              Limit(limits, "RequestsPerSecond"), number(refused, "Rate")},
                             {"Burst", "", Limit(limits, "Burst"), ""},
                             {"Watches", number(use, "Watches"), Limit(limits, "Watches"),
                              number(refused, "Watches")}}));
}

std::string TokenPath(const Parsed& parsed) { return "/v1/quota/token/" + parsed.positional[0]; }

Result ShowQuota(Api& api, const Parsed& parsed) {
  return Show(parsed, api.Call("GET", parsed.positional.empty() ? "/v1/quota" : TokenPath(parsed)),
              QuotaText);
}

Result ListQuotas(Api& api, const Parsed& parsed) {
  return Show(parsed, api.Call("GET", "/v1/quota/tokens"), [](const object& list) {
    Rows rows = {
        {"AccessorID", "Namespace", "Rate", "Burst", "Watches", "Suspended", "Description"}};
    for (const object& each : Objects(list, "Items")) {
      const object limits = JsonView(each, "Limits").Object();
      rows.push_back({Text(each, "AccessorID"), Text(each, "Namespace"),
                      Limit(limits, "RequestsPerSecond"), Limit(limits, "Burst"),
                      Limit(limits, "Watches"), Bool(each, "Suspended") ? "true" : "false",
                      Text(each, "Description")});
    }
    return ListTable(rows, "tokens with limits");
  });
}

Result SetQuota(Api& api, const Parsed& parsed) {
  object body;
  for (const Setting& each : kLimits) {
    KONSUL_RETURN_IF_ERROR(SetNumber(parsed, each.flag, each.member, body));
  }
  if (body.empty()) return absl::InvalidArgumentError("Give -rate, -burst or -watches");
  return Show(parsed, api.Call("PUT", TokenPath(parsed), {}, boost::json::serialize(body)),
              QuotaText);
}

Result Suspend(Api& api, const Parsed& parsed) {
  return Show(parsed, api.Call("PUT", TokenPath(parsed), {}, R"({"Suspended":true})"), QuotaText);
}

Result Resume(Api& api, const Parsed& parsed) {
  const auto reply = api.Call("PUT", TokenPath(parsed), {}, R"({"Suspended":false})");
  if (reply.ok() && Bool(ParseObject(reply->body).value_or(object()), "Suspended")) {
    return Outcome::Failed("Error! An operator has suspended this token, and has to resume it");
  }
  return Show(parsed, reply, QuotaText);
}

Result ClearQuota(Api& api, const Parsed& parsed) {
  return Show(parsed, api.Call("DELETE", TokenPath(parsed)),
              [](const object&) { return std::string("Limits removed\n"); });
}

Query QueryOf(const Parsed& parsed, std::initializer_list<const char*> names) {
  Query query;
  for (const char* name : names) {
    if (parsed.Has(name)) query.push_back({name, parsed.Get(name)});
  }
  return query;
}

template <bool kPoints>
std::string UsageText(const object& report) {
  Rows rows = {{"Namespace", "Service", "Time", "Reads", "Writes", "GiB-hours", "Instance-hours",
                "Cost " + Text(report, "Currency")}};
  const auto add = [&](const std::string& name, const std::string& service, const object& each) {
    rows.push_back({name, service, Text(each, "Time"), absl::StrCat(Number(each, "Reads")),
                    absl::StrCat(Number(each, "Writes")), Fixed(each, "GiBHours"),
                    Fixed(each, "InstanceHours"), Fixed(each, "Cost")});
  };
  for (const object& row : Objects(report, "Rows")) {
    const std::string name = Text(row, "Namespace") + (Bool(row, "Deleted") ? " (deleted)" : "");
    for (const object& each :
         kPoints ? Objects(row, "Points") : std::vector{JsonView(row, "Total").Object()}) {
      add(name, Text(row, "Service"), each);
    }
  }
  add("Total", "", JsonView(report, "Total").Object());
  for (auto& row : rows) {
    if (!kPoints) row.erase(row.begin() + 2);
  }
  return absl::StrCat("From ", Text(report, "From"), " to ", Text(report, "To"), "\n\n",
                      Table(rows));
}

Result Report(Api& api, const Parsed& parsed) {
  Query query = QueryOf(parsed, {"from", "to", "step", "by", "service"});
  if (parsed.GetBool("csv")) query.push_back({"format", "csv"});
  const auto reply = api.Call("GET", "/v1/usage", std::move(query));
  if (parsed.GetBool("csv") && reply.ok() && reply->status == 200)
    return Outcome::Data(reply->body);
  KONSUL_ASSIGN_OR_RETURN(
      Outcome outcome,
      Show(parsed, reply, parsed.Has("step") ? UsageText<true> : UsageText<false>));
  if (Objects(ParseObject(reply->body).value_or(object()), "Rows").empty())
    outcome.AddNote("No usage is recorded for this namespace, service and period.");
  return outcome;
}

Result Configure(Api& api, const Parsed& parsed) {
  object body, prices;
  for (const Setting& each : kPrices) {
    if (!parsed.Has(each.flag)) continue;
    KONSUL_ASSIGN_OR_RETURN(prices[each.member],
                            ReadAmount(absl::StrCat("-", each.flag), parsed.Get(each.flag)));
  }
  if (!prices.empty()) body["Prices"] = prices;
  if (parsed.Has("currency")) body["Currency"] = parsed.Get("currency");
  if (parsed.Has("flush-interval")) body["FlushInterval"] = parsed.Get("flush-interval");
  KONSUL_RETURN_IF_ERROR(SetNumber(parsed, "retention-days", "RetentionDays", body));
  const char* path = "/v1/usage/settings";
  const auto reply = body.empty() ? api.Call("GET", path)
                                  : api.Call("PUT", path, {}, boost::json::serialize(body));
  return Show(parsed, reply, [](const object& settings) {
    Rows rows = {{"Currency:", Text(settings, "Currency")}};
    for (const Setting& each : kPrices) {
      rows.push_back(
          {absl::StrCat(each.member, ":"),
           absl::StrFormat("%.15g", Decimal(JsonView(settings, "Prices").Object(), each.member))});
    }
    rows.push_back({"FlushInterval:", ShowDuration(Text(settings, "FlushInterval"))});
    rows.push_back({"RetentionDays:", absl::StrCat(Number(settings, "RetentionDays"))});
    return Table(rows);
  });
}

ObjectKind Budgets() {
  return {.words = "usage budget",
          .noun = "budget",
          .plural = "budgets",
          .argument = "NAMESPACE",
          .list_path = "/v1/usage/budgets",
          .path = "/v1/usage/budget",
          .key = "Namespace",
          .found_in_list = true};
}

Result ListBudgets(Api& api, const Parsed& parsed) {
  return Show(parsed, api.Call("GET", "/v1/usage/budgets"), [](const object& list) {
    Rows rows = {{"Namespace", "Month", "Budget", "Spent", "Forecast", "Currency", "State"}};
    for (const object& each : Objects(list, "Items")) {
      rows.push_back({Text(each, "Namespace"), Text(each, "Month"), Fixed(each, "Amount"),
                      Fixed(each, "Spent"), Fixed(each, "Forecast"), Text(each, "Currency"),
                      Text(each, "State")});
    }
    return ListTable(rows, "budgets");
  });
}

Result SetBudget(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const double amount, ReadAmount("AMOUNT", parsed.positional[1]));
  const std::string path = "/v1/usage/budget/" + parsed.positional[0];
  const auto reply =
      amount == 0 ? api.Call("DELETE", path)
                  : api.Call("PUT", path, {}, boost::json::serialize(object{{"Amount", amount}}));
  return Show(parsed, reply, [](const object&) { return std::string("Budget updated\n"); });
}

std::string IdleText(const object& idle) {
  const std::string since = Text(idle, "ObservedSince");
  if (!Bool(idle, "Observed")) {
    return absl::StrCat("Usage has not been observed for ", ShowDuration(Text(idle, "For")), " yet",
                        since.empty() ? "" : ", only since ", since,
                        ". Use -for to ask about a shorter period.\n");
  }
  Rows rows = {{"Kind", "Name", "Last used"}};
  std::string counts;
  for (const auto& [kind, name] :
       {std::pair("Service", "Name"), std::pair("Key", "Key"), std::pair("Token", "AccessorID")}) {
    const std::string plural = absl::StrCat(kind, "s");
    const object list = JsonView(idle, plural.c_str()).Object();
    absl::StrAppend(&counts, plural, ": ", Number(list, "Count"), ". ");
    for (const object& each : Objects(list, "Items")) {
      const std::string last = Text(each, "LastUsed");
      rows.push_back({kind, Text(each, name), last.empty() ? "not observed" : last});
    }
  }
  return absl::StrCat(counts, "Usage has been observed since ", since, ".\n\n", Table(rows));
}

Result Idle(Api& api, const Parsed& parsed) {
  return Show(parsed, api.Call("GET", "/v1/usage/idle", QueryOf(parsed, {"for", "limit"})),
              IdleText);
}

}  // namespace

std::vector<Command> QuotaCommands() {
  std::vector<flags::Flag> limits;
  for (const Setting& each : kLimits) limits.push_back(Option(each.flag, "N", each.help));
  std::vector<flags::Flag> settings = {
      Option("currency", "CODE", "Currency of prices and budgets, such as EUR."),
      Option("flush-interval", "DURATION", "How often each server stores its counts."),
      Option("retention-days", "N", "How long daily usage is kept.")};
  for (const Setting& each : kPrices) settings.push_back(Option(each.flag, "AMOUNT", each.help));
  const std::vector<flags::Flag> report = {
      Option("from", "DATE", "Start of the range; by default that of this month."),
      Option("to", "DATE", "End of the range, exclusive; by default now."),
      {"step", Kind::kString, "STEP", "Show the trend in these steps.", {"hour", "day"}},
      {"by", Kind::kString, "KIND", "What each row covers.", {"namespace", "service"}},
      Option("service", "NAME", "Report only this service."),
      {"csv", Kind::kBool, "", "Print CSV.", {}}};
  const std::vector<flags::Flag> idle = {
      Option("for", "DURATION", "Minimum time without use; by default 30d."),
      Option("limit", "N", "Maximum entries of each kind; by default 100.")};
  return {
      {"quota read",
       "[ACCESSOR]",
       "Show the rate and watch limits of a namespace or token.",
       {},
       0,
       1,
       ShowQuota},
      {"quota list",
       "",
       "List the tokens that have limits or are suspended.",
       {},
       0,
       0,
       ListQuotas},
      {"quota write", "ACCESSOR",
       "Limit a token.\n\nOmitted limits are unchanged. To limit a team, use `konsulctl namespace "
       "update`.",
       limits, 1, 1, SetQuota},
      {"quota delete", "ACCESSOR", "Remove a token's limits and suspension.", {}, 1, 1, ClearQuota},
      {"quota suspend",
       "ACCESSOR",
       "Refuse a token's requests and end its watches.",
       {},
       1,
       1,
       Suspend},
      {"quota resume", "ACCESSOR", "Resume a suspended token.", {}, 1, 1, Resume},
      {"usage report", "",
       "Report metered use and its cost.\n\nWith -namespace='*', of all namespaces.", report, 0, 0,
       Report},
      {"usage settings", "", "Show or update the price list and metering settings.", settings, 0, 0,
       Configure},
      {"usage budget list",
       "",
       "List budgets with this month's cost and forecast.",
       {},
       0,
       0,
       ListBudgets},
      ObjectCommand<Budgets, Verb::kRead>(),
      {"usage budget write",
       "NAMESPACE AMOUNT",
       "Set a monthly budget; 0 removes it.",
       {},
       2,
       2,
       SetBudget},
      ObjectCommand<Budgets, Verb::kDelete>(),
      {"usage idle", "", "List services, keys and tokens that are not in use.", idle, 0, 0, Idle},
  };
}

}  // namespace konsul::ctl

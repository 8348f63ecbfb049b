#include "core/alert/conditions.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/alert/feature.h"
#include "core/alert/store/feature.h"
#include "core/anomaly/store/runs.h"
#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/api/metering.h"
#include "core/api/optional.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/browse/summaries.h"
#include "core/catalog/history.h"
#include "core/catalog/instances.h"
#include "core/catalog/roles.h"
#include "core/gossip/pool.h"
#include "core/mesh/xds/report.h"
#include "core/record/text.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/telemetry/service_health.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::alert {
namespace {

using state::Table;
using Measurements = std::vector<Measurement>;

constexpr Duration kFlappingWindow = 10min;
// In a namespace. These stay until they are retired, and must leave room for other alerts.
constexpr size_t kVanishedMax = 256;
constexpr double kSecondsPerDay = 86'400;
// In the bytes of LongReads::Work: of comparing a rule with a subject, and of reporting a
// violation.
constexpr size_t kMatchWork = 8, kViolationWork = 256;

// Without those of each namespace and service, which are many.
std::vector<api::Reading> ReadingsOf(const api::Node& node) {
  std::vector<api::Reading> readings;
  for (api::MetricSource* source : node.metrics) {
    const bool is_large = source == node.Find<telemetry::ServiceHealth>() ||
                          dynamic_cast<api::Metering*>(source) != nullptr;
    if (!is_large) source->AppendMetrics(readings);
  }
  return readings;
}

Duration WallNow(const api::Node& node) { return Duration(node.env.clock.WallNow().ns); }

// For each service, the failures of the check that failed most often.
absl::Status CountFailures(const state::ReadTxn& tables, Duration since, Measurements& out) {
  KONSUL_ASSIGN_OR_RETURN(const catalog::RecentChanges recent, catalog::FindRecent(tables, since));
  std::map<std::string, double> checks, services;
  absl::Status status;
  tables.Scan(Table::kHistory, recent.first, [&](absl::string_view, absl::string_view bytes) {
    const auto row = record::Decode<catalog::HealthChange>(bytes);
    status = row.status();
    if (!row.ok() || row->time < since || row->status != catalog::kCritical ||
        row->service.empty() || catalog::IsMaintenance(row->check))
      return row.ok();
    if (const double failures = ++checks[state::CheckKey(row->node, row->check)]; failures > 1) {
      double& most = services[state::ServiceNameKey(row->service)];
      most = std::max(most, failures);
    }
    return true;
  });
  for (const auto& [name, failures] : services)
    out.push_back({Type::kFlapping, name, failures, name, name});
  return status;
}

absl::Status MeasureAnomalies(const state::ReadTxn& tables, Measurements& out) {
  return state::ScanRows<anomaly::Anomaly>(tables, anomaly::kAnomalyRow, [&](const auto& each) {
    if (each.ends.empty())
      out.push_back({Type::kAnomaly, each.metric + " of " + each.service,
                     each.severity == "critical" ? 2.0 : 1.0, each.explanation, each.service});
    return true;
  });
}

absl::Status MeasureRemediation(const state::ReadTxn& tables, Duration now, Measurements& out) {
  KONSUL_RETURN_IF_ERROR(state::ScanRows<remedy::Policy>(tables, "", [&](const auto& each) {
    if (remedy::BreakerOf(tables, each.name).failures >= each.max_failures)
      out.push_back(
          {Type::kRemediation, "policy " + each.name, 2,
           absl::StrCat("The circuit breaker of policy ", each.name,
                        " is open. To close it: konsulctl remediation policy reset ", each.name),
           state::ServiceNameKey(each.service)});
    return true;
  }));
  return state::ScanRows<remedy::Run>(tables, "", [&](const remedy::Run& run) {
    const remedy::Event& last = run.events.back();
    const bool waits = run.status == remedy::kWaiting;
    if (!waits && (run.active() || last.time < now - 10min)) return true;
    const std::string steps = absl::StrJoin(
        run.steps, ", ", [](std::string* text, const auto& step) { *text += step.action; });
    out.push_back(
        {Type::kRemediation, absl::StrCat("run ", run.id, waits ? " approval" : ""),
         waits || run.status == remedy::kFailed ? 2.0 : 1.0,
         absl::StrCat("Remediation of ", run.service, " (", steps, "), ",
                      run.Describe({0, run.status}),
                      waits ? absl::StrCat(" for konsulctl remediation approve ", run.id) : "",
                      ". Reason: ", run.reason),
         run.service, last.message, run.cause});
    return true;
  });
}

// One for each service. What Konsul could not generate or the built-in proxy lacks is no rejection.
absl::Status MeasureProxies(const state::ReadTxn& tables, Measurements& out) {
  std::map<std::string, bool> denies;  // by service
  KONSUL_RETURN_IF_ERROR(state::ScanRows<xds::Report>(tables, "", [&](const xds::Report& report) {
    for (const xds::Rejection& each : report.rejections) {
      if (each.type == "config" || each.type == "unsupported") continue;
      denies[state::ServiceNameKey(report.service)] |= each.type == xds::kDenied;
    }
    return true;
  }));
  for (const auto& [service, is_denying] : denies) {
    out.push_back({Type::kProxyRejection, service, is_denying ? 2.0 : 1.0,
                   absl::StrCat("A proxy of ", service, " rejects its configuration",
                                is_denying ? ", and denies traffic" : "",
                                ". For the reason: konsulctl connect status"),
                   service});
  }
  return absl::OkStatus();
}

absl::Status MeasureQuotas(const state::ReadTxn& tables, const std::string& name,
                           Measurements& out) {
  KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(tables, name));
  if (!space) return absl::OkStatus();
  const state::Usage usage = state::Usage::Of(tables);
  const auto add = [&](const char* quota, uint64_t used, uint64_t limit) {
    if (limit == 0) return;
    out.push_back({Type::kQuota, quota,
                   100 * static_cast<double>(used) / static_cast<double>(limit),
                   absl::StrCat(limit, " ", quota)});
  };
  add("keys", usage.Rows(Table::kKv), space->quota.keys);
  add("bytes", usage.bytes, space->quota.bytes);
  add("instances", usage.Rows(Table::kServices), space->quota.instances);
  add("sessions", usage.Rows(Table::kSessions), space->quota.sessions);
  return absl::OkStatus();
}

// As anomalies, because a server of version 1.0 would not apply a rule with a new type.
void MeasureDuplicates(const api::Node& node, Measurements& out) {
  if (node.pool == nullptr) return;
  for (const auto& [name, each] : node.pool->duplicates) {
    if (node.env.clock.Now() > each.reported + gossip::Duplicate::kLifetime) continue;
    out.push_back({Type::kAnomaly, "duplicate of node " + name, 2,
                   absl::StrCat("Node ", name, " at ", each.member.host, " has a duplicate at ",
                                each.duplicate.host, ", such as a cloned machine. Stop that one, ",
                                "or start it with an empty data directory and another name")});
  }
}

absl::Status MeasureCluster(api::Node& node, Measurements& out) {
  MeasureDuplicates(node, out);
  for (const api::Reading& each : ReadingsOf(node)) {
    if (each.name == "konsul_replication_lag_seconds") {
      const std::string flow =
          absl::StrCat(each.labels.at(0).second, " from ", each.labels.at(1).second);
      out.push_back({Type::kReplicationLag, flow, each.value, flow});
    }
    for (const std::string part : {"root", "intermediate"}) {
      if (each.name == "konsul_mesh_ca_" + part + "_expiry_seconds")
        out.push_back({Type::kCertificate, "mesh " + part, each.value / kSecondsPerDay,
                       "the mesh's " + part + " CA"});
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const auto members, node.cluster.Members(true, node.ReadDeadline()));
  std::string removed;
  node.store.Read()->ScanPrefix(Table::kMeta, ReportCertificate::kPrefix, [&](auto key, auto row) {
    const std::string server(key.substr(ReportCertificate::kPrefix.size()));
    const double left =
        static_cast<double>(state::DecodeU64(row).value_or(0)) - ToSeconds(WallNow(node));
    if (std::ranges::any_of(members.peers,
                            [&](const auto& peer) { return peer.member.name == server; })) {
      out.push_back({Type::kCertificate, server, left / kSecondsPerDay, "server " + server});
    } else {
      removed = server;
    }
    return true;
  });
  return removed.empty() ? absl::OkStatus()
                         : api::ExecuteAsServer(node, ReportCertificate{removed}).status();
}

// Both return the summary, or nothing unless the rule is violated. A summary is stored again when
// it changes, so it has no value that changes all the time.
std::string Violation(const Rule& rule, const Measurement& measured) {
  const auto threshold = static_cast<double>(rule.threshold);
  if (measured.type == Type::kCertificate) {
    if (measured.value >= threshold) return "";
    return absl::StrCat("The certificate of ", measured.name,
                        measured.value <= 0 ? " has expired"
                        : measured.value <= 1
                            ? " expires within a day"
                            : absl::StrCat(" expires within ", std::ceil(measured.value), " days"));
  }
  if (measured.value < threshold) return "";
  if (measured.type == Type::kAnomaly || measured.type == Type::kRemediation ||
      measured.type == Type::kProxyRejection || measured.type == Type::kStale) {
    return measured.name;
  }
  if (measured.type == Type::kQuota)
    return absl::StrCat("At least ", rule.threshold, "% of the quota of ", measured.name,
                        " is used");
  if (measured.type == Type::kReplicationLag)
    return absl::StrCat("Replication of ", measured.name, " is at least ", rule.threshold,
                        "s behind");
  return absl::StrCat("A check of ", measured.name, " failed at least ", rule.threshold,
                      " times in 10 minutes");
}

// Of a service's instances that are not passing, except those in maintenance.
struct Impaired {
  explicit Impaired(const browse::Model::Service& service) {
    for (const auto& [key, instance] : service.unhealthy) {
      const browse::Health health = instance->health();
      if (health.maintenance) continue;
      ++all;
      if (health.role == browse::Role::kReplica) ++replicas;
      if (health.role > browse::Role::kReplica) ++primaries;
      // A database check keeps the tag while the replica responds.
      if (instance->own.status != browse::Status::kPassing &&
          std::ranges::count(instance->labels->first.tags, catalog::kReplicaTag) > 0) {
        ++lagging;
      }
      // It responds, but follows nobody, although there is a primary.
      const bool is_detached = health.role == browse::Role::kFailedPrimary &&
                               instance->own.status == browse::Status::kWarning;
      if (is_detached && service.primaries.independent() > 0) ++lagging;
    }
  }

  uint64_t all = 0, replicas = 0, primaries = 0, lagging = 0;
  bool has_lost_primary = false;      // it was deregistered
  bool may_follow_elsewhere = false;  // there are other datacenters
};

struct Violated {
  std::string summary = {};  // empty: the rule holds
  bool may_begin = true;
};

// A service that has only replicas by design has no failed primary, and some of them are passing.
// One without any healthy instance has the alert for that.
Violated LackOfPrimary(const std::string& name, const browse::Model::Service& service,
                       const Impaired& impaired) {
  if (service.primaries.independent() > 0) return {};
  const auto [critical, warning, passing] = service.counts;
  if (impaired.has_lost_primary) return {LostPrimarySummary(name), warning + passing > 0};
  if (impaired.all == 0) return {};
  const bool have_lost_source =
      impaired.replicas > 0 && passing == 0 && !impaired.may_follow_elsewhere;
  const bool is_missed = impaired.primaries > 0 || have_lost_source;
  if (!is_missed && passing > 0) return {};
  return {name + " has no primary that accepts writes", is_missed && warning + passing > 0};
}

Violated Violation(const Rule& rule, Type type, const std::string& name,
                   const browse::Model::Service& service, const Impaired& impaired) {
  if (type == Type::kVanished) return {};
  if (type == Type::kNoPrimary) return LackOfPrimary(name, service, impaired);
  if (type == Type::kPrimaries) {
    const uint64_t primaries = service.primaries.independent();
    if (primaries < rule.threshold) return {};
    return {absl::StrCat(name, " has ", primaries, " primaries")};
  }
  const uint64_t all = service.instances.size();
  if (type == Type::kReplicaLag) {
    if (impaired.lagging < rule.threshold) return {};
    return {absl::StrCat(name, " has lagging or stopped replicas: ", impaired.lagging, " of ", all,
                         " instances")};
  }
  const uint64_t critical = service.counts[static_cast<size_t>(browse::Status::kCritical)];
  const uint64_t needed = type == Type::kHealthyInstances
                              ? rule.threshold
                              : std::max<uint64_t>((all * rule.threshold + 99) / 100, 1);
  if (all - critical >= needed) return {};
  if (critical == service.maintenance && all >= needed) return {kInMaintenance};
  return {absl::StrCat(name, " has ", all - critical, " of ", all, " instances healthy, and needs ",
                       needed)};
}

bool CountsHealthy(Type type) {
  return type == Type::kHealthyInstances || type == Type::kHealthyPercent;
}

// Of a service without instances. If they were failing, its outage goes on.
Violated Violation(const Rule& rule, Type type, const std::string& name, const Departure& departure,
                   bool has_room) {
  if (!CountsHealthy(type) && type != Type::kNoPrimary && type != Type::kVanished) return {};
  const bool has_vanished = !departure.failing && !departure.fires && name == RetiredWith(name) &&
                            departure.lifetime >= 1s * rule.threshold;
  return {absl::StrCat(name, " has no registered instances. If that is intended: konsulctl alert ",
                       "retire ", RetiredWith(name)),
          type == Type::kVanished ? has_vanished && has_room
                                  : CountsHealthy(type) && departure.failing};
}

}  // namespace

absl::StatusOr<std::vector<Measurement>> Measure(api::Node& space) {
  Measurements out;
  if (space.scope == 0) KONSUL_RETURN_IF_ERROR(MeasureCluster(space, out));
  KONSUL_RETURN_IF_ERROR(space.long_reads.AwaitTurn());
  const api::FrozenTables tables(space.long_reads, space.store);
  KONSUL_RETURN_IF_ERROR(CountFailures(tables, WallNow(space) - kFlappingWindow, out));
  // The rows of a disabled feature are outdated.
  if (!api::IsDisabled(space, anomaly::kFeatureName))
    KONSUL_RETURN_IF_ERROR(MeasureAnomalies(tables, out));
  if (!api::IsDisabled(space, remedy::kFeatureName))
    KONSUL_RETURN_IF_ERROR(MeasureRemediation(tables, WallNow(space), out));
  KONSUL_RETURN_IF_ERROR(MeasureProxies(tables, out));
  if (space.scope != 0) KONSUL_RETURN_IF_ERROR(MeasureQuotas(tables, space.name_space, out));
  KONSUL_RETURN_IF_ERROR(tables.status());
  return out;
}

absl::Status Evaluate(api::Node& space, const std::vector<Rule>& rules,
                      const std::vector<Measurement>& measurements, Departures departures,
                      Found found) {
  struct OfServices {
    const Rule& rule;
    Type type;
    bool matched = false;
  };
  // Returns the cost.
  const auto report = [&](const Rule& rule, const std::string& subject, Violated violated) {
    if (violated.summary.empty()) return size_t{0};
    found(rule, {.subject = subject, .service = subject}, std::move(violated.summary),
          violated.may_begin);
    return kViolationWork;
  };
  std::vector<OfServices> of_services;
  for (const Rule& rule : rules) {
    const Type type = TypeNamed(rule.type);
    if (type <= Type::kReplicaLag && type != Type::kFlapping) of_services.push_back({rule, type});
    for (const Measurement& each : measurements) {
      if (each.type != type || !Matches(rule.service, each.service)) continue;
      if (std::string summary = Violation(rule, each); !summary.empty())
        found(rule, each, std::move(summary), true);
      KONSUL_RETURN_IF_ERROR(space.long_reads.Work(kViolationWork));
    }
    KONSUL_RETURN_IF_ERROR(space.long_reads.Work(kMatchWork * measurements.size()));
  }
  // The model of the catalog is not loaded until it is read.
  if (of_services.empty()) return absl::OkStatus();
  const api::Node& root = space.root;
  const bool is_federated = root.datacenters != nullptr && !root.datacenters->Others().empty();
  KONSUL_RETURN_IF_ERROR(space.Get<browse::Summaries>().ForEachService(
      [&](const std::string& name, const auto& service) {
        const auto departure = departures.extract(name);
        Impaired impaired(service);
        impaired.has_lost_primary = departure && departure.mapped().of_primary;
        impaired.may_follow_elsewhere = is_federated;
        size_t work = kMatchWork * (of_services.size() + service.unhealthy.size());
        for (OfServices& each : of_services) {
          if (!Matches(each.rule.service, name)) continue;
          each.matched = true;
          work += report(each.rule, name, Violation(each.rule, each.type, name, service, impaired));
        }
        return mutation::On(Mutation::kRulesAreFree) ? 0 : work;
      }));
  auto vanished = static_cast<size_t>(std::ranges::count_if(
      departures, [](const auto& each) { return each.second.fires && !each.second.failing; }));
  for (const auto& [name, departure] : departures) {
    const bool has_room = vanished < kVanishedMax;
    size_t work = kMatchWork * of_services.size();
    for (const OfServices& each : of_services) {
      if (!Matches(each.rule.service, name)) continue;
      const Violated violated = Violation(each.rule, each.type, name, departure, has_room);
      if (each.type == Type::kVanished && violated.may_begin) ++vanished;
      work += report(each.rule, name, violated);
    }
    KONSUL_RETURN_IF_ERROR(space.long_reads.Work(work));
  }
  for (const OfServices& each : of_services) {
    const std::string name = state::ServiceNameKey(each.rule.service);
    if (!each.matched && RequiresInstances(each.rule))
      report(each.rule, name, Violation(each.rule, each.type, name, {}, Impaired({})));
  }
  return absl::OkStatus();
}

bool RequiresInstances(const Rule& rule) {
  return CountsHealthy(TypeNamed(rule.type)) && !rule.service.empty() &&
         !rule.service.ends_with('*');
}

absl::Status ReportOwnCertificate(api::Node& node) {
  if (node.cluster.Stats().removed || node.consensus.LeaderAddress().empty())
    return absl::AbortedError("no leader");
  ReportCertificate report{node.options.name};
  for (const api::Reading& each : ReadingsOf(node)) {
    if (each.name == "konsul_tls_certificate_expiry_seconds" &&
        each.value < kCertificateDaysMax * kSecondsPerDay)
      report.expires = static_cast<uint64_t>(std::max(ToSeconds(WallNow(node)) + each.value, 0.0));
  }
  KONSUL_ASSIGN_OR_RETURN(
      const uint64_t stored,
      state::ReadMetaU64(*node.store.Read(),
                         absl::StrCat(ReportCertificate::kPrefix, report.server)));
  // The metric is relative to another reading of the clock.
  if (std::max(stored, report.expires) - std::min(stored, report.expires) < 60)
    return absl::OkStatus();
  return api::ExecuteAsServer(node, report).status();
}

}  // namespace konsul::alert

// A reference model of the catalog, with the sessions, keys and prepared queries that depend on it,
// as docs/reference/api describes them.
#ifndef KONSUL_SIM_WORKLOADS_CATALOG_MODEL_H_
#define KONSUL_SIM_WORKLOADS_CATALOG_MODEL_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/workloads/episode.h"

namespace konsul::workloads::catalog_model {

inline constexpr uint64_t kNodes = 3, kServices = 4, kInstances = 3, kChecks = 4;

struct Check {
  std::string id, instance, status, output;
  friend bool operator==(const Check&, const Check&) = default;
};

struct Instance {
  std::string id, name, address, proxy_of;
  uint64_t port = 0, weight = 1;
  bool native = false;
  std::set<std::string> tags, needs;
  friend bool operator==(const Instance&, const Instance&) = default;
};

struct NodeRow {
  std::string name, id, address, rack;
  friend bool operator==(const NodeRow&, const NodeRow&) = default;
};

struct Node : NodeRow {
  std::map<std::string, Instance> instances;
  std::map<std::string, Check> checks;
  std::optional<uint64_t> position;  // of its stored coordinate, on a line

  // Those of the node, then those of the instance.
  std::vector<Check> ChecksOf(const Instance& instance) const;
  bool IsAlive() const;
};

struct Change {
  std::string node, instance, service, check, status;
};

struct Session {
  std::string node, check;
};

struct Query {
  std::string name, session, service, tag, rack, ignored;
  bool only_passing = false, is_template = false, connect = false;
};

// What a token may do, by the name of the node or service. The administrator's has no entries.
struct Rights {
  enum Level { kNone, kRead, kWrite };
  std::string secret;
  std::map<std::string, Level> levels;

  bool Reads(const std::string& name) const { return secret.empty() || levels.at(name) >= kRead; }
  bool Writes(const std::string& name) const { return secret.empty() || levels.at(name) == kWrite; }
};

struct Catalog {
  std::map<std::string, Node> nodes;
  std::vector<Change> history;
  std::map<std::string, Session> sessions;   // each holds the lock of its own name
  std::map<std::string, std::string> keys;   // values in base64
  std::map<std::string, Query> queries;      // by ID
  std::map<std::string, uint64_t> versions;  // of nodes and instances; rise with each change

  const Node* FindNode(const std::string& name) const;
  const Node* FindNodeById(const std::string& id) const;
  const Instance* FindInstance(const std::string& node, const std::string& id) const;
  const Check* FindCheck(const std::string& node, const std::string& id) const;

  // False if the name is reserved.
  bool Store(const NodeRow& row);
  void Store(const std::string& node, const Instance& instance);
  void Store(const std::string& node, const Check& check);
  void RemoveNode(const std::string& name);
  void RemoveInstance(const std::string& node, const std::string& id);
  void RemoveCheck(const std::string& node, const std::string& id);
  // Those whose node or check is gone or critical, with their queries.
  void InvalidateSessions();
};

Json ToJson(const NodeRow& node);
Json ToJson(const Instance& instance);
Json ToJson(const Node& node, const Check& check);

// A query, and its predicted result.
struct View {
  std::string target;
  Json expected;
  // The part of a response that concerns the episode; null: all of it.
  std::function<Json(const Json&)> part;
};

// Draws one of the catalog's blocking queries. The same `random` draws the same query.
View DrawView(const Episode& episode, const Catalog& catalog, const Rights& rights,
              env::Random random);
// Compares the endpoints that DrawView leaves out.
void CheckExplanation(Episode& episode, const Catalog& catalog, const Rights& rights);
void CheckDependencies(Episode& episode, const Catalog& catalog, const Rights& rights);
void CheckQueries(Episode& episode, const Catalog& catalog, const Rights& rights);
void CheckUsage(Episode& episode);
// Registrations at and beyond each limit, and malformed ones.
void CheckLimits(Episode& episode);
// The leader restores the servers' own entries. Only for calm episodes.
void CheckServers(Episode& episode);

}  // namespace konsul::workloads::catalog_model

#endif  // KONSUL_SIM_WORKLOADS_CATALOG_MODEL_H_

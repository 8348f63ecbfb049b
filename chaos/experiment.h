// An experiment file as typed values: validated once (parse.h), assumed afterwards.
// Format: docs/reference/experiment.md. Plain data; nothing here knows a simulator or a process.
#ifndef KONSUL_CHAOS_EXPERIMENT_H_
#define KONSUL_CHAOS_EXPERIMENT_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "chaos/execution.h"
#include "chaos/topology.h"
#include "chaos/values.h"
#include "chaos/vocabulary.h"
#include "core/base/time.h"

namespace konsul::chaos {

// Chaos Mesh's `mode` and `value`: how many of those that the selector matches.
enum class Mode { kOne, kAll, kFixed, kFixedPercent, kRandomMaxPercent };

struct TargetSet {
  Mode mode = Mode::kOne;
  uint64_t value = 0;  // kFixed: a count; the percent modes: parts per million
  Labels labels;       // all must match
  // Exactly these, by name; empty: whoever the labels match.
  std::vector<std::string> nodes;
  // When there is one, `mode` counts values of this label instead of nodes, and all nodes that have
  // a chosen value are hit: a rack, a datacenter.
  std::string group;
  friend bool operator==(const TargetSet&, const TargetSet&) = default;
};

// One direction between two nodes.
struct Link {
  std::string from;
  std::string to;
  friend auto operator<=>(const Link&, const Link&) = default;
};

// Which packets of a target a network fault concerns: those it sends to, or gets from, the others.
enum class Direction { kTo, kFrom, kBoth };

// Who is cut off from whom among the targets, beside the body of a partition.
enum class Shape {
  kNone,      // the targets from `others`
  kSplit,     // two groups, at random
  kIsolate,   // one from all the rest
  kMajority,  // a minority from the rest
  kRing,      // each hears a majority, and no two the same one (Jepsen's majorities ring)
  kBridge,    // two halves, and one between them that hears both
};

struct NetworkChaos {
  // Konsul's own are:
  //   kReset     connections end, once. With Direction::kBoth on both sides, each after a random
  //              byte of what was on its way; otherwise only whoever dialed them sees an error, and
  //              what it had sent still arrives.
  //   kClog      bytes are held back and all come at the end; no side is told, none gives up.
  //   kHalfOpen  the sending side of each link forgets its connections; the other is not told.
  //   kBlackHole packets of more than `mtu` bytes are dropped, and the sender is not told.
  enum class Action { kPartition, kNetem, kReset, kClog, kHalfOpen, kBlackHole };
  Action action = Action::kPartition;
  TargetSet targets;
  Direction direction = Direction::kTo;
  std::optional<TargetSet> others;  // `target`; everybody else when absent
  // Exactly these, whatever the targets are, when there are any.
  std::vector<Link> links;
  // Links between two targets stay as they are: a split into groups instead of lone servers.
  bool keep_group = false;
  // kReset, kClog, kHalfOpen: only one connection of each link is hit, picked at random.
  bool one_connection = false;
  Shape shape = Shape::kNone;
  // Cut for the first half of each such period, healed for the second. 0: cut all the time.
  Duration flap{};
  // The targets are cut off one after the other, and come back one after the other in another
  // order.
  bool swizzle = false;

  Duration latency{};  // added, netem
  Duration jitter{};
  uint32_t loss_ppm = 0;
  uint64_t rate = 0;  // bytes per second; 0: as it was
  // Datagrams only.
  uint32_t duplicate_ppm = 0;
  uint32_t corrupt_ppm = 0;
  uint32_t reorder_ppm = 0;
  uint32_t truncate_ppm = 0;
  uint32_t mtu = 1400;  // what a truncated one is cut to; the most that kBlackHole passes
};

struct PodChaos {
  TargetSet targets;
  // Absent: stays down until the experiment heals.
  std::optional<DurationRange> restart_after;
  bool lose_unsynced = false;  // a power loss rather than a kill
  // One target after the other; each waits until the former serves again.
  bool rolling = false;
  // The disk is empty afterwards, and the server that comes back another one. Meets only servers of
  // the fault atlas (director.h), each once.
  bool wipe = false;
  // The disk is put back to an image from this long before the kill (stale_servers.h). 0: it is
  // not.
  Duration rollback{};
  // A server comes back with its data at another address.
  bool move = false;
  // Which version of the program comes back; absent: the one that ran.
  std::optional<uint32_t> version;
  // Seconds from the request to shut down until the kill. 0: no request.
  uint32_t grace_period = 0;
};

// Konsul's own.
struct ProcessChaos {
  enum class Action {
    kPause,          // the process stands still while its clock goes on, as with SIGSTOP
    kSlow,           // whatever wakes it does so later by `delay`
    kNoDescriptors,  // accepting a connection fails in so many cases
    kClone,          // a copy of the machine runs at another address (stale_servers.h)
  };
  Action action = Action::kPause;
  TargetSet targets;
  Duration delay{};
  uint32_t percent_ppm = 1'000'000;
};

struct TimeChaos {
  TargetSet targets;
  Duration offset{};
  bool wall = true;
  bool monotonic = false;
  // Beside the verbatim body: each target's clocks run wrong by up to this much, either way.
  uint32_t drift_ppm = 0;
  // Exactly so much, by position in targets.nodes; then drift_ppm is 0.
  std::vector<int64_t> drifts_ppm;
  // Beside the body as well: a clock stands still, and goes on afterwards from where it stood.
  bool freeze = false;  // the monotonic one
  bool freeze_wall = false;
  // The drift is the wall clock's alone.
  bool drift_wall_only = false;
};

struct IoChaos {
  // Konsul's own: kStall (calls hang), kRot (bits of a file change at rest), kMisdirect (a write
  // lands elsewhere and says OK), kFill (no file may grow). Rot and misdirected writes damage what
  // was promised to be durable, so they meet only servers of the fault atlas (director.h).
  enum class Action { kFault, kLatency, kStall, kRot, kMisdirect, kFill };
  Action action = Action::kFault;
  TargetSet targets;
  std::string path = "*";
  std::vector<std::string> methods;  // fsync, write, read, open, rename, unlink; all when empty
  uint32_t error = 5;                // errno: 5 EIO, 28 ENOSPC
  uint32_t percent_ppm = 1'000'000;
  Duration delay{};
  uint32_t bits = 1;  // kRot: how many, in each file
};

struct StressChaos {
  TargetSet targets;
  uint32_t cpu_workers = 0;
  uint32_t cpu_load = 100;    // percent, of each worker
  uint64_t memory_bytes = 0;  // of all workers together
};

using FaultBody =
    std::variant<NetworkChaos, PodChaos, ProcessChaos, TimeChaos, IoChaos, StressChaos>;

struct Trigger {
  enum class Kind { kAt, kEvery, kRandom, kAfter, kSwarm, kCron };
  Kind kind = Kind::kAt;
  Duration at{};        // kAt: since the start; kEvery: the period; kRandom: the mean distance
  Duration jitter{};    // kEvery
  std::string cron;     // kCron
  std::string event;    // kAfter
  DurationRange delay;  // kAfter
  uint32_t percent_ppm = 1'000'000;  // kAfter: how often it follows at all
  uint64_t weight = 1;               // kSwarm
  friend bool operator==(const Trigger&, const Trigger&) = default;
};

// From where to where a number of a fault's body goes: once per run the seed draws one. In
// nanoseconds, parts per million or bytes, as the number is (strength.h).
struct Strength {
  uint64_t low = 0;
  uint64_t high = 0;
  friend bool operator==(const Strength&, const Strength&) = default;
};

struct Fault {
  std::string name;
  Trigger trigger;
  FaultBody body;
  std::optional<Duration> duration;          // to the end of the experiment when absent
  std::map<std::string, Strength> strength;  // by the number's name
};

// What an experiment keeps the seed from drawing (sim/cluster/tunables.h).
struct Pins {
  std::optional<Duration> latency;  // of links, with as much jitter
  std::optional<Duration> latency_jitter;
  std::optional<Duration> latency_tail;  // the worst that a straggler takes
  std::optional<Duration> fsync;         // of syncs: half of it, and as much jitter
  std::optional<Duration> fsync_jitter;
  std::optional<Duration> fsync_tail;
  std::optional<Duration> election_timeout;
  std::vector<Duration> election_timeouts;  // by server, before all of them have that one
  std::optional<Duration> heartbeat_interval;
  std::optional<Duration> lease_promise;
  std::optional<Duration> disk_stall_timeout;
  std::optional<uint64_t> append_entries_max;
  std::optional<uint64_t> append_bytes_max;
  std::optional<uint64_t> inflight_max;     // appends
  std::optional<uint64_t> uncommitted_max;  // entries
  std::optional<uint64_t> segment_bytes;
  std::optional<uint64_t> snapshot_entries;  // between two snapshots
  std::optional<uint64_t> snapshot_bytes;
  std::optional<uint64_t> trailing_entries;  // that the log keeps behind them
  std::optional<uint64_t> trailing_bytes;
  std::optional<uint64_t> chunk_bytes;  // of a snapshot on its way
  std::optional<uint64_t> chunk_bytes_per_second;
  std::optional<Duration> chunk_timeout;
  std::optional<Duration> chunk_retry;
  std::optional<Duration> client_timeout;
  std::optional<Duration> dial_timeout;
  std::optional<Duration> stall_timeout;  // until TCP gives a connection up
  // Parts per million of the calls.
  std::optional<uint64_t> accept_failure;
  std::optional<uint64_t> kill_fin;  // a killed process's connections end in good order
  std::optional<uint64_t> short_read;
  std::optional<uint64_t> short_segment;
  std::optional<bool> faults_from_the_start;  // rather than once there is a leader
  friend bool operator==(const Pins&, const Pins&) = default;
};

// One operation of a client, as it was drawn.
struct Step {
  enum class Kind { kRead, kWrite, kCas, kDelete, kTxn };
  Duration at{};        // since the start of the run
  uint32_t client = 0;  // 1 is c1
  Kind kind = Kind::kRead;
  uint32_t key = 0;
  std::string server;  // the address it is sent to
  bool dials = false;  // over a connection of its own
  bool consistent = false;
  uint64_t value_size = 0;  // of what is written, at least
  // Of a federation item, instead of `client` and `key`; `server` is then a datacenter.
  std::string machine = {}, path = {};
  friend bool operator==(const Step&, const Step&) = default;
};

struct Workload {
  // kFederation runs on the client machines of every datacenter, the others in the first.
  // kOwn has nothing but its settings.
  enum class Type { kRegister, kKv, kFederation, kOwn };
  // kMixed: half and half.
  enum class Reads { kMixed, kDefault, kConsistent };
  std::string name;
  Type type = Type::kRegister;
  std::string own_type;  // of kOwn: OwnType::name
  uint32_t keys = 8;
  Duration interval = 10ms;  // mean time between two operations of all clients together
  SizeRange value_size{8, 8};
  // Weights.
  uint32_t read = 5;
  uint32_t write = 3;
  uint32_t cas = 0;
  uint32_t remove = 0;
  uint32_t txn = 0;
  Reads reads = Reads::kMixed;
  // Of lockers: the session TTL, and how long a lock is held. Zero: drawn from the seed.
  Duration ttl{};
  Duration hold{};
  // What the vocabulary adds (vocabulary.h), as far as the file says it.
  struct Value {
    Setting setting;
    uint64_t number = 0;
  };
  std::map<std::string, Value> settings;
  // Exactly these until the heal, by time, instead of what the seed would draw.
  std::optional<std::vector<Step>> steps;

  bool has_kv_clients() const { return type == Type::kRegister || type == Type::kKv; }
  // 0 when it is not said.
  uint64_t Get(const std::string& setting) const {
    const auto it = settings.find(setting);
    return it == settings.end() ? 0 : it->second.number;
  }
};

// Changes the cluster while it works, through the HTTP API, as people do.
struct Operator {
  Duration interval{};  // mean time between two actions; 0: there is no operator
  // Weights.
  uint32_t transfer = 0;  // the leadership, to anybody or to a server of his choice
  uint32_t remove = 0;    // a server, which is then wiped and becomes a spare
  uint32_t add = 0;       // a spare
  uint32_t snapshot = 0;
  uint32_t readmit = 0;  // a server is removed and tries to come back under its id
  uint32_t leave = 0;    // a server leaves, and is started again
  uint32_t replace = 0;  // a spare is added; once it votes, the oldest server is destroyed
  uint32_t voters_min = 3;
  // What happens in a turn is drawn by its number. When there is a list, exactly these turns are
  // taken, instead of one after the other at random distances.
  struct Turn {
    uint64_t number = 0;
    Duration at{};  // since the start of the run
    friend bool operator==(const Turn&, const Turn&) = default;
  };
  std::optional<std::vector<Turn>> turns;
};

struct BlastRadius {
  bool minority_only = true;
  uint64_t max_concurrent = 0;  // 0: no limit
  // Damage may meet any copy. Then nobody can promise that the cluster works again, or that nothing
  // is lost, and neither is asked; who leads, votes and applies what still is.
  bool damage_anywhere = false;
  Labels protect;  // nodes with all of these labels are never targets
  friend bool operator==(const BlastRadius&, const BlastRadius&) = default;
};

struct Liveness {
  Duration within = 30s;
  // At first only a random majority is healed, and has to do; all others stay down meanwhile.
  bool core_first = false;
  // While faults last that leave a majority untouched and connected: at the latest this long after
  // the last change of the faults or the last acknowledged write, another one is. 0: not asked for.
  Duration progress{};
  // How many new leaders there may be within one such span.
  std::optional<uint64_t> leaders_max;
  bool leader = true;
  bool acked_write = true;
  bool logs_equal = true;
  friend bool operator==(const Liveness&, const Liveness&) = default;
};

struct Experiment {
  std::string name;
  Labels labels;
  std::optional<uint64_t> seed;  // absent: random
  Duration duration = 30s;
  uint64_t runs = 1;
  bool swarm = false;
  // Each seed runs a part of the experiment, with up to this many workloads besides the first
  // (sim/workloads/draw.h). 0: the whole.
  uint32_t draw = 0;
  // What servers do about lease reads; by the seed when absent and `swarm`.
  std::optional<bool> leases;
  // Whether buggify sites (core/base/buggify.h) fire; by the seed when absent and `swarm`.
  std::optional<bool> buggify;
  // How often each of these does, in parts per million, whatever the seed says.
  std::map<std::string, uint32_t> buggify_sites;
  Pins pins;
  // At least one. Only the first has spares and an operator.
  std::vector<Datacenter> datacenters = std::vector<Datacenter>(1);
  Wan wan;
  Defaults defaults;
  std::vector<Workload> workloads;
  std::optional<std::string> script;  // docs/reference/script.md
  Operator op;
  std::vector<Fault> faults;
  BlastRadius blast_radius;
  std::optional<std::vector<std::string>> invariants;  // all there are when absent
  Liveness liveness;
  Execution execution;

  bool Checks(absl::string_view invariant) const;
  // The name of a server ('n'), agent ('a') or client ('c'): "n1" in the first datacenter, "dc2-n1"
  // in another. `number` counts from 1.
  std::string NodeName(size_t datacenter, char kind, uint32_t number) const;
  // Of every server, agent, client and program, the labels that never change.
  std::vector<Labels> StaticLabels() const;
  // Server machines of all datacenters, including spares.
  uint32_t ServerMachines() const;
  // The sum over all workloads.
  uint64_t Get(const std::string& setting) const;
  // Servers come, go, and are replaced when their disk is damaged.
  bool has_operator() const { return op.interval > Duration::zero(); }
};

// Every event that `after` can name.
const std::vector<std::string>& EventNames();

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_EXPERIMENT_H_

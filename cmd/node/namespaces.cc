#include "cmd/node/namespaces.h"

#include <optional>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "cmd/node/tasks.h"
#include "core/api/federation.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/features/runtimes.h"
#include "core/idempotency/receipts.h"
#include "core/state/command.h"
#include "core/state/scope.h"
#include "core/tenancy/namespaces/scoped.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::node {
namespace {

// A namespace's part of the writes that a server has under way (docs/reference/limits.md#writes).
// With five servers, it stays below Raft's limit of uncommitted data.
class WriteWindow {
 public:
  explicit WriteWindow(fiber::Scheduler& scheduler) : waiting_(scheduler) {}

  // Suspends while the window is full. ResourceExhausted at the deadline, or Cancelled.
  absl::Status Enter(size_t bytes, Instant deadline) {
    for (bool its_turn = waiting_.empty(); !its_turn || used_ >= kBytesMax; its_turn = true) {
      const absl::Status woken = waiting_.Wait(deadline);
      if (absl::IsDeadlineExceeded(woken))
        return absl::ResourceExhaustedError("Too many writes of this namespace are waiting");
      KONSUL_RETURN_IF_ERROR(woken);
    }
    used_ += kOverheadBytes + bytes;
    if (used_ < kBytesMax) waiting_.WakeOne();
    return absl::OkStatus();
  }
  void Leave(size_t bytes) {
    KONSUL_CHECK(used_ >= kOverheadBytes + bytes);
    used_ -= kOverheadBytes + bytes;
    if (used_ < kBytesMax) waiting_.WakeOne();
  }

 private:
  static constexpr size_t kBytesMax = 8 << 20, kOverheadBytes = 4 << 10;

  size_t used_ = 0;
  fiber::WaitList waiting_;
};

// Puts each command into the namespace's envelope.
class ScopedConsensus final : public server::Consensus {
 public:
  ScopedConsensus(api::Node& root, const tenant::Namespace& space)
      : root_(root), name_(space.name), id_(space.id), window_(root.env.scheduler) {}

  absl::StatusOr<std::string> Execute(std::string command, Instant deadline) override {
    const size_t size = command.size();
    KONSUL_RETURN_IF_ERROR(window_.Enter(size, deadline));
    const absl::Cleanup leave = [&] { window_.Leave(size); };
    // Receipts belong to no namespace, so their envelope is the outer one.
    idempotency::Once once;
    const bool keyed = state::CommandKind(command) == idempotency::Once::kCommand &&
                       state::DecodeCommand(command, once);
    std::string scoped =
        state::EncodeCommand(namespaces::Scoped{name_, id_, keyed ? once.command : command});
    once.command = scoped;
    command = keyed ? state::EncodeCommand(once) : std::move(scoped);
    const auto execute = [&](std::string each) {
      return root_.consensus.Execute(std::move(each), deadline);
    };
    KONSUL_ASSIGN_OR_RETURN(std::string bytes,
                            root_.replication == nullptr
                                ? execute(std::move(command))
                                : root_.replication->UnderLease(std::move(command), execute));
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, record::Decode<state::Outcome>(bytes));
    KONSUL_RETURN_IF_ERROR(namespaces::StatusOfRefusal(outcome.error));
    return bytes;
  }
  absl::StatusOr<server::ReadPoint> ReadBarrier(server::Consistency consistency,
                                                Instant deadline) override {
    return root_.consensus.ReadBarrier(consistency, deadline);
  }
  std::string LeaderAddress() const override { return root_.consensus.LeaderAddress(); }
  std::vector<std::string> PeerAddresses() const override {
    return root_.consensus.PeerAddresses();
  }

 private:
  api::Node& root_;
  const std::string name_;
  const uint64_t id_;
  WriteWindow window_;
};

// Resolves tokens to their rights in the namespace.
class ScopedAccess final : public api::AccessControl {
 public:
  explicit ScopedAccess(const api::Node& node) : node_(node) {}

  absl::StatusOr<std::shared_ptr<const api::Identity>> Resolve(absl::string_view secret,
                                                               Freshness freshness) override {
    return ResolveIn(node_.name_space, secret, freshness);
  }
  absl::StatusOr<std::shared_ptr<const api::Identity>> ResolveIn(absl::string_view name_space,
                                                                 absl::string_view secret,
                                                                 Freshness freshness) override {
    return node_.root.access->ResolveIn(name_space, secret, freshness);
  }

 private:
  const api::Node& node_;
};

}  // namespace

struct Namespaces::Space {
  Space(const api::TaskContext& root, const api::RuntimeSettings& settings,
        const tenant::Namespace& row, state::Scopes& scopes)
      : listeners(scopes.Open(row.id)),
        store(root.node.store, row.id),
        consensus(root.node, row),
        node(root.node,
             {consensus, root.node.cluster, store, listeners->watches, listeners->changes,
              root.node.process},
             row.name, row.id),
        access(node),
        runtimes(node, settings),
        context{node, root.server, listeners->watches, root.raft, root.reconnect_timeout},
        tasks(node.env.scheduler) {
    if (root.node.access != nullptr) node.access = &access;
    features::CreateRuntimes(runtimes);
    runtimes.Start(tasks);
    StartTasks(context, tasks);
  }

  const std::shared_ptr<state::Scopes::Listeners> listeners;
  state::ScopedStore store;
  ScopedConsensus consensus;
  api::Node node;
  ScopedAccess access;
  api::Runtimes runtimes;
  const api::TaskContext context;
  fiber::Group tasks;  // last: its fibers use everything above
};

Namespaces::Namespaces(const api::TaskContext& root, const api::RuntimeSettings& settings,
                       state::Scopes& scopes)
    : root_(root), settings_(settings), scopes_(scopes), closing_(root.node.env.scheduler) {
  root.node.namespaces = this;
}

Namespaces::~Namespaces() = default;

void Namespaces::Start(fiber::Group& fibers) {
  following_.emplace(root_.watches.Follow(
      tenant::Namespace::kTable,
      [this](const std::vector<std::string>& names) {
        for (const std::string& name : names) Update(name);
      },
      [this] { UpdateAll(); }));
  UpdateAll();
  fibers.Spawn("namespaces", [this] { Collect(); });
}

std::shared_ptr<api::Node> Namespaces::Find(absl::string_view name) const {
  const auto found = open_.find(name);
  if (found == open_.end()) return nullptr;
  return {found->second, &found->second->node};
}

std::vector<std::string> Namespaces::Names() const {
  std::vector<std::string> names;
  names.reserve(open_.size());
  for (const auto& [name, space] : open_) names.push_back(name);
  return names;
}

void Namespaces::Update(const std::string& name) {
  const std::optional<tenant::Namespace> row =
      tenant::Find(*root_.node.store.Read(), name).value_or(std::nullopt);
  if (const auto known = open_.find(name); known != open_.end()) {
    if (row && row->id == known->second->node.scope) return;
    scopes_.Close(known->second->node.scope);
    known->second->tasks.Cancel();
    closed_.push_back(std::move(known->second));
    open_.erase(known);
    closing_.WakeAll();
  }
  if (row && row->id != 0) open_[name] = std::make_shared<Space>(root_, settings_, *row, scopes_);
}

void Namespaces::UpdateAll() {
  std::vector<std::string> names = Names();
  root_.node.store.Read()->Scan(tenant::Namespace::kTable, "",
                                [&](absl::string_view name, absl::string_view) {
                                  names.emplace_back(name);
                                  return true;
                                });
  for (const std::string& name : names) Update(name);
}

void Namespaces::Collect() {
  while (closed_.empty() ? closing_.Wait().ok() : root_.node.env.Sleep(1s).ok()) {
    for (std::shared_ptr<Space>& space : std::exchange(closed_, {})) {
      if (space.use_count() > 1) closed_.push_back(std::move(space));
    }
  }
  following_.reset();
  for (const auto& [name, space] : open_) {
    scopes_.Drop(space->node.scope);
    space->tasks.Cancel();
  }
  for (const auto& [name, space] : open_) space->tasks.Join();
  for (const auto& space : closed_) space->tasks.Join();
}

}  // namespace konsul::node

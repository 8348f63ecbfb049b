// Keeps changing each server's configured key for encryption at rest, or removes it, so that most
// restarts convert the data directory and snapshots travel between different keys. The oracles of
// the servers and of the other workloads find any loss.
#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "sim/workloads/workload.h"
#include "storage/crypt/key.h"

namespace konsul::workloads {
namespace {

class EncryptionWorkload final : public Workload {
 public:
  EncryptionWorkload(Context& context, size_t count)
      : context_(context), host_(context.AddHost("key-manager")) {
    for (size_t i = 0; i < count; ++i) {
      keys_.push_back({absl::StrCat("key", i), absl::StrCat(i)});
      keys_.back().secret.resize(crypt::kSecretBytes);
    }
  }

  void Configure(node::Options& options) override {
    Assign(options, servers_.size());
    servers_.push_back(&options);
  }

  void Begin() override {
    Context::StartClients(host_, "key-manager", 1, [this](const env::Env& env, size_t) {
      env::Random random = env.random.Fork("keys");
      while (!context_.stop && env.Sleep(500ms).ok()) {
        for (node::Options* server : servers_) Assign(*server, random.Next());
      }
    });
  }

  void Settle() override { host_.Kill(); }

 private:
  void Assign(node::Options& options, uint64_t choice) const {
    crypt::Keys keys{.previous = keys_};
    choice %= keys_.size() + 1;
    if (choice < keys_.size()) keys.current = keys_[choice];
    options.settings.Set(keys);
  }

  Context& context_;
  sim::Host& host_;
  std::vector<crypt::Key> keys_;
  std::vector<node::Options*> servers_;
};

}  // namespace

WorkloadType Encryption() {
  return {.name = "encryption",
          .usual = 2,
          .settings = {{"encryptionKeys"}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t count = context.experiment.Get("encryptionKeys");
            if (count == 0) return nullptr;
            return std::make_unique<EncryptionWorkload>(context, count);
          }};
}

}  // namespace konsul::workloads

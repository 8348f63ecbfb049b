// konsul-edge: runs an edge node (cmd/edge) on this machine.
#include <cstdlib>
#include <iostream>

#include "cmd/konsul-edge/settings.h"
#include "cmd/konsul/service_manager.h"
#include "core/base/status.h"
#include "core/env/named_network.h"
#include "net/reactor/names.h"
#include "net/reactor/real_world.h"

namespace konsul::edge {
namespace {

constexpr char kUsage[] = R"(Usage: konsul-edge -data-dir=DIR -token-file=FILE [FLAGS]
       konsul-edge -data-dir=DIR -dev [FLAGS]

Serves keys, services and MQTT at a site, also without an uplink. Each flag is
also an environment variable, such as KONSUL_EDGE_DATA_DIR. An empty address
closes a port. SIGHUP rereads -cert-file, -key-file and -device-ca-file.

Flags:
)";

// For TLS: a machine without a battery would find every certificate not valid yet.
class FlooredClock final : public env::Clock {
 public:
  explicit FlooredClock(const Clock& clock) : clock_(clock) {}
  Instant Now() const override { return clock_.Now(); }
  WallTime WallNow() const override { return std::max(clock_.WallNow(), floor); }
  WallTime floor;

 private:
  const Clock& clock_;
};

absl::Status LoadCertificates(const tls::PortSettings& files, tls::Node& server) {
  // An expired certificate must not keep the other ports closed, so it is not checked here.
  KONSUL_ASSIGN_OR_RETURN(
      tls::Loaded loaded,
      tls::Loaded::From({.rpc = files, .https = files, .serves_https = true}, WallTime()));
  return server.Use(std::move(loaded));
}

absl::Status Serve(reactor::RealWorld& world, const env::Env& machine, Settings& settings) {
  reactor::RealNames names(world.reactor());
  env::NamedNetwork network(machine.clock, machine.network, names);
  const env::Env env{machine.clock,   network,           machine.disk,  machine.random,
                     machine.secrets, machine.scheduler, machine.logger};
  FlooredClock clock(env.clock);
  const auto offload = [&](const std::function<void()>& work) { env.disk.Offload(work); };
  KONSUL_ASSIGN_OR_RETURN(const auto client,
                          tls::Client::Make(clock, env.scheduler, offload, std::string()));
  Options& options = settings.node;
  std::unique_ptr<tls::Client> bridge_client;
  std::unique_ptr<env::Network> bridge_network;
  if (settings.bridge_tls) {
    KONSUL_ASSIGN_OR_RETURN(bridge_client,
                            tls::Client::Make(clock, env.scheduler, offload, *settings.bridge_tls));
    bridge_network = bridge_client->Over(network, {options.bridge.to.host});
  }
  tls::Node server(clock, env.scheduler, NullLogger());
  if (!settings.server_tls.cert_file.empty()) {
    KONSUL_RETURN_IF_ERROR(LoadCertificates(settings.server_tls, server));
    options.server_tls = &server;
  }
  const ServiceManager manager;
  options.version = KONSUL_VERSION;
  options.names = &names;
  options.tls = client.get();
  options.proxies = egress::Proxies::Read(std::getenv);
  options.bridge_network = bridge_network.get();
  // The journal must not run out of descriptors.
  options.broker.connections_max =
      std::min<uint64_t>(options.broker.connections_max, world.descriptors() * 3 / 4);
  options.on_time = [&](WallTime time) { clock.floor = time; };
  options.serve = [&] {
    manager.Tell("READY=1");
    while (world.NextSignal().value_or(0) == SIGHUP) {
      const absl::Status status = options.server_tls == nullptr
                                      ? absl::OkStatus()
                                      : LoadCertificates(settings.server_tls, server);
      if (!status.ok())
        env.logger.Error("edge", "keeping the previous certificates",
                         {{"error", status.message()}});
    }
    env.logger.Info("edge", "stopping");
  };
  return RunNode(env, options);
}

int Main(const std::vector<std::string>& arguments) {
  const absl::StatusOr<flags::Parsed> given = flags::Parse(Flags(), arguments);
  if (given.ok() && (given->help || given->GetBool("version"))) {
    std::cout << (given->help ? kUsage + flags::Help(Flags()) : "Konsul v" KONSUL_VERSION "\n");
    return 0;
  }
  absl::StatusOr<Settings> settings = given.ok() ? ReadSettings(*given) : given.status();
  if (!settings.ok()) {
    std::cerr << "konsul-edge: " << settings.status().message()
              << "\n`konsul-edge -h` lists all flags.\n";
    return 2;
  }
  // Blocked for good, so that a second signal during the shutdown does not change the exit code.
  const std::vector<int> signals = {SIGINT, SIGTERM, SIGHUP};
  sigset_t set;
  sigemptyset(&set);
  for (const int each : signals) sigaddset(&set, each);
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  reactor::RealWorld world({.signals = signals});
  const auto logger = agent::MakeLogger(world.clock(), settings->log);
  const absl::StatusOr<env::Env> env = world.MakeEnv(settings->data_dir, *logger);
  absl::Status status = env.status();
  if (env.ok()) world.Run([&] { status = Serve(world, *env, *settings); });
  if (!status.ok()) logger->Error("edge", status.message());
  return status.ok() ? 0 : 1;
}

}  // namespace
}  // namespace konsul::edge

int main(int argc, char** argv) { return konsul::edge::Main({argv + 1, argv + argc}); }

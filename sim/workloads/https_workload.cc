// All nodes also serve HTTPS, with the certificates of another workload if
// one has any. A client writes a key over TLS, and over the same port without TLS.
//   https-only  nothing is served without TLS, and after healing every node serves with it
#include <array>
#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/tls.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kHttpsOracle[] = "https-only", kHttpsAuthority[] = "HTTPS CA";
constexpr uint16_t kHttpsPort = 8501;

class HttpsWorkload final : public Workload {
 public:
  explicit HttpsWorkload(Context& context)
      : context_(context), host_(context.AddHost("https-client")) {}

  void ConfigureEverywhere(node::Options& options, bool /*server*/) override {
    options.https = {{options.http.front().host, kHttpsPort}};
    if (options.node_tls != nullptr) return;
    sim::Tls& tls = own_.emplace_back(host_.clock(), kHttpsAuthority, env::NodeTls::RpcPolicy{});
    tls.UseCertificate({Certificate()}).IgnoreError();
    options.node_tls = &tls;
  }

  void Begin() override {
    context_.Checks(kHttpsOracle);
    host_.Start([this](env::Env env) {
      while (!context_.stop && env.Sleep(200ms).ok()) {
        // A copy: the list of servers can change during the request.
        const env::Endpoint server = context_.servers[env.random.Below(context_.servers.size())];
        Write(env, server.host).IgnoreError();
      }
    });
  }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    context_.WhenAllIsWell("the writes over HTTPS", 10min, [this](const env::Env& env) {
      for (const env::Endpoint& node : std::vector(context_.servers))
        KONSUL_RETURN_IF_ERROR(UntilDone(env, [&] { return Write(env, node.host); }));
      return absl::OkStatus();
    });
  }

  void Summarize(Summary& out) const override { out.probes["https-writes"] = writes_; }

 private:
  static std::string Certificate() {
    return sim::Tls::Issue(kHttpsAuthority, {"localhost"}, {INT64_MAX});
  }

  absl::Status Write(const env::Env& env, const std::string& host) {
    const Instant deadline = env.After(5s);
    const auto plain =
        http::Client(env, {host, kHttpsPort}).Do(context_.Request("PUT", "/v1/kv/tls"), deadline);
    if (plain.ok() && plain->status == 200)
      context_.findings.Report(kHttpsOracle, host + " serves its HTTPS port without TLS");
    KONSUL_ASSIGN_OR_RETURN(const auto stream, env.network.Dial({host, kHttpsPort}, deadline));
    // A client that verifies nothing; the handshake of sim::Tls is one line each way.
    KONSUL_RETURN_IF_ERROR(stream->Write(
        absl::StrCat(std::string(1, env::kTlsFirstByte), "\n", "PUT /v1/kv/tls HTTP/1.1\r\nHost: ",
                     host, "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"),
        deadline));
    std::string response;
    std::array<char, 1024> piece;
    while (const size_t size = stream->Read(absl::MakeSpan(piece), deadline).value_or(0))
      response.append(piece.data(), size);
    if (!response.ends_with("\r\n\r\ntrue")) return absl::UnavailableError(host + ": " + response);
    ++writes_;
    return absl::OkStatus();
  }

  Context& context_;
  sim::Host& host_;
  std::list<sim::Tls> own_;
  uint64_t writes_ = 0;
};

}  // namespace

WorkloadType Https() {
  return {.name = "https",
          .usual = 1,
          .needs = kPrimary,
          .settings = {{"https", chaos::Setting::Kind::kFlag}},
          .invariants = {{kHttpsOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("https") == 0) return nullptr;
            return std::make_unique<HttpsWorkload>(context);
          }};
}

}  // namespace konsul::workloads

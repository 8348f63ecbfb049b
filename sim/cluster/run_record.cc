// What a run tells its recorder, if it has one. None of it may change the run.
#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "sim/cluster/run.h"
#include "sim/report/recorder.h"
#include "sim/workloads/runners.h"

namespace konsul::cluster {

sim::Trace::Sink TraceSink(const RunOptions& options) {
  if (options.recorder == nullptr) return options.trace;
  return [&options](const sim::TraceRecord& record) {
    options.recorder->OnTrace(record);
    if (options.trace) options.trace(record);
  };
}

sim::LogRing::Sink LogSink(const RunOptions& options) {
  if (options.recorder == nullptr) return options.log;
  return [&options](const sim::LogLine& line) {
    options.recorder->OnLog(line);
    if (options.log) options.log(line);
  };
}

void Run::BeginRecord() {
  std::vector<std::string> hosts;
  for (const sim::HostId id : world_.host_ids()) hosts.push_back(world_.host(id).name());
  options_.recorder->Begin([this] { return world_.now(); }, cluster_.servers().size(),
                           std::move(hosts));
  context_.Phase("start");
}

void Run::RecordFindings() {
  if (options_.recorder != nullptr) options_.recorder->OnFindings(findings_.list());
}

void Run::EndRecord() {
  if (options_.recorder == nullptr) return;
  RecordFindings();
  std::map<std::string, std::string> names;
  for (const auto& server : cluster_.servers()) names[server->http().host] = server->name();
  options_.recorder->Finish(faults_began_, director_.record(), workloads::AllOperations(context_),
                            context_.clients(), names);
  // The processes that are left are killed when all this goes away.
  for (Oracles& oracles : oracles_) oracles.recorder = nullptr;
}

}  // namespace konsul::cluster

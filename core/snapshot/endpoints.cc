#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "core/api/endpoint.h"
#include "core/api/federation.h"
#include "core/api/reply.h"
#include "core/archive/reader.h"
#include "core/archive/writer.h"
#include "core/base/status.h"
#include "core/snapshot/consul_state.h"
#include "core/snapshot/restore.h"
#include "core/snapshot/transfer.h"
#include "core/state/meta.h"
#include "core/state/table_info.h"

namespace konsul::snapshot {
namespace {

using api::Answer;
using api::Call;
using http::Response;
using record::JsonWriter;

constexpr size_t kPieceBytes = 256 << 10;
// Changes that a dry run names; it counts all.
constexpr size_t kChangesNamed = 1000;

// A snapshot's file, packed while it is sent.
class ArchiveBody final : public http::BodyStream {
 public:
  ArchiveBody(std::unique_ptr<Transfer> transfer, std::unique_ptr<server::SnapshotFile> file,
              WallTime now)
      : transfer_(std::move(transfer)),
        file_(std::move(file)),
        writer_(archive::MetaOf(file_->meta().point, file_->meta().bytes, now), now) {}

  absl::StatusOr<Step> Next(std::string& out) override {
    if (offset_ == 0) writer_.Begin(out);
    const uint64_t left = file_->meta().bytes - offset_;
    KONSUL_ASSIGN_OR_RETURN(const std::string piece,
                            file_->ReadAt(offset_, std::min<uint64_t>(left, kPieceBytes)));
    if (piece.empty()) return absl::DataLossError("the snapshot is shorter than it should be");
    offset_ += piece.size();
    KONSUL_RETURN_IF_ERROR(transfer_->Moved(piece.size()));
    KONSUL_RETURN_IF_ERROR(writer_.AddState(piece, out));
    if (offset_ < file_->meta().bytes) return Step::kMore;
    KONSUL_RETURN_IF_ERROR(writer_.Finish(out));
    return Step::kEnd;
  }

 private:
  const std::unique_ptr<Transfer> transfer_;
  const std::unique_ptr<server::SnapshotFile> file_;
  archive::ArchiveWriter writer_;
  uint64_t offset_ = 0;
};

// The state as a read of that consistency would find it, or later.
Answer Save(Call& call) {
  uint64_t offset = 0;
  KONSUL_RETURN_IF_ERROR(
      api::Read(call, [&](const auto& txn, const auto&) -> absl::StatusOr<Index> {
        KONSUL_ASSIGN_OR_RETURN(offset, state::ReadMetaU64(txn, state::kMetaIndexOffset));
        return Index();
      }));
  KONSUL_ASSIGN_OR_RETURN(auto transfer, Transfer::Begin(call.node));
  KONSUL_ASSIGN_OR_RETURN(auto file, call.node.cluster.OpenSnapshot(call.node.SnapshotDeadline()));
  // Released versions of konsulctl send no User-Agent, and reject tables that they do not know. At
  // level 0 the archive has to stay one that servers of the previous release restore.
  if (!call.request.headers.Has("User-Agent") && call.node.cluster.Stats().level > 0) {
    KONSUL_RETURN_IF_ERROR(file->MakePortable());
  }
  call.meta->index = file->meta().point.last.index + offset;
  Response response;
  response.headers.Set("Content-Type", "application/x-gzip");
  response.stream = std::make_shared<ArchiveBody>(std::move(transfer), std::move(file),
                                                  call.node.env.clock.WallNow());
  return response;
}

// The snapshot in the request's body, verified as far as that is possible without the state.
absl::StatusOr<std::unique_ptr<server::SnapshotFile>> Receive(const Call& call,
                                                              Transfer& transfer) {
  KONSUL_ASSIGN_OR_RETURN(const auto spool, call.node.cluster.SpoolSnapshot());
  auto of_consul = std::make_unique<ConsulState>(call.node.env.scheduler);
  archive::ArchiveReader reader([&](absl::string_view bytes) -> absl::Status {
    return reader.is_consul() ? of_consul->Push(bytes) : spool->Write(bytes);
  });
  if (call.request.upload == nullptr) {
    KONSUL_RETURN_IF_ERROR(reader.Push(call.request.body));
  } else {
    std::string piece;
    while (true) {
      piece.clear();
      KONSUL_ASSIGN_OR_RETURN(const bool more, call.request.upload->Read(piece));
      if (!more) break;
      KONSUL_RETURN_IF_ERROR(transfer.Moved(piece.size()));
      KONSUL_RETURN_IF_ERROR(reader.Push(piece));
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const archive::Meta meta, reader.Finish());
  if (reader.is_consul()) {
    KONSUL_RETURN_IF_ERROR(of_consul->Finish(meta));
    call.node.env.logger.Info("snapshot", "read a snapshot of Consul",
                              {{"skipped", of_consul->Skipped()}});
    return of_consul;
  }
  auto file = spool->Finish();
  // Another format version is the client's error.
  if (absl::IsFailedPrecondition(file.status()))
    return absl::InvalidArgumentError(file.status().message());
  KONSUL_RETURN_IF_ERROR(file.status());
  KONSUL_RETURN_IF_ERROR(archive::CheckFits(meta, (*file)->meta().point));
  return file;
}

void WriteCounts(absl::string_view name, const ChangeCounts& counts, JsonWriter& json) {
  json.Key(name);
  json.BeginObject();
  json.Add("Added", counts.added);
  json.Add("Changed", counts.changed);
  json.Add("Removed", counts.removed);
  json.Add("Unchanged", counts.unchanged);
  json.EndObject();
}

void WritePreview(const raft::SnapshotPoint& point, const Preview& preview, JsonWriter& json) {
  json.BeginObject();
  json.Add("SnapshotIndex", point.last.index.value);
  for (const state::TableInfo& info : state::kTables) {
    if (!info.restored || info.nouns.empty()) continue;
    WriteCounts(info.nouns, preview.summary.of(info.table), json);
  }
  json.Add("LocksLost", preview.summary.locks_lost);
  json.Key("Changes");
  json.BeginArray();
  for (const Preview::Row& each : preview.first) {
    json.BeginObject();
    json.Add("Change", NameOf(each.change));
    json.Add("Kind", state::InfoOf(each.table).noun);
    json.Key("Key");
    // Parts of a key are apart by a zero byte: a check stands under its node and its own id.
    std::string key = each.key;
    std::replace(key.begin(), key.end(), '\0', '/');
    json.String(key);
    json.EndObject();
  }
  json.EndArray();
  json.EndObject();
}

Answer RestoreReceived(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto transfer, Transfer::Begin(call.node));
  KONSUL_ASSIGN_OR_RETURN(const auto file, Receive(call, *transfer));
  if (call.request.HasQuery("dry-run")) {
    KONSUL_ASSIGN_OR_RETURN(const Preview preview, PreviewFile(call.node, *file, kChangesNamed));
    return api::JsonReply(
        call.request, [&](JsonWriter& json) { WritePreview(file->meta().point, preview, json); });
  }
  if (call.node.replication != nullptr)
    KONSUL_RETURN_IF_ERROR(call.node.replication->CheckRestore());
  KONSUL_RETURN_IF_ERROR(RestoreFile(call.node, *file));
  return Response();
}

Answer RestoreState(Call& call) {
  Answer answer = RestoreReceived(call);
  // What clients brought takes no room any more. Errors are left to the next one who asks for room.
  call.node.cluster.SweepSnapshots().IgnoreError();
  return answer;
}

}  // namespace

api::Endpoints MakeEndpoints() {
  return {
      {.method = "GET",
       .path = "/v1/snapshot",
       .name = "snapshotSave",
       .about = "Save cluster state as a snapshot archive.",
       .needs = api::kManagement,
       .handler = &Save,
       .reads = api::Reads::kParameters,
       .parameters = {"without-keys"}},
      {.method = "PUT",
       .path = "/v1/snapshot",
       .name = "snapshotRestore",
       .about = "Atomically restore cluster state from a Konsul or Consul snapshot archive.",
       .needs = api::kManagement,
       .handler = &RestoreState,
       .parameters = {"dry-run"},
       .uploads = true},
  };
}

}  // namespace konsul::snapshot

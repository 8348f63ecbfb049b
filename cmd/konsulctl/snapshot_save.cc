#include "cmd/konsulctl/snapshot_save.h"

#include <algorithm>
#include <boost/json.hpp>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/output_file.h"
#include "cmd/konsulctl/snapshot_reader.h"
#include "cmd/konsulctl/snapshot_text.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

// Until the reply begins: the server writes the snapshot first.
constexpr Duration kSnapshotTimeout = 600s;
// The longest error text that is read.
constexpr size_t kErrorBytesMax = 64 << 10;

// The body of a reply, which goes into a file on its way.
class Download final : public ByteSource {
 public:
  Download(Api& api, OutputFile& file, const std::optional<crypt::Key>& key)
      : api_(api), file_(file) {
    if (key) encryptor_.emplace(*key, api.env().secrets);
  }

  absl::StatusOr<bool> Read(std::string& out) override {
    const size_t before = out.size();
    KONSUL_ASSIGN_OR_RETURN(const bool more, api_.ReadBody(out));
    const absl::string_view bytes = absl::string_view(out).substr(before);
    KONSUL_RETURN_IF_ERROR(encryptor_ ? file_.Write(encryptor_->Push(bytes, !more))
                                      : file_.Write(bytes));
    return more;
  }
  std::optional<uint64_t> size() const override { return std::nullopt; }

 private:
  Api& api_;
  OutputFile& file_;
  std::optional<Encryptor> encryptor_;
};

// What -append-filename can add, in the order in which it stands in the name.
struct Part {
  const char* name;
  const char* pointer;  // into the answer of /v1/agent/self
};
constexpr Part kParts[] = {{"version", "/Stats/build/version"},
                           {"dc", "/Config/Datacenter"},
                           {"node", "/Config/NodeName"},
                           {"status", "/Stats/consul/leader"}};

// FILE with what -append-filename names before its extension.
absl::StatusOr<std::string> PathOf(Api& api, const flags::Parsed& parsed) {
  const std::string& file = parsed.positional[0];
  if (!parsed.Has("append-filename")) return file;
  const std::vector<std::string> wanted = absl::StrSplit(parsed.Get("append-filename"), ',');
  for (const std::string& name : wanted) {
    if (std::any_of(std::begin(kParts), std::end(kParts),
                    [&](const Part& part) { return part.name == name; })) {
      continue;
    }
    return absl::InvalidArgumentError(absl::StrCat(
        "-append-filename is some of ",
        absl::StrJoin(kParts, ",",
                      [](std::string* out, const Part& part) { absl::StrAppend(out, part.name); }),
        "; not \"", name, "\""));
  }
  if (IsStream(file)) {
    return absl::InvalidArgumentError(
        absl::StrCat("-append-filename needs a file of its own, and ", file, " is none"));
  }
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", "/v1/agent/self"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object object, ParseObject(reply.body));
  const boost::json::value self = object;
  const std::filesystem::path path = file;
  std::string name = path.stem().string();
  for (const Part& part : kParts) {
    if (std::find(wanted.begin(), wanted.end(), part.name) == wanted.end()) continue;
    boost::system::error_code error;
    const auto* value = self.find_pointer(part.pointer, error);
    if (value == nullptr || !value->is_string()) return NotUnderstood();
    std::string text(value->get_string());
    if (part.name == absl::string_view("status")) text = text == "true" ? "leader" : "follower";
    if (part.name == absl::string_view("dc")) text = parsed.Get("datacenter", text);
    // A name from elsewhere does not choose the directory.
    if (text.empty() || absl::StrContains(text, '/')) return NotUnderstood();
    absl::StrAppend(&name, "-", text);
  }
  return (path.parent_path() / (name + path.extension().string())).string();
}

absl::StatusOr<Outcome> RunSave(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<http::QueryParameter> query, WithMode(parsed, {}));
  if (parsed.GetBool("without-keys")) query.push_back({"without-keys", ""});
  KONSUL_ASSIGN_OR_RETURN(const std::string path, PathOf(api, parsed));
  KONSUL_ASSIGN_OR_RETURN(const auto key, KeyForArchive(api.env(), keys::SourceOf(parsed)));
  // What is printed must not get into what is written.
  const bool is_stream = IsStream(path);
  const absl::StatusOr<archive::Meta> meta =
      SaveSnapshot(api, path, std::move(query), nullptr, key);
  if (absl::IsCancelled(meta.status())) return meta.status();
  if (!meta.ok()) {
    const bool complete = absl::StartsWith(meta.status().message(), "Error!");
    return Outcome{
        .error = absl::StrCat(complete ? "" : "Error! ", meta.status().message(), "\n",
                              is_stream ? "What was written is of no use." : "Nothing was saved."),
        .code = kExitFailure};
  }
  std::string text = absl::StrCat("Saved and verified snapshot to index ", meta->index, " (",
                                  ByteSize(meta->size), ") in ", path);
  if (WantsJson(parsed)) {
    const boost::json::object json = {{"File", JsonText(path)},
                                      {"ID", JsonText(meta->id)},
                                      {"Index", meta->index},
                                      {"Term", meta->term},
                                      {"Size", meta->size}};
    text = boost::json::serialize(json);
  }
  if (is_stream) return Outcome{.error = std::move(text), .code = kExitOk};
  return Outcome::Ok(text + "\n");
}

}  // namespace

absl::StatusOr<archive::Meta> SaveSnapshot(Api& api, const std::string& path,
                                           std::vector<http::QueryParameter> query,
                                           std::string* skipped,
                                           const std::optional<crypt::Key>& key) {
  KONSUL_ASSIGN_OR_RETURN(
      http::Response reply,
      api.Begin({.path = "/v1/snapshot", .query = std::move(query), .timeout = kSnapshotTimeout}));
  if (reply.status != 200) {
    bool more = true;
    while (more && reply.body.size() < kErrorBytesMax) {
      KONSUL_ASSIGN_OR_RETURN(more, api.ReadBody(reply.body));
    }
    return UnexpectedReply(reply);
  }
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<OutputFile> file, OutputFile::Create(path));
  SnapshotReader reader(std::make_unique<Download>(api, *file, key), "what the server sent",
                        api.env().scheduler);
  KONSUL_RETURN_IF_ERROR(CheckAll(reader));
  if (skipped != nullptr) *skipped = reader.skipped();
  KONSUL_RETURN_IF_ERROR(file->Publish());
  return reader.meta();
}

Command SnapshotSave() {
  return {"snapshot save",
          "FILE",
          "Save cluster state to a snapshot archive.\n\n"
          "The point-in-time snapshot includes all earlier writes unless -stale is set. FILE is\n"
          "created or replaced only once the download is fully verified and on disk. It is\n"
          "readable only by its owner, and unencrypted unless an encryption key is given.",
          WithReadFlags(keys::WithKeyFlags(
              {{"append-filename", flags::Kind::kString, "WHAT",
                "Add any of the agent's version,dc,node,status to the filename, before "
                "the extension: backup-1.0.0-dc1-n1-leader.snap."},
               {"without-keys", flags::Kind::kBool, "",
                "Save it although Consul has the keys, during a gradual migration."}})),
          1,
          1,
          RunSave};
}

}  // namespace konsul::ctl

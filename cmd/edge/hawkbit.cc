#include "cmd/edge/hawkbit.h"

#include <boost/json/serialize.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::edge {
namespace {

using boost::json::array;
using boost::json::object;
using http::Response;

class FileBody final : public http::BodyStream {
 public:
  FileBody(std::unique_ptr<env::File> file, uint64_t begin, uint64_t end)
      : file_(std::move(file)), at_(begin), end_(end) {}

  absl::StatusOr<Step> Next(std::string& out) override {
    std::string chunk(std::min<uint64_t>(end_ - at_, 32 << 10), '\0');
    KONSUL_ASSIGN_OR_RETURN(const size_t size, file_->ReadAt(at_, absl::MakeSpan(chunk)));
    if (size < chunk.size()) return absl::DataLossError("a firmware file was truncated");
    out += chunk;
    at_ += size;
    return at_ < end_ ? Step::kMore : Step::kEnd;
  }

 private:
  const std::unique_ptr<env::File> file_;
  uint64_t at_;
  const uint64_t end_;
};

Response Reply(const object& body) { return Response::Json(200, boost::json::serialize(body)); }

object Link(const std::string& url) { return {{"href", url}}; }

// SWUpdate installs only files that end in .swu.
std::string FileNameOf(const Rollout& rollout) {
  std::string name = rollout.url.substr(0, rollout.url.find_first_of("?#"));
  name.erase(0, name.rfind('/') + 1);
  std::erase_if(name,
                [](char c) { return !absl::ascii_isalnum(c) && !absl::StrContains("-_.", c); });
  return absl::StrContains(name, '.') ? name : "firmware.swu";
}

Response Deployment(const std::string& base, const Rollout& rollout, const Firmware::File& file) {
  const std::string name = FileNameOf(rollout);
  const object link =
      Link(absl::StrCat(base, "/softwaremodules/", rollout.action, "/artifacts/", name));
  const object artifact{
      {"filename", name},
      {"size", file.size},
      {"hashes", object{{"sha1", file.sha1}, {"md5", file.md5}, {"sha256", rollout.sha256}}},
      {"_links", object{{"download", link}, {"download-http", link}}}};
  const object chunk{{"part", "os"},
                     {"name", rollout.name},
                     {"version", rollout.version},
                     {"artifacts", array(1, artifact)}};
  return Reply(
      {{"id", absl::StrCat(rollout.action)},
       {"deployment",
        object{{"download", "forced"}, {"update", "forced"}, {"chunks", array(1, chunk)}}}});
}

// SWUpdate logs the cause of a failure first, and then closes with "No suitable .swu image found".
std::string DetailOf(const DeviceStatus& status, const std::vector<std::string>& lines) {
  std::string errors = status.detail.starts_with("ERROR") ? status.detail : "";
  for (const std::string& line : lines) {
    if (line.starts_with("ERROR") && !absl::StrContains(errors, line) &&
        errors.size() < DeviceStatus::kTextBytesMax)
      absl::StrAppend(&errors, errors.empty() ? "" : "; ", line);
  }
  return errors.empty() || status.update == kSucceeded ? absl::StrJoin(lines, "; ") : errors;
}

}  // namespace

bool Hawkbit::Offers(const Rollout& rollout, const Device& device) const {
  // After its reboot, a device looks the action up again to confirm it.
  if (device.status.action == rollout.action) return device.status.update == kInstalling;
  if (rollout.paused || rollout.progress.halted || device.status.firmware == rollout.version ||
      rollout.RankOf(device) > rollout.progress.cutoff)
    return false;
  const auto failures = std::ranges::count_if(devices_.all(), [&](const auto& each) {
    const Device& other = each.second.device;
    return other.status.action == rollout.action && other.status.update == kFailed &&
           !other.disabled;
  });
  return static_cast<uint64_t>(failures) <= rollout.progress.failures_max;
}

Response Hawkbit::Handle(const http::Request& request) {
  const std::vector<std::string> path = absl::StrSplit(request.path, '/', absl::SkipEmpty());
  if (path.size() < 4 || path[1] != "controller" || path[2] != "v1")
    return Response::Text(404, "Use /TENANT/controller/v1/DEVICE");
  absl::string_view token = request.headers.Get("Authorization").value_or("");
  const Device* device =
      absl::ConsumePrefix(&token, "TargetToken ") ? devices_.Authenticate(path[3], token) : nullptr;
  if (device == nullptr)
    return Response::Text(401, "Send the device's token as Authorization: TargetToken TOKEN");
  // SWUpdate confirms whichever action it is offered after its reboot, so a replaced one stays.
  const Rollout rollout = devices_.RolloutOf(*device);
  const auto current = devices_.rollouts().find(device->type);
  const bool withdrawn =
      current == devices_.rollouts().end() || current->second.sha256 != rollout.sha256;
  const Firmware::File none;
  const Firmware::File* file = withdrawn ? &none : firmware_.Find(rollout.sha256);
  const bool offered = rollout.action != 0 && file != nullptr && Offers(rollout, *device),
             reads = request.method == "GET" || request.method == "HEAD";
  const std::string base =
      absl::StrCat(secure_ ? "https://" : "http://", request.headers.Get("Host").value_or(""), "/",
                   path[0], "/controller/v1/", path[3]);
  if (path.size() == 4 && reads) {
    // Saying that there is no action would make the device forget its result.
    if (file == nullptr && rollout.action != 0 && device->status.action == rollout.action &&
        device->status.update == kInstalling)
      return Response::Text(503, "The firmware file is being verified");
    object links;
    if (offered)
      links["deploymentBase"] = Link(absl::StrCat(base, "/deploymentBase/", rollout.action));
    if (device->status.reported.empty()) links["configData"] = Link(base + "/configData");
    return Reply(
        {{"config", object{{"polling", object{{"sleep", "00:00:30"}}}}}, {"_links", links}});
  }
  DeviceStatus status = device->status;
  if (path.size() == 5 && path[4] == "configData" && request.method == "PUT") {
    const auto body = record::ParseJson(request.body).value_or(nullptr);
    const record::JsonView data = record::JsonView(body)["data"];
    const std::string mode = record::JsonView(body)["mode"].Text();
    object reported =
        mode == "replace"
            ? object()
            : record::JsonView(record::ParseJson(status.reported).value_or(nullptr)).Object();
    for (const auto& [name, value] : data.Members())
      mode == "remove" ? void(reported.erase(name)) : void(reported[name] = value.Value());
    if (!data.Value().is_object() || !status.reported.ReadFrom(reported).ok() || !status.IsValid())
      return Response::Text(400, "data must be a JSON object of at most 8 KiB and 20 levels");
    return Record(*device, status);
  }
  if (path.size() < 6 || rollout.action == 0 || path[5] != absl::StrCat(rollout.action))
    return Response::Text(404, "No such action");
  if (path.size() == 7 && path[6] == "feedback" && request.method == "POST")
    return Feedback(request, rollout, *device);
  if (!offered || !reads) return Response::Text(404, "No such action");
  if (path.size() == 8 && path[4] == "softwaremodules" && !withdrawn)
    return Download(request, Firmware::PathOf(rollout.sha256), file->size);
  if (path.size() != 6 || path[4] != "deploymentBase")
    return Response::Text(404, "No such resource");
  if (std::exchange(status.action, rollout.action) != rollout.action) status.detail.clear();
  status.update = kInstalling;
  return Record(*device, status, Deployment(base, rollout, *file));
}

Response Hawkbit::Feedback(const http::Request& request, const Rollout& rollout,
                           const Device& device) {
  const auto body = record::ParseJson(request.body).value_or(nullptr);
  const record::JsonView given = record::JsonView(body)["status"];
  if (given["execution"].Text().empty()) return Response::Text(400, "status.execution is missing");
  DeviceStatus status = device.status;
  const char* result = given["execution"].Text() != "closed"             ? kInstalling
                       : given["result"]["finished"].Text() == "failure" ? kFailed
                                                                         : kSucceeded;
  if (status.action != rollout.action || (status.update != kInstalling && status.update != result))
    return Response::Text(410, "The action is not active");
  status.update = result;
  if (status.update == kSucceeded) status.firmware = rollout.version;
  status.detail = DetailOf(status, given["details"].Texts()).substr(0, DeviceStatus::kTextBytesMax);
  return Record(device, status);
}

Response Hawkbit::Record(const Device& device, const DeviceStatus& status, Response response) {
  if (!journal_.saturated()) {
    devices_.SetStatus(device.id(), status);
    if (journal_.Await(journal_.position(), env_.After(10s)).ok()) return response;
  }
  return Response::Text(503, "The edge node's disk is full or busy");
}

Response Hawkbit::Download(const http::Request& request, const std::string& path, uint64_t size) {
  Response response;
  uint64_t begin = 0, last = UINT64_MAX;
  absl::string_view range = request.headers.Get("Range").value_or("");
  const std::pair<absl::string_view, absl::string_view> ends =
      absl::StrSplit(absl::StripPrefix(range, "bytes="), absl::MaxSplits('-', 1));
  // Any other form gets the whole file, as RFC 9110 allows.
  if (absl::SimpleAtoi(ends.first, &begin) &&
      (ends.second.empty() || absl::SimpleAtoi(ends.second, &last))) {
    response.status = begin < size && begin <= last ? 206 : 416;
    last = std::min(last, size - 1);
    response.headers.Set(
        "Content-Range",
        absl::StrCat("bytes ", response.status == 206 ? absl::StrCat(begin, "-", last) : "*", "/",
                     size));
    if (response.status == 416) return response;
  } else {
    begin = 0, last = size - 1;
  }
  auto file = env_.disk.Open(path, env::OpenMode::kRead);
  if (!file.ok()) return Response::Text(503, "The firmware file cannot be read");
  response.headers.Set("Content-Type", "application/octet-stream");
  response.headers.Set("Accept-Ranges", "bytes");
  response.headers.Set("Content-Length", absl::StrCat(last + 1 - begin));
  response.stream = std::make_shared<FileBody>(*std::move(file), begin, last + 1);
  return response;
}

}  // namespace konsul::edge

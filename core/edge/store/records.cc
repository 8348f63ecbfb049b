#include "core/edge/store/records.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "core/alert/store/checks.h"
#include "core/archive/sha256.h"
#include "core/base/hash.h"
#include "core/catalog/service.h"
#include "core/edge/store/topic.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"

namespace konsul::edge {
namespace {

constexpr size_t kListMax = 64, kPrefixBytesMax = 200, kMetaBytesMax = 4 << 10;
constexpr int kDocumentLevelsMax = 20;

// Whether clients can parse it within a list of devices. konsulctl parses at most 32 levels.
bool FitsInResponse(const boost::json::value& value, int levels) {
  if (value.is_double()) return std::isfinite(value.get_double());
  if (value.is_object()) {
    for (const auto& member : value.get_object()) {
      if (!FitsInResponse(member.value(), levels - 1)) return false;
    }
  } else if (value.is_array()) {
    for (const boost::json::value& item : value.get_array()) {
      if (!FitsInResponse(item, levels - 1)) return false;
    }
  }
  return levels > 0 || !value.is_structured();
}

void CheckLabel(alert::Checks& checks, const char* field, absl::string_view name) {
  checks.Require(!name.empty() && name.size() <= 56 &&
                     name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == name.npos,
                 field, "use 1 to 56 lower-case letters, digits and -");
}

void CheckMeta(alert::Checks& checks, const record::Texts& meta) {
  const absl::Status valid = catalog::ValidateMeta(meta);
  checks.Require(valid.ok(), "Meta", valid.message());
  size_t bytes = 0;
  for (const auto& [key, value] : meta) bytes += key.size() + value.size();
  checks.Size("Meta", bytes, kMetaBytesMax);
}

void CheckList(alert::Checks& checks, const char* field, const std::vector<std::string>& list,
               bool (*is_valid)(const std::string&), const char* advice) {
  checks.Size(field, list.size(), kListMax, " items");
  for (const std::string& each : list) {
    checks.Size(field, each.size(), kPrefixBytesMax, " bytes for each item");
    if (checks.status.ok())
      checks.Require(IsMqttText(each) && is_valid(each), field,
                     absl::StrCat("\"", each, "\" is invalid; ", advice));
  }
}

}  // namespace

std::string HashOfSecret(absl::string_view secret) {
  archive::Sha256 hash;
  hash.Add(secret);
  return hash.TakeHex();
}

bool IsDeviceId(absl::string_view id) {
  return !id.empty() && id.size() <= 64 && absl::ascii_isalnum(id[0]) &&
         std::ranges::all_of(
             id, [](char c) { return absl::ascii_isalnum(c) || absl::StrContains("-_.:", c); });
}

bool HasPrefixIn(const std::vector<std::string>& prefixes, absl::string_view key) {
  return std::ranges::any_of(prefixes,
                             [&](const auto& each) { return absl::StartsWith(key, each); });
}

void Document::WriteTo(record::JsonWriter& json) const {
  const auto value = record::ParseJson(*this);
  catalog::CopyJson(value.ok() && value->is_object() ? *value : boost::json::object(), json);
}

absl::Status Document::ReadFrom(const boost::json::value& value) {
  if (!value.is_object()) return absl::InvalidArgumentError("use a JSON object");
  if (!FitsInResponse(value, kDocumentLevelsMax))
    return absl::InvalidArgumentError(absl::StrCat("use at most ", kDocumentLevelsMax,
                                                   " levels, and no number that is too large"));
  record::JsonWriter json(false);
  if (!value.get_object().empty()) catalog::CopyJson(value, json);
  assign(json.Take());
  return absl::OkStatus();
}

Duration Site::Heartbeat() const { return record::ParseDuration(heartbeat).value_or(0s); }

absl::Status Site::Validate() const {
  alert::Checks checks;
  CheckLabel(checks, "Name", name);
  const auto is_folder = [](const std::string& text) {
    return text.ends_with('/') && text[0] != '/';
  };
  CheckList(checks, "Prefixes", prefixes, is_folder, "use a form such as config/");
  CheckList(checks, "SharedPrefixes", shared, is_folder, "use a form such as shops/1/");
  CheckList(
      checks, "Services", services,
      [](const std::string& text) { return !text.empty() && !absl::StrContains(text, '*'); },
      "use the full name of a service");
  checks.Require(heartbeat.size() <= 32 && Heartbeat() >= 1s && Heartbeat() <= 10min, "Heartbeat",
                 "use 1s to 10m");
  CheckMeta(checks, meta);
  return checks.status;
}

absl::Status DeviceType::Validate() const {
  alert::Checks checks;
  CheckLabel(checks, "Name", name);
  const auto is_rule = [](const std::string& text) {
    return IsFilter(text) && !text.starts_with("$share/") &&
           !absl::StrContains(absl::StrReplaceAll(text, {{"{device}", ""}}), '{');
  };
  constexpr char kAdvice[] = "use a topic filter such as sensors/{device}/#, without $share";
  CheckList(checks, "Publish", publish, is_rule, kAdvice);
  CheckList(checks, "Subscribe", subscribe, is_rule, kAdvice);
  return checks.status;
}

absl::Status Device::Validate() const {
  alert::Checks checks;
  checks.Require(absl::StrContains(name, '.') && IsDeviceId(id()), "Name",
                 "use NODE.ID, with an ID of 1 to 64 letters, digits and inner - _ . :");
  CheckLabel(checks, "Name", site());
  CheckLabel(checks, "Type", type);
  CheckMeta(checks, meta);
  checks.Size("Desired", desired.size(), Document::kBytesMax);
  checks.Size("Token", secret.size(), archive::kSha256HexDigits);
  return checks.status;
}

uint64_t Rollout::RankOf(const Device& device) const {
  return HashContent(device.name, action) | 1;
}

uint64_t Rollout::SizeOf(absl::string_view wave, uint64_t devices) {
  const bool percent = absl::ConsumeSuffix(&wave, "%");
  uint64_t number = 0;
  if (!absl::SimpleAtoi(wave, &number) || (percent && number > 100)) return 0;
  return std::min(devices, percent ? (devices * number + 99) / 100 : number);
}

absl::Status Rollout::Validate() const {
  alert::Checks checks;
  CheckLabel(checks, "Name", name);
  checks.Require(!version.empty() && version.size() <= 64, "Version", "use 1 to 64 bytes");
  checks.Require(url.starts_with("http://") || url.starts_with("https://"), "URL",
                 "use an http or https URL");
  checks.Require(!absl::StrContains(url.substr(0, url.find('/', 8)), '@'), "URL",
                 "use no password, since readers of the rollout see it");
  checks.Size("URL", url.size(), 4096);
  checks.Require(sha256.size() == archive::kSha256HexDigits &&
                     sha256.find_first_not_of("0123456789abcdef") == sha256.npos,
                 "SHA256", "use the 64 lower-case digits that sha256sum prints");
  CheckList(
      checks, "Waves", waves, [](const std::string& text) { return SizeOf(text, 1) > 0; },
      "use a number of devices, or 1% to 100%");
  checks.Require(!waves.empty() && waves.back() == "100%", "Waves",
                 "waves are cumulative, so end with 100%");
  checks.Range("ErrorPercent", error_percent, 0, 100);
  checks.Range("CompletionPercent", completion_percent, 1, 100);
  return checks.status;
}

}  // namespace konsul::edge

namespace konsul::record {

template struct Codec<edge::Site>;
template struct Codec<edge::SiteStatus>;
template struct Codec<edge::DeviceType>;
template struct Codec<edge::Device>;
template struct Codec<edge::DeviceStatus>;
template struct Codec<edge::Rollout>;
template struct Codec<edge::Conflict>;
template void WriteJson(const edge::Site&, JsonWriter&);
template void WriteJson(const edge::DeviceType&, JsonWriter&);
template void WriteJson(const edge::Device&, JsonWriter&);
template void WriteJson(const edge::Rollout&, JsonWriter&);
template void WriteJson(const edge::Conflict&, JsonWriter&);
template std::vector<Member> Describe<edge::Site>();
template std::vector<Member> Describe<edge::DeviceType>();
template std::vector<Member> Describe<edge::Device>();
template std::vector<Member> Describe<edge::Rollout>();
template std::vector<Member> Describe<edge::Conflict>();
template absl::Status ReadJson(const boost::json::value&, Others, edge::Site&);
template absl::Status ReadJson(const boost::json::value&, Others, edge::DeviceType&);
template absl::Status ReadJson(const boost::json::value&, Others, edge::Device&);
template absl::Status ReadJson(const boost::json::value&, Others, edge::Rollout&);

}  // namespace konsul::record

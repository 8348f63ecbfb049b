#include "sim/pki.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "core/base/hash.h"
#include "core/base/status.h"

namespace konsul::sim {
namespace {

using Info = env::Pki::Info;

constexpr char kKey[] = "PRIVATE KEY", kRequest[] = "CERTIFICATE REQUEST";
constexpr char kCertificate[] = "CERTIFICATE";
constexpr int64_t kSecond = 1'000'000'000;

struct Certificate : Info {
  std::string issuer_name;
};

std::string Armor(absl::string_view kind, absl::string_view line) {
  return absl::StrCat("-----BEGIN ", kind, "-----\n", line, "\n-----END ", kind, "-----\n");
}

// The fields of each block of this kind. There is at least one.
absl::StatusOr<std::vector<std::vector<std::string>>> Blocks(absl::string_view kind,
                                                             absl::string_view text, size_t count) {
  std::vector<std::vector<std::string>> blocks;
  const std::string begin = absl::StrCat("-----BEGIN ", kind, "-----");
  bool inside = false;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    if (inside) blocks.push_back(absl::StrSplit(line, '|'));
    inside = line == begin;
  }
  if (blocks.empty() || !absl::c_all_of(blocks, [&](auto& each) { return each.size() == count; })) {
    return absl::InvalidArgumentError(absl::StrCat("not a ", kind));
  }
  return blocks;
}

std::string KeyLine(const Info& info) {
  return absl::StrCat(info.key_id, "|", info.key.type, "|", info.key.bits);
}

// A certificate with only the key.
absl::StatusOr<Certificate> ReadKey(absl::string_view kind, absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(const auto blocks, Blocks(kind, text, 3));
  Certificate key;
  key.key_id = blocks[0][0];
  key.key.type = blocks[0][1];
  if (absl::SimpleAtoi(blocks[0][2], &key.key.bits)) return key;
  return absl::InvalidArgumentError("the key is damaged");
}

absl::StatusOr<std::vector<Certificate>> Read(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(const auto blocks, Blocks(kCertificate, text, 12));
  std::vector<Certificate> all;
  for (const std::vector<std::string>& fields : blocks) {
    Certificate& each = all.emplace_back();
    each.key_id = fields[0];
    each.key.type = fields[1];
    each.id = each.serial = fields[3];
    each.common_name = fields[4];
    each.issuer_name = fields[5];
    each.issuer_key_id = fields[6];
    each.uris = {fields[7]};
    each.dns_names = absl::StrSplit(fields[8], ',', absl::SkipEmpty());
    each.authority = fields[9] == "ca";
    if (!absl::SimpleAtoi(fields[2], &each.key.bits) ||
        !absl::SimpleAtoi(fields[10], &each.not_before.ns) ||
        !absl::SimpleAtoi(fields[11], &each.not_after.ns)) {
      return absl::InvalidArgumentError("the certificate is damaged");
    }
  }
  return all;
}

absl::StatusOr<Certificate> ReadIssuer(absl::string_view certificate, absl::string_view key) {
  KONSUL_ASSIGN_OR_RETURN(const auto all, Read(certificate));
  KONSUL_ASSIGN_OR_RETURN(const Certificate held, ReadKey(kKey, key));
  if (all[0].authority && all[0].key_id == held.key_id) return all[0];
  return absl::InvalidArgumentError("the issuer is not a CA, or its key does not match");
}

Certificate With(Certificate key, const env::Pki::Profile& profile) {
  key.common_name = profile.common_name;
  key.uris = {profile.uri};
  key.dns_names = profile.dns_names;
  key.not_before = {profile.not_before.ns / kSecond * kSecond};
  key.not_after = {profile.not_after.ns / kSecond * kSecond};
  key.authority = profile.authority;
  return key;
}

std::string Issue(const Info& issuer, const Info& subject, const std::string& id) {
  return Armor(kCertificate,
               absl::StrCat(KeyLine(subject), "|", id, "|", subject.common_name, "|",
                            issuer.common_name, "|", issuer.key_id, "|", subject.uris[0], "|",
                            absl::StrJoin(subject.dns_names, ","), "|",
                            subject.authority ? "ca" : "leaf", "|", subject.not_before.ns, "|",
                            std::min(subject.not_after, issuer.not_after).ns));
}

}  // namespace

Pki::Pki(absl::string_view name) : next_(HashName(name, 0) << 32) {}

std::string Pki::NextId() {
  ++next_;
  std::string id;
  for (int shift = 56; shift >= 0; shift -= 8) {
    absl::StrAppendFormat(&id, "%02x%s", next_ >> shift & 0xff, shift == 0 ? "" : ":");
  }
  return id;
}

absl::StatusOr<std::string> Pki::CreateKey(const KeyType& type) {
  if (type.type != "ec" && type.type != "rsa")
    return absl::InvalidArgumentError("unknown key type");
  return Armor(kKey, absl::StrCat(NextId(), "|", type.type, "|", type.bits));
}

absl::StatusOr<std::string> Pki::CreateRequest(absl::string_view key) {
  KONSUL_ASSIGN_OR_RETURN(const Certificate held, ReadKey(kKey, key));
  return Armor(kRequest, KeyLine(held));
}

absl::StatusOr<std::string> Pki::SelfSign(absl::string_view key, const Profile& profile) {
  KONSUL_ASSIGN_OR_RETURN(const Certificate held, ReadKey(kKey, key));
  const Certificate subject = With(held, profile);
  return Issue(subject, subject, NextId());
}

absl::StatusOr<std::string> Pki::Sign(absl::string_view issuer, absl::string_view issuer_key,
                                      absl::string_view request, const Profile& profile) {
  KONSUL_ASSIGN_OR_RETURN(const Certificate key, ReadKey(kRequest, request));
  KONSUL_ASSIGN_OR_RETURN(const Certificate signer, ReadIssuer(issuer, issuer_key));
  return Issue(signer, With(key, profile), NextId());
}

absl::StatusOr<std::string> Pki::CrossSign(absl::string_view issuer, absl::string_view issuer_key,
                                           absl::string_view subject) {
  KONSUL_ASSIGN_OR_RETURN(const Certificate signer, ReadIssuer(issuer, issuer_key));
  KONSUL_ASSIGN_OR_RETURN(const auto all, Read(subject));
  if (!all[0].authority) return absl::InvalidArgumentError("not a CA certificate");
  return Issue(signer, all[0], NextId());
}

absl::Status Pki::CheckKey(absl::string_view bundle, absl::string_view key) {
  KONSUL_ASSIGN_OR_RETURN(const auto all, Read(bundle));
  KONSUL_ASSIGN_OR_RETURN(const Certificate held, ReadKey(kKey, key));
  if (all[0].key_id == held.key_id) return absl::OkStatus();
  return absl::InvalidArgumentError("the key does not match the certificate");
}

absl::StatusOr<Info> Pki::Inspect(absl::string_view bundle) {
  KONSUL_ASSIGN_OR_RETURN(const auto all, Read(bundle));
  return Info(all[0]);
}

// As TLS libraries do: prefers a trusted issuer, otherwise takes the first that was sent, and never
// backtracks.
absl::Status Pki::Verify(absl::string_view chain, absl::string_view roots, WallTime now) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<Certificate> sent, Read(chain));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Certificate> trusted, Read(roots));
  const auto check = [&](const Certificate& each) {
    if (each.not_before <= now && now < each.not_after) return absl::OkStatus();
    return absl::FailedPreconditionError(absl::StrCat(
        each.common_name, now < each.not_before ? " is not yet valid" : " has expired"));
  };
  for (auto next = sent.begin();;) {
    const Certificate current = std::move(*next);
    sent.erase(next);
    KONSUL_RETURN_IF_ERROR(check(current));
    const auto issued = [&](const Certificate& each) {
      return each.authority && each.common_name == current.issuer_name &&
             each.key_id == current.issuer_key_id;
    };
    if (const auto root = absl::c_find_if(trusted, issued); root != trusted.end()) {
      return check(*root);
    }
    next = absl::c_find_if(sent, issued);
    if (next == sent.end()) {
      return absl::FailedPreconditionError(absl::StrCat(current.issuer_name, " is not trusted"));
    }
  }
}

}  // namespace konsul::sim

// An identity provider's ECDSA key. The key and each nonce come from the seed, so it protects
// nothing. Never suspends.
#ifndef KONSUL_SIM_SCRIPT_SIGNER_H_
#define KONSUL_SIM_SCRIPT_SIGNER_H_

#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/obj_mac.h>

#include <memory>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/env/random.h"

namespace konsul::script {

// One ASN.1 element of less than 64 KiB.
inline std::string Der(char tag, const std::string& content) {
  const size_t size = content.size();
  std::string head = {tag};
  if (size >= 128) head += size < 256 ? "\x81" : std::string{'\x82', static_cast<char>(size >> 8)};
  return head + static_cast<char>(size) + content;
}

inline std::string Pem(absl::string_view label, const std::string& der) {
  return absl::StrCat("-----BEGIN ", label, "-----\n", absl::Base64Escape(der), "\n-----END ",
                      label, "-----\n");
}

class Signer {
 public:
  // On P-521 if `large`, where every other coordinate starts with a zero byte; else on P-256.
  Signer(env::Random& random, bool large)
      : random_(random),
        large_(large),
        group_(EC_GROUP_new_by_curve_name(large ? NID_secp521r1 : NID_X9_62_prime256v1),
               &EC_GROUP_free),
        secret_(Draw()),
        point_(Multiple(*secret_)) {}

  const char* algorithm() const { return large_ ? "ES512" : "ES256"; }
  const char* curve() const { return large_ ? "P-521" : "P-256"; }
  std::string x() const { return absl::WebSafeBase64Escape(point_.substr(1, size())); }
  std::string y() const { return absl::WebSafeBase64Escape(point_.substr(1 + size())); }

  // SubjectPublicKeyInfo (RFC 5480), alone or in a certificate without names and signature.
  std::string PublicPem(bool certificate) const {
    const std::string curve = absl::HexStringToBytes(large_ ? "2b81040023" : "2a8648ce3d030107");
    const std::string type = Der(6, absl::HexStringToBytes("2a8648ce3d0201"));
    const std::string key = Der(0x30, Der(0x30, type + Der(6, curve)) + Der(3, '\0' + point_));
    if (!certificate) return Pem("PUBLIC KEY", key);
    const std::string method = Der(0x30, type), name = Der(0x30, ""),
                      time = Der(0x17, "250101000000Z");
    const std::string body = Der(2, "\1") + method + name + Der(0x30, time + time) + name + key;
    return Pem("CERTIFICATE", Der(0x30, Der(0x30, body) + method + Der(3, {'\0'})));
  }

  // A JWS in compact form (RFC 7515; RFC 7518, section 3.4).
  std::string Sign(const std::string& header, const std::string& payload) const {
    const std::string text =
        absl::StrCat(absl::WebSafeBase64Escape(header), ".", absl::WebSafeBase64Escape(payload));
    std::string digest(large_ ? 64 : 32, '\0');
    EVP_Digest(text.data(), text.size(), Bytes(digest), nullptr,
               large_ ? EVP_sha512() : EVP_sha256(), nullptr);
    const BIGNUM* order = EC_GROUP_get0_order(group_.get());
    const Number nonce = Draw(), r = Read(Multiple(*nonce).substr(1, size())), s = Read("");
    BN_mod_mul(s.get(), r.get(), secret_.get(), order, context_.get());
    BN_add(s.get(), s.get(), Read(digest).get());
    BN_mod_inverse(nonce.get(), nonce.get(), order, context_.get());
    BN_mod_mul(s.get(), s.get(), nonce.get(), order, context_.get());
    std::string signature(2 * size(), '\0');
    BN_bn2binpad(r.get(), Bytes(signature), static_cast<int>(size()));
    BN_bn2binpad(s.get(), Bytes(signature) + size(), static_cast<int>(size()));
    return absl::StrCat(text, ".", absl::WebSafeBase64Escape(signature));
  }

 private:
  using Number = std::unique_ptr<BIGNUM, decltype(&BN_free)>;

  size_t size() const { return large_ ? 66 : 32; }
  static unsigned char* Bytes(std::string& text) {
    return reinterpret_cast<unsigned char*>(text.data());
  }
  static Number Read(std::string bytes) {
    return {BN_bin2bn(Bytes(bytes), static_cast<int>(bytes.size()), nullptr), &BN_free};
  }
  Number Draw() const { return Read(absl::StrCat(random_.Next())); }
  // Of the generator, as an uncompressed point.
  std::string Multiple(const BIGNUM& factor) const {
    const std::unique_ptr<EC_POINT, decltype(&EC_POINT_free)> point(EC_POINT_new(group_.get()),
                                                                    &EC_POINT_free);
    EC_POINT_mul(group_.get(), point.get(), &factor, nullptr, nullptr, context_.get());
    std::string bytes(1 + 2 * size(), '\0');
    EC_POINT_point2oct(group_.get(), point.get(), POINT_CONVERSION_UNCOMPRESSED, Bytes(bytes),
                       bytes.size(), context_.get());
    return bytes;
  }

  env::Random& random_;
  const bool large_;
  const std::unique_ptr<BN_CTX, decltype(&BN_CTX_free)> context_{BN_CTX_new(), &BN_CTX_free};
  const std::unique_ptr<EC_GROUP, decltype(&EC_GROUP_free)> group_;
  const Number secret_;
  const std::string point_;
};

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_SIGNER_H_

#include "net/tls/client.h"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/tls/authority.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::tls {
namespace {

using ::testing::HasSubstr;

using Key = std::unique_ptr<EVP_PKEY, Free<EVP_PKEY_free>>;
using Certificate = std::unique_ptr<X509, Free<X509_free>>;

void Call(const std::function<void()>& work) { work(); }

// Signed by itself, valid for a day from the world's beginning on.
Certificate Sign(EVP_PKEY& key, const std::string& names, WallTime now) {
  Certificate certificate(X509_new());
  X509* const x509 = certificate.get();
  X509_set_version(x509, X509_VERSION_3);
  ASN1_INTEGER_set(X509_get_serialNumber(x509), 1);
  time_t from = now.ns / 1'000'000'000;
  X509_time_adj_ex(X509_getm_notBefore(x509), 0, 0, &from);
  X509_time_adj_ex(X509_getm_notAfter(x509), 1, 0, &from);
  X509_NAME* const name = X509_get_subject_name(x509);
  X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC,
                             reinterpret_cast<const unsigned char*>("the test"), -1, -1, 0);
  X509_set_issuer_name(x509, name);
  X509_set_pubkey(x509, &key);
  X509_EXTENSION* const extension =
      X509V3_EXT_conf_nid(nullptr, nullptr, NID_subject_alt_name, names.c_str());
  X509_add_ext(x509, extension, -1);
  X509_EXTENSION_free(extension);
  KONSUL_CHECK(X509_sign(x509, &key, EVP_sha256()) > 0);
  return certificate;
}

class TlsTest : public ::testing::Test {
 protected:
  TlsTest()
      : file_(std::filesystem::temp_directory_path() / absl::StrCat("konsul-tls-", getpid())),
        key_(EVP_EC_gen("P-256")),
        certificate_(Sign(*key_, "DNS:web.example,IP:10.0.0.1", world.clock.WallNow())),
        context_(SSL_CTX_new(TLS_server_method())) {
    KONSUL_CHECK(SSL_CTX_use_certificate(context_.get(), certificate_.get()) == 1);
    KONSUL_CHECK(SSL_CTX_use_PrivateKey(context_.get(), key_.get()) == 1);
    FILE* const out = fopen(file_.c_str(), "w");
    KONSUL_CHECK(out != nullptr && PEM_write_X509(out, certificate_.get()) == 1);
    fclose(out);
    listener = world.network.Listen(at).value();
    world.group.Spawn("server", [this] { Serve(); });
  }
  ~TlsTest() override {
    world.group.Cancel();
    world.Run();
    std::filesystem::remove(file_);
  }

  // Says everything back.
  void Serve() {
    while (true) {
      auto accepted = listener->Accept(Instant::Never());
      if (!accepted.ok()) return;
      static_cast<http::MemoryStream&>(**accepted).SetReadMax(1000);
      Session session(SSL_new(context_.get()));
      SSL_set_accept_state(session.get());
      Stream stream(world.scheduler, *std::move(accepted), std::move(session));
      if (!stream.Handshake(Instant::Never()).ok()) continue;
      std::string buffer(3000, '\0');
      absl::StatusOr<size_t> size = 0;
      while ((size = stream.Read(absl::MakeSpan(buffer), Instant::Never())).value_or(0) > 0) {
        if (!stream.Write(buffer.substr(0, *size), Instant::Never()).ok()) break;
      }
      stream.CloseWrite();
    }
  }

  // What becomes of a connection on which `text` is sent; what came back is in `heard`.
  std::string Ask(const std::string& ca_file, const env::Tls::Peer& peer,
                  const std::string& text = "hello") {
    std::string result;
    heard.clear();
    world.OnFiber([&] {
      const auto client = Client::Make(world.clock, world.scheduler, Call, ca_file).value();
      const auto network = client->Over(world.network, peer);
      const auto stream = network->Dial(at, world.env.After(5s));
      if (!stream.ok()) {
        result = std::string(stream.status().message());
        return;
      }
      fiber::Group writer(world.scheduler);
      writer.Spawn("writer", [&] {
        EXPECT_TRUE((*stream)->Write(text, Instant::Never()).ok());
        (*stream)->CloseWrite();
      });
      char buffer[5000];
      absl::StatusOr<size_t> size = 0;
      while ((size = (*stream)->Read(absl::MakeSpan(buffer), world.env.After(5s))).value_or(0) >
             0) {
        heard.append(buffer, *size);
      }
      EXPECT_TRUE(size.ok()) << size.status();
    });
    return result;
  }

  http::MemoryWorld world;
  const env::Endpoint at{"10.0.0.1", 443};
  std::unique_ptr<env::Listener> listener;
  std::string heard;
  const std::filesystem::path file_;
  const Key key_;
  const Certificate certificate_;
  const Context context_;
};

TEST_F(TlsTest, BytesPassBothWaysAtOnce) {
  std::string text;
  for (size_t i = 0; i < 300'000; ++i) text.push_back(static_cast<char>(i * i >> 7));
  EXPECT_EQ(Ask(file_, {.name = "web.example"}, text), "");
  EXPECT_EQ(heard, text);
  EXPECT_EQ(Ask(file_, {.name = "10.0.0.1", .protocol = "h2"}), "");
  EXPECT_EQ(heard, "hello");
}

TEST_F(TlsTest, SaysWhatIsWrongWithACertificate) {
  EXPECT_EQ(Ask("", {.name = "web.example"}),
            "its certificate is signed by an authority that is not trusted here: CN = the test");
  EXPECT_EQ(Ask(file_, {.name = "db.example"}),
            "its certificate is for DNS:web.example, IP Address:10.0.0.1, not for db.example");
  EXPECT_THAT(Ask(file_, {.name = "10.0.0.2"}), HasSubstr("not for 10.0.0.2"));
  world.clock.now = world.clock.now + 48h;
  EXPECT_EQ(Ask(file_, {.name = "web.example"}),
            "its certificate has expired on Nov  7 08:49:37 1994 GMT");
  world.clock.wall_at_zero.ns = 0;
  EXPECT_THAT(Ask(file_, {.name = "web.example"}), HasSubstr("is not valid before Nov  6"));
  EXPECT_EQ(Ask("", {.name = "db.example", .anybody = true}), "");
  EXPECT_EQ(heard, "hello");
}

TEST_F(TlsTest, WhoSpeaksNoTlsIsTold) {
  EXPECT_THAT(Ask(file_, {.name = std::string(300, 'a')}), HasSubstr("is no name of a server"));
  const auto plain = world.network.Listen({"10.0.0.1", 80}).value();
  world.group.Spawn("plain", [&] {
    const auto stream = plain->Accept(Instant::Never()).value();
    EXPECT_TRUE(stream->Write("HTTP/1.1 400 Bad Request\r\n\r\n", Instant::Never()).ok());
    world.env.Sleep(1h).IgnoreError();
  });
  absl::Status status;
  world.OnFiber([&] {
    const auto client = Client::Make(world.clock, world.scheduler, Call, "").value();
    status = client->Over(world.network, {.name = "a"})
                 ->Dial({"10.0.0.1", 80}, world.env.After(5s))
                 .status();
  });
  EXPECT_EQ(status.message(), "no connection by TLS: the peer speaks something else");
  EXPECT_THAT(
      std::string(Client::Make(world.clock, world.scheduler, Call, "/nowhere").status().message()),
      HasSubstr("\"/nowhere\" has no certificates in PEM that can be read: "));
}

class TlsFilesTest : public TlsTest {
 protected:
  TlsFilesTest() {
    std::filesystem::create_directories(directory + "/cas");
    std::filesystem::copy_file(file_, directory + "/cas/any-name");
  }
  ~TlsFilesTest() override { std::filesystem::remove_all(directory); }

  std::string Write(const std::string& name, const std::string& text) const {
    std::ofstream(directory + name) << text;
    return directory + name;
  }
  absl::StatusOr<std::unique_ptr<Client>> Make(const Client::Files& files) {
    return Client::Make(world.clock, world.scheduler, Call, files);
  }
  // The error of one round trip; empty on success.
  std::string Echo(const std::unique_ptr<env::Network>& network) {
    absl::Status status;
    world.OnFiber([&] {
      const auto stream = network->Dial(at, world.env.After(5s));
      status = stream.status();
      if (status.ok()) status = (*stream)->Write("x", world.env.After(5s));
      char byte = 0;
      if (status.ok()) status = (*stream)->Read({&byte, 1}, world.env.After(5s)).status();
      EXPECT_EQ(byte == 'x', status.ok());
    });
    return std::string(status.message());
  }

  const std::string directory = file_.string() + ".d";
  const Client::Peer peer = {.name = "web.example"};
  const KeyPair ca = CreateAuthority({"CA", world.clock.WallNow(), 1h}).value();
};

TEST_F(TlsFilesTest, PresentsAClientCertificateAfterReload) {
  const KeyPair leaf = CreateLeaf(ca, {"cli", {}, {}, world.clock.WallNow(), 1h}).value();
  ASSERT_EQ(SSL_CTX_load_verify_file(context_.get(), Write("/ca", ca.certificate).c_str()), 1);
  SSL_CTX_set_verify(context_.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context_.get()), X509_V_FLAG_NO_CHECK_TIME);
  Client::Files files = {.ca_path = directory + "/cas", .system_roots = false};
  const auto client = Make(files).value();
  const auto network = client->Over(world.network, peer);
  EXPECT_NE(Echo(network), "");
  files.cert_file = Write("/cert", leaf.certificate);
  EXPECT_THAT(Make(files).status().ToString(), HasSubstr("must be given together"));
  files.key_file = Write("/key", ca.key);
  EXPECT_THAT(Make(files).status().ToString(), HasSubstr("/key\" is not the unencrypted PEM key"));
  Write("/key", leaf.key);
  world.OnFiber([&] { EXPECT_TRUE(client->Reload(files).ok()); });
  EXPECT_EQ(Echo(network), "");
  EXPECT_THAT(Make({.ca_path = "/nowhere"}).status().ToString(), HasSubstr("\"/nowhere\""));
}

TEST_F(TlsFilesTest, OverWithTrustsOnlyTheGivenText) {
  std::ifstream in(file_);
  const std::string pem(std::istreambuf_iterator<char>(in), {});
  const auto client = Make({.ca_file = file_}).value();
  const auto with = [&](const std::string& text) {
    return Echo(client->OverWith(world.network, peer, text));
  };
  EXPECT_EQ(with(ca.certificate + pem), "");
  EXPECT_THAT(with(ca.certificate), HasSubstr("not trusted"));
  EXPECT_THAT(with(""), HasSubstr("not readable PEM"));
  EXPECT_THAT(with(pem + pem.substr(0, 100)), HasSubstr("not readable PEM"));
}

}  // namespace
}  // namespace konsul::tls

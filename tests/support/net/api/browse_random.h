// Random writes and ACL rules for the /v1/browse property tests; the test parameter is the seed.
// Names are few, overlap and differ in case, so that writes often replace one another.
#ifndef KONSUL_TESTS_SUPPORT_NET_API_BROWSE_RANDOM_H_
#define KONSUL_TESTS_SUPPORT_NET_API_BROWSE_RANDOM_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "core/http/uri.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/browse.h"

namespace konsul::net_api {

using Texts = std::vector<std::string>;

inline const Texts kNodes = {"k1", "K1", "k10", "m", "m ü"};
inline const Texts kServices = {"web", "WEB", "web-2", "db", "<b>&", "cache"};
inline const Texts kIds = {"a", "A", "ab", "b/c"};
inline const Texts kChecks = {
    "c1", "c2", "c3", "serfHealth", "_node_maintenance", "_service_maintenance:a"};
inline const Texts kStatuses = {"critical", "warning", "passing"};
inline const Texts kTags = {"v1", "V1", "v2", "edge"};
inline const Texts kKeys = {"a",     "a/", "a/b",  "a/b/c",  "a/b/d", "a//e",
                            "a/c/d", "a0", "ab/c", "b/%#? ", "b/c/"};
inline const Texts kPrefixes = {"", "a", "a/", "a/b", "a/b/", "b/"};

class RandomBrowseTest : public BrowseTest, public ::testing::WithParamInterface<uint64_t> {
 protected:
  const std::string& Any(const Texts& texts) { return texts[random_.Below(texts.size())]; }
  static std::string Lower(const std::string& text) { return absl::AsciiStrToLower(text); }
  static std::string Encoded(const std::string& text) { return http::EncodeQueryComponent(text); }
  static std::string InPath(const std::string& text) {
    std::string path;
    for (const char c : text) path += "%" + absl::BytesToHexString(std::string(1, c));
    return path;
  }

  std::string RandomRules() {
    std::map<std::string, std::string> rules;
    const std::pair<std::string, const Texts*> kinds[] = {
        {"service", &kServices}, {"node", &kNodes}, {"session", &kNodes}, {"key", &kKeys}};
    for (const auto& [kind, names] : kinds) {
      if (random_.Chance(2, 3)) rules[kind + "_prefix \"\""] = "read";
      for (uint64_t i = random_.Below(4); i > 0; --i) {
        const std::string name = Lower(Any(*names));
        const std::string rule = random_.Chance(1, 2)   ? " \"" + name
                                 : random_.Chance(3, 4) ? "_prefix \"" + name.substr(0, 2)
                                                        : "_glob \"*" + name.substr(0, 1);
        rules[kind + rule + "\""] = random_.Chance(1, 2) ? "read" : "deny";
      }
    }
    std::string text;
    for (const auto& [rule, level] : rules) text += rule + " { policy = \"" + level + "\" }\n";
    return text;
  }

  // Method and target, and the body. The server refuses some of these.
  std::pair<std::string, std::string> RandomWrite() {
    Object body = {{"Node", Any(kNodes)}};
    const std::string key = "/v1/kv/" + InPath(Any(kKeys));
    const uint64_t kind = random_.Below(20);
    if (kind < 11) body["Address"] = random_.Chance(1, 8) ? "10.0.0.2" : "10.0.0.1";
    if (kind < 5) {
      Object service = {{"ID", Any(kIds)}, {"Service", Any(kServices)}};
      service["Tags"] = Array{Json(Any(kTags)), Json(Any(kTags))};
      if (random_.Chance(1, 2)) service["Meta"] = Object{{"depends-on", Any(kServices) + ", gone"}};
      if (random_.Chance(1, 5)) service["Kind"] = "mesh-gateway";
      body["Service"] = service;
    } else if (kind < 11) {
      body["Check"] = {{"CheckID", Any(kChecks)},
                       {"Status", random_.Chance(1, 3) ? "passing" : Any(kStatuses)},
                       {"ServiceID", random_.Chance(1, 3) ? "" : Any(kIds)}};
    } else if (kind < 14) {
      if (random_.Chance(1, 2)) {
        body["CheckID"] = Any(kChecks);
      } else if (random_.Chance(2, 3)) {
        body["ServiceID"] = Any(kIds);
      }
      return {"PUT /v1/catalog/deregister", serialize(body)};
    } else if (kind == 14) {
      body["NodeChecks"] = Array();
      body["LockDelay"] = "0s";
      return {"PUT /v1/session/create", serialize(body)};
    } else if (kind == 15) {
      return {"DELETE " + key + (random_.Chance(1, 3) ? "?recurse" : ""), ""};
    } else if (kind < 18 || sessions_.empty()) {
      return {"PUT " + key + "?flags=7", Any(kServices)};
    } else {
      return {"PUT " + key + (random_.Chance(3, 4) ? "?acquire=" : "?release=") + Any(sessions_),
              "x"};
    }
    return {"PUT /v1/catalog/register", serialize(body)};
  }
  void Write() {
    As("root");
    const auto [ask, body] = RandomWrite();
    const http::Response response = Ask(ask, body);
    if (ask == "PUT /v1/session/create" && response.status == 200) {
      sessions_.push_back(Text(boost::json::parse(response.body), "ID"));
    }
  }

  env::Random random_{GetParam()};
  Texts sessions_;
};

}  // namespace konsul::net_api

#endif  // KONSUL_TESTS_SUPPORT_NET_API_BROWSE_RANDOM_H_

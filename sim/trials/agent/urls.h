// Composes URLs and redirect locations from parts whose meaning is known, so that no parser is
// needed to predict a request. Resolution follows RFC 3986, 5.2. Nothing suspends.
#ifndef KONSUL_SIM_TRIALS_AGENT_URLS_H_
#define KONSUL_SIM_TRIALS_AGENT_URLS_H_

#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/trials/agent/support.h"

namespace konsul::sim::agent_trials {

struct UrlParts {
  bool secure = false;
  std::string credentials, host, port;  // `port` is empty if it is not written
  std::vector<std::string> segments;    // percent-encoded
  std::string query;                    // with its "?"

  std::string Bracketed() const { return absl::StrContains(host, ':') ? "[" + host + "]" : host; }
  std::string Port() const { return !port.empty() ? port : secure ? "443" : "80"; }
  std::string HostHeader() const { return Bracketed() + (port.empty() ? "" : ":" + port); }
  std::string Target() const { return "/" + absl::StrJoin(segments, "/") + query; }
};

// Each function changes `url` and returns the text that expresses the change.
class UrlGenerator : public Generator {
 public:
  using Generator::Generator;

  std::string Absolute(UrlParts& url, bool is_location) {
    url.secure = OneIn(3);
    const std::string scheme = url.secure ? Any({"https:", "HTTPS:"}) : Any({"http:", "Http:"});
    return scheme + FromAuthority(url, is_location);
  }

  std::string FromAuthority(UrlParts& url, bool is_location) {
    constexpr Part kUsers[] = {{"", ""},     {"", ""},        {"", ""},
                               {"u@", "u:"}, {"1:p@", "1:p"}, {"u%20v:p@w@", "u v:p@w"}};
    const Part& user = Pick(kUsers);
    url.credentials = user.meant;
    if (url.host.empty() || OneIn(2)) {
      url.host = Any({"web.test", "web.test", "a.web.test", "cobweb.test", "192.0.2.1", "h_1",
                      "192.0.2.1.web.test", "2001:db8::1", "2001:db8::1%x.web.test", "localhost"});
    }
    url.port = Any({"", "", "80", "443", "81"});
    std::string host = absl::StrReplaceAll(url.HostHeader(), {{"%", "%25"}});
    if (url.host == "localhost" && !url.port.empty()) host = ":" + url.port;
    if (url.port.empty() && OneIn(8)) host += ":";
    url.segments.clear();
    const std::string path = OneIn(4) ? "" : "/" + Segments(url);
    return absl::StrCat("//", user.written, host, path, Query(url, is_location));
  }

  std::string Relative(UrlParts& url) {
    std::string text;
    if (OneIn(6)) {
      url.query = "?only";
      return url.query;
    }
    if (OneIn(2)) {
      text = "/";
      url.segments.clear();
    }
    if (!url.segments.empty()) url.segments.pop_back();
    while (OneIn(3)) {
      text += "../";
      if (!url.segments.empty()) url.segments.pop_back();
    }
    text += Segments(url);
    return text + Query(url, true);
  }

 private:
  struct Part {
    const char *written, *meant;
  };

  std::string Segments(UrlParts& url) {
    constexpr Part kFirst[] = {
        {"a", "a"}, {"a1", "a1"}, {"1", "1"}, {"a@b", "a@b"}, {"5%", "5%25"}};
    constexpr Part kLater[] = {{"b c", "b%20c"}, {"%2F", "%2F"},         {"%4", "%254"},
                               {"%zz", "%25zz"}, {"é", "%C3%A9"},        {"[x]:", "%5Bx%5D:"},
                               {"x:", "x:"},     {"~!$&'()", "~!$&'()"}, {"2", "2"}};
    std::vector<std::string> written;
    const auto add = [&](const Part& part) {
      written.emplace_back(part.written);
      url.segments.emplace_back(part.meant);
    };
    add(Pick(kFirst));
    while (!OneIn(3)) {
      if (OneIn(4)) add({"", ""});
      add(Pick(kLater));
    }
    return absl::StrJoin(written, "/");
  }

  // Go sends the query of the check's own URL as it is written.
  std::string Query(UrlParts& url, bool is_location) {
    const std::string query = is_location ? Any({"", "", "?a b", "?x=%2F"})
                                          : Any({"", "", "?a b", "?x={1}|5%", "?u=//1@2"});
    url.query = absl::StrReplaceAll(query, {{" ", "%20"}});
    return query + Any({"", "", "", "#f", "#a?b#c"});
  }
};

}  // namespace konsul::sim::agent_trials

#endif  // KONSUL_SIM_TRIALS_AGENT_URLS_H_

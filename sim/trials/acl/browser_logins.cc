// Browser logins on a lagging follower, with a provider that accepts any code any number of times.
// The oracles: a state yields at most one token, also if another server with any clock has used it
// meanwhile; it expires; and one that is fresh works.
#include <algorithm>
#include <string>
#include <vector>

#include "core/acl/login_state.h"
#include "core/http/uri.h"
#include "sim/trials/acl/bench.h"

namespace konsul::sim::acl_trials {
namespace {

absl::StatusOr<http::Response> ServeGithub(const std::string& url, const std::string&,
                                           const http::Request&) {
  const bool list = url.find('?') != std::string::npos;
  return http::Response::Json(200, list ? R"([{"login":"o"}])" : R"({"id":1,"access_token":"t"})");
}

struct Started {
  std::string callback;
  Instant at;
  bool used = false, aborted = false;
};

Started Start(Bench& bench) {
  const std::string url = TextAt(
      bench.Send("POST oidc/auth-url", R"({"AuthMethod":"m","RedirectURI":"r"})").json, "/AuthURL");
  const http::Request request{
      .query = http::ParseQuery(url).value_or(std::vector<http::QueryParameter>())};
  const std::string state(request.Query("state").value_or(""));
  return {ToText({{"AuthMethod", "m"}, {"Code", "c"}, {"State", state}}), bench.Now()};
}

void Check(Bench& bench) {
  TrialRun& run = bench.run;
  bench.Send("PUT auth-method", R"({"Name":"m","Type":"github","Config":{"URL":"https://p",
      "ClientID":"c","ClientSecret":"s","AllowedOrganizations":["o"],
      "AllowedRedirectURIs":["r"]}})");
  bench.Store(acl::BindingRule{{}, Uuid(1), "m", "", "service", "web"});
  std::vector<Started> logins = {Start(bench)};
  for (uint64_t step = 0; step < 60 && run.ok(); ++step) {
    if (OneIn(run, 2)) logins.push_back(Start(bench));
    bench.Sleep(Any<Duration>(run, {0s, 0s, 7s, 3min + 7s}));
    if (OneIn(run, 5)) {  // a login on a server whose clock is far off drops all records
      bench.CatchUp();
      const uint64_t serial = acl::ReadLedger(*bench.node().store.Read()).value().used;
      const auto seconds = Any<uint64_t>(run, {0, uint64_t{1} << 40});
      bench.Commit(state::EncodeCommand(acl::UseLoginState{"", Uuid(step), serial, seconds}));
      for (Started& each : logins) each.aborted = true;
    }
    Started& login =
        logins[logins.size() - 1 - run.random().Below(std::min<size_t>(logins.size(), 5))];
    const bool raced = OneIn(run, 4);
    if (raced) {  // the same command from another server is ordered first
      bench.script.before_command = [&] { bench.Commit(bench.script.last_command); };
    }
    const Duration age = bench.Now() - login.at;
    const int status = bench.Send("POST oidc/callback", login.callback, {0}).status;
    const bool proposed = raced && bench.script.before_command == nullptr;
    bench.script.before_command = nullptr;
    run.Note("age ", age / 1s, " s, used ", login.used, ", raced ", raced, ": ", status);
    if (login.used || raced || age > acl::kLoginLifetime + 1s) {
      run.Expect(status == 403, "single-use", "a used or expired state got ", status);
    } else if (!login.aborted && age < acl::kLoginLifetime - 1s) {
      run.Expect(status == 200, "fresh-state", "a fresh state got ", status);
    }
    login.used = login.used || proposed || status == 200;
  }
}

}  // namespace

void BrowserLogins(TrialRun& run) {
  Machine(run).Run({.runtime = {.fetch = &ServeGithub}, .follower = true}, &Check);
}

}  // namespace konsul::sim::acl_trials

#include "cmd/agent/config.h"

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "absl/strings/str_cat.h"
#include "cmd/agent/config_file.h"
#include "cmd/agent/ui_settings.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::agent {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::Pair;
using ::testing::SizeIs;

class ConfigTest : public ::testing::Test {
 protected:
  ConfigTest()
      : directory_(std::filesystem::temp_directory_path() /
                   absl::StrCat("konsul-config-test-", getpid())) {
    std::filesystem::remove_all(directory_);
    std::filesystem::create_directories(directory_);
  }
  ~ConfigTest() override { std::filesystem::remove_all(directory_); }

  std::string File(const std::string& name, const std::string& text) {
    std::string path = directory_ / name;
    std::ofstream(path) << text;
    return path;
  }

  absl::StatusOr<Config> Load(std::vector<std::string> args) {
    auto parsed = flags::Parse(AgentFlags(), args);
    if (!parsed.ok()) return parsed.status();
    return LoadConfig(
        *parsed,
        [this](const std::string& name) -> std::optional<std::string> {
          auto it = environment_.find(name);
          return it == environment_.end() ? std::nullopt : std::optional(it->second);
        },
        "machine");
  }
  std::string Error(std::vector<std::string> args) {
    return std::string(Load(std::move(args)).status().message());
  }

  std::filesystem::path directory_;
  std::map<std::string, std::string> environment_;
};

TEST_F(ConfigTest, DevNeedsNothingElse) {
  auto config = Load({"-dev"});
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_TRUE(config->server);
  EXPECT_EQ(config->bootstrap_expect, 1u);
  EXPECT_EQ(config->node_name, "machine");
  EXPECT_THAT(config->HttpAddresses(), ElementsAre(env::Endpoint{"127.0.0.1", 8500}));
  EXPECT_EQ(config->ServerAddress().ToString(), "127.0.0.1:8300");
}

TEST_F(ConfigTest, RestartCommandsHaveALimit) {
  std::string text = "restart_commands:\n";
  for (int i = 0; i < 256; ++i) absl::StrAppend(&text, "- s", i, "=true\n");
  EXPECT_EQ(Error({"-dev", "-config-file", File("a.yaml", text)}), "");
  EXPECT_THAT(Error({"-dev", "-config-file", File("a.yaml", text + "- more=true\n")}),
              HasSubstr("at most 256 commands"));
}

TEST_F(ConfigTest, TheCommandLineOfAServer) {
  auto config =
      Load({"-server", "-node=n2", "-bind=127.0.0.2", "-client=127.0.0.2", "-bootstrap-expect=3",
            "-retry-join=127.0.0.1", "-retry-join", "127.0.0.3:99", "-data-dir=D", "-pid-file=P",
            "-server-port=8400", "-log-json", "-log-level=DEBUG", "-raft-multiplier=2"});
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->node_name, "n2");
  EXPECT_THAT(config->retry_join,
              ElementsAre(env::Endpoint{"127.0.0.1", 8400}, env::Endpoint{"127.0.0.3", 99}));
  EXPECT_EQ(config->log_level, LogLevel::kDebug);
  EXPECT_TRUE(config->log_json);
  EXPECT_EQ(config->raft_multiplier, 2u);
}

TEST_F(ConfigTest, FlagsBeatFilesBeatEnvironmentBeatsDefaults) {
  std::string first =
      File("1.json", R"({"node_name": "file1", "ports": {"http": 1001, "server": 1002}})");
  std::string second = File("2.yaml", "ports:\n  http: 2001\nretry_join: [127.0.0.2, 127.0.0.3]\n");
  environment_ = {{"KONSUL_NODE_NAME", "env"},
                  {"KONSUL_PORTS_SERVER", "3002"},
                  {"KONSUL_LOG_LEVEL", "warn"},
                  {"KONSUL_RETRY_JOIN", "127.0.0.9, 127.0.0.8"}};
  auto config = Load({"-dev", "-config-file", first, "-config-file", second, "-node=flag"});
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->node_name, "flag");
  EXPECT_EQ(config->http_port, 2001);
  EXPECT_EQ(config->server_port, 1002);
  EXPECT_EQ(config->log_level, LogLevel::kWarn);
  EXPECT_THAT(config->retry_join, SizeIs(2));
  EXPECT_EQ(config->retry_join[0].ToString(), "127.0.0.2:1002");
}

TEST_F(ConfigTest, ADirectoryIsReadInOrderOfNamesAndOtherSuffixesAreLeftAlone) {
  File("20.json", R"({"node_name": "second"})");
  File("15.hcl", "node_name = \"in between\"\ndatacenter = \"east\"");
  File("10.yml", "node_name: first\ndatacenter: west\n");
  File("30.bak", "{{{");
  auto config = Load({"-dev", "-config-dir", directory_});
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->node_name, "second");
  EXPECT_EQ(config->datacenter, "east");
}

TEST_F(ConfigTest, AFormatThatIsGivenCountsForAllFiles) {
  const std::string file = File("source", R"({"node_name": "n1"})");
  EXPECT_THAT(Error({"-dev", "-config-file", file}), HasSubstr("otherwise set -config-format"));
  for (const std::string& given : {"-config-file=" + file, "-config-dir=" + directory_.string()}) {
    const auto config = Load({"-dev", "-config-format=json", given});
    ASSERT_TRUE(config.ok()) << config.status();
    EXPECT_EQ(config->node_name, "n1");
  }
  EXPECT_THAT(Error({"-dev", "-config-file=/nowhere"}), HasSubstr("No such file"));
}

TEST_F(ConfigTest, MistakesInFilesAreNamedWithFileAndKey) {
  auto error = [&](const std::string& name, const std::string& text) {
    return Error({"-dev", "-config-file", File(name, text)});
  };
  std::string dir = directory_;
  EXPECT_EQ(
      error("a.json", R"({"node_nam": "x"})"),
      "config file " + dir + "/a.json, line 1: unknown key \"node_nam\", did you mean node_name?");
  EXPECT_THAT(error("b.yaml", "ports:\n  htp: 1\n"), HasSubstr("did you mean ports.http?"));
  EXPECT_THAT(error("c.json", R"({"ports": {"http": 70000}})"),
              HasSubstr("/c.json: ports.http: \"70000\" is not a port"));
  EXPECT_THAT(error("d.json", "{\n  \"server\": true,\n  oops\n}"),
              HasSubstr("/d.json: line 3, column 3: not JSON"));
  EXPECT_THAT(error("e.yaml", "a: [1\nb: 2"), HasSubstr("/e.yaml: line 2"));
  EXPECT_THAT(error("f.json", "[1]"), HasSubstr("one object of settings"));
  EXPECT_THAT(error("h.json", R"({"node_name": ["a", "b"]})"), HasSubstr("one value is expected"));
  EXPECT_THAT(error("j.json", "{} {}"), HasSubstr("not JSON"));
  EXPECT_THAT(error("k.toml", ""), HasSubstr("must end in .hcl, .json, .yaml or .yml"));
  EXPECT_THAT(error("l.hcl", "server = true\nports { http 80 }"),
              HasSubstr("/l.hcl: line 2, column 14: = or { is expected, not 80"));
  EXPECT_THAT(Error({"-dev", "-config-file=/nowhere/x.json"}),
              HasSubstr("/nowhere/x.json cannot be read: No such file"));
  EXPECT_THAT(Error({"-dev", "-config-dir=/nowhere"}), HasSubstr("/nowhere cannot be read"));
}

TEST_F(ConfigTest, ServicesAreGatheredFromAllFiles) {
  const std::string a = File("a.json", R"({"service": {"name": "web", "port": 80}})");
  const std::string b = File("b.yaml",
                             "services:\n- {name: db, check: {ttl: 10s}}\n"
                             "- {name: db, id: db2}\ncheck: {name: disk, ttl: 1m}\n");
  const auto config = Load({"-dev", "-config-file", a, "-config-file", b});
  ASSERT_TRUE(config.ok()) << config.status();
  ASSERT_THAT(config->definitions.services, SizeIs(3));
  EXPECT_EQ(config->definitions.services[0].service.node, "machine");
  EXPECT_TRUE(config->definitions.services[1].checks[0].configured);
  EXPECT_THAT(config->definitions.checks, SizeIs(1));
  const auto error = [&](const std::string& text) {
    return Error({"-dev", "-config-file", a, "-config-file", File("c.json", text)});
  };
  EXPECT_THAT(error(R"({"services": [{"name": "x"}, {"name": "y", "port": 70000}]})"),
              HasSubstr("c.json: services[1]: Invalid port 70000"));
  EXPECT_THAT(error(R"({"service": {"port": 1}})"), HasSubstr("service: Missing service name"));
  EXPECT_EQ(error(R"({"service": {"name": "WEB"}})"), "") << "the later one counts, as in Consul";
  EXPECT_THAT(error(R"({"check": {"name": "a", "args": ["a"], "interval": "5s"}})"),
              HasSubstr("enable_local_script_checks"));
}

TEST_F(ConfigTest, FaultInjectionNeedsAnOptIn) {
  const std::string file = File("chaos.hcl", "enable_chaos = true");
  EXPECT_FALSE(Load({"-dev"}).value().enable_chaos);
  EXPECT_TRUE(Load({"-dev", "-enable-chaos"}).value().enable_chaos);
  EXPECT_TRUE(Load({"-dev", "-config-file", file}).value().enable_chaos);
  EXPECT_FALSE(Load({"-dev", "-config-file", file, "-enable-chaos=false"}).value().enable_chaos);
}

TEST_F(ConfigTest, MistakesInFlagsAndVariablesAreNamed) {
  EXPECT_THAT(Error({"-dev", "-bind=localhost"}), HasSubstr("-bind: \"localhost\" is no numeric"));
  EXPECT_THAT(Error({"-dev", "-retry-join=host name"}), HasSubstr("-retry-join: \"host name\""));
  EXPECT_THAT(Error({"-dev", "-http-port=70000"}), HasSubstr("\"70000\" is not a port, or -1"));
  EXPECT_THAT(Error({"-dev", "-node=a b"}), HasSubstr("-node: \"a b\""));
  EXPECT_THAT(Error({"-dev", "-log-level=loud"}), HasSubstr("one of trace, debug"));
  EXPECT_THAT(Error({"-dev", "extra"}), HasSubstr("unexpected argument \"extra\""));
  EXPECT_THAT(Error({"-dev", "-http-port=8300"}), HasSubstr("cannot share 127.0.0.1:8300"));
  environment_ = {{"KONSUL_SERVER", "perhaps"}};
  EXPECT_EQ(Error({"-dev"}),
            "environment variable KONSUL_SERVER: \"perhaps\" is not true or false");
}

TEST_F(ConfigTest, AllUnknownKeysAreNamedAtOnce) {
  const std::string error = Error({"-dev", "-config-file", File("a.hcl", R"(
server = true
ports {
  htp = 8500
}
datacentre = "x"
)")});
  EXPECT_THAT(error,
              HasSubstr("a.hcl, line 4: unknown key \"ports.htp\", did you mean ports.http?"));
  EXPECT_THAT(error, HasSubstr("a.hcl, line 6: unknown key \"datacentre\""));
}

// What people bring along from Consul.
TEST_F(ConfigTest, KeysOfConsulWithoutEffectAreToldOnce) {
  const std::string file = File("consul.hcl", R"(
server = true
bootstrap = true
retry_join = ["db1", "10.0.0.3:8301"]
disable_update_check = true
acl { enabled = false default_policy = "allow" }
ports { grpc = -1 http = 8600 }
connect { enabled = true }
ui_config { enabled = true metrics_provider = "prometheus" }
telemetry { circonus_api_app = "consul" prometheus_retention_time = "60s" }
)");
  const auto config = Load({"-data-dir=D", "-bind=127.0.0.1", "-config-file", file, "-config-file",
                            File("a.json", R"({"segments": null})"), "-retry-join=10.0.0.4"});
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->bootstrap_expect, 1u);
  EXPECT_EQ(config->prometheus_retention_time, 60s);
  EXPECT_THAT(config->retry_join,
              ElementsAre(env::Endpoint{"db1", 8300}, env::Endpoint{"10.0.0.3", 8301},
                          env::Endpoint{"10.0.0.4", 8300}));
  EXPECT_TRUE(Load({"-dev", "-config-file", File("empty.json", "\n")}).ok());
  ASSERT_THAT(config->warnings, SizeIs(2));
  EXPECT_EQ(config->warnings[0], "telemetry.circonus_api_app (config file " + file +
                                     ", line 10) has no effect: Circonus is not "
                                     "supported; use telemetry.otlp or statsd");
}

TEST_F(ConfigTest, UiConfigOverridesTheOlderKeysAndDev) {
  const auto ui = [&](const std::string& hcl) {
    return UiOptionsOf(Load({"-dev", "-hcl", hcl}).value());
  };
  EXPECT_TRUE(ui("").enabled);
  EXPECT_FALSE(ui("ui = false").enabled);
  EXPECT_FALSE(ui("ui_config { enabled = false } ui = true").enabled);
  EXPECT_TRUE(ui(R"(ui = false ui_dir = "a")").enabled);
  EXPECT_EQ(ui(R"(ui_config { dir = "b" } ui_dir = "a")").dir, "b");
  EXPECT_EQ(ui(R"(ui_config { content_path = "b" } ui_content_path = "a")").content_path, "/b/");
  EXPECT_EQ(ui(R"(ui = true ui_dir = "a")").dir, "a");  // c126b0a accepts both
}

// c126b0a starts with each of these.
TEST_F(ConfigTest, MistakesInUiSettingsAreWarnings) {
  const std::pair<std::string, std::string> cases[] = {
      {"-ui-content-path=/v1/ui", R"(-ui-content-path: "/v1/ui" is not a path outside the)"},
      {R"(-hcl=ui_content_path = "/")", R"(-hcl: ui_content_path: "/" is not a path outside)"},
      {R"(-hcl=ui_config { content_path = "a b" })", R"(content_path: "a b" is not a path of)"},
      {R"(-hcl=ui_config { enabled = "maybe" })", R"(-hcl: ui_config.enabled: "maybe" is not)"},
      {R"(-hcl=ui_dir = ["a", "b"])", "-hcl: ui_dir: one value is expected"},
      {R"(-hcl=ui_config { enabeld = false })", R"(unknown key "ui_config.enabeld")"},
      {R"(-hcl=ui_config { dashboard_url_templates { A = "http://a" } })", R"("A" is not a name)"},
      {R"(-hcl=ui_config { dashboard_url_templates { a { b = 1 } } })", "not an http or https"},
      {R"(-hcl=ui_config { dashboard_url_templates = "a" })", "not an http or https"},
  };
  for (const auto& [argument, warning] : cases) {
    const auto config = Load({"-dev", argument});
    ASSERT_TRUE(config.ok()) << config.status();
    EXPECT_THAT(config->warnings,
                ElementsAre(::testing::AllOf(HasSubstr(warning), HasSubstr("correct or remove"))));
    const ui::Options options = UiOptionsOf(*config);
    EXPECT_TRUE(options.enabled) << argument;
    EXPECT_EQ(options.content_path, "/ui/");
    EXPECT_EQ(options.dir, "");
    EXPECT_THAT(config->ui_dashboard_url_templates, IsEmpty());
  }
  const auto mixed = Load({"-dev", "-hcl", R"(ui_config { dashboard_url_templates {
      a = "javascript:x" service = "https://a" z = "" } })"});
  EXPECT_THAT(mixed.value().ui_dashboard_url_templates, ElementsAre(Pair("service", "https://a")));
  EXPECT_THAT(mixed->warnings, ElementsAre(HasSubstr(R"(URL; z: "" is not)")));
  EXPECT_FALSE(Load({"-dev", "-hcl", "ui_unknown = 1"}).ok());
}

TEST_F(ConfigTest, WhoeverHasToDoWithOthersListensEverywhere) {
  const auto alone = Load({"-server", "-data-dir=D", "-retry-join=127.0.0.2"});
  EXPECT_EQ(alone->bind_addr, "127.0.0.1");
  const auto config = Load({"-server", "-data-dir=D", "-retry-join=db1", "-advertise=10.0.0.9"});
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->bind_addr, "0.0.0.0");
  EXPECT_EQ(config->advertise_addr, "10.0.0.9");
}

constexpr char kLoopback[] =
    "{{ GetAllInterfaces | include `network` `127.0.0.0/8` | attr `address` }}";

// What configurations in public reports have stumbled over.
TEST_F(ConfigTest, FilesThatProgramsAndEditorsWriteAreRead) {
  const std::string server = R"("server": true, "bootstrap_expect": 1, "data_dir": "D")";
  const auto retry_join = [&](const std::string& rest) -> std::vector<std::string> {
    const auto config = Load({"-config-file", File("a.json", "{" + server + rest + "}")});
    if (!config.ok()) return {std::string(config.status().message())};
    std::vector<std::string> hosts;
    for (const env::Endpoint& each : config->retry_join) hosts.push_back(each.host);
    return hosts;
  };
  EXPECT_THAT(retry_join(R"(, "retry_join": [""], "recursors": [""])"), IsEmpty());
  EXPECT_THAT(retry_join(R"(, "retry_join": ["", "10.0.0.2"])"), ElementsAre("10.0.0.2"));
  EXPECT_THAT(retry_join(R"(, "retry_join": [")" + std::string(kLoopback) + R"("])"),
              ElementsAre("127.0.0.1"));
  // One text with several, and a comma that is missing, must not go unnoticed.
  EXPECT_THAT(retry_join(R"(, "retry_join": ["10.0.0.2, 10.0.0.3"])"),
              ElementsAre(HasSubstr("\"10.0.0.2, 10.0.0.3\" is not")));
  EXPECT_THAT(Error({"-config-file", File("b.hcl", "{" + server + "\n\"node_name\": \"n\"}")}),
              HasSubstr("line 2"));
  EXPECT_TRUE(Load({"-config-file", File("c.json", "\xEF\xBB\xBF{" + server + "}\r\n")}).ok());
}

// Kubernetes keeps the files of a config map in a directory to which a link leads.
TEST_F(ConfigTest, DirectoriesWithinAreLeftAlone) {
  namespace fs = std::filesystem;
  const fs::path top = directory_ / "map";
  fs::create_directories(top / "..2024_01.json");
  std::ofstream(top / "..2024_01.json" / "a.json") << R"({"node_name": "n"})";
  fs::create_directory_symlink("..2024_01.json", top / "..data.json");
  fs::create_symlink("..data.json/a.json", top / "a.json");
  for (const char* format : {"", "-config-format=json"}) {
    std::vector<std::string> args = {"-dev", "-config-dir=" + top.string()};
    if (format[0] != '\0') args.emplace_back(format);
    const auto config = Load(args);
    ASSERT_TRUE(config.ok()) << config.status();
    EXPECT_EQ(config->node_name, "n");
  }
}

TEST_F(ConfigTest, AnAgentMayHaveAnIdOfItsOwn) {
  const std::string id = "8F246B77-f3e1-ff88-5b48-8ec93abf3e05";
  const auto agent = Load({"-data-dir=D", "-retry-join=10.0.0.3", "-node-id=" + id});
  ASSERT_TRUE(agent.ok()) << agent.status();
  EXPECT_EQ(agent->node_id, "8f246b77-f3e1-ff88-5b48-8ec93abf3e05");
  EXPECT_TRUE(agent->warnings.empty());
  EXPECT_TRUE(Load({"-dev", "-node-id=" + id})->warnings.empty());
  EXPECT_THAT(Error({"-dev", "-node-id=n1"}), HasSubstr("-node-id: \"n1\""));
}

TEST_F(ConfigTest, OtherDatacentersMayBeToldAnotherAddress) {
  struct Case {
    const char* said;
    const char* wan;
  };
  for (const Case& each : std::vector<Case>{
           {"198.18.0.1", "198.18.0.1"},
           {"fd00::1", "fd00::1"},
           {kLoopback, "127.0.0.1"},
       }) {
    const auto config = Load({"-dev", "-advertise=10.0.0.9", "-hcl",
                              absl::StrCat("advertise_addr_wan = \"", each.said, "\"")});
    ASSERT_TRUE(config.ok()) << config.status();
    EXPECT_EQ(config->advertise_addr, "10.0.0.9");
    EXPECT_EQ(config->advertise_addr_wan, each.wan);
    EXPECT_TRUE(config->warnings.empty());
  }
  EXPECT_EQ(Load({"-dev", "-advertise-wan=198.18.0.2"})->advertise_addr_wan, "198.18.0.2");
  EXPECT_THAT(Error({"-dev", "-advertise-wan=0.0.0.0"}), HasSubstr("-advertise-wan"));
  EXPECT_THAT(Error({"-dev", "-advertise=::"}), HasSubstr("-advertise"));
}

TEST_F(ConfigTest, AllMistakesAreNamedAtOnce) {
  const std::string error = Error({"-dev", "-http-port=x", "-config-file", File("a.hcl", R"(
log_level = "loud"
watches = [{ type = "key", key = "a", args = ["x"] }]
service { name = "a" port = 70000 }
)")});
  EXPECT_THAT(error, HasSubstr("log_level: \"loud\""));
  EXPECT_THAT(error, HasSubstr("-http-port: \"x\""));
  EXPECT_THAT(error, HasSubstr("service: Invalid port 70000"));
  EXPECT_THAT(error, Not(HasSubstr("watches")));
}

TEST_F(ConfigTest, MetadataComesFromFilesAndFlags) {
  const std::string file = File("a.hcl", "node_meta { rack = \"1\" zone = \"a:b\" }");
  const auto config = Load({"-dev", "-config-file", file, "-node-meta=rack:2"});
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_THAT(config->node_meta, ElementsAre(Pair("rack", "2"), Pair("zone", "a:b")));
  EXPECT_THAT(Error({"-dev", "-node-meta=rack"}), HasSubstr("KEY:VALUE"));
  EXPECT_THAT(Error({"-dev", "-node-meta=consul-x:1"}), HasSubstr("those of servers"));
}

TEST_F(ConfigTest, ServersMayListenEverywhereAndSayWhereTheyAre) {
  const auto config =
      Load({"-dev", "-bind=0.0.0.0", "-advertise=10.0.0.9", "-client=127.0.0.1 ::1"});
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->bind_addr, "0.0.0.0");
  EXPECT_EQ(config->advertise_addr, "10.0.0.9");
  EXPECT_THAT(config->client_addrs, ElementsAre("127.0.0.1", "::1"));
}

TEST_F(ConfigTest, HttpMayBeOffOrOnUnixSockets) {
  for (const char* off : {"-http-port=-1", "-hcl=ports { http = -1 }", "-hcl=ports { http = 0 }"}) {
    const auto config = Load({"-dev", off});
    ASSERT_TRUE(config.ok()) << config.status();
    EXPECT_THAT(config->HttpAddresses(), SizeIs(0));
  }
  const std::string file = File("a.hcl", R"(
addresses { http = "127.0.0.1 unix:///run/a.sock" }
unix_sockets { user = "root" group = "7" mode = "0770" })");
  const auto config = Load({"-dev", "-config-file", file});
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_THAT(config->HttpAddresses(),
              ElementsAre(env::Endpoint{"127.0.0.1", 8500}, env::Endpoint{"/run/a.sock", 0}));
  EXPECT_EQ(config->socket_user, 0u);
  EXPECT_EQ(config->socket_group, 7u);
  EXPECT_EQ(config->socket_mode, 0770u);
  EXPECT_THAT(Error({"-dev", "-bind=unix:///run/a.sock"}), HasSubstr("is not of the network"));
  EXPECT_THAT(Error({"-dev", "-hcl=unix_sockets { mode = \"rwx\" }"}), HasSubstr("octal digits"));
  EXPECT_THAT(Error({"-dev", "-hcl=unix_sockets { user = \"no one\" }"}), HasSubstr("a user of"));
}

TEST_F(ConfigTest, TheJoinSecretIsWhatItsFileHolds) {
  const std::string file = File("secret", "  sixteen letters!\n");
  EXPECT_EQ(Load({"-dev", "-join-secret-file", file})->join_secret, "sixteen letters!");
  environment_ = {{"KONSUL_JOIN_SECRET_FILE", file}};
  EXPECT_EQ(Load({"-dev"})->join_secret, "sixteen letters!");
  environment_.clear();
  EXPECT_EQ(Load({"-dev"})->join_secret, "");
  EXPECT_THAT(Error({"-dev", "-join-secret-file", File("short", "letters\n")}),
              HasSubstr("a secret of 16 to 4096 characters"));
  EXPECT_THAT(Error({"-dev", "-join-secret-file", File("empty", "")}), HasSubstr("16 to 4096"));
  EXPECT_THAT(Error({"-dev", "-join-secret-file=/nowhere"}),
              HasSubstr("\"/nowhere\" cannot be read: No such file"));
}

TEST_F(ConfigTest, WhatIsMissingIsSaid) {
  EXPECT_THAT(Error({}), HasSubstr("unless -dev is set"));
  EXPECT_THAT(Error({"-retry-join=127.0.0.1"}), HasSubstr("-data-dir=DIR"));
  EXPECT_THAT(Error({"-retry-join=127.0.0.1", "-data-dir=D", "-bootstrap-expect=3"}),
              HasSubstr("-bootstrap-expect is for servers"));
  EXPECT_THAT(Error({"-server"}), HasSubstr("-data-dir=DIR"));
  EXPECT_THAT(Load({"-server", "-data-dir=D"})->warnings.at(0), HasSubstr("-bootstrap-expect"));
}

TEST_F(ConfigTest, ServicesInHcl) {
  const auto config = Load({"-dev", "-config-file", File("a.hcl", R"(
    datacenter = "east"
    service {
      name = "web"
      port = 80
      meta { version = "2" }
      check { http = "http://127.0.0.1/", interval = "10s" }
    }
    service {
      name = "db"
      checks = [{ ttl = "10s" }]
    }
    services = [{ name = "cache" }]
    check { name = "disk", ttl = "1m" })")});
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->datacenter, "east");
  ASSERT_THAT(config->definitions.services, SizeIs(3));
  EXPECT_EQ(config->definitions.services[0].service.meta.at("version"), "2");
  EXPECT_THAT(config->definitions.services[0].checks, SizeIs(1));
  EXPECT_THAT(config->definitions.services[1].checks, SizeIs(1));
  EXPECT_THAT(config->definitions.checks, SizeIs(1));
}

TEST(ConfigText, AllFormatsFlattenAlike) {
  auto json = ParseConfigText(
      FileFormat::kJson, R"({"server": true, "ports": {"http": 8500}, "retry_join": ["a", "b"]})");
  auto yaml = ParseConfigText(FileFormat::kYaml,
                              "server: true\nports:\n  http: 8500\nretry_join:\n- a\n- b\n");
  ASSERT_TRUE(json.ok() && yaml.ok());
  EXPECT_EQ(*json, *yaml);
  for (const char* hcl :
       {"server = true\nports { http = 8500 }\nretry_join = [\"a\", \"b\"]",
        "server = true\nports = [{ http = 8500 }]\nretry_join = [\"a\", \"b\"]",
        R"({"server": true, "ports": {"http": 8500}, "retry_join": ["a", "b"]})"}) {
    EXPECT_EQ(*json, *ParseConfigText(FileFormat::kHcl, hcl));
  }
  EXPECT_THAT(*json, ElementsAre(Pair("server", ElementsAre("true")),
                                 Pair("ports.http", ElementsAre("8500")),
                                 Pair("retry_join", ElementsAre("a", "b"))));
}

TEST(ConfigFileTest, DefinitionsAreValuesOfTheirKey) {
  const auto yaml = ParseConfigText(
      FileFormat::kYaml,
      "service: {name: web, port: 80, tags: [\"1\", 007], enable_tag_override: true}\n"
      "checks:\n- {name: a, ttl: 1m}\n- {name: b}\n");
  ASSERT_TRUE(yaml.ok()) << yaml.status();
  EXPECT_THAT(
      *yaml,
      ElementsAre(Pair("service", ElementsAre(R"({"name":"web","port":80,"tags":["1","007"],)"
                                              R"("enable_tag_override":true})")),
                  Pair("checks", ElementsAre(R"({"name":"a","ttl":"1m"})", R"({"name":"b"})"))));
}

}  // namespace
}  // namespace konsul::agent

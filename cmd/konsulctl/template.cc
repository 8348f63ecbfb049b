#include <signal.h>

#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/client/address.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/template_run.h"
#include "cmd/konsulctl/template_settings.h"
#include "cmd/konsulctl/until_signal.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

// With -once: a server that elects its leader is back by then, a wrong address is still wrong.
constexpr int kAttemptsOnce = 6;

absl::StatusOr<std::unique_ptr<TemplateRun>> Load(Api& api, client::Host& host,
                                                  const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(TemplateSettings settings, TemplateSettings::Of(parsed));
  TemplateAnswers::Options options;
  KONSUL_ASSIGN_OR_RETURN(options.mode, WithMode(parsed, {}));
  if (settings.once) options.attempts = kAttemptsOnce;
  if (options.mode.empty() && settings.max_stale > 0s) {
    options.mode.push_back({"max_stale", absl::StrCat(ToMillis(settings.max_stale), "ms")});
  }
  for (const std::string& warning : settings.warnings) host.PrintError("Warning: " + warning);
  env::Endpoint server = api.server();
  if (!settings.address.empty() && !parsed.Has("http-addr")) {
    KONSUL_ASSIGN_OR_RETURN(server, client::ResolveHttpAddress(settings.address));
  }
  Api::Options access = api.options();
  if (!settings.token.empty() && !parsed.Has("token")) access.token = settings.token;
  auto run = std::make_unique<TemplateRun>(Api(api.env(), server, access), host,
                                           std::move(settings), std::move(options));
  KONSUL_RETURN_IF_ERROR(run->Parse());
  return run;
}

absl::StatusOr<Outcome> RunTemplates(Api& api, client::Host& host, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<TemplateRun> run, Load(api, host, parsed));
  while (true) {
    int signal = 0;
    const absl::Status status =
        RunUntilSignal(api.env(), host, [&] { return run->Follow(); }, &signal);
    run->StopCommand();
    KONSUL_RETURN_IF_ERROR(status);
    if (signal != SIGHUP) return Outcome::Ok("");
    // Goes on with what it had when there is a mistake in what is new.
    absl::StatusOr<std::unique_ptr<TemplateRun>> next = Load(api, host, parsed);
    if (next.ok()) {
      run = *std::move(next);
    } else {
      host.PrintError(next.status().message());
    }
  }
}

}  // namespace

Command TemplateCommand() {
  return {
      "template",
      "",
      "Write files from keys and services, and run a command when they change.\n\n"
      "Templates are those of Consul's external template tool, in the syntax of Go:\n\n"
      "  {{ range service \"web\" }}server {{ .Node }} {{ .Address }}:{{ .Port }}\n"
      "  {{ end }}{{ key \"web/motto\" }}\n\n"
      "A file is written when all that its template asks for has been answered, and only when it\n"
      "is another one than before. It is replaced at once, with its mode and owner. When COMMAND\n"
      "fails, the file from before comes back, and it is tried again later. When the servers are\n"
      "away, files stay as they are. SIGHUP reads the templates again; SIGINT and SIGTERM end "
      "it.\n\n"
      "  konsulctl template -template=haproxy.tmpl:/etc/haproxy/haproxy.cfg:'systemctl reload "
      "haproxy' \\\n"
      "    -check='haproxy -c -f $KONSUL_TEMPLATE_NEXT'",
      WithReadFlags(
          {{"template", Kind::kList, "IN[:OUT[:COMMAND]]",
            "The template, the file to write (default: standard output), and what to run when that "
            "has changed. May be repeated; the same command is run once for all its files."},
           {"config", Kind::kList, "FILE", "Templates as blocks of an HCL file; may be repeated."},
           {"check", Kind::kString, "COMMAND",
            "Run before a file is replaced, with the new one's name in KONSUL_TEMPLATE_NEXT. When "
            "it fails, the file stays as it is."},
           {"wait", Kind::kString, "MIN[:MAX]",
            "After a change, wait until there was none for MIN, but no longer than MAX. Default: "
            "do not wait; MAX is 4 times MIN."},
           {"splay", Kind::kString, "DURATION",
            "After a change, wait for a random time up to this, so that not all machines reload at "
            "once."},
           {"once", Kind::kBool, "", "End when everything is written."},
           {"dry", Kind::kBool, "", "Print what would be written, and run nothing."},
           ShellFlag()}),
      0,
      0,
      RunTemplates};
}

}  // namespace konsul::ctl

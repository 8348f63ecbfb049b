// A question, an MCP message, a service template, and a template's parameter. Words of a question
// never become flags, and a parameter arrives unchanged.
#include "cmd/konsulctl/assist/mcp.h"
#include "cmd/konsulctl/assist/suggest.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/portal/scaffold.h"
#include "core/base/check.h"
#include "tests/support/net/http/memory_stream.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  using namespace konsul::ctl;
  static auto* const world = new http::MemoryWorld;
  static const auto* const commands = new auto(Commands());
  static const auto* const worker = new auto(apply::Scaffold::BuiltIn().back());
  const std::string text(data, data + size);
  for (Suggestion& each : Suggest(ReadQuestion(nullptr, text))) {
    const auto command = std::ranges::find_if(*commands, [&](const Command& c) {
      return c.help.starts_with(each.help) && BeginsWith(each.words, WordsOf(c));
    });
    each.words.erase(each.words.begin(),
                     each.words.begin() + static_cast<ptrdiff_t>(each.command_words));
    KONSUL_CHECK(!each.complete || ParseFor(*command, each.words).ok(), command->words);
  }
  world->OnFiber([&] {
    const Api api(world->env, env::Endpoint::Parse("10.0.0.1:8500").value());
    Toolbox tools(api, {.writes = true, .page_bytes = 256});
    const boost::json::value response = RespondToMcp(tools, text);
    const record::JsonView view(response);
    KONSUL_CHECK(!view || !view["result"] != !view["error"]);
  });
  apply::Lines problems, refused;
  const auto scaffold = apply::Scaffold::Of(apply::ParseDocuments("f", text, problems), problems);
  if (problems.empty())
    apply::ValidDocuments(scaffold.Render({{"name", "a"}}, problems), false, problems);
  const auto rendered = worker->Render({{"name", "a"}, {"owner", text}}, refused);
  KONSUL_CHECK(!refused.empty() ||
               record::JsonView(rendered[0].root, "spec")["Owner"].Text() == text);
  return 0;
}

#include "core/api/all_namespaces.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/api/namespaces.h"
#include "core/api/parameters.h"
#include "core/api/quorum.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/http/await.h"
#include "core/state/meta.h"

namespace konsul::api {
namespace {

constexpr absl::string_view kIndexHeader = "X-Consul-Index";
constexpr absl::string_view kFilteredHeader = "X-Consul-Results-Filtered-By-ACLs";
constexpr Duration kPollInterval = 1s;

// A blocking query, which would need the watches of every namespace, polls instead.
struct Polling : http::Parked {
  Instant end;
  Index applied;  // at the last evaluation
};

absl::Status NotAList() {
  return absl::InvalidArgumentError(
      "The namespace \"*\" works only for GET requests that return a JSON array; name a namespace");
}

// Reads a streamed list to its end.
absl::Status Gather(Node& root, http::Response& response, size_t room) {
  if (response.headers.Get("Content-Type") != "application/json") return NotAList();
  using Step = http::BodyStream::Step;
  for (Step step = Step::kMore;
       response.stream != nullptr && step != Step::kEnd && response.body.size() <= room;) {
    std::string chunk;
    KONSUL_ASSIGN_OR_RETURN(step, response.stream->Next(chunk));
    if (step == Step::kWaits) return NotAList();
    KONSUL_RETURN_IF_ERROR(http::AppendInSteps(root.env, response.body, chunk));
    KONSUL_RETURN_IF_ERROR(root.env.scheduler.YieldInBackground());
  }
  response.stream = nullptr;
  if (response.body.size() <= room) return absl::OkStatus();
  return absl::OutOfRangeError(absl::StrCat("The lists of all namespaces exceed ",
                                            kAllNamespacesBytesMax >> 20U,
                                            " MiB; request one namespace at a time"));
}

Answer Concatenate(Node& root, http::Request each, AnswerPart part, uint64_t& index) {
  each.parked = nullptr;
  std::erase_if(each.query, [](const auto& one) { return one.key == "index"; });
  std::vector<std::string> names =
      root.namespaces == nullptr ? std::vector<std::string>() : root.namespaces->Names();
  names.emplace(names.begin(), kDefaultNamespace);
  std::optional<http::Response> all, absent;
  std::string items = "[";
  for (const std::string& name : names) {
    each.name_space = name;
    http::Response response = part(each, name);
    uint64_t seen = 0;
    if (absl::SimpleAtoi(response.headers.Get(kIndexHeader).value_or(""), &seen)) {
      index = std::max(index, seen);
    }
    KONSUL_RETURN_IF_ERROR(root.long_reads.Work(response.body.size() + 1024));
    if (response.status == 403 || response.status == 404 ||
        response.body == NoSuchNamespace(name).message()) {
      if (!absent || response.status == 404) absent = std::move(response);
      continue;
    }
    if (response.status != 200) return response;
    KONSUL_RETURN_IF_ERROR(Gather(
        root, response, kAllNamespacesBytesMax - std::min(items.size(), kAllNamespacesBytesMax)));
    absl::string_view list = absl::StripAsciiWhitespace(response.body);
    if (!absl::StartsWith(list, "[")) return NotAList();
    list = absl::StripTrailingAsciiWhitespace(list.substr(1, list.size() - 2));
    const bool needs_comma = items != "[" && !list.empty();
    KONSUL_RETURN_IF_ERROR(http::AppendInSteps(root.env, items, needs_comma ? "," : ""));
    KONSUL_RETURN_IF_ERROR(http::AppendInSteps(root.env, items, list));
    response.body = std::string();
    if (!all || response.headers.Has(kFilteredHeader)) all = std::move(response);
  }
  http::Response result = all ? *std::move(all) : std::move(absent).value_or(http::Response());
  result.headers.Remove(kNamespaceHeader);
  KONSUL_RETURN_IF_ERROR(http::AppendInSteps(root.env, items, "]"));
  if (result.status == 200) result.body = std::move(items);
  // Deleting a namespace removes its index from the maximum.
  KONSUL_ASSIGN_OR_RETURN(const Index changed,
                          state::LastChange(*root.store.Read(), state::Table::kNamespaces));
  if (index > 0) {
    index = std::max(index, changed.value);
    result.headers.Set(kIndexHeader, absl::StrCat(index));
  }
  KONSUL_RETURN_IF_ERROR(root.replies.Check(result.body.size(), false));
  return result;
}

Answer AnswerOrPoll(const Endpoint& endpoint, Node& root, const http::Request& request,
                    AnswerPart part) {
  if (endpoint.method != "GET") return NotAList();
  ReadParameters read;
  if (endpoint.reads == Reads::kBlocking) {
    KONSUL_ASSIGN_OR_RETURN(read, ParseRead(request));
  }
  auto polling = std::static_pointer_cast<Polling>(request.parked);
  const Index applied = root.streams.changes.end();
  const bool unchanged = polling != nullptr && polling->applied == applied;
  if (polling == nullptr) {
    polling = std::make_shared<Polling>();
    polling->end =
        root.env.After(read.wait <= Duration::zero() ? Blocking::kDefaultWait
                                                     : std::min(read.wait, Blocking::kLongestWait));
  }
  const bool waits = read.index > 0 && !polling->answer_now && root.env.clock.Now() < polling->end;
  Quorum* const quorum =
      waits && read.consistency != server::Consistency::kStale ? Quorum::Of(root) : nullptr;
  if (quorum != nullptr) KONSUL_RETURN_IF_ERROR(quorum->Check());
  if (!waits || !unchanged) {
    uint64_t index = 0;
    http::Request each = request;
    each.part_of_wait |= read.index > 0;
    KONSUL_ASSIGN_OR_RETURN(http::Response response,
                            Concatenate(root, std::move(each), part, index));
    if (!waits || index == 0 || index > read.index) return response;
  }
  polling->applied = applied;
  polling->wakes = std::make_unique<fiber::Continuation>(root.env.scheduler);
  if (quorum != nullptr) polling->wakes->WaitIn(quorum->lost());
  polling->deadline = std::min(polling->end, root.env.After(kPollInterval));
  return http::Response{.parked = std::move(polling)};
}

}  // namespace

http::Response AnswerForAll(const Endpoint& endpoint, Node& root, const http::Request& request,
                            AnswerPart part) {
  Answer answer = AnswerOrPoll(endpoint, root, request, part);
  return answer.ok() ? *std::move(answer) : ErrorReply(answer.status());
}

}  // namespace konsul::api

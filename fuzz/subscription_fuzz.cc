// The body of a subscription's response. A client agent that accepts it can pass it on: its own
// snapshot gives a second subscriber the same list.
#include <cstddef>
#include <cstdint>
#include <string>

#include "core/base/check.h"
#include "core/client/protocol.h"
#include "core/http/message.h"
#include "net/forward/service_copy.h"
#include "tests/support/net/http/memory_stream.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  static auto* const world = new http::MemoryWorld;
  world->OnFiber([&] {
    http::Response response =
        http::Response::Json(200, {reinterpret_cast<const char*>(data), size});
    response.headers.Set(subscription::kCursorHeader, "1");
    forward::ServiceCopy first, second;
    if (!first.Update(world->env, response, SIZE_MAX).ok()) return;
    first.WriteChanges("", response);
    KONSUL_CHECK(second.Update(world->env, response, SIZE_MAX).ok());
    http::Response one, other;
    KONSUL_CHECK(first.WriteList(world->env, false, one).ok());
    KONSUL_CHECK(second.WriteList(world->env, false, other).ok());
    KONSUL_CHECK(one.body == other.body);
  });
  return 0;
}

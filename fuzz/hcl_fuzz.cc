// HCL. What is read is a tree that JSON can have, and the services in it are refused or registered.
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cstddef>
#include <cstdint>

#include "core/agent/definition.h"
#include "core/base/check.h"
#include "core/hcl/hcl.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  const auto read = hcl::Parse({reinterpret_cast<const char*>(data), size});
  if (!read.ok()) return 0;
  const std::string written = boost::json::serialize(*read);
  boost::system::error_code error;
  const boost::json::value again = boost::json::parse(written, error);
  KONSUL_CHECK(!error, written);
  if (const auto* service = read->if_contains("service")) {
    (void)agent::ReadService(boost::json::serialize(*service), "n");
  }
  return 0;
}

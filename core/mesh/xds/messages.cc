// The field numbers are those of envoy/service/discovery/v3/discovery.proto (see schema.txt).
#include "core/mesh/xds/messages.h"

#include <cstdint>
#include <protozero/exception.hpp>
#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/mesh/xds/types.h"

namespace konsul::xds {
namespace {

using protozero::pbf_writer;

// Visits the strings and messages in a message. Throws protozero::exception.
void ForEachField(absl::string_view bytes,
                  absl::FunctionRef<void(uint32_t number, absl::string_view value)> visit) {
  protozero::pbf_reader reader(bytes.data(), bytes.size());
  while (reader.next()) {
    if (reader.wire_type() != protozero::pbf_wire_type::length_delimited) {
      reader.skip();
      continue;
    }
    const uint32_t number = reader.tag();
    const protozero::data_view value = reader.get_view();
    visit(number, {value.data(), value.size()});
  }
}

absl::string_view FieldOf(absl::string_view bytes, uint32_t wanted) {
  absl::string_view found;
  ForEachField(bytes, [&](uint32_t number, absl::string_view value) {
    if (number == wanted) found = value;
  });
  return found;
}

uint64_t ParseVersion(absl::string_view text) {
  uint64_t version = 0;
  return absl::SimpleHexAtoi(text, &version) ? version : 0;
}

Request::Node ParseNode(absl::string_view bytes) {
  Request::Node node = {.id = FieldOf(bytes, 1), .user_agent = FieldOf(bytes, 6)};
  ForEachField(/*metadata*/ FieldOf(bytes, 3), [&](uint32_t, absl::string_view entry) {
    const absl::string_view key = FieldOf(entry, 1);
    const absl::string_view text = FieldOf(FieldOf(entry, 2), /*string_value*/ 3);
    if (key == "x-consul-token") node.token = text;
    if (key == "namespace") node.name_space = text;
    if (key == "partition") node.partition = text;
  });
  return node;
}

void Add(pbf_writer& writer, uint32_t number, absl::string_view bytes) {
  writer.add_bytes(number, bytes.data(), bytes.size());
}

void AddAny(pbf_writer& parent, uint32_t number, Type type, absl::string_view bytes) {
  pbf_writer any(parent, number);
  Add(any, 1, TypeUrl(type));
  Add(any, 2, bytes);
}

}  // namespace

absl::StatusOr<Request> ParseRequest(Protocol protocol, absl::string_view bytes) {
  struct Numbers {
    uint32_t node, type_url, subscribe, unsubscribe, initial_versions, nonce, error;
  };
  const Numbers numbers =
      protocol == Protocol::kDelta ? Numbers{1, 2, 3, 4, 5, 6, 7} : Numbers{2, 4, 3, 0, 0, 5, 6};
  Request request;
  bool too_large = false;
  const auto fits = [&](const auto& list, absl::string_view name) {
    too_large = too_large || list.size() >= kNamesMax || name.size() > kNameBytesMax;
    return !too_large;
  };
  const auto read = [&](uint32_t number, absl::string_view value) {
    if (number == numbers.node) {
      request.node = ParseNode(value);
    } else if (number == numbers.type_url) {
      for (const Type type : kTypes) {
        if (value == TypeUrl(type)) request.type = type;
      }
    } else if (number == numbers.subscribe) {
      if (fits(request.subscribe, value)) request.subscribe.push_back(value);
    } else if (number == numbers.unsubscribe) {
      if (fits(request.unsubscribe, value)) request.unsubscribe.push_back(value);
    } else if (number == numbers.initial_versions) {
      if (const absl::string_view name = FieldOf(value, 1); fits(request.initial_versions, name)) {
        request.initial_versions.emplace_back(name, ParseVersion(FieldOf(value, 2)));
      }
    } else if (number == numbers.nonce) {
      request.nonce = ParseVersion(value);
    } else if (number == numbers.error) {
      request.error = FieldOf(value, /*message*/ 2);
    }
  };
  try {
    ForEachField(bytes, read);
  } catch (const protozero::exception& error) {
    return absl::InvalidArgumentError(absl::StrCat("malformed discovery request: ", error.what()));
  }
  if (too_large) {
    return absl::ResourceExhaustedError(absl::StrCat("a discovery request may name ", kNamesMax,
                                                     " resources, with names of up to ",
                                                     kNameBytesMax, " bytes"));
  }
  return request;
}

std::string Serialize(Protocol protocol, const Response& response) {
  std::string out;
  pbf_writer writer(out);
  Add(writer, 1, VersionText(response.version));
  for (const Response::Item& item : response.resources) {
    if (protocol == Protocol::kStateOfTheWorld) {
      AddAny(writer, 2, response.type, item.bytes);
      continue;
    }
    pbf_writer resource(writer, 2);
    Add(resource, 1, VersionText(item.version));
    AddAny(resource, 2, response.type, item.bytes);
    Add(resource, 3, item.name);
  }
  Add(writer, 4, TypeUrl(response.type));
  Add(writer, 5, VersionText(response.nonce));
  for (const absl::string_view name : response.removed) Add(writer, 6, name);
  return out;
}

std::string VersionText(uint64_t version) {
  return absl::StrCat(absl::Hex(version, absl::kZeroPad16));
}

}  // namespace konsul::xds

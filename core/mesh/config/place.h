// A place in a decoded config entry, with its path for errors. A missing place reads as empty. It
// points into the entry, which must outlive it. Nothing suspends.
#ifndef KONSUL_CORE_MESH_CONFIG_PLACE_H_
#define KONSUL_CORE_MESH_CONFIG_PLACE_H_

#include <boost/json/value.hpp>
#include <cstddef>
#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"

namespace konsul::mesh {

class Place {
 public:
  explicit Place(const boost::json::value* value, std::string path = "", std::string key = "")
      : value_(value), path_(std::move(path)), key_(std::move(key)) {}

  explicit operator bool() const { return value_ != nullptr; }
  Place operator[](absl::string_view member) const;
  // The elements of a list, or the values of a map.
  std::vector<Place> items() const;
  size_t size() const;
  // How many of these members it has.
  int Count(std::initializer_list<absl::string_view> members) const;

  absl::string_view text() const;
  double number() const;                           // 1 for true
  const std::string& key() const { return key_; }  // in its map

  // InvalidArgument: the path, followed by `problem`.
  absl::Status Invalid(absl::string_view problem) const;

 private:
  const boost::json::value* value_;
  std::string path_, key_;
};

// In quotes, escaped, and shortened if it is long. A key of mesh::Name is shown as its text.
std::string InQuotes(absl::string_view key);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_PLACE_H_

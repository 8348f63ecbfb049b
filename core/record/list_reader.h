// Reads a JSON text that comes in pieces, and hands on the elements of its lists one by one: what
// is said of a service with many instances never has to be in memory at once.
#ifndef KONSUL_CORE_RECORD_LIST_READER_H_
#define KONSUL_CORE_RECORD_LIST_READER_H_

#include <cstddef>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"

namespace konsul::record {

// Of lists that are the whole text, or members of the object that it is. Whether all of it is JSON,
// nobody looks here.
class ListReader {
 public:
  using Take = absl::FunctionRef<absl::Status(absl::string_view element)>;

  // The error of `take`, after which there is no way on.
  absl::Status Read(absl::string_view piece, Take take);

  // All that was read, with these lists empty.
  const std::string& rest() const { return rest_; }
  // Of the memory that this takes.
  size_t size() const { return rest_.size() + element_.size(); }

 private:
  std::string rest_;
  std::string element_;
  size_t depth_ = 0;  // of brackets
  size_t list_ = 0;   // the depth within the list that is being read; 0: none is
  bool in_text_ = false;
  bool escaped_ = false;
};

}  // namespace konsul::record

#endif  // KONSUL_CORE_RECORD_LIST_READER_H_

// The main of a fuzz target in builds without libFuzzer: runs every file of a directory once.
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <set>
#include <vector>

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);
extern "C" [[gnu::weak]] int LLVMFuzzerInitialize(int* argc, char*** argv);
// Custom mutators refer to it; a replay never calls them.
extern "C" size_t LLVMFuzzerMutate(uint8_t*, size_t, size_t) { std::abort(); }

int main(int argc, char** argv) {
  std::error_code error;
  const std::set<std::filesystem::path> files(
      std::filesystem::directory_iterator(argc == 2 ? argv[1] : "", error),
      std::filesystem::directory_iterator());
  if (files.empty()) {
    std::cerr << "usage: " << argv[0] << " DIRECTORY, with at least one input\n";
    return 2;
  }
  if (LLVMFuzzerInitialize != nullptr) LLVMFuzzerInitialize(&argc, &argv);
  for (const std::filesystem::path& path : files) {
    std::cerr << path.string() << '\n';
    std::ifstream file(path, std::ios::binary);
    const std::vector<uint8_t> input(std::istreambuf_iterator<char>(file), {});
    LLVMFuzzerTestOneInput(input.data(), input.size());
  }
}

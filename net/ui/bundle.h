// The UI's files inside the executable. cmake/ui_bundle.mjs generates their definition.
#ifndef KONSUL_NET_UI_BUNDLE_H_
#define KONSUL_NET_UI_BUNDLE_H_

#include <span>
#include <string_view>

namespace konsul::ui {

struct BundledFile {
  std::string_view name;  // relative: "assets/index-1a2b3c4d.js"
  std::string_view bytes;
  std::string_view gzip;  // empty: not worth compressing
};

// Empty when built with -DKONSUL_UI=OFF. Defined only in the `konsul` executable.
std::span<const BundledFile> Bundle();

}  // namespace konsul::ui

#endif  // KONSUL_NET_UI_BUNDLE_H_

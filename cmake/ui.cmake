# The library konsul_ui_bundle, which defines ui::Bundle() of net/ui/bundle.h.
set(bundle ${CMAKE_BINARY_DIR}/ui/no_bundle.cc)
file(CONFIGURE OUTPUT ${bundle} CONTENT "#include \"net/ui/bundle.h\"
std::span<const konsul::ui::BundledFile> konsul::ui::Bundle() { return {}; }
")
add_library(konsul_ui_bundle STATIC ${bundle})

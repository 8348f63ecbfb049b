konsul_library(DEPS PkgConfig::YAMLCPP absl::time)

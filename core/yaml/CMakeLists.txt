konsul_library(DEPS PkgConfig::YAMLCPP)

konsul_library(DEPS Boost::json OpenSSL::Crypto PkgConfig::YAMLCPP re2 absl::time)

konsul_library(DEPS PkgConfig::CJOSE OpenSSL::Crypto absl::time pugixml::pugixml re2
               TEST_DEPS net/http_support)

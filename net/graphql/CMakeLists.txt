konsul_library(DEPS absl::flat_hash_map Boost::json OpenSSL::Crypto TEST_DEPS net/http_support)

konsul_library(DEPS Boost::json OpenSSL::Crypto TEST_DEPS net/http_support)

konsul_library(DEPS Boost::json OpenSSL::Crypto)

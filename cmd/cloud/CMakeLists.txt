konsul_library(DEPS OpenSSL::Crypto Boost::json)

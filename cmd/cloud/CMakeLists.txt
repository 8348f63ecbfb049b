konsul_library(DEPS OpenSSL::Crypto Boost::json re2)

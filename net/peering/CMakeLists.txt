konsul_library(DEPS OpenSSL::Crypto)

konsul_library(DEPS OpenSSL::Crypto TEST_DEPS core/dns_support core/features core/state_support net/api
               net/forward net/http_support sim/rig storage/wal_support)
konsul_knows_source(transcript_test.cc)

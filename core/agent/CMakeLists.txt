konsul_library(DEPS Boost::url TEST_DEPS net/http_support storage/wal_support)

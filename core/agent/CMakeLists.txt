konsul_library(DEPS Boost::url re2 TEST_DEPS net/http_support storage/wal_support)

konsul_library(TEST_DEPS net/http_support)

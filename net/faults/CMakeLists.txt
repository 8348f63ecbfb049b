konsul_library(TEST_DEPS sim sim_support)

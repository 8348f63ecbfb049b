konsul_library(TEST_DEPS core/state_support)

konsul_library(DEPS absl::time)

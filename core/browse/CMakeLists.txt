konsul_library(DEPS re2)

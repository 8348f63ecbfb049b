konsul_library(DEPS Boost::json re2)
konsul_knows_source(registry_test.cc)

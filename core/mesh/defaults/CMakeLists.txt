konsul_library(DEPS Boost::json re2)

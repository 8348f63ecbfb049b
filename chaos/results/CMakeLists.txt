konsul_library(DEPS absl::time Boost::json pugixml::pugixml)

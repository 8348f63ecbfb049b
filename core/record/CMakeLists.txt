konsul_library(DEPS Boost::json absl::int128)

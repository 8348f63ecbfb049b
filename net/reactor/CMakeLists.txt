konsul_library(DEPS Threads::Threads PkgConfig::CARES)

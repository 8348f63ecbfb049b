konsul_library(DEPS absl::status absl::statusor absl::strings absl::span absl::flat_hash_map absl::str_format)

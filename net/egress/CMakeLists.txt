konsul_library()

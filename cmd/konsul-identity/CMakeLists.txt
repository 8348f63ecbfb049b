# Only this program links these libraries (decision 0035).
pkg_check_modules(IDENTITY REQUIRED IMPORTED_TARGET ldap xmlsec1-openssl libxml-2.0)

# A library, for the fuzzer.
add_library(cmd_konsul_identity STATIC dial.cc ldap_connection.cc ldap_users.cc saml.cc xml.cc)
konsul_compile(cmd_konsul_identity)
target_link_libraries(cmd_konsul_identity PUBLIC core_record absl::time OpenSSL::Crypto PkgConfig::IDENTITY)

add_executable(konsul-identity main.cc)
konsul_compile(konsul-identity)
target_link_libraries(konsul-identity PRIVATE cmd_konsul_identity)
set_target_properties(konsul-identity PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
add_dependencies(konsul konsul-identity)
if(KONSUL_STATIC)
  # Debian has no archives of libsasl2, p11-kit and libxslt, which these depend on.
  set_property(TARGET konsul-identity PROPERTY CXX_LINKER_LAUNCHER ${CMAKE_COMMAND} -E env
               "KONSUL_SHARED=ldap lber xmlsec1 xmlsec1-openssl xml2 xslt ssl crypto"
               ${CMAKE_CXX_LINKER_LAUNCHER})
endif()

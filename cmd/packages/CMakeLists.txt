# What is installed where (docs/operations/install.md). `make install` and the tarball hold the component
# "programs"; the deb and the RPM hold "service", too.
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME programs)
install(TARGETS konsul konsul-identity konsulctl konsul-chaos RUNTIME DESTINATION bin)
install(FILES konsul.service DESTINATION lib/systemd/system COMPONENT service)
install(FILES konsul.hcl DESTINATION /etc/konsul.d COMPONENT service)
# The tarball of konsul-edge.
install(TARGETS konsul-edge RUNTIME DESTINATION bin COMPONENT edge EXCLUDE_FROM_ALL)
install(FILES konsul-edge.service DESTINATION lib/systemd/system COMPONENT edge EXCLUDE_FROM_ALL)
install(FILES ${CMAKE_SOURCE_DIR}/LICENSE ${CMAKE_BINARY_DIR}/konsul-edge.doc/sbom.cdx.json
              ${CMAKE_BINARY_DIR}/konsul-edge.doc/third-party-licenses.txt
        DESTINATION share/doc/konsul-edge COMPONENT edge EXCLUDE_FROM_ALL OPTIONAL)
# Written by dist.py.
install(FILES ${CMAKE_BINARY_DIR}/sbom.cdx.json ${CMAKE_BINARY_DIR}/third-party-licenses.txt
        DESTINATION share/doc/konsul OPTIONAL)
install(DIRECTORY dashboards/ DESTINATION share/konsul)
install(FILES ${CMAKE_SOURCE_DIR}/LICENSE DESTINATION share/doc/konsul RENAME copyright)
# The program describes itself.
install(CODE "
  set(to \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/share\")
  foreach(each \"man:man/man1/konsulctl.1\" \"completion bash:bash-completion/completions/konsulctl\"
               \"completion zsh:zsh/vendor-completions/_konsulctl\"
               \"completion fish:fish/vendor_completions.d/konsulctl.fish\")
    string(REPLACE \":\" \";\" each \"\${each}\")
    list(GET each 0 words)
    list(GET each 1 file)
    separate_arguments(words)
    execute_process(COMMAND ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:konsulctl> \${words} OUTPUT_VARIABLE text
                    COMMAND_ERROR_IS_FATAL ANY)
    file(WRITE \"\${to}/\${file}\" \"\${text}\")
  endforeach()")

set(CPACK_PACKAGE_NAME konsul)
set(CPACK_PACKAGE_VENDOR "The Konsul project")
set(CPACK_PACKAGE_CONTACT "The Konsul project <konsul@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Service discovery, configuration and coordination")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)

set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
# dist.py sets Depends and Recommends. CPack's own search would make the libraries of konsul-identity
# required, whose packages have other names in other releases.
set(CPACK_DEBIAN_PACKAGE_SUGGESTS iproute2)  # for chaos experiments on real clusters
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/conffiles "/etc/konsul.d/konsul.hcl\n")
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${CMAKE_CURRENT_SOURCE_DIR}/postinst
    ${CMAKE_CURRENT_SOURCE_DIR}/prerm ${CMAKE_CURRENT_SOURCE_DIR}/postrm
    ${CMAKE_CURRENT_BINARY_DIR}/conffiles)

set(CPACK_RPM_FILE_NAME RPM-DEFAULT)
set(CPACK_RPM_PACKAGE_LICENSE Apache-2.0)
set(CPACK_RPM_SPEC_MORE_DEFINE "%global __requires_exclude_from /konsul-identity$")
set(CPACK_RPM_PRE_INSTALL_SCRIPT_FILE ${CMAKE_CURRENT_SOURCE_DIR}/rpm-preinst)
set(CPACK_RPM_POST_INSTALL_SCRIPT_FILE ${CMAKE_CURRENT_SOURCE_DIR}/postinst)
set(CPACK_RPM_PRE_UNINSTALL_SCRIPT_FILE ${CMAKE_CURRENT_SOURCE_DIR}/prerm)
set(CPACK_RPM_USER_FILELIST "%config(noreplace) /etc/konsul.d/konsul.hcl")
# RPM would reset the owner and mode of /etc/konsul.d at each upgrade if the package listed it.
set(CPACK_RPM_EXCLUDE_FROM_AUTO_FILELIST_ADDITION /etc /etc/konsul.d /usr/lib/systemd
    /usr/lib/systemd/system /usr/share/man /usr/share/man/man1 /usr/share/zsh /usr/share/fish)
include(CPack)

# find_package(ibid CONFIG) defines the target ibid::ibid. The folder ibid_RUNTIME_DIR must lie beside every copy of the library.
get_filename_component(ibid_PREFIX "${CMAKE_CURRENT_LIST_DIR}/../../.." ABSOLUTE)
set(ibid_RUNTIME_DIR "${ibid_PREFIX}/lib/ibid-runtime")
if(NOT TARGET ibid::ibid)
  add_library(ibid::ibid SHARED IMPORTED)
  set_target_properties(ibid::ibid PROPERTIES
    IMPORTED_LOCATION "${ibid_PREFIX}/lib/@LIBRARY@"
    INTERFACE_INCLUDE_DIRECTORIES "${ibid_PREFIX}/include")
  if(MINGW)
    set_target_properties(ibid::ibid PROPERTIES IMPORTED_IMPLIB "${ibid_PREFIX}/lib/libibid.dll.a")
  elseif(WIN32)
    set_target_properties(ibid::ibid PROPERTIES IMPORTED_IMPLIB "${ibid_PREFIX}/lib/ibid.lib")
  elseif(APPLE)
    set_target_properties(ibid::ibid PROPERTIES IMPORTED_SONAME "@rpath/@LIBRARY@")
  else()
    set_target_properties(ibid::ibid PROPERTIES IMPORTED_SONAME "@LIBRARY@")
  endif()
endif()

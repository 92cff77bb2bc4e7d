# Defines the target ibid::cpp, and the function ibid_install.
#
# It is precompiled, with the nlohmann::json of this package. It is compiled from source instead if the project has the
# target nlohmann_json::nlohmann_json already, or sets IBID_CPP_FROM_SOURCE, as another standard library requires.
if(TARGET ibid::cpp)
  return()
endif()

include(CMakeFindDependencyMacro)
find_dependency(Threads)
find_dependency(ibid CONFIG PATHS "${CMAKE_CURRENT_LIST_DIR}/../ibid" NO_DEFAULT_PATH)
get_filename_component(_ibid_root "${CMAKE_CURRENT_LIST_DIR}/../../.." ABSOLUTE)

if(IBID_CPP_FROM_SOURCE OR TARGET nlohmann_json::nlohmann_json)
  add_library(ibid-cpp STATIC "${_ibid_root}/share/ibid-cpp/src/all.cpp")
  add_library(ibid::cpp ALIAS ibid-cpp)
  set_target_properties(ibid-cpp PROPERTIES POSITION_INDEPENDENT_CODE ON)
  set(_ibid_target ibid-cpp)
  set(_ibid_scope PUBLIC)
else()
  add_library(ibid::cpp STATIC IMPORTED)
  set_target_properties(ibid::cpp PROPERTIES IMPORTED_LOCATION "${_ibid_root}/lib/libibid-cpp.a")
  set(_ibid_target ibid::cpp)
  set(_ibid_scope INTERFACE)
endif()

target_compile_features(${_ibid_target} ${_ibid_scope} cxx_std_11)
target_include_directories(${_ibid_target} SYSTEM ${_ibid_scope} "${_ibid_root}/include/ibid-cpp")
target_link_libraries(${_ibid_target} ${_ibid_scope} ibid::ibid Threads::Threads)
if(TARGET nlohmann_json::nlohmann_json)
  target_link_libraries(${_ibid_target} ${_ibid_scope} nlohmann_json::nlohmann_json)
else()
  target_include_directories(${_ibid_target} SYSTEM ${_ibid_scope} "${_ibid_root}/include/ibid-cpp-json")
endif()

# ibid_install(TARGET DESTINATION) installs a program into a folder that can be shipped, with the library and its licences.
set_property(GLOBAL PROPERTY IBID_LICENSES "${_ibid_root}/licenses")
function(ibid_install target destination)
  get_property(licenses GLOBAL PROPERTY IBID_LICENSES)
  set_property(TARGET ${target} APPEND PROPERTY INSTALL_RPATH "$ORIGIN")
  install(TARGETS ${target} DESTINATION "${destination}")
  install(FILES "$<TARGET_FILE:ibid::ibid>" DESTINATION "${destination}")
  install(DIRECTORY "${licenses}/" DESTINATION "${destination}/ibid-licenses")
endfunction()

unset(_ibid_root)
unset(_ibid_scope)
unset(_ibid_target)

cmake_minimum_required(VERSION 4.4)
project(tasks LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
find_package(ibid-cpp CONFIG REQUIRED)

add_executable(tasks tasks.cpp)
target_link_libraries(tasks PRIVATE ibid::cpp)

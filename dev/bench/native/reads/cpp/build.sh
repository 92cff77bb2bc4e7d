#!/bin/sh
# Builds the read-by-id program into the folder $1. The exit code 127 leaves the language out.
set -eu

sdk=../../../../../sdks/cpp
pkg-config --exists nlohmann_json sqlite3 || exit 127
# shellcheck disable=SC2046
c++ -std=c++23 -O2 -pthread -I "$sdk/include" reads.cpp "$sdk/src/all.cpp" -o "$1/reads" \
  $(pkg-config --cflags --libs ibid nlohmann_json sqlite3)

#!/usr/bin/env bash
# Writes the archive of the C++ SDK: the native archive, with the SDK and nlohmann::json added.
# `./ibid package --sdk cpp` runs this. CXX chooses the compiler for this machine's platform, and CXXFLAGS the options for all.
# requires: c++ ar tar pkg-config
# requires for windows-x64: x86_64-w64-mingw32-g++-posix
# requires for linux-arm64: aarch64-linux-gnu-g++
# libraries: nlohmann_json
set -euo pipefail
# shellcheck source=../packaging.sh
. ../packaging.sh

if ! json=$(PKG_CONFIG_ALLOW_SYSTEM_CFLAGS=1 pkg-config --cflags-only-I "nlohmann_json >= 3.11"); then
  echo "The C++ SDK needs nlohmann::json 3.11 or newer. On Debian, install nlohmann-json3-dev." >&2
  exit 2
fi
read -r json <<< "${json#-I}"

case $IBID_PLATFORM/$(uname -m) in
  windows-x64/*) compiler=x86_64-w64-mingw32-g++-posix archiver=x86_64-w64-mingw32-ar ;;
  linux-arm64/x86_64) compiler=aarch64-linux-gnu-g++ archiver=aarch64-linux-gnu-ar ;;
  *) compiler=${CXX:-c++} archiver=ar ;;
esac

name=ibid-cpp-$IBID_VERSION-$IBID_PLATFORM
root=$IBID_WORK/$name
mkdir -p "$root"/{include/ibid-cpp-json,lib/cmake/ibid-cpp,licenses,share/ibid-cpp}
cp -RLp "$IBID_NATIVE"/. "$root"
chmod -R u+w "$root"
cp -R include "$root/include/ibid-cpp"
cp -R src "$root/share/ibid-cpp/src"
cp -RL "$json/nlohmann" "$root/include/ibid-cpp-json"
cp package/README.md "$root"
cp package/nlohmann-json.txt "$root/licenses"
cp package/ibid-cpp-config.cmake "$root/lib/cmake/ibid-cpp"
cp "$root/lib/cmake/ibid/ibid-config-version.cmake" "$root/lib/cmake/ibid-cpp/ibid-cpp-config-version.cmake"
sed "s/@VERSION@/$IBID_VERSION/" package/ibid-cpp.pc > "$root/lib/pkgconfig/ibid-cpp.pc"

read -ra options <<< "${CXXFLAGS:--O2}"
"$compiler" -std=c++11 -fPIC -pthread "${options[@]}" -I include -I "$root/include" -isystem "$root/include/ibid-cpp-json" \
  -c package/precompiled.cpp -o "$IBID_WORK/ibid-cpp.o"
"$archiver" rcs "$root/lib/libibid-cpp.a" "$IBID_WORK/ibid-cpp.o"
write_archive "$name" "$name.tar.gz"

#!/usr/bin/env bash
# Writes the npm package @ibid/native with the native library inside, for ./ibid package --sdk node.
# requires: tar gzip
# Node reads the library's messages from a Unix socket.
# unsupported: windows-*
set -euo pipefail
# shellcheck source=../packaging.sh
. ../packaging.sh

package=$IBID_WORK/package
mkdir -p "$package"
cp -R index.cjs README.md "$IBID_NATIVE/LICENSE" "$IBID_NATIVE/licenses" "$package"
copy_library "$IBID_PLATFORM" "$IBID_NATIVE" "$package"
IFS=- read -r os cpu libc <<< "${IBID_PLATFORM/macos/darwin}"
# Npm knows a C library only on Linux, and elsewhere rejects a package that names one.
awk -v version="$IBID_VERSION" -v os="$os" -v cpu="$cpu" -v libc="${libc:-glibc}" '
  /^  "os":/ { sub(/linux/, os) }
  /^  "cpu":/ { sub(/x64/, cpu) }
  /^  "libc":/ { if (os != "linux") next; sub(/glibc/, libc) }
  { print }
  /^  "name":/ { print "  \"version\": \"" version "\"," }
' package.json > "$package/package.json"
write_archive package "ibid-node-$IBID_VERSION-$IBID_PLATFORM.tgz"

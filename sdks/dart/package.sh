#!/usr/bin/env bash
# Writes the Dart package with the native library inside, for ./ibid package --sdk dart.
# requires: tar gzip
set -euo pipefail
# shellcheck source=../packaging.sh
. ../packaging.sh

package=$IBID_WORK/ibid-dart
mkdir -p "$package"
cp -R lib README.md "$IBID_NATIVE/LICENSE" "$IBID_NATIVE/licenses" "$package"
awk -v version="$IBID_VERSION" '{ print } /^name:/ { print "version: " version }' pubspec.yaml > "$package/pubspec.yaml"
copy_library "$IBID_PLATFORM" "$IBID_NATIVE" "$package/native"
write_archive ibid-dart "ibid-dart-$IBID_VERSION-$IBID_PLATFORM.tar.gz"

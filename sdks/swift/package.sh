#!/usr/bin/env bash
# Writes the SwiftPM package with the native library inside, for ./ibid package --sdk swift. It needs no Swift.
# requires: tar gzip
# unsupported: windows-* *-musl
set -euo pipefail
# shellcheck source=../packaging.sh
. ../packaging.sh

package=$IBID_WORK/IbidSwift
mkdir -p "$package"
cp -R -L Package.swift README.md Sources Tests "$IBID_NATIVE/LICENSE" "$IBID_NATIVE/licenses" "$package"
copy_library "$IBID_PLATFORM" "$IBID_NATIVE" "$package/Native/lib"
write_archive IbidSwift "ibid-swift-$IBID_VERSION-$IBID_PLATFORM.tar.gz"

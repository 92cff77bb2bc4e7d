#!/usr/bin/env bash
# Writes the Go module with the native library inside, for ./ibid package --sdk go.
# requires: tar gzip
set -euo pipefail
# shellcheck source=../packaging.sh
. ../packaging.sh

module=$IBID_WORK/ibid-go
mkdir -p "$module/ditto"
cp go.mod go.sum README.md "$IBID_NATIVE/LICENSE" "$module"
cp -R "$IBID_NATIVE/licenses" "$module"
cp ditto/*.go ditto/*.h "$module/ditto"
# The library lies in the folder of the package, because "go mod vendor" copies no other.
copy_library "$IBID_PLATFORM" "$IBID_NATIVE" "$module/ditto"
if [ -d "$module/ditto/ibid-runtime" ]; then
  cat > "$module/ditto/vendored.go" << 'END'
//go:build ibid_never

package ditto

import "embed"

// No build includes this file. It makes "go mod vendor" copy the library's runtime.
//
//go:embed all:ibid-runtime
var runtimeFiles embed.FS
END
fi
write_archive ibid-go "ibid-go-$IBID_VERSION-$IBID_PLATFORM.tar.gz"

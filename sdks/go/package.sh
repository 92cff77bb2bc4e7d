#!/usr/bin/env bash
# Writes the Go module with the native library inside, for ./ibid package --sdk go.
# requires: tar gzip
set -euo pipefail

module=$IBID_WORK/ibid-go
mkdir -p "$module/ditto" "$module/internal/native"
cp go.mod go.sum README.md "$IBID_NATIVE/LICENSE" "$module"
cp -R "$IBID_NATIVE/licenses" "$module"
# The library lies in the folder of the package, because "go mod vendor" copies no other.
cp ditto/*.go "$IBID_NATIVE/lib/libibid.so" "$module/ditto"
# Scripts for 0.4.0 copy it from here.
ln -s ../../ditto/libibid.so "$module/internal/native"
chmod -R u+w "$module"
tar -czf "$IBID_OUT/ibid-go-$IBID_VERSION-$IBID_PLATFORM.tar.gz" -C "$IBID_WORK" ibid-go

#!/usr/bin/env bash
# Writes the npm package @ibid/native with the native library inside, for ./ibid package --sdk node.
# requires: tar gzip
set -euo pipefail

package=$IBID_WORK/package
mkdir -p "$package"
cp -R index.cjs README.md "$IBID_NATIVE/LICENSE" "$IBID_NATIVE/licenses" "$IBID_NATIVE/lib/libibid.so" "$package"
sed "s/^  \"name\": .*/&\n  \"version\": \"$IBID_VERSION\",/" package.json > "$package/package.json"
chmod -R u+w "$package"
tar -czf "$IBID_OUT/ibid-node-$IBID_VERSION-$IBID_PLATFORM.tgz" -C "$IBID_WORK" package

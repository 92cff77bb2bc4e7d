#!/usr/bin/env bash
# Writes the crate with the native library inside. `./ibid package --sdk rust` runs this script.
# Without IBID_NATIVE it writes the crate for a registry, whose limit of 10 MB leaves no room for the library.
# requires: cargo
set -euo pipefail

crate=$IBID_WORK/ibid
mkdir -p "$crate"
cp -R build.rs src README.md ../../LICENSE "$crate"
sed '/^# The package ends here/,$d' Cargo.toml > "$crate/Cargo.toml"
grep -qx "version = \"$IBID_VERSION\"" "$crate/Cargo.toml" || {
  echo "sdks/rust/Cargo.toml must have the version $IBID_VERSION" >&2
  exit 1
}
# The scratch folder may lie within a checkout that ignores it, or within another workspace.
sed -i 's|^publish = false|&\ninclude = ["/build.rs", "/src", "/native", "/LICENSE", "/README.md"]|' "$crate/Cargo.toml"
echo '[workspace]' >> "$crate/Cargo.toml"
if [ -n "${IBID_NATIVE:-}" ]; then
  mkdir "$crate/native"
  cp -RL "$IBID_NATIVE/lib/libibid.so" "$IBID_NATIVE/licenses" "$crate/native"
  echo "$IBID_PLATFORM" > "$crate/native/platform"
else
  sed -i '/^publish = false/d' "$crate/Cargo.toml"
fi

cp Cargo.lock "$crate"
cargo package --manifest-path "$crate/Cargo.toml" --target-dir "$IBID_WORK/target" --no-verify --allow-dirty
mv "$IBID_WORK/target/package/ibid-$IBID_VERSION.crate" "$IBID_OUT"

#!/usr/bin/env bash
# Writes the crate with the native library of each platform inside. `./ibid package --sdk rust` runs this script.
# Without IBID_NATIVES and IBID_NATIVE it writes the crate for a registry, whose limit of 10 MB leaves no room for the library.
# requires: cargo
# platforms: together
set -euo pipefail
# shellcheck source=../packaging.sh
. ../packaging.sh

crate=$IBID_WORK/ibid
mkdir -p "$crate"
cp -R build.rs src README.md ../../LICENSE "$crate"
grep -qx "version = \"$IBID_VERSION\"" Cargo.toml || {
  echo "sdks/rust/Cargo.toml must have the version $IBID_VERSION" >&2
  exit 1
}

add_platform() {
  local folder
  folder=$(platform_folder "$crate/native" "$1")
  copy_library "$1" "$2" "$folder"
  cp -RL "$2/licenses" "$folder"
  echo "$1" > "$folder/platform"
}
for_each_platform add_platform

# The scratch folder may lie within a checkout that ignores it, or within another workspace.
awk -v native="${IBID_NATIVES:-}${IBID_NATIVE:-}" '
  /^# The package ends here/ { print "[workspace]"; exit }
  /^publish = false/ { print "include = [\"/build.rs\", \"/src\", \"/native\", \"/LICENSE\", \"/README.md\"]"; if (native == "") next }
  { print }
' Cargo.toml > "$crate/Cargo.toml"

cp Cargo.lock "$crate"
cargo package --manifest-path "$crate/Cargo.toml" --target-dir "$IBID_WORK/target" --no-verify --allow-dirty
mv "$IBID_WORK/target/package/ibid-$IBID_VERSION.crate" "$IBID_OUT"

# Builds the SDK for an app of ./ibid new, which calls the launcher with --build-for-template. The launcher reads package.sh before this file.
# shellcheck shell=bash

# Builds `libraries ARTIFACT...` or `package OPTION...` unless the last build is up to date, and prints its folder, relative to the checkout.
build_for_template() {
  local kind=$1 name checksum
  name=.ibid/templates/$(printf %s "$*" | tr -c -s 'a-z0-9' -)
  shift
  checksum=$("checksum_for_$kind" "$@")
  if [ ! -d "$root/$name" ] || [ "$(cat "$root/$name.checksum" 2>/dev/null)" != "$checksum" ]; then
    # The launcher has just built the jars of the command line. New ones would make Maven compile all their dependents again.
    local keeps_jars=1
    rm -f "$root/$name.checksum"
    "build_template_$kind" "$root/$name" "$@"
    echo "$checksum" >"$root/$name.checksum"
  fi
  echo "$name"
}

checksum_for_libraries() { sources_checksum; }

# A package also reads the folders of its SDK and of its host.
checksum_for_package() {
  local folders=(sdks/js hosts/wasm)
  [ "$1" != --sdk ] || folders=("sdks/$2" hosts/native)
  [ "$1" != --react-native ] || folders=(sdks/js sdks/android sdks/kotlin hosts/native engine/calls)
  sources_checksum
  (cd "$root" && find "${folders[@]}" dev/distribution \( -name target -o -name node_modules -o -name test \) -prune -o -type f -exec cksum {} + |
    LC_ALL=C sort | cksum)
}

# Writes the artifacts that follow, and those that they need, into a Maven repository in the folder $1.
build_template_libraries() {
  local modules
  modules=$(printf ',:%s' "${@:2}")
  take_lock build
  echo "building the app's libraries: ${*:2}" >&2
  build_with_maven deploy -Plibraries -Dibid.javadoc.phase=none -pl "${modules#,}" -am \
    -Dmaven.install.skip=true -DaltDeploymentRepository="folder::$(file_url "$1/ibid-maven")"
  drop_lock
}

build_template_package() {
  [ ! -t 2 ] || echo "building the app's SDK, which takes a few minutes: ./ibid package ${*:2}" >&2
  run_package_command package "${@:2}" --out "$1" >/dev/null
}

# Functions for the package.sh of each SDK. They also run on macOS and Alpine, so they keep to bash 3.2 and to the options of POSIX.
# shellcheck shell=bash

# Copies what a program loads from the native folder $2 of the platform $1 into the folder $3: the library, and its linked runtime if it has one.
copy_library() {
  local file
  case $1 in
    windows-*) file=ibid.dll ;;
    macos-*) file=libibid.dylib ;;
    *) file=libibid.so ;;
  esac
  mkdir -p "$3"
  cp -L "$2/lib/$file" "$3"
  if [ -d "$2/lib/ibid-runtime" ]; then cp -RLp "$2/lib/ibid-runtime" "$3"; fi
  chmod -R u+w "$3"
}

# Calls the function $1 with the name and the native folder of each platform: those in IBID_NATIVES, or else IBID_NATIVE, or else none.
for_each_platform() {
  local folder
  if [ -n "${IBID_NATIVES:-}" ]; then
    for folder in "$IBID_NATIVES"/*; do "$1" "${folder##*/}" "$folder"; done
  elif [ -n "${IBID_NATIVE:-}" ]; then
    "$1" "$IBID_PLATFORM" "$IBID_NATIVE"
  fi
}

# Prints where a package of several platforms has the files of the platform $2 within its folder $1. Apps rely on finding those of linux-x64 at the top.
platform_folder() {
  if [ "$2" = linux-x64 ]; then echo "$1"; else echo "$1/$2"; fi
}

# Packs the folder $1 of IBID_WORK into the file $2 of IBID_OUT.
write_archive() {
  local options=(-c -z)
  if [[ $(tar --version 2>&1) == *GNU* ]]; then options+=(--owner=0 --group=0 --sort=name); fi
  chmod -R u+w "$IBID_WORK/$1"
  # Without the variable, the tar of macOS adds a file ._NAME for extended attributes.
  COPYFILE_DISABLE=1 tar "${options[@]}" -f "$IBID_OUT/$2" -C "$IBID_WORK" "$1"
}

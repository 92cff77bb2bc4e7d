# What the build of the native library needs. The launcher and the scripts of this folder read this file.
# shellcheck shell=bash

image_folder=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
image_cache=${XDG_CACHE_HOME:-${HOME:-${TMPDIR:-/tmp}}/.cache}/ibid/native

# The JDK whose classes and C libraries go into the image.
image_jdk=${GRAALVM_HOME:-${JAVA_HOME:-}}

lack() { printf 'error: %s\n' "$1" >&2; exit 2; }

# Ends with a message unless this machine can build the library.
check_image_requirements() {
  local system version program
  system="$(uname -s) on $(uname -m)"
  [ "$system" = "Linux on x86_64" ] || lack "the native library can be built only for and on Linux on x86_64, and this is $system"
  getconf GNU_LIBC_VERSION >/dev/null 2>&1 || lack "the native library needs glibc, and this Linux has another C library"
  version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$image_jdk/release" 2>/dev/null || true)
  if [ -n "${GRAALVM_HOME:-}" ]; then
    [ -x "$GRAALVM_HOME/bin/native-image" ] || lack "GRAALVM_HOME is $GRAALVM_HOME, which has no bin/native-image. Correct it, or unset it"
    [ "$version" = 25 ] || lack "the native library needs a GraalVM for JDK 25, and GRAALVM_HOME has one for JDK ${version:-of no known version}"
  else
    [ "$version" = 25 ] || lack "the native library needs JDK 25, and $image_jdk is ${version:+JDK }${version:-none}. Set JAVA_HOME to a JDK 25"
  fi
  for program in gcc nm objcopy; do
    command -v $program >/dev/null ||
      lack "the native library needs a C compiler with its tools, and $program is not on the PATH. On Debian: sudo apt-get install gcc libc6-dev"
  done
}

# Prints the MiB of memory that a new process can get: what is available, or less in a container.
available_memory_mib() {
  local mib file limit
  mib=$(awk '$1 == "MemAvailable:" { print int($2 / 1024) }' /proc/meminfo)
  for file in /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes; do
    limit=$(cat $file 2>/dev/null || true)
    case $limit in '' | *[!0-9]*) ;; *) [ $((limit >> 20)) -ge "$mib" ] || mib=$((limit >> 20)) ;; esac
  done
  echo "$mib"
}

# What the build of the native library needs. The launcher and the scripts of this folder read this file.
# shellcheck shell=bash disable=SC2034 # those scripts use the variables

image_folder=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
image_cache=${XDG_CACHE_HOME:-${HOME:-${TMPDIR:-/tmp}}/.cache}/ibid/native

image_platform=${IBID_IMAGE_PLATFORM:-linux-x64}

# The JDK whose classes go into the image.
image_jdk=${GRAALVM_HOME:-${JAVA_HOME:-}}

lack() { printf 'error: %s\n' "$1" >&2; exit 2; }

# check_image_requirements [PLATFORM] ends with a message unless this machine can build the library.
check_image_requirements() {
  local system version
  system="$(uname -s) on $(uname -m)"
  [ "$system" = "Linux on x86_64" ] || lack "the native image can be built only on Linux on x86_64, and this is $system"
  getconf GNU_LIBC_VERSION >/dev/null 2>&1 || lack "the native library needs glibc, and this Linux has another C library"
  version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$image_jdk/release" 2>/dev/null || true)
  if [ -n "${GRAALVM_HOME:-}" ]; then
    [ -x "$GRAALVM_HOME/bin/native-image" ] || lack "GRAALVM_HOME is $GRAALVM_HOME, which has no bin/native-image. Correct it, or unset it"
    [ "$version" = 25 ] || lack "the native library needs a GraalVM for JDK 25, and GRAALVM_HOME has one for JDK ${version:-of no known version}"
  else
    [ "$version" = 25 ] || lack "the native library needs JDK 25, and $image_jdk is ${version:+JDK }${version:-none}. Set JAVA_HOME to a JDK 25"
  fi
  case ${1:-linux-x64} in
    linux-x64) require_compiler 'gcc libc6-dev' gcc nm objcopy ;;
    linux-arm64)
      require_compiler 'gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user' aarch64-linux-gnu-{gcc,nm,objcopy} qemu-aarch64
      check_arm64_jdk
      ;;
    *) lack "a native image can be built for linux-x64 and linux-arm64, and not for $1" ;;
  esac
}

# require_compiler DEBIAN_PACKAGES PROGRAM...
require_compiler() {
  local program
  for program in "${@:2}"; do
    command -v "$program" >/dev/null ||
      lack "the native library needs a C compiler with its tools, and $program is not on the PATH. On Debian: sudo apt-get install $1"
  done
}

check_arm64_jdk() {
  if [ -n "${IBID_ARM64_JDK:-}" ]; then
    [ "$(grep -s -c -E '^(JAVA_VERSION="25[."]|OS_ARCH="aarch64"|OS_NAME="Linux")' "$IBID_ARM64_JDK/release")" = 3 ] ||
      lack "IBID_ARM64_JDK is $IBID_ARM64_JDK, which is no JDK 25 for Linux on arm64. Correct it, or unset it"
  elif ! command -v apt-get >/dev/null || [ ! -e /usr/share/keyrings/debian-archive-keyring.gpg ]; then
    lack "the library for linux-arm64 needs a JDK 25 for that platform. Set IBID_ARM64_JDK to one, or install apt and debian-archive-keyring to get Debian's"
  fi
}

# Sets tools to the prefix of the names of gcc and its tools, and target_jdk to the JDK whose C libraries go into the library.
choose_target() {
  tools='' target_jdk=$image_jdk
  [ "$image_platform" = linux-arm64 ] || return 0
  tools=aarch64-linux-gnu-
  target_jdk=${IBID_ARM64_JDK:-$("$image_folder/../../../dev/targets/arm64.sh" jdk)} ||
    lack "could not fetch Debian's JDK for arm64. Set IBID_ARM64_JDK to a JDK 25 for Linux on arm64"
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

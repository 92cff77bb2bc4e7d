# What the build of the library on a linked runtime needs. The launcher and archive.sh read this file.
# shellcheck shell=bash

linked_folder=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
windows_script=${linked_folder%/hosts/native/linked}/dev/targets/windows.sh
MINGW=x86_64-w64-mingw32

# Prints the name of this machine's platform, such as linux-x64, macos-arm64 or linux-x64-musl.
host_platform() {
  local system processor libc=
  system=$(uname -s | tr '[:upper:]' '[:lower:]') processor=$(uname -m)
  case $processor in x86_64 | amd64) processor=x64 ;; aarch64) processor=arm64 ;; esac
  case $system in
    darwin) system=macos ;;
    linux) getconf GNU_LIBC_VERSION >/dev/null 2>&1 || libc=-musl ;;
  esac
  echo "$system-$processor$libc"
}

# Prints one line for each thing that this machine lacks to build for the platform $1, which is its own or windows-x64.
missing_for_linked() {
  case $1 in
    windows-x64)
      command -v $MINGW-gcc-posix >/dev/null ||
        echo "$MINGW-gcc-posix, which is not on the PATH. On Debian: sudo apt-get install gcc-mingw-w64-x86-64-posix"
      "$windows_script" check || echo "Wine and a JDK for Windows. Run as root: $windows_script install"
      ;;
    linux-* | macos-*)
      command -v cc >/dev/null || echo "a C compiler, and cc is not on the PATH. Install gcc with the C library's headers, or Xcode's command line tools"
      [ -f "${JAVA_HOME:-}/include/jni.h" ] && [ -x "$JAVA_HOME/bin/jlink" ] ||
        echo "a JDK with bin/jlink and include/jni.h, which ${JAVA_HOME:-JAVA_HOME} lacks"
      [ -d "${JAVA_HOME:-}/jmods" ] || [[ $("${JAVA_HOME:-}/bin/jlink" -J-Duser.language=en --help 2>&1) == *"run-time image enabled"* ]] ||
        echo "the folder jmods in ${JAVA_HOME:-JAVA_HOME}. Install the JDK's package of that name, such as openjdk25-jmods"
      ;;
    *) echo "Linux or macOS, and this is $1. Build for Windows on Linux, with --target windows-x64" ;;
  esac
}

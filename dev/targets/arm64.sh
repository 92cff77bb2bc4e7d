#!/usr/bin/env bash
# Programs for Linux on arm64, from Debian's cross compiler, under qemu.
#   arm64.sh install          sets up the compiler, qemu and the JDK. It needs apt, and root unless the first two are there
#   arm64.sh check            succeeds if all three are there
#   arm64.sh jdk              downloads Debian 13's JDK for arm64, unless it is there, and prints its folder. It needs no root
#   arm64.sh run PROGRAM...   runs a program under qemu. The program keeps the id of this process
# The program runs on the compiler's C library, and on the processor of a Raspberry Pi 3 unless QEMU_CPU names another one.
set -euo pipefail

cache=${XDG_CACHE_HOME:-$HOME/.cache}/ibid/arm64
jdk=$cache/jdk-25
keyring=/usr/share/keyrings/debian-archive-keyring.gpg

has_tools() { command -v aarch64-linux-gnu-gcc > /dev/null && command -v qemu-aarch64 > /dev/null && [ -e $keyring ]; }

# Unpacks packages of Debian 13 into the folder `files`. apt keeps its state in the working folder, so the system's stays as it is.
unpack() {
  local package mirror apt=(apt-get -qq -o "Dir::State=$PWD" -o "Dir::Cache=$PWD" -o Dir::State::status=/dev/null -o "Dir::Etc::SourceList=$PWD/sources.list"
    -o Dir::Etc::SourceParts=/dev/null -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -u -n)")
  mkdir -p lists/partial
  # shellcheck disable=SC2016 # a field of apt
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  [ -n "$mirror" ] || { echo "error: apt knows no mirror of Debian; run apt-get update, or set IBID_ARM64_JDK to a JDK 25 for arm64" >&2 && exit 2; }
  echo "deb [signed-by=$keyring target=Packages] $mirror trixie main" > sources.list
  "${apt[@]}" update --error-on=any
  "${apt[@]}" download "$@"
  for package in *.deb; do dpkg-deb --extract "$package" files; done
}

fetch_jdk() {
  local home=files/usr/lib/jvm/java-25-openjdk-arm64
  echo "fetching Debian's JDK 25 for arm64" >&2
  rm -rf "$cache/download" && mkdir "$cache/download" && cd "$cache/download"
  unpack openjdk-25-jre-headless zlib1g >&2
  # Other JDKs contain zlib. Debian's expects the system's, which a board or a container may lack.
  cp -L files/usr/lib/aarch64-linux-gnu/libz.so.1 $home/lib/libz.so
  cp files/usr/share/doc/zlib1g/copyright $home/legal/java.base/zlib.txt
  cp files/usr/share/doc/openjdk-25-jre-headless/copyright $home/legal/java.base/debian.txt
  mv -T $home "$jdk"
  rm -rf "$cache/download"
}

print_jdk() {
  mkdir -p "$cache"
  exec 8< "$cache" && flock 8
  [ -d "$jdk" ] || fetch_jdk
  echo "$jdk"
}

install() {
  if ! has_tools; then
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user debian-archive-keyring
  fi
  print_jdk > /dev/null
}

case ${1:-} in
  install) install ;;
  check) has_tools && [ -d "$jdk" ] ;;
  jdk) print_jdk ;;
  run) QEMU_CPU=${QEMU_CPU:-cortex-a53} exec qemu-aarch64 -L /usr/aarch64-linux-gnu "${@:2}" ;;
  *) echo "usage: $0 install | check | jdk | run PROGRAM..." >&2 && exit 2 ;;
esac

#!/usr/bin/env bash
# Swift for the tests: the one on the PATH, or else Debian 13's in a chroot.
#   toolchain.sh install          sets up the chroot, unless Swift is there. It needs root, debootstrap and 3 GB
#   toolchain.sh run COMMAND...   runs a command where it finds Swift
#   toolchain.sh check            succeeds if `run` finds Swift
set -euo pipefail

case ${1:-} in install | check | run) ;; *) echo "usage: $0 install | check | run COMMAND..." >&2 && exit 2 ;; esac
# OpenStack's client is also called swift.
compiler=$(command -v swiftc) || exec "$(dirname "${BASH_SOURCE[0]}")/../../dev/targets/chroot.sh" "$1" swift "${@:2}"
# Debian links only some of the toolchain's programs into /usr/bin.
[ "$1" != run ] || PATH=$PATH:$(dirname "$(readlink -f "$compiler")") exec "${@:2}"

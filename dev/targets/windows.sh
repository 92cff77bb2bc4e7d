#!/usr/bin/env bash
# Programs for Windows on x64, from conda-forge, under Debian 13's Wine.
#   windows.sh install          sets up Wine and the JDK. It needs root, debootstrap, micromamba and 3 GB
#   windows.sh check            succeeds if both are there
#   windows.sh fetch PACKAGE    downloads a package such as dotnet-runtime=10, unless it is there, and prints its folder
#   windows.sh jdk              prints the folder of the JDK
#   windows.sh drive            prints the folder that is the drive C:. All of this machine is the drive Z:
#   windows.sh run PROGRAM...   runs a program under Wine. The program keeps the id of this process
set -euo pipefail

chroot=$(dirname "${BASH_SOURCE[0]}")/chroot.sh
cache=${XDG_CACHE_HOME:-$HOME/.cache}/ibid/windows
jdk=$cache/openjdk-21/Library/lib/jvm

# RocksDB hangs on Wine's own C++ runtime, so a program gets Microsoft's if that lies beside it.
export WINEDLLOVERRIDES='msvcp140,vcruntime140,vcruntime140_1=n,b;mshtml,winemenubuilder.exe='
export WINEPREFIX=$cache/wine WINEDEBUG=${WINEDEBUG:--all} LC_ALL=C.UTF-8 XDG_RUNTIME_DIR=${XDG_RUNTIME_DIR:-$cache}

fetch() {
  local folder=$cache/${1/=/-}
  if [ ! -e "$folder/.complete" ]; then
    rm -rf "$folder"
    micromamba create --yes --quiet --no-deps --platform win-64 --channel conda-forge --prefix "$folder" "$1" >&2
    touch "$folder/.complete"
  fi
  echo "$folder"
}

is_installed() { "$chroot" check wine && [ -e "$WINEPREFIX/.complete" ]; }

install() {
  "$chroot" install wine
  fetch openjdk=21 > /dev/null
  fetch vc14_runtime > /dev/null
  cp --remove-destination "$cache"/vc14_runtime/{msvcp140,vcruntime140,vcruntime140_1}.dll "$jdk/bin"
  # Without mscoree, Wine does not try to download Mono.
  WINEDLLOVERRIDES="$WINEDLLOVERRIDES;mscoree=" "$chroot" run wine sh -c 'wine wineboot --init && wineserver --wait'
  touch "$WINEPREFIX/.complete"
}

case ${1:-} in
  install) is_installed || install ;;
  check) is_installed ;;
  fetch) fetch "$2" ;;
  jdk) echo "$jdk" ;;
  drive) echo "$WINEPREFIX/drive_c" ;;
  run) exec "$chroot" run wine wine "${@:2}" ;;
  *) echo "usage: $0 install | check | fetch PACKAGE | jdk | drive | run PROGRAM..." >&2 && exit 2 ;;
esac

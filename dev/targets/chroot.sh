#!/usr/bin/env bash
# A chroot of Debian 13, for the tools that older systems lack. A TOOL is swift, wine or webkit.
#   chroot.sh install TOOL          adds the tool, and sets up the chroot if it is the first. It needs root, debootstrap and up to 3 GB
#   chroot.sh check TOOL            succeeds if the tool is installed
#   chroot.sh run TOOL COMMAND...   runs a command in the chroot, where it sees this machine's files except for the system's
# The chroot is $IBID_CHROOT, or /opt/debian-13. Its mounts exist only in the private mount namespace of a command, so removing the folder is safe.
set -euo pipefail

usage() { echo "usage: $0 install TOOL | check TOOL | run TOOL COMMAND..." >&2 && exit 2; }

root=${IBID_CHROOT:-${IBID_SWIFT_ROOT:-/opt/debian-13}} tool=${2:-}
complete=$root/.has-$tool
case $tool in
  swift) packages=(swiftlang swiftlang-dev libc6-dev libstdc++-14-dev libsqlite3-dev) ;;
  wine) packages=(wine wine64) ;;
  webkit) packages=(gir1.2-webkit2-4.1 gjs xvfb) ;;
  *) usage ;;
esac

# Runs this script again with the arguments, in a mount namespace of its own.
unshared() {
  local as_root=()
  [ "$(id -u)" = 0 ] || as_root=(--map-root-user)
  exec unshare "${as_root[@]}" --mount --propagation private bash "${BASH_SOURCE[0]}" "$@"
}

bootstrap() {
  export PATH=$PATH:/usr/sbin:/sbin DEBIAN_FRONTEND=noninteractive
  mkdir -p "$root"
  exec 8< "$root" && flock 8
  [ -x "$root/usr/bin/apt-get" ] && [ ! -d "$root/debootstrap" ] || debootstrap --variant=minbase trixie "$root"
  mount -t proc proc "$root/proc"
  chroot "$root" dpkg --configure --pending
  awk '$1 == "deb" { print "deb", $2 "-security", "trixie-security main" }' "$root/etc/apt/sources.list" > "$root/etc/apt/sources.list.d/security.list"
  chroot "$root" apt-get update -qq
  chroot "$root" apt-get install -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "${packages[@]}"
  chroot "$root" apt-get clean
  # These are the mount points of `enter`, which may lack the right to create them.
  mkdir -p "$root/usr/lib/jvm" "$root/etc/ssl"
  shared_folders | while read -r folder; do mkdir -p "$root$folder"; done
  # A minimal Debian lacks this file, over which the tests of WebKit mount their own.
  [ -e "$root/etc/hosts" ] || echo '127.0.0.1 localhost' > "$root/etc/hosts"
  touch "$complete"
}

# The folders of this machine that a command sees at their usual paths: all but the system's, and the JDKs, on which the tests run the library.
shared_folders() {
  local folder
  for folder in /* /usr/lib/jvm /etc/java* /etc/ssl; do
    case $folder in /bin | /boot | /etc | /lib* | /lost+found | /sbin | /usr | /var) continue ;; esac
    if [ -d "$folder" ] && [ ! -L "$folder" ]; then echo "$folder"; fi
  done
}

enter() {
  local folder
  for folder in $(shared_folders); do
    mkdir -p "$root$folder"
    mount --rbind "$folder" "$root$folder"
  done
  exec "$(PATH=$PATH:/usr/sbin:/sbin command -v chroot)" "$root" /usr/bin/env --chdir="$PWD" PATH=/usr/bin:/usr/libexec/swift/bin:/usr/lib/wine "$@"
}

case $1 in
  check) [ -e "$complete" ] ;;
  install) [ -e "$complete" ] || unshared bootstrap "$tool" ;;
  run)
    [ -e "$complete" ] || { echo "error: $tool is not installed; run as root: $0 install $tool" >&2 && exit 127; }
    unshared enter "${@:2}"
    ;;
  bootstrap) bootstrap ;;
  enter) enter "${@:3}" ;;
  *) usage ;;
esac

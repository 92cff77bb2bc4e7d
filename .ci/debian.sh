#!/usr/bin/env bash
# debian.sh COMMAND... runs a command such as .ci/run as root in a container of Debian 12, on this checkout and this user's Maven repository.
# Ubuntu cannot stand in for Debian: its browsers are snaps, and it restricts user namespaces.
# The container is privileged, because the tests create network namespaces, mounts and a chroot.
set -euo pipefail

[ $# -gt 0 ] || { echo "usage: $0 COMMAND..." >&2 && exit 2; }
cd "$(dirname "${BASH_SOURCE[0]}")/.."
mkdir -p "$HOME/.m2/repository"
docker build --tag ibid-ci .ci

container=(docker run --rm --init --volume "$PWD:/checkout" --volume "$HOME/.m2/repository:/root/.m2/repository" --workdir /checkout)
trap '"${container[@]}" ibid-ci chown -R --reference=. . /root/.m2/repository' EXIT
"${container[@]}" --privileged --shm-size 2g ibid-ci "$@"

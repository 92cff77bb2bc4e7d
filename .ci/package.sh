#!/usr/bin/env bash
# Installs the tools for all SDKs and targets, and runs ./ibid package with the arguments. It needs what .ci/run needs, and JDK 25.
set -eu

root=$(dirname "${BASH_SOURCE[0]}")/..
# That part of the tests builds a release for all targets, so it needs the same programs.
# shellcheck source=/dev/null
. "$root/.ci/run" --long targets
"$root/dev/targets/windows.sh" install
"$root/dev/targets/arm64.sh" install
exec "$root/ibid" package "$@"

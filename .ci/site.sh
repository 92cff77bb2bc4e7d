#!/usr/bin/env bash
# Installs the tools of all SDKs, and builds the site with their API references. The arguments are for ./ibid docs. It needs what .ci/run needs.
set -eu

root=$(dirname "${BASH_SOURCE[0]}")/..
# shellcheck source=/dev/null
. "$root/.ci/run" --long site
exec "$root/ibid" docs --strict --api "$@"

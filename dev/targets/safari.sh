#!/usr/bin/env bash
# Tests the npm package in Safari, through WebDriver. It needs Node 26, Maven, a JDK 25 or newer in JAVA_HOME, and once: sudo safaridriver --enable
# `safari.sh chromedriver` runs the same tests in Chromium, on a machine without Safari.
set -euo pipefail

export IBID_RUNTIMES=${1:-safaridriver} IBID_JAVA=${JAVA_HOME:?must name a JDK 25 or newer}/bin/java
[[ $IBID_RUNTIMES =~ ^(safari|chrome)driver$ ]] || { echo "usage: $0 [chromedriver]" >&2 && exit 2; }
command -v "$IBID_RUNTIMES" > /dev/null || { echo "error: $IBID_RUNTIMES is not on the PATH; use a Mac, or install and name chromedriver" >&2 && exit 2; }

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
work=$PWD/.ibid/safari
rm -rf "$work"
./ibid package --out "$work"
./ibid package --npm --out "$work"
tar -x -z -f "$work"/ibid-*.tar.gz --strip-components=1 -C "$work"

# Safari allows one session at a time.
cd sdks/js
IBID_CLASSPATH="$work/lib/*" node --test --test-concurrency=1 --test-reporter=spec test/long/webdriver.test.mjs test/parity.test.mjs

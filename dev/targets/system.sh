#!/usr/bin/env bash
# Tests Ibid natively on this system: macOS, Windows in Git Bash, or any Linux. It needs Maven, and a JDK 25 or newer in JAVA_HOME.
#   system.sh java     runs the tests of hosts/jvm and sdks/java, and the archive's `demo --once` and `doctor --self-test`
#   system.sh c FILE   runs the C scenarios on a file of `./ibid package --native`. It needs cc, or on Windows MinGW's gcc
# The script keeps to bash 3.2 and BSD's tools, and does without ./ibid, which does not run on Windows.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
work=$root/.ibid/system
failures=

is_windows() { [[ $OSTYPE = msys* || $OSTYPE = cygwin* ]]; }

path_for_java() { if is_windows; then cygpath --mixed "$1"; else echo "$1"; fi; }

maven() { (cd "$root" && mvn --batch-mode --no-transfer-progress -Dfast -Parchive,native "$@"); }

# Unpacks the tar.gz $1 into $work/archive. GNU tar would take the drive letter in a file's name for a host, so it reads stdin.
unpack() {
  rm -rf "$work"
  mkdir -p "$work/archive"
  tar -x -z -f - --strip-components=1 -C "$work/archive" < "$1"
}

# Runs a command. Its failure is reported at the end, so that it hides no other one.
check() { "$@" || failures="${failures}error: this step has failed: $*"$'\n'; }

# Runs the test classes of the module $1 that match the glob $2. Further arguments are for Maven.
# jar:jar only tells Maven where the jars of the other modules are.
run_tests() {
  local reports=$root/$1/target/fast/surefire-reports
  rm -rf "$reports"
  (cd "$root/$1/src/test/java" && find io -name "$2.java") > "$work/classes" || return
  maven -pl "$1" -am "-Dsurefire.includesFile=$(path_for_java "$work/classes")" "${@:3}" jar:jar surefire:test@default-test || return
  grep -q -E 'Tests run: [1-9].*Skipped: 0' "$reports"/*.txt || { echo "error: no test class of $1 ran completely; see $reports" >&2 && return 1; }
}

ibid() (
  cd "$work" || exit
  export IBID_LAN_INTERFACES=none IBID_BLUETOOTH_ADAPTER=none
  if is_windows; then archive/bin/ibid.bat "$@"; else archive/bin/ibid "$@"; fi
)

case "${1:-} $#" in
  'java 1')
    maven -pl dev/distribution -am -DskipTests package
    unpack "$root/dev/distribution/target/fast/ibid-$(sed -n 's|^  <version>\(.*\)</version>.*|\1|p' "$root/pom.xml").tar.gz"
    check ibid demo --once
    check ibid doctor --self-test --data .
    check run_tests hosts/jvm '*Test'
    check run_tests sdks/java '*Test'
    ;;
  'c 2')
    unpack "$2"
    maven -pl hosts/native -am -DskipTests package
    check run_tests hosts/native PackagedLibraryTest -Dibid.tags.excluded=never "-Dibid.native.packaged=$(path_for_java "$work/archive")"
    ;;
  *) echo "usage: $0 java | c FILE" >&2 && exit 2 ;;
esac
printf %s "$failures" >&2
[ -z "$failures" ]

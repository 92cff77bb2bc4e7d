# ./ibid test: one Maven checks and compiles everything, then several Mavens run lists of test classes side by side.
# The launcher reads this file, and provides root, home, maven and the functions for locks, progress and errors.

# --- Which tests run, and beside which ------------------------------------------------------------------------------

# The parts of --long: a name, a pattern for the path of a test's source, and a description. A test belongs to the first part that
# matches, and the last part matches all.
long_parts='
windows     /windows/                         the commands, the Java SDK and the native SDKs for Windows, under Wine
arm         /arm/                             the native image for Linux on arm64, under qemu
linked      /linked/                          the native library on a linked Java runtime, as a Mac or Alpine gets it
targets     /MixedTargetsTest                 apps for Windows, Arm and the JVM from the files of a release, with kills
web         ^hosts/wasm/|/scenarios/js/       the npm package in Chromium, Firefox, WebKitGTK and Node, and the Wasm against the JVM
storms      /FreshStormsTest                  5,000 simulated storms from a random seed, which is printed
seeds       /SimulationRunTest                10,000 simulation runs with fixed seeds
fuzz        JazzerTest                        Jazzer on the parsers that face the network, 30 s each
simulation  ^dev/simulation/                  meshes of 1,000 peers, failovers and scenarios in the simulator
oracles     /(Mutation)?OracleTest            generated SELECTs and mutations against their oracles
queries     ^engine/.*/(query|live)/          generated joins, observers and hostile statements
core        ^engine/                          damaged stored formats, and models of the store
stack       /RealStackTest                    two real peers against plain maps
sweep       /FileSweepTest                    each file of a device damaged in turn, on both stores and with a key
disk        ^sdks/java-rocksdb/|/journal/     both stores under kills, power cuts and conversions
peer        /jvm/|^sdks/java/                 the SDK with small heaps, on JDK 17 and in meshes of 50
swift       /scenarios/swift/                 the Swift SDK on the native image, in a chroot of Debian 13 if swift is missing
languages   /scenarios/languages/             apps in all languages on one list, and their memory, on the native image
native      ^hosts/native/|^sdks/scenarios/   all tests of the native library and its SDKs on the native image
rocksdb     ^$                                all tests of the JVM host and the Java SDK again, on RocksDB
postgres    [Pp]ostgres                       all tests of the PostgreSQL connector, with kills, failovers and restores
bench       ^dev/bench/|BenchmarksTest        the benchmarks at small sizes
cluster     /cluster/|/failover/|ObjectStore  Kafka, S3 and failovers of real servers
links       Links?Test|Trickling|/LanTest     slow and breaking links, and meshes in network namespaces
shop        /ShopDayTest                      a day of two shops on real processes
kills       KillTest|FaultsTest               kills and other faults of real processes
processes   /acceptance/processes/            large changes, full disks and damaged folders
console     /acceptance/console/              the console in a browser, also with a million documents
android     android                           the Android example under Robolectric, and built by Gradle and R8
radio       ^hosts/bluez/                     Bluetooth LE on real BlueZ, in a virtual machine
archives    ^dev/distribution/                the archives and the libraries of a fresh clone
rest        .                                 the server, Keycloak, commands and examples'

# What the parts of --long cover besides their own tests: a pattern for the path of a changed file, and the parts.
long_coverage='
^engine/core/.*/(query|live|index|search)/          oracles queries rest
^engine/core/.*/(sync|crdt|relay|mesh|route)/       storms seeds simulation stack links fuzz
^engine/core/.*/(store|storage|salvage)/            disk sweep kills processes
^engine/core/                                       core
^engine/runtime/                                    web native peer
^engine/calls/                                      web native
^hosts/jvm/.*/(transport|discovery)/                links fuzz
^hosts/jvm/.*/(disk|folder|encryption|engine)/      disk sweep kills processes windows
^hosts/jvm/|^sdks/java/                             peer rocksdb
^hosts/wasm/|^sdks/js/                              web
^hosts/native/                                      native languages swift windows arm linked
^hosts/bluez/|^hosts/jvm/.*/radio/                  radio
^sdks/(cpp|csharp|dart|go|rust)/                    native languages windows
^sdks/node/|^sdks/js/src/|^hosts/wasm/.*/disk/      native
^sdks/swift/                                        swift languages
^sdks/(android|kotlin)                              android
^sdks/java-rocksdb/                                 disk rocksdb
^server/http/.*/console/                            console
^server/(http|transfer)/|^cli/|^examples/           rest shop
^server/cluster/                                    cluster
^server/postgres/                                   postgres
^dev/bench/                                         bench
^dev/targets/                                       windows arm targets swift web
^dev/distribution/|(^|/)pom[.]xml$                  archives'

# Reads the paths of changed files, and prints the parts of --long that cover them, in the order of the parts.
covering_parts() {
  PARTS=$long_parts COVERAGE=$long_coverage awk '
    BEGIN { count = split(ENVIRON["PARTS"], parts, "\n"); rules = split(ENVIRON["COVERAGE"], coverage, "\n") }
    /\/src\/test\/.*Test[.](java|kt)$/ {
      for (i = 2; i <= count; i++) { split(parts[i], part, " "); if ($0 ~ part[2]) break }
      covers[part[1]] = 1
      next
    }
    { for (i = 2; i <= rules; i++) { words = split(coverage[i], rule, " "); if ($0 ~ rule[1]) for (j = 2; j <= words; j++) covers[rule[j]] = 1 } }
    END { for (i = 2; i <= count; i++) { split(parts[i], part, " "); if (part[1] in covers) print part[1] } }'
}

# Reads paths, and prints those of the part $1.
in_part() {
  PARTS=$long_parts awk -v wanted="$1" '
    BEGIN { count = split(ENVIRON["PARTS"], parts, "\n") }
    { for (i = 2; i <= count; i++) { split(parts[i], part, " "); if ($0 ~ part[2]) break } }
    part[1] == wanted'
}

# Prints the sources of all tests, or of those in the folders or files that the arguments name.
test_sources() {
  local source within
  (cd "$root" && find ./*/src/test ./*/*/src/test \( -name '*.java' -o -name '*.kt' \) 2>/dev/null) | sed 's|^\./||' | sort | while read -r source; do
    for within in "${@:-$source}"; do
      case $source/ in "$within"/*) echo "$source" && break ;; esac
    done
  done
}

# Reads paths, and prints those of the files that contain the pattern $1.
containing() { (cd "$root" && xargs grep -l -E "$1" /dev/null); }

# The sources whose counts grow with --long: they read the property, or use a class that does.
scaled_sources() {
  local readers
  readers=$(test_sources | containing '"ibid\.long"' | sed -e 's|.*/||' -e 's|\..*||' | paste -s -d '|' -)
  test_sources | containing "\"ibid\\.long\"${readers:+|[^A-Za-z]($readers)[.(]}"
}

# Most modules compile one after the other, so the core's tests run beside them. The core is complete when Maven turns to the runtime.
start_core_tests() {
  local build=$1
  while kill -0 "$build" 2>/dev/null && ! grep -q -s '@ ibid-runtime ' "$work/build.log"; do
    show_progress
    sleep 0.5
  done
  kill -0 "$build" 2>/dev/null || await_mavens
  [ -n "$broken" ] || start_tests core default-test 10 -pl engine/core -am < <(test_sources engine/core)
}

# The modules are divided so that the steps "devices" and "servers" take about the same time.
start_devices_and_servers() {
  start_tests devices default-test 0 < <(test_sources engine/runtime engine/calls hosts sdks cli server/transfer server/postgres | grep -v '^hosts/wasm/')
  start_tests servers default-test 0 < <(test_sources server dev examples hosts/wasm | grep -v -E '^(dev/simulation|server/transfer|server/postgres)/')
}

# Starts the simulator's tests with the niceness $1.
start_simulation() { start_tests simulation default-test "$1" < <(test_sources dev/simulation); }

# The core and the simulator only compute, so they run at a low priority. They fill the time in which the others wait, and delay no timer.
# The simulator follows the core, so that some of its work is left for the processor that the step "alone" does not use.
run_suite() {
  start_devices_and_servers
  await_mavens devices servers
  start_simulation 10
  await_mavens simulation
  start_tests alone alone 0 < <(test_sources dev/acceptance)
  await_mavens
}

# Runs the tests in the folder or file $1, of the modules $2.
run_path() {
  start_tests tests default-test 0 -pl "$2" -am < <(test_sources "$1")
  await_mavens
  start_tests alone alone 0 -pl "$2" -am < <(test_sources "$1" | grep '^dev/acceptance/')
  await_mavens
}

# With ibid-peer on the class path, a new folder gets RocksDB as its store.
run_on_rocksdb() {
  local module=$root/sdks/java-rocksdb/target jars
  jars=$(ls "$module"/ibid-peer-*.jar; tr ':' '\n' <"$module/classpath" | grep /rocksdbjni-)
  start_tests rocksdb default-test 0 -Dmaven.test.additionalClasspath="${jars//$'\n'/,}" < <(test_sources hosts/jvm sdks/java)
  await_mavens
}

# Builds the variant $1 of the native library, image or linked, from the jars of this build into the folder $2. $3 may name a platform.
build_library() {
  local target=$root/hosts/native/target jar
  jar=$(ls "$target"/ibid-native-*.jar)
  jar=${jar##*/ibid-native-}
  MAVEN=$maven "$root/hosts/native/$1/archive.sh" "${jar%.jar}" "$target/ibid-native-$jar:$(cat "$target/classpath")" "${@:2}" 9>&- && return
  broken=1
  return 1
}

# Runs all tests of the named parts on the native image.
run_on_image() {
  local native=$work/native part
  [ -n "$(for part; do test_sources | in_part "$part"; done)" ] && build_library image "$native" || return 0
  for part; do
    MAVEN=$maven start_tests "$part" default-test 0 -Dibid.native="$native" -Dsurefire.reportNameSuffix=image < <(test_sources | in_part "$part")
    await_mavens
  done
}

# Runs the part $1, which is windows, arm or linked, on its own build of the native library.
run_on_target() {
  local native=$work/native-$1
  [ -n "$(test_sources | in_part "$1")" ] || return 0
  case $1 in
    windows) build_library linked "$native" windows-x64 ;;
    arm) build_library image "$native" linux-arm64 ;;
    linked) build_library linked "$native" linux-x64 ;;
  esac || return 0
  start_tests "$1" default-test 0 "-Dibid.native.$1=$native" < <(test_sources | in_part "$1")
  await_mavens
}

# Sets up the tool $1 with its script $2, if this run has one of the parts $3. Without the tool their tests are skipped, or fail.
prepare_tool() {
  local script=$root/$2 tool_log=$home/install-$1.log
  [[ -z $part || " $3 " = *" $part "* ]] || return 0
  [ -n "$(test_sources ${path:+"$path"} | in_part "${3%% *}")" ] && ! "$script" check || return 0
  echo "Installing the tools for $1, which takes some minutes and up to 3 GB." >&2
  "$script" install >"$tool_log" 2>&1 9>&- || echo "warning: installing the tools for $1 has failed; see $tool_log" >&2
}

prepare_tools() {
  prepare_tool Swift sdks/swift/toolchain.sh 'swift languages native archives'
  prepare_tool Windows dev/targets/windows.sh 'windows targets'
  prepare_tool Arm dev/targets/arm64.sh 'arm targets'
}

# Runs the scaled classes of the part $1 whole, and of its other classes only the tests that are tagged `long`.
run_part() {
  local scaled tagged only_long='-Dibid.tags.excluded=!long'
  scaled=$(scaled_sources | in_part "$1")
  tagged=$(test_sources | in_part "$1" | grep -v -x -F "${scaled:-none}")
  start_tests scaled default-test 0 <<<"$scaled"
  start_tests tagged default-test 0 "$only_long" <<<"$tagged"
  await_mavens
  start_tests scaled-alone alone 0 < <(grep '^dev/acceptance/' <<<"$scaled")
  await_mavens
  start_tests tagged-alone alone 0 "$only_long" < <(grep '^dev/acceptance/' <<<"$tagged")
  await_mavens
}

# --- Which sources are checked --------------------------------------------------------------------------------------

# All sources of this commit have passed the formatter and Error Prone. Any later commit that has passed the suite may replace it.
checked_commit=d35f43354c9756a88296ac37ba2e4abd5bf4c7b6

# Prints the files that differ from the checked commit. Fails if the clone lacks that commit.
changed_files() {
  (cd "$root" && git diff --name-only --no-renames "$checked_commit" -- && git ls-files --others --exclude-standard) 2>/dev/null
}

# Succeeds if the version or an option of a formatter or of Error Prone differs from that of the checked commit.
checks_have_changed() {
  (cd "$root" && git diff --unified=0 "$checked_commit" -- pom.xml '*/pom.xml' .editorconfig) | awk '
    /^[+][+][+] / { is_of_formatter = /[.]editorconfig|[.]mvn\/format\// }
    /^[-+]/ && !/^([-][-][-]|[+][+][+]) / && (is_of_formatter && !/<version>[0-9]/ || tolower($0) ~ /error_?prone|-xep|palantir|ktlint|spotless/) { found = 1 }
    END { exit !found }'
}

# Limits the formatter and Error Prone, but not NullAway, to the sources with the name of one that differs from the checked commit.
# All sources are checked if the clone lacks that commit, if the checks have changed, or if the names would not fit into an argument.
check_only_changed_sources() {
  local changed names patterns
  changed=$(changed_files) && ! checks_have_changed || return 0
  names=$(grep -E '\.(java|kts?)$' <<<"$changed" | sed -e 's|.*/||' -e 's/[^A-Za-z0-9]/./g' | sort -u | paste -s -d '|' -)
  [ ${#names} -lt 30000 ] || return 0
  patterns=$(grep '\.java$' <<<"$changed" | sed 's|.*/|**/|' | sort -u | paste -s -d , -)
  checks=("-DspotlessFiles=.*/($names)" "-Dibid.tests.unchecked=.*/target/.*|(?!.*/($names)\$).*" "-Dibid.changed=${patterns:-none}")
}

# --- Running Maven --------------------------------------------------------------------------------------------------

# Starts the step $1 in the background: Maven with the niceness $2 and the further arguments.
start_maven() {
  local step=$1 niceness=$2
  shift 2
  (cd "$root" && exec nice -n "$niceness" "$maven" -B -Dstyle.color=never ${options[@]+"${options[@]}"} "$@") \
    >"$work/$step.log" 2>&1 9>&- </dev/null &
  running="$running $!:$step:$SECONDS"
}

# Starts the step $1: Surefire's execution $2 with the niceness $3, for the test classes among the paths that it reads.
# Maven would test a module only after those that it depends on, so each step has a Maven of its own. There jar:jar writes nothing,
# and only tells Maven where the jars of the other modules are.
start_tests() {
  local step=$1 execution=$2 niceness=$3 classes=$work/$1.classes
  shift 3
  sed -n -E 's,.*/src/test/(java|kotlin)/(.*Test)\.(java|kt)$,\2.java,p' >"$classes"
  [ -s "$classes" ] || return 0
  start_maven "$step" "$niceness" -Dmaven.test.failure.ignore=true -Dsurefire.includesFile="$classes" "$@" jar:jar "surefire:test@$execution"
}

# Waits for all started steps but the named ones, and notes their times. Sets broken if a Maven failed.
await_mavens() {
  local job pid step since left awaited=$running
  while [ -n "$awaited" ]; do
    left= awaited=
    for job in $running; do
      IFS=: read -r pid step since <<<"$job"
      if kill -0 "$pid" 2>/dev/null; then
        left="$left $job"
        [[ " ${*:-} " = *" $step "* ]] || awaited=1
        continue
      fi
      wait "$pid" || broken=1
      cat "$work/$step.log" >>"$log"
      printf '%7d s  %s\n' $((SECONDS - since)) "$step" >>"$work/steps"
      [ -t 2 ] || echo "step $step ended at $((SECONDS - started)) s, $(tests_so_far) tests so far" >&2
    done
    running=$left
    show_progress
    [ -z "$awaited" ] || sleep 0.5
  done
  clear_line
}

# Rewrites the line of progress on a terminal, and otherwise prints it every 30 seconds.
show_progress() {
  [ -t 2 ] || [ $((SECONDS - reported)) -ge "${IBID_TEST_PROGRESS_SECONDS:-30}" ] || return 0
  local doing=testing line
  case $running in *:build:*) doing="building $(sed -n 's/^\[INFO\] --- .* @ \(.*\) ---$/\1/p' "$work/build.log" | tail -n 1)" ;; esac
  line="$doing … $(tests_so_far) tests so far, $((SECONDS - started)) s"
  if [ -t 2 ]; then show "$line"; else echo "$line" >&2; fi
  reported=$SECONDS
}

stop_mavens() {
  local job
  for job in $running; do kill "${job%%:*}" 2>/dev/null; done
  wait
}

tests_so_far() {
  awk '/^\[(INFO|ERROR|WARNING)\] Tests run: .* -- in / { sub(/.*Tests run: /, ""); total += $0 + 0 } END { print total + 0 }' "$work"/*.log
}

# --- Reporting ------------------------------------------------------------------------------------------------------

# Turns Surefire's reports into lines with tabs:
#   class SECONDS MODULE NAME TESTS FAILED SKIPPED, method SECONDS MODULE NAME, and failure NAME MESSAGE.
read_reports() {
  (cd "$root" && find ./*/"$reports" ./*/*/"$reports" -name 'TEST-*.xml' -exec awk -v OFS='\t' '
    function attribute(name) { return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : "" }
    function seconds(  time) { time = attribute("time"); gsub(/,/, "", time); return time + 0 }
    FNR == 1 { module = FILENAME; sub(/^\.\//, "", module); sub(/\/target\/.*/, "", module) }
    /<testsuite / {
      print "class", seconds(), module, attribute("name"), attribute("tests"), attribute("failures") + attribute("errors"), attribute("skipped")
    }
    /<testcase / { test = attribute("classname") "." attribute("name"); print "method", seconds(), module, test }
    /<(failure|error)[ >]/ { message = attribute("message"); gsub(/(&#10;|\t| )+/, " ", message); sub(/^ /, "", message); print "failure", test, message }
    ' {} + 2>/dev/null) | sed -e 's/&lt;/</g' -e 's/&gt;/>/g' -e 's/&quot;/"/g' -e "s/&apos;/'/g" -e 's/&amp;/\&/g'
}

# Prints the $2 slowest results of the kind $1.
slowest() {
  awk -F '\t' -v kind="$1" '$1 == kind { printf "%7.1f s  %-22s %s\n", $2, $3, $4 }' "$work/results" | sort -r -n | sed -n "1,$2p"
}

print_module_times() {
  echo "Steps, $((SECONDS - started)) s in all:"
  cat "$work/steps"
  echo "Modules, as the sum of their classes:"
  awk -F '\t' '$1 == "class" { time[$3] += $2; tests[$3] += $5 }
    END { for (module in time) printf "%7.0f s  %-22s %d tests\n", time[module], module, tests[module] }' "$work/results" | sort -r -n
}

print_times() {
  { print_module_times; echo "Classes:"; slowest class '$'; echo "Slowest methods:"; slowest method 300; } >"$home/test-times.txt"
  print_module_times
  echo "Slowest classes (all classes and the slowest methods are in $home/test-times.txt):"
  slowest class 20
}

# A test that is skipped for lack of a program prints "skipped: NAME is not installed".
print_missing_programs() {
  local program package
  for program in $(sed -n 's/.*skipped: \([^ ]*\) is not installed.*/\1/p' "$log" | sort -u); do
    package=$(awk -v program="$program" '$1 == program { print $2 }' "$root/.ci/programs")
    case $program in
      weed) echo "Tests were skipped for lack of weed. Install SeaweedFS: micromamba install --channel conda-forge seaweedfs" ;;
      jdk*) echo "Tests were skipped for lack of JDK ${program#jdk}. Install one, and set JAVA_HOME_${program#jdk} unless it is in a usual folder" ;;
      node22) echo "Tests were skipped for lack of Node 22. Put it on the PATH: micromamba install --channel conda-forge nodejs=22" ;;
      node-22.12) echo "Tests were skipped for lack of Node 22.12.0. Install it, and set IBID_OLDEST_NODE to the program" ;;
      dotnet) echo "Tests were skipped for lack of .NET 10. Install its SDK, and put dotnet on the PATH" ;;
      swift) echo "Tests were skipped for lack of Swift 6. Install it, or debootstrap and then: sudo sdks/swift/toolchain.sh install" ;;
      wine) echo "Tests were skipped for lack of Wine. Install debootstrap and micromamba, and then: sudo dev/targets/chroot.sh install wine" ;;
      webkit) echo "Tests were skipped for lack of WebKitGTK. Install debootstrap, and then: sudo dev/targets/chroot.sh install webkit" ;;
      postgres) echo "Tests were skipped for lack of PostgreSQL. On Debian: sudo apt-get install postgresql. Or set IBID_POSTGRES_BIN" ;;
      dart) echo "Tests were skipped for lack of Dart 3.12. Install its SDK, and put dart on the PATH; .ci/run installs it from conda-forge" ;;
      go) echo "Tests were skipped for lack of Go 1.24 or newer. Put it on the PATH: micromamba install --channel conda-forge go-nocgo" ;;
      cargo | rustfmt) echo "Tests were skipped for lack of $program. Put Rust 1.85 or newer on the PATH: micromamba install --channel conda-forge rust" ;;
      rust-1.85) echo "Tests were skipped for lack of Rust 1.85. Install it, and set IBID_OLDEST_CARGO to its cargo" ;;
      npm) echo "Tests were skipped for lack of npm. Put it on the PATH with Node 22: micromamba install --channel conda-forge nodejs=22" ;;
      mvn) echo "Tests were skipped for lack of mvn. Put Maven on the PATH. On Debian: sudo apt-get install maven" ;;
      apt-get) echo "Tests were skipped for lack of apt-get. They download Debian's packages, so run them on Debian" ;;
      gradle) echo "Tests were skipped for lack of gradle. Install it: micromamba install --channel conda-forge gradle" ;;
      *) echo "Tests were skipped for lack of $program. ${package:+On Debian: sudo apt-get install }${package:-Install it, and put it on the PATH}" ;;
    esac
  done
}

print_covering_parts() {
  local parts
  parts=$(changed_files | covering_parts | paste -s -d ' ' -)
  [ -z "$parts" ] || echo "These parts of --long cover the files that have changed since ${checked_commit:0:9}: $parts"
}

# Prints the times, the failures, the missing programs, the parts of --long that are due, and the count.
# Succeeds if tests ran and all is well.
report() {
  local passed failed skipped
  read_reports >"$work/results"
  read -r passed failed skipped < <(awk -F '\t' '$1 == "class" { tests += $5; failed += $6; skipped += $7 }
    END { print tests - failed - skipped, failed + 0, skipped + 0 }' "$work/results")
  [ -s "$work/results" ] && print_times
  # The message of a failed program is its output, which names the cause at its end.
  awk -F '\t' '$1 == "failure" {
    message = length($3) > 800 ? substr($3, 1, 300) " ... " substr($3, length($3) - 494) : $3
    print "FAILED " $2 (message == "" ? "" : ": " message)
  }' "$work/results" | sort >&2
  if [ -n "$broken" ]; then
    print_errors "$log"
    echo "error: the build broke, so tests may not have run; its full output is in $log" >&2
  elif [ "$failed" -gt 0 ]; then
    echo "error: tests failed; their full output is in $log" >&2
  elif [ "$passed" -eq 0 ]; then
    echo "error: no test ran; the full output is in $log" >&2
  fi
  print_missing_programs
  [ -n "$long" ] || print_covering_parts
  echo "$passed passed, $failed failed, $skipped skipped"
  [ -z "$broken" ] && [ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
}

# --- The command ----------------------------------------------------------------------------------------------------

print_test_help() {
  cat <<END
Usage: ./ibid test [PATH] [--quick] [--long [PART]]

Runs everything that continuous integration runs: the formatter's check, Error Prone, and the tests of all modules.
  PATH         builds and tests only a module, an SDK, a folder of them or one file, such as sdks/js or engine/core. It skips
               the formatter's check
  --quick      runs the fast tests, in about 2 minutes on 2 cores. It skips the formatter's check, Error Prone, the examples,
               the archives, the module acceptance and the tests tagged slow
  --long       adds fuzzing, wide simulations, full counts and the tests tagged long, which takes hours
  --long PART  runs only what --long adds to one of these parts:
$(sed -n -E 's/^([a-z]+ +)[^ ]+ +/                 \1/p' <<<"$long_parts")

Example: ./ibid test --quick

It prints the times of the modules and of the slowest classes, the programs for whose lack it skipped tests, and the parts of
--long that cover your changes.
The last line counts the tests. The exit code is 0 when all passed and 1 otherwise.
END
}

# Sets path to the folder or file $1, relative to the root, and modules to the modules of its tests.
choose_path() {
  local absolute= sdk
  if [ -e "$1" ]; then
    absolute=$(cd -P "$(dirname "$1")" && if [ -d "$(basename "$1")" ]; then cd -P "$(basename "$1")" && pwd; else echo "$PWD/${1##*/}"; fi)
  elif [ -e "$root/$1" ]; then
    absolute=$root/${1%/}
  fi
  path=${absolute#"$root"/}
  # The tests of the npm package need the Wasm and a server, so a test of the Wasm host runs them.
  case $path/ in sdks/js/*) path=hosts/wasm/src/test/java/io/ibid/web/NpmPackageTest.java ;; esac
  # Node on the native library needs the Wasm too.
  case $path/ in sdks/node/*) path=sdks/scenarios/src/test/java/io/ibid/scenarios/node ;; esac
  # An SDK on the native library and its example are tested by its classes in sdks/scenarios, which then need neither Kotlin nor the Wasm.
  case $path in
    sdks/* | examples/*)
      sdk=${path#*/} && sdk=${sdk%%/*}
      if [ -f "$root/sdks/$sdk/package.sh" ]; then path=sdks/scenarios/src/test/java/io/ibid/scenarios/$sdk options+=(-Dibid.nativeOnly); fi
      ;;
  esac
  modules=$(test_sources "${path:-none}" | sed 's|/src/test/.*||' | uniq | paste -s -d , -)
  [ -n "$modules" ] || fail "there are no tests in $1; name a folder such as engine/core or sdks/java" 2
}

run_tests() {
  local log=$home/test.log work=$home/test reports=target/surefire-reports started=$SECONDS reported=$SECONDS
  local options=() checks=() quick= long= part= path= modules= running= broken=
  while [ $# -gt 0 ]; do
    case $1 in
      # Fast tests cost less than warming up their JVM, so each module gets only one.
      --quick) options+=(-Dibid.quick=true -Dibid.test.jvms=1) quick=1 ;;
      --long)
        options+=(-Dibid.long=true) long=1
        case ${2:--} in -* | */*) ;; *) part=$2 && shift ;; esac
        ;;
      -h | --help) print_test_help; return ;;
      -*) fail "unknown option for test: $1; see ./ibid test --help" 2 ;;
      *)
        [ -z "$path" ] || fail "test takes one path, and $1 is the second" 2
        choose_path "$1"
        ;;
    esac
    shift
  done
  [ -z "$part" ] || cut -d ' ' -f 1 <<<"$long_parts" | grep -q -x -F "$part" || fail "--long has no part $part; see ./ibid test --help" 2
  [ -z "$part" ] || [ -z "$path" ] || fail "test takes either a path or a part of --long" 2
  # The fast build leaves out some modules, which a path may name.
  if [ -n "$quick" ] && [ -z "$path" ]; then options+=(-Dfast) reports=target/fast/surefire-reports; fi
  if [ -n "$long" ] && [ "${part:-storms}" = storms ]; then
    local first_storm=$((RANDOM * 32768 + RANDOM))
    options+=(-Dibid.firstStorm=$first_storm)
    echo "The fresh storms start at seed $first_storm."
  fi
  find_maven
  take_lock test
  trap 'stop_mavens; clear_line; drop_lock; exit 130' INT TERM HUP
  rm -rf "$work" "$root"/*/"$reports" "$root"/*/*/"$reports"
  mkdir "$work" && : >"$log" || fail "cannot write to $home"
  [ -z "$long" ] || prepare_tools
  # Of the parts of --long, only the last one checks all sources.
  [[ -n $long && ${part:-rest} = rest ]] || [[ -n $quick && -z $path ]] || check_only_changed_sources
  start_maven build 0 -T2 -DskipTests ${checks[@]+"${checks[@]}"} ${modules:+-pl "$modules" -am} verify
  [ -n "$part$path" ] || start_core_tests $!
  await_mavens core
  if [ -n "$broken" ]; then
    stop_mavens
  elif [ -n "$path" ]; then
    run_path "$path" "$modules"
  elif [ "$part" = rocksdb ]; then
    run_on_rocksdb
  elif [[ $part =~ ^(native|languages|swift)$ ]]; then
    run_on_image "$part"
  elif [[ $part =~ ^(windows|arm|linked)$ ]]; then
    run_on_target "$part"
  elif [ "$part" = postgres ]; then
    # The short tests run too, because this may be another PostgreSQL than that of the default suite.
    start_tests postgres default-test 0 < <(test_sources | in_part postgres)
    await_mavens
  elif [ -n "$part" ]; then
    run_part "$part"
  elif [ -n "$quick" ]; then
    start_simulation 0
    start_devices_and_servers
    await_mavens
  else
    run_suite
    [ -z "$long" ] || { run_on_rocksdb; run_on_image native languages swift; run_on_target linked; run_on_target windows; run_on_target arm; }
  fi
  report
  local code=$?
  drop_lock
  return $code
}

# ./ibid test: compiles dev/suite with javac alone, and hands over to it. A run that has nothing to repeat then builds nothing else.
# The launcher reads this file, and provides root, home, java_home and the functions for Maven, locks and errors.

run_tests() {
  local sources=() source classes terminal=false
  for source in "$root"/dev/suite/src/main/java/io/ibid/suite/*.java; do
    [[ $source = */package-info.java ]] || sources+=("$source")
  done
  classes=$home/suite/$(cat "${sources[@]}" | cksum | tr ' ' -)
  take_lock suite
  if [ ! -d "$classes" ]; then
    rm -rf "$home/suite/next"
    "$java_home/bin/javac" -J-XX:TieredStopAtLevel=1 --release 25 -d "$home/suite/next" "${sources[@]}" && mv "$home/suite/next" "$classes"
    ls -1t "$home/suite" | tail -n +5 | while read -r old; do rm -rf "$home/suite/$old"; done
  fi
  drop_lock
  [ -d "$classes" ] || fail "dev/suite does not compile"
  [[ " $* " =~ " "(-h|--help|--parts)" " ]] || find_maven
  [ ! -t 2 ] || terminal=true
  MAVEN=${maven:-} exec "$java_home/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms64m -Dibid.checkout="$root" -Dibid.terminal=$terminal \
    -cp "$classes" io.ibid.suite.SuiteMain "$@"
}

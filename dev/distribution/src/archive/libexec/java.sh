# Finds Java and chooses its options. POSIX shell, sourced by bin/ibid of the archive and by ./ibid of a checkout.
# shellcheck shell=sh

fail() { printf 'error: %s\n' "$1" >&2; exit "${2:-1}"; }

# Selects the installation $1 if it has the program $java_tool and is newer than the selected one. Starts no process.
select_java() {
  [ -n "$1" ] && [ -x "$1/bin/$java_tool" ] && [ -f "$1/release" ] || return 1
  major=
  while IFS='=' read -r key value; do
    [ "$key" = JAVA_VERSION ] || continue
    major=${value#\"}
    major=${major%%[!0-9]*}
  done <"$1/release"
  [ "${major:-0}" -gt "$java_major" ] || return 1
  java_home=$1 java_major=$major
}

# Sets java_home and java_major to a Java of at least the version $2, by default 21, with the program $1 (java or javac): JAVA_HOME, or
# else the one on the PATH, or else the newest one in the usual places. Returns 1 if there is none.
find_java() {
  java_tool=$1 java_home='' java_major=$((${2:-21} - 1))
  select_java "${JAVA_HOME:-}" && return
  on_path=$(command -v "$java_tool") && on_path=$(readlink -f "$on_path" 2>/dev/null) && select_java "${on_path%/bin/*}" && return
  for candidate in /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* "${HOME:-}"/.sdkman/candidates/java/* "${HOME:-}"/.jdks/* \
    "${HOME:-}"/.asdf/installs/java/* "${HOME:-}"/.local/share/mise/installs/java/* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home "${HOME:-}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home /usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    select_java "$candidate"
  done
  # Version managers put a wrapper script on the PATH. Only the JVM behind it knows where it is installed.
  [ -n "$java_home" ] || select_java "$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p')"
}

# Java decodes arguments and file names by the locale, which cron, containers and services seldom set.
use_utf8_locale() {
  [ "$(locale charmap 2>/dev/null)" = UTF-8 ] || export LC_ALL=C.UTF-8
}

# Sets java_options for a command and its arguments. The options are separated by blanks and contain none.
choose_java_options() {
  # The large stack is for deeply nested statements.
  java_options="-Xss4m -Xlog:disable -Xlog:all=error:stderr -Xlog:cds=off:stderr --enable-native-access=ALL-UNNAMED"
  [ "$java_major" -lt 23 ] || java_options="$java_options --sun-misc-unsafe-memory-access=allow"
  [ "$java_major" -lt 25 ] || java_options="$java_options -XX:+UseCompactObjectHeaders -Xlog:aot=off:stderr"
  case ${1:-} in
    serve | peer | import | export | convert | simulate) ;;
    # Each round of a benchmark starts with a garbage collection. If that shrank the heap, the next round would pay for growing it.
    bench) java_options="$java_options -Xms1g" ;;
    # Short commands end before the C2 compiler pays off, unless they encrypt: only C2 uses the processor's AES instructions.
    *)
      java_options="$java_options -XX:+UseSerialGC"
      case $* in *--encryption-key*) ;; *) java_options="$java_options -XX:TieredStopAtLevel=1" ;; esac
      ;;
  esac
  # A JVM cannot tell cheaply which of its streams are terminals.
  if [ -t 1 ] && size=$(stty size 2>/dev/null </dev/tty) && [ "${size#* }" -gt 0 ]; then
    java_options="$java_options -Dibid.columns=${size#* }"
  fi
  if [ -t 2 ]; then java_options="$java_options -Dibid.progress=true"; fi
  if [ -t 0 ] && [ -t 1 ]; then java_options="$java_options -Dibid.interactive=true"; fi
}

# If the arguments after the folder $1 are `example NAME`, sets example to that program's source in $1/examples. Returns 1 otherwise.
find_example() {
  [ "${2:-}" = example ] || return 1
  case ${3:-} in '' | *[!a-z]*) return 1 ;; esac
  for example in "$1/examples/$3"/*.java; do [ -f "$example" ] && return; done
  return 1
}

# Sets class_cache to the file that this Java starts from: its ahead-of-time cache, or before Java 25 a class data sharing archive.
# Java 25.0.3 and older would run the cached classes of a jar that has changed since (JDK-8377932). So the name has a checksum of the
# names and sizes of the jars in the folder $2, and of Java's release. The file lies in the folder $1, unless that is read-only and lacks it.
name_class_cache() {
  cache_name=$({ cat "$java_home/release" && cd "$2" && wc -c ./*.jar | LC_ALL=C sort; } 2>/dev/null | cksum)
  cache_name=classes-${cache_name%%[!0-9]*}-$java_major
  if [ "$java_major" -ge 25 ]; then cache_name=$cache_name.aot; else cache_name=$cache_name.jsa; fi
  class_cache=$1/$cache_name
  if [ -s "$class_cache" ] || [ -w "$1" ]; then return 0; fi
  # A cache holds code, so it must not come from another user's home.
  # shellcheck disable=SC3067 # dash, BusyBox and the BSD shells have -O
  if [ -O "${XDG_CACHE_HOME:-}" ]; then
    class_cache=$XDG_CACHE_HOME/ibid/$cache_name
  elif [ -O "${HOME:-}/Library/Caches" ]; then
    class_cache=$HOME/Library/Caches/ibid/$cache_name
  elif [ -O "${HOME:-}" ]; then
    class_cache=$HOME/.cache/ibid/$cache_name
  fi
}

# Names the cache in the folder $1 of the jars in $2, and sets class_cache_option to its JVM option, or to nothing if there is no cache to use.
# Pass -XX:+VerifySharedSpaces with it, or a damaged cache crashes the JVM. Pass class_cache as ibid.classCache, for ClassCacheRenewal.
choose_class_cache() {
  class_cache='' class_cache_option=''
  # With these options the JVM would refuse to start, or would drop the JDK's own archive together with the cache.
  case "${IBID_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
    *-Xshare* | *Shared* | *ArchiveClasses* | *AOT* | *agent* | *--* | *ZGC* | *Compressed* | *Compact*) return 0 ;;
  esac
  name_class_cache "$1" "$2"
  [ -s "$class_cache" ] && [ -r "$class_cache" ] || return 0
  for cached_jar in "$2"/*.jar; do
    # shellcheck disable=SC3013 # dash, BusyBox and the BSD shells have -nt
    if [ "$cached_jar" -nt "$class_cache" ]; then return 0; fi
  done
  # shellcheck disable=SC2034 # the launchers read it
  case $class_cache in
    *.aot) class_cache_option=-XX:AOTCache=$class_cache ;;
    *) class_cache_option=-XX:SharedArchiveFile=$class_cache ;;
  esac
}

# Writes the cache in the folder $1 of the jars in $2, for the class path $3. Fails with a warning if Java cannot.
write_class_cache() {
  name_class_cache "$1" "$2"
  choose_java_options shell </dev/null >/dev/null 2>&1
  # shellcheck disable=SC2086 # several words
  "$java_home/bin/java" $java_options -cp "$3" io.ibid.cli.ClassCacheWriter "$class_cache" </dev/null >/dev/null
}

#!/usr/bin/env bash
# archive.sh VERSION CLASS_PATH FOLDER [PLATFORM] builds the library on a linked runtime, and writes the files of its archive into the new folder
# FOLDER. PLATFORM is this machine's, for which the JDK in JAVA_HOME is linked, or windows-x64. The script keeps to bash 3.2 and BSD's tools.
set -euo pipefail
# shellcheck source=requirements.sh
. "$(dirname "${BASH_SOURCE[0]}")/requirements.sh"
unset JAVA_TOOL_OPTIONS _JAVA_OPTIONS JDK_JAVA_OPTIONS CLASSPATH IBID_HEAP_MB

version=$1 class_path=$2 folder=$3 platform=${4:-$(host_platform)}
host=${linked_folder%/*}
root=$host/../..
QUICK_START=(-J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -J-XX:-PrintWarnings)

# The steps run in a temporary folder, and name its files by relative paths, which Wine understands too.
out=archive
runtime=$out/lib/ibid-runtime

fail() { printf 'error: %s\n' "$1" >&2 && exit 2; }

# Shows the output of a command only if it fails.
quietly() { "$@" >log 2>&1 </dev/null || { cat log >&2 && fail "this step has failed: $*"; }; }

# Runs the target's program $1, which is named without .exe.
run() {
  if [ "$platform" = windows-x64 ]; then "$windows_script" run "$1.exe" "${@:2}"; else "$@"; fi
}

choose_tools() {
  jdk=$JAVA_HOME cc=cc
  case $platform in
    windows-x64) library=ibid.dll headers=win32 modules=jdk.crypto.mscapi jdk=$("$windows_script" jdk) cc=$MINGW-gcc-posix ;;
    macos-*) library=libibid.dylib headers=darwin modules= ;;
    *) library=libibid.so headers=linux modules="java.logging jdk.net jdk.security.auth" ;;
  esac
  jdk_version=$(sed -n 's/^JAVA_VERSION="\([^"]*\)".*/\1/p' "$jdk/release")
  # Later JDKs have the elliptic curves in java.base.
  [ "${jdk_version%%[!0-9]*}" != 21 ] || modules="$modules jdk.crypto.ec"
}

# Jackson and JetBrains' annotations serve only Java apps, and BlueZ only Linux.
is_needed() {
  case $1 in
    jackson-* | annotations-*) false ;;
    ibid-bluez-* | ibid-lite-* | dbus-java-* | jna-*) [ $headers = linux ] ;;
  esac
}

unpack_jars() {
  local jar name
  mkdir classes
  while read -r jar; do
    name=${jar##*/}
    is_needed "$name" || continue
    [[ $name == ibid-* ]] || grep -F "| \`${name%%-*}-" "$host/image/archive/licenses/README.md" >>libraries.md ||
      fail "hosts/native/image/archive/licenses/README.md lacks the library $name"
    (cd "$caller" && cat "$jar") | (cd classes && "$JAVA_HOME/bin/jar" "${QUICK_START[@]}" -x && cat >/dev/null)
  done <<<"$(tr : '\n' <<<"$class_path")"
  cp -R classes/META-INF/versions/17/io classes
  mkdir -p classes/META-INF/services
  mv classes/META-INF/services services
  mv classes/META-INF/native-image/io.ibid metadata
  rm -rf classes/META-INF classes/module-info.class
  find classes -name '*jnidispatch*' ! -path '*/linux-*' -exec rm {} +
}

# The jars' metadata for GraalVM lists the services that the code looks for, except those of dbus-java.
describe_module() {
  local name
  echo "open module ibid {"
  for name in $modules; do echo "requires $name;"; done
  [ $headers != linux ] || echo "uses org.freedesktop.dbus.spi.message.ISocketProvider;"
  { ls services && sed -n 's|.*"META-INF/services/\(.*\)".*|\1|p' metadata/*/reachability-metadata.json; } | sort -u |
    while read -r name; do
      [ ! -f "classes/${name//.//}.class" ] || echo "uses $name;"
      [ ! -f "services/$name" ] || echo "provides $name with $(grep '^[a-z]' "services/$name" | paste -s -d , -);"
    done | tr '$' .
  echo "}"
}

# All classes become one module of the runtime. With jars, HotSpot would reject the class archive once their paths or times have changed.
link_runtime() {
  local options
  describe_module >module-info.java
  quietly run "$jdk/bin/javac" "${QUICK_START[@]}" -d classes module-info.java
  options="$(grep '^-' "$linked_folder/options" | paste -s -d ' ' -) -Djdk.module.main=ibid -Djava.class.path="
  [ $headers != linux ] || options="$options --enable-native-access=ibid"
  quietly run "$jdk/bin/jlink" "${QUICK_START[@]}" --module-path classes --add-modules ibid --output $runtime \
    --no-header-files --no-man-pages --compress zip-6 "--add-options=$options"
  chmod -R u+w $runtime
  case $platform in
    windows-x64)
      # Windows 10 has the Universal C Runtime. The one for C++ stays.
      rm -f $runtime/bin/{api-ms-*,ucrtbase.dll}
      ;;
    linux-*) strip --strip-debug $runtime/lib/server/libjvm.so ;;
  esac
  # musl looks for the file of a dependency although it has loaded that library. An empty one satisfies it, and the real one has the symbols.
  [[ $platform != *-musl ]] || cc -shared -x c /dev/null -o $runtime/lib/libjvm.so
}

compile_library() {
  local shared=$host/src/main/c own=$linked_folder/src
  # The bash of macOS would expand the braces of "local name=(…)" over the whole assignment.
  local compile posix
  # MinGW is GCC 12, which knows C23 only as c2x.
  compile=("$cc" -std=c2x -O2 -Wall -Wextra -pthread -I "$host/include" -I "$shared" -isystem "$jdk/include" -isystem "$jdk/include/$headers"
    "-ffile-prefix-map=$host=." -o "$out/lib/$library" "$shared"/{ibid,errors,dart_port}.c "$own/hotspot.c")
  posix=(-fPIC -fstack-protector-strong "$shared"/{guest,stream}.c "$own/hotspot_posix.c")
  grep -o -E '(ibid|JNI)_[A-Za-z_]+' "$shared/exports.map" >exports
  case $platform in
    windows-x64)
      { echo "LIBRARY ibid.dll" && echo EXPORTS && cat exports; } >ibid.def
      "${compile[@]}" -shared -static -s "-DIBID_RUNTIME_ID=\"$version-$(cksum <$runtime/lib/modules | cut -d ' ' -f 1)\"" \
        "$own"/*_windows.c ibid.def -lntdll -Wl,--no-insert-timestamp,--out-implib,$out/lib/libibid.dll.a
      cp $out/lib/libibid.dll.a $out/lib/ibid.lib
      ;;
    macos-*)
      sed 's/^/_/' exports >symbols
      # Without a minimum, the library would be built for this Mac's version.
      "${compile[@]}" "${posix[@]}" -mmacosx-version-min=11.0 -dynamiclib -install_name @rpath/libibid.dylib -Wl,-exported_symbols_list,symbols
      ;;
    *) "${compile[@]}" "${posix[@]}" -shared -lm -ldl -Wl,-soname,libibid.so,-z,nodelete,-z,relro,-z,now -Xlinker "--version-script=$shared/exports.map" ;;
  esac
}

# Runs a usual program, and archives the classes that it has loaded (class data sharing).
archive_classes() {
  "$cc" -std=c2x -I "$host/include" "$linked_folder/src/warm_up.c" "$out/lib/$library" "-Wl,-rpath,$PWD/$out/lib" -o $out/lib/warm-up
  IBID_RUNTIME_OPTIONS="-XX:DumpLoadedClassList=classes.list -XX:TieredStopAtLevel=1 -Duser.home=home" quietly run $out/lib/warm-up
  quietly run $runtime/bin/java -Xshare:dump -Xmx512m -XX:SharedClassListFile=classes.list
  rm $out/lib/warm-up*
}

# Leaves no program, link or read-only file in the runtime, because packages and installers handle those badly.
trim_runtime() {
  mkdir $out/licenses
  cp -R -L $runtime/legal $out/licenses/openjdk
  rm -rf $runtime/{legal,bin/*.exe} $runtime/lib/{classlist,jexec,jrt-fs.jar,jvm.lib}
  [ "$platform" = windows-x64 ] || rm -r "${runtime:?}/bin"
  chmod -R u+w $out
}

# Copies the template $1 to the file $2 of the archive.
fill() {
  mkdir -p "$(dirname "$out/$2")"
  sed -e "s/@VERSION@/$version/g" -e "s/@PLATFORM@/$platform/g" -e "s/@LIBRARY@/$library/g" -e "s/@JDK@/$jdk_version/g" "$1" >"$out/$2"
}

add_texts() {
  local file
  cp -R "$host/include" "$root/LICENSE" $out
  cp "$root"/dev/distribution/src/archive/licenses/{MIT,BSD-3-Clause,Unicode}.txt $out/licenses
  cp "$root/LICENSE" $out/licenses/Apache-2.0.txt
  for file in README.md licenses/README.md lib/cmake/ibid/ibid-config.cmake; do fill "$linked_folder/archive/$file" $file; done
  for file in lib/pkgconfig/ibid.pc lib/cmake/ibid/ibid-config-version.cmake; do fill "$host/image/archive/$file" $file; done
  sort -u libraries.md | sed 's/, of which [^|]*/ /' >>$out/licenses/README.md
  if [ "$platform" = windows-x64 ]; then
    cat "$linked_folder/archive/licenses/windows.md" >>$out/licenses/README.md
    cp /usr/share/doc/mingw-w64-common/copyright $out/licenses/mingw-w64.txt
  fi
}

[ "$platform" = windows-x64 ] || [ "$platform" = "$(host_platform)" ] || fail "a linked runtime for $platform can be built only on $platform"
missing=$(missing_for_linked "$platform")
[ -z "$missing" ] || fail "the library for $platform needs $missing"
caller=$PWD work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p $out/lib

choose_tools
echo "linking a runtime of JDK $jdk_version for $platform" >&2
unpack_jars
link_runtime
compile_library
archive_classes
trim_runtime
add_texts

cd "$caller"
rm -rf "$folder"
mkdir -p "$(dirname "$folder")"
mv "$work/$out" "$folder"

#!/usr/bin/env bash
# compile.sh CLASS_PATH [OPTION...] compiles Java classes into the object file image.o, and prints its folder in the cache.
# The options are for the builder, and follow those of the file `options`. IBID_IMAGE_PLATFORM names another platform than linux-x64.
# IBID_IMAGE_PLAIN=1 leaves out the library's own options, metadata and substitutions, which a Java app lacks too.
set -euo pipefail
# shellcheck source=requirements.sh
. "$(dirname "${BASH_SOURCE[0]}")/requirements.sh"

CACHED_IMAGES=4
MEMORY_MIN_MIB=4096
HEAP_MAX_MIB=7168
PROGRESS_SECONDS=30

# The image keeps the builder's encoding of file names, its locale, and the authorities that it trusts. So it gets UTF-8, English and none.
export LC_ALL=C.UTF-8
properties=(-Duser.language=en -Duser.country=US -Duser.timezone=UTC -Djavax.net.ssl.trustStore=NONE)
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS NATIVE_IMAGE_OPTIONS

graalvm_version=$(sed -n 's|.*<graalvm>\(.*\)</graalvm>.*|\1|p' "$image_folder/pom.xml")
builder_jars=$image_cache/builder-$graalvm_version

# Prints the hashes of the files in a folder with their relative names, or the hash of a file.
hashes_of() {
  if [ -d "$1" ]; then (cd "$1" && find . -type f -exec sha256sum {} + | sort -k 2); else sha256sum <"$1"; fi
}

# Prints the hash of all that decides the object file.
hash_inputs() {
  local input
  {
    for input in "${class_path[@]}" "$image_jdk/release" "$image_folder"/{compile.sh,arm64-cc.sh,pom.xml,metadata,src/java,src/builder}; do
      hashes_of "$input"
    done
    printf '%s\n' "${GRAALVM_HOME:+GraalVM}" "${options[@]}"
  } | sha256sum | cut -c 1-32
}

# Each image runs on the oldest processors that are in use. Kernels for arm64 have pages of 4, 16 or 64 KiB.
add_platform_options() {
  case $image_platform in
    linux-x64) options+=(-H:MicroArchitecture=x86-64-v2) ;;
    linux-arm64)
      options+=(-H:MicroArchitecture=armv8-a -H:TargetPlatform=linux-aarch64 -H:PageSize=65536 -H:-UseCAPCache -H:-CheckToolchain)
      properties+=("-Dsvm.platform=org.graalvm.nativeimage.Platform\$LINUX_AARCH64" -Dsvm.targetArch=aarch64)
      ;;
  esac
}

fetch_builder() {
  [ ! -d "$builder_jars" ] || return 0
  echo "fetching GraalVM's image builder $graalvm_version, 56 MB" >&2
  if ! "${MAVEN:-mvn}" -B -f "$image_folder/pom.xml" dependency:copy-dependencies -DoutputDirectory="$work/fetched" >maven.log 2>&1; then
    grep -m 3 -F '[ERROR]' maven.log >&2 || tail -n 5 maven.log >&2
    lack "Maven could not fetch the image builder org.graalvm.nativeimage:svm:$graalvm_version"
  fi
  rm -rf "$image_cache"/builder-*
  mv fetched "$builder_jars"
}

# The builder gets only relative paths. So no path of this machine enters the image, and none can contain a separator of its options.
# Sets image_class_path.
gather_inputs() {
  local entry number=0
  ln -s "$builder_jars" builder
  cp -r "$image_folder/metadata" .
  mkdir include inputs substitutions
  image_class_path=substitutions
  for entry in "${class_path[@]}"; do
    number=$((number + 1))
    cp -r "$entry" "inputs/$number-${entry##*/}"
    image_class_path+=":inputs/$number-${entry##*/}"
  done
  [ -z "${IBID_IMAGE_PLAIN:-}" ] || return 0
  find "$image_folder/src/java" -name '*.java' -exec "$image_jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -Xlint:all,-path,-classfile -Werror \
    --limit-modules java.base --add-exports java.base/jdk.internal.misc=ALL-UNNAMED -cp "$image_class_path:builder/*" -d substitutions {} + >&2
}

# The builder's jars lack the headers of its C structures, so these are derived from its Java declarations.
write_headers() {
  local processor fields use part
  for processor in amd64.AMD64 aarch64.AArch64 riscv64.RISCV64; do
    fields=$("$image_jdk/bin/javap" -cp 'builder/*' "com.oracle.svm.core.${processor}LibCHelper\$CPUFeatures" |
      sed -n 's/.*boolean \(f[A-Za-z0-9_]*\)().*/char \1;/p')
    echo "typedef struct { $fields } CPUFeatures;" >"include/${processor%.*}cpufeatures.h"
  done
  {
    echo 'enum { SVM_LOCALE_INITIALIZATION_SUCCEEDED, SVM_LOCALE_INITIALIZATION_OUT_OF_MEMORY }; typedef struct {'
    for use in format display; do for part in language script country variant; do echo "char *${use}_$part;"; done; done
    echo '} svm_locale_props_t;'
  } >include/svm_locale.h
}

# Prints the options that open the JDK's internal packages to the builder's modules.
jdk_exports() {
  local module readers
  readers=jdk.graal.compiler$(printf ',org.graalvm.nativeimage.%s' builder base pointsto objectfile configure)
  for module in java.base jdk.internal.vm.ci java.management jdk.management jdk.jfr; do
    "$image_jdk/bin/java" --describe-module $module | awk -v module=$module -v readers="$readers" '
      $1 == "contains" { print "--add-exports=" module "/" $2 "=" readers }
      $1 == "qualified" && $2 == "exports" { print "--add-exports=" module "/" $3 "=" readers }'
  done
}

# Sets command to what GraalVM's launcher, which is not among the jars, would run.
choose_pinned_builder() {
  local modules=org.graalvm.nativeimage.builder,java.logging,java.xml,jdk.attach,jdk.management.jfr,jdk.net,jdk.unsupported
  write_headers
  jdk_exports >exports
  "$image_jdk/bin/javac" -d patch "$image_folder"/src/builder/*.java >&2
  command=("$image_jdk/bin/java" @exports -XX:+UseParallelGC -XX:+UseTransparentHugePages -Xlog:pagesize=off "-Xmx${heap_mib}m" -Xss10m -Xshare:off
    -XX:+ExitOnOutOfMemoryError -XX:+UnlockExperimentalVMOptions -XX:+EnableJVMCI -XX:-UseJVMCICompiler "${properties[@]}"
    -Dorg.graalvm.nativeimage.imagecode=buildtime -Dcom.oracle.graalvm.isaot=true "-Dorg.graalvm.version=$graalvm_version"
    -Djava.awt.headless=true -Djava.system.class.loader=com.oracle.svm.hosted.NativeImageSystemClassLoader
    -Djdk.internal.lambda.disableEagerInitialization=true -Djava.lang.invoke.MethodHandle.DONT_INLINE_THRESHOLD=-1
    -Djava.lang.invoke.MethodHandle.PROFILE_GWT=false --enable-native-access=org.graalvm.nativeimage.builder
    --add-modules "$modules" --limit-modules "$modules" --upgrade-module-path "builder/compiler-$graalvm_version.jar" --module-path builder
    --patch-module org.graalvm.nativeimage.builder=patch --module org.graalvm.nativeimage.builder/com.oracle.svm.hosted.NativeImageGeneratorRunner
    -imagecp "$image_class_path" -H:CLibraryPath=. "-H:ImageBuildID=${hash:0:8}-${hash:8:4}-${hash:12:4}-${hash:16:4}-${hash:20}")
}

choose_graalvm() {
  find -L "$GRAALVM_HOME/lib/svm" -name '*cpufeatures.h' -exec cp {} include \;
  command=("$GRAALVM_HOME/bin/native-image" "-J-Xmx${heap_mib}m" "${properties[@]/#/-J}" -cp "$image_class_path")
}

# Shows the builder's progress until it ends: in one line on a terminal, and otherwise after each step and every 30 seconds.
follow_builder() {
  local step shown='' started=$SECONDS reported=$SECONDS line
  while kill -0 "$builder" 2>/dev/null; do
    step=$(sed -n -E 's|^\[([0-9]+)/([0-9]+)\] .*s @ .*|\1 of \2 steps done, |p' builder.log | tail -n 1)
    line="building the native image … $step$((SECONDS - started)) s"
    if [ -t 2 ]; then
      printf '\r\033[K%s' "$line" >&2
    elif [ "$step" != "$shown" ] || [ $((SECONDS - reported)) -ge $PROGRESS_SECONDS ]; then
      echo "$line" >&2
      shown=$step reported=$SECONDS
    fi
    sleep 1
  done
  [ ! -t 2 ] || printf '\r\033[K' >&2
}

run_builder() {
  local code=0
  : >builder.log
  "${command[@]}" "${options[@]}" -H:Name=image -H:Path=. -H:TempDirectory=temporary \
    >builder.log 2>&1 8>&- 9>&- </dev/null &
  builder=$!
  follow_builder
  wait "$builder" || code=$?
  builder=
  [ $code -ne 0 ] || return 0
  cp builder.log "$image_cache/failed.log"
  if [ $code -eq 137 ] || grep -q OutOfMemoryError builder.log; then
    lack "the image builder ran out of memory with a heap of $heap_mib MiB, or was killed; its output is in $image_cache/failed.log"
  fi
  grep -m 1 -A 12 -i -E '^(fatal )?error' builder.log >&2 || tail -n 12 builder.log >&2
  echo "error: the image builder failed; its full output is in $image_cache/failed.log" >&2
  exit 1
}

build() {
  local memory_mib heap_mib command image_class_path old
  memory_mib=${IBID_IMAGE_MEMORY_MB:-$(available_memory_mib)}
  [[ $memory_mib =~ ^[1-9][0-9]*$ ]] || lack "IBID_IMAGE_MEMORY_MB must be a number of MiB, and is $memory_mib"
  [ "$memory_mib" -ge $MEMORY_MIN_MIB ] ||
    lack "building the native image needs $MEMORY_MIN_MIB MiB of memory, and $memory_mib MiB are free. To count on swap, set IBID_IMAGE_MEMORY_MB"
  heap_mib=$((memory_mib * 4 / 5 < HEAP_MAX_MIB ? memory_mib * 4 / 5 : HEAP_MAX_MIB))
  [ "$(locale charmap 2>/dev/null)" = UTF-8 ] || lack "building the native image needs the locale C.UTF-8, which this system lacks"
  work=$(mktemp -d "$image_cache/work-XXXXXX")
  trap '[ -z "${builder:-}" ] || kill "$builder" 2>/dev/null; rm -rf "$work"' EXIT
  trap 'exit 130' INT TERM HUP
  cd "$work"
  fetch_builder
  echo "building the native image, which takes about 10 minutes of processor time" >&2
  gather_inputs
  # This path must be absolute, so it is no part of the hash.
  [ "$image_platform" != linux-arm64 ] || options+=("-H:CCompilerPath=$image_folder/arm64-cc.sh")
  if [ -n "${GRAALVM_HOME:-}" ]; then choose_graalvm; else choose_pinned_builder; fi
  run_builder
  mkdir result
  mv temporary/*/image.o include builder.log result
  mv -T result "$result"
  # shellcheck disable=SC2012 # the names are hashes
  (cd "$image_cache" && ls -d -t image-* | tail -n +$((CACHED_IMAGES + 1)) | while read -r old; do rm -rf "$old"; done)
}

check_image_requirements "$image_platform"
IFS=: read -r -a class_path <<<"$1"
# A lowered jar joins the lambdas of a package in one class, so one of them would make all reachable.
for index in "${!class_path[@]}"; do
  unlowered=${class_path[index]%/*}/unlowered/${class_path[index]##*/}
  [ ! -f "$unlowered" ] || class_path[index]=$unlowered
done
option_files=("$image_folder/options")
[ -n "${IBID_IMAGE_PLAIN:-}" ] || option_files+=("$image_folder/library-options")
mapfile -t options < <(grep -h -v -E '^(#|$)' "${option_files[@]}")
add_platform_options
options+=("${@:2}")
hash=$(hash_inputs)
result=$image_cache/image-$hash
if [ ! -d "$result" ]; then
  mkdir -p "$image_cache" 2>/dev/null && [ -w "$image_cache" ] || lack "cannot write to the cache $image_cache; set XDG_CACHE_HOME to another folder"
  # One build at a time: two would need twice the memory, and may want the same image.
  exec 8>"$image_cache/lock"
  flock -n 8 || { echo "waiting for another build of a native image" >&2 && flock 8; }
  rm -rf "$image_cache"/work-*
  [ -d "$result" ] || build
fi
touch "$result"
echo "$result"

# ./ibid package and ./ibid install. The launcher reads this file, and provides root, home and the functions for Maven, locks and errors.
# A package has three steps: check what it needs, build its files into $staging, and deliver them.
# shellcheck shell=bash

LIBRARY_MODULES=:ibid-bom,:ibid-junit,:ibid-spring-boot-starter,:ibid-server,:ibid-kotlin-sdk,:ibid-android,:ibid-bluez,:ibid-rocksdb

# --- The command line -----------------------------------------------------------------------------------------------

# PackageCommand and InstallCommand have the same options, for completion. These texts need no build.
explain_package() {
  cat <<'END'
Usage: ./ibid package [--out DIR] [--all | --maven | --npm | --react-native | --native | --sdk NAME] [--target PLATFORM]... [--linked]
Build files of a release, and print their paths. By default these are ibid-VERSION.tar.gz
and ibid-VERSION.zip, which hold the command line, the server, the manual and the examples.
With Python 3.15 or newer, they hold the manual also as a site.
  --out DIR    The folder for the files, created when absent. Default: the current folder.
  --all        Build every file of a release, its SBOM and SHA256SUMS. Needs all that the others need,
               and Python. The site in its archives has the API references.
  --maven      Build the Maven repository of the libraries for Java, Kotlin and Android.
  --npm        Build the package for browsers and Node. Needs Node and npm.
  --react-native
               Build the package for React Native on Android. Needs Node and npm.
  --native     Build the library for C. Needs a C compiler. On Linux x64 it is a native image, which
               needs JDK 25 or GRAALVM_HOME, and about 10 minutes of processor time for its first build.
               On a Mac or any other Linux it runs on a runtime that is linked from this machine's JDK.
  --sdk NAME   Build the package of an SDK on that library: cpp, csharp, dart, flutter, go, node, python, rust or swift.
  --target PLATFORM
               Build that library or SDK for linux-x64, linux-arm64 or windows-x64, on Linux x64.
               May be repeated. Default: this machine's platform, which --all always builds.
  --linked     Give this machine's platform the linked runtime also on Linux x64.

Example: ./ibid package --all --out ~/ibid-release
END
}

explain_install() {
  cat <<'END'
Usage: ./ibid install [--repository DIR] [--javadoc]
Install the libraries with their sources and Javadoc into this machine's Maven repository, and
print the dependency. Your build downloads the libraries that they need from Maven Central.
  --repository DIR   Write a Maven repository to this folder instead.
  --javadoc          Install the Javadoc, which is the default.

Example: ./ibid install
END
}

# Carries out the command $1, package or install, with its options.
run_package_command() {
  local command=$1 option value kind= folder= sdk= targets=() is_linked=
  local version staging=$home/package/files natives=$home/package/natives site=$home/package/site host= platforms=
  shift
  while [ $# -gt 0 ]; do
    option=$1 value=
    case $1 in
      --out=* | --sdk=* | --target=* | --repository=*) option=${1%%=*} value=${1#*=} ;;
      --out | --sdk | --target | --repository) case ${2:-} in '' | -*) ;; *) value=$2 && shift ;; esac ;;
    esac
    shift
    case "$command $option ${value:+VALUE}" in
      "$command -h " | "$command --help ") "explain_$command" && return ;;
      "package --out VALUE" | "install --repository VALUE") folder=$value ;;
      "package --all " | "package --maven " | "package --npm " | "package --react-native " | "package --native " | "package --sdk VALUE")
        [ -z "$kind" ] || fail "package takes only one of --all, --maven, --npm, --react-native, --native and --sdk" 2
        kind=${option#--} sdk=$value
        ;;
      "package --target VALUE") targets+=("$value") ;;
      "package --linked ") is_linked=1 ;;
      "install --javadoc ") ;;
      "package --out " | "package --sdk " | "package --target " | "install --repository ") fail "$option needs a value; see ./ibid $command --help" 2 ;;
      *) fail "unknown option for $command: $option; see ./ibid $command --help" 2 ;;
    esac
  done
  case $kind in
    all | native | sdk) choose_platforms ;;
    *) [ -z "${targets[*]:-}$is_linked" ] || fail "--target and --linked need --native, --sdk or --all; the other files serve every platform" 2 ;;
  esac
  version=$(sed -n 's|^  <version>\(.*\)</version>.*|\1|p' "$root/pom.xml")
  kind=${kind:-archives}
  if [ "$command" = install ]; then install_libraries; else "package_${kind//-/_}"; fi
  drop_lock
}

# --- Platforms ------------------------------------------------------------------------------------------------------

# Sets host to this machine's platform, and platforms to the names of those to build for.
choose_platforms() {
  local target possible
  # shellcheck source=../../hosts/native/linked/requirements.sh
  . "$root/hosts/native/linked/requirements.sh"
  host=$(host_platform)
  possible=$host
  [ "$host" != linux-x64 ] || possible="$host linux-arm64 windows-x64"
  if [ "$kind" = all ] || [ -z "${targets[*]:-}" ]; then platforms=$host; fi
  for target in ${targets[@]+"${targets[@]}"}; do
    is_among "$target" "$possible" ||
      fail "this machine cannot build for $target; choose one of: $possible. A Mac or another Linux builds its own library, without --target" 2
    is_among "$target" "$platforms" || platforms="${platforms:+$platforms }$target"
  done
  [ -z "$is_linked" ] || is_among "$host" "$platforms" || fail "--linked concerns only this machine's platform; add --target $host, or leave it out" 2
}

is_among() { [[ $1 != *" "* && " $2 " == *" $1 "* ]]; }

# Prints the folder of hosts/native that builds the library for the platform $1.
variant_for() {
  case "$host $1 $is_linked" in
    "linux-x64 linux-x64 " | "linux-x64 linux-arm64 "*) echo image ;;
    *) echo linked ;;
  esac
}

# Prints the value of the header line $2 in the script of the SDK $1. hosts/native/image/README.md describes these lines.
sdk_header() { sed -n "s/^# $2: //p" "$root/sdks/$1/package.sh"; }

sdk_supports() {
  local pattern
  while read -r pattern; do
    # shellcheck disable=SC2053 # a pattern
    [[ $2 != $pattern ]] || return 1
  done <<<"$(sdk_header "$1" unsupported | tr ' ' '\n')"
}

# --- Checking, before a build costs minutes -------------------------------------------------------------------------

# Each function missing_for_… prints one line for each thing that this machine lacks.
missing_programs() {
  local program
  for program; do command -v "$program" >/dev/null || echo "$program, which is not on the PATH"; done
}

missing_for_npm() {
  local major
  major=$(node --version 2>/dev/null | sed -n 's/^v\([0-9]*\).*/\1/p')
  [ "${major:-0}" -ge 26 ] && command -v npm >/dev/null ||
    echo "Node 26 or newer and npm on the PATH${major:+, which has Node $major}. Get both from https://nodejs.org"
}

missing_for_sdk() {
  local library platform programs
  programs=$(sdk_header "$1" requires)
  for platform in $platforms; do
    [ "$platform" = "$host" ] || programs="$programs $(sdk_header "$1" "requires for $platform")"
  done
  # shellcheck disable=SC2086 # several words
  missing_programs $programs
  for library in $(sdk_header "$1" libraries); do
    pkg-config --exists "$library" 2>/dev/null || echo "the library $library, which pkg-config does not find"
  done
}

missing_for_release() {
  local name
  missing_programs tar gzip sha256sum
  missing_for_npm
  # shellcheck source=../site/docs.sh
  . "$root/dev/site/docs.sh" && missing_for_site
  for name in $(sdk_names); do missing_for_sdk "$name" | sed "s/\$/ (for the SDK $name)/"; done
}

# Ends the launcher if the option $1 lacks anything, which the lines of $2 name.
require() {
  local line
  [ -n "$2" ] || return 0
  while read -r line; do echo "error: package $1 needs $line" >&2; done <<<"$2"
  exit 2
}

require_library_tools() {
  local platform
  for platform in $platforms; do
    if [ "$(variant_for "$platform")" = image ]; then
      # shellcheck source=../../hosts/native/image/requirements.sh
      . "$root/hosts/native/image/requirements.sh"
      check_image_requirements "$platform"
    else
      require "for $platform" "$(missing_for_linked "$platform")"
    fi
  done
}

sdk_names() {
  local script
  for script in "$root"/sdks/*/package.sh; do
    [ ! -f "$script" ] || basename "${script%/*}"
  done
}

# Creates $folder, the value of the option $1, and makes it absolute.
prepare_folder() {
  mkdir -p -- "$folder" 2>/dev/null && [ -w "$folder" ] || fail "$1 $folder is not a folder that can be written to" 2
  folder=$(cd -- "$folder" && pwd)
}

# Checks --out, takes the lock `build`, and empties the folder in which the files are built.
begin_package() {
  folder=${folder:-.}
  prepare_folder --out
  take_lock build
  rm -rf "$home/package" && mkdir -p "$staging" || abort "cannot write to $home/package"
}

abort() {
  drop_lock
  fail "$@"
}

# --- Building files into $staging -----------------------------------------------------------------------------------

# Maven does not decode characters beyond ASCII, so only those that mean something in a URL, in XML or in Kotlin are encoded.
file_url() {
  printf 'file://%s\n' "$1" | sed -e 's/%/%25/g' -e 's/ /%20/g' -e 's/"/%22/g' -e 's/#/%23/g' -e 's/\$/%24/g' -e 's/&/%26/g' -e 's/</%3C/g' -e 's/?/%3F/g'
}

# Builds jars that name their commit, with these arguments for Maven.
build_release() { build_with_maven -Dibid.commit="$(checkout_commit)" "$@"; }

# Builds with the further arguments for Maven, and writes the libraries into a Maven repository in the folder $1.
deploy_with_maven() {
  build_release deploy "${@:2}" -Dmaven.install.skip=true -DaltDeploymentRepository="folder::$(file_url "$1")"
}

# Runs the further arguments as a command with its output in the log $2. If it fails, ends the launcher with the message $1.
run_logged() {
  local failure=$1 log=$2
  shift 2
  ("$@") >"$log" 2>&1 9>&- </dev/null && return
  tail -n 20 "$log" >&2
  abort "$failure; the full output is in $log"
}

stage() { cp "$@" "$staging" || abort "cannot copy $* to $staging"; }

# Packs the folder $1 into the file $2 of $staging. With GNU tar the file does not depend on the user or the umask.
stage_folder() {
  local options=()
  if tar --version 2>/dev/null | grep -q GNU; then options=(--sort=name --owner=0 --group=0 --numeric-owner --mode=go=rX); fi
  COPYFILE_DISABLE=1 tar -c -z -f "$staging/$2" ${options[@]+"${options[@]}"} -C "${1%/*}" "${1##*/}" || abort "cannot write $staging/$2"
}

# Builds the site for the archives, with these options of ./ibid docs.
build_site() { "$root/ibid" docs --out "$site" "$@" >/dev/null 9>&-; }

stage_archives() { stage "$root/dev/distribution/target/fast/ibid-$version".{tar.gz,zip}; }

stage_repository() { stage_folder "$home/package/ibid-maven" "ibid-maven-$version.tar.gz"; }

pack_with_npm() { cd "$root/sdks/js" && npm ci --loglevel=error && node build.mjs; }

stage_npm() {
  run_logged "npm could not build the package" "$home/npm.log" pack_with_npm
  stage "$root/sdks/js/target/ibid-sdk-$version.tgz"
}

pack_react_native() {
  cd "$root/sdks/js" && npm ci --loglevel=error &&
    react-native/pack.sh "$version" "$home/package/ibid-maven" target/fast "$staging/ibid-react-native-$version.tgz"
}

stage_react_native() { run_logged "npm could not build the package for React Native" "$home/npm.log" pack_react_native; }

# Builds the native library for the platform $1 from Maven's jars, into $natives/$1, which gets the header and the licences too.
build_library() {
  local target=$root/hosts/native/target/fast
  mkdir -p "$natives" || abort "cannot write to $natives"
  MAVEN=$maven "$root/hosts/native/$(variant_for "$1")/archive.sh" "$version" "$target/ibid-native-$version.jar:$(cat "$target/classpath")" \
    "$natives/$1" "$1" 9>&- || { local code=$? && drop_lock && exit $code; }
  [ ! -d "$natives/$1.symbols" ] || mv "$natives/$1.symbols" "$home/package/ibid-symbols-$version-$1" || abort "cannot move $natives/$1.symbols"
}

stage_native() {
  local name=ibid-native-$version-$1
  cp -R "$natives/$1" "$home/package/$name" || abort "cannot write $home/package/$name"
  stage_folder "$home/package/$name" "$name.tar.gz"
}

# Only an image has symbols.
stage_symbols() {
  local name=ibid-symbols-$version-$1
  [ "$(variant_for "$1")" != image ] || stage_folder "$home/package/$name" "$name.tar.gz"
}

# Runs the script of the SDK $1 for the platform $2. hosts/native/image/README.md describes the variables.
run_sdk_script() {
  local native=$natives/$2
  cd "$root/sdks/$1" && IBID_VERSION=$version IBID_NATIVE=$native IBID_PLATFORM=$2 IBID_NATIVES=$home/package/sdk/natives \
    IBID_OUT=$home/package/sdk/out IBID_WORK=$home/package/sdk/work CMAKE_PREFIX_PATH=$native${CMAKE_PREFIX_PATH:+:$CMAKE_PREFIX_PATH} \
    PKG_CONFIG_PATH=$native/lib/pkgconfig${PKG_CONFIG_PATH:+:$PKG_CONFIG_PATH} bash package.sh
}

# Stages one package of the SDK $1, for the platforms that follow.
stage_sdk_package() {
  local file platform
  mkdir -p "$home/package/sdk"/{natives,out,work} || abort "cannot write to $home/package"
  for platform in "${@:2}"; do cp -R "$natives/$platform" "$home/package/sdk/natives" || abort "cannot write to $home/package"; done
  run_logged "packaging the SDK $1 failed" "$home/package-$1.log" run_sdk_script "$1" "$2"
  for file in "$home/package/sdk/out"/*; do
    [ -f "$file" ] || abort "sdks/$1/package.sh has written no package"
    stage "$file"
  done
  rm -rf "$home/package/sdk"
}

stage_sdk() {
  local platform together=()
  for platform in $platforms; do
    if ! sdk_supports "$1" "$platform"; then
      echo "  the SDK $1 has no package for $platform" >&2
    elif [ "$(sdk_header "$1" platforms)" = together ]; then
      together+=("$platform")
    else
      stage_sdk_package "$1" "$platform"
    fi
  done
  [ -z "${together[*]:-}" ] || stage_sdk_package "$1" "${together[@]}"
}

# --- Delivering -----------------------------------------------------------------------------------------------------

# Moves the files of $staging into $folder, and prints their paths. No file is replaced before all are copied. An older SHA256SUMS goes first and
# the new one comes last, so a folder that has it holds a whole release.
deliver() {
  local file name names=()
  for file in "$staging"/*; do
    [ "${file##*/}" = SHA256SUMS ] || names+=("${file##*/}")
  done
  [ ! -f "$staging/SHA256SUMS" ] || names+=(SHA256SUMS)
  for name in "${names[@]}"; do
    if [ -d "$folder/$name" ] || ! cp "$staging/$name" "$folder/$name.partial"; then
      for file in "${names[@]}"; do rm -f "$folder/$file.partial"; done
      abort "cannot write $folder/$name; the built files are in $staging"
    fi
  done
  [ ! -f "$staging/SHA256SUMS" ] || rm -f "$folder/SHA256SUMS" || abort "cannot replace $folder/SHA256SUMS"
  for name in "${names[@]}"; do
    mv -f "$folder/$name.partial" "$folder/$name" || abort "cannot write $folder/$name"
    echo "$folder/$name"
  done
  rm -rf "$staging" "$natives" "$site" "$home/package/ibid-maven"
}

# --- The commands ---------------------------------------------------------------------------------------------------

# A terminal shows the progress of the build instead.
announce() { [ -t 2 ] || echo "$1" >&2; }

package_archives() {
  begin_package
  announce "building the archives, which takes a minute or two"
  if ! build_site 2>"$home/site.log"; then
    rm -rf "$site"
    echo "warning: the archives get the manual only as Markdown, because $(sed -n '$s/^error: //p' "$home/site.log"). See $home/site.log" >&2
  fi
  build_release -Dibid.site="$site" -Parchive -pl dev/distribution -am package
  stage_archives
  deliver
}

package_maven() {
  begin_package
  announce "building the libraries, which takes a few minutes"
  deploy_with_maven "$home/package/ibid-maven" -Plibraries -pl $LIBRARY_MODULES -am
  stage_repository
  deliver
}

package_npm() {
  require --npm "$(missing_for_npm)"
  begin_package
  announce "building the npm package, which takes a few minutes"
  build_release -Pnpm -pl hosts/wasm -am package
  stage_npm
  deliver
}

package_react_native() {
  require --react-native "$(missing_for_npm)"
  begin_package
  announce "building the package for React Native, which takes a few minutes"
  deploy_with_maven "$home/package/ibid-maven" -Plibraries,native -Dibid.javadoc.phase=none -pl :ibid-android,hosts/native -am
  stage_react_native
  deliver
}

begin_native_package() {
  local platform
  require_library_tools
  begin_package
  announce "building the jars of the native library, which takes a minute or two"
  build_release -Pnative -pl hosts/native -am package
  for platform in $platforms; do build_library "$platform"; done
}

package_native() {
  local platform
  begin_native_package
  for platform in $platforms; do stage_native "$platform"; done
  deliver
}

package_sdk() {
  local platform
  [[ $sdk != */* && -f $root/sdks/$sdk/package.sh ]] || fail "there is no SDK $sdk to package; choose one of: $(sdk_names | paste -s -d ' ' -)" 2
  for platform in $platforms; do sdk_supports "$sdk" "$platform" || fail "the SDK $sdk has no package for $platform" 2; done
  require "--sdk $sdk" "$(missing_for_sdk "$sdk")"
  begin_native_package
  echo "building the package of the SDK $sdk" >&2
  stage_sdk "$sdk"
  deliver
}

next_step() {
  step=$((step + 1))
  echo "[$step/$steps, $SECONDS s] $1" >&2
}

# Follows Maven's log $1: in one line on a terminal, and otherwise with a line for each module.
follow_modules() {
  local module
  module=$(sed -n -E 's|^\[INFO\] Building (.*[^ ]) +\[([0-9]+)/([0-9]+)\]$|module \2 of \3: \1|p' "$1" | tail -n 1)
  [ "$module" = "$shown_module" ] || announce "  $module"
  shown_module=$module
  show "  ${module:-starting Maven} … $SECONDS s"
}

package_all() {
  local name platform step=0 steps maven_progress=follow_modules shown_module=
  require --all "$(missing_for_release)"
  require_library_tools
  begin_package
  steps=$((4 + $(wc -w <<<"$platforms") + $(sdk_names | wc -l)))
  next_step "building the site with the API references"
  build_site --strict --api || abort "a release needs its site; fix the error above"
  next_step "building the archives, the libraries, the Wasm and the SBOM"
  deploy_with_maven "$home/package/ibid-maven" -Parchive,libraries,npm,native,sbom -pl dev/distribution,hosts/wasm,hosts/native,$LIBRARY_MODULES -am \
    -Dibid.site="$site" cyclonedx:makeAggregateBom
  stage_archives
  stage_repository
  stage "$root/target/fast/ibid-$version.cdx.json"
  next_step "building the npm packages"
  stage_npm
  stage_react_native
  for platform in $platforms; do
    next_step "building the native library for $platform"
    build_library "$platform"
    stage_native "$platform"
    stage_symbols "$platform"
  done
  for name in $(sdk_names); do
    next_step "building the package of the SDK $name"
    stage_sdk "$name"
  done
  next_step "writing the files and their checksums to $folder"
  (cd "$staging" && sha256sum -- * >../SHA256SUMS && mv ../SHA256SUMS .) || abort "cannot write $staging/SHA256SUMS"
  deliver
}

install_libraries() {
  local maven_lines= gradle_repository='mavenLocal()'
  [ -z "$folder" ] || prepare_folder --repository
  take_lock build
  announce "building the libraries, which takes a few minutes"
  if [ -n "$folder" ]; then
    deploy_with_maven "$folder" -Plibraries -pl $LIBRARY_MODULES -am
    maven_lines=$'\n'"  <repository><id>ibid</id><url>$(file_url "$folder")</url></repository>"
    gradle_repository="maven(uri(\"$(file_url "$folder")\"))"
  else
    build_release -Plibraries -pl $LIBRARY_MODULES -am install
    folder=$(sed -n 's|^\[INFO\] Installing .* to \(.*\)/io/ibid/ibid/.*|\1|p' "$home/build.log")
  fi
  cat <<END
ibid-lite and Ibid's other libraries of version $version are in $folder

Maven, in pom.xml${maven_lines:+, under repositories and dependencies}:$maven_lines
  <dependency>
    <groupId>io.ibid</groupId>
    <artifactId>ibid-lite</artifactId>
    <version>$version</version>
  </dependency>

Gradle, in build.gradle.kts:
  repositories { $gradle_repository; mavenCentral() }
  dependencies { implementation("io.ibid:ibid-lite:$version") }

Compile for Java 17 or newer. docs/reference/packaging.md describes the other artifacts.
Add io.ibid:ibid-bluez:$version for Bluetooth LE on Linux.
An Android app depends on io.ibid:ibid-android:$version instead; see docs/guide/android.md.
END
}

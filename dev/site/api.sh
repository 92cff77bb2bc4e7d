#!/usr/bin/env bash
# Builds the API reference of each SDK into FOLDER/SDK, and lists them in FOLDER/index.html.
#   api.sh FOLDER [SDK...]   without an SDK it builds all. It leaves out an SDK whose tool is missing, with a warning
# TypeDoc, pdoc and Dokka are downloaded on first use, at the versions in api/. The other tools are those on the PATH.
set -euo pipefail
unset CDPATH

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
config=$root/dev/site/api
sdks=(javascript kotlin java python dart flutter swift csharp go rust cpp c)
PATH=${JAVA_HOME:+$JAVA_HOME/bin:}$PATH

has() { command -v "$1" > /dev/null; }

# Succeeds if the first version that a command prints is at least $1.
at_least() {
  local version
  version=$("${@:2}" 2> /dev/null | grep -oE '[0-9]+(\.[0-9]+)*' | sed -n 1p) && printf '%s\n' "$1" "$version" | sort -C -V
}

# Prints what this machine lacks for the SDK $1, or nothing.
missing_for() {
  case $1 in
    javascript) has npm && at_least 26 node --version || echo "Node 26 or newer with npm" ;;
    java | kotlin) has mvn && at_least 25 javadoc --version || echo "Maven, and JDK 25 or newer" ;;
    python) at_least 3.15 python3 -c 'import ensurepip, sys; print(sys.version)' || echo "Python 3.15 or newer with venv" ;;
    dart) at_least 3.12 dart --version || echo "Dart 3.12 or newer" ;;
    flutter) at_least 3.12 dart --version && flutter_folder > /dev/null || echo "Dart 3.12 or newer, and sdks/flutter/toolchain.sh install" ;;
    swift) with_swift docc --help &> /dev/null || echo "Swift 6 with docc" ;;
    csharp) has docfx && has npm && at_least 10 dotnet --version || echo "docfx, npm, and the SDK of .NET 10" ;;
    go) at_least 1.27 go version || echo "Go 1.27 or newer" ;;
    rust) at_least 1.100 cargo --version || echo "Rust 1.100 or newer" ;;
    cpp | c) has doxygen || echo "Doxygen" ;;
  esac
}

install_node_tools() { cp "$config"/package{,-lock}.json . && npm ci --prefer-offline --ignore-scripts --no-audit; }
with_swift() { "$root/sdks/swift/toolchain.sh" run "$@"; }
flutter_folder() { "$root/sdks/flutter/toolchain.sh" check; }
maven() { MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" mvn -B -Dfast -f "$config/pom.xml" "-Dapi.work=$PWD" "$@"; }

# Prints a Markdown file with its links as plain text, since their targets are not in a reference.
without_links() { sed -E 's/\[([^][]+)\]\([^)]+\)/\1/g' "$1"; }

# Applies the script $1 of sed to those files in `html` that the further arguments of find select.
edit_files() {
  find html "${@:2}" -exec sed -E -i.unedited "$1" {} +
  find html -name '*.unedited' -delete
}

begin_page() {
  echo '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">'
  echo "<title>$1</title><style>" && cat "$config/plain.css" && echo "</style>"
}

redirect_to() { echo "<!doctype html><meta http-equiv=\"refresh\" content=\"0; url=$1\"><title>Ibid</title><a href=\"$1\">The reference</a>"; }

# --- Each of these runs in an empty folder, and writes the reference into `html` there ------------------------------

build_javascript() {
  mkdir sdk
  cp -R "$root"/sdks/js/{.npmrc,README.md,package.json,package-lock.json,tsconfig.json,typedoc.json,src} sdk
  install_node_tools
  cd sdk
  npm ci --omit=optional
  ../node_modules/.bin/typedoc --out ../html
}

# Runs Dokka for the artifact $1, whose sources are in the further folders of sdks/. Its front page comes from stdin.
dokka() {
  local folder
  { echo "# Module $1" && cat; } > module.md
  for folder in "${@:2}"; do cp -R "$root/sdks/$folder/src/main/kotlin" .; done
  cp -R "$root/sdks/java/src/main/java" .
  maven dokka:dokka "-Dapi.module=$1"
}

build_kotlin() { dokka ibid-kotlin-sdk kotlin android <<< "The Kotlin SDK, and the classes that ibid-android adds to it."; }

build_java() {
  maven dependency:build-classpath "-Dmdep.outputFile=$PWD/classpath"
  javadoc -J-XX:TieredStopAtLevel=1 -d html -quiet -notimestamp -Xdoclint:none -doctitle "Ibid for Java" -windowtitle "Ibid for Java" \
    --class-path "$(cat classpath)" --source-path "$(printf '%s/src/main/java:' "$root"/{engine/{core,runtime},hosts/jvm,sdks/{java,junit,spring}})" \
    io.ibid io.ibid.{serialization,transports,legacy,junit,spring}
}

build_python() {
  local venv=$root/.ibid/pdoc
  "$venv/bin/python" -m pip --version || python3 -m venv --clear "$venv"
  "$venv/bin/python" -m pip install --disable-pip-version-check -r "$config/requirements.txt"
  PYTHONPATH=$root/sdks/python/src "$venv/bin/python" -B -m pdoc --no-show-source --output-directory html ibid
}

dartdoc() {
  dart --suppress-analytics pub get --offline
  dart --suppress-analytics doc --output html
  # The pages would load Google's fonts, of which one turns these three words into icons.
  edit_files '/<link .*fonts\.g/d; s|>menu</span>|>\&#9776;</span>|; s/^ +(dark|light)_mode$/\&#9680;/' -name '*.html'
}

build_dart() {
  cp -R "$root"/sdks/dart/{README.md,dartdoc_options.yaml,pubspec.yaml,lib} .
  dartdoc
}

# Debian's Flutter lacks the command `flutter`, so overrides tell `dart pub` where its packages are.
build_flutter() {
  local package
  cp -R "$root"/sdks/flutter/{README.md,pubspec.yaml,lib} "$root/sdks/dart/dartdoc_options.yaml" .
  {
    echo "dependency_overrides:"
    echo "  ibid: {path: '$root/sdks/dart'}"
    echo "  ibid_bundle: {path: '$root/sdks/dart/bundle'}"
    for package in "$(flutter_folder)"/usr/share/dart/packages/*; do echo "  ${package##*/}: {path: '$package'}"; done
  } > pubspec_overrides.yaml
  # For a Flutter package, `dart doc` looks for Dart's SDK at this place in Flutter's folder.
  mkdir -p flutter/bin/cache
  ln -s "$(flutter_folder)/usr/lib/dart" flutter/bin/cache/dart-sdk
  FLUTTER_ROOT=$PWD/flutter dartdoc
}

build_swift() {
  local sources=$root/sdks/swift/Sources
  mkdir symbols
  with_swift swiftc -swift-version 6 -module-name IbidSwift -emit-module -wmo -I "$sources/CIbid" -module-cache-path cache \
    -Xfrontend -experimental-skip-non-inlinable-function-bodies -emit-symbol-graph -emit-symbol-graph-dir symbols "$sources"/IbidSwift/{,*/}*.swift
  with_swift docc convert --additional-symbol-graph-dir symbols --output-path html --hosting-base-path IBID_BASE \
    --fallback-display-name IbidSwift --fallback-bundle-identifier io.ibid.swift
  make_docc_movable
  remove_docc_colons
  redirect_to documentation/ibidswift/ > html/index.html
}

# DocC's pages name their absolute path on the server. These find it themselves, so that the site can lie anywhere.
make_docc_movable() {
  local depth=1 up=./
  while [ -n "$(find html -mindepth $depth -name index.html)" ]; do
    edit_files "s|\"/IBID_BASE/\"|new URL('$up', location).pathname|; s|/IBID_BASE/|$up|g" -mindepth $depth -maxdepth $depth -name index.html
    depth=$((depth + 1)) up=../$up
  done
}

# DocC names files after methods such as `execute(query:)`, but Windows and GitHub's artifacts allow no colon in a name.
remove_docc_colons() {
  local path name
  edit_files $':again\n''s|("\\?/documentation\\?/[^":]*):|\1-|g'$'\nt again' -name '*.json'
  find html -depth -name '*:*' | while read -r path; do
    name=${path##*/}
    mv "$path" "${path%/*}/${name//:/-}"
  done
}

# DocFX reads the assembly, because its own compiler does not know C# 14. It writes Markdown, because conda-forge's build has no templates for HTML.
build_csharp() {
  local page
  cp -R "$root"/sdks/csharp/{Directory.Build.props,nuget.config,src} "$config/docfx.json" .
  DOTNET_CLI_TELEMETRY_OPTOUT=1 dotnet build src --disable-build-servers -p:RunAnalyzers=false --output assembly
  docfx metadata docfx.json --warningsAsErrors
  install_node_tools
  mkdir html
  cd markdown
  { echo "# Ibid for C#" && printf '%s\n' *.md | sed 's/\.md$//' | LC_ALL=C sort | sed 's/.*/- [&](&.md)/'; } > list
  mv list index.md
  for page in *.md; do
    {
      begin_page "${page%.md} - Ibid for C#"
      echo '<a href="index.html">All types</a>'
      ../node_modules/.bin/markdown-it "$page" |
        sed -E 's/(href="IbidSDK[^"#]*)\.md/\1.html/g; s|<xref href="[^"(]*\.([A-Za-z0-9]+)[^>]*></xref>|<code>\1</code>|g'
    } > "../html/${page%.md}.html"
  done
}

build_go() {
  mkdir html
  go -C "$root/sdks/go" doc -all ./ditto > text
  {
    begin_page "Ibid for Go"
    echo "<h1>Ibid for Go</h1>"
    sed -nE 's|^type ([A-Za-z0-9]+).*|<a href="#\1">\1</a>|p' text
    echo "<pre>"
    sed -E 's/&/\&amp;/g; s/</\&lt;/g; s|^func .*|<b>&</b>|; s|^type ([A-Za-z0-9]+)|</pre><h2 id="\1">\1</h2><pre>&|' text
    echo "</pre>"
  } > html/index.html
}

build_rust() {
  cargo doc --locked --no-deps --manifest-path "$root/sdks/rust/Cargo.toml" --target-dir target
  mv target/doc html
  redirect_to ibid/index.html > html/index.html
}

build_cpp() {
  cp -R "$root/sdks/cpp/include" .
  { cat "$root/sdks/cpp/Doxyfile" && echo "OUTPUT_DIRECTORY = ."; } | doxygen -
}

build_c() {
  # The header has plain comments, of which the first describes the file. Its tables are indented, and keep their layout as code.
  sed -E '1s|^/\*|/** @file\n *|; s|^/\* |/** |; s| /\* | /**< |; s|^ \*   | *     |' "$root/hosts/native/include/ibid.h" > ibid.h
  without_links "$root/hosts/native/include/ibid-calls.md" > calls.md
  doxygen "$config/Doxyfile"
}

# --- Running them ---------------------------------------------------------------------------------------------------

finish() {
  local code=$?
  if [ $code != 0 ] && [ -f "$work/log" ]; then
    tail -n 40 "$work/log" >&2
    echo "error: the API reference of $sdk could not be built" >&2
    code=1
  fi
  rm -rf "$work"
  exit $code
}

usage() { echo "usage: $0 FOLDER [SDK...], where an SDK is one of: ${sdks[*]}" >&2 && exit 2; }

[[ ${1:-} == [!-]* ]] || usage
out=$1
shift
[ $# != 0 ] || set -- "${sdks[@]}"
for sdk; do [[ $sdk != *" "* && " ${sdks[*]} " == *" $sdk "* ]] || usage; done

# References are replaced, so the folder must not hold anything else under their names, as sdks/ does.
if [ -e "$out" ] && [ -n "$(ls -A "$out")" ] && [ ! -e "$out/.ibid-api" ]; then
  echo "error: $out has other files; name a new or an empty folder" >&2
  exit 2
fi
mkdir -p "$out"
touch "$out/.ibid-api"
work=$(mktemp -d)
trap finish EXIT

for sdk; do
  missing=$(missing_for "$sdk")
  if [ -n "$missing" ]; then
    echo "warning: the API reference of $sdk is left out, because it needs $missing" >&2
    continue
  fi
  echo "building the API reference of $sdk" >&2
  mkdir -p "$work/$sdk"
  (cd "$work/$sdk" && "build_${sdk//-/_}") > "$work/log" 2>&1
  [ -f "$work/$sdk/html/index.html" ]
  rm -rf "${out:?}/$sdk"
  mv "$work/$sdk/html" "$out/$sdk"
  rm -rf "${work:?}"/*
done

{
  begin_page "Ibid's API references"
  echo "<h1>Ibid's API references</h1>"
  for sdk in "${sdks[@]}"; do [ ! -d "$out/$sdk" ] || echo "<p><a href=\"$sdk/index.html\">$sdk</a>"; done
} > "$out/index.html"

#!/usr/bin/env bash
# Writes @ibid/react-native for ./ibid package, with the JavaScript, the module's sources and Ibid's libraries for Android.
# Its arguments are the version, a Maven repository with ibid-android, Maven's build folder within a module, and the file to write.
set -euo pipefail
version=$1 repository=$2 target=$3 out=$4
cd "$(dirname "$0")/.."
package=target/react-native

node build-react-native.mjs "$package"
mkdir -p "$package/android/libs" "$package/android/maven/io/ibid"
# No repository has these two.
cp "../../engine/calls/$target/ibid-calls-$version.jar" "../../hosts/native/$target/ibid-native-$version.jar" "$package/android/libs"
needed=$(tr : '\n' <"../android/$target/classpath" | sed -n "s|.*/\(ibid-[a-z-]*\)-$version\.jar\$|\1|p")
for artifact in ibid ibid-android $needed; do
  cp -R "$repository/io/ibid/$artifact" "$package/android/maven/io/ibid"
done
find "$package/android/maven" \( -name '*-javadoc.jar*' -o -name '*-sources.jar*' \) -delete
(cd "$package" && npm pack --loglevel=error --no-update-notifier --pack-destination=..)
mv "target/ibid-react-native-$version.tgz" "$out"

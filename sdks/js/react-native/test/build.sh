#!/usr/bin/env bash
# Builds the tests' app in the folder $1: lib/ and classes/ for the JVM, and app.hbc. $2 is the class path of Ibid. Needs the built sdks/js.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
js=$here/../..
ibid=$2
cd "$1"

fetch_runtime() {
  local aar name
  rm -rf downloads jars android
  mvn -B -q -f "$here/runtime/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies -DoutputDirectory="$PWD/downloads"
  mkdir jars android
  mv downloads/*.jar jars
  for aar in downloads/*.aar; do
    name=$(basename "$aar" .aar)
    (cd downloads && "$JAVA_HOME/bin/jar" xf "$name.aar" classes.jar jni/x86_64)
    mv downloads/classes.jar "jars/$name.jar"
  done
  mv downloads/jni/x86_64/*.so android
  rm -r downloads
}

# Each import of the Android libraries has the version LIBC or LIBC_N. It goes to bionic.c if that defines it, and otherwise to glibc.
print_symbol_versions() {
  nm -D -u android/*.so | awk '$2 ~ /@LIBC/ {print $2}' | sort -u | while IFS=@ read -r name version; do
    if grep -q "bionic_$name\b" "$here/runtime/bionic.c"; then
      printf '__asm__(".symver bionic_%s,%s@%s");\n' "$name" "$name" "$version"
    else
      printf '__asm__(".text; .globl to_%s; .type to_%s,@function; to_%s: jmp %s@PLT; .symver to_%s,%s@%s");\n' \
        "$name" "$name" "$name" "$name" "$name" "$name" "$version"
    fi
  done
}

compile_libraries() {
  local name
  rm -rf lib && cp -R android lib
  echo 'LIBC {}; LIBC_N {};' >versions
  print_symbol_versions | cat "$here/runtime/bionic.c" - |
    gcc -O1 -shared -fPIC -xc - -o lib/libc.so -Wl,-soname,libc.so,--version-script=versions -lm
  for name in m dl log android; do
    echo 'void nothing(void) {}' | gcc -shared -fPIC -xc - -o "lib/lib$name.so" -Wl,-soname,"lib$name.so",--version-script=versions
  done
  gcc -shared -fPIC "$here/runtime/appmodules.c" lib/libreactnative.so -o lib/libappmodules.so
}

compile_classes() {
  rm -rf classes
  find "$js/react-native/android/src" "$here/runtime/src" -name '*.java' -print0 |
    xargs -0 "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 --release 17 -nowarn -proc:none -d classes -cp "$ibid:jars/*"
}

bundle() {
  rm -rf app && cp -R "$here/app" "$here/bundle.mjs" .
  cp "$js"/test/support/{driver-commands,unobserved}.mjs app
  cp -RL "$js/../../examples/react-native" app/template
  node "$js/build-react-native.mjs" node_modules/@ibid/react-native
  (cd app/template && npm run --silent schema)
  node bundle.mjs
  node_modules/hermes-compiler/hermesc/linux64-bin/hermesc -w -O -emit-binary -out app.hbc app.js
}

hash_inputs() {
  local class_path
  IFS=: read -ra class_path <<<"$ibid"
  find -L "$js" "$js/../../examples/react-native" "${class_path[@]}" -name node_modules -prune -o -type f -print0 | sort -z | xargs -0 cksum | cksum
}

if ! cmp -s "$here/runtime/pom.xml" fetched.xml; then
  fetch_runtime
  cp "$here/runtime/pom.xml" fetched.xml
fi
if ! cmp -s "$here/package-lock.json" installed.json; then
  cp "$here"/{.npmrc,package.json,package-lock.json} .
  npm ci --loglevel=error
  cp package-lock.json installed.json
fi
# The tests of another JVM may be running the app, so it is replaced only if an input has changed.
inputs=$(hash_inputs)
if [[ ! -e built.sum || $inputs != "$(<built.sum)" ]]; then
  rm -f built.sum
  compile_libraries
  compile_classes
  bundle
  echo "$inputs" >built.sum
fi

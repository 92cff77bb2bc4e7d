#!/usr/bin/env bash
# android.sh API runs the release build of examples/android on a new emulator. API is a level as the SDK names it, such as 26 or 37.0.
# The app must exchange tasks with a server over TLS, and still show them offline after a kill. The logs stay in .ibid/android.
# It needs Gradle, curl, access to /dev/kvm on Linux, and the Android SDK's command-line tools with accepted licences in ANDROID_HOME.
set -euo pipefail

[[ $# = 1 && $1 =~ ^[0-9.]+$ ]] || { echo "usage: $0 API" >&2 && exit 2; }
api=$1
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
work=$root/.ibid/android
APP=com.example.tasks API_KEY=the-operator-key-of-the-tests TOKEN=PASTE_TOKEN EMULATOR_PORT=5580 TIMEOUT_SECONDS=600
export PATH=${ANDROID_HOME:?must name the Android SDK}/cmdline-tools/latest/bin:$ANDROID_HOME/platform-tools:$ANDROID_HOME/emulator:$PATH
export ANDROID_AVD_HOME=$work/avd ANDROID_SERIAL=emulator-$EMULATOR_PORT

fail() { echo "error: $1" >&2 && exit 1; }

# Repeats a command until it succeeds.
await() {
  local deadline=$((SECONDS + TIMEOUT_SECONDS))
  echo "waiting for: $*" >&2
  until "$@"; do
    [ $SECONDS -lt $deadline ] || fail "timed out waiting for: $*; see the logs in $work"
    sleep 2
  done
}

stop_jobs() {
  local job
  for job in $(jobs -r -p); do kill "$job" || echo "warning: the process $job has ended already" >&2; done
  wait
}

# Sets server to the id of the process, and port to its port.
start_server() {
  "$root/ibid" serve --data server --database tasks --http 127.0.0.1:0 --peer 127.0.0.1:0 --tls --dev-token $TOKEN --api-key $API_KEY > server.log 2>&1 &
  server=$!
  await grep -q -s '^ready ' server.log
  port=$(sed -n -E 's/^ready .*https?=[^ ]*:([0-9]+).*/\1/p' server.log)
}

execute_on_server() {
  curl --silent --show-error --fail --noproxy '*' --cacert server/ca.pem --header "Authorization: Bearer $API_KEY" \
    --header 'Content-Type: application/json' --data "{\"statement\": \"$1\"}" "https://127.0.0.1:$port/api/v5/store/execute"
}

server_has() { [[ $(execute_on_server 'SELECT title FROM tasks') = *"\"$1\""* ]]; }

build_app() {
  local assets=example/app/src/main/assets
  "$root/ibid" new example --template android
  mkdir wrapper
  echo "https://127.0.0.1:$port" > $assets/server.txt
  echo $TOKEN > $assets/token.txt
  cp server/ca.pem $assets
  # Any Gradle can write a wrapper in an empty project. The wrapper then fetches the version that the example names.
  touch wrapper/settings.gradle
  gradle --no-daemon --project-dir wrapper wrapper
  cp example/gradle/wrapper/gradle-wrapper.properties wrapper/gradle/wrapper
  wrapper/gradlew --no-daemon --project-dir example assembleRelease
}

has_booted() { [[ $(adb shell getprop sys.boot_completed 2>> adb.log) = 1* ]]; }

start_emulator() {
  local image="system-images;android-$api;google_apis"
  # The newest levels have their images with pages of 16 KB.
  [ "${api%%.*}" -lt 37 ] || image=${image}_ps16k
  if [ "$(uname -m)" = x86_64 ]; then image="$image;x86_64"; else image="$image;arm64-v8a"; fi
  sdkmanager --install emulator platform-tools "$image" < /dev/null > sdkmanager.log
  [[ $(adb devices) != *$ANDROID_SERIAL* ]] || fail "$ANDROID_SERIAL is running already; stop that emulator"
  avdmanager create avd --name ibid --device pixel --package "$image"
  # For a level with a minor version, older tools write the target android-0, with which the emulator does not boot.
  sed -i.bak "s/^target=.*/target=android-$api/" avd/ibid.ini
  emulator -avd ibid -port $EMULATOR_PORT -memory 4096 -gpu swiftshader_indirect -no-window -no-audio -no-boot-anim -no-snapshot > emulator.log 2>&1 &
  await has_booted
  adb logcat > logcat.log &
  # On a slow emulator, a dialog about an unresponsive launcher would cover the app.
  adb shell settings put global hide_error_dialogs 1
  adb shell settings put system screen_off_timeout 3600000
  adb shell wm dismiss-keyguard
}

# Succeeds if a view matches the pattern $1, and leaves all views in screen.log, one on each line. uiautomator exits with 0 also without a dump.
screen_has() {
  local dump=/data/local/tmp/screen.xml
  adb shell "rm -f $dump; uiautomator dump $dump; cat $dump" 2>> adb.log | tr '>' '\n' > screen.log && grep -q "$1" screen.log
}

tap() {
  local left top right bottom
  await screen_has "$1"
  read -r left top right bottom <<< "$(grep -m 1 "$1" screen.log | sed -e 's/.* bounds="\([^"]*\)".*/\1/' -e 's/[^0-9]/ /g')"
  adb shell input tap $(((left + right) / 2)) $(((top + bottom) / 2))
}

# Kills the app if it runs, and starts it.
restart_app() { adb shell am start -S -W -n $APP/.MainActivity; }

rm -rf "$work"
mkdir -p "$ANDROID_AVD_HOME"
cd "$work"
trap stop_jobs EXIT
start_server
build_app
start_emulator
adb reverse "tcp:$port" "tcp:$port"
adb install -g example/app/build/outputs/apk/release/app-release.apk
restart_app

execute_on_server "INSERT INTO tasks DOCUMENTS ({'_id': 'a', 'title': 'Milk', 'deleted': false})" > /dev/null
await screen_has 'text="Milk"'

# The keyboard's autocorrection leaves digits alone.
tap EditText
await screen_has 'EditText.* focused="true"'
adb shell input text 42
await screen_has 'text="42'
tap 'text="Add"'
await server_has 42

kill -KILL "$server"
restart_app
await screen_has 'text="Milk"'
await screen_has 'text="42"'
echo "The example has passed on API $api."

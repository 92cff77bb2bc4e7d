# Records what a server and a cluster of a release store, for ReleasedDataTest. It needs curl and zip. From the root of the repository:
#
#   bash dev/acceptance/src/test/resources/io/ibid/acceptance/releases/record.sh PATH/TO/THE/RELEASE/ibid VERSION
#
# | In VERSION.zip                       | Content                                                                          |
# | single/data, all.backup, demo.ibid   | a server's folder, a backup of its two databases, and an export of the main one  |
# | single/archive                       | that server's continuous archive, since 0.6.0                                    |
# | cluster/topics, objects, cluster.key | trimmed logs, checkpoints and attachments; the logs go on after the checkpoints  |
# | cluster/data                         | a replica's folder that is behind the log                                        |
# | */answers.tsv                        | path, statement or "-" for a GET, and the release's answer                       |
# | */operator.key, reader.key, *.bin    | the generated operator key, an API key, and the contents of the attachments      |
set -euo pipefail

ibid=$1 zip=$(cd "$(dirname "$0")" && pwd)/$2.zip
topic_files=$PWD/dev/acceptance/src/test/java/io/ibid/acceptance/releases/TopicFiles.java
# The feed posts to the server itself, which refuses, so its events stay pending. The test then receives them on this port.
url=http://127.0.0.1:14038
work=$(mktemp -d)
trap 'kill $(jobs -pr) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
export IBID_LAN_INTERFACES=none IBID_BLUETOOTH_ADAPTER=none

await() { until "$@"; do sleep 0.3; done; }
call() { curl -sS --fail-with-body -H "Authorization: Bearer $(<operator.key)" "$url$1" "${@:2}"; }
post() { call "$1" -H 'Content-Type: application/json' -d "$2"; }
run() { post "/$1/api/v5/store/execute" "{\"statement\": \"$2\"}" >/dev/null; }

start() {
  "$ibid" serve --data data --http "${url#http://}" --peer 127.0.0.1:0 "$@" >"$work/ready" 2>"$work/log" &
  server=$!
  await grep -q ^ready "$work/ready"
  if [ -f data/demo.operator-key ]; then mv data/demo.operator-key operator.key; fi
  [ -f operator.key ] || sed -n 's/^The API key of this server is \([^ ]*\) .*/\1/p' "$work/log" >operator.key # 0.6.0 prints it
}

stop() { kill $server && wait $server && rm "$work/ready"; }

attach() {
  printf "%$2s" "$1" >"$1.bin"
  local token
  token=$(call /api/v5/attachments/upload -F "file=@$1.bin" | tr '"' "'")
  run demo "INSERT INTO COLLECTION photos (photo ATTACHMENT) DOCUMENTS ({'_id': '$1', 'photo': ${token%\}}, 'metadata': {'name': '$1'}}})"
}

first_writes() {
  post /api/v5/databases '{"id": "shop"}' >/dev/null
  post /api/v5/keys '{"name": "reader", "role": "read", "expires": "never"}' | sed 's/.*"key":"\([^"]*\)".*/\1/' >reader.key
  post /api/v5/feeds "{\"name\": \"sales\", \"collection\": \"cars\", \"sink\": {\"type\": \"webhook\", \"url\": \"$url/sales\"}}" >/dev/null
  run demo "CREATE INDEX by_color ON cars (color)"
  run demo "INSERT INTO COLLECTION cars (trips COUNTER, place REGISTER) DOCUMENTS ({'_id': 'c1', 'color': 'grün', 'trips': 2,\
 'place': {'x': 1.5}, 'owner': {'name': 'ann', 'phone': null}, 'tags': [1, 'two', true]}), ({'_id': {'shop': 'north', 'n': 2}, 'color': 'red'}),\
 ({'_id': 'deleted', 'color': 'red'})"
  run demo "DELETE FROM cars WHERE _id = 'deleted'"
  run shop "INSERT INTO orders DOCUMENTS ({'_id': 1, 'dish': 'soup'})"
  attach small 1000
}

second_writes() {
  attach large 270000 # above 256 KiB, so a cluster keeps it in the object store
  run demo "ALTER SYSTEM SET days_between_reaping = 3"
  post /api/v5/auth/revocations '{"filter": "userID = :u", "args": {"u": "eve"}, "reason": "lost tablet"}' >/dev/null
}

last_writes() {
  run demo "UPDATE COLLECTION cars (trips COUNTER) APPLY trips INCREMENT BY 3 WHERE _id = 'c1'"
  run demo "UPDATE cars SET owner.name = 'bob' UNSET tags WHERE _id = 'c1'"
  run demo "INSERT INTO cars DOCUMENTS ({'_id': 'last', 'color': 'red'})"
  run shop "INSERT INTO orders DOCUMENTS ({'_id': 2, 'dish': 'tea'})"
}

ask() { printf '%s\t%s\t%s\n' "/$1/api/v5/store/execute" "$2" "$(post "/$1/api/v5/store/execute" "{\"statement\": \"$2\"}")"; }

record_answers() {
  ask demo "SELECT * FROM cars ORDER BY _id"
  ask demo "SELECT _id FROM cars WHERE color = 'red' ORDER BY _id"
  ask demo "SELECT * FROM COLLECTION cars (trips COUNTER, place REGISTER) WHERE _id = 'c1'"
  ask demo "SELECT * FROM COLLECTION photos (photo ATTACHMENT) ORDER BY _id"
  ask demo "SELECT * FROM system:indexes"
  ask demo "SHOW days_between_reaping"
  ask shop "SELECT * FROM orders ORDER BY _id"
  for path in /api/v5/keys /api/v5/auth/revocations; do printf '%s\t-\t%s\n' $path "$(call $path)"; done
} >answers.tsv

mkdir "$work/single" && cd "$work/single"
start --archive archive --archive-sync
first_writes
second_writes
last_writes
record_answers
"$ibid" backup all.backup --url $url --api-key "$(<operator.key)"
"$ibid" export demo.ibid --url $url --api-key "$(<operator.key)"
stop

mkdir "$work/cluster" && cd "$work/cluster"
"$ibid" kafka --data "$work/kafka" --port 14039 >"$work/kafka.log" &
await grep -q ^ready "$work/kafka.log"
head -c 32 /dev/urandom >cluster.key
cluster=(--kafka 127.0.0.1:14039 --cluster-key cluster.key --object-store objects)
start "${cluster[@]}" --checkpoint-interval 1
first_writes
sleep 5 # for a checkpoint
second_writes
sleep 5 # for another, behind which the log is trimmed
stop
cp -R data "$work/behind"
start "${cluster[@]}"
last_writes
record_answers
stop
rm -r data && mv "$work/behind" data
java -cp "$(tr -d '\n' <"$(ls -t "$(dirname "$ibid")"/.ibid/run/*/classpath | head -1)")" "$topic_files" 127.0.0.1:14039 topics

cd "$work"
zip -qr "$zip" single cluster -x '*/LOG*' '*/ibid_reserve'

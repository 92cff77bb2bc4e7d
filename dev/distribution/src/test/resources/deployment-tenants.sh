# The parts of DeploymentTest's story about two tenants that are on no page. The test calls them between the pages' steps,
# with the functions of deployment-machine.sh. The tenant shop has a connector, and both have a feed.

fail() { echo "FAILED: $*" >&2 && return 1; }
sql() { psql --no-psqlrc --quiet --tuples-only --no-align -v ON_ERROR_STOP=1 "$@"; }
dishes() { ibid dql --database "$1" --format json "SELECT dish FROM meals ORDER BY _id" "${@:2}" | tr -d '\n'; }
connector_state() { ibid connectors show shop --database shop --format json "$@" | grep -oE '"state":"(copying|streaming|paused|failing|halted)"'; }

# The proxy's certificate stands for one that everybody trusts.
start_proxy() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout proxy.key -out proxy.pem -subj /CN=proxy \
    -addext subjectAltName=DNS:localhost 2> /dev/null
  "$NGINX" -p "$PWD" -c nginx.conf -e stderr > "$ROOT/run/nginx.log" 2>&1 &
  export IBID_URL_CA=$PWD/proxy.pem
  await_output 'curl -sS --cacert proxy.pem $IBID_URL/ready' '{"status":"ready"}'
}

start_device() {
  ibid peer --data "$1" --database "$2" --subscribe "SELECT * FROM orders" --subscribe "SELECT * FROM meals" --http "127.0.0.1:$DEVICE_PORT" \
    --api-key "$TILL_KEY" "${@:3}" > "$ROOT/run/$1.log" 2>&1 &
  device=$!
}

on_device() { env -u IBID_URL_CA ibid dql --url "http://127.0.0.1:$DEVICE_PORT" --api-key "$TILL_KEY" --format json "$1"; }
stop_device() { kill "$device" && { wait "$device" || true; }; }

fill_tenants() {
  echo 'COLLECTION meals (dish STRING);' > tenant.dql
  for tenant in shop cafe; do ibid schema set tenant.dql --database $tenant; done
  openssl rand -hex 16 > postgres-password
  sql -c "CREATE ROLE ibid LOGIN REPLICATION PASSWORD '$(cat postgres-password)'" \
    -c "CREATE TABLE meals (id int PRIMARY KEY, dish text, password_hash text)" \
    -c "INSERT INTO meals VALUES (1, 'stew', 'hash-of-a-password')"
  ibid connectors setup shop --table meals | sql > /dev/null
  local create=(ibid connectors create shop --database shop --postgres "postgresql://ibid@127.0.0.1:$PGPORT/$PGDATABASE"
    --password-file postgres-password)
  if "${create[@]}" --table meals; then fail "the connector syncs password_hash"; fi
  echo 'tables: {meals: {omit: [password_hash]}}' > shop.yaml
  "${create[@]}" --config shop.yaml
  await_output 'dishes shop' '{"dish":"stew"}'
  for tenant in shop cafe; do
    ibid feeds create orders --database $tenant --collection meals --webhook "http://127.0.0.1:$WEBHOOK_PORT/$tenant" > $tenant.feed
  done
  sql -c "ALTER TABLE meals ADD totp text DEFAULT 'seed-of-a-totp'"
  order shop 2 tart
  order cafe 1 mocha
}

# Writes a meal with a tenant's own key, and waits until it has reached the feed's receiver.
order() {
  ibid dql --database "$1" --api-key "$(cat "$1.key")" "INSERT INTO meals DOCUMENTS ({'_id': $2, 'dish': '$3'})"
  await_output "grep -q '^/$1 .*$3' webhook.txt && echo sent" sent
}

# Starts a device that must be refused, and must receive nothing.
try_device() {
  start_device "$@"
  await_output "grep -qE 'WARN|ERROR' $ROOT/run/$1.log && echo refused" refused
  await_output 'on_device "SELECT count(*) AS n FROM orders"' '{"n":0}'
  await_output 'on_device "SELECT count(*) AS n FROM meals"' '{"n":0}'
  stop_device
}

visit_as_strangers() {
  local ports base database collection method path
  ports=$(ss -Hltnp | grep "pid=$(< "$ROOT/run/ibid.pid")," | awk '{ sub(/.*:/, "", $4); print $4 }' | sort)
  [ "$ports" = "$(printf '%s\n' "$PROXIED_PORT" "$PEER_PORT" | sort)" ] || fail "the server listens on $ports"

  if dishes shop --api-key "$(cat cafe.key)"; then fail "a tenant's key opens another tenant"; fi
  if dishes shops --api-key "$(cat cafe.key)"; then fail "a tenant's key opens the main database"; fi
  try_device stranger-of-the-proxy shops --connect "$IBID_URL" --ca proxy.pem --dev-token open-sesame
  try_device stranger-of-the-peer-port shops --connect "127.0.0.1:$PEER_PORT"
  try_device ann-at-a-tenant cafe --connect "$IBID_URL/cafe" --ca proxy.pem --login "staff:$TOKEN"

  for base in "$IBID_URL" "http://127.0.0.1:$PROXIED_PORT"; do
    for database in "" /shop /cafe; do
      if [ -z "$database" ]; then collection=orders; else collection=meals; fi
      while read -r method path; do
        curl -sS --max-time 30 --cacert proxy.pem -X "$method" -H 'Content-Type: application/json' \
          -d "{\"statement\": \"SELECT * FROM $collection\"}" -w "\nstatus %{http_code} $method $path\n" "$base$database$path"
      done < routes.txt
    done
  done > stranger.txt
}

# The copy has the operator key and the encryption key, and is never released.
use_a_restored_copy() {
  local slot sent copy on_copy=(--url "http://127.0.0.1:$COPY_PORT")
  await_archive
  slot=$(sql -c "SELECT slot_name, active_pid FROM pg_replication_slots")
  sent=$(cat webhook.txt)
  ibid restore --archive "$ROOT/var/archive/ibid" --data copy --encryption-key "$ROOT/etc/ibid-key/data.key"
  env -u IBID_URL -u IBID_URL_CA ibid serve --data copy --database shops --encryption-key "$ROOT/etc/ibid-key/data.key" \
    --api-key-file "$ROOT/etc/ibid/api-key" --http "127.0.0.1:$COPY_PORT" --peer 127.0.0.1:0 > "$ROOT/run/copy.log" 2>&1 &
  copy=$!
  (
    unset IBID_URL_CA
    await_output 'dishes shop "${on_copy[@]}"' '{"dish":"stew"}{"dish":"tart"}'
    ibid dql --database shop "${on_copy[@]}" "DELETE FROM meals WHERE true"
    ibid dql --database cafe "${on_copy[@]}" "DELETE FROM meals WHERE true"
    await_output 'connector_state "${on_copy[@]}"' '"state":"halted"'
    ibid connectors delete shop --database shop --force "${on_copy[@]}"
  )
  kill "$copy" && wait "$copy"

  [ "$(cat webhook.txt)" = "$sent" ] || fail "the copy has called the webhook"
  [ "$(sql -c "SELECT slot_name, active_pid FROM pg_replication_slots")" = "$slot" ] || fail "the copy has used the slot"
  order shop 3 flan
  await_output 'sql -c "SELECT string_agg(dish, chr(32) ORDER BY id) FROM meals"' 'stew tart flan'
}

await_archive() {
  for tenant in shop cafe; do
    await_output "ibid doctor --database $tenant --format json | grep -o 'archiveLagMs.:[0-9]*' || true" 'archiveLagMs":0'
  done
}

check_that_all_has_returned() {
  await_output connector_state '"state":"halted"'
  ibid connectors resync shop --database shop --keep postgres
  sql -c "INSERT INTO meals VALUES (4, 'bun', 'hash-of-a-password')"
  order shop 5 roll
  order cafe 2 latte
  await_output 'dishes shop' '{"dish":"stew"}{"dish":"tart"}{"dish":"flan"}{"dish":"bun"}{"dish":"roll"}'
  await_output 'dishes cafe' '{"dish":"mocha"}{"dish":"latte"}'
  await_output 'sql -c "SELECT string_agg(dish, chr(32) ORDER BY id) FROM meals"' 'stew tart flan bun roll'
  start_device new-till shops --connect "$IBID_URL" --ca proxy.pem --login "staff:$TOKEN"
  await_output 'on_device "SELECT dish FROM orders"' '{"dish":"soup"}'
  stop_device

  for database in shops shop cafe; do
    ibid dql --database $database --format json "SELECT * FROM orders"
    ibid dql --database $database --format json "SELECT * FROM meals"
    ibid dql --database $database --format json "SELECT * FROM connector_rejections"
    ibid audit --database $database --format json
  done > documents.txt
  printf '%s\n' "$TOKEN" "$IBID_API_KEY" hash-of-a-password seed-of-a-totp > secrets.txt
  awk 1 postgres-password shop.key cafe.key "$ROOT/etc/ibid/webhook-secret" "$ROOT/etc/ibid-key/data.key" >> secrets.txt
}

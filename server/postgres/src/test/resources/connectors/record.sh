#!/bin/sh
# Records the fixture of ReleasedConnectorTest into the folder $1: a server's data folder, and a dump of its PostgreSQL.
# The environment has IBID (the release's command), HTTP_PORT (a free port), and libpq's variables for the superuser of an
# empty PostgreSQL on loopback.
set -eu

out=$(cd "$1" && pwd)
work=$(mktemp -d)
cd "$work"
export IBID_URL="http://127.0.0.1:$HTTP_PORT" IBID_API_KEY=key-of-the-recording
sql() { psql --quiet --tuples-only --no-align -v ON_ERROR_STOP=1 "$@"; }
await() { until "$@" 2> /dev/null | grep -q "$pattern"; do sleep 1; done; }

echo password-of-the-recording > password
sql <<SQL
CREATE ROLE ibid LOGIN REPLICATION PASSWORD '$(cat password)';
CREATE TABLE stock (id int PRIMARY KEY, shelf int NOT NULL, price int CONSTRAINT cheap CHECK (price < 100), cost int);
CREATE TABLE orders (id int PRIMARY KEY, shop text, item int REFERENCES stock);
INSERT INTO stock VALUES (1, 10, 3, 2);
INSERT INTO orders VALUES (1, 'north', 1);
SQL
echo 'tables: {stock: {counters: [shelf], omit: [cost]}, orders: {id: [shop, id]}}' > shop.yaml
$IBID connectors setup shop --config shop.yaml | sql

$IBID serve --data data --database demo --http "127.0.0.1:$HTTP_PORT" --peer 127.0.0.1:0 --api-key "$IBID_API_KEY" > server.log 2>&1 &
server=$!
trap 'kill $server 2> /dev/null || true' EXIT
pattern='^ready' await cat server.log
$IBID connectors create shop --config shop.yaml --postgres "postgresql://ibid@127.0.0.1:$PGPORT/$PGDATABASE" --password-file password
pattern=streaming await $IBID connectors show shop

# One write is applied, one is rejected, one waits, and the last is pending.
$IBID dql "UPDATE stock APPLY shelf INCREMENT BY -1"
$IBID dql "UPDATE stock SET price = 200"
$IBID dql "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north', 'id': 2}, 'item': 2})"
pattern=waiting await $IBID dql "SELECT state FROM connector_rejections"
sql -c 'ALTER ROLE ibid NOLOGIN' -c "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'ibid'"
$IBID dql "UPDATE stock APPLY shelf INCREMENT BY -2"
kill $server
wait $server

pg_dump --no-owner --no-privileges | sed '/^\\\(un\)\{0,1\}restrict /d; /^--/d; /^$/d' > "$out/postgres.sql"
rm data/demo/ibid_reserve data/demo/ditto_store/LOG    # padding, and diagnostics
jar --create --no-manifest --file "$out/data.zip" -C data/demo .
rm -r "$work"

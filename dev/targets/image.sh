#!/usr/bin/env bash
# Builds the container image, and checks that a server of it survives the loss of its data volume. It needs Docker, Maven and a JDK 25 or newer.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
work=$PWD/.ibid/image
rm -rf "$work"
./ibid package --out "$work"
name=ibid-image-$$
docker build --file examples/deploy/Containerfile --tag "$name" "$work"

key=$(openssl rand -hex 16)
volumes=(--volume "$name-data:/var/lib/ibid" --volume "$name-archive:/var/archive/ibid")

finish() {
  docker logs "$name" > "$work/server.log" 2>&1 || true
  docker rm --force "$name"
  docker volume rm --force "$name-data" "$name-archive"
  docker image rm "$name"
}
trap finish EXIT

# Runs a command of Ibid against the server, from inside its container.
ask() { docker exec "$name" ibid "$@" --url https://127.0.0.1:4080 --ca /var/lib/ibid/ca.pem --api-key "$key"; }

await() {
  local deadline=$((SECONDS + 120))
  until "$@"; do
    ((SECONDS < deadline)) || { echo "error: still fails after two minutes: $*" >&2 && exit 1; }
    sleep 1
  done
}

start() {
  docker run --detach --name "$name" --env "IBID_OPERATOR_KEY=$key" "${volumes[@]}" "$name"
  await ask status
}

is_archived() { [[ $(ask doctor --format json) = *'"archiveLagMs":0'* ]]; }

start
ask dql "INSERT INTO menu DOCUMENTS ({'_id': 1, 'name': 'pie'})"
await is_archived
docker rm --force "$name"
docker volume rm "$name-data"

docker run --rm "${volumes[@]}" "$name" restore --archive /var/archive/ibid --data /var/lib/ibid
start
ask hold release
[ "$(ask dql --format json 'SELECT name FROM menu')" = '{"name":"pie"}' ]

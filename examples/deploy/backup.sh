#!/bin/sh
# Backs up all databases of a running server into the folder $1, links latest.backup to the new file, and then deletes old backups.
# The environment has IBID_URL, IBID_URL_CA and KEEP_DAYS.
set -eu

# Only the operator key backs up every database.
IBID_API_KEY=$(cat /etc/ibid/api-key)
export IBID_API_KEY

cd "$1"
file=$(date -u +%Y-%m-%dT%H%M%SZ).backup
/opt/ibid/bin/ibid backup "$file"
ln -sf "$file" latest.backup
find . -maxdepth 1 -type f -name '*Z.backup*' ! -name "$file" -mmin "+$((KEEP_DAYS * 24 * 60))" -delete

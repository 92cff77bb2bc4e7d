#!/bin/sh
# Backs up a running server into the folder $1, links latest.backup to the new file, and then deletes old backups.
# The environment has IBID_URL, IBID_URL_CA, IBID_API_KEY and KEEP_DAYS.
set -eu

cd "$1"
file=$(date -u +%Y-%m-%dT%H%M%SZ).backup
/opt/ibid/bin/ibid backup "$file"
ln -sf "$file" latest.backup
find . -maxdepth 1 -type f -name '*Z.backup*' ! -name "$file" -mmin "+$((KEEP_DAYS * 24 * 60))" -delete

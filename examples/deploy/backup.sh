#!/bin/sh
# Backs up a running server into the folder $1, links latest.backup to the new file, and then deletes old backups.
# The environment has IBID_API_KEY, SERVER (the options --url and --ca) and KEEP_DAYS.
set -eu

cd "$1"
file=$(date -u +%Y-%m-%dT%H%M%SZ).backup
# shellcheck disable=SC2086 # SERVER holds several words
/opt/ibid/bin/ibid backup "$file" $SERVER
ln -sf "$file" latest.backup
find . -maxdepth 1 -type f -name '*Z.backup*' ! -name "$file" -mmin "+$((KEEP_DAYS * 24 * 60))" -delete

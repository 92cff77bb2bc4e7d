#!/bin/sh
set -eu
python3 -c 'import sqlite3, sys; sys.exit(127 if sys.version_info < (3, 15) else 0)'
cp -R ../../../../../sdks/python/src/ibid "$1"
python3 -m pip install --quiet --disable-pip-version-check --target "$1" cbor2
install reads.py "$1/reads"

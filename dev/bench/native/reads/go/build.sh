#!/bin/sh
set -eu
CC=${CC:-gcc} CGO_ENABLED=1 go build -buildvcs=false -tags libsqlite3 -o "$1/reads" .

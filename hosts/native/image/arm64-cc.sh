#!/usr/bin/env bash
# The C compiler of the builder for arm64. The builder compiles and runs small programs that print constants and the layouts of C structures.
# This script turns each of them into a script that runs the program under qemu.
set -euo pipefail

output='' previous=''
for argument; do
  [ "$previous" != -o ] || output=$argument
  previous=$argument
done
[ -n "$output" ] || exec aarch64-linux-gnu-gcc "$@"

aarch64-linux-gnu-gcc "$@" -static
mv "$output" "$output.arm64"
cat >"$output" <<'SCRIPT'
#!/bin/sh
exec qemu-aarch64 "$0.arm64"
SCRIPT
chmod +x "$output"

#!/usr/bin/env bash
# platforms.sh FOLDER... compares unpacked archives of the library for C, on Linux x64. For each, it prints the sizes and the median processor time of
# five processes that open a database with one document and read that. The times for Windows and Arm include Wine and qemu, but not Wine's server.
set -euo pipefail
export LC_ALL=C.UTF-8
TIMEFORMAT='%U %S'

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

megabytes() { wc -c | awk '{ printf "%.1f", $1 / 1e6 }'; }

first_row_seconds() {
  local cc=cc run=(./first-row)
  cd "$(mktemp -d -p "$work")"
  cp -R "$1"/lib/. .
  if [ -f ibid.dll ]; then
    cc=x86_64-w64-mingw32-gcc-posix run=("$here/../../targets/windows.sh" run ./first-row.exe)
  elif [[ $(readelf --file-header libibid.so) == *AArch64* ]]; then
    cc=aarch64-linux-gnu-gcc run=("$here/../../targets/arm64.sh" run ./first-row)
  fi
  $cc -std=c2x -I "$1/include" "$here/first_row.c" -L . -libid "-Wl,--allow-shlib-undefined,-rpath,$PWD" -o first-row
  "${run[@]}" '{"query": "INSERT INTO cars DOCUMENTS ({})"}' >answer
  for _ in 1 2 3 4 5; do
    { time "${run[@]}" '{"query": "SELECT * FROM cars"}' >answer 2>&3; } 3>&2 2>>durations
    grep -q _id answer
  done
  awk '{ printf "%.2f\n", $1 + $2 }' durations | sort -n | sed -n 3p
}

shopt -s inherit_errexit
echo '| Library | Packed, MB | Unpacked, MB | First row, s CPU |'
echo '|---|---|---|---|'
for folder; do
  folder=$(realpath "$folder")
  seconds=$(first_row_seconds "$folder")
  echo "| ${folder##*/} | $(tar -c -z -C "$folder" . | megabytes) | $(tar -c -C "$folder" . | megabytes) | $seconds |"
done

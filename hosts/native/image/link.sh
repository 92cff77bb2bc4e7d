#!/usr/bin/env bash
# link.sh IMAGE OUTPUT ARGUMENT... links the object file in the folder IMAGE, which compile.sh has printed, with the JDK's C libraries and
# with src/c. The arguments are for gcc, and name the C code that calls the runtime. IBID_IMAGE_PLATFORM must be as it was for compile.sh.
set -euo pipefail
# shellcheck source=requirements.sh
. "$(dirname "${BASH_SOURCE[0]}")/requirements.sh"
export LC_ALL=C.UTF-8

image=$1 output=$2
choose_target
jdk_libraries=("$target_jdk"/lib/lib{java,net,nio,zip,extnet}.so)
[ ! -e "$target_jdk/lib/libz.so" ] || jdk_libraries+=("$target_jdk/lib/libz.so")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# The cross compiler is GCC 12, which knows C23 only as c2x.
flags=(-std=c2x -O2 -Wall -Wextra -fPIC -fstack-protector-strong -pthread "-I$image_jdk/include" "-I$image_jdk/include/linux"
  "-I$image_folder/../include" "-I$image_folder/../src/main/c" "-I$image_folder/src/c" "-ffile-prefix-map=${image_folder%/*}=.")

(cd "$work" && "${tools}gcc" -c -fvisibility=hidden "${flags[@]}" "-I$image/include" "$image_folder"/src/c/*.c)

# A function runtime_NAME of src/c replaces NAME, mostly a function of the C library, for the JDK and for the image.
"${tools}nm" --defined-only --extern-only --format=posix "$work"/*.o | sed -n -E 's/^runtime_([^ ]*) .*/\1/p' >"$work/redirected"
"$image_jdk/bin/java" -XX:TieredStopAtLevel=1 "$image_folder/src/link/StaticJdk.java" "$work" "${jdk_libraries[@]}"
(cd "$work" && "${tools}gcc" -c jdk.s)
sed 's/.*/& runtime_&/' "$work/redirected" >"$work/renamed"
"${tools}objcopy" --redefine-syms="$work/renamed" "$image/image.o" "$work/image.o"

# The JDK's libraries name all functions of a JVM, and the image names native methods of further libraries. Calling one throws an error.
symbols() { "${tools}nm" "$1" --format=posix "$work"/*.o | awk '$1 ~ /^(JVM|Java)_/ { print $1 }' | sort -u; }
{
  echo '#include "unlinked.h"'
  comm -23 <(symbols --undefined-only) <(symbols --defined-only) | sed 's/.*/UNLINKED(&)/'
} >"$work/unlinked-functions.c"

mapfile -t system_libraries <"$work/jdk.libraries"
"${tools}gcc" "${flags[@]}" -o "$output" "${@:3}" "$work/unlinked-functions.c" "$work"/*.o -Xlinker -T -Xlinker "$work/jdk.ld" \
  -Wl,--as-needed "${system_libraries[@]}" -lm -ldl -lrt -Wl,--no-undefined,--gc-sections,-z,noexecstack,-z,separate-code,-z,text,-z,relro,-z,now

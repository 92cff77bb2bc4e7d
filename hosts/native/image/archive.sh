#!/usr/bin/env bash
# archive.sh VERSION CLASS_PATH FOLDER [PLATFORM] builds the native library, and writes the files of its archive into the new folder FOLDER.
# The names of its functions, for profilers and debuggers, go to FOLDER.symbols/libibid.so.debug. The platform is linux-x64 or linux-arm64.
set -euo pipefail
export IBID_IMAGE_PLATFORM=${4:-linux-x64}
# shellcheck source=requirements.sh
. "$(dirname "${BASH_SOURCE[0]}")/requirements.sh"

version=$1 folder=$3
host=${image_folder%/*}
root=$host/../..
check_image_requirements "$image_platform"
choose_target

# Jackson and JetBrains' annotations serve only Java apps.
class_path=$(tr ':' '\n' <<<"$2" | grep -v -E '/(jackson-[^/]*|annotations-[^/]*)\.jar$' | paste -s -d : -)
for library in $(tr ':' '\n' <<<"$class_path" | sed -n -E 's|.*/([a-z0-9]+)-[^/]*\.jar$|\1|p' | grep -v -x ibid); do
  grep -q -F "\`$library-" "$image_folder/archive/licenses/README.md" || lack "hosts/native/image/archive/licenses/README.md lacks the library $library"
done
read -r -a options <<<"${IBID_IMAGE_OPTIONS:-}"
image=$("$image_folder/compile.sh" "$class_path" "${options[@]}")

echo "linking libibid.so" >&2
rm -rf "$folder" "$folder.symbols"
mkdir -p "$folder.symbols"
cp -r "$image_folder/archive" "$folder"
"$image_folder/link.sh" "$image" "$folder/lib/libibid.so" -shared "$host"/src/main/c/*.c \
  -Wl,-soname,libibid.so,-z,nodelete,--build-id=sha1 -Xlinker "--version-script=$host/src/main/c/exports.map"
"${tools}objcopy" --only-keep-debug "$folder/lib/libibid.so" "$folder.symbols/libibid.so.debug"
chmod a-x "$folder.symbols/libibid.so.debug"
"${tools}objcopy" --strip-all --add-gnu-debuglink="$folder.symbols/libibid.so.debug" "$folder/lib/libibid.so"

cp -r "$host/include" "$root/LICENSE" "$folder"
cp "$root"/dev/distribution/src/archive/licenses/{MIT,BSD-3-Clause,Unicode}.txt "$folder/licenses"
cp "$root/LICENSE" "$folder/licenses/Apache-2.0.txt"
cp -r -L --no-preserve=mode "$image_jdk/legal/java.base" "$folder/licenses/openjdk"
[ "$target_jdk" = "$image_jdk" ] || cp -r -L --no-preserve=mode "$target_jdk/legal/java.base" "$folder/licenses/openjdk/arm64"

glibc=$("${tools}nm" -D --undefined-only "$folder/lib/libibid.so" | sed -n 's/.*@GLIBC_\([0-9.]*\)$/\1/p' | sort -V | tail -n 1)
jdk=$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$image_jdk/release" "$target_jdk/release" | uniq | paste -s | sed 's/\t/ and /')
processor=x86-64-v2
[ "$image_platform" = linux-x64 ] || processor='ARMv8.0 in 64-bit mode'
sed -i -e "s/@VERSION@/$version/g" -e "s/@GLIBC@/$glibc/g" -e "s/@JDK@/$jdk/g" -e "s/@PROCESSOR@/$processor/g" \
  "$folder"/{README.md,licenses/README.md,lib/pkgconfig/ibid.pc,lib/cmake/ibid/ibid-config-version.cmake}

#!/bin/sh
# Writes a cache of Ibid's classes, with which bin/ibid starts faster. Run it again after an update of Java or Ibid.
set -u

root=$(CDPATH='' cd -P -- "$(dirname -- "$0")/.." && pwd) || exit 1
# shellcheck source=java.sh
. "$root/libexec/java.sh"

find_java java || fail "Ibid needs Java 21 or newer, and found none in JAVA_HOME, PATH or the usual places; install it, or set JAVA_HOME" 2
use_utf8_locale
write_class_cache "$root/libexec" "$root/lib" "$root/lib/*" || fail "the Java in $java_home could not write a class cache; Ibid runs without one"
echo "$class_cache"

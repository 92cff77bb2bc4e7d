/**
 * The effects of an application's database that the Java SDK and the native library share: its directory, its ports and
 * radios, and its disk usage. The rules are in {@code io.ibid.runtime}.
 */
@NullMarked
package io.ibid.peer.app;

import org.jspecify.annotations.NullMarked;

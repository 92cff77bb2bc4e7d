/** The rows {@code cold/*}: what an application meets in a fresh JVM with default flags, through the public SDK. */
@NullMarked
package io.ibid.bench.cold;

import org.jspecify.annotations.NullMarked;

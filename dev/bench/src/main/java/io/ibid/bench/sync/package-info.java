/**
 * The cost of sync between two processes, over TCP on loopback. This process sends, and another with 256 MiB of heap
 * receives. Both have stores on disk. A tap between the two counts the bytes.
 */
@NullMarked
package io.ibid.bench.sync;

import org.jspecify.annotations.NullMarked;

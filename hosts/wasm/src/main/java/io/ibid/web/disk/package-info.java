/**
 * Stores a database in three files of the host, on OPFS, on Node's {@code fs} or in memory.
 * {@link io.ibid.web.disk.DatabaseFolder} is the entry point, and {@code Volume} explains the layout. Everything here
 * is confined to the worker's thread.
 */
@NullMarked
package io.ibid.web.disk;

import org.jspecify.annotations.NullMarked;

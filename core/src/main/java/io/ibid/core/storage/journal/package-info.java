/**
 * A write-ahead log: what was appended is durable after a {@link io.ibid.core.storage.journal.Journal#sync}, until it
 * has found its place in files of its own.
 *
 * <p>Knows nothing of what the entries mean. Its files are described in docs/internals/journal.md, byte by byte.
 */
@NullMarked
package io.ibid.core.storage.journal;

import org.jspecify.annotations.NullMarked;

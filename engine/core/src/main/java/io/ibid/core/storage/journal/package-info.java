/**
 * A write-ahead log. An appended entry is durable after a {@link io.ibid.core.storage.journal.Journal#sync}, and is
 * kept until its owner has flushed it to other files.
 *
 * <p>The entries are opaque to the journal. docs/internals/journal.md describes its files byte by byte.
 */
@NullMarked
package io.ibid.core.storage.journal;

import org.jspecify.annotations.NullMarked;

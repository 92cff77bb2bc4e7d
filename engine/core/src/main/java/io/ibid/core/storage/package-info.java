/**
 * The ordered key-value interface on which a database is built, and its in-memory implementation.
 *
 * <p>Keys and values are byte arrays, and keys are ordered as unsigned bytes. There is one writer at a time, and any
 * number of snapshot readers. A batch is atomic, and is durable once a later {@link io.ibid.core.storage.Storage#sync}
 * has returned.
 */
@NullMarked
package io.ibid.core.storage;

import org.jspecify.annotations.NullMarked;

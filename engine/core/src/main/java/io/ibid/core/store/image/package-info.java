/**
 * The state of the store after one batch: a snapshot, and the classes that read its tables.
 *
 * <p>{@link io.ibid.core.store.image.Image} is the entry point. Each table other than the documents has a class here:
 * the change index, the commit chain, resume tokens, acknowledgements, evictions, attachments, indexes and metadata.
 *
 * <p>Every other subpackage but {@code record} reads through these classes. Nothing here decides a change or writes to
 * the storage.
 */
@NullMarked
package io.ibid.core.store.image;

import org.jspecify.annotations.NullMarked;

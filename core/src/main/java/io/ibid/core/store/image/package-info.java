/**
 * The store behind one batch: a snapshot, and how its tables are read.
 *
 * <p>{@link io.ibid.core.store.image.Image} is where all of them meet. What stands beside the documents has a class of
 * its own here: changes in their order, the commit chain, resume tokens, acknowledgements, evictions, attachments,
 * indexes, metadata.
 *
 * <p>Read by every other subpackage; nothing here decides or writes a batch.
 */
@NullMarked
package io.ibid.core.store.image;

import org.jspecify.annotations.NullMarked;

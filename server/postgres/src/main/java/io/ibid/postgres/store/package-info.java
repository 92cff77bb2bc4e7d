/** What a connector keeps in Ibid's store: its feed, its checkpoint, its configuration and the documents that it writes. */
@NullMarked
package io.ibid.postgres.store;

import org.jspecify.annotations.NullMarked;

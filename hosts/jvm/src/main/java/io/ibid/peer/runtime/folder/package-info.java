/**
 * The folder of a database: who may open it, where it was, and the files that are no part of the store.
 *
 * <p>Entry point: {@link io.ibid.peer.runtime.folder.DatabaseDirectory}. One process holds the lock; a folder that was
 * copied or restored is found out, because two devices must not write as one; whatever must survive a power cut is
 * written by {@link io.ibid.peer.disk.DurableFile}.
 */
@NullMarked
package io.ibid.peer.runtime.folder;

import org.jspecify.annotations.NullMarked;

/**
 * The folder of a database: its lock, the detection of copies, and the files that are not part of the store.
 *
 * <p>Begin with {@link io.ibid.peer.runtime.folder.DatabaseDirectory}. One process holds the lock. A folder that was
 * copied or restored is detected, because two devices must not write as the same actor. Every small file that must
 * survive a power cut is written by {@link io.ibid.peer.disk.DurableFile}.
 */
@NullMarked
package io.ibid.peer.runtime.folder;

import org.jspecify.annotations.NullMarked;

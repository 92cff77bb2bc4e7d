/**
 * Backup and restore. {@link io.ibid.peer.runtime.backup.BackupWriter} streams databases into an archive,
 * {@link io.ibid.peer.runtime.backup.BackupFile} verifies one, and {@link io.ibid.peer.runtime.backup.Restore} restores
 * its databases. The format is in docs/internals/storage.md.
 */
@NullMarked
package io.ibid.peer.runtime.backup;

import org.jspecify.annotations.NullMarked;

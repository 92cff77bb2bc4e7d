/**
 * Backup and restore. {@link io.ibid.server.backup.BackupWriter} streams databases into an archive,
 * {@link io.ibid.server.backup.BackupFile} verifies one, and {@link io.ibid.server.backup.Restore} restores
 * its databases. The format is in docs/internals/storage.md.
 */
@NullMarked
package io.ibid.server.backup;

import org.jspecify.annotations.NullMarked;

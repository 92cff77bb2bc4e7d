/**
 * The system collections that show the state of sync to users; docs/reference/system-collections.md describes their
 * rows. {@link io.ibid.core.sync.status.SyncStatus} is the entry point. Sync itself never reads these rows.
 */
@NullMarked
package io.ibid.core.sync.status;

import org.jspecify.annotations.NullMarked;

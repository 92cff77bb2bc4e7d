package io.ibid.peer.runtime;

import io.ibid.core.database.DiskQuota;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.record.Keys;
import io.ibid.peer.runtime.attachment.AttachmentStore;
import io.ibid.peer.runtime.folder.DatabaseDirectory;

/**
 * Sets a database's {@link DiskQuota}, and measures the data that counts towards it: the store and the attachments. The
 * journal, logs and scratch files do not count, because the database's users cannot delete them. Any thread but the
 * loop's.
 */
public final class DiskQuotaControl {
    private final DiskQuota quota;
    private final DatabaseDirectory directory;
    private final AttachmentStore attachments;

    DiskQuotaControl(DiskQuota quota, DatabaseDirectory directory, AttachmentStore attachments) {
        this.quota = quota;
        this.directory = directory;
        this.attachments = attachments;
    }

    /**
     * @param bytes {@link DiskQuota#UNLIMITED} for no quota. Otherwise the caller must {@link #refresh} now and then.
     */
    public void setLimit(long bytes) {
        if (bytes != DiskQuota.UNLIMITED) {
            measure();
        }
        quota.setLimit(bytes);
    }

    /** Returns the bytes in use, which takes time in proportion to the number of attachments. */
    public synchronized long measure() {
        quota.measure(() -> directory.durable().sizeBytes() + attachmentBytes());
        return quota.usedBytes();
    }

    /**
     * Returns the larger of two measures. The folder also has partial downloads, but in a cluster it may lack blobs
     * that the object store has.
     */
    private long attachmentBytes() {
        return Math.max(
                DiskUsage.of(directory.path().resolve("ditto_attachments")).bytes(),
                attachments.totals().bytes());
    }

    /** Returns the last measurement, plus an estimate for the writes since. */
    public long usedBytes() {
        return quota.usedBytes();
    }

    /** Returns the number of writes that the quota has rejected. */
    public long rejections() {
        return quota.rejections();
    }

    /** Measures the usage, and starts a compaction if deleted data may be using up the quota. */
    public synchronized void refresh() {
        measure();
        if (quota.needsCompaction()) {
            Storage store = directory.durable();
            store.erase(Keys.TABLES.stream().map(table -> new byte[] {table}).toList());
        }
    }
}

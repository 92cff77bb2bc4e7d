package io.ibid.cluster.objects;

import io.ibid.cluster.replica.ConfirmedSnapshot;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Grace;
import io.ibid.core.store.record.AttachmentId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Removes erased blobs from this replica's folder: it deletes the files that have no row, and compacts the store, which
 * holds the small blobs. It never waits for the object store. One run at a time.
 */
final class ReplicaEraser implements Runnable {
    private final Replica replica;
    private final LocalFiles files;

    /**
     * A file with the {@link Grace#lastErasureMs} up to which the store has been compacted. It is replaced together
     * with the store.
     */
    private final Path record;

    /**
     * The erasure time for which the files were last searched. Each process searches at least once, in case the
     * previous process was interrupted.
     */
    private long seenErasureMs = -1;

    private boolean wasLeading;

    ReplicaEraser(Replica replica, LocalFiles files, Path folder) {
        this.replica = replica;
        this.files = files;
        this.record = folder.resolve("ditto_store").resolve("erased-up-to");
    }

    @Override
    public void run() {
        ReplicaStatus.State state = replica.status().state();
        if (state != ReplicaStatus.State.FOLLOWING && state != ReplicaStatus.State.LEADING) {
            return;
        }
        long erasureMs;
        try (ConfirmedSnapshot now = replica.localSnapshot()) {
            if (now == null) {
                return;
            }
            erasureMs = Grace.lastErasureMs(now.snapshot());
        }
        boolean isLeading = state == ReplicaStatus.State.LEADING;
        if (erasureMs != seenErasureMs && erasureMs != 0) {
            // A leader deletes its own files, and may have files whose rows are not written yet.
            if (!isLeading) {
                files.suspectAll();
            }
            compactStore(erasureMs);
        } else if (wasLeading && !isLeading && erasureMs != 0) {
            files.suspectAll(); // its term may have ended between a row's removal and the file's
        }
        seenErasureMs = erasureMs;
        wasLeading = isLeading;
        files.suspects().forEach(name -> files.settle(name, this::hasRow));
    }

    /** Returns whether the file has a row. Returns true while there is no store to ask, so that the file stays. */
    private boolean hasRow(String name) {
        AttachmentId id = AttachmentId.parse(name);
        try (ConfirmedSnapshot now = replica.localSnapshot()) {
            return id == null || now == null || BlobTable.isWhole(now.snapshot(), id);
        }
    }

    private void compactStore(long erasureMs) {
        String text = Long.toString(erasureMs);
        try {
            if (!Files.exists(record) || !Files.readString(record).equals(text)) {
                replica.eraseRemovedBlobs();
                Files.writeString(record, text);
            }
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot update " + record + ": " + e, e);
        }
    }
}

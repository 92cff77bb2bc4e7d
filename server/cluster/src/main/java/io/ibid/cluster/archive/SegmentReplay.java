package io.ibid.cluster.archive;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Store;
import io.ibid.core.store.check.BatchedWrites;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Grace;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.runtime.folder.StoreRecorder;
import io.ibid.server.backup.Restore;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the segments that follow a base to a restored store. The restore's own changes go to the spool, so the restored
 * server continues the archive from that state, and need not wait for a base. Used once.
 */
final class SegmentReplay implements Restore.Continuation {
    private static final int HEADS_PER_PAGE = 1_000;

    /** What a damaged or missing segment leads to. */
    enum OnDamage {
        FAIL,
        /** The replay ends before the damage and reports a shortfall, unless a write is applied in part. */
        END_EARLY
    }

    private final ReplayPath path;
    private final OnDamage onDamage;
    private final String run;
    private final RestoreListener listener;
    private final List<String> notes;

    /** The store as it was last opened. */
    private @Nullable RecordingStorage recording;

    /** The store has the state of this time. */
    private long reachedUs;

    private @Nullable String shortfall;
    private boolean isInWrite;

    /**
     * @param path begins with the generation of the base, and has no gap
     * @param notes receives sentences for the operator
     */
    SegmentReplay(ReplayPath path, OnDamage onDamage, String run, RestoreListener listener, List<String> notes) {
        this.path = path;
        this.onDamage = onDamage;
        this.run = run;
        this.listener = listener;
        this.notes = notes;
    }

    Instant reached() {
        return Micros.toInstant(reachedUs);
    }

    /** Returns why the replay has ended early, or null. */
    @Nullable
    String shortfall() {
        return shortfall;
    }

    @Override
    public Map<String, byte[]> authFiles() {
        return path.last().generation().keys();
    }

    @Override
    public StoreRecorder recorder() {
        // This machine's clock may be behind the server's.
        ArchiveClock clock = new ArchiveClock(() -> Micros.toInstant(Math.max(reachedUs, Micros.of(Instant.now()))));
        return (store, database, folder, cipher) -> {
            Spool spool = new Spool(folder, cipher, ArchiveSettings.STANDARD_SPOOL_BYTES, clock);
            RecordingStorage opened = new RecordingStorage(store, spool, clock, run);
            recording = opened;
            return opened;
        };
    }

    @Override
    public void apply(Storage store, Blobs blobs) {
        String database = path.files().id();
        Stamp base = path.generation(0).start().stamp();
        Stamp end = path.last().end();
        BatchedWrites writes = new BatchedWrites(store);
        try (WriteCursor cursor = new WriteCursor(path, base, blobs)) {
            while (cursor.hasNext() && applyNext(cursor, writes)) {
                listener.onProgress(
                        database,
                        RestoreListener.Step.REPLAY,
                        cursor.stamp().write() - base.write(),
                        end.write() - base.write());
            }
            writes.flush();
            reachedUs = cursor.hasNext()
                    ? cursor.stamp().timeUs()
                    : Math.max(end.timeUs(), cursor.stamp().timeUs());
            Objects.requireNonNull(recording)
                    .continueFrom(cursor.generation(), new Stamp(cursor.stamp().position(), reachedUs));
        }
        listener.onProgress(database, RestoreListener.Step.CHECK, 0, 0);
        Store.recover(store);
        settleAttachments(store, blobs);
    }

    /** Returns false if damage ends the replay. */
    private boolean applyNext(WriteCursor cursor, BatchedWrites writes) {
        Stamp intact = cursor.stamp();
        try {
            cursor.next(operation -> {
                isInWrite = true;
                writes.batch().add(operation);
            });
            isInWrite = false;
            return true;
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            Instant time = Micros.toInstant(intact.timeUs());
            if (onDamage == OnDamage.FAIL || isInWrite) {
                throw new IbidException(
                        e.code(), e.getMessage() + "; --until " + time + " restores what came before it", e);
            }
            shortfall = "the writes after " + time + " are lost: " + e.getMessage();
            return false;
        }
    }

    /** Removes what an ordinary backup leaves out, and the files of the attachments that were erased. */
    private void settleAttachments(Storage store, Blobs blobs) {
        BatchedWrites writes = new BatchedWrites(store);
        try (Snapshot snapshot = store.snapshot()) {
            List<BlobTable.Entry> page = BlobTable.heads(snapshot, null, HEADS_PER_PAGE);
            while (!page.isEmpty()) {
                page.forEach(blob -> settle(blob, snapshot, blobs, writes.batch()));
                page = BlobTable.heads(snapshot, page.getLast().id(), HEADS_PER_PAGE);
            }
            blobs.retain(name -> isWhole(snapshot, AttachmentId.parse(name)), partial -> false);
        }
        writes.flush();
    }

    private static boolean isWhole(Snapshot snapshot, @Nullable AttachmentId id) {
        return id != null && BlobTable.isWhole(snapshot, id);
    }

    private void settle(BlobTable.Entry blob, Snapshot snapshot, Blobs blobs, Batch batch) {
        if (!blob.head().isWhole()) {
            BlobTable.removeBlob(snapshot, blob.id(), batch);
        } else if (blob.head().isFile() && blobs.length(blob.id().toString()) < 0) {
            BlobTable.removeBlob(snapshot, blob.id(), batch);
            notes.add(path.files().id() + ": the attachment " + blob.id()
                    + " was erased or damaged before it was archived");
        } else {
            Grace.end(snapshot, batch, blob.id()); // the documents that devices send again need the whole period
        }
    }
}

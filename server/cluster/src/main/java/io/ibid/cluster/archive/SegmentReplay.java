package io.ibid.cluster.archive;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Store;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.store.check.BatchedWrites;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Grace;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.runtime.folder.StoreRecorder;
import io.ibid.server.backup.Restore;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the segments that follow a base to a restored store, up to a time. The restore's own changes go to the spool,
 * so the restored server continues the archive from that state, and need not wait for a base. Used once.
 */
final class SegmentReplay implements Restore.Continuation {
    private static final int HEADS_PER_PAGE = 1_000;

    /** What a damaged or missing segment, or a gap at the requested time, leads to. */
    enum OnDamage {
        FAIL,
        /** The replay ends before the damage and reports a shortfall, unless a write is applied in part. */
        END_EARLY
    }

    private final History history;
    private final List<Generation> chain;
    private final OnDamage onDamage;
    private final List<String> notes;
    private final List<String> shortfalls;

    /** The time up to which writes are applied. Damage may move it back. */
    private long untilUs;

    /** The store as it was last opened. */
    private @Nullable RecordingStorage recording;

    /** The last write that is applied. */
    private long write;

    /** The store has the state of this time. */
    private long reachedUs;

    private boolean isInWrite;

    /**
     * @param chain the generation of the base, and then those that continue it
     * @param untilUs {@link Long#MAX_VALUE} for all writes
     * @param notes receives sentences for the operator
     * @param shortfalls receives a sentence if the server is known to have had later writes
     */
    SegmentReplay(
            History history,
            List<Generation> chain,
            long untilUs,
            OnDamage onDamage,
            List<String> notes,
            List<String> shortfalls) {
        this.onDamage = onDamage;
        this.shortfalls = shortfalls;
        this.history = history;
        this.chain = chain;
        this.untilUs = untilUs;
        this.notes = notes;
        this.write = chain.getFirst().start().write();
        this.reachedUs = chain.getFirst().start().timeUs();
    }

    Instant reached() {
        return Micros.toInstant(reachedUs);
    }

    @Override
    public Map<String, byte[]> authFiles() {
        return chain.getLast().keys();
    }

    @Override
    public StoreRecorder recorder() {
        return (store, database, spool, cipher) -> {
            RecordingStorage opened =
                    new RecordingStorage(store, new Spool(spool, cipher, ArchiveSettings.STANDARD_SPOOL_BYTES));
            recording = opened;
            return opened;
        };
    }

    @Override
    public void apply(Storage store, Blobs blobs) {
        Generation generation = chain.getFirst();
        BatchedWrites writes = new BatchedWrites(store);
        boolean hasReachedEnd = true;
        for (int i = 0; i < chain.size() && hasReachedEnd; i++) {
            generation = chain.get(i);
            NavigableMap<Long, Segment> segments = Segment.list(history.files(), generation.id());
            long last = i + 1 < chain.size()
                    ? chain.get(i + 1).start().write()
                    : Math.max(
                            generation.end().write(),
                            segments.isEmpty()
                                    ? 0
                                    : segments.lastEntry().getValue().last());
            while (write < last && hasReachedEnd) {
                hasReachedEnd = applyNext(generation, segments.get(write + 1), last, writes, blobs);
            }
        }
        writes.flush();
        if (hasReachedEnd) {
            reachedUs =
                    Math.min(untilUs, Math.max(reachedUs, chain.getLast().end().timeUs()));
            checkEnd();
        } else {
            reachedUs = untilUs;
        }
        Objects.requireNonNull(recording).continueFrom(new Spool.Shipped(generation.id(), write, reachedUs));
        Store.recover(store);
        settleAttachments(store, blobs);
    }

    /**
     * Applies the segment with the next write. Returns false once the time is reached.
     *
     * @param last the last write to apply. It lies within a segment if the next generation stems from a restore to a time
     */
    private boolean applyNext(
            Generation generation, @Nullable Segment segment, long last, BatchedWrites writes, Blobs blobs) {
        if (segment != null && segment.timeUs() > untilUs) {
            return false;
        }
        long intactUs = reachedUs;
        try {
            if (segment == null) {
                throw new IbidException(
                        ErrorCode.STORE_CORRUPT,
                        "the segment " + Segment.prefix(history.files(), generation.id(), write + 1) + "* is missing");
            }
            boolean isWhole = segment.read(
                    history.files().files(),
                    blobs,
                    piece -> applyPiece(piece, writes) && (write < last || last >= segment.last()));
            if (isWhole && (write != segment.last() || isInWrite)) {
                throw new IbidException(
                        ErrorCode.STORE_CORRUPT,
                        "the segment " + segment.name() + " has other writes than its name says");
            }
            return isWhole || write == last;
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            if (reachedUs >= untilUs && !isInWrite) {
                return false; // the damage lies after the time
            }
            if (onDamage == OnDamage.END_EARLY && !isInWrite) {
                shortfalls.add(
                        history.files().id() + ": the writes after " + reached() + " are lost: " + e.getMessage());
                untilUs = reachedUs;
                return false;
            }
            throw new IbidException(
                    e.code(),
                    e.getMessage() + "; --until " + Micros.toInstant(intactUs) + " restores what came before it",
                    e);
        }
    }

    private boolean applyPiece(Piece piece, BatchedWrites writes) {
        if (!isInWrite && piece.timeUs() > untilUs) {
            return false;
        }
        PartCodec.read(piece.operations()).forEach(operation -> writes.batch().add(operation));
        isInWrite = !piece.endsWrite();
        if (piece.endsWrite()) {
            write++;
            reachedUs = piece.timeUs();
        }
        return true;
    }

    /** Reports that the server has had later writes than the last segment, which the archive never got. */
    private void checkEnd() {
        Generation next = history.afterGap(chain.getLast());
        if (next == null || reachedUs >= untilUs) {
            return;
        }
        String database = history.files().id();
        if (untilUs == Long.MAX_VALUE) {
            shortfalls.add(database + ": the writes after " + reached() + " are lost: the server still ran at "
                    + Micros.toInstant(next.createdUs()) + ", but did not complete the base that it began then");
            return;
        }
        Instant resumed = history.firstBaseAfter(untilUs);
        String gap = "the archive of the database " + database + " has a gap after " + reached()
                + (resumed == null ? "" : " and before " + resumed);
        if (onDamage == OnDamage.FAIL) {
            throw new IbidException(ErrorCode.IO_NOT_FOUND, gap + "; give --until a time outside it");
        }
        shortfalls.add(gap);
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
            notes.add(history.files().id() + ": the attachment " + blob.id()
                    + " was erased or damaged before it was archived");
        } else {
            Grace.end(snapshot, batch, blob.id()); // the documents that devices send again need the whole period
        }
    }
}

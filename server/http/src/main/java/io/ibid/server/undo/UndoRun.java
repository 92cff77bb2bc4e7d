package io.ibid.server.undo;

import io.ibid.core.crdt.Mistake;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.decision.UndoDecision;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.undo.MistakeTable;
import io.ibid.core.store.undo.SpanCommit;
import io.ibid.core.store.undo.SpanScan;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.server.database.ArchivedSpan;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.RestorePoint;
import io.ibid.server.http.Failure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One undo. It reads the span from the archive, previews the effect, and then writes it in batches if the request says
 * so. Each batch is a commit that also marks its documents as undone, so a run that is interrupted can be repeated.
 *
 * <p>One thread calls {@link #run}. Any thread may cancel the run, and read its progress.
 */
final class UndoRun {
    /** The size of the mistakes that one commit takes back. */
    private static final int BATCH_BYTES = 256 << 10;

    /** Tells the tables of the runs in a scratch storage apart. */
    private static final AtomicLong RUNS = new AtomicLong();

    private final OpenDatabase database;
    private final DatabaseArchive archive;
    private final UndoRequest request;
    private final SpanSummary summary;

    private volatile String phase = "fetching";

    /** The documents that the phase has passed. */
    private final AtomicLong documents = new AtomicLong();

    private final AtomicLong written = new AtomicLong();
    private volatile @Nullable Failure cancellation;

    /** The run's thread while it waits for the archive's copy, which only an interrupt ends. Guarded by this. */
    private @Nullable Thread fetcher;

    UndoRun(OpenDatabase database, DatabaseArchive archive, UndoRequest request) {
        this.database = database;
        this.archive = archive;
        this.request = request;
        this.summary = new SpanSummary(request);
    }

    /** Ends the run after the present batch. */
    synchronized void cancel(Failure reason) {
        cancellation = reason;
        if (fetcher != null) {
            fetcher.interrupt();
        }
    }

    @Nullable
    Failure cancellation() {
        return cancellation;
    }

    /** Returns the number of documents whose undo is durable. */
    long written() {
        return written.get();
    }

    Value progress() {
        return Value.Struct.builder()
                .put("phase", Value.of(phase))
                .put("documents", Value.of(documents.get()))
                .build();
    }

    /** Returns the report. */
    Value.Struct run() {
        requireCollections();
        try (ArchivedSpan span = openSpan(request.from(), request.to());
                MistakeTable mistakes = new MistakeTable(database.scratch(), RUNS.getAndIncrement(), BATCH_BYTES)) {
            scan(span, mistakes, request::selectsOrigin, commit -> summary.add(commit, span.time()));
            String obstacle = summary.obstacle();
            if (obstacle != null) {
                return report(new UndoEffects(), 0, obstacle);
            }
            if (mistakes.hasRestartedCounter()) {
                try (ArchivedSpan later = openSpan(new RestorePoint.Commit(span.commit()), RestorePoint.NEWEST)) {
                    scan(later, mistakes, origin -> false, commit -> {});
                }
            }
            return undo(mistakes, new ErasedBlobs(mistakes, span.blobs(), database.attachments()));
        }
    }

    private void requireCollections() {
        try (Published state = database.published()) {
            for (String name : new TreeSet<>(request.collections())) {
                if (!DocumentKey.isOfUsers(name) || state.image().collection(name) == 0) {
                    throw new IbidException(
                            ErrorCode.VALIDATION,
                            "the database " + database.databaseId() + " has never had a collection \"" + name
                                    + "\" of users' documents");
                }
            }
        }
    }

    private ArchivedSpan openSpan(RestorePoint from, RestorePoint to) {
        setFetcher(Thread.currentThread());
        try {
            begin("fetching");
            return archive.openSpan(from, to);
        } catch (IbidException e) {
            // A span outside the archive is the caller's error, and no failure of the server.
            throw e.code() == ErrorCode.IO_NOT_FOUND
                    ? new IbidException(ErrorCode.VALIDATION, String.valueOf(e.getMessage()), e)
                    : e;
        } finally {
            setFetcher(null);
            // An interrupt must not reach the files of the running database.
            Thread.interrupted();
        }
    }

    private synchronized void setFetcher(@Nullable Thread thread) {
        fetcher = thread;
    }

    private void begin(String next) {
        phase = next;
        documents.set(0);
        advance(0);
    }

    private void advance(int count) {
        documents.addAndGet(count);
        Failure reason = cancellation;
        if (reason != null) {
            throw reason.rejection();
        }
    }

    // ---- reading the span

    private void scan(
            ArchivedSpan span, MistakeTable mistakes, Predicate<String> origins, Consumer<SpanCommit> observer) {
        begin("reading");
        Reader reader = new Reader(span, origins);
        try (SpanScan scan = new SpanScan(reader, reader, mistakes)) {
            for (SpanCommit commit = scan.next(); commit != null; commit = scan.next()) {
                advance(0);
                observer.accept(commit);
            }
        }
    }

    /** Connects a scan to the archive and to this run. */
    private final class Reader implements SpanScan.Copy, SpanScan.Client {
        private final ArchivedSpan span;
        private final Predicate<String> origins;

        Reader(ArchivedSpan span, Predicate<String> origins) {
            this.span = span;
            this.origins = origins;
        }

        @Override
        public Snapshot snapshot() {
            return span.snapshot();
        }

        @Override
        public boolean applyNextCommit(Consumer<Batch.Operation> visitor) {
            return span.applyNextCommit(visitor);
        }

        @Override
        public boolean selectsCollection(String name) {
            return request.selectsCollection(name);
        }

        @Override
        public boolean selectsOrigin(String origin) {
            return origins.test(origin);
        }

        @Override
        public VersionVector present(DocumentKey document) {
            try (Published state = database.published()) {
                Record record = state.record(document);
                return record == null ? VersionVector.EMPTY : record.vv();
            }
        }

        @Override
        public void onDocument() {
            advance(1);
        }
    }

    // ---- undoing

    private Value.Struct undo(MistakeTable mistakes, ErasedBlobs blobs) {
        UndoEffects preview = new UndoEffects();
        AtomicLong erased = new AtomicLong();
        forEachBatch(
                "comparing",
                mistakes,
                batch -> erased.addAndGet(plan(batch, blobs, preview::add).size()));
        if (erased.get() > 0 && request.erased() == null) {
            return report(
                    preview,
                    erased.get(),
                    "the server has erased the data of attachments that the mistake has removed. Give"
                            + " --erased-attachments omit to leave their fields out, or --erased-attachments restore to"
                            + " bring them back from the archive");
        }
        if (!request.isApplied()) {
            return report(preview, erased.get(), null);
        }
        UndoEffects effects = new UndoEffects();
        boolean restoresBlobs = erased.get() > 0 && request.erased() == UndoRequest.Erased.RESTORE;
        forEachBatch("writing", mistakes, batch -> {
            List<HeldBlob> restored = new ArrayList<>();
            try {
                if (restoresBlobs) {
                    plan(batch, blobs, plan -> {}).forEach(id -> restored.add(blobs.restore(id)));
                }
                write(batch, blobs, effects);
            } finally {
                restored.forEach(HeldBlob::close);
            }
        });
        return report(effects, erased.get(), null);
    }

    private void forEachBatch(String name, MistakeTable mistakes, Consumer<SortedMap<DocumentKey, Mistake>> action) {
        begin(name);
        for (SortedMap<DocumentKey, Mistake> batch = mistakes.batchAfter(null);
                !batch.isEmpty();
                batch = mistakes.batchAfter(batch.lastKey())) {
            action.accept(batch);
            advance(batch.size());
        }
    }

    /** Plans a batch on the published state, and returns the erased blobs whose tokens it would restore. */
    private SortedSet<AttachmentId> plan(
            SortedMap<DocumentKey, Mistake> batch, ErasedBlobs blobs, Consumer<UndoDecision.Plan> observer) {
        SortedSet<AttachmentId> erased = new TreeSet<>();
        try (Published state = database.published()) {
            Predicate<Value.Struct> isRestorable = token -> {
                AttachmentId id = blobs.find(token, state.image().snapshot());
                if (id != null) {
                    erased.add(id);
                }
                return id == null || request.erased() != UndoRequest.Erased.OMIT;
            };
            batch.forEach(
                    (key, mistake) -> observer.accept(UndoDecision.plan(state.image(), key, mistake, isRestorable)));
        }
        return erased;
    }

    private void write(SortedMap<DocumentKey, Mistake> batch, ErasedBlobs blobs, UndoEffects effects) {
        database.write("An undo", head -> {
            Snapshot state = head.newest().image().snapshot();
            return UndoDecision.decide(head, batch, token -> blobs.find(token, state) == null, effects::add);
        });
        written.set(effects.changed());
    }

    // ---- the report

    /** @param obstacle a choice that the request must make before it can be applied */
    private Value.Struct report(UndoEffects effects, long erasedAttachments, @Nullable String obstacle) {
        if (request.isApplied() && obstacle != null) {
            throw Failure.conflict("nothing was undone, because " + obstacle).rejection();
        }
        return Value.Struct.builder()
                .put("applied", Value.of(request.isApplied()))
                .put("span", summary.span())
                .put("commits", summary.commits(peerKeysByOrigin()))
                .put("collections", effects.collections())
                .put("changed", Value.of(effects.changed()))
                .put("examples", effects.examples())
                .put("erasedAttachments", Value.of(erasedAttachments))
                .put("obstacle", obstacle == null ? Value.NULL : Value.of(obstacle))
                .build();
    }

    private Map<String, String> peerKeysByOrigin() {
        Map<String, String> keys = new HashMap<>();
        try (Published state = database.published()) {
            for (Acknowledgement peer : state.acknowledgements()) {
                if (!peer.isFormerServer()) {
                    keys.put(
                            SpanScan.originOf(peer.storeId()),
                            PeerKey.of(peer.peerKey()).toString());
                }
            }
        }
        return keys;
    }
}

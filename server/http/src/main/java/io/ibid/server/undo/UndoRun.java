package io.ibid.server.undo;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.FirstArrivalTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.undo.ConnectorTrail;
import io.ibid.core.store.undo.MistakeTable;
import io.ibid.core.store.undo.SpanCommit;
import io.ibid.core.store.undo.SpanScan;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.database.ArchivedSpan;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.RestorePoint;
import io.ibid.server.feed.ConnectorUndo;
import io.ibid.server.http.Failure;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One undo. It reads the span from the archive, previews the effect, and then writes it in batches if the request says
 * so. Each batch is a commit that also marks its documents as undone, so a run that is interrupted can be repeated.
 * In connected collections it writes only after a rehearsal, and succeeds only if PostgreSQL has accepted every write.
 *
 * <p>One thread calls {@link #run}. Any thread may cancel the run, and read its progress.
 */
public final class UndoRun {
    /** How an undo waits for a connector. */
    public interface Patience {
        /**
         * Lets the connector work for a moment, and returns false if the undo should stop waiting.
         *
         * @param idleRounds the number of calls since the connector's last progress
         */
        boolean await(int idleRounds);
    }

    /** The size of the mistakes that one commit takes back. */
    private static final int BATCH_BYTES = 256 << 10;

    /** Tells the tables of the runs in a scratch storage apart. */
    private static final AtomicLong RUNS = new AtomicLong();

    private final OpenDatabase database;
    private final BiFunction<RestorePoint, RestorePoint, ArchivedSpan> archive;
    private final List<ConnectorUndo> connectors;
    private final Patience patience;
    private final UndoRequest request;
    private final SpanSummary summary;

    private volatile String phase = "fetching";

    /** The documents that the phase has passed. */
    private final AtomicLong documents = new AtomicLong();

    private final AtomicLong written = new AtomicLong();
    private volatile boolean hasWrittenAll;
    private volatile @Nullable Failure cancellation;

    /** The run's thread while it waits for the archive's copy, which only an interrupt ends. Guarded by this. */
    private @Nullable Thread fetcher;

    UndoRun(
            OpenDatabase database,
            BiFunction<RestorePoint, RestorePoint, ArchivedSpan> archive,
            List<ConnectorUndo> connectors,
            UndoRequest request,
            Patience patience) {
        this.connectors = connectors;
        this.patience = patience;
        this.database = database;
        this.archive = archive;
        try (Published state = database.published()) {
            this.request = request.skipping(FirstArrivalTable.collectionsReadBySets(state.image()));
        }
        this.summary = new SpanSummary(this.request);
    }

    /**
     * Runs an undo on the calling thread, and returns its report.
     *
     * @param archive as {@link DatabaseArchive#openSpan}
     * @param body that of the route
     */
    public static Value.Struct execute(
            OpenDatabase database,
            BiFunction<RestorePoint, RestorePoint, ArchivedSpan> archive,
            List<ConnectorUndo> connectors,
            Value body,
            Patience patience) {
        return new UndoRun(database, archive, connectors, UndoRequest.parse(body), patience).run();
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

    boolean hasWrittenAll() {
        return hasWrittenAll;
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
            ConnectedTables tables;
            try (Snapshot beforeSpan = span.snapshot()) {
                tables = new ConnectedTables(connectors, request, beforeSpan, mistakes, idleRounds -> {
                    advance(0);
                    return patience.await(idleRounds);
                });
            }
            scan(span, mistakes, tables.trail(), request::selectsOrigin, (scan, commit) -> {
                summary.add(commit, span.time());
                summary.addSkippedMemberships(scan::hasJustChanged);
            });
            Undoing undoing = new Undoing(this, database, request, summary, span, mistakes, tables);
            String obstacle = summary.obstacle();
            return obstacle == null
                    ? undoing.run()
                    : undoing.report(
                            new UndoEffects(
                                    database.parameters().get(Catalogue.SCHEMA).collections()),
                            obstacle,
                            null);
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

    ArchivedSpan openSpan(RestorePoint from, RestorePoint to) {
        setFetcher(Thread.currentThread());
        try {
            begin("fetching");
            return archive.apply(from, to);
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

    void begin(String next) {
        phase = next;
        documents.set(0);
        advance(0);
    }

    void advance(int count) {
        documents.addAndGet(count);
        Failure reason = cancellation;
        if (reason != null) {
            throw reason.rejection();
        }
    }

    void onWritten(long total) {
        written.set(total);
    }

    void onWrittenAll() {
        hasWrittenAll = true;
    }

    void removeRestoredRejections() {
        connectors.forEach(ConnectorUndo::removeRestoredRejections);
    }

    // ---- reading the span

    void scan(
            ArchivedSpan span,
            MistakeTable mistakes,
            ConnectorTrail trail,
            Predicate<String> origins,
            BiConsumer<SpanScan, SpanCommit> observer) {
        begin("reading");
        Reader reader = new Reader(span, origins);
        try (SpanScan scan = new SpanScan(reader, reader, mistakes, trail)) {
            for (SpanCommit commit = scan.next(); commit != null; commit = scan.next()) {
                advance(0);
                observer.accept(scan, commit);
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
}

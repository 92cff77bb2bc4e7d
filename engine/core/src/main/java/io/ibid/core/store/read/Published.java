package io.ibid.core.store.read;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.StoredResumeToken;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of the store after one commit. A state from {@code Store.published} is durable, so no power cut can undo
 * it. Any number of threads may read it at once. It is reference counted: each holder closes it once, and the last one
 * releases the snapshot.
 */
public final class Published implements AutoCloseable {

    private final Image image;
    private final SystemRows systemRows;
    private final TombstoneIndex tombstones;
    private final SyncReads syncReads;
    private final TombstoneRunCache tombstoneRuns;
    private final Censuses censuses;
    private final ConcurrentHashMap<String, Metadata.Count> counts = new ConcurrentHashMap<>(1);
    private final Object stamp = new Object();
    private final AtomicInteger holders = new AtomicInteger(1);

    /** The holders whose reads must not fail. The first is the store, until it publishes a newer state. */
    private final AtomicInteger pins = new AtomicInteger(1);

    /** Entries of this commit and of earlier ones may have been purged from the change index. */
    private final Position purged;

    /**
     * Names a state without holding it. A restored or salvaged store reuses commit numbers, so only the positions of one
     * opening can be compared.
     */
    public record Position(Object opening, long commit) {
        public boolean isAfter(Position other) {
            return opening.equals(other.opening) && commit > other.commit;
        }
    }

    /** Creates the first state of an opening. */
    public Published(
            Image image,
            SystemRows systemRows,
            TombstoneIndex tombstones,
            SyncReads syncReads,
            TombstoneRunCache tombstoneRuns) {
        this(
                image,
                systemRows,
                tombstones,
                syncReads,
                tombstoneRuns.next(),
                new Censuses(),
                new Position(new Object(), image.head().commit()));
    }

    private Published(
            Image image,
            SystemRows systemRows,
            TombstoneIndex tombstones,
            SyncReads syncReads,
            TombstoneRunCache tombstoneRuns,
            Censuses censuses,
            Position purged) {
        this.tombstoneRuns = tombstoneRuns;
        this.censuses = censuses;
        this.purged = purged;
        this.image = image;
        this.systemRows = systemRows;
        this.tombstones = tombstones;
        this.syncReads = syncReads;
    }

    /**
     * Creates the state that follows this one.
     *
     * @param hasPurged whether the change has removed tombstones or evictions from the change index
     */
    public Published next(Image changed, boolean hasPurged) {
        return new Published(
                changed,
                systemRows,
                tombstones,
                syncReads,
                tombstoneRuns.next(),
                censuses.next(),
                hasPurged ? position() : purged);
    }

    /** Returns a value that only this state has, and that keeps nothing of it alive. Local state also changes it. */
    public Object stamp() {
        return stamp;
    }

    /** See {@link SystemCollection#stamp}. */
    public @Nullable Object stampOfSystemCollection(String name) {
        return systemRows.stamp(name, this);
    }

    public Position position() {
        return new Position(purged.opening, commitId());
    }

    /** Returns whether {@link #changes} lists every document that differs from that earlier state. */
    public boolean listsChangesAfter(Position earlier) {
        return earlier.opening.equals(purged.opening)
                && purged.commit <= earlier.commit
                && earlier.commit <= commitId();
    }

    public Image image() {
        if (holders.get() <= 0) {
            throw closed();
        }
        return image;
    }

    /** Returns the state's newest commit, or 0 if there is none. */
    public long commitId() {
        return image.head().commit();
    }

    public StoreId storeId() {
        return image.identity().storeId();
    }

    /**
     * Returns the number of documents in a collection. It is cached, because the planner needs it for every statement.
     */
    Metadata.Count count(String collection) {
        Metadata.Count known = counts.get(collection);
        if (known == null) {
            known = image().count(collection);
            if (image().collection(collection) != 0) {
                counts.put(collection, known);
            }
        }
        return known;
    }

    /**
     * Returns the source from which statements read. Each of its cursors holds this snapshot open, but the source
     * itself does not.
     */
    public Source source(ReadSettings settings) {
        return snapshotSource(settings);
    }

    public SnapshotSource snapshotSource(ReadSettings settings) {
        return new SnapshotSource(this, settings, systemRows);
    }

    public SystemTarget system() {
        return systemRows;
    }

    /**
     * Returns the target of a read-only transaction, which rejects every mutation with
     * {@code store/transaction-read-only}.
     */
    public Target readOnlyTarget(ReadSettings settings) {
        return new ReadOnlyTarget(source(settings));
    }

    /** Returns the stored record of a document, which may be a tombstone, or null if there is none. */
    public @Nullable Record record(DocumentKey key) {
        return image().record(key);
    }

    /** Returns the document, or else the present user's retained copy; null for neither. */
    public @Nullable Record recordOrRetained(DocumentKey key) {
        Record record = record(key);
        return record == null ? retained().get(key) : record;
    }

    /**
     * Returns the evicted documents that wait for a remote peer to have their changes. Use it on one thread, while this
     * snapshot is open.
     */
    public HiddenCopies retained() {
        return new HiddenCopies(image());
    }

    /** Scans all documents of a collection, tombstones included. */
    public RecordScan records(String collection) {
        return new RecordScan(this, collection, Span.ALL);
    }

    /** Passes the records of a span of ids, tombstones included, and returns false as soon as the visitor does. */
    public boolean scanWhile(String collection, Span ids, Predicate<Record> visitor) {
        try (RecordScan scan = new RecordScan(this, collection, ids)) {
            for (Record record = scan.next(); record != null; record = scan.next()) {
                if (!visitor.test(record)) {
                    return false;
                }
            }
        }
        return true;
    }

    public SyncReads syncReads() {
        return syncReads;
    }

    Censuses censuses() {
        return censuses;
    }

    TombstoneRunCache tombstoneRuns() {
        return tombstoneRuns;
    }

    TombstoneIndex tombstones() {
        return tombstones;
    }

    /**
     * Scans the changes of some collections from a position on, each document once, at its newest change.
     *
     * @param collections null for all user collections
     * @param afterDocument the last document of {@code afterCommit} to skip; null skips the whole commit
     */
    public ChangeScan changes(
            @Nullable SortedSet<String> collections, long afterCommit, @Nullable DocumentKey afterDocument) {
        return image().changes(collections, afterCommit, afterDocument);
    }

    /** Whether the store remembers an eviction of the document. */
    public boolean wasEvicted(DocumentKey key) {
        return image().eviction(image().collection(key.collection()), key.id()) != null;
    }

    /**
     * Returns the documents that were evicted after a commit, oldest first, including those that have come back. Reads
     * the whole table of evictions.
     *
     * @param max the most to return; if there are more, the choice is arbitrary
     */
    public List<DocumentKey> evictedAfter(long commit, int max) {
        return image().evictedAfter(commit, max);
    }

    /**
     * Returns the first four bytes of the commit chain at a commit, big-endian; 0 for commit 0, empty for a commit that
     * this store does not have or whose part of the chain was dropped.
     */
    public OptionalInt chainTail(long commit) {
        return image().chainTail(commit);
    }

    /**
     * Returns those of the collections in which tombstones newer than the commit were purged. Null stands for all user
     * collections.
     */
    public List<String> reapedSince(long commit, @Nullable SortedSet<String> collections) {
        List<String> reaped = new ArrayList<>();
        for (String name : image().existing(collections)) {
            if (Metadata.reaped(image.snapshot(), image.collection(name)) > commit) {
                reaped.add(name);
            }
        }
        return reaped;
    }

    /** Returns the resume token for a sender, or null. */
    public @Nullable StoredResumeToken token(StoreId sender) {
        return image().token(sender);
    }

    /** Returns all resume tokens, by sender. */
    public SortedMap<StoreId, StoredResumeToken> tokens() {
        return image().tokens();
    }

    /**
     * Returns up to {@code max} documents of which a remote peer has sent an older version, and has not acknowledged
     * the newer one since.
     */
    public List<DocumentKey> repairs(StoreId remote, int max) {
        return image().repairs(remote, max);
    }

    /** Whether a document has a token of this blob, even in a value that is not shown. */
    public boolean isReferenced(AttachmentId id) {
        return References.exist(image(), id);
    }

    /**
     * Returns up to {@code max} of the blobs that documents refer to, in the order of their ids. A null {@code after}
     * starts at the first.
     */
    public List<AttachmentId> referenced(@Nullable AttachmentId after, int max) {
        return References.contents(image(), after, max);
    }

    /** Whether this document has a token of this blob. */
    public boolean refersTo(DocumentKey key, AttachmentId id) {
        return References.of(record(key)).contains(id)
                || new UndeliveredBlobTable(image()).get(id, key) != null
                || HiddenCopies.references(retained().copies(key)).contains(id);
    }

    /**
     * Returns any document with a token of this blob in a collection that passes the filter, or null if there is none.
     */
    public @Nullable DocumentKey reference(AttachmentId id, Predicate<String> collections) {
        return References.first(image(), id, collections, document -> true);
    }

    /**
     * Returns the store whose unit brought the document's current version; null if it was changed here, or is not here.
     */
    public @Nullable StoreId origin(DocumentKey key) {
        ChangeEntry change = lastChange(key);
        return change == null ? null : change.origin();
    }

    /** Returns the document's entry in the change index; null if neither the document nor its tombstone is here. */
    public @Nullable ChangeEntry lastChange(DocumentKey key) {
        Record record = record(key);
        if (record == null) {
            return null;
        }
        byte[] entry = image.snapshot().get(Keys.change(image.collection(key.collection()), record.commit(), key.id()));
        StoreId origin =
                entry == null ? null : ChangeValue.decode(new ByteReader(entry)).origin(image.names());
        return new ChangeEntry(record.commit(), key, false, origin);
    }

    /** Returns the stored state of each remote peer, ordered by device key. */
    public List<Acknowledgement> acknowledgements() {
        return image().acknowledgements();
    }

    /** Returns the names of all collections that were ever written to, in the order of their first use. */
    public List<String> collections() {
        List<String> collections = new ArrayList<>();
        for (int number = 1; number <= image().collections(); number++) {
            collections.add(image.names().collections.name(number));
        }
        return collections;
    }

    /** Adds a holder, which must close the result. The caller must know that the state is still open. */
    public Published acquire() {
        if (!tryAcquire()) {
            throw closed();
        }
        return this;
    }

    public boolean tryAcquire() {
        int now = holders.get();
        while (now > 0) {
            if (holders.compareAndSet(now, now + 1)) {
                return true;
            }
            now = holders.get();
        }
        return false;
    }

    /** As {@link #acquire}, for a holder that cannot start again on a newer state. Another pin must still be held. */
    public Published pin() {
        pins.incrementAndGet();
        return acquire();
    }

    /** As {@link #close}, for a holder with a pin. Without pins the state may expire under its remaining readers. */
    public void unpin() {
        if (pins.decrementAndGet() == 0 && holders.get() > 1) {
            allowExpiry();
        }
        close();
    }

    @RetriedOnFullHeap
    private void allowExpiry() {
        image.snapshot().allowExpiry();
    }

    private IbidException closed() {
        return new IbidException(ErrorCode.STORE_CLOSED, "The snapshot of commit " + commitId() + " is closed");
    }

    @Override
    public void close() {
        int left = holders.decrementAndGet();
        if (left < 0) {
            throw new AssertionError("the snapshot of commit " + commitId() + " was closed more often than acquired");
        }
        if (left == 0) {
            closeSnapshot();
        }
    }

    @RetriedOnFullHeap
    private void closeSnapshot() {
        image.snapshot().close();
    }

    /**
     * The target of a read-only transaction's statements. It serves their reads, and rejects their first write.
     * Immutable.
     */
    private record ReadOnlyTarget(Source source) implements Target {

        @Override
        public DocumentId insert(
                String collection, Value.Struct document, Typing typing, Conflict policy, boolean initial) {
            throw refused();
        }

        @Override
        public DocumentId seed(String collection, Value.Struct document, Typing typing, Predicate<DocumentId> maySync) {
            throw refused();
        }

        @Override
        public boolean update(String collection, DocumentId id, List<Modification> modifications, Typing typing) {
            throw refused();
        }

        @Override
        public boolean delete(String collection, DocumentId id) {
            throw refused();
        }

        @Override
        public boolean evict(String collection, DocumentId id) {
            throw refused();
        }

        @Override
        public SystemTarget system() {
            throw refused();
        }

        private static IbidException refused() {
            return new IbidException(
                    ErrorCode.STORE_TRANSACTION_READ_ONLY,
                    "A mutating DQL query was attempted using a read-only transaction.");
        }
    }
}

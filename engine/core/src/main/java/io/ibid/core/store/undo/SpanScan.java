package io.ibid.core.store.undo;

import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Mistake;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.index.IndexSet;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.Recent;
import io.ibid.core.store.image.References;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Names;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Steps a copy of a store through a span of commits, and adds the updates and deletions of the mistaken ones to a
 * {@link MistakeTable}. Confined to one thread.
 */
public final class SpanScan implements AutoCloseable {
    /** The digits of a store id by which an origin is named. */
    private static final int ORIGIN_DIGITS = 12;

    /** A copy of a store, at first in the state before the span. */
    public interface Copy {
        /** Returns the present state, which later commits do not change. The caller closes it. */
        Snapshot snapshot();

        /** Applies the writes up to the end of the next commit, and returns false if the span has none. */
        boolean applyNextCommit(Consumer<Batch.Operation> visitor);
    }

    /** The undo that the scan works for. */
    public interface Client {
        boolean selectsCollection(String name);

        /** Whether the commits of this {@linkplain SpanCommit#origin origin} are mistaken. */
        boolean selectsOrigin(String origin);

        /** Returns the events that a document has in the running database. */
        VersionVector present(DocumentKey document);

        /** Called for each changed document. It may end the scan by throwing. */
        void onDocument();
    }

    private final Copy copy;
    private final Client client;
    private final MistakeTable mistakes;
    private final ConnectorTrail trail;
    private Image image;

    public SpanScan(Copy copy, Client client, MistakeTable mistakes, ConnectorTrail trail) {
        this.trail = trail;
        this.copy = copy;
        this.client = client;
        this.mistakes = mistakes;
        this.image = read(null);
    }

    /** Returns the name of a remote store as an origin. */
    public static String originOf(StoreId store) {
        return store.toString().substring(0, ORIGIN_DIGITS);
    }

    /** @param known the dictionaries, unless they have changed */
    private Image read(@Nullable Names known) {
        Snapshot snapshot = copy.snapshot();
        try {
            Names names = known == null ? Names.open(snapshot, copy::snapshot) : known;
            return new Image(
                    snapshot,
                    names,
                    Metadata.head(snapshot),
                    Metadata.identity(snapshot),
                    0,
                    names.collections.size(),
                    Metadata.evictions(snapshot),
                    Recent.NONE,
                    IndexSet.NONE,
                    FeedSet.NONE);
        } catch (RuntimeException | Error e) {
            snapshot.close();
            throw e;
        }
    }

    /** Reads the next commit, and returns null after the last one. */
    public @Nullable SpanCommit next() {
        Writes writes = new Writes();
        if (!copy.applyNextCommit(writes)) {
            return null;
        }
        Image before = image;
        image = read(writes.hasNewNames ? null : before.names());
        try {
            long commit = image.head().commit();
            trail.dropDuplicateIncrements(before, image);
            return new Step(
                            before,
                            writes.repairCommit == commit ? writes.repairedStore : null,
                            writes.checkpointCommit == commit)
                    .read();
        } finally {
            trail.onCommitEnd();
            before.snapshot().close();
        }
    }

    /** Returns whether the commit that {@link #next} has just read has changed a document of the collection. */
    public boolean hasJustChanged(String collection) {
        try (ChangeScan changes =
                image.changes(new TreeSet<>(List.of(collection)), image.head().commit() - 1, null)) {
            return changes.next() != null;
        }
    }

    @Override
    public void close() {
        image.snapshot().close();
    }

    /** Watches the writes of a commit for the facts that the state after it does not show cheaply. */
    private final class Writes implements Consumer<Batch.Operation> {
        private boolean hasNewNames;

        /** A unit records a repair for its sender whenever the change index does not name that sender. */
        private @Nullable StoreId repairedStore;

        private long repairCommit;
        private long checkpointCommit;

        @Override
        public void accept(Batch.Operation operation) {
            if (!(operation instanceof Batch.Put(byte[] key, byte[] value)) || key.length < 2) {
                return;
            }
            trail.onPut((Batch.Put) operation, image, client.selectsOrigin(SpanCommit.CONNECTOR));
            if (key[0] == Keys.META) {
                hasNewNames |= key[1] == Keys.COLLECTION_NAMES || key[1] == Keys.ACTORS || key[1] == Keys.STORES;
            } else if (FeedKeys.isCheckpoint(key)) {
                checkpointCommit = new ByteReader(value).varint();
            } else if (key[0] == Keys.ACKNOWLEDGEMENTS && key[1] == Keys.REPAIR) {
                repairedStore = StoreId.of(Keys.reader(key).skip(1).bytes(StoreId.LENGTH));
                repairCommit = new ByteReader(value).varint();
            }
        }
    }

    /** Compares the documents before and after one commit. */
    private final class Step {
        private final Image before;
        private final @Nullable StoreId repairedStore;
        private final SortedSet<String> collections = new TreeSet<>();
        private String origin = SpanCommit.SERVER;
        private long inserted;
        private long updated;
        private long deleted;
        private long evicted;

        /** Whether a cascade has deleted a parent, whose children this pass may have missed. */
        private boolean isPassDue;

        /** A connector writes an evicted document under a fresh actor, so only its checkpoint shows the origin then. */
        private final boolean hasCheckpoint;

        Step(Image before, @Nullable StoreId repairedStore, boolean hasCheckpoint) {
            this.hasCheckpoint = hasCheckpoint;
            this.before = before;
            this.repairedStore = repairedStore;
        }

        SpanCommit read() {
            SortedSet<String> selected = new TreeSet<>(image.existing(null));
            selected.removeIf(
                    name -> !DocumentKey.isOfUsers(name) || !(client.selectsCollection(name) || trail.isParent(name)));
            forEachChange(selected, change -> compare(change, before.record(change.key()), image.record(change.key())));
            while (isPassDue) {
                isPassDue = false;
                forEachChange(
                        selected, change -> addIfCascade(before.record(change.key()), image.record(change.key())));
            }
            return new SpanCommit(image.head().commit(), origin, collections, inserted, updated, deleted, evicted);
        }

        private void forEachChange(SortedSet<String> selected, Consumer<ChangeEntry> action) {
            try (ChangeScan changes = image.changes(selected, before.head().commit(), null)) {
                for (ChangeEntry change = changes.next(); change != null; change = changes.next()) {
                    client.onDocument();
                    action.accept(change);
                }
            }
        }

        /** Lists a changed document's collection and returns 1, unless that is only read for its cascades. */
        private int count(DocumentKey key) {
            if (!client.selectsCollection(key.collection())) {
                return 0;
            }
            collections.add(key.collection());
            return 1;
        }

        private void compare(ChangeEntry change, @Nullable Record old, @Nullable Record now) {
            // A version without the events of the one before has followed an eviction, or the purge of a tombstone.
            boolean isContinued = old != null && now != null && old.vv().isAtMost(now.vv());
            if (now == null || (old != null && !isContinued && !old.isTombstone())) {
                evicted += count(change.key());
                return;
            }
            Dot event = Mistake.lastEdit(old != null && isContinued ? old.vv() : VersionVector.EMPTY, now.vv());
            if (event == null) {
                return;
            }
            StoreId sender = change.origin() == null ? repairedStore : change.origin();
            origin = sender == null ? localOrigin(event) : originOf(sender);
            if (old != null && isContinued) {
                add(old, now, sender == null);
            } else if (!now.isTombstone()) {
                inserted += count(change.key());
            }
        }

        private String localOrigin(Dot event) {
            Author connector = image.identity().author().connector();
            return hasCheckpoint || Author.prefixOf(event.actor()).equals(Author.prefixOf(connector.name()))
                    ? SpanCommit.CONNECTOR
                    : SpanCommit.SERVER;
        }

        /** An insertion stays, unless it continues a mistake, as when a script deletes and inserts again. */
        private void add(Record old, Record now, boolean isLocal) {
            boolean isInsertion = old.isTombstone() && now.isVisible(true);
            if (isInsertion) {
                inserted += count(now.key());
            } else if (now.isTombstone() || (old.isVisible(true) && !now.isVisible(true))) {
                deleted += count(now.key());
            } else {
                updated += count(now.key());
            }
            boolean isOfConnector = origin.equals(SpanCommit.CONNECTOR);
            if (isOfConnector && trail.removesHusk(old, now, before)) {
                if (trail.isDeletedByMistake(old)) {
                    addMistake(old, now, isLocal);
                }
            } else if (client.selectsOrigin(origin)) {
                if (!isInsertion || mistakes.get(now.key()) != null) {
                    addMistake(old, now, isLocal);
                }
            } else {
                follow(now);
                if (!old.isVisible(true)
                        && now.isVisible(true)
                        && trail.isConnected(now.key().collection())
                        && !trail.isEvictedCopy(now, image)) {
                    trail.onInserted(now);
                } else if (isOfConnector) {
                    addIfCascade(old, now);
                    trail.addIfEcho(old, now, before, image);
                }
            }
        }

        private void addIfCascade(@Nullable Record old, @Nullable Record now) {
            if (old == null || now == null || !trail.isCascade(old, now, image)) {
                return;
            }
            Mistake earlier = mistakes.get(now.key());
            Dot event = Mistake.lastEdit(old.vv(), now.vv());
            if (event != null && (earlier == null || !earlier.includes(event))) {
                addMistake(old, now, true);
                isPassDue |= now.isTombstone() && trail.isParent(now.key().collection());
            }
        }

        private void addMistake(Record old, Record now, boolean isLocal) {
            Mistake earlier = mistakes.get(now.key());
            Mistake mistake = earlier == null ? new Mistake() : earlier;
            mistake.add(old.document(), now.document(), isLocal, () -> client.present(now.key()));
            mistakes.put(now.key(), mistake);
            keepBlobs(old, now);
            if (old.isVisible(true) && !now.isVisible(true)) {
                trail.onDeleted(old, origin.equals(SpanCommit.CONNECTOR));
            }
        }

        private void follow(Record now) {
            Mistake mistake = mistakes.hasRestartedCounter() ? mistakes.get(now.key()) : null;
            if (mistake != null && mistake.hasRestartedCounter()) {
                mistake.follow(now.document());
                mistakes.put(now.key(), mistake);
            }
        }

        /** Keeps the blobs of removed tokens, because a later commit may erase them from the copy too. */
        private void keepBlobs(Record old, Record now) {
            SortedSet<AttachmentId> kept = References.of(now);
            for (AttachmentId id : References.of(old)) {
                if (!kept.contains(id) && BlobTable.isWhole(before.snapshot(), id)) {
                    byte[] content = BlobTable.content(before.snapshot(), id);
                    mistakes.putBlob(id, content == null ? new byte[0] : content);
                }
            }
        }
    }
}

package io.ibid.core.sync.send;

import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.IdOrderScan;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.Permitted;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An estimate of what is still to be sent to a remote peer. It counts changed documents of the subscribed collections,
 * and takes their size from samples. Immutable; any thread.
 */
public record BacklogEstimate(long documents, long bytes) {
    public static final BacklogEstimate NOTHING = new BacklogEstimate(0, 0);

    /** Bounds the index entries that are read, since skipped entries do not count toward the limit of documents. */
    private static final int ENTRIES_PER_DOCUMENT = 10;

    /**
     * The position of a {@link LaneScan}.
     *
     * @param collections the subscribed collections; null for all user collections
     * @param commit the scan has passed all earlier commits
     * @param document the scan has passed the commit up to this document; null if it has passed all of the commit
     * @param baseline the scan treats all commits up to this one as a single commit; 0 for none
     */
    public record Position(
            @Nullable SortedSet<String> collections,
            long commit,
            @Nullable DocumentKey document,
            long baseline) {
        /** The position after a whole commit. */
        public Position(@Nullable SortedSet<String> collections, long commit) {
            this(collections, commit, null, 0);
        }

        /** Returns whether the scan is within its baseline, so that documents of any earlier commit may follow. */
        public boolean isInIdOrder() {
            return commit == baseline && document != null;
        }
    }

    /** Counts the documents of one collection, and samples their sizes. */
    private static final class Sampler {
        private long documents;
        private int samples;
        private long sampledBytes;

        void add(Published snapshot, DocumentKey key) {
            documents++;
            Record record = SyncThreshold.ESTIMATE_SAMPLES.isReachedBy(samples) ? null : snapshot.record(key);
            if (record != null) {
                samples++;
                sampledBytes += record.sizeBytes();
            }
        }

        long bytes() {
            return samples == 0 ? 0 : documents * sampledBytes / samples;
        }
    }

    /**
     * Estimates the changes after the position, of the documents that {@code counts} accepts. Stops after {@code limit}
     * documents.
     *
     * @param remote changes that came from this store do not count; null to count all
     */
    public static BacklogEstimate beyond(
            Published snapshot,
            Position position,
            @Nullable StoreId remote,
            SyncThreshold limit,
            Predicate<DocumentKey> counts) {
        return sample(snapshot, position, remote, limit, counts).estimate;
    }

    /** @param scanned how many documents were seen, those that the estimate leaves out included */
    private record Sample(BacklogEstimate estimate, long scanned) {
        BacklogEstimate scaledTo(long documents) {
            return documents <= scanned || scanned == 0
                    ? estimate
                    : new BacklogEstimate(
                            estimate.documents * documents / scanned,
                            Math.round((double) estimate.bytes / scanned * documents));
        }
    }

    private static Sample sample(
            Published snapshot,
            Position position,
            @Nullable StoreId remote,
            SyncThreshold limit,
            Predicate<DocumentKey> counts) {
        SortedMap<String, Sampler> byCollection = new TreeMap<>();
        Consumer<DocumentKey> count = key -> {
            snapshot.syncReads().count();
            if (counts.test(key)) {
                byCollection
                        .computeIfAbsent(key.collection(), name -> new Sampler())
                        .add(snapshot, key);
            }
        };
        long documents = 0;
        DocumentKey lastId = position.isInIdOrder() ? position.document() : null;
        if (lastId != null) {
            try (IdOrderScan scan = new IdOrderScan(snapshot.image(), position.collections(), lastId)) {
                for (; !limit.isReachedBy(documents) && scan.next(); documents++) {
                    count.accept(scan.key());
                }
            }
        }
        try (ChangeScan scan = snapshot.changes(
                position.collections(), position.commit(), lastId == null ? position.document() : null)) {
            ChangeEntry entry = scan.next();
            for (long entriesLeft = ENTRIES_PER_DOCUMENT * limit.value();
                    entriesLeft > 0 && entry != null && !limit.isReachedBy(documents);
                    entriesLeft--) {
                boolean isCounted = lastId != null && entry.key().compareTo(lastId) > 0;
                if (!isCounted && !entry.evicted() && (remote == null || !remote.equals(entry.origin()))) {
                    documents++;
                    count.accept(entry.key());
                }
                entry = scan.next();
            }
        }
        return new Sample(
                new BacklogEstimate(
                        byCollection.values().stream()
                                .mapToLong(sampler -> sampler.documents)
                                .sum(),
                        byCollection.values().stream().mapToLong(Sampler::bytes).sum()),
                documents);
    }

    /**
     * Returns a quick estimate for RESUME_OK. From commit 0 it covers all documents of the collections, because the
     * remote peer decides by that number whether a reconciliation is worthwhile. Documents that the remote peer may not
     * read do not count.
     */
    static BacklogEstimate forResumeOk(Published snapshot, Position position, StoreId remote, Permitted readable) {
        SortedSet<String> collections = position.collections();
        if (collections == null || position.commit() > 0) {
            return byScan(snapshot, position, remote, readable::contains);
        }
        BacklogEstimate total = NOTHING;
        SortedSet<String> scanned = new TreeSet<>();
        for (String collection : collections) {
            IdLookup lookup = readable.lookupIfLarge(snapshot, collection);
            long documents = snapshot.source(ReadSettings.SHOWN).count(collection);
            if (lookup != null) {
                total = total.plus(byLookup(snapshot, lookup, readable));
            } else if (SyncThreshold.ESTIMATE_DOCUMENTS.isReachedBy(documents) && !readable.restricts(collection)) {
                Position start = new Position(new TreeSet<>(List.of(collection)), 0);
                Sample sizes = sample(snapshot, start, null, SyncThreshold.ESTIMATE_SAMPLES, readable::contains);
                total = total.plus(sizes.scaledTo(documents));
            } else {
                scanned.add(collection);
            }
        }
        return total.plus(byScan(snapshot, new Position(scanned, 0), remote, readable::contains));
    }

    /** Estimates these documents of one collection. */
    public static BacklogEstimate of(Published snapshot, List<DocumentKey> documents) {
        Sampler sampler = new Sampler();
        documents.forEach(key -> sampler.add(snapshot, key));
        return new BacklogEstimate(sampler.documents, sampler.bytes());
    }

    public BacklogEstimate plus(BacklogEstimate other) {
        return new BacklogEstimate(documents + other.documents, bytes + other.bytes);
    }

    /** A sample of a large collection would miss the few documents that a restricted peer may read. */
    private static BacklogEstimate byLookup(Published snapshot, IdLookup lookup, Permitted readable) {
        List<DocumentKey> seen = new ArrayList<>();
        boolean isComplete =
                lookup.sampleWhile(key -> seen.add(key) && !SyncThreshold.ESTIMATE_DOCUMENTS.isReachedBy(seen.size()));
        seen.forEach(key -> snapshot.syncReads().count());
        Sample sample =
                new Sample(of(snapshot, seen.stream().filter(readable::contains).toList()), seen.size());
        return isComplete ? sample.estimate : sample.scaledTo(lookup.estimate());
    }

    private static BacklogEstimate byScan(
            Published snapshot, Position position, StoreId remote, Predicate<DocumentKey> mayRead) {
        Sample sample = sample(
                snapshot, position, position.commit() == 0 ? null : remote, SyncThreshold.ESTIMATE_DOCUMENTS, mayRead);
        if (sample.scanned < SyncThreshold.ESTIMATE_DOCUMENTS.value() || position.commit() > 0) {
            return sample.estimate;
        }
        long documents = 0;
        Collection<String> collections =
                position.collections() == null ? userCollections(snapshot) : position.collections();
        for (String collection : collections) {
            documents += snapshot.source(ReadSettings.SHOWN).count(collection);
        }
        return sample.scaledTo(documents);
    }

    private static List<String> userCollections(Published snapshot) {
        return snapshot.collections().stream()
                .filter(DocumentKey::isUserCollection)
                .toList();
    }
}

package io.ibid.core.store.change;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What was not taken of what others have sent: how many changes for which reason, and one document as an example where
 * that is a sign of something wrong. Filled by the holder of the write lock, read on the loop afterwards.
 */
public final class Refusals {

    /** Why a change is not taken. */
    public enum Reason {
        CLOCK("its timestamp is too far ahead of the local clock"),
        PERMISSION("the remote peer may not write it"),
        BOUNDS("the merged document would have too many writers or separate writes"),
        /** Nothing is wrong with that: who cancels a subscription still gets what is in flight. */
        SUBSCRIPTION("no subscription selects it");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        /** As the second half of a sentence about a document. */
        public String text() {
            return text;
        }
    }

    /** The retry time of a document that no clock will make acceptable. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The most that a listed document takes in a message or on disk, besides its name. */
    private static final int BYTES_PER_DOCUMENT = 20;

    private static final int BYTES_PER_CHAR = 3;

    /**
     * A document of which this store lacks something because it has refused a change.
     *
     * @param heldHlc where the reason is the clock: the greatest time in the version here
     * @param retryAtMs the wall time from which the sender's version may be acceptable
     */
    public record Refused(Reason reason, long heldHlc, long retryAtMs) {}

    private final TreeMap<DocumentKey, Refused> documents = new TreeMap<>();
    private long documentBytes;
    private boolean isTruncated;
    private final TreeMap<Reason, Long> counts = new TreeMap<>();
    private final TreeMap<Reason, DocumentKey> examples = new TreeMap<>();
    private final TreeMap<String, Long> gaps = new TreeMap<>();

    /** What a document counts against {@link SyncThreshold#SET_ASIDE_BYTES}. */
    public static long listedBytes(DocumentKey key) {
        return BYTES_PER_DOCUMENT
                + (long) BYTES_PER_CHAR * key.collection().length()
                + key.id().bytes().length;
    }

    /** A change was refused that this store lacks. The sender is told. */
    public void add(Reason reason, DocumentKey key) {
        add(key, new Refused(reason, 0, NEVER));
    }

    public void add(DocumentKey key, Refused refused) {
        count(refused.reason(), key);
        list(key, refused);
    }

    /** Tells the sender that this store lacks a version which it would refuse, without counting a refused change. */
    public void list(DocumentKey key, Refused refused) {
        if (documents.containsKey(key)) {
            documents.put(key, refused);
        } else if (SyncThreshold.SET_ASIDE_BYTES.isExceededBy(documentBytes + listedBytes(key))) {
            isTruncated = true;
        } else {
            documents.put(key, refused);
            documentBytes += listedBytes(key);
        }
    }

    /**
     * A change of the document has passed. If another one was refused in the same unit, only a retry tells which of
     * them is newer.
     */
    public void passed(DocumentKey key) {
        documents.computeIfPresent(key, (same, refused) -> new Refused(refused.reason(), refused.heldHlc(), 0));
    }

    /** Whether the sender must be told of something. */
    public boolean needsReport() {
        return isTruncated || !documents.isEmpty();
    }

    /** The refused documents of one unit, as many as a report takes. */
    public SortedMap<DocumentKey, Refused> documents() {
        return Collections.unmodifiableSortedMap(documents);
    }

    /** Whether there are more than {@link #documents} names. */
    public boolean isTruncated() {
        return isTruncated;
    }

    /** Counts a refused change without telling the sender. */
    public void count(Reason reason, DocumentKey key) {
        add(reason, 1);
        examples.putIfAbsent(reason, key);
        addGaps(key.collection(), 1);
    }

    /** So many more. */
    public void add(Reason reason, long changes) {
        if (changes > 0) {
            counts.merge(reason, changes, Long::sum);
        }
    }

    /** Adds the counts and examples of others. */
    public void add(Refusals others) {
        others.counts.forEach(this::add);
        others.examples.forEach(examples::putIfAbsent);
        others.gaps.forEach(this::addGaps);
    }

    private void addGaps(String collection, long changes) {
        // Who is refused chooses the names.
        if (!StoreThreshold.REFUSAL_COLLECTIONS.isReachedBy(gaps.size()) || gaps.containsKey(collection)) {
            gaps.merge(collection, changes, Long::sum);
        }
    }

    public boolean isEmpty() {
        return counts.isEmpty() && !needsReport();
    }

    public long count(Reason reason) {
        return counts.getOrDefault(reason, 0L);
    }

    /** How many there were of each collection, without those that nobody asked for. */
    public SortedMap<String, Long> gaps() {
        return Collections.unmodifiableSortedMap(gaps);
    }

    /** The first document that was refused for each reason that has one. */
    public SortedMap<Reason, DocumentKey> examples() {
        return Collections.unmodifiableSortedMap(examples);
    }
}

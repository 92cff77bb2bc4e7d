package io.ibid.core.store.change;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The received changes that were rejected: their number for each reason, and an example document if the reason
 * indicates a problem. The holder of the write lock fills it, and the loop reads it afterwards.
 */
public final class Refusals {

    /** Why a change is rejected. */
    public enum Reason {
        CLOCK("its timestamp is too far ahead of the local clock"),
        PERMISSION("the remote peer may not write it"),
        BOUNDS("the merged document would have too many writers or separate writes"),
        MEMORY("its values need more memory than this peer has for one message"),
        /** This is no fault: changes that were in flight still arrive after a subscription is cancelled. */
        SUBSCRIPTION("no subscription selects it");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        /** Returns the reason as the second half of a sentence about a document. */
        public String text() {
            return text;
        }
    }

    /** The retry time of a document that will not become acceptable as time passes. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The most bytes that a listed document takes in a message or on disk, besides its name. */
    private static final int BYTES_PER_DOCUMENT = 20;

    private static final int BYTES_PER_CHAR = 3;

    /**
     * A document of which this store lacks a change, because it has rejected that change.
     *
     * @param heldHlc the greatest time in the stored version, if the reason is the clock
     * @param retryAtMs the wall time from which the sender's version may be acceptable
     */
    public record Refused(Reason reason, long heldHlc, long retryAtMs) {}

    private final TreeMap<DocumentKey, Refused> documents = new TreeMap<>();
    private long documentBytes;
    private boolean isTruncated;
    private final TreeMap<Reason, Long> counts = new TreeMap<>();
    private final TreeMap<Reason, DocumentKey> examples = new TreeMap<>();
    private final TreeMap<String, Long> gaps = new TreeMap<>();

    /** Returns the bytes that a document counts against {@link SyncThreshold#SET_ASIDE_BYTES}. */
    public static long listedBytes(DocumentKey key) {
        return BYTES_PER_DOCUMENT
                + (long) BYTES_PER_CHAR * key.collection().length()
                + key.id().bytes().length;
    }

    /** Records the rejection of a change that this store lacks, which will be reported to the sender. */
    public void add(Reason reason, DocumentKey key) {
        add(key, new Refused(reason, 0, NEVER));
    }

    public void add(DocumentKey key, Refused refused) {
        count(refused.reason(), key);
        list(key, refused);
    }

    /**
     * Lists a version that this store lacks and would reject, for the report to the sender. Does not count a rejected
     * change.
     */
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
     * Records that a change of the document was accepted. If another one was rejected in the same unit, only a retry
     * shows which of them is newer.
     */
    public void passed(DocumentKey key) {
        documents.computeIfPresent(key, (same, refused) -> new Refused(refused.reason(), refused.heldHlc(), 0));
    }

    /** Whether a report must be sent to the sender. */
    public boolean needsReport() {
        return isTruncated || !documents.isEmpty();
    }

    /** Returns the rejected documents of one unit, as many as fit into a report. */
    public SortedMap<DocumentKey, Refused> documents() {
        return Collections.unmodifiableSortedMap(documents);
    }

    /** Whether more documents were rejected than {@link #documents} lists. */
    public boolean isTruncated() {
        return isTruncated;
    }

    /** Counts a rejected change without reporting it to the sender. */
    public void count(Reason reason, DocumentKey key) {
        add(reason, 1);
        examples.putIfAbsent(reason, key);
        addGaps(key.collection(), 1);
    }

    /** Adds to the count of one reason. */
    public void add(Reason reason, long changes) {
        if (changes > 0) {
            counts.merge(reason, changes, Long::sum);
        }
    }

    /** Adds the counts and examples of another instance. */
    public void add(Refusals others) {
        others.counts.forEach(this::add);
        others.examples.forEach(examples::putIfAbsent);
        others.gaps.forEach(this::addGaps);
    }

    private void addGaps(String collection, long changes) {
        // The rejected peer chooses the collection names, so their number needs a bound.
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

    /** Returns the number of rejected changes in each collection, without those that no subscription selects. */
    public SortedMap<String, Long> gaps() {
        return Collections.unmodifiableSortedMap(gaps);
    }

    /** Returns the first rejected document for each reason that has an example. */
    public SortedMap<Reason, DocumentKey> examples() {
        return Collections.unmodifiableSortedMap(examples);
    }
}

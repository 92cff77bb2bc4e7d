package io.ibid.core.store.change;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What was not taken of what others have sent: how many changes for which reason, and one document as an example where that is a sign of
 * something wrong. Filled by the holder of the writer turn, read on the loop afterwards.
 */
public final class Refusals {

    /** Why a change is not taken. */
    public enum Reason {
        CLOCK("its time is too far ahead of the clock here"),
        PERMISSION("the partner may not write it"),
        /** Nothing is wrong with that: who cancels a subscription still gets what is under way. */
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

    private final TreeMap<Reason, Long> counts = new TreeMap<>();
    private final TreeMap<Reason, DocumentKey> examples = new TreeMap<>();
    private final TreeMap<String, Long> gaps = new TreeMap<>();

    /** One more, which was wanted: something that depends on it may be here without it. */
    public void add(Reason reason, DocumentKey key) {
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

    /** All of these too. */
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
        return counts.isEmpty();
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

package io.ibid.core.sync.send;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a supplier has sent and withheld in one session, for the status rows. Loop only. */
public final class SenderStatistics {
    /** What was sent and is not acknowledged. */
    private long documents;

    private long bytes;
    /** The part of it that the unanswered CUT has closed. */
    private long closedDocuments;

    private long closedBytes;
    /** By collection. */
    private SortedMap<String, Withheld> withheld = Collections.emptySortedMap();

    /** Documents that no subscription of the partner selects. */
    public long passedOver;

    /** Documents of one collection that were kept away. */
    private static final class Withheld {
        long byScope;
        long byPermission;
    }

    private Withheld of(String collection) {
        withheld = withheld.isEmpty() ? new TreeMap<>() : withheld;
        return withheld.computeIfAbsent(collection, name -> new Withheld());
    }

    /** One more document of the collection was kept away by its scope; true for the first one. */
    boolean withheldByScope(String collection) {
        Withheld some = of(collection);
        some.byScope++;
        return some.byScope == 1;
    }

    /** One more document of the collection that the partner may not read. */
    void withheldByPermission(String collection) {
        of(collection).byPermission++;
    }

    /** The holes in what the partner gets, by collection: each may delay documents that depend on them, none corrupts one. */
    public SortedMap<String, Long> gaps() {
        SortedMap<String, Long> gaps = new TreeMap<>();
        withheld.forEach((collection, some) -> gaps.put(collection, some.byScope + some.byPermission));
        return gaps;
    }

    public long withheldByPermission() {
        return withheld.values().stream().mapToLong(some -> some.byPermission).sum();
    }

    public long withheldByScope() {
        return withheld.values().stream().mapToLong(some -> some.byScope).sum();
    }

    void sentDocument() {
        documents++;
    }

    void sentBytes(int some) {
        bytes += some;
    }

    /** A CUT closes so much of it. */
    void closed(long someDocuments, long someBytes) {
        closedDocuments += someDocuments;
        closedBytes += someBytes;
    }

    void acknowledged() {
        documents -= closedDocuments;
        bytes -= closedBytes;
        closedDocuments = 0;
        closedBytes = 0;
    }

    /** Documents that were sent and are not acknowledged yet. */
    public long unacknowledgedDocuments() {
        return documents;
    }

    /** Bytes of changes that were sent and are not acknowledged yet. */
    public long unacknowledgedBytes() {
        return bytes;
    }
}

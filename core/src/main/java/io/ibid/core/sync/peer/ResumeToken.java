package io.ibid.core.sync.peer;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a receiver has of a supplier: everything that the complete queries selected at the supplier's commit. It is stored in the batch of
 * the data it speaks of, so it is exact, and an older one is always valid too. Immutable.
 *
 * @param commit the supplier's
 * @param chain the first bytes of the supplier's commit chain there
 * @param asOf the receiver's own commit up to which the supplier knew of evictions: those after it must be told again
 * @param complete the queries it holds for
 * @param tags what the supplier's filter was, see {@code FilterTags}
 * @param parked queries that were complete once and are wanted no more, and where they stood: wanting one again goes on from there
 * @param comparedMs since 1970, when all that is complete was last compared with the supplier; 0 when that is not known
 * @param partial a download that is shown before it has ended; null for none
 */
public record ResumeToken(
        long commit,
        int chain,
        long asOf,
        SortedSet<QueryKey> complete,
        SortedMap<String, Long> tags,
        SortedMap<QueryKey, Mark> parked,
        long comparedMs,
        @Nullable Partial partial) {
    /**
     * A download of which a part is applied.
     *
     * @param reached how far it is; null when it has to begin again should it break off
     * @param tags the supplier's filter then
     */
    public record Partial(
            SortedSet<QueryKey> queries, Message.@Nullable Milestone reached, SortedMap<String, Long> tags) {
        private @Nullable Partial restrictedTo(SortedSet<QueryKey> wanted) {
            SortedSet<QueryKey> left = new TreeSet<>(queries);
            left.retainAll(wanted);
            return left.isEmpty() ? null : new Partial(left, reached, tags);
        }
    }

    /**
     * Where a query stood in the supplier's history.
     *
     * @param tag of its collection there
     * @param untilMs since 1970; later nobody is expected to come back to it
     */
    public record Mark(long commit, int chain, long tag, long untilMs) {}

    private static final int FORMAT = 5;
    /** Without {@link #partial}. */
    private static final int FORMAT_WHOLE = 4;
    /** And without {@link #comparedMs}. */
    private static final int OLDER_FORMAT = 3;

    public ResumeToken {
        complete = Collections.unmodifiableSortedSet(new TreeSet<>(complete));
        tags = copy(tags);
        parked = copy(parked);
    }

    private static <K, V> SortedMap<K, V> copy(SortedMap<K, V> map) {
        return map.isEmpty() ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(new TreeMap<>(map));
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(128);
        out.u8(FORMAT).varint(commit).fixed32(chain).varint(asOf).varint(complete.size());
        complete.forEach(key -> write(out, key));
        out.varint(tags.size());
        tags.forEach((collection, tag) -> out.text(collection).fixed64(tag));
        out.varint(parked.size());
        parked.forEach((key, mark) -> {
            write(out, key);
            out.varint(mark.commit()).fixed32(mark.chain()).fixed64(mark.tag()).varint(mark.untilMs());
        });
        out.varint(comparedMs);
        if (partial == null) {
            return out.u8(0).toByteArray();
        }
        out.u8(1).varint(partial.queries().size());
        partial.queries().forEach(key -> write(out, key));
        out.varint(partial.tags().size());
        partial.tags().forEach((collection, tag) -> out.text(collection).fixed64(tag));
        Message.Milestone reached = partial.reached();
        DocumentKey document = reached == null ? null : reached.document();
        if (reached == null || document == null) {
            return out.u8(0).toByteArray();
        }
        return out.u8(1)
                .varint(reached.commit())
                .text(document.collection())
                .blob(document.id().bytes())
                .varint(reached.readAt())
                .fixed32(reached.chain())
                .toByteArray();
    }

    private static void write(ByteWriter out, QueryKey key) {
        out.text(key.text());
        Cbor.write(out, key.arguments());
    }

    /**
     * The token of these bytes.
     *
     * @throws MalformedException when {@link #encode} did not write them
     */
    public static ResumeToken decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int format = in.u8();
        if (format < OLDER_FORMAT || format > FORMAT) {
            throw new MalformedException("a resume token of an unknown format");
        }
        long commit = in.varint();
        int chain = in.fixed32();
        long asOf = in.varint();
        SortedSet<QueryKey> complete = readKeys(in);
        SortedMap<String, Long> tags = readTags(in);
        SortedMap<QueryKey, Mark> parked = new TreeMap<>();
        for (int left = in.count(16); left > 0; left--) {
            QueryKey key = readKey(in);
            parked.put(key, new Mark(in.varint(), in.fixed32(), in.fixed64(), in.varint()));
        }
        long comparedMs = format > OLDER_FORMAT ? in.varint() : 0;
        Partial partial = format > FORMAT_WHOLE && in.u8() == 1 ? readPartial(in) : null;
        in.expectEnd();
        return new ResumeToken(commit, chain, asOf, complete, tags, parked, comparedMs, partial);
    }

    private static Partial readPartial(ByteReader in) {
        SortedSet<QueryKey> queries = readKeys(in);
        SortedMap<String, Long> tags = readTags(in);
        Message.Milestone reached = null;
        if (in.u8() == 1) {
            long commit = in.varint();
            DocumentKey document = new DocumentKey(in.text(), DocumentId.ofBytes(in.blob()));
            reached = new Message.Milestone(commit, document, in.varint(), in.fixed32());
        }
        return new Partial(queries, reached, tags);
    }

    private static SortedSet<QueryKey> readKeys(ByteReader in) {
        SortedSet<QueryKey> keys = new TreeSet<>();
        for (int left = in.count(2); left > 0; left--) {
            keys.add(readKey(in));
        }
        return keys;
    }

    private static SortedMap<String, Long> readTags(ByteReader in) {
        SortedMap<String, Long> tags = new TreeMap<>();
        for (int left = in.count(9); left > 0; left--) {
            tags.put(in.text(), in.fixed64());
        }
        return tags;
    }

    private static QueryKey readKey(ByteReader in) {
        String text = in.text();
        if (Cbor.read(in) instanceof Value.Struct arguments) {
            return new QueryKey(text, arguments);
        }
        throw new MalformedException("arguments of a query that are no struct");
    }

    /** The token after a unit: these queries stand at its commit, the others where they stood. */
    public ResumeToken advanced(
            long newCommit,
            int newChain,
            long newAsOf,
            SortedSet<QueryKey> nowComplete,
            SortedMap<String, Long> newTags,
            long nowMs) {
        boolean hasEnded = partial == null || nowComplete.containsAll(partial.queries());
        return new ResumeToken(
                newCommit,
                newChain,
                newAsOf,
                nowComplete,
                newTags,
                parkedBut(nowComplete, nowMs),
                comparedMs,
                hasEnded ? null : partial);
    }

    /** The token while only these queries are wanted: the others are parked from now on, and what was parked too long is dropped. */
    public ResumeToken restrictedTo(SortedSet<QueryKey> wanted, long nowMs) {
        SortedSet<QueryKey> stillComplete = new TreeSet<>(complete);
        stillComplete.retainAll(wanted);
        return new ResumeToken(
                commit,
                chain,
                asOf,
                stillComplete,
                tags,
                parkedBut(stillComplete, nowMs),
                comparedMs,
                partial == null ? null : partial.restrictedTo(wanted));
    }

    private SortedMap<QueryKey, Mark> parkedBut(SortedSet<QueryKey> nowComplete, long nowMs) {
        SortedMap<QueryKey, Mark> nowParked = new TreeMap<>(parked);
        for (QueryKey key : complete) {
            // A server always wants everything.
            if (!nowComplete.contains(key) && !key.isEverything()) {
                nowParked.put(
                        key,
                        new Mark(
                                commit,
                                chain,
                                tags.getOrDefault(key.collection(), 0L),
                                nowMs + SyncThreshold.PARKED_QUERY_MS.value()));
            }
        }
        nowParked.keySet().removeAll(nowComplete);
        // A clock that was set back would keep them for longer.
        nowParked
                .values()
                .removeIf(mark -> SyncThreshold.PARKED_QUERY_MS.observe(mark.untilMs() <= nowMs)
                        || mark.untilMs() > nowMs + SyncThreshold.PARKED_QUERY_MS.value());
        while (SyncThreshold.PARKED_QUERIES.isExceededBy(nowParked.size())) {
            nowParked.remove(oldest(nowParked));
        }
        return nowParked;
    }

    private static QueryKey oldest(SortedMap<QueryKey, Mark> parked) {
        return parked.entrySet().stream()
                .min(Comparator.comparingLong(entry -> entry.getValue().untilMs()))
                .orElseThrow()
                .getKey();
    }

    /** Without the queries on these collections. */
    public ResumeToken without(List<String> collections) {
        SortedSet<QueryKey> stillComplete = new TreeSet<>(complete);
        stillComplete.removeIf(key -> collections.contains(key.collection()));
        SortedMap<QueryKey, Mark> stillParked = new TreeMap<>(parked);
        stillParked.keySet().removeIf(key -> collections.contains(key.collection()));
        return new ResumeToken(commit, chain, asOf, stillComplete, tags, stillParked, comparedMs, null);
    }

    /** Without what eviction has made untrue: parked queries promise documents that are gone. */
    public ResumeToken withoutParked() {
        Partial begun = partial == null ? null : new Partial(partial.queries(), null, partial.tags());
        return new ResumeToken(commit, chain, asOf, complete, tags, new TreeMap<>(), comparedMs, begun);
    }

    /** The same, once all that is complete was compared. */
    public ResumeToken comparedAt(long nowMs) {
        return new ResumeToken(commit, chain, asOf, complete, tags, parked, nowMs, partial);
    }

    /** The token while a part of a download is shown. */
    public ResumeToken showing(Partial some) {
        return new ResumeToken(commit, chain, asOf, complete, tags, parked, comparedMs, some);
    }

    /** The tags of a supplier's filter once some of them have changed. */
    public static SortedMap<String, Long> merged(SortedMap<String, Long> tags, SortedMap<String, Long> changes) {
        if (changes.isEmpty()) {
            return tags;
        }
        TreeMap<String, Long> merged = new TreeMap<>(tags);
        merged.putAll(changes);
        merged.values().removeIf(tag -> tag == 0);
        return merged;
    }
}

package io.ibid.core.sync.progress;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.subscription.QueryKey;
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
 * A receiver's position in a sender's history: the receiver has all that the complete queries selected at the sender's
 * commit. The token is stored in the same batch as that data, so it is never ahead of it, and an older token stays
 * valid. Immutable.
 *
 * @param commit the sender's commit
 * @param chain the first bytes of the sender's commit chain at that commit
 * @param unreported the sender knows of the receiver's evictions before this position; the others must be reported
 *     again
 * @param complete the queries that the token covers
 * @param tags the tags of the sender's filter, by collection
 * @param parked cancelled queries that were complete, with the positions from which they resume if they are subscribed
 *     again
 * @param comparedMs the wall time of the last anti-entropy round with the sender; 0 if unknown
 * @param partial the backfill of a progressive initial sync; null for none
 */
public record ResumeToken(
        long commit,
        int chain,
        EvictionPosition unreported,
        SortedSet<QueryKey> complete,
        SortedMap<String, Long> tags,
        SortedMap<QueryKey, ParkedPosition> parked,
        long comparedMs,
        @Nullable Partial partial) {
    /** The tag of a collection that a sync scope withholds. Greater tags stand for read rules. */
    public static final long TAG_OUT_OF_SCOPE = 1;

    /**
     * A backfill of which a part is already applied or saved.
     *
     * @param checkpoint where it resumes after an interruption; null if it must start again
     * @param tags the sender's filter at that point
     */
    public record Partial(
            SortedSet<QueryKey> queries, Message.@Nullable LaneCheckpoint checkpoint, SortedMap<String, Long> tags) {
        public void write(ByteWriter out) {
            out.varint(queries.size());
            queries.forEach(key -> ResumeToken.write(out, key));
            out.varint(tags.size());
            tags.forEach((collection, tag) -> out.text(collection).fixed64(tag));
            DocumentKey document = checkpoint == null ? null : checkpoint.document();
            if (checkpoint == null || document == null) {
                out.u8(0);
                return;
            }
            out.u8(1)
                    .varint(storedCommit(checkpoint))
                    .text(document.collection())
                    .blob(document.id().bytes())
                    .varint(checkpoint.readAt())
                    .fixed32(checkpoint.chain());
        }

        /** @throws MalformedException if {@link #write} has not written the bytes */
        public static Partial read(ByteReader in) {
            SortedSet<QueryKey> queries = readKeys(in);
            SortedMap<String, Long> tags = readTags(in);
            return new Partial(queries, in.u8() == 1 ? readCheckpoint(in) : null, tags);
        }

        private @Nullable Partial restrictedTo(SortedSet<QueryKey> wanted) {
            SortedSet<QueryKey> left = new TreeSet<>(queries);
            left.retainAll(wanted);
            return left.isEmpty() ? null : new Partial(left, checkpoint, tags);
        }
    }

    /**
     * The position of a parked query in the sender's history.
     *
     * @param tag the tag of its collection's filter at the commit
     * @param untilMs the wall time at which it expires
     */
    public record ParkedPosition(long commit, int chain, long tag, long untilMs) {}

    /** The format of a token whose sender knows only some of the evictions of one commit. */
    private static final int FORMAT_WITH_EVICTED_DOCUMENT = 6;

    private static final int FORMAT = 5;
    private static final int FORMAT_WITHOUT_PARTIAL = 4;
    private static final int FORMAT_WITHOUT_COMPARED = 3;

    public ResumeToken {
        complete = CompleteQueries.of(complete);
        tags = copy(tags);
        parked = copy(parked);
    }

    private static <K, V> SortedMap<K, V> copy(SortedMap<K, V> map) {
        return map.isEmpty() ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(new TreeMap<>(map));
    }

    /** Returns the receiver's own commit up to which the sender knows of all evictions. */
    public long asOf() {
        return unreported.commit() - 1;
    }

    public ResumeToken withUnreported(EvictionPosition position) {
        return new ResumeToken(commit, chain, position, complete, tags, parked, comparedMs, partial);
    }

    public byte[] encode() {
        byte[] queries = CompleteQueries.of(complete).encoded();
        ByteWriter out = new ByteWriter(128);
        DocumentKey evicted = unreported.document();
        out.u8(evicted == null ? FORMAT : FORMAT_WITH_EVICTED_DOCUMENT)
                .varint(commit)
                .fixed32(chain)
                .varint(asOf());
        if (evicted != null) {
            out.text(evicted.collection()).blob(evicted.id().bytes());
        }
        int queriesAt = out.size();
        out.varint(tags.size());
        tags.forEach((collection, tag) -> out.text(collection).fixed64(tag));
        out.varint(parked.size());
        parked.forEach((key, position) -> {
            write(out, key);
            out.varint(position.commit())
                    .fixed32(position.chain())
                    .fixed64(position.tag())
                    .varint(position.untilMs());
        });
        out.varint(comparedMs);
        if (partial == null) {
            out.u8(0);
        } else {
            partial.write(out.u8(1));
        }
        return out.toByteArrayWith(queriesAt, queries);
    }

    /**
     * A position within its baseline is stored as a commit beyond {@code readAt}, which every sender rejects if an
     * earlier release offers it. A later position is the same with and without the baseline.
     */
    private static long storedCommit(Message.LaneCheckpoint checkpoint) {
        return checkpoint.commit() + (checkpoint.commit() == checkpoint.baseline() ? checkpoint.readAt() : 0);
    }

    private static Message.LaneCheckpoint readCheckpoint(ByteReader in) {
        long stored = in.varint();
        DocumentKey document = readDocument(in);
        long readAt = in.varint();
        long baseline = Math.max(0, stored - readAt);
        return new Message.LaneCheckpoint(
                baseline == 0 ? stored : baseline, document, readAt, in.fixed32(), null, baseline);
    }

    static void write(ByteWriter out, QueryKey key) {
        out.text(key.text());
        Cbor.write(out, key.arguments());
    }

    /** @throws MalformedException if the bytes are no token of a known format */
    public static ResumeToken decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int format = in.u8();
        if (format < FORMAT_WITHOUT_COMPARED || format > FORMAT_WITH_EVICTED_DOCUMENT) {
            throw new MalformedException("a resume token of an unknown format");
        }
        long commit = in.varint();
        int chain = in.fixed32();
        EvictionPosition unreported =
                new EvictionPosition(in.varint() + 1, format == FORMAT_WITH_EVICTED_DOCUMENT ? readDocument(in) : null);
        SortedSet<QueryKey> complete = readKeys(in);
        SortedMap<String, Long> tags = readTags(in);
        SortedMap<QueryKey, ParkedPosition> parked = new TreeMap<>();
        for (int left = in.count(16); left > 0; left--) {
            QueryKey key = readKey(in);
            parked.put(key, new ParkedPosition(in.varint(), in.fixed32(), in.fixed64(), in.varint()));
        }
        long comparedMs = format > FORMAT_WITHOUT_COMPARED ? in.varint() : 0;
        Partial partial = format > FORMAT_WITHOUT_PARTIAL && in.u8() == 1 ? Partial.read(in) : null;
        in.expectEnd();
        return new ResumeToken(commit, chain, unreported, complete, tags, parked, comparedMs, partial);
    }

    private static DocumentKey readDocument(ByteReader in) {
        return new DocumentKey(in.text(), DocumentId.ofBytes(in.blob()));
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
        throw new MalformedException("query arguments that are not an object");
    }

    /**
     * Returns the token after a unit. The given queries are complete at the new commit, and those that no longer are
     * become parked.
     */
    public ResumeToken advanced(
            long newCommit,
            int newChain,
            EvictionPosition newUnreported,
            SortedSet<QueryKey> nowComplete,
            SortedMap<String, Long> newTags,
            long nowMs) {
        boolean hasEnded = partial == null || nowComplete.containsAll(partial.queries());
        return new ResumeToken(
                newCommit,
                newChain,
                newUnreported,
                nowComplete,
                newTags,
                parkAllExcept(nowComplete, nowMs),
                comparedMs,
                hasEnded ? null : partial);
    }

    /** Parks the queries that are not among the wanted ones, and drops parked queries that have expired. */
    public ResumeToken restrictedTo(SortedSet<QueryKey> wanted, long nowMs) {
        SortedSet<QueryKey> stillComplete = new TreeSet<>(complete);
        stillComplete.retainAll(wanted);
        return new ResumeToken(
                commit,
                chain,
                unreported,
                stillComplete,
                tags,
                parkAllExcept(stillComplete, nowMs),
                comparedMs,
                partial == null ? null : partial.restrictedTo(wanted));
    }

    private SortedMap<QueryKey, ParkedPosition> parkAllExcept(SortedSet<QueryKey> nowComplete, long nowMs) {
        SortedMap<QueryKey, ParkedPosition> nowParked = new TreeMap<>(parked);
        SortedSet<QueryKey> mayHaveEnded = nowComplete.containsAll(complete) ? Collections.emptySortedSet() : complete;
        for (QueryKey key : mayHaveEnded) {
            // A server always wants everything.
            if (!nowComplete.contains(key) && !key.isEverything()) {
                nowParked.put(
                        key,
                        new ParkedPosition(
                                commit,
                                chain,
                                tags.getOrDefault(key.collection(), 0L),
                                nowMs + SyncThreshold.PARKED_QUERY_MS.value()));
            }
        }
        nowParked.keySet().removeAll(nowComplete);
        // A clock that was set back must not keep a parked query for longer.
        nowParked
                .values()
                .removeIf(position -> SyncThreshold.PARKED_QUERY_MS.observe(position.untilMs() <= nowMs)
                        || position.untilMs() > nowMs + SyncThreshold.PARKED_QUERY_MS.value());
        while (SyncThreshold.PARKED_QUERIES.isExceededBy(nowParked.size())) {
            nowParked.remove(oldest(nowParked));
        }
        return nowParked;
    }

    private static QueryKey oldest(SortedMap<QueryKey, ParkedPosition> parked) {
        return parked.entrySet().stream()
                .min(Comparator.comparingLong(entry -> entry.getValue().untilMs()))
                .orElseThrow()
                .getKey();
    }

    /** Drops the queries on these collections. */
    public ResumeToken without(List<String> collections) {
        SortedSet<QueryKey> stillComplete = new TreeSet<>(complete);
        stillComplete.removeIf(key -> collections.contains(key.collection()));
        SortedMap<QueryKey, ParkedPosition> stillParked = new TreeMap<>(parked);
        stillParked.keySet().removeIf(key -> collections.contains(key.collection()));
        return new ResumeToken(commit, chain, unreported, stillComplete, tags, stillParked, comparedMs, null);
    }

    /** Drops the complete queries, and parks none of them. */
    public ResumeToken withoutComplete() {
        return new ResumeToken(commit, chain, unreported, new TreeSet<>(), tags, parked, comparedMs, partial);
    }

    /** Drops the parked queries and the checkpoint of a partial backfill, because they may cover evicted documents. */
    public ResumeToken withoutParked() {
        Partial restarted = partial == null ? null : new Partial(partial.queries(), null, partial.tags());
        return new ResumeToken(commit, chain, unreported, complete, tags, new TreeMap<>(), comparedMs, restarted);
    }

    /** Records an anti-entropy round. */
    public ResumeToken comparedAt(long nowMs) {
        return new ResumeToken(commit, chain, unreported, complete, tags, parked, nowMs, partial);
    }

    /** Records the progress of a progressive initial sync. */
    public ResumeToken withPartial(@Nullable Partial backfill) {
        return new ResumeToken(commit, chain, unreported, complete, tags, parked, comparedMs, backfill);
    }

    /**
     * Returns a token for the store that replaces this token's sender. It has no position, and records only that these
     * queries are partly visible.
     */
    public ResumeToken forSuccessor(SortedSet<QueryKey> partlyVisible) {
        Partial backfill = new Partial(partlyVisible, null, Message.NO_TAGS);
        return new ResumeToken(
                0, 0, unreported, new TreeSet<>(), Message.NO_TAGS, new TreeMap<>(), comparedMs, backfill);
    }

    /** Applies changes to the tags of a sender's filter. A tag of 0 removes the entry. */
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

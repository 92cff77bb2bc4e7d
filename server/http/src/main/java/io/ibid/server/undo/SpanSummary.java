package io.ibid.server.undo;

import io.ibid.core.store.undo.SpanCommit;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The commits of a span that change documents. Of many, it keeps the largest. Confined to one thread. */
final class SpanSummary {
    static final int LISTED_COMMITS = 100;
    private static final int LISTED_COLLECTIONS = 20;
    private static final int NAMED_ORIGINS = 10;

    private record Timed(SpanCommit commit, Instant time) {}

    private final UndoRequest request;

    /** The head is the next to be dropped: a commit that is not selected, or else the smallest, or else the newest. */
    private final PriorityQueue<Timed> listed;

    /** The first origins of the commits that an undo can take back. */
    private final SortedSet<String> origins = new TreeSet<>();

    /** The requested origins that have no such commit. */
    private final SortedSet<String> absentOrigins;

    /** The collections that the request skips, and that the span changes. */
    private final SortedSet<String> skippedMemberships = new TreeSet<>();

    private long commits;
    private long first;
    private long last;
    private long inserted;
    private long evicted;

    SpanSummary(UndoRequest request) {
        this.request = request;
        this.absentOrigins = new TreeSet<>(request.origins());
        absentOrigins.remove(UndoRequest.ALL);
        this.listed = new PriorityQueue<>(Comparator.comparing(
                Timed::commit,
                Comparator.comparing(this::isMistaken)
                        .thenComparingLong(SpanCommit::undoable)
                        .thenComparingLong(commit -> -commit.commit())));
    }

    private boolean isMistaken(SpanCommit commit) {
        return commit.undoable() > 0 && request.selectsOrigin(commit.origin());
    }

    void add(SpanCommit commit, Instant time) {
        if (commit.collections().isEmpty()) {
            return;
        }
        first = commits++ == 0 ? commit.commit() : first;
        last = commit.commit();
        inserted += commit.inserted();
        evicted += commit.evicted();
        if (commit.undoable() > 0) {
            absentOrigins.remove(commit.origin());
            if (origins.size() < NAMED_ORIGINS) {
                origins.add(commit.origin());
            }
        }
        listed.add(new Timed(commit, time));
        if (listed.size() > LISTED_COMMITS) {
            listed.remove();
        }
    }

    void addSkippedMemberships(Predicate<String> isChanged) {
        for (String collection : request.skippedMemberships()) {
            if (!skippedMemberships.contains(collection) && isChanged.test(collection)) {
                skippedMemberships.add(collection);
            }
        }
    }

    SortedSet<String> skippedMemberships() {
        return skippedMemberships;
    }

    /** Returns why the mistaken commits are not known, or null. */
    @Nullable
    String obstacle() {
        if (!absentOrigins.isEmpty()) {
            return "no update or deletion in the span has the origin " + String.join(" or ", absentOrigins)
                    + (origins.isEmpty() ? "" : "; its origins include " + String.join(", ", origins));
        }
        if (request.origins().isEmpty() && origins.size() > 1) {
            return "the span has updates or deletions of several origins, such as " + String.join(", ", origins)
                    + ". Narrow it to the mistaken commits, name their origin with --origin, or give --origin all";
        }
        return null;
    }

    Value.Struct span() {
        return Value.Struct.builder()
                .put("from", commits == 0 ? Value.NULL : Value.of(first))
                .put("to", commits == 0 ? Value.NULL : Value.of(last))
                .put("commits", Value.of(commits))
                .put("inserted", Value.of(inserted))
                .put("evicted", Value.of(evicted))
                .build();
    }

    /** @param devices the peer keys of the origins that are known */
    Value commits(Map<String, String> devices) {
        return new Value.Array(listed.stream()
                .sorted(Comparator.comparingLong(timed -> timed.commit().commit()))
                .map(timed -> row(timed.commit(), timed.time(), devices))
                .toList());
    }

    private Value row(SpanCommit commit, Instant time, Map<String, String> devices) {
        String device = devices.get(commit.origin());
        List<Value> collections = commit.collections().stream()
                .limit(LISTED_COLLECTIONS)
                .<Value>map(Value::of)
                .toList();
        return Value.Struct.builder()
                .put("commit", Value.of(commit.commit()))
                .put("time", Value.of(time.toString()))
                .put("origin", Value.of(commit.origin()))
                .put("peerKey", device == null ? Value.NULL : Value.of(device))
                .put("collections", new Value.Array(collections))
                .put("deleted", Value.of(commit.deleted()))
                .put("updated", Value.of(commit.updated()))
                .put("inserted", Value.of(commit.inserted()))
                .put("evicted", Value.of(commit.evicted()))
                .put("selected", Value.of(isMistaken(commit)))
                .build();
    }
}

package io.ibid.core.store.image;

import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commits whose undelivered work the app has given up, or damage or a server's rollback has destroyed. Acknowledgements pass such commits,
 * so only this record keeps a wait for them from completing. It is one value of the local state. Stateless.
 */
public final class LostCommits {
    private static final String NAMESPACE = "lost commits";
    private static final String NAME = "ranges";

    /** Why the work is gone. The names are stored. */
    public enum Reason {
        GIVEN_UP,
        DAMAGED,
        /** A server has lost the work after its acknowledgement, and the device has no copy. */
        ROLLED_BACK,
        /** The range joins older ones, and so includes the intact commits between them. */
        FORGOTTEN
    }

    /**
     * The commits after one, and up to another, that may have lost work.
     *
     * @param document the only document whose work is gone; null if there may be several
     */
    public record LostRange(
            Reason reason, long after, long upTo, @Nullable DocumentKey document) {
        public boolean contains(long commit) {
            return commit > after && commit <= upTo;
        }

        private LostRange joinedWith(LostRange other) {
            return new LostRange(Reason.FORGOTTEN, Math.min(after, other.after), Math.max(upTo, other.upTo), null);
        }
    }

    private LostCommits() {}

    /** Returns the ranges, oldest first. */
    public static List<LostRange> of(Snapshot snapshot) {
        return LocalStateTable.get(snapshot, NAMESPACE, NAME) instanceof Value.Array(List<Value> ranges)
                ? ranges.stream()
                        .map(range -> decode(((Value.Array) range).elements()))
                        .toList()
                : List.of();
    }

    /** Returns the write that adds ranges. It joins the oldest ones if there are too many. */
    public static SidePut addition(Snapshot snapshot, List<LostRange> added) {
        List<LostRange> all = new ArrayList<>(of(snapshot));
        all.addAll(added);
        List<LostRange> oldest = all.subList(0, all.size() - StoreThreshold.LOST_COMMIT_RANGES.cap(all.size()));
        List<Value> stored = new ArrayList<>();
        oldest.stream().reduce(LostRange::joinedWith).ifPresent(joined -> stored.add(encode(joined)));
        all.subList(oldest.size(), all.size()).forEach(range -> stored.add(encode(range)));
        return LocalStateTable.put(NAMESPACE, NAME, new Value.Array(stored));
    }

    private static Value encode(LostRange range) {
        List<Value> parts =
                new ArrayList<>(List.of(Value.of(range.reason.name()), Value.of(range.after), Value.of(range.upTo)));
        if (range.document != null) {
            parts.add(Value.of(range.document.collection()));
            parts.add(range.document.id().value());
        }
        return new Value.Array(parts);
    }

    private static LostRange decode(List<Value> parts) {
        return new LostRange(
                Reason.valueOf(((Value.Text) parts.get(0)).value()),
                ((Value.Int) parts.get(1)).value(),
                ((Value.Int) parts.get(2)).value(),
                parts.size() == 3
                        ? null
                        : new DocumentKey(((Value.Text) parts.get(3)).value(), DocumentId.of(parts.get(4))));
    }
}

package io.ibid.core.sync.reconcile;

import java.util.List;

/**
 * One peer's summary of the documents from the end of the previous range, or from {@link SortKey#START}.
 *
 * @param end exclusive
 */
public record Range(SortKey end, Summary summary) {

    public sealed interface Summary {}

    /** The range needs no further messages. */
    public record Settled() implements Summary {}

    /** The fingerprint of the peer's documents in the range. */
    public record Sum(Fingerprint fingerprint) implements Summary {}

    /** The peer's documents in the range, in order. */
    public record Listing(List<Item> items) implements Summary {
        public Listing {
            items = List.copyOf(items);
        }
    }

    static final Settled SETTLED = new Settled();
}

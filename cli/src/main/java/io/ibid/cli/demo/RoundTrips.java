package io.ibid.cli.demo;

import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import java.util.Arrays;

/**
 * Measures how long an edit takes from one end of the network to the other: from before the HTTP request with the
 * UPDATE until a live query at the far end has delivered the edit.
 */
final class RoundTrips {
    private static final String ID = "css.properties.width";
    private static final long LIMIT_MS = 30_000;
    /**
     * The time after which no further edit begins. So a busy machine makes fewer edits, and the demo takes no longer.
     */
    private static final long ENOUGH_MS = 8_000;

    private final long[] sortedNs;

    private RoundTrips(long[] sortedNs) {
        this.sortedNs = sortedNs;
    }

    /** Measures up to {@code editsMax} edits, as many as finish within a few seconds. */
    static RoundTrips measure(Member from, Member to, int editsMax) {
        long[] ns = new long[editsMax];
        int edits = 0;
        try (ObservedNumber shown = to.observe("SELECT edit AS n FROM features WHERE _id = '" + ID + "'")) {
            long enoughNs = System.nanoTime() + ENOUGH_MS * 1_000_000;
            do {
                long edit = edits + 1L;
                Value.Struct arguments = Value.Struct.builder()
                        .put("id", Value.of(ID))
                        .put("edit", Value.of(edit))
                        .build();
                long startedNs = System.nanoTime();
                from.execute("UPDATE features SET edit = :edit WHERE _id = :id", arguments);
                ObservedNumber.Sample sample = shown.await(edit, LIMIT_MS);
                if (sample.value() != edit) {
                    throw CommandFailure.failure("an edit of " + from.name() + " did not reach " + to.name()
                            + " within " + LIMIT_MS / 1000 + " s");
                }
                ns[edits++] = sample.arrivedNs() - startedNs;
            } while (edits < editsMax && System.nanoTime() - enoughNs < 0);
        }
        long[] taken = Arrays.copyOf(ns, edits);
        Arrays.sort(taken);
        return new RoundTrips(taken);
    }

    /** Returns a percentile of the latency, in milliseconds. */
    double percentileMs(int percent) {
        int index = Math.min(sortedNs.length - 1, sortedNs.length * percent / 100);
        return sortedNs[index] / 1e6;
    }

    int count() {
        return sortedNs.length;
    }
}

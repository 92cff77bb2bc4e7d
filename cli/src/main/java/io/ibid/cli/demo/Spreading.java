package io.ibid.cli.demo;

import io.ibid.cli.terminal.Console;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Shows how documents reach all members: one progress bar for each, redrawn in place on a terminal. */
final class Spreading implements AutoCloseable {
    private static final int BAR_WIDTH = 28;
    private static final long REDRAW_MS = 100;

    private final Network network;
    private final PrintWriter out;
    private final long goal;
    private final long startedNs;
    private final Map<String, ObservedNumber> observers = new LinkedHashMap<>();
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final Map<String, Long> completeMs = new LinkedHashMap<>();
    /** Whether the bars are redrawn in place. */
    private final boolean redraws = Console.columns() != Integer.MAX_VALUE;

    private long lastNewsMs;
    private boolean drawn;

    Spreading(Network network, PrintWriter out, long goal) {
        this.network = network;
        this.out = out;
        this.goal = goal;
        network.members().forEach(member -> observers.put(member.name(), member.observe(Member.COUNT)));
        this.startedNs = System.nanoTime();
    }

    /**
     * Waits until every member has all documents.
     *
     * @param stillMs the time without any progress after which this fails
     * @return for each member, the milliseconds from the start of this watch until it had all documents
     */
    Map<String, Long> await(long stillMs) {
        while (completeMs.size() < network.members().size()) {
            if (elapsedMs() - lastNewsMs > stillMs) {
                throw CommandFailure.failure("sync stalled: no peer received a document for " + Count.duration(stillMs)
                        + ", and some have fewer than " + Count.number(goal) + ": " + counts);
            }
            pause();
            network.requireAlive();
            observers.forEach((member, observer) -> update(member, observer.latest()));
            if (redraws) {
                draw();
            }
        }
        if (!redraws) {
            draw();
        }
        return completeMs;
    }

    private void update(String member, ObservedNumber.Sample count) {
        if (!Objects.equals(counts.put(member, count.value()), count.value())) {
            lastNewsMs = elapsedMs();
        }
        if (count.value() >= goal) {
            completeMs.putIfAbsent(member, (count.arrivedNs() - startedNs) / 1_000_000);
        }
    }

    @Override
    public void close() {
        observers.values().forEach(ObservedNumber::close);
    }

    private void draw() {
        List<Member> members = network.members();
        if (drawn) {
            out.print("\u001b[" + members.size() + "A");
        }
        drawn = true;
        for (Member member : members) {
            long count = counts.getOrDefault(member.name(), 0L);
            int filled = Math.clamp(count * BAR_WIDTH / Math.max(goal, 1), 0, BAR_WIDTH);
            Long done = completeMs.get(member.name());
            out.printf(
                    "  %-8s %s%s %,7d%s%n",
                    member.name(),
                    "█".repeat(filled),
                    "·".repeat(BAR_WIDTH - filled),
                    count,
                    done == null ? "" : "  after " + Count.duration(done));
        }
        out.flush();
    }

    private long elapsedMs() {
        return (System.nanoTime() - startedNs) / 1_000_000;
    }

    private static void pause() {
        try {
            Thread.sleep(REDRAW_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandFailure.failure("interrupted");
        }
    }
}

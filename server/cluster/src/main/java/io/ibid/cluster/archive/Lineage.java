package io.ibid.cluster.archive;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * The runs that have written a store, oldest first, like the timeline history of PostgreSQL. A <em>run</em> is one
 * process of a server or a restore. The store holds its lineage, so every copy of the folder knows its ancestors, and
 * each descriptor repeats it.
 */
record Lineage(List<Step> steps) {
    /** Stands for whatever has written a store before its first run. */
    static final String UNKNOWN_RUN = "";

    static final Lineage UNKNOWN = rootedIn(UNKNOWN_RUN);

    /** Older steps are dropped. The descriptors of those runs still connect them, as long as any exist. */
    static final int MAX_STEPS = 500;

    /** A run, and the position at which it has branched from the run before it. */
    record Step(String run, Position start) {}

    Lineage {
        steps = List.copyOf(steps);
    }

    static Lineage rootedIn(String run) {
        return new Lineage(List.of(new Step(run, Position.ORIGIN)));
    }

    String run() {
        return steps.getLast().run();
    }

    /** Returns the lineage once a run has opened the store at a position. */
    Lineage continuedBy(String run, Position start) {
        if (run.equals(run())) {
            return this;
        }
        List<Step> longer = new ArrayList<>(steps.subList(Math.max(0, steps.size() + 1 - MAX_STEPS), steps.size()));
        longer.add(new Step(run, start));
        return new Lineage(longer);
    }

    /** Returns the lineage that the store had after a write. */
    Lineage at(long write) {
        int count = 1;
        while (count < steps.size() && steps.get(count).start().write() <= write) {
            count++;
        }
        return new Lineage(steps.subList(0, count));
    }

    boolean hasUnknownRoot() {
        return steps.getFirst().run().equals(UNKNOWN_RUN);
    }

    Lineage withRoot(String run) {
        List<Step> rooted = new ArrayList<>(steps);
        rooted.set(0, new Step(run, Position.ORIGIN));
        return new Lineage(rooted);
    }

    ByteWriter writeTo(ByteWriter out) {
        out.varint(steps.size());
        steps.forEach(step -> step.start().writeTo(out.text(step.run())));
        return out;
    }

    static Lineage read(ByteReader in) {
        List<Step> steps = new ArrayList<>();
        for (int left = in.count(4); left > 0; left--) {
            steps.add(new Step(in.text(), Position.read(in)));
        }
        if (steps.isEmpty()) {
            throw new MalformedException("a lineage has no run");
        }
        return new Lineage(steps);
    }
}

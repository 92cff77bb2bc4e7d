package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Resources;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures how long messages take to reach a device while its set of open rides constantly loses values. No index serves
 * the set. Removals and messages follow a schedule, and a delay counts from the scheduled time, so a slow server cannot
 * lighten its own load.
 */
record RemovalsBenchmark(String name, int rides) implements Benchmark {
    private static final double GOAL_MS = 2_000;
    private static final int REMOVAL_INTERVAL_MS = 50;
    private static final int REMOVALS_PER_MESSAGE = 4;
    private static final int MESSAGES_PER_ROUND = 15;

    private static final String PERMISSIONS = """
            {"sets": [{"name": "open", "query": "SELECT _id FROM rides WHERE status = 'open'"}],
             "read": {"queriesByCollection": {"rides": ["_id IN {{open}}"], "messages": ["true"]}}}""";

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        try (Resources resources = new Resources()) {
            MemberRig rig = new MemberRig(resources, settings.folder());
            rig.insert("rides", 0, rides, ride -> "{\"_id\":" + MemberRig.id(ride) + ",\"status\":\"open\"}");
            rig.logIn(PERMISSIONS, "rides", "messages");
            rig.awaitCount("rides", rides);

            int messages = settings.rounds() * MESSAGES_PER_ROUND;
            List<Double> delaysMs = sendDuringRemovals(rig, messages);
            rig.awaitCount("rides", rides - (long) messages * REMOVALS_PER_MESSAGE);
            return List.of(line(name, delaysMs), line(name + "-max", List.of(Collections.max(delaysMs))));
        }
    }

    private static Measurement line(String row, List<Double> delaysMs) {
        return Figure.of(row, "removal-interval", delaysMs, REMOVAL_INTERVAL_MS, "ms", Better.LOWER, GOAL_MS);
    }

    /** Returns the delay of each message. */
    private static List<Double> sendDuringRemovals(MemberRig rig, int messages)
            throws IOException, InterruptedException {
        List<Double> delaysMs = new ArrayList<>();
        long startNs = System.nanoTime();
        int removed = 0;
        while (delaysMs.size() < messages) {
            if (removed < messages * REMOVALS_PER_MESSAGE
                    && MemberRig.msSince(startNs) >= removed * REMOVAL_INTERVAL_MS) {
                rig.execute(
                        "UPDATE rides SET status = 'closed' WHERE _id = :id", "{\"id\":" + MemberRig.id(removed) + "}");
                if (removed % REMOVALS_PER_MESSAGE == REMOVALS_PER_MESSAGE - 1) {
                    rig.execute("INSERT INTO messages DOCUMENTS ({'text': 'hello'})", "{}");
                }
                removed++;
            } else {
                rig.requireInTime(startNs, "messages", messages);
                Thread.sleep(1);
            }
            long arrived = rig.count("messages");
            while (delaysMs.size() < arrived) {
                int precedingRemoval = (delaysMs.size() + 1) * REMOVALS_PER_MESSAGE - 1;
                delaysMs.add(MemberRig.msSince(startNs) - precedingRemoval * REMOVAL_INTERVAL_MS);
            }
        }
        return delaysMs;
    }
}

package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Resources;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Measures a first sync, a new share and a return for a user with many memberships, beside one with few. */
record MembershipsBenchmark(String name, int few, int many) implements Benchmark {
    private static final double GOAL_BYTES = 1_000;
    private static final double GOAL_MS = 1_000;
    private static final double GOAL_RATIO = 2;
    private static final int SHARES_PER_BATCH = 10;
    private static final int BATCHES_PER_ROUND = 10;
    private static final int WARM_UP_ROUNDS = 5;

    /** Lets the device refresh its credential for neighbours, and the server acknowledge that. */
    private static final long SETTLE_MS = 2_000;

    private static final String PERMISSIONS = """
            {"sets": [{"name": "mine", "query": "SELECT _id.job FROM members WHERE _id.who = :user"}],
             "read": {"queriesByCollection": {"jobs": ["_id IN {{mine}}"]}},
             "write": {"queriesByCollection": {"jobs": ["_id IN {{mine}}"]}}}""";

    private record Exchanged(double elapsedMs, CountingProxy.Carried bytes) {}

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        try (Resources resources = new Resources()) {
            List<Assignee> sides = List.of(
                    new Assignee(new MemberRig(resources, settings.folder().resolve("many")), many),
                    new Assignee(new MemberRig(resources, settings.folder().resolve("few")), few));
            // The small side goes first, so that it does not run beside the large side's compactions.
            var first = alternate(sides.reversed(), 1, Assignee::syncFirst).reversed();
            var empty = alternate(sides, settings.rounds(), Assignee::shareWithoutDocuments);
            var returns = alternate(sides, settings.rounds(), Assignee::returnAfterShare);
            int warmUp = settings.warms() ? WARM_UP_ROUNDS : 0;
            var shares = alternate(sides, warmUp + settings.rounds(), Assignee::shareInBatches).stream()
                    .map(rounds -> rounds.subList(warmUp, rounds.size()))
                    .toList();
            return List.of(
                    rounds(shares, Team.ShareCost::elapsedMs)
                            .bounded(name, reference(), 1, "ms", Better.LOWER, GOAL_MS),
                    rounds(shares, Team.ShareCost::processorMs)
                            .compare(name + "-cpu", reference(), 1, "ms", Better.LOWER, GOAL_RATIO),
                    greatest(empty, CountingProxy.Carried::toDevice)
                            .bounded(name + "-received", reference(), 1, "B", Better.LOWER, GOAL_BYTES),
                    line("-sent", "B", greatest(empty, CountingProxy.Carried::toServer)),
                    line("-credential", "B", greatest(empty, CountingProxy.Carried::ofLogins)),
                    line("-return", "ms", rounds(returns, Exchanged::elapsedMs)),
                    line(
                            "-return-received",
                            "B",
                            rounds(returns, one -> one.bytes().toDevice())),
                    line(
                            "-return-bytes",
                            "B",
                            rounds(returns, one -> one.bytes().total())),
                    line("-first", "ms", rounds(first, Exchanged::elapsedMs)),
                    line("-first-bytes", "kB", rounds(first, one -> one.bytes().total() / 1e3)));
        }
    }

    private String reference() {
        return few + "-memberships";
    }

    private Measurement line(String suffix, String unit, Rounds rounds) {
        return rounds.compare(name + suffix, reference(), 1, unit, Better.LOWER, null);
    }

    private interface Turn<T> {
        T take(Assignee side) throws IOException, InterruptedException;
    }

    /** Returns the results of each side, round by round. */
    private static <T> List<List<T>> alternate(List<Assignee> sides, int rounds, Turn<T> turn)
            throws IOException, InterruptedException {
        List<List<T>> results =
                sides.stream().<List<T>>map(side -> new ArrayList<>()).toList();
        for (int round = 0; round < rounds; round++) {
            for (int side = 0; side < sides.size(); side++) {
                results.get(side).add(turn.take(sides.get(side)));
            }
        }
        return results;
    }

    private static <T> Rounds rounds(List<List<T>> sides, ToDoubleFunction<T> figure) {
        return Rounds.of(sides.stream()
                .map(side -> side.stream().map(figure::applyAsDouble).toList())
                .toList());
    }

    /** Refreshes of the credential back off, so a median could leave them out. */
    private static <T> Rounds greatest(List<List<T>> sides, ToDoubleFunction<T> figure) {
        return Rounds.of(sides.stream()
                .map(side -> List.of(side.stream().mapToDouble(figure).max().orElseThrow()))
                .toList());
    }

    /** The user of one side. Jobs are numbered, and each number is shared once. */
    private static final class Assignee {
        private final MemberRig rig;
        private final int memberships;
        private final List<String> addedMembers = new ArrayList<>();
        private int nextJob;

        Assignee(MemberRig rig, int memberships) throws IOException {
            this.rig = rig;
            this.memberships = memberships;
            rig.execute("CREATE INDEX by_who ON members (_id.who)", "{}");
            insertJobs(memberships);
            rig.insert("members", 0, memberships, Assignee::member);
            nextJob = memberships;
        }

        private static String memberId(int job) {
            return "{\"who\":\"bob\",\"job\":" + MemberRig.id(job) + "}";
        }

        private static String member(int job) {
            return "{\"_id\":" + memberId(job) + "}";
        }

        private void insertJobs(int count) throws IOException {
            rig.insert(
                    "jobs",
                    nextJob,
                    nextJob + count,
                    job -> "{\"_id\":" + MemberRig.id(job) + ",\"title\":\"boiler\"}");
        }

        /** Returns the id of the shared job. */
        private String shareNextJob() throws IOException {
            int job = nextJob++;
            rig.insert("members", job, job + 1, Assignee::member);
            addedMembers.add(memberId(job));
            return MemberRig.id(job);
        }

        private CountingProxy.Carried settle() throws InterruptedException {
            Thread.sleep(SETTLE_MS);
            return rig.proxy.take();
        }

        Exchanged syncFirst() throws InterruptedException {
            long startNs = System.nanoTime();
            rig.logIn(PERMISSIONS, "jobs");
            rig.awaitCount("jobs", memberships);
            return new Exchanged(MemberRig.msSince(startNs), settle());
        }

        CountingProxy.Carried shareWithoutDocuments() throws IOException, InterruptedException {
            rig.proxy.take();
            rig.awaitCount("system:dual WHERE may_write('jobs', " + shareNextJob() + ")", 1);
            return settle();
        }

        Exchanged returnAfterShare() throws IOException, InterruptedException {
            rig.disconnect();
            insertJobs(1);
            String job = shareNextJob();
            rig.proxy.take();
            long startNs = System.nanoTime();
            rig.connect();
            rig.awaitCount("jobs WHERE _id = " + job, 1);
            return new Exchanged(MemberRig.msSince(startNs), settle());
        }

        /** Each batch begins with the first memberships, so that the small side stays small. */
        Team.ShareCost shareInBatches() throws IOException, InterruptedException {
            double elapsedMs = 0;
            Duration processor = Duration.ZERO;
            for (int batch = 0; batch < BATCHES_PER_ROUND; batch++) {
                insertJobs(SHARES_PER_BATCH);
                rig.execute("DELETE FROM members WHERE _id IN :ids", "{\"ids\":" + addedMembers + "}");
                addedMembers.clear();
                rig.awaitCount("jobs", memberships);
                Duration before = rig.server.processorTime();
                long startNs = System.nanoTime();
                for (int share = 0; share < SHARES_PER_BATCH; share++) {
                    rig.awaitCount("jobs WHERE _id = " + shareNextJob(), 1);
                }
                elapsedMs += MemberRig.msSince(startNs);
                processor = processor.plus(rig.server.processorTime().minus(before));
            }
            int shares = BATCHES_PER_ROUND * SHARES_PER_BATCH;
            return new Team.ShareCost(elapsedMs / shares, processor.toNanos() / 1e6 / shares);
        }
    }
}

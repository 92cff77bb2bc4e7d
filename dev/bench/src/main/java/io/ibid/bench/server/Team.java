package io.ibid.bench.server;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Resources;
import io.ibid.bench.StoreVariant;
import io.ibid.bench.links.LoginWebhook;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A server in its own process, and real devices that may have the notes of the jobs that are shared with their users.
 * Each job has one deleted note. Confined to one thread.
 */
final class Team {
    private static final int NOTES_PER_JOB = 20;
    private static final int FIRST_JOBS = 10;
    private static final int NOTES_PER_INSERT = 5_000;
    private static final long POLL_MS = 2;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** A device exchanges its token at most once a second. */
    private static final long EXCHANGE_PAUSE_MS = 1_000;

    private static final String PERMISSIONS = """
            {"sets": [{"name": "mine", "query": "SELECT _id.job FROM members WHERE _id.who = :user"}],
             "read": {"queriesByCollection": {"notes": ["_id.job IN {{mine}}"]}},
             "write": {"queriesByCollection": {"notes": ["_id.job IN {{mine}}"]}}}""";

    /** The means of one share. */
    record ShareCost(double elapsedMs, double processorMs) {}

    private final ServerProcess server;
    private final List<OpenDatabase> devices = new ArrayList<>();
    private final int jobs;

    /** The number of jobs that each user has. */
    private int shared = FIRST_JOBS;

    /** Returns when each device has its first jobs. */
    Team(Resources resources, Path folder, int documents, int users) throws IOException, InterruptedException {
        jobs = documents / NOTES_PER_JOB;
        server =
                resources.add(new ServerProcess(Files.createDirectories(folder.resolve("server")), false, Filter.SETS));
        for (int user = 0; user < users; user++) {
            devices.add(resources.add(OpenDatabase.open(StoreVariant.ROCKSDB.chosenIn(
                    DatabaseOptions.peer(folder.resolve("user" + user), BenchServer.DATABASE)))));
        }
        try (HttpConnection http = server.connect()) {
            load(http);
        }
        for (int user = 0; user < users; user++) {
            OpenDatabase device = devices.get(user);
            String token = LoginWebhook.tokenOf("user" + user, PERMISSIONS);
            device.sync().logins().use(ServerAddress.parse(server.url()), LoginWebhook.PROVIDER, token);
            device.subscribe("SELECT * FROM notes", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            device.sync().start(List.of(), List.of(server.url()));
            awaitJobs(device);
        }
    }

    /** The primary key orders the notes by their own number, so those of one job lie far apart. */
    private void load(HttpConnection http) throws IOException {
        http.execute("CREATE INDEX by_who ON members (_id.who)", "{}");
        http.execute("CREATE INDEX by_job ON notes (_id.job)", "{}");
        insertNotes(http, 0, jobs);
        http.execute("DELETE FROM notes WHERE true", "{}");
        insertNotes(http, jobs, jobs * (1 + NOTES_PER_JOB));
        for (int user = 0; user < devices.size(); user++) {
            for (int number = 1; number <= shared; number++) {
                share(http, user, number);
            }
        }
    }

    private void insertNotes(HttpConnection http, int from, int to) throws IOException {
        for (int first = from; first < to; first += NOTES_PER_INSERT) {
            String arguments = IntStream.range(first, Math.min(to, first + NOTES_PER_INSERT))
                    .mapToObj(n -> "{\"_id\":{\"id\":" + n + ",\"job\":" + n % jobs + "},\"text\":\"the valve leaks\"}")
                    .collect(Collectors.joining(",", "{\"notes\":[", "]}"));
            http.execute("INSERT INTO notes DOCUMENTS (:notes)", arguments);
        }
    }

    private void share(HttpConnection http, int user, int number) throws IOException {
        int job = (user * jobs / devices.size() + number) % jobs;
        http.execute("INSERT INTO members DOCUMENTS (:member)", """
                {"member":{"_id":{"who":"user%d","job":%d}}}""".formatted(user, job));
    }

    /** Shares a further job with one user after another. The processor time includes a pause after the last share. */
    ShareCost shareWithEach() throws IOException, InterruptedException {
        shared++;
        try (HttpConnection http = server.connect()) {
            Duration before = server.processorTime();
            long startNs = System.nanoTime();
            for (int user = 0; user < devices.size(); user++) {
                share(http, user, shared);
                awaitJobs(devices.get(user));
            }
            long elapsedNs = System.nanoTime() - startNs;
            Thread.sleep(EXCHANGE_PAUSE_MS);
            long processorNs = server.processorTime().minus(before).toNanos();
            return new ShareCost(elapsedNs / 1e6 / devices.size(), processorNs / 1e6 / devices.size());
        }
    }

    private void awaitJobs(OpenDatabase device) throws InterruptedException {
        long expected = (long) shared * NOTES_PER_JOB;
        long startNs = System.nanoTime();
        while (BenchServer.count(device, "notes") != expected) {
            if (System.nanoTime() - startNs > LIMIT.toNanos()) {
                throw new BenchmarkFailure("a device has " + BenchServer.count(device, "notes") + " notes instead of "
                        + expected + " after " + LIMIT.toSeconds() + " s");
            }
            Thread.sleep(POLL_MS);
        }
    }
}

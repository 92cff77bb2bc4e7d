package io.ibid.acceptance.operations;

import static io.ibid.acceptance.operations.RunningServer.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.Main;
import io.ibid.server.database.DatabaseArchive.Verification;
import io.ibid.testkit.Wait;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the metrics and {@code doctor} say about a lost disk. */
@Tag("slow")
class BackupMonitorTest {
    private static final Instant NIGHT = Instant.parse("2030-01-07T03:00:00Z");
    private static final String AGE = "ibid_server_backup_age_seconds{database=\"demo\"} ";

    @TempDir
    private Path folder;

    /** Returns the exit code and the output, in one line. */
    private static String doctor(RunningServer server, String... options) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        Stream<String> command = Stream.of("doctor", "--url", server.url(), "--api-key", KEY);
        int code = Main.run(out, out, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
        return code + " " + output.toString().replaceAll("\\s+", " ").strip();
    }

    private RunningServer startAt(Instant now) {
        RunningServer server = new RunningServer(folder, options -> options.clock(InstantSource.fixed(now)));
        server.database.sync().start(List.of("127.0.0.1:0"), List.of());
        return server;
    }

    @Test
    void without_an_archive_all_is_well_only_while_the_last_backup_has_every_commit() throws Exception {
        try (RunningServer server = startAt(NIGHT)) {
            assertThat(doctor(server)).startsWith("0 All is well").endsWith("Archive: none. Last backup: none.");
            server.execute(KEY, "INSERT INTO orders DOCUMENTS ({'_id': 1})");
            server.send("HEAD", "/api/v5/backup", KEY, "");
            assertThat(doctor(server)).startsWith("1 no_archive").contains("all its data", "--archive");
            assertThat(server.get("/metrics", KEY).body())
                    .contains(AGE + "+Inf")
                    .doesNotContain("archive_lag");

            server.get("/api/v5/backup", KEY);
            Wait.until(() -> doctor(server), report -> report.startsWith("0 All is well"));
            server.execute(KEY, "INSERT INTO orders DOCUMENTS ({'_id': 2})");
        }
        try (RunningServer server = startAt(NIGHT.plus(Duration.ofHours(23)))) {
            assertThat(doctor(server))
                    .startsWith("1 no_archive")
                    .contains("the commits since its backup of 2030-01-07T03:00:00Z: 1.")
                    .endsWith("Last backup: 23 hours ago.");
            assertThat(doctor(server, "--ignore", "no_archive")).startsWith("0 ");
            assertThat(server.get("/metrics", KEY).body()).contains(AGE + "82800.0");
        }
    }

    @Test
    void the_main_database_names_each_other_one_that_a_backup_has_left_out() throws Exception {
        try (RunningServer server = startAt(NIGHT)) {
            server.send("POST", "/api/v5/databases", KEY, "{\"id\": \"shop\"}");
            server.send(
                    "POST",
                    "/shop/api/v5/store/execute",
                    KEY,
                    "{\"statement\": \"INSERT INTO orders DOCUMENTS ({'_id': 1})\"}");

            server.get("/demo/api/v5/backup", KEY);
            assertThat(doctor(server)).startsWith("1 no_archive").contains("no backup has: shop.");

            server.get("/api/v5/backup", KEY);
            Wait.until(() -> doctor(server), report -> report.startsWith("0 All is well"));
        }
    }

    @Test
    void no_fault_of_an_archive_leaves_all_well() throws Exception {
        StubArchive archive = new StubArchive();
        try (RunningServer server =
                new RunningServer(folder, options -> archive.addTo(options).clock(InstantSource.fixed(NIGHT)))) {
            server.database.sync().start(List.of("127.0.0.1:0"), List.of());
            assertThat(doctor(server)).startsWith("0 All is well").contains("Last verified: never.");

            Instant verified = NIGHT.minus(Duration.ofHours(80));
            archive.report(
                    List.of("Another server has written."),
                    "DELETE is denied",
                    "it keeps versions",
                    new Verification(verified, List.of("the segment 7 is missing"), true, "GET is denied"));
            assertThat(doctor(server))
                    .startsWith("1 ")
                    .doesNotContain("All is well")
                    .contains("archive_damaged", "the segment 7 is missing", "check --archive")
                    .contains("archive_forked", "Another server has written.", "--archive-abandon ID")
                    .contains("archive_expiry_failing", "DELETE is denied", "archive_store", "it keeps versions")
                    .contains("archive_unverified", "GET is denied", "Last verified: 80 hours ago.");
            assertThat(server.get("/metrics", KEY).body())
                    .contains(
                            "ibid_server_archive_damaged_objects{database=\"demo\"} 1.0",
                            "ibid_server_archive_other_branches{database=\"demo\"} 1.0",
                            "ibid_server_archive_expiry_failing{database=\"demo\"} 1.0",
                            "ibid_server_archive_store_misconfigured{database=\"demo\"} 1.0",
                            "ibid_server_archive_verification_age_seconds{database=\"demo\"} 288000.0");

            assertThat(doctor(server)).doesNotContain("Other databases");
            server.send("POST", "/api/v5/databases", KEY, "{\"id\": \"north\"}");
            assertThat(doctor(server)).contains("Other databases of this server with a damaged archive: 1.");
        }
    }

    @Test
    void an_archive_shows_its_lag_and_its_failure() throws Exception {
        StubArchive archive = new StubArchive();
        try (RunningServer server = new RunningServer(folder, archive::addTo)) {
            server.database.sync().start(List.of("127.0.0.1:0"), List.of());
            server.execute(KEY, "INSERT INTO orders DOCUMENTS ({'_id': 1})");
            archive.report(400, null);
            assertThat(doctor(server)).startsWith("0 All is well").contains("Archive: 0.4 s behind.");
            assertThat(doctor(server, "--format", "json")).contains("\"archiveLagMs\":400", "\"backupAgeMs\":null");

            archive.report(3_000, "access denied");
            assertThat(doctor(server)).startsWith("1 archive_behind").contains("3 s behind", "access denied");
            assertThat(server.get("/metrics", KEY).body())
                    .contains(
                            "ibid_server_archive_lag_seconds{database=\"demo\"} 3.0",
                            "ibid_server_archive_failing{database=\"demo\"} 1.0");
        }
    }
}

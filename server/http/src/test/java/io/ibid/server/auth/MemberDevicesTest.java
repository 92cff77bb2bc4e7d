package io.ibid.server.auth;

import static io.ibid.server.auth.JobsWebhook.awaitJobs;
import static io.ibid.server.auth.JobsWebhook.job;
import static io.ibid.server.auth.JobsWebhook.remove;
import static io.ibid.server.auth.JobsWebhook.share;
import static io.ibid.server.auth.JobsWebhook.shareAll;
import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Events;
import io.ibid.server.RealServer;
import io.ibid.server.backup.BackupFile;
import io.ibid.server.backup.Restore;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An app of the Java SDK follows the memberships at a real server. */
@Tag("slow")
final class MemberDevicesTest {
    private static final String DIALER = "io.ibid.core.sync.connection.Dialer";
    private static final String SESSION_END = "The session with ";

    private Ditto device;

    @TempDir
    private Path folder;

    private JobsWebhook webhook;
    private RealServer server;

    @BeforeEach
    void start() throws Exception {
        webhook = new JobsWebhook();
        server = new RealServer(folder.resolve("server"), webhook::configure);
        rows(server, "INSERT INTO jobs DOCUMENTS ({'_id': 'a'}), ({'_id': 'b'}), ({'_id': 'c'})");
        rows(server, share("a", "ann"));
        openDevice();
        awaitJobs(device, "a");
    }

    @AfterEach
    void stop() {
        device.close();
        server.close();
        webhook.close();
    }

    private void openDevice() {
        device = JobsWebhook.device(folder, ShopFixture.url(server), "ann");
    }

    private void restartServer(String data) {
        int port = server.http.port();
        server.close();
        server = new RealServer(folder.resolve(data), port, webhook::configure);
    }

    private String awaitFinding(String cause) {
        String query = "SELECT * FROM system:sync_diagnosis WHERE cause = '" + cause + "'";
        Wait.until(cause, () -> !rows(device, query).isEmpty());
        return rows(device, query).toString();
    }

    private String report(String user) {
        return server.call("GET", "/api/v5/auth/permissions?user=" + user, null).body();
    }

    private void awaitNotes(int count) {
        Wait.until(
                () -> rows(server, "SELECT _id FROM jobs WHERE note = 'done'").size() == count);
    }

    @Test
    void a_device_reports_that_its_user_has_no_membership() {
        String findings = "SELECT * FROM system:sync_diagnosis WHERE cause = 'no_membership'";
        assertThat(rows(device, findings)).isEmpty();

        rows(server, remove("a", "ann"));
        assertThat(awaitFinding("no_membership")).contains("ann", "add the membership");
        assertThat(rows(server, findings)).isEmpty();

        rows(server, share("b", "ann"));
        Wait.until(() -> rows(device, findings).isEmpty());
    }

    @Test
    void only_a_revocation_needs_a_new_login_to_take_effect() {
        rows(server, share("b", "ann"));
        awaitJobs(device, "a", "b");
        rows(device, "UPDATE jobs SET note = 'done' WHERE _id = 'b'");
        awaitNotes(1);
        rows(server, remove("a", "ann"));
        awaitJobs(device, "b");
        assertThat(webhook.logins()).isOne();

        server.send(
                "POST",
                "/api/v5/auth/revocations",
                RealServer.KEY,
                "{\"filter\": \"userID = 'ann'\", \"reason\": \"lost\"}");
        rows(server, share("c", "ann"));
        awaitJobs(device, "b", "c");
        assertThat(webhook.logins()).isEqualTo(2);
    }

    @Test
    void a_device_follows_its_memberships_after_both_sides_restart() {
        device.sync.stop();
        rows(device, "UPDATE jobs SET note = 'done'");
        device.close();
        rows(server, "UPDATE members SET ended = 1");
        rows(server, share("b", "ann"));
        restartServer("server");

        openDevice();
        awaitJobs(device, "b");
        awaitNotes(1);
        assertThat(webhook.logins()).isOne();
    }

    @Test
    void an_outdated_token_is_admitted_only_until_it_has_synced() {
        Memberships memberships = new Memberships(server.database, InstantSource.system());
        PermissionsTemplate template = PermissionsTemplate.parse((Value.Struct) Json.parse(JobsWebhook.PERMISSIONS));
        Grant login = new Grant("ann", Permissions.NONE, Value.Struct.EMPTY, /* isServer= */ false, 0, Grant.NEVER);
        SetsClaim token =
                SetsClaim.of(template, memberships.issue(template, login).permissions(), /* isFollowed= */ false);
        rows(server, share("b", "ann"));
        assertThat(memberships.admit(token, login)).matches(token::wasFilledAs);
        rows(server, remove("a", "ann"));
        assertThat(memberships.admit(token, login)).matches(token::wasFilledAs);
        memberships.of(template, login).onSynced(memberships.admit(token, login));
        assertThat(token.wasFilledAs(memberships.admit(token, login))).isFalse();
    }

    @Test
    void a_device_syncs_both_ways_while_every_commit_takes_a_right() {
        webhook.permissions = """
                {"sets": [{"name": "mine", "query": "SELECT coalesce(job, _id.job) AS job FROM members"}],
                 "read": {"queriesByCollection": {"jobs": ["_id IN {{mine}}"]}},
                 "write": {"queriesByCollection": {"jobs": ["_id IN {{mine}}"]}}}""";
        rows(server, share("moving", "ann"));
        device.sync.stop();
        logIn("ann");
        rows(server, share("b", "ann"));
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> removals = CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; !isDone.get(); i++) {
                        rows(server, "UPDATE members SET job = 'j" + i + "' WHERE _id.job = 'moving'");
                    }
                },
                task -> new Thread(task).start());
        try {
            device.sync.start();
            awaitJobs(device, "a", "b");
            rows(device, "UPDATE jobs SET note = 'done'");
            awaitNotes(2);
            rows(server, remove("a", "ann"));
            rows(server, share("c", "ann"));
            awaitJobs(device, "b", "c");
        } finally {
            isDone.set(true);
            removals.join();
        }
    }

    @Test
    void memberships_beyond_the_credential_sync_in_the_same_session() {
        try (LogLines log = new LogLines("io.ibid").withDebug()) {
            rows(server, "INSERT INTO jobs DOCUMENTS ({'_id': '" + job(500) + "'})");
            rows(server, shareAll(0, 500, "ann"));
            rows(server, share(job(500), "ann"));
            awaitJobs(device, job(500), "a");
            assertThat(awaitFinding("set_exceeds_credential")).contains("set mine", "only through the server");
            rows(server, "INSERT INTO members DOCUMENTS ({'_id': {'who': 'ann'}})");
            assertThat(awaitFinding("set_values_skipped")).contains("set mine");
            logIn("ann");
            rows(device, "UPDATE jobs SET note = 'done'");
            awaitNotes(2);
            rows(server, remove(job(500), "ann"));
            awaitJobs(device, "a");

            rows(device, "ALTER SYSTEM SET forbidden_writes = 'WARN'");
            rows(device, "INSERT INTO jobs DOCUMENTS ({'_id': 'd', 'note': 'done'})");
            assertThat(awaitFinding("permission_denied"))
                    .contains("add the membership")
                    .doesNotContain("provider");
            assertThat(rows(server, "SELECT * FROM system:sync_diagnosis").toString())
                    .contains("add the membership");
            rows(server, share("d", "ann"));
            awaitNotes(3);

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("The set mine"))
                    .as("two limits, once on each side")
                    .hasSize(4);
            assertThat(log.lines()).noneMatch(line -> line.contains(SESSION_END));
            device.sync.stop();
            log.await(SESSION_END, 1);
        }
    }

    @Test
    void a_login_that_an_earlier_release_has_saved_follows_after_its_next_exchange() throws Exception {
        device.close();
        ShopFixture.editLogins(folder, saved -> {
            Value.Struct logins = (Value.Struct) Json.parse(saved);
            return Json.write(logins.with(logins.name(0), ((Value.Struct) logins.value(0)).with("sets", Value.NULL)));
        });
        openDevice();
        rows(device, "UPDATE jobs SET note = 'done'");
        awaitNotes(1);

        rows(server, shareAll(0, 500, "ann"));
        rows(server, share("b", "ann"));

        awaitJobs(device, "a", "b");
        assertThat(webhook.logins()).isOne();
    }

    @Test
    void a_membership_husk_grants_nothing_until_a_new_insert() {
        device.sync.registerSubscription("SELECT * FROM members");
        rows(server, share("a", "ben"));
        Wait.until(() -> rows(device, "SELECT * FROM members").size() == 2);
        device.sync.stop();
        rows(server, remove("a", "ben"));
        rows(device, "UPDATE members SET role = 'editor' WHERE _id.who = 'ben'");
        device.sync.start();
        Wait.until(() ->
                rows(server, "/*+ {\"#husks\": true} */ SELECT * FROM members").size() == 1);
        logIn("ben");
        awaitJobs(device);
        assertThat(report("ben")).contains("\"husks\":[{\"job\":\"a\",\"who\":\"ben\"}]", "skipped the husk");

        rows(server, share("a", "ben"));

        awaitJobs(device, "a");
        assertThat(report("ben")).doesNotContain("skipped the husk");
    }

    @Test
    void a_folder_that_0_6_0_has_restored_holds_the_logins_with_sets_until_their_release() throws Exception {
        TestDevice other = new TestDevice();
        String token = other.jwt(server, "shops", "ann");
        restore((databaseId, restored, cipher, store) -> {
            // What restore --hold-logins has written.
            store.replaceLocalState("logins", Map.of("hold", Value.of("2026-03-02T09:30:00Z")));
            return List.of();
        });
        try (LogLines log = new LogLines("io.ibid")) {
            restartServer("restored");
            rows(server, share("b", "ann"));
            rows(device, "UPDATE jobs SET note = 'done'");
            log.await("ibid hold release", 1);
            log.await("holds logins with sets", 1);
        }
        for (HttpResponse<String> response : List.of(
                server.send("GET", "/api/v5/whoami", token, null),
                other.exchange(server, token),
                other.logIn(server, "shops", "ben"))) {
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(response.body()).contains("holds logins");
        }
        assertThat(report("ann")).contains("\"count\":2", "are held");
        assertThat(report("ben")).contains("\"count\":0");
        assertThat(rows(server, "SELECT cause FROM system:sync_diagnosis").toString())
                .contains("logins_held");
        awaitFinding("logins_held");
        assertThat(rows(device, "SELECT _id FROM jobs")).hasSize(1);
        assertThat(device.getAuth().getStatus().isAuthenticated()).isTrue();

        restartServer("restored");
        assertThat(other.exchange(server, token).statusCode()).isEqualTo(503);
        server.call("DELETE", "/api/v5/auth/hold", null);

        awaitJobs(device, "a", "b");
        awaitNotes(1);
        assertThat(server.call("GET", "/api/v5/audit", null).body()).contains("logins.release");
        restartServer("restored");
        assertThat(other.exchange(server, token).statusCode()).isEqualTo(200);
    }

    @Test
    void a_restored_server_holds_a_certificate_at_its_peer_port() throws Exception {
        device.sync.stop();
        webhook.permissions = "{\"read\": {\"everything\": true}, \"write\": {\"everything\": true}}";
        try (OpenDatabase till = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
                LogLines log = new LogLines("io.ibid")) {
            till.sync().logins().login(ServerAddress.parse(ShopFixture.url(server)), "shops", "ben");
            till.execute("INSERT INTO notes DOCUMENTS ({'_id': 1})", Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                    .close();
            restore(new RestoredCredentials(/* voids= */ false, /* holds= */ true, Instant.now()));
            restartServer("restored");

            till.sync().start(List.of(), server.database.sync().listening());
            log.await("all other logins", 1);
            assertThat(rows(server, "SELECT * FROM notes")).isEmpty();

            server.call("DELETE", "/api/v5/auth/hold", null);
            Wait.until(() -> !rows(server, "SELECT * FROM notes").isEmpty());
        }
    }

    private void restore(Restore.Amendment amendment) throws Exception {
        Path file = folder.resolve("backup");
        server.client.send(
                HttpRequest.newBuilder(server.uri("/api/v5/backup"))
                        .header("Authorization", RealServer.KEY)
                        .build(),
                HttpResponse.BodyHandlers.ofFile(file));
        try (BackupFile backup = BackupFile.open(file, null)) {
            Restore.run(backup, folder.resolve("restored"), Restore.OnDamage.REFUSE, amendment);
        }
    }

    @Test
    @Tag("long")
    void shares_follow_their_times_without_a_commit() throws Exception {
        webhook.useTimes();
        logIn("ann");
        try (Events events = new Events(server, new TestDevice().jwt(server, "shops", "ann"), "SELECT _id FROM jobs")) {
            assertThat(events.next("items")).isEqualTo("[{'_id':'a'}]");
            long atMs = System.currentTimeMillis() + 3_000;
            rows(server, "UPDATE members SET ended = " + atMs);
            rows(server, "INSERT INTO members DOCUMENTS ({'_id': {'job': 'b', 'who': 'ann'}, 'begins': " + atMs + "})");

            awaitJobs(device, "b");
            assertThat(System.currentTimeMillis()).isBetween(atMs, atMs + 60_000);
            assertThat(events.next("items")).isEqualTo("[{'_id':'b'}]");
        }
    }

    @Test
    @Tag("long")
    void a_user_has_100_000_memberships_on_a_device_and_over_http() throws Exception {
        device.sync.stop();
        rows(device, "UPDATE jobs SET note = 'done'");
        for (int from = 0; from < 100_000; from += 1_000) {
            rows(server, shareAll(from, from + 1_000, "ann"));
        }
        rows(server, share("b", "ann"));
        device.sync.start();
        awaitJobs(device, "a", "b");
        awaitNotes(1);

        String token = new TestDevice().jwt(server, "shops", "ann");
        rows(server, remove("a", "ann"));
        rows(server, share("c", "ann"));
        awaitJobs(device, "b", "c");
        String update = RealServer.body("UPDATE jobs SET note = 'done' WHERE _id = 'c'", "{}");
        assertThat(server.send("POST", "/api/v5/store/execute", token, update).statusCode())
                .isEqualTo(200);
        awaitNotes(2);
        String count = RealServer.body("SELECT COUNT(*) AS n FROM members", "{}");
        assertThat(server.send("POST", "/api/v5/store/execute", token, count).body())
                .contains("100002");
        assertThat(server.send("GET", "/api/v5/whoami", token, null).body()).hasSizeLessThan(70_000);
        assertThat(report("ann")).hasSizeLessThan(1 << 20).contains("\"count\":100002");
    }

    @Test
    void a_session_follows_the_sets_of_a_renewed_login() {
        webhook.permissions = JobsWebhook.PERMISSIONS.replace("ended IS MISSING", "paused IS MISSING");
        logIn("ann");
        rows(device, "UPDATE jobs SET note = 'done'");
        awaitNotes(1);
        rows(server, "UPDATE members SET paused = true");
        awaitJobs(device);
        assertThat(webhook.logins()).isEqualTo(2);
    }

    @Test
    void the_work_of_an_earlier_user_is_delivered_under_that_users_present_sets() {
        device.sync.stop();
        rows(device, "UPDATE jobs SET note = 'done'");
        rows(server, "DELETE FROM members WHERE true");
        rows(server, share("b", "ben"));
        logIn("ben");
        device.sync.start();
        awaitJobs(device, "b");
        assertThat(rows(device, "SELECT reason FROM system:undelivered")).containsExactly("{\"reason\":\"otherUser\"}");

        rows(server, share("a", "ann"));
        awaitNotes(1);
        assertThat(webhook.logins()).isEqualTo(2);
    }

    @Test
    void a_failing_set_leaves_the_device_as_it_was() throws Exception {
        device.close();
        ShopFixture.editLogins(
                folder,
                saved -> Pattern.compile("(?<=credential\":\")[^\"]+")
                        .matcher(saved)
                        .replaceFirst(token -> JobsWebhook.failingToken(server, token.group())));
        try (LogLines log = new LogLines(DIALER)) {
            openDevice();
            log.await("cannot evaluate the sets", 1);
        }
        assertThat(rows(device, "SELECT * FROM jobs")).hasSize(1);
        assertThat(device.getAuth().getStatus().isAuthenticated()).isTrue();
        assertThat(webhook.logins()).isOne();
    }

    private void logIn(String user) {
        assertThat(device.getAuth()
                        .login(user, "shops")
                        .toCompletableFuture()
                        .join()
                        .exception())
                .isNull();
    }

    @Test
    void sync_continues_at_the_url_after_a_peer_port_rejection() {
        String peerPort = server.database.sync().listening().getFirst();
        try (LogLines log = new LogLines(DIALER)) {
            device.updateTransportConfig(config -> config.connect().addTcpServers(peerPort));
            log.await("cannot use the server's peer port", 1);
        }
        rows(server, remove("a", "ann"));
        awaitJobs(device);
        assertThat(webhook.logins()).isOne();
    }
}

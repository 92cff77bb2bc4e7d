package io.ibid.server.auth;

import static io.ibid.server.auth.JobsWebhook.awaitJobs;
import static io.ibid.server.auth.JobsWebhook.remove;
import static io.ibid.server.auth.JobsWebhook.share;
import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An app of the Java SDK follows the memberships at a real server. */
@Tag("slow")
final class MemberDevicesTest {
    private static final String DIALER = "io.ibid.core.sync.connection.Dialer";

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

    private void awaitNotes(int count) {
        Wait.until(
                () -> rows(server, "SELECT _id FROM jobs WHERE note = 'done'").size() == count);
    }

    @Test
    void a_share_and_its_end_take_effect_without_a_login_but_a_revocation_needs_one() {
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
    void after_a_restart_of_both_sides_the_device_follows_and_delivers_its_offline_work() {
        device.sync.stop();
        rows(device, "UPDATE jobs SET note = 'done'");
        device.close();
        rows(server, "UPDATE members SET ended = 1");
        rows(server, share("b", "ann"));
        int port = server.http.port();
        server.close();
        server = new RealServer(folder.resolve("server"), port, webhook::configure);

        openDevice();
        awaitJobs(device, "b");
        awaitNotes(1);
        assertThat(webhook.logins()).isOne();
    }

    @Test
    void an_outdated_token_is_admitted_only_until_it_has_synced() {
        Memberships memberships = new Memberships(server.database);
        PermissionsTemplate template = PermissionsTemplate.parse((Value.Struct) Json.parse(JobsWebhook.PERMISSIONS));
        Grant login = new Grant("ann", Permissions.NONE, Value.Struct.EMPTY, /* isServer= */ false, 0, Grant.NEVER);
        SetsClaim token = SetsClaim.of(template, memberships.issue(template, login));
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
    void the_work_of_an_earlier_user_is_delivered_once_the_present_one_becomes_a_member() {
        device.sync.stop();
        rows(device, "UPDATE jobs SET note = 'done'");
        rows(server, share("b", "ben"));
        logIn("ben");
        device.sync.start();
        awaitJobs(device, "b");
        assertThat(rows(device, "SELECT reason FROM system:undelivered")).containsExactly("{\"reason\":\"otherUser\"}");

        rows(server, share("a", "ben"));
        awaitNotes(1);
        assertThat(webhook.logins()).isEqualTo(2);
    }

    @Test
    void a_set_that_fails_evicts_nothing_and_ends_no_login() throws Exception {
        device.close();
        try (Stream<Path> files = Files.walk(folder.resolve(ShopFixture.TILL))) {
            Path kept = files.filter(file -> file.getFileName().toString().startsWith("login"))
                    .findFirst()
                    .orElseThrow();
            Files.writeString(
                    kept,
                    Pattern.compile("(?<=credential\":\")[^\"]+")
                            .matcher(Files.readString(kept))
                            .replaceFirst(token -> JobsWebhook.failingToken(server, token.group())));
        }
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
    void the_peer_port_rejects_the_certificate_and_sync_continues_at_the_url() {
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

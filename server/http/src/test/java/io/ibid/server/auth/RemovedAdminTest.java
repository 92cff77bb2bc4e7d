package io.ibid.server.auth;

import static io.ibid.server.auth.JobsWebhook.remove;
import static io.ibid.server.auth.JobsWebhook.share;
import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.core.removal.SelfGrantReview;
import io.ibid.server.RealServer;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A removed member, whose device reaches only a neighbour, inserts his membership again. */
@Tag("slow")
final class RemovedAdminTest {
    private static final String MEMBERS = "SELECT _id.who FROM members ORDER BY _id.who";

    @TempDir
    private Path folder;

    @Test
    void the_removal_stands_although_the_device_has_only_logged_in_before_a_restart() throws IOException {
        try (JobsWebhook webhook = new JobsWebhook();
                Ditto bob = loggedInAtStoppedServer(webhook);
                RealServer server = new RealServer(folder.resolve("server"), webhook::configure);
                Ditto cat = loggedIn(server, "cat");
                LogLines log = new LogLines(SelfGrantReview.class.getName())) {
            connect(bob, cat);
            awaitMembers(bob, "bob", "cat");
            rows(server, remove("a", "bob"));
            awaitMembers(bob, "cat");

            rows(bob, share("a", "bob"));

            log.await("Undid a change of user bob", 1);
            awaitMembers(bob, "cat");
            assertThat(rows(server, MEMBERS)).isEqualTo(rows(bob, MEMBERS));
            assertThat(rows(server, "SELECT * FROM system:losses WHERE reason = 'selfGrant' AND user_id = 'bob'"))
                    .hasSize(1);
        }
    }

    /** The server then moves to a port that Bob's device does not know. */
    private Ditto loggedInAtStoppedServer(JobsWebhook webhook) {
        try (RealServer server = new RealServer(folder.resolve("server"), webhook::configure)) {
            rows(server, share("a", "bob"));
            rows(server, share("a", "cat"));
            return loggedIn(server, "bob");
        }
    }

    private Ditto loggedIn(RealServer server, String user) {
        Ditto device = ShopFixture.till(folder.resolve(user), ShopFixture.url(server));
        assertThat(device.getAuth()
                        .login(user, "shops")
                        .toCompletableFuture()
                        .join()
                        .exception())
                .isNull();
        device.sync.registerSubscription("SELECT * FROM members");
        return device;
    }

    private static void connect(Ditto far, Ditto carrier) throws IOException {
        int port = FreePort.choose();
        carrier.updateTransportConfig(config ->
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port));
        carrier.sync.start();
        far.updateTransportConfig(config -> config.connect().setTcpServers(List.of("127.0.0.1:" + port)));
        far.sync.start();
    }

    private static void awaitMembers(Ditto device, String... users) {
        List<String> expected =
                Stream.of(users).map("{\"who\":\"%s\"}"::formatted).toList();
        Wait.until("the members " + expected, () -> rows(device, MEMBERS).equals(expected));
    }
}

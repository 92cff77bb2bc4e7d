package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoSyncSubscriptionOptions;
import io.ibid.DittoSyncSubscriptionPriority;
import io.ibid.acceptance.Launched;
import io.ibid.acceptance.releases.ReleasedBuild;
import io.ibid.bench.links.Shape;
import io.ibid.bench.links.ShapingRelay;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** 100 urgent documents beside 10 MB of bulk, over a socket of 20 kB/s. Each document has 1,000 bytes of noise. */
@Tag("long")
final class SlowLinkPriorityTest {
    private static final Shape SLOW = Shape.steady(20_000);

    private final Random random = new Random(1);

    @TempDir
    Path folder;

    @Test
    void urgent_documents_take_at_most_1_3_times_their_time_alone() throws Exception {
        assertOvertakes(Launched.CLASS_PATH);
    }

    @Test
    void a_sender_of_the_last_release_needs_no_change() throws Exception {
        assertOvertakes(ReleasedBuild.V0_6_0.classPath());
    }

    private void assertOvertakes(String senderBuild) throws Exception {
        String[] command = {
            "peer",
            "--data=" + folder.resolve("sender"),
            "--http=127.0.0.1:0",
            "--listen=127.0.0.1:0",
            "--api-key",
            Child.API_KEY,
            "--database=shop"
        };
        try (Child sender = Child.startBuild(senderBuild, "sender", folder, command)) {
            for (int i = 0; i < 100; i++) {
                insertHundred(sender, "products");
            }
            insertHundred(sender, "orders");
            long aloneMs = msUntilOrders(sender, -1);
            for (long bulkBytes : new long[] {0, 20_000}) {
                long besideMs = msUntilOrders(sender, bulkBytes);
                System.out.printf("alone %d ms; after %d bytes of bulk %d ms%n", aloneMs, bulkBytes, besideMs);
                assertThat(besideMs).isLessThanOrEqualTo(aloneMs * 13 / 10);
            }
        }
    }

    private void insertHundred(Child sender, String collection) throws IOException {
        StringJoiner documents = new StringJoiner(", ", "INSERT INTO " + collection + " DOCUMENTS ", "");
        byte[] noise = new byte[1_000];
        for (int i = 0; i < 100; i++) {
            random.nextBytes(noise);
            documents.add("({'text': '" + Base64.getEncoder().encodeToString(noise) + "'})");
        }
        sender.http().require(documents.toString());
    }

    /** @param bulkBytes how much of the bulk arrives before the app subscribes to the orders; negative for no bulk */
    private long msUntilOrders(Child sender, long bulkBytes) throws Exception {
        String address = sender.peerAddress();
        DittoConfig config = new DittoConfig.Builder("shop")
                .smallPeersOnlyConnect(null)
                .persistenceDirectory(Files.createTempDirectory(folder, "device"))
                .build();
        try (ShapingRelay link =
                        new ShapingRelay(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)), SLOW);
                Ditto device = DittoFactory.create(config)) {
            device.updateTransportConfig(transports -> {
                transports.setAllPeerToPeerEnabled(false);
                transports.connect().addTcpServers("127.0.0.1:" + link.port());
            });
            device.sync.start();
            Wait.until(() -> has(device, "SELECT * FROM system:sync_peers WHERE status = 'Connected'"));
            if (bulkBytes >= 0) {
                subscribe(device, "products", DittoSyncSubscriptionPriority.BULK);
                Wait.until(() -> link.bytes() >= bulkBytes);
            }
            long startNs = System.nanoTime();
            subscribe(device, "orders", DittoSyncSubscriptionPriority.HIGH);
            Wait.until(() -> has(device, "SELECT _id FROM orders LIMIT 1"));
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        }
    }

    private static void subscribe(Ditto device, String collection, DittoSyncSubscriptionPriority priority) {
        device.sync.registerSubscription(
                "SELECT * FROM " + collection, null, new DittoSyncSubscriptionOptions(priority));
    }

    private static boolean has(Ditto device, String query) {
        try (DittoQueryResult result = device.store.execute(query)) {
            return !result.getItems().isEmpty();
        }
    }
}

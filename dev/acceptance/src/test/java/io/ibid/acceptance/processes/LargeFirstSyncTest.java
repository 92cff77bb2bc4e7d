package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/** A first sync of 100 MB under the default settings. The property {@code ibid.firstSync.documents} divides it otherwise. */
@Tag("long")
class LargeFirstSyncTest {
    private static final int DOCUMENTS = Integer.getInteger("ibid.firstSync.documents", 1_000_000);
    private static final int NOISE_BYTES = 75_000_000 / DOCUMENTS;
    private static final int STATEMENTS = 200;
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @Test
    void a_kill_of_each_side_neither_splits_nor_repeats_a_first_sync(@TempDir Path folder, TestReporter reporter)
            throws Exception {
        try (Team team = new Team(folder)) {
            Child server = team.server("server");
            load(server);
            long size = sizeOfUnbrokenSync(team, server);

            SlowCable cable = team.cableTo(server);
            Child device = subscribe(team, "device", cable);
            awaitWhileWhole(team, device, () -> cable.bytes() > size / 3);
            server.kill();
            assertThat(count(device)).isZero();
            cable.leadTo(team.server("server").peerAddress());
            awaitWhileWhole(team, device, () -> cable.bytes() > size * 2 / 3);
            device.kill();
            assertThat(cable.bytes()).as("the bytes before the device's kill").isLessThan(size);
            awaitAll(team, subscribe(team, "device", cable));

            reporter.publishEntry("bytes", cable.bytes() + " with the kills, " + size + " without");
            assertThat(cable.bytes()).isLessThan(size + size / 10);
        }
    }

    private static void load(Child server) throws IOException {
        Random random = new Random(1);
        byte[] noise = new byte[NOISE_BYTES];
        for (int statement = 0; statement < STATEMENTS; statement++) {
            List<Value> rows = new ArrayList<>();
            for (int id = statement; id < DOCUMENTS; id += STATEMENTS) {
                random.nextBytes(noise);
                rows.add(Value.Struct.builder()
                        .put("_id", Value.of(id))
                        .put("text", Value.of(Base64.getEncoder().encodeToString(noise)))
                        .build());
            }
            Endpoint.Reply reply = server.http()
                    .execute(
                            "INSERT INTO things DOCUMENTS (:rows)",
                            Value.Struct.builder()
                                    .put("rows", new Value.Array(rows))
                                    .build());
            assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        }
    }

    private static long sizeOfUnbrokenSync(Team team, Child server) throws Exception {
        SlowCable cable = team.cableTo(server);
        Child device = subscribe(team, "unbroken", cable);
        awaitAll(team, device);
        device.kill();
        return cable.bytes();
    }

    /** Starts the device, which subscribes before it connects, as an app does. */
    private static Child subscribe(Team team, String name, SlowCable cable) throws IOException {
        cable.cut();
        Child device = team.peer(name, "--connect", cable.address());
        device.http().require("INSERT INTO system:sync_subscriptions DOCUMENTS ({'query': 'SELECT * FROM things'})");
        cable.reconnect();
        return device;
    }

    private static void awaitAll(Team team, Child device) {
        Wait.explained(team::logs).atMost(LIMIT).untilTrue(() -> count(device) == DOCUMENTS);
    }

    private static void awaitWhileWhole(Team team, Child device, BooleanSupplier condition) {
        Wait.explained(team::logs)
                .atMost(LIMIT)
                .everyMs(5)
                .untilTrue(() -> count(device) > 0 || condition.getAsBoolean());
    }

    /** Returns the number of visible documents, which must be none or all. */
    private static long count(Child device) throws IOException {
        long count = Team.number(
                device.http()
                        .require("SELECT count(*) AS n FROM things")
                        .items()
                        .getFirst(),
                "n");
        assertThat(count).isIn(0L, (long) DOCUMENTS);
        return count;
    }
}

package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.wire.Message;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** While a sender backfills queries that must stay in order, no other unit shows a part of their transactions. */
class RepeatedBackfillTest extends SessionFixture {
    private static final String BIKES = "SELECT * FROM `bikes`";
    private static final String BOATS = "SELECT * FROM `boats`";

    RepeatedBackfillTest() {
        lab = Lab.slow(100_000);
    }

    /** Enough for a backfill of about a second. */
    private void insertMany(String collection) {
        lab.write(
                server,
                t -> IntStream.range(0, 300).forEach(i -> Lab.insert(t, collection, "d" + i, "text", noise(i))));
    }

    private static String noise(int seed) {
        byte[] bytes = new byte[200];
        new SplittableRandom(seed).nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private void writeTransaction(String otherCollection) {
        lab.write(server, t -> {
            Lab.insert(t, "cars", "part", "version", 2);
            Lab.insert(t, otherCollection, "part", "version", 2);
        });
    }

    private void requireTransactionArrivesWhole(String otherCollection) {
        lab.commits.clear();
        lab.run(10_000);
        assertThat(lab.commits)
                .filteredOn(commit -> commit.startsWith(device.address()) && commit.contains("/part"))
                .singleElement()
                .asString()
                .contains("cars/part", otherCollection + "/part");
    }

    private void reconnect() {
        Lab.process(device).database().sync().connect(server.address());
    }

    private void disconnect() {
        Lab.process(device).database().sync().disconnect(server.address());
        lab.run(100);
    }

    @Test
    void a_reset_of_one_collection_does_not_let_the_others_go_ahead() {
        server = lab.peer(false);
        device = lab.peer(false);
        lab.start(server, List.of(), CARS, BIKES);
        lab.start(device, List.of(server), CARS, BIKES);
        lab.write(server, t -> Lab.insert(t, "cars", "old", "version", 1));
        lab.run(1_000);
        device.die(false);
        lab.write(server, t -> Lab.delete(t, "cars", "old"));
        server.die(false);
        lab.run(TimeUnit.DAYS.toMillis(9));
        lab.start(server, List.of(), CARS, BIKES);
        lab.run(70_000);
        writeTransaction("bikes");

        lab.start(device, List.of(server), CARS, BIKES);

        requireTransactionArrivesWhole("bikes");
        assertThat(lab.resets()).containsExactly(Message.Reset.Reason.REAPED);
    }

    /** A token at commit 0 is not sent in RESUME, so the sender repeats the queries that it has completed. */
    @Test
    void a_new_query_waits_for_one_that_an_empty_sender_has_completed() {
        connect();
        disconnect();
        insertMany("cars");
        writeTransaction("bikes");
        reconnect();
        lab.run(300);

        lab.subscribe(device, BIKES);

        for (int i = 0; i < 100; i++) {
            lab.run(50);
            if (Lab.knows(device, "bikes", "part")) {
                assertThat(Lab.knows(device, "cars", "part")).isTrue();
            }
        }
        assertThat(Lab.knows(device, "bikes", "part")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_new_query_of_a_restored_device_waits_only_for_those_that_its_backup_had_complete(boolean wasComplete) {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(), CARS);
        lab.write(server, t -> Lab.insert(t, "cars", "old", "version", 1));
        lab.write(device, t -> Lab.insert(t, "notes", "own", "version", 1));
        PowerCutStorage beforeFirstSync = device.disk().copy(1);
        reconnect();
        lab.run(1_000);
        PowerCutStorage backup = wasComplete ? device.disk().copy(1) : beforeFirstSync;
        device.die(false);
        insertMany("cars");
        writeTransaction("bikes");

        device.restore(backup, true);
        lab.start(device, List.of(server), CARS);
        lab.run(300);
        lab.subscribe(device, BIKES);
        for (int i = 0; i < 200 && !Lab.knows(device, "bikes", "part"); i++) {
            lab.run(50);
        }

        assertThat(Lab.knows(device, "bikes", "part")).isTrue();
        assertThat(Lab.knows(device, "cars", "part")).isEqualTo(wasComplete);
    }

    /** Its CUT would close the live lane too, which carries a repair: the device has sent an older version. */
    @Test
    void a_cancelled_backfill_does_not_end_before_the_first_one() {
        server = lab.peer(true);
        device = lab.peer(false);
        SimulatedPeer relay = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(server));
        lab.write(device, t -> Lab.insert(t, "notes", "gives the server a token", "version", 1));
        lab.run(1_000);
        disconnect();
        lab.start(relay, List.of(server, device), BIKES);
        lab.write(device, t -> Lab.insert(t, "bikes", "part", "version", 1));
        lab.run(1_000);
        relay.die(false);
        insertMany("boats");
        insertMany("cars");
        writeTransaction("bikes");
        lab.subscribe(device, CARS);
        lab.subscribe(device, BIKES);
        reconnect();
        lab.run(300);

        lab.subscribe(device, BOATS);
        lab.run(100);
        lab.unsubscribe(device, BOATS);

        requireTransactionArrivesWhole("bikes");
    }
}

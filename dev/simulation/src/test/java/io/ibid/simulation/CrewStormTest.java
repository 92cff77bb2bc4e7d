package io.ibid.simulation;

import static io.ibid.simulation.CrewLab.ORDERS;
import static io.ibid.simulation.CrewLab.PURSER;
import static io.ibid.simulation.CrewLab.database;
import static io.ibid.simulation.CrewLab.order;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.Commit;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Path;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Storms in a crew whose members may read all orders and write few, over slow links that keep changing, with power cuts
 * and a modified app. I2 and I3 hold at every commit, and no peer stores an event that neither a permitted sender nor a
 * permitted signer has brought. In the end the writers are destroyed, and a row of readers must agree (I4). Run more seeds
 * with {@code -Dibid.storms=N}.
 */
@Tag("slow")
class CrewStormTest {
    private static final List<String> USERS = List.of("ann", "bob", "cat", PURSER);
    private static final List<String> IDS = List.of("ann/1", "bob/1", "bob/2", "cat/1", "shared/1", "shared/2");
    private static final String FORGED = "forged";
    private static final int STEPS = 150;

    private final CrewLab crew = new CrewLab(Lab.slow(20_000));
    private final Lab lab = crew.lab;
    private final List<SimulatedPeer> honest = new ArrayList<>(List.of(crew.server));
    private final Map<SimulatedPeer, String> writers = new TreeMap<>((a, b) -> a.number() - b.number());
    private final List<Written> written = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    /** A transaction, with the versions that its author had before and after it. */
    private record Written(Map<String, VersionVector> before, Map<String, VersionVector> after) {
        boolean isVisibleIn(Map<String, VersionVector> state) {
            return IDS.stream()
                    .anyMatch(id -> !after.get(id).equals(before.get(id))
                            && state.get(id).covers(after.get(id).greatest()));
        }
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("ibid.storms", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void readers_relay_in_causal_order_and_only_what_writers_have_written(int seed) {
        Random random = new Random(seed);
        USERS.forEach(user -> writers.put(crew.tablet(user), user));
        honest.addAll(writers.keySet());
        List<SimulatedPeer> readers = List.of(crew.reader(), crew.reader(), crew.reader());
        honest.addAll(readers);
        honest.forEach(this::watch);
        SimulatedPeer forger = forger(readers.getFirst(), honest.get(1), crew.server);

        for (int step = 0; step < STEPS; step++) {
            disturb(random, forger);
            lab.run(random.nextInt(4) == 0 ? 500 : random.nextInt(40));
            assertThat(violations).isEmpty();
        }

        forger.die(true);
        writers.keySet().forEach(writer -> writer.die(true));
        List<SimulatedPeer> row = new ArrayList<>(readers);
        row.add(crew.server);
        Collections.shuffle(row, random);
        row.forEach(peer -> honest.forEach(other -> database(peer).sync().disconnect(other.address())));
        IntStream.range(1, row.size()).forEach(i -> link(row.get(i), row.get(i - 1)));
        lab.run(30_000);
        assertThat(violations).isEmpty();
        assertThat(readers).allSatisfy(reader -> assertThat(cells(reader)).isEqualTo(cells(crew.server)));
        assertThat(readers)
                .allSatisfy(reader -> assertThat(Shops.notSynced(reader)).isEmpty());
        crew.assertIdle();
    }

    /** Returns a reader that signs everything. It relays nothing, since a modified relay can split a transaction. */
    private SimulatedPeer forger(SimulatedPeer... dials) {
        SimulatedPeer forger = crew.reader();
        Stream.of(CrewLab.QUERIES).forEach(query -> lab.unsubscribe(forger, query));
        lab.run(100);
        Login login = database(forger).sync().access().login();
        database(forger)
                .setLogin(new Login(
                        login.grant().withPermissions(Permissions.ALL),
                        login.authorities(),
                        null,
                        null,
                        login.permits()));
        lab.run(100);
        Stream.of(dials).forEach(victim -> link(forger, victim));
        return forger;
    }

    private void disturb(Random random, SimulatedPeer forger) {
        SimulatedPeer peer = honest.get(1 + random.nextInt(honest.size() - 1));
        SimulatedPeer other = honest.get(random.nextInt(honest.size()));
        switch (random.nextInt(12)) {
            case 0, 1 -> {
                if (!other.equals(peer)) {
                    link(peer, other);
                }
            }
            case 2, 3 -> honest.forEach(each -> database(peer).sync().disconnect(each.address()));
            case 4 -> {
                crew.restart(peer);
                watch(peer);
            }
            case 5 -> {
                String id = IDS.get(random.nextInt(IDS.size()));
                lab.begin(forger, t -> Lab.insert(t, ORDERS, id, FORGED, 1));
            }
            default -> write(random, honest.get(random.nextInt(1 + USERS.size())));
        }
    }

    /** A server dials nobody. */
    private void link(SimulatedPeer one, SimulatedPeer other) {
        boolean isServer = one.equals(crew.server);
        database(isServer ? other : one).sync().connect((isServer ? one : other).address());
    }

    private void write(Random random, SimulatedPeer writer) {
        Permissions rights = CrewLab.rightsOf(writers.getOrDefault(writer, PURSER));
        List<String> ids = IDS.stream()
                .filter(id -> rights.mayWrite(ORDERS, order(id).id()) && random.nextInt(3) == 0)
                .toList();
        long seed = random.nextLong();
        lab.begin(writer, t -> ids.forEach(id -> change(t, id, new Random(seed + id.hashCode()))));
    }

    private static void change(Transaction transaction, String id, Random random) {
        Lab.insert(transaction, ORDERS, id, "f" + random.nextInt(4), random.nextInt(1_000));
        Modification modification = random.nextBoolean()
                ? new Modification.Unset(Path.of("f" + random.nextInt(4)))
                : new Modification.Increment(Path.of("stock"), 1);
        transaction.update(ORDERS, order(id).id(), List.of(modification), Typing.FLEXIBLE);
        if (random.nextInt(10) == 0) {
            Lab.delete(transaction, ORDERS, id);
        }
    }

    private void watch(SimulatedPeer peer) {
        database(peer).listen(commit -> check(peer, commit));
    }

    private void check(SimulatedPeer peer, Commit commit) {
        Map<String, VersionVector> state = versions(commit.after());
        if (commit.origin() == null) {
            written.add(new Written(versions(commit.before()), state));
        }
        for (Written transaction : written) {
            if (transaction.isVisibleIn(state)
                    && !IDS.stream().allMatch(id -> transaction.after.get(id).isAtMost(state.get(id)))) {
                violations.add("I2, I3: " + peer.address() + " has " + state + ", and only a part of " + transaction);
            }
        }
        for (String id : IDS) {
            Record record = commit.after().record(order(id));
            if (record != null && record.document().slots().toString().contains(FORGED)) {
                violations.add(peer.address() + " has stored a forged event of " + id);
            }
        }
    }

    private static Map<String, VersionVector> versions(Published state) {
        Map<String, VersionVector> versions = new TreeMap<>();
        for (String id : IDS) {
            Record record = state.record(order(id));
            versions.put(id, record == null ? VersionVector.EMPTY : record.vv());
        }
        return versions;
    }

    private static List<Slots> cells(SimulatedPeer peer) {
        try (Published state = database(peer).published()) {
            return IDS.stream()
                    .map(id -> state.record(order(id)))
                    .map(record -> record == null
                            ? new Slots()
                            : record.document().slots().live())
                    .toList();
        }
    }
}

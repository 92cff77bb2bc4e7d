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
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Disk;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.SimulatedPinPad;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Storms in a crew whose members may read all orders and write few, over slow links that keep changing, with power
 * cuts, evictions, changes of user, revocations, restores and a modified app. I2 and I3 hold at every commit, except
 * for the gaps that the manual names, and no peer stores an event that neither a permitted sender nor a permitted
 * signer has brought. In the end a row of readers must agree without the writers (I4), and the server must have every
 * write once the writers have returned (I16). Run more seeds with {@code -Dibid.storms=N}, from {@code -Dibid.seed=N}
 * on.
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
    private final Map<SimulatedPeer, PeerHistory> histories = new HashMap<>();
    private final Map<StoreId, PeerHistory> historiesByStore = new HashMap<>();
    private final List<Written> written = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private @Nullable CrewBackup backup;

    /** The orders that a revoked login may have signed. Peers withhold or refuse such versions. */
    private final Set<String> revokedIds = new HashSet<>();

    /** A transaction, with the versions that its author had before and after it. */
    private record Written(Map<String, VersionVector> before, Map<String, VersionVector> after) {
        boolean isVisibleIn(Map<String, VersionVector> state) {
            return changed().anyMatch(id -> hasArrived(id, state));
        }

        Stream<String> changed() {
            return IDS.stream().filter(id -> !after.get(id).equals(before.get(id)));
        }

        boolean hasArrived(String id, Map<String, VersionVector> state) {
            return state.get(id).covers(after.get(id).greatest());
        }
    }

    /** The version of an order that must be visible together with a transaction. */
    private record Dependency(int transaction, String id) {}

    /** What the checks remember of one peer. */
    private static final class PeerHistory {
        final Map<String, VersionVector> everShown = new TreeMap<>();

        /** The orders that the peer has evicted or lost with a restore, and that are not back. */
        final Set<String> lostIds = new HashSet<>();

        /** The gaps that the peer has now. */
        Set<Dependency> gaps = Set.of();

        /** The gaps that its units may pass on. */
        final Set<Dependency> everLacked = new HashSet<>();

        /** The commits of the app's writes in the present process. A login commits too. */
        final Set<Long> writeCommits = new HashSet<>();

        /** The peer's transactions that no restore has taken back. */
        final List<Written> owed = new ArrayList<>();

        final Set<String> users = new TreeSet<>();
    }

    /** A copy of a peer's disk, with the gaps and the transactions that it holds. */
    private record CrewBackup(
            SimulatedPeer peer, Disk disk, Set<String> lostIds, Set<Dependency> gaps, List<Written> owed) {}

    static IntStream seeds() {
        int first = Integer.getInteger("ibid.seed", 1);
        return IntStream.range(first, first + Integer.getInteger("ibid.storms", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void readers_relay_only_genuine_writes_in_causal_order(int seed) {
        SessionFixture.silenceLogs();
        Random random = new Random(seed);
        USERS.forEach(user -> writers.put(crew.tablet(user), user));
        writers.keySet().forEach(tablet -> tablet.hasPinPad = SimulatedPinPad.isOn(tablet));
        honest.addAll(writers.keySet());
        List<SimulatedPeer> readers = List.of(crew.reader(), crew.reader(), crew.reader());
        honest.addAll(readers);
        honest.forEach(peer -> histories.put(peer, new PeerHistory()));
        writers.forEach((writer, user) -> histories.get(writer).users.add(user));
        honest.forEach(this::watch);
        SimulatedPeer forger = forger(readers.getFirst(), honest.get(1), crew.server);

        // Only every third storm has a revocation, because that exempts orders until the end.
        int revokingStep = seed % 3 == 0 ? random.nextInt(STEPS) : -1;
        for (int step = 0; step < STEPS; step++) {
            if (step == revokingStep) {
                revoke(USERS.get(random.nextInt(USERS.size())));
            }
            disturb(random, forger);
            lab.run(random.nextInt(4) == 0 ? 500 : random.nextInt(40));
            assertThat(violations).isEmpty();
        }

        forger.die(true);
        requireReadersAgree(readers, random);
        requireAllDelivered();
        crew.assertIdle();
    }

    private void requireReadersAgree(List<SimulatedPeer> readers, Random random) {
        writers.keySet().forEach(writer -> writer.die(true));
        List<SimulatedPeer> row = new ArrayList<>(readers);
        row.add(crew.server);
        Collections.shuffle(row, random);
        row.forEach(peer -> honest.forEach(other -> database(peer).sync().disconnect(other.address())));
        IntStream.range(1, row.size()).forEach(i -> link(row.get(i), row.get(i - 1)));
        lab.run(30_000);
        assertThat(violations).isEmpty();
        requireAgreement(
                readers, IDS.stream().filter(id -> !revokedIds.contains(id)).toList());
        crew.assertIdle();
    }

    /** Each user logs in again on each tablet, which makes the versions of a revoked login valid again. */
    private void requireAllDelivered() {
        for (SimulatedPeer writer : writers.keySet()) {
            crew.restart(writer, crew.server);
            watch(writer);
            for (String user : List.copyOf(histories.get(writer).users)) {
                logIn(writer, user);
                lab.run(5_000);
            }
        }
        // A refusal stays listed until the next session with the peer that has refused.
        for (SimulatedPeer peer : honest) {
            if (!Shops.notSynced(peer).isEmpty()) {
                honest.stream().filter(other -> !other.equals(peer)).forEach(other -> link(peer, other));
            }
        }
        lab.run(30_000);
        assertThat(violations).isEmpty();
        requireAgreement(honest, IDS);
        try (Published now = database(crew.server).published()) {
            Map<String, VersionVector> state = versions(now);
            assertThat(honest.stream().flatMap(peer -> histories.get(peer).owed.stream()))
                    .allMatch(transaction -> transaction.changed().allMatch(id -> transaction.hasArrived(id, state)));
        }
    }

    private void requireAgreement(List<SimulatedPeer> peers, List<String> ids) {
        for (SimulatedPeer peer : peers) {
            assertThat(cells(peer, ids)).as(peer.address()).isEqualTo(cells(crew.server, ids));
            assertThat(Shops.notSynced(peer)).noneMatch(row -> ids.stream().anyMatch(row::startsWith));
        }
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
        switch (random.nextInt(13)) {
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
            case 6 -> disturbRarely(random, peer, other);
            default -> write(random, honest.get(random.nextInt(1 + USERS.size())));
        }
    }

    private void disturbRarely(Random random, SimulatedPeer tablet, SimulatedPeer any) {
        switch (random.nextInt(3)) {
            case 0 -> logIn(honest.get(1 + random.nextInt(USERS.size())), USERS.get(random.nextInt(USERS.size())));
            case 1 -> {
                String id = IDS.get(random.nextInt(IDS.size()));
                lab.begin(tablet, t -> t.evict(ORDERS, order(id).id()));
            }
            default -> {
                if (backup == null) {
                    backup = backUp(random.nextInt(3) == 0 ? crew.server : any);
                } else {
                    restore(backup, random.nextBoolean());
                    backup = null;
                }
            }
        }
    }

    private void revoke(String user) {
        IDS.stream()
                .filter(id -> CrewLab.rightsOf(user).mayWrite(ORDERS, order(id).id()))
                .forEach(revokedIds::add);
        assertThat(crew.shops.revoke(crew.server, SimulatedAuthority.revoke(user, crew.shops.wallMs())))
                .isNull();
    }

    private void logIn(SimulatedPeer tablet, String user) {
        writers.put(tablet, user);
        histories.get(tablet).users.add(user);
        tablet.logIn(crew.grant(user));
        lab.network.renewed(tablet.address());
        while (!Lab.process(tablet).hasAppliedLogin()) {
            lab.run(1);
        }
    }

    private CrewBackup backUp(SimulatedPeer peer) {
        lab.run(10); // publishes what the disk has
        PeerHistory history = histories.get(peer);
        return new CrewBackup(
                peer, peer.disk().copy(1), Set.copyOf(history.lostIds), history.gaps, List.copyOf(history.owed));
    }

    private void restore(CrewBackup from, boolean isNoticed) {
        SimulatedPeer peer = from.peer();
        peer.die(false);
        peer.restore(from.disk(), isNoticed);
        PeerHistory history = histories.get(peer);
        history.lostIds.addAll(from.lostIds());
        history.gaps = from.gaps();
        history.owed.retainAll(from.owed());
        if (peer.equals(crew.server)) {
            lab.start(peer, List.of());
        } else {
            crew.restart(peer);
        }
        try (Published now = database(peer).published()) {
            history.lostIds.addAll(behind(versions(now), history.everShown));
        }
        watch(peer);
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
        lab.begin(
                writer,
                t -> ids.forEach(id -> {
                    histories.get(writer).writeCommits.add(t.base().commitId() + 1);
                    change(t, id, new Random(seed + id.hashCode()));
                }));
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
        histories.get(peer).writeCommits.clear();
        try (Published now = database(peer).published()) {
            historiesByStore.put(now.storeId(), histories.get(peer));
        }
        database(peer).listen(commit -> check(peer, commit));
    }

    private void check(SimulatedPeer peer, Commit commit) {
        Map<String, VersionVector> state = versions(commit.after());
        PeerHistory history = histories.get(peer);
        historiesByStore.put(commit.after().storeId(), history);
        if (history.writeCommits.remove(commit.id())) {
            written.add(new Written(versions(commit.before()), state));
            history.owed.add(written.getLast());
        }
        checkOrder(peer, commit, state);
        for (String id : IDS) {
            Record record = commit.after().record(order(id));
            if (record != null && record.document().slots().toString().contains(FORGED)) {
                violations.add(peer.address() + " has stored a forged event of " + id);
            }
        }
    }

    /** A gap may open only at a peer that has lost the order, behind a sender with that gap, or by a revocation. */
    private void checkOrder(SimulatedPeer peer, Commit commit, Map<String, VersionVector> state) {
        PeerHistory history = histories.get(peer);
        for (Touch touch : commit.touched()) {
            if (touch.evicted() && touch.key().id().value() instanceof Value.Text(String id)) {
                history.lostIds.add(id);
            }
        }
        state.forEach((id, vv) -> history.everShown.merge(id, vv, VersionVector::join));
        PeerHistory sender = historiesByStore.get(commit.origin());
        Set<Dependency> gaps = missing(state, state);
        for (Dependency gap : gaps) {
            if (!history.gaps.contains(gap)
                    && !history.lostIds.contains(gap.id())
                    && !revokedIds.contains(gap.id())
                    && (sender == null || !sender.everLacked.contains(gap))) {
                violations.add("I2, I3: " + peer.address() + " lacks " + gap + " in commit " + commit.id());
            }
        }
        history.gaps = gaps;
        history.everLacked.addAll(missing(history.everShown, state));
        history.lostIds.retainAll(behind(state, history.everShown));
    }

    /** Returns what the state lacks for the transactions that are visible in {@code shown}. */
    private Set<Dependency> missing(Map<String, VersionVector> shown, Map<String, VersionVector> state) {
        return IntStream.range(0, written.size())
                .filter(i -> written.get(i).isVisibleIn(shown))
                .boxed()
                .flatMap(i -> behind(state, written.get(i).after()).stream().map(id -> new Dependency(i, id)))
                .collect(Collectors.toSet());
    }

    /** Returns the orders in which the state lacks an event of the other one. */
    private static List<String> behind(Map<String, VersionVector> state, Map<String, VersionVector> other) {
        return other.keySet().stream()
                .filter(id -> !other.get(id).isAtMost(state.get(id)))
                .toList();
    }

    private static Map<String, VersionVector> versions(Published state) {
        Map<String, VersionVector> versions = new TreeMap<>();
        for (String id : IDS) {
            Record record = state.record(order(id));
            versions.put(id, record == null ? VersionVector.EMPTY : record.vv());
        }
        return versions;
    }

    private static List<Slots> cells(SimulatedPeer peer, List<String> ids) {
        try (Published state = database(peer).published()) {
            return ids.stream()
                    .map(id -> state.record(order(id)))
                    .map(record -> record == null
                            ? new Slots()
                            : record.document().slots().live())
                    .toList();
        }
    }
}

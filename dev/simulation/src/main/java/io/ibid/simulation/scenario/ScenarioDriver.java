package io.ibid.simulation.scenario;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.Simulation;
import io.ibid.simulation.oracle.MeshOracle;
import io.ibid.simulation.oracle.Oracle;
import io.ibid.simulation.oracle.Violation;
import io.ibid.simulation.population.SimulatedQuery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The actions that a {@link Scenario} can take in a run. Each action completes before the next one begins. At first no
 * peer is running. One thread.
 */
public final class ScenarioDriver {
    /** The collection that scenarios use by default. */
    public static final String COLLECTION = "a";

    private static final long DAY_MS = 86_400_000;
    private static final long PATIENCE_MS = 60_000;
    private static final int COMMITS_AHEAD = 100;

    private final Simulation simulation;
    private final Oracle oracle;
    private final SplittableRandom random;
    /** All transactions, in the order in which they were decided. */
    private final List<Change.Local> log = new ArrayList<>();

    private long written;

    public ScenarioDriver(Simulation simulation, Oracle oracle, SplittableRandom random) {
        this.simulation = simulation;
        this.oracle = oracle;
        this.random = random;
    }

    // ---- peers and links

    void start(int... numbers) {
        for (int number : numbers) {
            simulation.start(simulation.peers().get(number));
        }
    }

    void makeRegional(int... numbers) {
        for (int number : numbers) {
            simulation.peers().get(number).isRegional = true;
        }
    }

    void stop(int... numbers) {
        for (int number : numbers) {
            simulation.trace(SimulatedPeer.ADDRESS + number, "stop", "");
            simulation.peers().get(number).die(false);
        }
    }

    /** Blocks the frames in one direction. Frames in the other direction still arrive. */
    void silence(int from, int to) {
        simulation.network().cut(SimulatedPeer.ADDRESS + from, SimulatedPeer.ADDRESS + to);
    }

    void cut(int a, int b) {
        simulation.network().cut(SimulatedPeer.ADDRESS + a, SimulatedPeer.ADDRESS + b);
        simulation.network().cut(SimulatedPeer.ADDRESS + b, SimulatedPeer.ADDRESS + a);
    }

    void heal(int a, int b) {
        simulation.network().heal(SimulatedPeer.ADDRESS + a, SimulatedPeer.ADDRESS + b);
    }

    /** Resets a random connection, which loses its frames in flight. */
    void resetLink() {
        simulation.trace("network", "reset", "");
        simulation.network().resetOne();
    }

    void scope(int number, SyncScope scope) {
        scope(number, COLLECTION, scope);
    }

    void scope(int number, String collection, SyncScope scope) {
        TreeMap<String, SyncScope> scopes = new TreeMap<>();
        scopes.put(collection, scope);
        simulation.trace(SimulatedPeer.ADDRESS + number, "scope", collection + " " + scope.text());
        simulation.restrict(simulation.peers().get(number), new SyncScopes(scopes));
    }

    /** From its next start on, the peer permits no remote peer to read or write the document. */
    void lock(int number, String id) {
        simulation.peers().get(number).guard(allBut(id));
    }

    /** Returns permissions for all documents but this one, which the oracles then expect no peer to receive. */
    Permissions allBut(String id) {
        oracle.guarantees().locked(key(id));
        return SimulatedAuthority.allBut(key(id));
    }

    /** Logs the peer in with permissions to write the document, but not to read it. */
    void forbid(int number, String id) {
        oracle.guarantees().locked(key(id));
        logIn(number, SimulatedAuthority.permit(COLLECTION, SimulatedAuthority.isNot(key(id)), "true"));
    }

    /**
     * Makes all peers ignore purge records from their next start on, like those of the first release. Only tombstones
     * then keep a document deleted.
     */
    void ignorePurgeRecords() {
        simulation.peers().forEach(peer -> peer.stalePeerPolicy = "RESURRECT");
    }

    /** Logs the peer in with all permissions. */
    void allow(int number) {
        logIn(number, Permissions.ALL);
    }

    /** Logs the peer in with permissions for one whole collection. */
    void allowOnly(int number, String collection) {
        logIn(number, SimulatedAuthority.permit(collection, "true", "true"));
    }

    private void logIn(int number, Permissions permissions) {
        simulation.trace(SimulatedPeer.ADDRESS + number, "login", permissions);
        simulation
                .peers()
                .get(number)
                .logIn(new Grant(user(number), permissions, Value.Struct.EMPTY, false, 1, Grant.NEVER));
    }

    void logInAsServer(int number) {
        simulation.peers().get(number).logIn(Grant.SERVER);
    }

    /**
     * Logs the running peer in for a limited time. Like a transport, it closes the links that presented the earlier
     * login.
     */
    void logInFor(int number, Permissions permissions, long lifetimeMs) {
        simulation.trace(SimulatedPeer.ADDRESS + number, "login", lifetimeMs + " ms " + permissions);
        SimulatedPeer.Process process = processOf(number);
        long nowMs = process.wallMs();
        simulation
                .peers()
                .get(number)
                .logIn(new Grant(user(number), permissions, Value.Struct.EMPTY, false, nowMs, nowMs + lifetimeMs));
        process.database().sync().stop();
        process.database().sync().start();
    }

    /** Makes the server revoke the device's logins so far. */
    void revoke(int server, int device) {
        simulation.trace(SimulatedPeer.ADDRESS + server, "revoke", user(device));
        SimulatedPeer.Process process = processOf(server);
        process.database().revocations().add(SimulatedAuthority.revoke(user(device), process.wallMs()), failure -> {
            if (failure != null) {
                throw new AssertionError("the revocation was not stored", failure);
            }
        });
    }

    private static String user(int number) {
        return "user" + number;
    }

    void requireUnseen(int number, String id) {
        if (shows(number, id)) {
            throw new Violation("I10", "peer " + number + " shows " + id + ", which it may not have");
        }
    }

    /** Checks that the peer has the document, with the author's write. */
    void requireSeen(int number, String id, int author) {
        Record record = record(number, id);
        if (record == null || record.view().field("by" + author) == null) {
            throw new Violation("I5", "peer " + number + " lacks what " + author + " has written into " + id);
        }
    }

    /** Returns a copy of the peer's disk. */
    PowerCutStorage backup(int number) {
        return simulation.peers().get(number).disk().copy(random.nextLong());
    }

    /** Restores the disk of a stopped peer. */
    void restore(int number, PowerCutStorage backup, boolean isNoticed) {
        simulation.trace(SimulatedPeer.ADDRESS + number, "restore", "");
        simulation.peers().get(number).restore(backup, isNoticed);
    }

    void subscribe(int number, SimulatedQuery query) {
        simulation.trace(SimulatedPeer.ADDRESS + number, "subscribe", query);
        oracle.guarantees().added(number, query);
        processOf(number).subscribe(query.subscription());
    }

    void cancel(int number, SimulatedQuery query) {
        simulation.trace(SimulatedPeer.ADDRESS + number, "cancel", query);
        oracle.guarantees().cancelled(number, query);
        processOf(number).unsubscribe(query.subscription());
    }

    /** Requires causal order for the subscription from now on, even if the peer reports it as incomplete. */
    void requireOrder(int number, SimulatedQuery query) {
        oracle.guarantees().completed(number, query);
    }

    /** Returns a peer that violates the protocol, at the address of an absent peer. */
    HostilePeer hostilePeer(int number) {
        return new HostilePeer(simulation.network(), number);
    }

    // ---- time

    void run(long ms) {
        simulation.time().runUntil(simulation.time().nowUs() + ms * 1_000);
    }

    /** Runs for a random time of up to this many milliseconds. */
    void runUpTo(long ms) {
        simulation.time().runUntil(simulation.time().nowUs() + random.nextLong(ms * 1_000));
    }

    /** Runs until the condition holds, but at most for a minute, since it may never hold if a rule is disabled. */
    void await(BooleanSupplier isSo) {
        long endUs = simulation.time().nowUs() + PATIENCE_MS * 1_000;
        while (!isSo.getAsBoolean() && simulation.time().nowUs() < endUs) {
            run(1);
        }
    }

    /** Runs until a peer has sent such a message, and returns before the message arrives. */
    void awaitMessage(String label) {
        long endUs = simulation.time().nowUs() + PATIENCE_MS * 1_000;
        while (!simulation.seen().contains(label) && simulation.time().nowUs() < endUs) {
            simulation.time().runUntil(simulation.time().nowUs() + 10);
        }
    }

    /**
     * Lets so much time pass that earlier deletions may be purged. Stop all peers first, or their timers make this
     * slow.
     */
    void passDays(int days) {
        oracle.guarantees().outlived();
        run(days * DAY_MS);
    }

    // ---- documents

    /** Runs one transaction on the peer, and waits until it is durable and visible. */
    private void write(int number, Consumer<Transaction> writes) {
        SimulatedPeer.Process process = processOf(number);
        boolean[] isDone = new boolean[1];
        process.database()
                .writer()
                .submitShared(
                        head -> {
                            Transaction transaction = head.transaction(
                                    process.database().settings().writing());
                            writes.accept(transaction);
                            Change change = transaction.seal();
                            if (change instanceof Change.Local local) {
                                log.add(local);
                                oracle.decided(number, head, local);
                            }
                            return change;
                        },
                        decided -> {
                            isDone[0] = true;
                            if (decided instanceof Decided.Failed(Throwable cause)
                                    && cause instanceof Violation found) {
                                throw found;
                            }
                        });
        await(() -> isDone[0]);
    }

    /** Inserts or updates documents in one transaction. */
    void put(int number, String... ids) {
        written++;
        write(number, t -> {
            for (String id : ids) {
                Value.Struct document = Value.Struct.builder()
                        .put("_id", key(id).id().value())
                        .put("by" + number, Value.of(written))
                        .build();
                t.insert(COLLECTION, document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
            }
        });
    }

    /** Writes many long documents of a collection in one transaction. */
    void fill(int number, String collection, int count, int characters) {
        written++;
        write(number, t -> {
            for (int i = 0; i < count; i++) {
                Value.Struct document = Value.Struct.builder()
                        .put("_id", key("long-" + written + "-" + i).id().value())
                        .put("text", Value.of("x".repeat(characters)))
                        .build();
                t.insert(collection, document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
            }
        });
    }

    /** Makes this many commits, in a collection that the oracles do not check. */
    void commitMany(int number, int commits) {
        Database database = processOf(number).database();
        int[] done = new int[1];
        for (int i = 0; i < commits; i++) {
            Value.Struct document = Value.Struct.builder()
                    .put("_id", key("scribble").id().value())
                    .put("i", Value.of(i))
                    .build();
            database.writer()
                    .submitShared(
                            head -> {
                                Transaction transaction =
                                        head.transaction(database.settings().writing());
                                transaction.insert(
                                        "scribbles", document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
                                return transaction.seal();
                            },
                            decided -> done[0]++);
            int begun = i;
            await(() -> begun - done[0] < COMMITS_AHEAD);
        }
        await(() -> done[0] == commits);
    }

    /** Sets a document's kind, and leaves its other fields unchanged. */
    void kind(int number, String id, int kind) {
        write(number, t -> {
            Value.Struct document = Value.Struct.builder()
                    .put("_id", key(id).id().value())
                    .put(SimulatedQuery.KIND_FIELD, Value.of(kind))
                    .build();
            t.insert(COLLECTION, document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
        });
    }

    /** How many documents of the collection the peer shows. */
    long count(int number, String collection) {
        try (Published state = processOf(number).database().published()) {
            return state.source(ReadSettings.SHOWN).count(collection);
        }
    }

    void delete(int number, String id) {
        write(number, t -> t.delete(COLLECTION, key(id).id()));
    }

    void evict(int number, String id) {
        write(number, t -> t.evict(COLLECTION, key(id).id()));
    }

    List<Change.Local> log() {
        return Collections.unmodifiableList(log);
    }

    boolean shows(int number, String id) {
        Record record = record(number, id);
        return record != null && !record.isTombstone();
    }

    private @Nullable Record record(int number, String id) {
        try (Published state = processOf(number).database().published()) {
            return state.record(key(id));
        }
    }

    public static DocumentKey key(String id) {
        return new DocumentKey(COLLECTION, DocumentId.of(Value.of("t0-" + id)));
    }

    /** Whether the sender has stored a repair for the receiver. */
    boolean hasRepairsFor(int sender, int receiver) {
        StoreId store = processOf(receiver).database().store().storeId();
        return !processOf(sender).database().store().written().repairs(store, 1).isEmpty();
    }

    /** Whether the remote peer has acknowledged everything that the peer has published. */
    boolean isCaughtUp(int remote, int number) {
        try (Published state = processOf(number).database().published()) {
            return MeshOracle.acknowledged(processOf(number), simulation.peers().get(remote)) == state.commitId();
        }
    }

    private SimulatedPeer.Process processOf(int number) {
        SimulatedPeer.Process process = simulation.peers().get(number).process();
        if (process == null) {
            throw new AssertionError("peer " + number + " does not run");
        }
        return process;
    }
}

package io.ibid.simulation.failover;

import io.ibid.core.database.Database;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.replication.Term;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.oracle.Violation;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends reads and writes to every server that believes it is the leader, and checks the responses. Each write inserts a
 * document of its own and increments one counter, so the final state shows which writes took effect, and how often.
 */
public final class Clients {
    private static final String WRITES = "writes";
    private static final String TOTALS = "totals";
    private static final String DEVICE_WRITES = "device_writes";
    private static final List<String> COLLECTIONS = List.of(WRITES, TOTALS, DEVICE_WRITES);
    private static final Path COUNTER = Path.of("n");

    private final FailoverContext run;
    private final List<SimulatedServer> servers;
    private final SortedSet<Integer> acknowledged = new TreeSet<>();
    /** The writes whose error guaranteed that they had no effect. */
    private final SortedSet<Integer> rejected = new TreeSet<>();

    private final SortedSet<Long> acknowledgedCommits = new TreeSet<>();
    private int writes;
    private int deviceWrites;
    /** The newest commit that a write or a read has returned to a client. */
    private long newestSeen;

    private @Nullable StoreId storeId;

    public Clients(FailoverContext run, List<SimulatedServer> servers) {
        this.run = run;
        this.servers = servers;
    }

    /** The subscriptions of a device. */
    public static List<String> queries() {
        return COLLECTIONS.stream().map(name -> "SELECT * FROM " + name).toList();
    }

    public int acknowledgedWrites() {
        return acknowledged.size();
    }

    /** Sends one request to each leader. */
    public void request() {
        List<SimulatedServer> leaders =
                servers.stream().filter(server -> server.leader() != null).toList();
        if (leaders.size() > 1) {
            run.events().add("clients", "two leaders", leaders.size());
        }
        for (SimulatedServer server : leaders) {
            SimulatedLeader leader = Objects.requireNonNull(server.leader());
            if (run.random().nextInt(3) == 0) {
                read(server.name(), leader);
            } else {
                write(server.name(), leader);
            }
        }
    }

    private void read(String server, SimulatedLeader leader) {
        long expected = newestSeen;
        Term term = leader.term();
        long mark = term.mark();
        try (Published state = leader.database().published()) {
            long commit = state.commitId();
            leader.when(() -> term.passesBarrier(mark), failure -> {
                if (failure == null) {
                    require(
                            commit >= expected,
                            "C3",
                            server + " read commit " + commit + " after " + expected + " was seen");
                    newestSeen = Math.max(newestSeen, commit);
                }
            });
        }
    }

    private void write(String server, SimulatedLeader leader) {
        int number = writes++;
        try {
            leader.term().checkAvailable();
        } catch (IbidException unavailable) {
            rejected.add(number);
            return;
        }
        int fillers = run.random().nextInt(8) == 0 ? run.random().nextInt(40) : 0;
        Database database = leader.database();
        submit(
                database,
                transaction -> {
                    put(transaction, WRITES, "w" + number, number);
                    for (int i = 0; i < fillers; i++) {
                        put(transaction, TOTALS, "filler" + i, number);
                    }
                    put(transaction, TOTALS, "counter", number);
                    List<Modification> increment = List.of(new Modification.Increment(COUNTER, 1));
                    transaction.update(TOTALS, id("counter"), increment, Typing.FLEXIBLE);
                },
                decided -> onOutcome(server, database, number, decided));
    }

    private void onOutcome(String server, Database database, int number, Decided decided) {
        if (decided instanceof Decided.Committed(Commit commit)) {
            run.events().add(server, "commit", commit.id() + " w" + number);
            require(
                    acknowledgedCommits.add(commit.id()),
                    "C1",
                    "two writes were acknowledged as commit " + commit.id());
            acknowledged.add(number);
            newestSeen = Math.max(newestSeen, commit.id());
            storeId = Objects.requireNonNullElse(storeId, database.store().storeId());
            require(storeId.equals(database.store().storeId()), "C5", "the store id has changed");
        } else if (decided instanceof Decided.Failed(IbidException e) && isExpected(e.code())) {
            run.events().add(server, e.code().text(), "w" + number);
            if (e.code() == ErrorCode.CLUSTER_UNAVAILABLE) {
                rejected.add(number);
            }
        } else if (decided instanceof Decided.Failed(Throwable cause)) {
            throw new Violation("C6", cause);
        } else {
            throw new Violation("C6", "w" + number + " ended as " + decided);
        }
    }

    private static boolean isExpected(ErrorCode code) {
        return code == ErrorCode.CLUSTER_UNAVAILABLE
                || code == ErrorCode.CLUSTER_OUTCOME_UNKNOWN
                || code == ErrorCode.STORE_CLOSED;
    }

    /** Writes locally on a device, which syncs when it can. */
    public void writeOn(Database device) {
        int from = deviceWrites;
        int to = from + 1 + (run.random().nextInt(4) == 0 ? run.random().nextInt(30) : 0);
        deviceWrites = to;
        submit(
                device,
                transaction -> IntStream.range(from, to).forEach(i -> put(transaction, DEVICE_WRITES, "d" + i, i)),
                decided -> require(decided instanceof Decided.Committed, "C6", "a device's write ended as " + decided));
    }

    private static void submit(Database database, Consumer<Transaction> statements, Consumer<Decided> done) {
        database.writer()
                .submitShared(
                        head -> {
                            Transaction transaction =
                                    head.transaction(database.settings().writing());
                            statements.accept(transaction);
                            return transaction.seal();
                        },
                        done);
    }

    private static void put(Transaction transaction, String collection, String id, int by) {
        Value.Struct document = Value.Struct.builder()
                .put("_id", Value.of(id))
                .put("by", Value.of(by))
                .build();
        transaction.insert(collection, document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
    }

    private static DocumentId id(String text) {
        return DocumentId.of(Value.of(text));
    }

    /** The database of the only leader; null if there is none, or several. */
    public @Nullable Database soleLeader() {
        List<SimulatedLeader> leaders = servers.stream()
                .map(SimulatedServer::leader)
                .filter(Objects::nonNull)
                .toList();
        return leaders.size() == 1 ? leaders.getFirst().database() : null;
    }

    /** Whether a database has every write of the devices, and as many writes of clients as the leader. */
    public boolean hasConverged(Database database, Database leader) {
        return count(database, DEVICE_WRITES) == deviceWrites && count(database, WRITES) == count(leader, WRITES);
    }

    private static long count(Database database, String collection) {
        try (Published state = database.published()) {
            return state.source(ReadSettings.SHOWN).count(collection);
        }
    }

    /** Checks an idle database against all responses that the clients have received. */
    public void verify(String who, Database database) {
        try (Published state = database.published()) {
            for (int number = 0; number < writes; number++) {
                boolean exists = state.record(new DocumentKey(WRITES, id("w" + number))) != null;
                require(exists || !acknowledged.contains(number), "C1", who + " lacks the acknowledged w" + number);
                require(!exists || !rejected.contains(number), "C2", who + " has the rejected w" + number);
            }
            Record counter = state.record(new DocumentKey(TOTALS, id("counter")));
            Value counted = counter == null
                    ? Value.of(0)
                    : ((Value.Struct) counter.view().toValue()).get("n");
            long stored = count(database, WRITES);
            require(counted.equals(Value.of(stored)), "C2", who + " counts " + counted + " of " + stored + " writes");
        }
    }

    private static void require(boolean holds, String invariant, String otherwise) {
        if (!holds) {
            throw new Violation(invariant, otherwise);
        }
    }
}

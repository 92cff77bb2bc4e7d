package io.ibid.simulation.intent;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Rights;
import io.ibid.runtime.statement.StatementHost;
import io.ibid.runtime.statement.StatementRunner;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs statements under the default settings, on the engine that its class loader provides. It may use only what release 0.6.0 has too. */
public final class CorePeer implements StatementPeer {
    private static final long WAIT_US_MAX = 60_000_000;

    private final VirtualTime time;
    private final SimulatedPeer peer;
    private final Map<String, StatementOptions> optionsBySchema = new TreeMap<>();
    private final Map<String, Statement> statements = new TreeMap<>();
    private boolean isLoggedIn;

    /** Counts the logins, and serves as their time of issue, so that each differs from the one before. */
    private int logins;

    /** Creates a stopped peer with a skewed clock. Number 0 is the server. */
    public CorePeer(VirtualTime time, SimulatedNetwork network, SplittableRandom random, int number) {
        this.time = time;
        Machine machine = Machine.quick(8 << 20, 1 << 20, 256 << 20);
        peer = new SimulatedPeer(time, network, machine, random, number, number == 0, SimulatedPeer.DATABASE);
        peer.jumpClock(random.nextLong(-10_000, 10_000));
    }

    @Override
    public void start(List<String> neighbours) {
        peer.start(neighbours, peer.number() == 0 ? List.of() : List.of("SELECT * FROM orders"));
    }

    @Override
    public void kill(boolean isPowerCut) {
        peer.die(isPowerCut);
    }

    @Override
    public void logIn() {
        isLoggedIn = true;
        peer.logIn(
                peer.number() == 0
                        ? Grant.SERVER
                        : new Grant(
                                "user" + peer.number(),
                                Permissions.ALL,
                                Value.Struct.EMPTY,
                                false,
                                ++logins,
                                Grant.NEVER));
    }

    @Override
    public void logOut() {
        isLoggedIn = false;
        peer.logOut();
    }

    @Override
    public void transact(String id, Consumer<OrderTransaction> work) {
        SimulatedPeer.Process process = Objects.requireNonNull(peer.process());
        await("a login", () -> !isLoggedIn || process.hasAppliedLogin());
        Database database = process.database();
        Rights rights = new Rights(/* server= */ peer.number() == 0, /* inMemory= */ false);
        StatementRunner runner = new StatementRunner(database, rights, new StatementHost() {});
        List<Decided> outcome = new ArrayList<>();
        database.writer()
                .submit(
                        head -> {
                            Transaction transaction =
                                    head.transaction(database.settings().writing());
                            work.accept(new CoreTransaction(
                                    runner, transaction, new DocumentKey("orders", DocumentId.of(Value.of(id)))));
                            return transaction.seal();
                        },
                        outcome::add);
        await("a transaction", () -> !outcome.isEmpty());
        Throwable failure = outcome.getFirst().failure();
        if (failure != null) {
            throw failure instanceof Violation violation ? violation : new Violation("statement", failure);
        }
    }

    private void await(String work, BooleanSupplier hasEnded) {
        long deadlineUs = time.nowUs() + WAIT_US_MAX;
        while (!hasEnded.getAsBoolean()) {
            if (time.nowUs() > deadlineUs) {
                throw new Violation("statement", work + " of " + peer.address() + " does not end");
            }
            time.step();
        }
    }

    private final class CoreTransaction implements OrderTransaction {
        private final StatementRunner runner;
        private final Transaction transaction;
        private final DocumentKey key;
        private final @Nullable Record before;

        CoreTransaction(StatementRunner runner, Transaction transaction, DocumentKey key) {
            this.runner = runner;
            this.transaction = transaction;
            this.key = key;
            before = transaction.base().record(key);
        }

        @Override
        public StatementReply run(String schema, String statement, String arguments) {
            StatementOptions options = optionsBySchema.computeIfAbsent(
                    schema, text -> runner.database().settings().options().withSchema(Schemas.parse(text)));
            Statement prepared =
                    statements.computeIfAbsent(schema + statement, text -> Statement.prepare(statement, options));
            try (Result result = runner.rerun(prepared, (Value.Struct) Json.parse(arguments), ExecuteOptions.STANDARD)
                    .runIn(transaction)) {
                List<ResultRow> rows = result.rest();
                return new StatementReply(
                        rows.isEmpty() ? "{}" : Json.write(rows.getFirst().value()),
                        result.warnings().stream().map(Warning::description).toList(),
                        null);
            } catch (IbidException failure) {
                return new StatementReply("{}", List.of(), failure.code().name() + " " + failure.getMessage());
            }
        }

        @Override
        public @Nullable WriteReceipt receipt() {
            Dot dot = transaction.dotOf(key);
            return dot == null
                    ? null
                    : new WriteReceipt(
                            dot.hlc(), dot.actor().high(), dot.actor().low());
        }

        @Override
        public boolean hasReceived(WriteReceipt write) {
            return before != null
                    && before.vv().covers(new Dot(write.time(), new Actor(write.actorHigh(), write.actorLow())));
        }
    }
}

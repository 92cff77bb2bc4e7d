package io.ibid.simulation.intent;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs statements on the core that its class loader provides. It may use only what release 0.5.0 has too. */
public final class CorePeer implements StatementPeer {
    private static final long COMMIT_US_MAX = 60_000_000;
    private static final long STATEMENT_BYTES_MAX = 1 << 24;

    private final VirtualTime time;
    private final SimulatedPeer peer;
    private final Map<String, StatementOptions> optionsBySchema = new TreeMap<>();
    private final Map<String, Statement> statements = new TreeMap<>();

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
    public void transact(String id, Consumer<OrderTransaction> work) {
        Database database = Objects.requireNonNull(peer.process()).database();
        List<Decided> outcome = new ArrayList<>();
        database.writer()
                .submit(
                        head -> {
                            Transaction transaction =
                                    head.transaction(database.settings().writing());
                            work.accept(new CoreTransaction(
                                    transaction, new DocumentKey("orders", DocumentId.of(Value.of(id)))));
                            return transaction.seal();
                        },
                        outcome::add);
        long deadlineUs = time.nowUs() + COMMIT_US_MAX;
        while (outcome.isEmpty()) {
            if (time.nowUs() > deadlineUs) {
                throw new Violation("statement", "a transaction of " + peer.address() + " does not end");
            }
            time.step();
        }
        Throwable failure = outcome.getFirst().failure();
        if (failure != null) {
            throw failure instanceof Violation violation ? violation : new Violation("statement", failure);
        }
    }

    private final class CoreTransaction implements OrderTransaction {
        private final Transaction transaction;
        private final DocumentKey key;
        private final @Nullable Record before;

        CoreTransaction(Transaction transaction, DocumentKey key) {
            this.transaction = transaction;
            this.key = key;
            before = transaction.base().record(key);
        }

        @Override
        public StatementReply run(String schema, String statement, String arguments) {
            StatementOptions options = optionsBySchema.computeIfAbsent(
                    schema, text -> StatementOptions.FLEXIBLE.withSchema(Schemas.parse(text)));
            try (Result result = statements
                    .computeIfAbsent(schema + statement, text -> Statement.prepare(statement, options))
                    .execute(transaction, (Value.Struct) Json.parse(arguments), Limits.of(0, STATEMENT_BYTES_MAX))) {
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

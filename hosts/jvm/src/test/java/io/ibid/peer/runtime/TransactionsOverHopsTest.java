package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transactions over two collections travel over two hops of real TCP, source ── relay ── far end, and no reader ever
 * sees one in part.
 *
 * <p>Every transaction inserts orders and their lines, and advances a counter document in both collections. At the
 * relay and at the far end, an observer of each collection reads the other collection inside its callback.
 */
@Tag("slow")
class TransactionsOverHopsTest {
    private static final int TRANSACTIONS = 100;
    private static final int ORDERS = 20;
    private static final int LINES = 30;
    private static final String LAST = "last";

    @TempDir
    private Path folder;

    private final Queue<String> parts = new ConcurrentLinkedQueue<>();

    @Test
    void transactions_stay_atomic_over_two_hops() throws Exception {
        try (OpenDatabase source = open("source");
                OpenDatabase relay = open("relay");
                OpenDatabase far = open("far")) {
            relay.sync().start(List.of("127.0.0.1:0"), List.of());
            String address = relay.sync().listening().getFirst();
            source.sync().start(List.of(), List.of(address));
            far.sync().start(List.of(), List.of(address));
            List<Witness> witnesses = List.of(
                    new Witness(relay, "orders", ORDERS, "lines", LINES),
                    new Witness(relay, "lines", LINES, "orders", ORDERS),
                    new Witness(far, "orders", ORDERS, "lines", LINES),
                    new Witness(far, "lines", LINES, "orders", ORDERS));
            witnesses.forEach(Witness::watch);
            awaitCompleteSubscriptions(relay, 2);
            awaitCompleteSubscriptions(far, 1);
            for (int t = 1; t <= TRANSACTIONS; t++) {
                commit(source, t);
            }
            for (Witness witness : witnesses) {
                witness.awaitAll();
            }
            assertThat(parts).isEmpty();
            for (Witness witness : witnesses) {
                // The observer must have seen intermediate states, or the test has checked nothing.
                assertThat(witness.states.get()).isGreaterThan(5);
                witness.close();
            }
            assertThat(count(far, "orders") + count(far, "lines")).isEqualTo(TRANSACTIONS * (ORDERS + LINES) + 2);
        }
    }

    private OpenDatabase open(String name) {
        return OpenDatabase.open(DatabaseOptions.peer(folder.resolve(name), "shop"));
    }

    /**
     * Causal order holds among subscriptions that are complete on every connection. Until then, a sender may know only
     * one of the two.
     */
    private static void awaitCompleteSubscriptions(OpenDatabase database, int connections) {
        String query = "SELECT * FROM system:sync_subscriptions WHERE state = 'complete' AND object_length(links) = "
                + connections;
        Wait.explained(() -> "complete subscriptions").untilValue(() -> rows(database, query), count -> count == 2);
    }

    private static void commit(OpenDatabase source, int t) {
        source.transaction(scope -> {
            for (String collection : List.of("orders", "lines")) {
                Value.Struct arguments = Value.Struct.builder()
                        .put("documents", documents(t, collection.equals("orders") ? ORDERS : LINES))
                        .put("t", Value.of((long) t))
                        .build();
                scope.execute(
                                "INSERT INTO " + collection + " DOCUMENTS (:documents)",
                                arguments,
                                ExecuteOptions.FLEXIBLE)
                        .close();
                String move = t == 1
                        ? "INSERT INTO " + collection + " DOCUMENTS ({'_id': '" + LAST + "', 'moved': :t})"
                        : "UPDATE " + collection + " SET moved = :t WHERE _id = '" + LAST + "'";
                scope.execute(move, arguments, ExecuteOptions.FLEXIBLE).close();
            }
            return t;
        });
    }

    private static Value documents(int t, int count) {
        List<Value> documents = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            documents.add(Value.Struct.builder()
                    .put("_id", Value.of(t + "-" + i))
                    .put("t", Value.of((long) t))
                    .put("text", Value.of("document " + i + " of transaction " + t))
                    .build());
        }
        return new Value.Array(documents);
    }

    private static long count(OpenDatabase database, String collection) {
        return rows(database, "SELECT * FROM " + collection);
    }

    private static long rows(OpenDatabase database, String query) {
        try (Execution execution = database.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().size();
        }
    }

    /**
     * The documents of each transaction that one result of a collection shows, and the value of its counter document.
     */
    private record Shown(SortedMap<Long, Integer> documents, long moved) {
        static Shown of(Execution execution) {
            SortedMap<Long, Integer> documents = new TreeMap<>();
            long moved = 0;
            for (ResultRow row = execution.next(); row != null; row = execution.next()) {
                if (row.value().get("t") instanceof Value.Int t) {
                    documents.merge(t.value(), 1, Integer::sum);
                } else if (row.value().get("moved") instanceof Value.Int m) {
                    moved = m.value();
                }
            }
            return new Shown(documents, moved);
        }
    }

    /** Observes one collection of a database and looks at the other one inside each callback. */
    private final class Witness {
        private final OpenDatabase database;
        private final String collection;
        private final int size;
        private final String other;
        private final int otherSize;
        private final AtomicInteger states = new AtomicInteger();
        private final List<AutoCloseable> open = new ArrayList<>();
        private volatile int seen;

        Witness(OpenDatabase database, String collection, int size, String other, int otherSize) {
            this.database = database;
            this.collection = collection;
            this.size = size;
            this.other = other;
            this.otherSize = otherSize;
        }

        void watch() {
            String query = "SELECT * FROM " + collection;
            open.add(database.subscribe(query, Value.Struct.EMPTY, StatementOptions.FLEXIBLE));
            open.add(database.observe(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE, this::look));
        }

        private void look(Execution execution) {
            Shown mine = Shown.of(execution);
            Shown others;
            try (Execution inside =
                    database.execute("SELECT * FROM " + other, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
                others = Shown.of(inside);
            }
            mine.documents.forEach((t, count) -> {
                if (count != size || others.documents.getOrDefault(t, 0) != otherSize) {
                    parts.add("transaction " + t + ": " + count + " of " + size + " " + collection + ", "
                            + others.documents.get(t) + " of " + otherSize + " " + other);
                }
            });
            // The source's transactions arrive in their order, and a later look at the other collection shows at least
            // as many.
            if (mine.moved != mine.documents.size() || others.moved < mine.moved) {
                parts.add(collection + " shows " + mine.documents.size() + " transactions and was moved to "
                        + mine.moved + ", " + other + " to " + others.moved);
            }
            if (mine.documents.size() > seen) {
                states.incrementAndGet();
                seen = mine.documents.size();
            }
        }

        void awaitAll() {
            Wait.explained(() -> "transactions of " + collection)
                    .untilValue(() -> seen, count -> count >= TRANSACTIONS);
        }

        void close() throws Exception {
            for (AutoCloseable registration : open) {
                registration.close();
            }
        }
    }
}

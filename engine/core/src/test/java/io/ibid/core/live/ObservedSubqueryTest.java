package io.ibid.core.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.DocumentAccess;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An observer with a subquery reads only what a change concerns, and warns like a run of its query. */
class ObservedSubqueryTest {
    private static final int CUSTOMERS = 100;
    private static final int ORDERS_EACH = 3;

    private final LiveRun run = new LiveRun(1, MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.OBSERVERS));

    @AfterEach
    void close() {
        run.close();
    }

    /** Counts the documents and index entries that are read. */
    private static final class ReadCounter implements DocumentAccess {
        int reads;

        @Override
        public boolean mayRead(String collection, DocumentId id) {
            reads++;
            return true;
        }

        @Override
        public boolean mayReadAll(String collection) {
            return false;
        }

        @Override
        public boolean mayReadSome(String collection) {
            return true;
        }

        @Override
        public boolean readsEverything() {
            return false;
        }

        @Override
        public boolean mayWrite(String collection, DocumentId id) {
            return false;
        }
    }

    private void execute(String text) {
        run.commit(tx -> Statement.prepare(text, StatementOptions.FLEXIBLE)
                .execute((Target) tx, Value.Struct.EMPTY, Limits.of(0, 1 << 26))
                .close());
        run.settle();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT _id, (SELECT name FROM customers WHERE _id = o.customer) FROM orders o ORDER BY _id",
                "SELECT name, (SELECT SUM(total) FROM orders WHERE customer = c._id) FROM customers c ORDER BY 2 DESC LIMIT 5",
                "SELECT * FROM orders o WHERE NOT EXISTS (SELECT 1 FROM customers c WHERE c._id = o.customer)",
                "SELECT * FROM customers c WHERE EXISTS (SELECT 1 FROM orders o WHERE o.customer = c._id AND o.total > 5)",
                "SELECT * FROM orders WHERE customer IN (SELECT _id FROM customers WHERE _id > 50) ORDER BY _id",
                "SELECT total, (SELECT name FROM customers WHERE _id = 70) FROM orders"
            })
    void a_change_costs_only_the_rows_that_depend_on_it(String query) {
        run.createIndex(
                new IndexShape("orders", "by_customer", List.of(new IndexShape.Key(Path.of("customer"), false)), true));
        execute("INSERT INTO customers DOCUMENTS (ARRAY {'_id': i, 'name': 'a'} FOR i IN array_range(0, %d) END)"
                .formatted(CUSTOMERS));
        execute(
                "INSERT INTO orders DOCUMENTS (ARRAY {'_id': i, 'customer': i / %d, 'total': 1} FOR i IN array_range(0, %d) END)"
                        .formatted(ORDERS_EACH, ORDERS_EACH * CUSTOMERS));
        ReadCounter counter = new ReadCounter();
        LiveRun.Watcher watcher =
                run.watch(Statement.prepare(query, StatementOptions.FLEXIBLE).restrictedTo(counter), "{}");
        run.settle();
        for (String change : List.of(
                "UPDATE orders SET total = 9 WHERE _id = 7",
                "UPDATE orders SET customer = 60.0 WHERE _id = 7",
                "INSERT INTO orders DOCUMENTS ({'_id': -1, 'customer': -1, 'total': 20})",
                "INSERT INTO customers DOCUMENTS ({'_id': -1, 'name': 'new'})",
                "UPDATE customers SET name = 'b' WHERE _id = 3",
                "EVICT FROM customers WHERE _id = 4",
                "DELETE FROM orders WHERE _id = 7")) {
            int deliveries = watcher.deliveries;
            counter.reads = 0;
            execute(change);
            int reads = counter.reads;
            assertThat(watcher.lines()).as(change).isEqualTo(run.now(watcher.select));
            // The watcher has compared each delivery with a run like the one above.
            int readsOfComparisons = (watcher.deliveries - deliveries) * (counter.reads - reads);
            assertThat(reads - readsOfComparisons).as(change).isBetween(0, 4 * ORDERS_EACH);
        }
        assertThat(watcher.kept).isEqualTo(watcher.deliveries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_forgotten_alias_makes_the_observer_rerun_its_query(boolean usersFirst) {
        LiveRun.Watcher watcher =
                run.watch("SELECT * FROM rooms WHERE EXISTS (SELECT 1 FROM users u WHERE u.age > least)");
        run.settle();
        String user = "INSERT INTO users DOCUMENTS ({'age': 30})";
        String room = "INSERT INTO rooms DOCUMENTS ({'least': 18})";
        execute(usersFirst ? user : room);
        assertThat(watcher.rows()).isEmpty();
        execute(usersFirst ? room : user);
        assertThat(watcher.rows()).as("kept rows, which would lack the warning").isNull();
    }
}

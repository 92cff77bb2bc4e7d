package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.feed.Connectors;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The backend's transactions and the push write the same few rows, and lock them in different orders. */
@Tag("long")
class HotRowsTest extends ConnectorFixture {
    private static final int ROWS = 20;
    private static final int WRITES = 1_500;

    private final AtomicBoolean isTrading = new AtomicBoolean(true);

    @Test
    void a_backlog_drains_while_the_backend_keeps_locking_its_rows() throws Exception {
        sql(STOCK + """
                CREATE TABLE products (id int PRIMARY KEY, price int CHECK (price >= 0));
                INSERT INTO stock SELECT n, 0 FROM generate_series(0, %1$d) n;
                INSERT INTO products SELECT n, 1 FROM generate_series(0, %1$d) n""".formatted(ROWS - 1));
        connect("stock", "products");
        connectors.close();
        Random random = new Random(1);
        for (int write = 0; write < WRITES; write += 2) {
            dql("UPDATE products SET price = %d WHERE _id = %d"
                    .formatted(write % 30 == 0 ? -write - 1 : write, random.nextInt(ROWS)));
            dql("UPDATE stock APPLY shelf INCREMENT BY 1 WHERE _id = " + random.nextInt(ROWS));
        }
        int added = 0;
        try (ExecutorService backend = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Integer>> clients = List.of(backend.submit(() -> trade(2)), backend.submit(() -> trade(3)));
            try {
                connectors = new Connectors(database, () -> allowed);
                waiting()
                        .untilValue(
                                () -> connectors.show("shop"),
                                status -> status.pendingEvents() == 0
                                        && status.waiting().writes() == 0);
            } finally {
                isTrading.set(false);
            }
            for (Future<Integer> client : clients) {
                added += client.get();
            }
        }
        assertThat(sql("SELECT sum(shelf) FROM stock")).containsExactly(String.valueOf(added + WRITES / 2));
    }

    /** Returns the number of transactions, each of which has added one to a shelf. */
    private int trade(long seed) throws SQLException {
        Random random = new Random(seed);
        int transactions = 0;
        try (Connection client = session();
                Statement statement = client.createStatement()) {
            while (isTrading.get()) {
                try {
                    statement.execute("""
                            UPDATE stock SET shelf = shelf + 1 WHERE id = %d;
                            SELECT pg_sleep(0.005);
                            UPDATE products SET price = 1 WHERE id = %d""".formatted(random.nextInt(ROWS), random.nextInt(ROWS)));
                    transactions++;
                } catch (SQLException e) {
                    // As with any other writer, PostgreSQL may choose the backend as the victim of a deadlock.
                    assertThat(e.getSQLState()).isEqualTo("40P01");
                }
            }
        }
        return transactions;
    }
}

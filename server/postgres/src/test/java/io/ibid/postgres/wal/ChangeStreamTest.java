package io.ibid.postgres.wal;

import static io.ibid.postgres.table.TestDatabase.SLOT;
import static io.ibid.postgres.wal.Follower.nextRows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TestDatabase;
import io.ibid.testkit.Wait;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ChangeStreamTest {
    private static final String LARGE = "x".repeat(10_000);

    @RegisterExtension
    final TestDatabase database = new TestDatabase();

    private ChangeStream follow(String definition) throws Exception {
        database.execute(definition);
        return new Follower().follow(database, database.setUp("t"));
    }

    private static RowImage row(long id, String fields) {
        return new RowImage(Value.of(id), (Value.Struct) Json.parse(fields));
    }

    private static RowImage deleted(long id) {
        return new RowImage(Value.of(id), null);
    }

    @Test
    void a_row_arrives_whole_through_changes_of_its_key_and_its_table() throws Exception {
        ChangeStream stream = follow("""
                CREATE TABLE t (body text, id int PRIMARY KEY, n int DEFAULT 7); ALTER TABLE t ALTER body SET STORAGE EXTERNAL""");
        database.execute("ALTER TABLE t REPLICA IDENTITY FULL"); // on version 18 the setup removes it
        database.execute("INSERT INTO t VALUES ('" + LARGE + "', 1); UPDATE t SET n = NULL; UPDATE t SET id = 2");

        String updated = "{\"n\":null,\"body\":\"" + LARGE + "\"}";
        assertThat(nextRows(stream))
                .containsExactly(row(1, updated.replace("null", "7")), row(1, updated), deleted(1), row(2, updated));

        database.execute("ALTER TABLE t DROP body, ADD at timestamptz; UPDATE t SET at = '2026-03-15 12:00+02'");
        database.execute("DELETE FROM t");
        assertThat(nextRows(stream)).containsExactly(row(2, "{\"n\":null,\"at\":\"2026-03-15T10:00:00.000Z\"}"));
        assertThat(nextRows(stream)).containsExactly(deleted(2));
    }

    @Test
    void a_generated_column_is_a_field_only_if_postgres_publishes_it() throws Exception {
        database.execute("CREATE TABLE t (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (2 * id) STORED, n int)");
        List<Table> tables = database.setUp("t");
        ChangeStream stream = new Follower().follow(database, tables);
        database.execute("INSERT INTO t VALUES (1)");
        database.execute("UPDATE t SET n = 5");

        Connection connection = database.connect();
        String twice = connection.getMetaData().getDatabaseMajorVersion() >= 18 ? ",\"twice\":2}" : "}";
        assertThat(nextRows(stream)).containsExactly(row(1, "{\"n\":null" + twice));
        assertThat(nextRows(stream))
                .containsExactly(row(1, "{\"n\":5" + twice))
                .isEqualTo(TableReader.find(connection, tables.getFirst(), List.of(Value.of(1))));
    }

    @Test
    void rows_of_all_partitions_arrive_whole_in_one_collection() throws Exception {
        ChangeStream stream = follow("""
                CREATE TABLE t (id int PRIMARY KEY, body text) PARTITION BY LIST (id);
                CREATE TABLE t1 (body text, id int NOT NULL); ALTER TABLE t ATTACH PARTITION t1 FOR VALUES IN (1)""");
        database.execute("CREATE TABLE t2 PARTITION OF t DEFAULT; ALTER TABLE t2 ALTER body SET STORAGE EXTERNAL");
        database.execute("INSERT INTO t VALUES (1, 'a'); UPDATE t SET id = 2; UPDATE t SET id = 3; DELETE FROM t");
        String fields = "{\"body\":\"a\"}";
        assertThat(nextRows(stream))
                .containsExactly(row(1, fields), deleted(1), row(2, fields), deleted(2), row(3, fields), deleted(3));

        database.execute("INSERT INTO t VALUES (2, '" + LARGE + "'); UPDATE t SET id = 2");
        RowImage large = row(2, "{\"body\":\"" + LARGE + "\"}");
        assertThat(nextRows(stream)).containsExactly(large, large);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TRUNCATE t                                                                  | TRUNCATE
            INSERT INTO t VALUES (1, 1); ALTER TABLE t ALTER n TYPE text                | column "n" had another type
            INSERT INTO t VALUES (1, 1); ALTER TABLE t RENAME id TO key                 | for a time
            """)
    void rows_that_the_stream_cannot_show_are_a_gap(String change, String cause) throws Exception {
        ChangeStream stream = follow("CREATE TABLE t (id int PRIMARY KEY, n int)");
        database.execute(change);
        assertThat(stream.read()).isInstanceOf(WalMessage.Begin.class);
        assertThat(stream.read())
                .isInstanceOfSatisfying(
                        WalMessage.Gap.class, gap -> assertThat(gap.reason()).contains(cause));
    }

    @Test
    void only_a_confirmation_moves_the_slot() throws Exception {
        ChangeStream stream = follow("CREATE TABLE t (id int PRIMARY KEY)");
        database.execute("""
                INSERT INTO ibid.rejections VALUES ('c', 'g', 4, 't', '1', '23514', NULL, 'no');
                INSERT INTO ibid.positions VALUES ('c', 'g', 4); UPDATE ibid.positions SET sequence = 5;
                DELETE FROM ibid.rejections; DELETE FROM ibid.positions""");
        List<WalMessage> messages = new ArrayList<>();
        while (messages.size() < 2 || !(messages.getLast() instanceof WalMessage.Commit)) {
            messages.add(Wait.until(stream::poll, Objects::nonNull));
        }
        assertThat(messages.subList(1, messages.size() - 1))
                .containsExactly(
                        new WalMessage.Rejected("c", 4, "23514", null, "no"),
                        new WalMessage.Position("c", "g", 4),
                        new WalMessage.Position("c", "g", 5));
        long lsn = ((WalMessage.Commit) messages.getLast()).endLsn();
        Connection connection = database.connect();
        assertThat(Objects.requireNonNull(Slots.state(connection, SLOT)).confirmedLsn())
                .isLessThan(lsn);
        stream.confirm(lsn);
        Wait.until(() -> Objects.requireNonNull(Slots.state(connection, SLOT)).confirmedLsn() == lsn);

        database.execute("INSERT INTO t VALUES (1); CREATE UNLOGGED TABLE lost_in_a_crash AS SELECT 'kept'");
        assertThat(nextRows(stream)).hasSize(1);
        CompletableFuture<?> stopped = CompletableFuture.runAsync(database.postgres()::stop);
        assertThatThrownBy(() -> nextRows(stream)).isInstanceOf(SQLException.class);
        stopped.join();
        database.restart();
        assertThat(database.strings("TABLE lost_in_a_crash")).containsExactly("kept");
        assertThat(Objects.requireNonNull(Slots.state(database.connect(), SLOT)).confirmedLsn())
                .isLessThanOrEqualTo(lsn);
    }

    @Test
    void each_change_arrives_once_despite_an_interrupted_copy() throws Exception {
        database.execute("""
                CREATE TABLE t (id int PRIMARY KEY, body text); INSERT INTO t SELECT generate_series(1, %d);
                CREATE TABLE u (LIKE t INCLUDING ALL); INSERT INTO u SELECT i, repeat('x', %d) FROM generate_series(1, 3) i""".formatted(Copy.BATCH_ROWS + 1, Copy.BATCH_BYTES / 2));
        List<Table> tables = database.setUp("t", "u");
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> new Follower().follow(database, tables)).isInstanceOf(InterruptedException.class);

        Follower follower = new Follower(Value.of(0), Value.of(1)) {
            @Override
            public void reconcile(Table table, List<RowImage> rows, List<String> lastKey) {
                if (copied().isEmpty()) {
                    database.postgres().sql(database.name(), "DELETE FROM t WHERE id = 1");
                }
                super.reconcile(table, rows, lastKey);
            }
        };
        ChangeStream stream = follower.follow(database, tables);

        assertThat(follower.batchSizes()).containsExactly(1, Copy.BATCH_ROWS, 1, 1, 2, 1);
        assertThat(follower.copied()).startsWith(deleted(0), row(1, "{\"body\":null}"));
        assertThat(nextRows(stream)).containsExactly(deleted(1));
        Connection connection = database.connect();
        Slots.drop(connection, SLOT);
        assertThat(Slots.state(connection, SLOT)).isNull();
        assertThatThrownBy(stream::read).isInstanceOf(SQLException.class);
    }
}

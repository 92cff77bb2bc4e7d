package io.ibid.postgres;

import static io.ibid.postgres.waiting.WaitThreshold.CONNECTOR_WAITING_BYTES;
import static io.ibid.postgres.waiting.WaitThreshold.CONNECTOR_WAITING_WRITES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.store.ConnectorThreshold;
import io.ibid.postgres.waiting.WaitThreshold;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.UnappliedWrites;
import io.ibid.server.routing.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Writes that PostgreSQL cannot accept yet. */
class WaitingTest extends ConnectorFixture {
    /** The connector does not follow {@code clients}, so it sees no parent arrive. */
    private static final String SHOP = """
            CREATE TABLE clients (id int PRIMARY KEY);
            CREATE TABLE stock (id int PRIMARY KEY, client int REFERENCES clients, shelf int DEFAULT 0, note text);
            INSERT INTO clients VALUES (1); INSERT INTO stock VALUES (1, 1, 10, 'a');
            """;

    private static final String LISTED =
            "SELECT _id.id AS id, state, sqlState FROM connector_rejections ORDER BY _id.sequence";
    private static final String ROWS = "SELECT concat_ws(' ', id, client, shelf, note) FROM stock ORDER BY id";

    @Test
    void a_push_that_meets_a_locked_row_commits_its_other_writes_without_being_repeated() throws Exception {
        // A sequence keeps its value at a rollback, so this one has the first transaction that has seen the insert.
        sql(SHOP + "CREATE SEQUENCE first_push;" + trigger("stock", """
                PERFORM setval('first_push', txid_current()) FROM first_push WHERE NOT is_called;
                NEW.note = (SELECT last_value = txid_current() FROM first_push)"""));
        connect("stock");
        connectors.close();
        dql("UPDATE stock APPLY shelf INCREMENT BY -1");
        dql("INSERT INTO stock DOCUMENTS ({'_id': 2})");
        dql("UPDATE stock APPLY shelf INCREMENT BY -2 WHERE _id = 1");
        try (Connection other = session();
                Statement lock = other.createStatement()) {
            lock.execute("BEGIN; SELECT FROM stock FOR UPDATE");
            connectors = new Connectors(database, () -> allowed);
            awaitWaiting(2);
            awaitDocuments(LISTED, "{'id':1,'state':'waiting','sqlState':'55P03'}");
        }
        awaitWaiting(0);
        assertThat(sql(ROWS)).containsExactly("1 1 7 a", "2 0 true");
    }

    /** After a restore, a device brings back the listings that the lost server has made. */
    @Test
    @Tag("long")
    void a_listing_disappears_if_its_write_does_not_wait() throws Exception {
        sql(SHOP);
        connect("stock");
        dql("UPDATE stock SET client = 7");
        awaitWaiting(1);
        String listing =
                "({'_id': {'collection': 'stock', 'id': %d, 'sequence': %d}, 'connector': '%s', 'state': '%s'})";
        dql("INSERT INTO connector_rejections DOCUMENTS "
                + String.join(
                        ", ",
                        listing.formatted(2, 1, "shop", "waiting"),
                        listing.formatted(3, 7, "shop", "waiting"),
                        listing.formatted(4, 8, "shop", "rejected"),
                        listing.formatted(5, 9, "other", "waiting")));

        awaitDocuments(
                "SELECT _id.id AS id FROM connector_rejections ORDER BY _id.id", "{'id':1}", "{'id':4}", "{'id':5}");
    }

    @Test
    void a_write_that_waits_for_its_parent_lets_others_pass() throws Exception {
        sql(SHOP);
        connect("stock");
        dql("UPDATE stock APPLY shelf INCREMENT BY -1 SET client = 7");
        dql("UPDATE stock APPLY shelf INCREMENT BY -2");
        dql("INSERT INTO stock DOCUMENTS ({'_id': 2, 'client': 1})");
        awaitWaiting(2);
        awaitDocuments(LISTED, "{'id':1,'state':'waiting','sqlState':'23503'}");
        assertThat(unapplied().waiting().problem().error()).contains("stock_client_fkey");
        awaitDocuments("SELECT shelf FROM stock WHERE _id = 2", "{'shelf':0}");
        assertThat(sql(ROWS)).containsExactly("1 1 10 a", "2 1 0");

        reopen(folder);
        sql("UPDATE stock SET shelf = shelf + 10, note = 'b' WHERE id = 1");
        awaitDocuments("SELECT * FROM stock WHERE _id = 1", "{'_id':1,'client':7,'shelf':17,'note':'b'}");
        sql("INSERT INTO clients VALUES (7)");
        awaitWaiting(0);

        assertThat(sql(ROWS)).containsExactly("1 7 17 b", "2 1 0");
        assertThat(dql("SELECT shelf FROM stock WHERE _id = 1")).containsExactly(json("{'shelf':17}"));
        assertThat(dql(LISTED)).isEmpty();
        assertThat(progress().rejections()).isZero();
        waiting().untilTrue(() -> sql("SELECT 1 FROM ibid.rejections").isEmpty());
    }

    @Test
    void a_later_write_corrects_one_that_waits() throws Exception {
        sql(SHOP);
        connect("stock");
        dql("INSERT INTO stock DOCUMENTS ({'_id': 2, 'client': 7, 'note': 'x'}), ({'_id': 3, 'client': 7})");
        dql("UPDATE stock APPLY shelf INCREMENT BY -1 SET client = 7 WHERE _id = 1");
        awaitWaiting(3);
        sql("UPDATE stock SET shelf = 20, note = 'b'");
        awaitDocuments("SELECT shelf FROM stock WHERE _id = 1", "{'shelf':19}");

        dql("UPDATE stock APPLY shelf INCREMENT BY -2 SET client = 1, note = 'a' WHERE _id < 3");
        dql("DELETE FROM stock WHERE _id = 3");
        awaitWaiting(0);

        assertThat(sql(ROWS)).containsExactly("1 1 17 a", "2 1 -2 a");
        assertThat(dql(LISTED)).isEmpty();
    }

    @Test
    void the_operator_ends_the_wait_of_a_write_that_a_trigger_keeps_failing() throws Exception {
        sql(SHOP + trigger("stock", "RAISE 'closed' USING ERRCODE = '55000'"));
        connect("stock");
        dql("INSERT INTO stock DOCUMENTS ({'_id': 2, 'note': 'x'}), ({'_id': 3})");
        dql("UPDATE stock SET note = 'b' WHERE _id = 1");
        awaitWaiting(2);
        awaitConfirmation();
        assertThat(sql(ROWS)).containsExactly("1 1 10 b");
        assertThat(progress().state()).isEqualTo(Connector.State.STREAMING);

        assertThatThrownBy(() -> unapplied().giveUp(json("{'collection':'stock','id':3,'sequence':1}")))
                .hasMessageContaining("has no waiting write");
        assertThat(unapplied().giveUp(json("{'collection':'stock','id':2,'sequence':1}")))
                .isEqualTo(1);
        awaitDocuments(
                LISTED,
                "{'id':2,'state':'rejected','sqlState':'55000'}",
                "{'id':3,'state':'waiting','sqlState':'55000'}");
        assertThat(unapplied().giveUp(null)).isEqualTo(1);
        awaitDocuments("SELECT _id FROM stock", "{'_id':1}");

        sql("DROP FUNCTION obstacle CASCADE");
        assertThat(unapplied().retry(null)).isEqualTo(new UnappliedWrites.Retried(2, 0));
        awaitConfirmation();
        assertThat(sql(ROWS)).containsExactly("1 1 10 b", "2 0 x", "3 0");
    }

    @Test
    @Tag("long")
    void a_write_that_waits_too_long_yields_to_the_next() throws Exception {
        sql(SHOP);
        connect("stock");
        assertThatThrownBy(() -> connectors.update("shop", json("{'waitSeconds':0}"), Role.ADMIN))
                .hasMessageContaining("waitSeconds");
        connectors.update("shop", json("{'waitSeconds':2}"), Role.ADMIN);
        dql("UPDATE stock SET client = 7");
        dql("UPDATE stock SET note = 'b'");

        awaitDocuments(LISTED, "{'id':1,'state':'rejected','sqlState':'23503'}");
        awaitWaiting(0);
        assertThat(sql(ROWS)).containsExactly("1 1 10 b");
        assertThat(dql("SELECT client, note FROM stock")).containsExactly(json("{'client':1,'note':'b'}"));
    }

    @Test
    @Tag("long")
    void the_waiting_write_of_a_removed_table_is_listed_with_its_values() throws Exception {
        sql(SHOP);
        connect("stock", "clients");
        dql("UPDATE stock SET client = 7");
        awaitWaiting(1);
        connectors.update("shop", json("{'tables':['clients'],'counters':[]}"), Role.ADMIN);

        awaitDocuments(
                "SELECT state, sqlState, `values` FROM connector_rejections",
                "{'state':'rejected','sqlState':'IB003','values':{'client':7}}");
        awaitWaiting(0);
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource(names = {"CONNECTOR_WAITING_WRITES", "CONNECTOR_WAITING_BYTES"})
    void a_write_beyond_the_limit_is_rejected_with_its_values(WaitThreshold limit) throws Exception {
        sql(SHOP);
        connect("stock");
        dql("INSERT INTO stock DOCUMENTS ({'_id': 2, 'client': 7})");
        awaitWaiting(1);
        long one = unapplied().waiting().bytes();
        Tuning tuning = limit == CONNECTOR_WAITING_WRITES
                ? Tuning.production().with(limit, 2)
                : Tuning.production().with(CONNECTOR_WAITING_BYTES, 2 * one);
        try (Tuning.Scope scope = tuning.install()) {
            reopenConnectors();
            dql("INSERT INTO stock DOCUMENTS ({'_id': 3, 'client': 7}), ({'_id': 4, 'client': 7})");
            dql("UPDATE stock SET note = 'x' WHERE _id = 2");
            awaitDocuments(
                    "SELECT sqlState, `values` FROM connector_rejections WHERE state = 'rejected' ORDER BY _id.sequence",
                    "{'sqlState':'23503','values':{'client':7}}",
                    "{'sqlState':'IB004','values':{'note':'x'}}");

            sql("INSERT INTO clients VALUES (7)");
            awaitWaiting(0);
            assertThat(sql(ROWS)).containsExactly("1 1 10 a", "2 7 0", "3 7 0");
        }
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource
    void a_write_keeps_waiting_through_a_resync(Connector.Keep keep) throws Exception {
        sql(SHOP);
        connect("stock");
        dql("UPDATE stock APPLY shelf INCREMENT BY -1 SET client = 7");
        awaitWaiting(1);
        connectors.resync("shop", keep);
        awaitState(Connector.State.STREAMING);
        awaitWaiting(1);
        assertThat(dql("SELECT client, shelf FROM stock")).containsExactly(json("{'client':7,'shelf':9}"));

        sql("INSERT INTO clients VALUES (7)");
        awaitWaiting(0);
        assertThat(sql(ROWS)).containsExactly("1 7 9 a");
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource
    void a_restored_server_does_not_repeat_a_write_that_has_passed_since_its_backup(
            Connector.Keep keep, @TempDir Path backup) throws Exception {
        sql(SHOP);
        connect("stock");
        dql("UPDATE stock APPLY shelf INCREMENT BY -1 SET client = 7");
        dql("INSERT INTO stock DOCUMENTS ({'_id': 2, 'client': 8})");
        awaitWaiting(2);
        connectors.close();
        database.close();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, backup.resolve(folder.relativize(file)));
            }
        }
        reopen(folder);
        sql("INSERT INTO clients VALUES (7)");
        awaitWaiting(1);

        reopen(backup);
        awaitState(Connector.State.HALTED);
        connectors.resync("shop", keep);
        awaitState(Connector.State.STREAMING);
        sql("INSERT INTO clients VALUES (8)");
        awaitWaiting(0);

        assertThat(sql(ROWS)).containsExactly("1 7 9 a", "2 8 0");
        awaitDocuments("SELECT shelf FROM stock WHERE _id = 1", "{'shelf':9}");
    }

    @Test
    @Tag("long")
    void each_increment_counts_once_although_the_connector_is_stopped_at_any_moment() throws Exception {
        sql(SHOP + "INSERT INTO stock SELECT n, 1, 10 FROM generate_series(2, 5) n");
        connect("stock");
        Random random = new Random(1);
        for (int round = 2; round < 42; round++) {
            dql("UPDATE stock APPLY shelf INCREMENT BY 1 SET client = " + round + " WHERE _id = "
                    + (1 + random.nextInt(5)));
            sql("INSERT INTO clients VALUES (" + round + " - 3) ON CONFLICT DO NOTHING");
            Thread.sleep(random.nextInt(round % 4 == 0 ? 900 : 150)); // chooses the moment of the stop
            if (round % 7 == 0) {
                connectors.resync("shop", Connector.Keep.IBID);
            } else {
                reopenConnectors();
            }
        }
        sql("INSERT INTO clients SELECT generate_series(1, 50) ON CONFLICT DO NOTHING");
        awaitState(Connector.State.STREAMING);
        awaitWaiting(0);

        assertThat(sql("SELECT sum(shelf) FROM stock")).containsExactly("90");
        assertThat(dql("SELECT sum(shelf) AS n FROM stock")).containsExactly(json("{'n':90}"));
    }

    @Test
    @Tag("long")
    void only_the_orphans_of_a_commit_in_parts_wait() throws Exception {
        try (Tuning.Scope scope = Tuning.production()
                .with(ConnectorThreshold.CONNECTOR_PUSH_BYTES, 500)
                .install()) {
            sql(SHOP);
            connect("stock");
            dql(IntStream.range(2, 32)
                    .mapToObj(id -> "({'_id': " + id + ", 'client': " + (1 + id % 3) + "})")
                    .collect(Collectors.joining(", ", "INSERT INTO stock DOCUMENTS ", "")));
            awaitWaiting(20);
            assertThat(sql("SELECT count(*) FROM stock")).containsExactly("11");
            sql("INSERT INTO clients VALUES (2)");
            awaitWaiting(10);
            assertThat(sql("SELECT count(*) FROM stock")).containsExactly("21");
            assertThat(hasEntries()).isTrue();

            connectors.delete("shop", true);
            assertThat(hasEntries()).isFalse();
        }
    }

    private boolean hasEntries() {
        byte[] prefix = FeedKeys.prefix(FeedKeys.ENTRY);
        return database.feeds().readPublished(published -> {
            try (Cursor cursor = published.image().snapshot().scan(prefix, Keys.after(prefix), false)) {
                return cursor.next();
            }
        });
    }

    private UnappliedWrites unapplied() {
        return connectors.unapplied("shop");
    }

    /** Waits until no other write is pending. The feed comes first, because an event leaves it after it begins to wait. */
    private void awaitWaiting(long writes) {
        waiting()
                .untilTrue(() -> connectors.show("shop").pendingEvents() == 0
                        && unapplied().waiting().writes() == writes);
    }

    private void reopenConnectors() {
        connectors.close();
        connectors = new Connectors(database, () -> allowed);
    }

    private void reopen(Path data) {
        connectors.close();
        database.close();
        database = OpenDatabase.open(DatabaseOptions.server(data, "demo"));
        connectors = new Connectors(database, () -> allowed);
    }
}

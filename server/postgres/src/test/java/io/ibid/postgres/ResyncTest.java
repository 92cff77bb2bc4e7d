package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.postgres.pull.RowComparison;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.wal.Slots;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.FeedHosts;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Resyncs and backfills that are interrupted, and the writes of devices meanwhile. */
@Tag("long")
class ResyncTest extends ConnectorFixture {
    private static final FeedHosts NONE = new FeedHosts(List.of());

    /** Connects one row of {@code staff} and 2,500 of {@code stock}, and stops the connector. */
    private void connectAndStop() throws Exception {
        sql(STOCK + """
                INSERT INTO stock SELECT n, 1, 'old' FROM generate_series(1, 2500) n;
                CREATE TABLE staff (id int PRIMARY KEY); INSERT INTO staff VALUES (1)""");
        connect("staff", "stock");
        connectors.close();
    }

    /** Starts the connector, which fails once the condition holds: it checks the host before each batch. */
    private void startUntil(BooleanSupplier isFarEnough) {
        connectors = new Connectors(database, () -> isFarEnough.getAsBoolean() ? NONE : allowed);
    }

    private void resync(Connector.Keep keep) throws InterruptedException {
        connectors.resync("shop", keep);
        allowed = new FeedHosts(List.of("*"));
    }

    private void stopAfterFailure() {
        waiting()
                .untilTrue(() -> progress().state() == Connector.State.FAILING
                        && progress().copiedRows() > 1);
        connectors.close();
    }

    private void finish() {
        connectors = new Connectors(database, () -> allowed);
        awaitState(Connector.State.STREAMING);
        awaitConfirmation();
    }

    private boolean hasNewNote(int id) {
        DocumentKey key = new DocumentKey("stock", DocumentId.of(Value.of(id)));
        return database.feeds().readPublished(published -> {
            Value.Struct document = ConnectedDocuments.document(published.image(), key);
            return document != null && document.get("note").equals(Value.of("new"));
        });
    }

    @Test
    void an_interrupted_resync_that_keeps_ibid_resumes() throws Exception {
        connectAndStop();
        sql("UPDATE stock SET note = 'new', shelf = 5 WHERE id IN (1, 2000, 2001)");
        allowed = NONE;
        startUntil(() ->
                database.feeds().feeds().outboxes().firstEntry().getValue().pendingEvents() > 0);
        resync(Connector.Keep.IBID);
        stopAfterFailure();
        sql("UPDATE stock SET note = 'new', shelf = 7 WHERE id = 2400; DELETE FROM stock WHERE id = 2500");
        dql("UPDATE stock APPLY shelf INCREMENT BY 10 WHERE _id IN (1, 2400)");
        finish();

        assertThat(progress().copiedRows()).isEqualTo(499);
        assertThat(sql("SELECT concat(count(*), max(note), min(note), sum(shelf)) FROM stock"))
                .containsExactly("2500oldold2520");
        awaitDocuments(
                "SELECT count(*) AS n, sum(shelf) AS total FROM stock WHERE note = 'old'", "{'n':2500,'total':2520}");
        awaitDocuments(
                "SELECT sum(_id.id) AS ids FROM connector_rejections WHERE `values`.note = 'new'", "{'ids':6402}");
    }

    @Test
    void an_interrupted_resync_after_a_restore_lists_each_loss() throws Exception {
        connectAndStop();
        finish();
        dql("UPDATE stock SET note = 'old' WHERE _id IN (1, 2001, 2400, 2500)");
        awaitConfirmation();
        connectors.close();
        sql("DELETE FROM ibid.ledger WHERE expires IS NOT NULL");
        sql("TRUNCATE ibid.positions; UPDATE stock SET note = 'new' WHERE id IN (1, 2001)");
        allowed = NONE;
        startUntil(() -> hasNewNote(1));
        resync(Connector.Keep.POSTGRES);
        stopAfterFailure();
        sql("UPDATE stock SET note = 'new' WHERE id = 2400; DELETE FROM stock WHERE id = 2500");
        finish();

        assertThat(progress().copiedRows()).isEqualTo(499);
        awaitDocuments("SELECT count(*) AS n FROM stock WHERE note = 'old'", "{'n':2496}");
        awaitDocuments(
                "SELECT _id.id AS id FROM connector_rejections WHERE `values`.note = 'old' ORDER BY _id.id",
                "{'id':1}",
                "{'id':2001}",
                "{'id':2400}",
                "{'id':2500}");
    }

    @Test
    void an_interrupted_backfill_resumes() throws Exception {
        connectAndStop();
        sql("ALTER TABLE stock ALTER note TYPE text USING 'new'");
        startUntil(() -> hasNewNote(1_000));
        stopAfterFailure();
        sql("UPDATE stock SET shelf = 11 WHERE id IN (1, 2500); DELETE FROM stock WHERE id IN (2, 2499)");
        finish();

        assertThat(progress().copiedRows()).isLessThan(1_500);
        awaitDocuments(
                "SELECT count(*) AS n, sum(shelf) AS total FROM stock WHERE note = 'new'", "{'n':2498,'total':2518}");
    }

    @Test
    void a_backfill_starts_over_if_its_table_changes_again() throws Exception {
        connectAndStop();
        sql("ALTER TABLE stock ALTER note TYPE text USING 'new'");
        startUntil(() -> hasNewNote(1_000));
        stopAfterFailure();
        sql("ALTER TABLE stock ALTER note TYPE text USING 'newer'");
        finish();

        awaitDocuments("SELECT DISTINCT note FROM stock", "{'note':'newer'}");
    }

    @Test
    void writes_arrive_during_the_resync_after_a_lost_slot() throws Exception {
        connectAndStop();
        Slots.drop(sql, sql("SELECT slot_name FROM pg_replication_slots").getFirst());
        sql("UPDATE stock SET note = 'new' WHERE id IN (1, 2500)");
        dql("UPDATE stock SET note = 'packed' WHERE _id IN (1, 2)");
        allowed = NONE;
        // No table is compared before the writes have arrived.
        connectors = new Connectors(database, () -> {
            if (isComparing()) {
                waiting().untilValue(() -> sql("SELECT id FROM stock WHERE note = 'packed'"), List.of("2")::equals);
            }
            return allowed;
        });
        resync(Connector.Keep.POSTGRES);
        awaitState(Connector.State.STREAMING);

        awaitDocuments(
                "SELECT note FROM stock WHERE note != 'old' ORDER BY _id",
                "{'note':'new'}",
                "{'note':'packed'}",
                "{'note':'new'}");
        awaitDocuments("SELECT _id.id AS id FROM connector_rejections WHERE sqlState = '40001'", "{'id':1}");
    }

    private static boolean isComparing() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(RowComparison.class.getName())));
    }
}

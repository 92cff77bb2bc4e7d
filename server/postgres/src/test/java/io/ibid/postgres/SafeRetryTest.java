package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.store.ConnectorEntries;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.postgres.store.UnappliedInserts;
import io.ibid.postgres.table.Sql;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A retry meets what has happened since the rejection. */
class SafeRetryTest extends BacklogFixture {
    private void connectTable() throws Exception {
        sql(
                "CREATE TABLE t (id int PRIMARY KEY, n int, price int DEFAULT 1 CONSTRAINT low CHECK (price < 10)); INSERT INTO t VALUES (1, 100, 4), (2, 100, 4), (3, 100, 4)");
        connectTables("{'t':{'counters':['n']}}");
    }

    private long retryAll() throws Exception {
        long retried = connectors.unapplied("shop").retry(null).retried();
        awaitConfirmation();
        return retried;
    }

    private long retry(String condition) throws Exception {
        Value listed =
                dql("SELECT _id FROM connector_rejections WHERE " + condition).getFirst();
        long retried = connectors
                .unapplied("shop")
                .retry(((Value.Struct) listed).get("_id"))
                .retried();
        awaitConfirmation();
        return retried;
    }

    @Test
    void the_share_of_a_husk_is_added_or_refused() throws Exception {
        connectTable();
        offline("UPDATE t APPLY n INCREMENT BY -3 WHERE _id = 2");
        sync();
        sql("DELETE FROM t");
        awaitDocuments("SELECT * FROM t");
        offline("UPDATE t APPLY n INCREMENT BY -7 WHERE _id < 3");
        sync();
        awaitDocuments("SELECT increments FROM connector_rejections ORDER BY _id.id", "{'increments':{'n':-7}}", "{}");
        sql("INSERT INTO t VALUES (1, 100), (2, 97)");
        awaitDocuments("SELECT count(*) AS n FROM t", "{'n':2}");

        assertThat(List.of(retryAll(), retryAll())).containsExactly(1L, 0L);
        assertThat(rows("t")).containsExactly("(1,93,1)", "(2,97,1)");
    }

    @Test
    @Tag("long")
    void newer_values_and_deletions_stay_even_if_the_pull_has_not_read_them() throws Exception {
        connectTable();
        offline("INSERT INTO t DOCUMENTS ({'_id':4})", "UPDATE t SET price = 20");
        sync();
        sql("ALTER TABLE t DROP CONSTRAINT low; UPDATE t SET price = 5 WHERE id = 1; DELETE FROM t WHERE id = 2");
        awaitDocuments("SELECT * FROM t WHERE _id = 2");
        try (Connection office = session()) {
            Sql.execute(office, "BEGIN; UPDATE t SET price = 6 WHERE id = 3");
            assertThat(retryAll()).isEqualTo(2);
            connectors.close();
            Sql.execute(office, "COMMIT");
        }
        connectors = new Connectors(database, () -> allowed);
        waiting().untilTrue(() -> connectors.show("shop").waiting().writes() == 0);

        assertThat(retryAll()).isZero();
        assertThat(rows("t")).containsExactly("(1,100,5)", "(3,100,6)", "(4,,20)");
    }

    @Test
    @Tag("long")
    void an_earlier_write_neither_replaces_nor_repeats_a_later_retry() throws Exception {
        connectTable();
        connectors.close();
        for (int i = 1; i <= 2; i++) {
            dql("UPDATE t SET price = " + 10 * i + " WHERE _id = 1");
            dql("UPDATE t APPLY n INCREMENT BY -" + i + " WHERE _id = 2");
        }
        sql("DELETE FROM t WHERE id = 2");
        connectors = new Connectors(database, () -> allowed);
        awaitConfirmation();
        sql("ALTER TABLE t DROP CONSTRAINT low");

        assertThat(List.of(retry("_id.sequence = 3"), retry("_id.sequence = 4"), retryAll()))
                .containsExactly(1L, 1L, 0L);
        assertThat(rows("t")).containsExactly("(1,100,20)", "(2,97,4)", "(3,100,4)");
    }

    @Test
    @Tag("long")
    void the_entries_of_a_log_keep_their_order_through_a_failed_retry() throws Exception {
        sql("CREATE TABLE steps (id text PRIMARY KEY CONSTRAINT closed CHECK (false), place serial)");
        connectTables("{'steps':{'log':true}}");
        Stream.of("c", "a", "d", "b").forEach(id -> offline("INSERT INTO steps DOCUMENTS ({'_id':'" + id + "'})"));
        sync();
        assertThat(retry("_id.id = 'c'")).isOne();
        sql("ALTER TABLE steps DROP CONSTRAINT closed");

        assertThat(retryAll()).isEqualTo(4);
        assertThat(sql("SELECT id FROM steps ORDER BY place")).containsExactly("c", "a", "d", "b");
    }

    @Test
    @Tag("long")
    void a_restore_does_not_repeat_a_retry(@TempDir Path backup) throws Exception {
        connectTable();
        offline("INSERT INTO t DOCUMENTS ({'_id':4,'price':20}), ({'_id':5,'price':20})");
        sync();
        connectors.close();
        database.close();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, backup.resolve(folder.relativize(file)));
            }
        }
        sql("ALTER TABLE t DROP CONSTRAINT low");
        start(folder);
        awaitPush();
        assertThat(retry("_id.id = 4")).isOne();
        sql("DELETE FROM t WHERE id = 4");
        connectors.close();
        database.close();
        start(backup);
        awaitState(Connector.State.HALTED);
        connectors.resync("shop", Connector.Keep.POSTGRES);
        awaitPush();

        retryAll();
        assertThat(sql("SELECT id FROM t WHERE id > 3")).containsExactly("5");
    }

    @Test
    @Tag("long")
    void an_increment_does_not_reach_the_next_row_of_its_sequence_key() throws Exception {
        sql("CREATE TABLE t (id serial PRIMARY KEY, n int CHECK (n > 0)); INSERT INTO t (n) VALUES (5), (5)");
        connectTables("{'t':{'counters':['n']}}");
        offline("UPDATE t APPLY n INCREMENT BY -7");
        sync();
        sql("DELETE FROM t WHERE id = 1; UPDATE t SET n = 50; ALTER SEQUENCE t_id_seq RESTART");
        awaitDocuments("SELECT n FROM t", "{'n':50}");
        sql("INSERT INTO t (n) VALUES (50)");
        awaitDocuments("SELECT n FROM t", "{'n':50}", "{'n':50}");

        assertThat(retryAll()).isOne();
        assertThat(rows("t")).containsExactly("(1,50)", "(2,43)");
    }

    @Test
    @Tag("long")
    void a_counter_with_two_names_is_incremented_once() throws Exception {
        connectTable();
        sql("ALTER TABLE t RENAME n TO m; ALTER TABLE t ADD CONSTRAINT ample CHECK (m > 99)");
        awaitDocuments("SELECT m, n FROM t WHERE _id = 1", "{'m':100,'n':100}");
        offline("UPDATE t APPLY n INCREMENT BY -7 WHERE _id = 1");
        sync();
        sql("ALTER TABLE t DROP CONSTRAINT ample");

        assertThat(retryAll()).isOne();
        awaitDocuments("SELECT m, n FROM t WHERE _id = 1", "{'m':93,'n':93}");
    }

    @Test
    @Tag("long")
    void an_update_from_before_the_renaming_of_a_counter_hides_no_offline_increment() throws Exception {
        connectTable();
        offline("UPDATE t APPLY n INCREMENT BY -7 WHERE _id = 1");
        sql("BEGIN; UPDATE t SET n = n + 5 WHERE id = 1; ALTER TABLE t RENAME n TO m; COMMIT");
        awaitDocuments("SELECT m, n FROM t WHERE _id = 1", "{'m':105,'n':105}");

        sync();

        awaitDocuments("SELECT m, n FROM t WHERE _id = 1", "{'m':98,'n':98}");
    }

    private void start(Path data) {
        database = OpenDatabase.open(DatabaseOptions.server(data, "demo"));
        connectors = new Connectors(database, () -> allowed);
    }

    private void awaitPush() {
        awaitState(Connector.State.STREAMING);
        dql("UPDATE t APPLY n INCREMENT BY 1 WHERE _id = 1");
        awaitConfirmation();
    }

    @Test
    @Tag("long")
    void a_child_that_release_0_5_has_rejected_is_not_retried_into_another_row() throws Exception {
        sql(
                "CREATE TABLE p (id serial PRIMARY KEY); CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p, CONSTRAINT closed CHECK (false)); INSERT INTO p VALUES (1)");
        connectTables("{'p':{},'c':{}}");
        sql("INSERT INTO p VALUES (2)");
        offline("INSERT INTO p DOCUMENTS ({'_id':2})", "INSERT INTO c DOCUMENTS ({'_id':1,'p':1}), ({'_id':2,'p':2})");
        sync();
        database.feeds()
                .write(head -> head.localState(asOfRelease05(head.newest().image())));
        sql("ALTER TABLE c DROP CONSTRAINT closed");

        assertThat(retryAll()).isOne();
        assertThat(rows("c")).containsExactly("(1,1)");
    }

    private static List<SidePut> asOfRelease05(Image image) {
        ConnectorEntries keys = new ConnectorEntries(image.feeds().definitions().firstKey());
        List<SidePut> puts = new ArrayList<>(List.of(
                new SidePut(keys.key(ConnectorEntries.Kind.REFERENCED_KEYS).toByteArray(), null)));
        for (DocumentId id : RejectedWrite.ids(keys, image, null, 10)) {
            RejectedWrite write = Objects.requireNonNull(RejectedWrite.find(keys, image, id));
            new UnappliedInserts(keys, image)
                    .adding(RejectionListing.sequenceOf(id), write.event(), 0, 0)
                    .forEach(put -> puts.add(new SidePut(put.key(), null)));
            byte[] event = write.event().withReceipt(null).encode(0).encode();
            puts.add(new SidePut(
                    RejectedWrite.key(keys, id),
                    new ByteWriter()
                            .text(write.generation())
                            .varint(0)
                            .blob(event)
                            .toByteArray()));
        }
        return puts;
    }
}

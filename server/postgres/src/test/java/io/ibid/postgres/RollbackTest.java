package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.retry.SetAsideWrites;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.ConnectorTask;
import io.ibid.postgres.session.TaskScheduler;
import io.ibid.postgres.store.ConnectorThreshold;
import io.ibid.postgres.wal.Slots;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.FeedHosts;
import io.ibid.server.routing.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rolls PostgreSQL or the server back. The test's thread runs the connector's steps. */
class RollbackTest extends BacklogFixture {
    /** Selects the listings of the values that PostgreSQL had before its rollback. */
    private static final String ROLLED_BACK = "message LIKE '%it had these before its rollback%'";

    private static final String LISTED =
            "SELECT _id.id AS id, `values`.note AS note, increments.shelf AS n FROM connector_rejections WHERE NOT ("
                    + ROLLED_BACK + ") ORDER BY _id.id, n";

    @TempDir
    private Path backup;

    private ConnectorSession running;

    /** 0 for no limit. */
    private int copiedRowsMax;

    @BeforeEach
    void connectStock() throws Exception {
        sql(STOCK + """
                INSERT INTO stock VALUES (1, 100, 'old'), (2, 100, 'old'), (3, 100, 'old'); CREATE TABLE filler (n int);
                CREATE TABLE sales (id text PRIMARY KEY, place int GENERATED ALWAYS AS IDENTITY)""");
        connectTables("{'stock':{'counters':['shelf']},'sales':{'log':true}}");
        restart();
        settle();
    }

    @Test
    void a_restored_snapshot_halts_although_its_log_has_grown_again() throws Exception {
        postgres.snapshot();
        sql("UPDATE stock SET note = 'lost' WHERE id = 1; INSERT INTO stock VALUES (9)");
        settle();
        rollBackPostgres();
        sql("UPDATE stock SET note = 'new' WHERE id = 2; INSERT INTO filler SELECT generate_series(1, 5000)");

        assertHalts("PostgreSQL lacks transactions");
        restart();
        assertHalts("PostgreSQL lacks transactions");
        resync(Connector.Keep.POSTGRES);

        assertStock("(1,100,old)", "(2,100,new)", "(3,100,old)");
        assertListed();
        assertRolledBack("{'id':1,'v':{'note':'lost'}}", "{'id':2,'v':{'note':'old'}}", "{'id':9,'v':{'shelf':0}}");
        retryAll();
        assertStock("(1,100,old)", "(2,100,new)", "(3,100,old)");
    }

    @Test
    @Tag("long")
    void a_restored_server_takes_the_newer_options_from_postgres() throws Exception {
        backUp(true);
        connectors.update("shop", json("{'tables':{'stock':{'counters':['shelf'],'omit':['note']}}}"), Role.ADMIN);
        settle();
        sql("UPDATE stock SET note = 'secret'; INSERT INTO sales VALUES ('secret')");
        reopen(backup);

        resync(Connector.Keep.POSTGRES);

        assertThat(dql("SELECT note FROM stock")).hasSize(3).containsOnly(Value.Struct.EMPTY);
        assertThat(dql("SELECT * FROM sales")).isEmpty();
    }

    @Test
    @Tag("long")
    void a_resync_that_could_not_read_the_newer_options_halts() throws Exception {
        backUp(true);
        connectors.update("shop", json("{'tables':{'stock':{'omit':['note']}}}"), Role.ADMIN);
        settle();
        reopen(backup);
        FeedHosts all = allowed;
        allowed = new FeedHosts(List.of());
        connectors.resync("shop", Connector.Keep.POSTGRES);
        allowed = all;

        waiting().untilTrue(() -> {
            step(ConnectorTask.Kind.PULL);
            return progress().state() == Connector.State.HALTED;
        });
        assertThat(progress().problem().error()).contains("options were updated");
    }

    @Test
    @Tag("long")
    void keeping_ibid_is_refused_while_a_trigger_would_count_twice() throws Exception {
        sql(trigger("sales", "UPDATE public.stock SET shelf = shelf - 1"));

        assertThatThrownBy(() -> connectors.resync("shop", Connector.Keep.IBID))
                .hasMessageContaining("count its effect twice");

        sql("ALTER TABLE sales DISABLE TRIGGER obstacle");
        resync(Connector.Keep.IBID);
    }

    @Test
    @Tag("long")
    void crashes_of_either_side_cause_no_halt() throws Exception {
        for (int round = 0; round < 3; round++) {
            sell(1, 1);
            settle();
            sell(1, 1);
            step(ConnectorTask.Kind.PUSH);
            if (round == 0) {
                postgres.stop();
            } else {
                postgres.kill();
            }
            postgres.start();
            sql = session();
            if (round == 2) {
                restart();
            }
            settle();
        }
        String lsn = sql("INSERT INTO filler SELECT generate_series(1, 5000); SELECT pg_current_wal_lsn()")
                .getFirst();
        settle();

        assertStock("(1,94,old)", "(2,100,old)", "(3,100,old)");
        waiting()
                .untilValue(
                        () -> sql("SELECT confirmed_flush_lsn > '" + lsn + "' FROM pg_replication_slots"),
                        List.of("t")::equals);
    }

    @Test
    @Tag("long")
    void a_rollback_of_a_row_that_was_read_ahead_of_the_stream_halts() throws Exception {
        sell(1, 200);
        step(ConnectorTask.Kind.PUSH);
        postgres.snapshot();
        sql("UPDATE stock SET note = 'lost' WHERE id = 1");
        while (dql(LISTED).isEmpty()) {
            step(ConnectorTask.Kind.PULL);
        }
        assertThat(dql("SELECT * FROM stock WHERE note = 'lost'")).hasSize(1);
        rollBackPostgres();

        assertHalts("PostgreSQL lacks transactions");
    }

    @Test
    @Tag("long")
    void a_rollback_between_a_copy_and_its_first_transaction_halts() throws Exception {
        postgres.snapshot();
        sql("UPDATE stock SET note = 'lost' WHERE id = 1");
        connectors.resync("shop", Connector.Keep.POSTGRES);
        step(ConnectorTask.Kind.PULL);
        rollBackPostgres();
        sql("INSERT INTO filler SELECT generate_series(1, 5000)");
        restart();

        assertHalts("PostgreSQL lacks transactions");
    }

    @Test
    void the_pushes_that_postgres_has_lost_can_be_retried() throws Exception {
        sell(1, 1);
        settle();
        postgres.snapshot();
        sell(1, 7);
        write(
                "UPDATE stock SET note = 'till' WHERE _id = 2",
                "DELETE FROM stock WHERE _id = 3",
                "INSERT INTO stock DOCUMENTS ({'_id': 4, 'note': 'four'})");
        sql("UPDATE stock SET note = 'lost' WHERE id = 1");
        settle();
        rollBackPostgres();
        sql("UPDATE stock SET shelf = shelf - 7 WHERE id = 1");
        sell(1, 2);

        assertHalts("PostgreSQL lacks changes");
        resync(Connector.Keep.POSTGRES);

        assertStock("(1,90,old)", "(2,100,old)", "(3,100,old)");
        assertListed("{'id':1,'n':-7}", "{'id':2,'note':'till'}", "{'id':3}", "{'id':4,'note':'four'}");
        sql("UPDATE stock SET shelf = shelf - 10 WHERE id = 1");
        retryAll();
        assertStock("(1,73,old)", "(2,100,till)", "(4,0,four)");
    }

    @Test
    @Tag("long")
    void repeated_rollbacks_list_no_increment_twice() throws Exception {
        postgres.snapshot();
        sell(1, 200);
        settle();
        sell(1, 7);
        settle();
        for (int round = 0; round < 2; round++) {
            rollBackPostgres();
            assertHalts("PostgreSQL lacks changes");
            resync(Connector.Keep.POSTGRES);
            assertListed("{'id':1,'n':-200}", "{'id':1,'n':-7}");
        }
    }

    @Test
    @Tag("long")
    void a_lost_write_is_listed_although_a_trigger_has_rewritten_it() throws Exception {
        sql(trigger("stock", "NEW.note = upper(NEW.note)").replace("INSERT", "UPDATE"));
        settle();
        postgres.snapshot();
        write("UPDATE stock SET note = 'till' WHERE _id = 1");
        settle();
        rollBackPostgres();
        resync(Connector.Keep.POSTGRES);

        assertListed("{'id':1,'note':'TILL'}");
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(booleans = {false, true})
    void a_restored_dump_halts_only_if_it_lacks_a_push(boolean losesPush) throws Exception {
        Path dump = backup.resolve("dump.sql");
        assertThat(postgres.client("pg_dump", "postgres", "--clean", "--file=" + dump)
                        .start()
                        .waitFor())
                .isZero();
        sql("UPDATE stock SET note = 'lost'; INSERT INTO stock VALUES (9)");
        if (losesPush) {
            settle();
            sell(1, 7);
            write("UPDATE stock SET note = 'till' WHERE _id = 2");
        }
        settle();
        postgres.sql("postgres", Files.readString(dump));
        restart();
        if (losesPush) {
            assertHalts("PostgreSQL lacks changes");
            resync(Connector.Keep.POSTGRES);
            assertListed("{'id':1,'n':-7}", "{'id':2,'note':'till'}");
            assertStock("(1,100,old)", "(2,100,old)", "(3,100,old)");
            retryAll();
            assertStock("(1,93,old)", "(2,100,till)", "(3,100,old)");
            return;
        }
        settle();

        assertStock("(1,100,old)", "(2,100,old)", "(3,100,old)");
    }

    @Test
    void writes_pending_at_a_restore_arrive_once_in_order() throws Exception {
        restoreWithPendingWrites(true, false);
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({"true, true", "false, true", "false, false"})
    void so_they_do_if_the_lost_server_has_pushed_them_or_the_folder_shows_no_sign(
            boolean showsSign, boolean werePushed) throws Exception {
        restoreWithPendingWrites(showsSign, werePushed);
    }

    @Test
    @Tag("long")
    void a_swap_passes_with_a_row_that_the_backup_lacks() throws Exception {
        sql("UPDATE stock SET note = id; ALTER TABLE stock ADD UNIQUE (note)");
        settle();
        backUp(true);
        write("INSERT INTO stock DOCUMENTS ({'_id': 4, 'shelf': 1, 'note': '4'})");
        settle();
        reopen(backup);
        write("UPDATE stock SET note = '4' WHERE _id = 1", "UPDATE stock SET note = '1' WHERE _id = 4");

        assertHalts("restore");
        resync(Connector.Keep.POSTGRES);

        assertStock("(1,100,4)", "(2,100,2)", "(3,100,3)", "(4,1,1)");
    }

    private void restoreWithPendingWrites(boolean showsSign, boolean werePushed) throws Exception {
        write("UPDATE stock SET note = 'till' WHERE _id = 2");
        settle();
        sell(1, 7);
        dql("UPDATE stock APPLY shelf INCREMENT BY -1 SET note = 'desk' WHERE _id = 3");
        write("INSERT INTO sales DOCUMENTS ({'_id': 'c'})", "INSERT INTO sales DOCUMENTS ({'_id': 'b'})");
        dql("UPDATE stock SET note = 'far too long' WHERE _id = 1");
        backUp(showsSign);
        if (werePushed) {
            settle();
        } else {
            pull();
        }
        sql("UPDATE stock SET note = 'office' WHERE id = 2");
        reopen(backup);
        write("INSERT INTO sales DOCUMENTS ({'_id': 'a'})");

        assertHalts("restore");
        resync(Connector.Keep.POSTGRES);

        assertStock("(1,93,old)", "(2,100,office)", "(3,99,desk)");
        assertThat(sql("SELECT id FROM sales ORDER BY place")).containsExactly("c", "b", "a");
        assertListed("{'id':1,'note':'far too long'}");
    }

    @Test
    @Tag("long")
    void a_folder_that_is_put_back_takes_no_new_write_for_the_pushed_one_with_its_number() throws Exception {
        backUp(false);
        step(ConnectorTask.Kind.PULL);
        dql("UPDATE stock APPLY shelf INCREMENT BY -1 WHERE _id = 1");
        step(ConnectorTask.Kind.PUSH);
        step(ConnectorTask.Kind.PUSH);
        reopen(backup);
        sell(2, 7);

        assertHalts("from before its restore");
        resync(Connector.Keep.POSTGRES);

        assertStock("(1,99,old)", "(2,93,old)", "(3,100,old)");
        assertListed();
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(booleans = {false, true})
    void both_sides_are_restored_to_different_times(boolean isPostgresOlder) throws Exception {
        postgres.snapshot();
        sell(1, 1);
        settle();
        sell(1, 2);
        backUp(true);
        settle();
        if (!isPostgresOlder) {
            postgres.snapshot();
        }
        sell(1, 4);
        settle();
        rollBackPostgres();
        reopen(backup);
        sell(1, 8);

        assertHalts("restored");
        resync(Connector.Keep.POSTGRES);
        retryAll();

        assertStock("(1,85,old)", "(2,100,old)", "(3,100,old)");
    }

    @Test
    @Tag("long")
    void the_writes_beyond_the_retention_can_be_retried() throws Exception {
        connectors.update("shop", json("{'retentionBytes':1048576}"), Role.ADMIN);
        sell(1, 7);
        write("INSERT INTO sales DOCUMENTS ({'_id': 'b'})");
        for (int i = 0; i < 4; i++) {
            dql("UPDATE stock SET unconnected = '" + String.valueOf(i).repeat(200_000) + "' WHERE _id = 3");
        }
        sell(1, 2);
        sql("UPDATE stock SET shelf = 50, note = 'office'");

        assertHalts("retention");
        resync(Connector.Keep.POSTGRES);

        assertListed("{'id':1,'n':-7}", "{'id':'b'}");
        retryAll();
        assertStock("(1,41,office)", "(2,50,office)", "(3,50,office)");
        assertThat(sql("SELECT id FROM sales")).containsExactly("b");
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource
    void after_a_lost_slot_only_overwritten_work_is_listed(Connector.Keep keep) throws Exception {
        Slots.drop(sql, running.slot());
        // After a failover to a server without the slot, the operator chooses the side.
        running.store().configuration().storeTimeline("before the failover");
        sell(1, 7);
        write("UPDATE stock SET note = 'till' WHERE _id < 3");
        sql("UPDATE stock SET note = 'office' WHERE id > 1; UPDATE stock SET shelf = 98 WHERE id = 1");

        assertHalts("is gone");
        resync(keep);

        if (keep == Connector.Keep.POSTGRES) {
            assertStock("(1,91,till)", "(2,100,office)", "(3,100,office)");
            assertListed("{'id':2,'note':'till'}");
        } else {
            assertStock("(1,93,till)", "(2,100,till)", "(3,100,old)");
            assertListed("{'id':1,'n':-2}", "{'id':2,'note':'office'}", "{'id':3,'note':'office'}");
        }
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(ints = {1, 1 << 20})
    void writes_that_the_lost_server_has_rejected_are_listed_again_when_they_return(int pushBytes) throws Exception {
        try (Tuning.Scope scope = Tuning.production()
                .with(ConnectorThreshold.CONNECTOR_PUSH_BYTES, pushBytes)
                .install()) {
            backUp(true);
            sell(1, 1);
            settle();
            write(
                    "UPDATE stock APPLY shelf INCREMENT BY -200 WHERE _id = 1",
                    "UPDATE stock SET note = 'far too long' WHERE _id = 2",
                    "INSERT INTO stock DOCUMENTS ({'_id': 4, 'shelf': -1})");
            settle();
            reopen(backup);
            sell(1, 2);
            resync(Connector.Keep.POSTGRES);

            assertStock("(1,97,old)", "(2,100,old)", "(3,100,old)");
            assertListed("{'id':1,'n':-200}", "{'id':2,'note':'far too long'}", "{'id':4}");
        }
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource
    void the_entries_of_a_log_that_postgres_has_lost_return_in_their_order(Connector.Keep keep) throws Exception {
        postgres.snapshot();
        for (String id : List.of("c", "a", "b")) {
            write("INSERT INTO sales DOCUMENTS ({'_id': '" + id + "'})");
        }
        settle();
        rollBackPostgres();
        resync(keep);
        retryAll();

        assertThat(sql("SELECT id FROM sales ORDER BY place")).containsExactly("c", "a", "b");
    }

    @Test
    @Tag("long")
    void keeping_ibid_loses_no_pending_write_to_a_deleted_or_evicted_document() throws Exception {
        sql("DELETE FROM stock WHERE id = 1");
        settle();
        sell(1, 7);
        sell(2, 3);
        dql("EVICT FROM stock WHERE _id = 2");
        resync(Connector.Keep.IBID);

        assertStock("(2,97,old)", "(3,100,old)");
        assertListed("{'id':1,'n':-7}");
    }

    @Test
    @Tag("long")
    void a_resumed_copy_starts_over_if_postgres_has_lost_its_later_snapshot() throws Exception {
        sql("INSERT INTO stock SELECT n, 1, 'old' FROM generate_series(4, 4100) n; TRUNCATE ibid.positions");
        connectors.resync("shop", Connector.Keep.POSTGRES);
        copyUpTo(2_000);
        postgres.snapshot();
        sql("UPDATE stock SET note = 'lost' WHERE id = 3000");
        copyUpTo(4_000);
        assertThat(dql("SELECT _id FROM stock WHERE note = 'lost'")).hasSize(1);
        rollBackPostgres();
        settle();

        assertThat(dql("SELECT _id FROM stock WHERE note = 'old'")).hasSize(4_100);
    }

    @Test
    @Tag("long")
    void the_rejection_of_a_returning_write_leaves_out_what_postgres_has_applied() throws Exception {
        backUp(true);
        sell(1, 3);
        sell(2, 3);
        settle();
        reopen(backup);
        sql("DELETE FROM stock WHERE id = 2");
        resync(Connector.Keep.POSTGRES);
        write("UPDATE stock APPLY shelf INCREMENT BY -200 WHERE _id < 3");
        settle();

        assertListed("{'id':1,'n':-200}", "{'id':2,'n':-200}");
    }

    @Test
    @Tag("long")
    void keeping_ibid_after_a_rollback_lets_no_retry_bring_the_old_rows_back() throws Exception {
        postgres.snapshot();
        sql("UPDATE stock SET note = 'office', shelf = 5 WHERE id = 1; DELETE FROM stock WHERE id = 3");
        write("UPDATE stock SET note = 'till' WHERE _id = 2");
        settle();
        rollBackPostgres();
        sell(2, 1);
        resync(Connector.Keep.IBID);
        retryAll();

        assertStock("(1,5,office)", "(2,99,till)");
        assertListed("{'id':1,'note':'old'}", "{'id':3,'note':'old'}");
    }

    @Test
    @Tag("long")
    void keeping_ibid_follows_a_migration_that_the_documents_lack() throws Exception {
        write("UPDATE stock SET note = 'till' WHERE _id = 2");
        sql("ALTER TABLE stock RENAME note TO remark; ALTER TABLE stock ADD size int DEFAULT 7");
        allow("stock.size");
        resync(Connector.Keep.IBID);

        assertThat(rows("stock")).containsExactly("(1,100,old,7)", "(2,100,till,7)", "(3,100,old,7)");
        assertThat(dql("SELECT * FROM stock WHERE remark = note AND size = 7")).hasSize(3);
        assertListed();
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(booleans = {false, true})
    void the_deletion_of_a_document_that_the_backup_lacks_is_listed(boolean returnsBeforeResync) throws Exception {
        backUp(true);
        write("INSERT INTO stock DOCUMENTS ({'_id': 4}), ({'_id': 5})");
        write("DELETE FROM stock WHERE _id = 5");
        settle();
        sql("INSERT INTO stock VALUES (5)");
        reopen(backup);
        offline("DELETE FROM stock WHERE _id = 4");
        if (returnsBeforeResync) {
            write();
        }
        resync(Connector.Keep.POSTGRES);
        write();
        settle();

        assertListed("{'id':4}");
    }

    @Test
    @Tag("long")
    void the_deletion_of_an_evicted_document_arrives_or_is_listed() throws Exception {
        sql("UPDATE stock SET note = 'office' WHERE id = 2");
        settle();
        dql("EVICT FROM stock WHERE _id < 3");
        write("DELETE FROM stock WHERE _id < 3");
        settle();

        assertStock("(2,100,office)", "(3,100,old)");
        assertListed("{'id':2}");
    }

    @Test
    void no_retry_reverts_a_backend_write_made_after_the_rollback() throws Exception {
        sell(1, 1);
        step(ConnectorTask.Kind.PUSH);
        postgres.snapshot();
        write("UPDATE stock SET note = 'till' WHERE _id < 3", "DELETE FROM stock WHERE _id = 3");
        settle();
        rollBackPostgres();
        sql("UPDATE stock SET note = 'office' WHERE id > 1");
        step(ConnectorTask.Kind.MONITOR);
        step(ConnectorTask.Kind.MONITOR);

        connectors.resync("shop", Connector.Keep.POSTGRES);
        step(ConnectorTask.Kind.PULL); // before the heartbeat by which this test settles
        settle();
        retryAll();

        assertStock("(1,99,till)", "(2,100,office)", "(3,100,office)");
        assertListed("{'id':2,'note':'till'}", "{'id':3}");
    }

    @Test
    @Tag("long")
    void keeping_ibid_counts_the_returning_shares_of_an_evicted_counter_once() throws Exception {
        sell(1, 1);
        settle();
        dql("EVICT FROM stock WHERE _id = 1");
        sql("UPDATE stock SET note = 'office' WHERE id = 1");
        settle();
        sell(1, 2);

        resync(Connector.Keep.IBID);

        assertStock("(1,97,office)", "(2,100,old)", "(3,100,old)");
        assertListed();
    }

    @Test
    void a_deletion_that_returns_as_a_husk_is_listed() throws Exception {
        backUp(true);
        write("INSERT INTO stock DOCUMENTS ({'_id': 4})");
        settle();
        sql("UPDATE stock SET note = 'office' WHERE id = 4");
        settle();
        offline("DELETE FROM stock WHERE _id = 4");
        deliver();
        waiting()
                .untilTrue(() -> !onDevice("/*+ {\"#husks\": true} */ SELECT * FROM stock WHERE note = 'office'")
                        .isEmpty());
        disconnect();
        reopen(backup);
        write();

        resync(Connector.Keep.POSTGRES);

        assertStock("(1,100,old)", "(2,100,old)", "(3,100,old)", "(4,0,office)");
        assertListed("{'id':4}");
    }

    @Test
    @Tag("long")
    void a_second_deletion_does_not_list_the_values_of_the_husk() throws Exception {
        sell(1, 1);
        try (OpenDatabase other = OpenDatabase.open(DatabaseOptions.peer(backup, "demo"))) {
            OpenDatabase first = device;
            device = other;
            other.subscribe("SELECT * FROM stock", Value.Struct.EMPTY);
            deliver();
            waiting().untilTrue(() -> onDevice("SELECT * FROM stock").size() == 3);
            disconnect();
            sql("UPDATE stock SET note = 'office' WHERE id = 1");
            settle();
            write("DELETE FROM stock WHERE _id = 1");
            device = first;
        }
        write("DELETE FROM stock WHERE _id = 1");
        settle();

        assertStock("(2,100,old)", "(3,100,old)");
        assertListed();
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({"IBID, false", "IBID, true", "POSTGRES, false"})
    void no_resync_mixes_the_children_of_two_rows_with_one_sequence_key(Connector.Keep keep, boolean isPulled)
            throws Exception {
        connectInvoices();
        sql("INSERT INTO invoices VALUES (2, 'Bob'); INSERT INTO items VALUES ('bob', 2)");
        if (isPulled) {
            settle();
        }
        write(
                "INSERT INTO invoices DOCUMENTS ({'_id': 2, 'name': 'Ann'}), ({'_id': 3, 'name': 'Eve'})",
                "INSERT INTO items DOCUMENTS ({'_id': 'ann', 'invoice': 2}), ({'_id': 'eve', 'invoice': 3})",
                "UPDATE items SET invoice = 2 WHERE _id = 'moved'");

        resync(keep);

        assertThat(rows("invoices")).containsExactly("(2,Bob)", "(3,Eve)");
        assertThat(rows("items")).containsExactly("(bob,2)", "(eve,3)", "(moved,)");
        assertThat(dql("SELECT * FROM invoices WHERE name = 'Bob'")).hasSize(1);
        assertListed("{'id':2}", "{'id':'ann'}", "{'id':'moved'}");
    }

    @Test
    @Tag("long")
    void an_undelivered_write_of_the_value_that_the_backup_has_is_listed() throws Exception {
        backUp(true);
        write("UPDATE stock SET note = 'paid' WHERE _id < 3");
        write("UPDATE stock SET note = 'old' WHERE _id = 2");
        settle();
        sql("UPDATE stock SET note = 'office' WHERE id = 2");
        reopen(backup);
        write("UPDATE stock SET note = 'old' WHERE _id = 1");

        resync(Connector.Keep.POSTGRES);

        assertStock("(1,100,paid)", "(2,100,office)", "(3,100,old)");
        assertListed("{'id':1,'note':'old'}");
    }

    @Test
    void a_write_without_effect_is_listed_although_its_document_was_evicted() throws Exception {
        backUp(true);
        write("UPDATE stock SET note = 'paid' WHERE _id = 1");
        settle();
        reopen(backup);
        write("UPDATE stock SET note = 'old' WHERE _id = 1");
        dql("EVICT FROM stock WHERE _id = 1");
        sell(1, 1);

        resync(Connector.Keep.POSTGRES);

        assertStock("(1,99,paid)", "(2,100,old)", "(3,100,old)");
        assertListed("{'id':1,'note':'old'}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_lost_insert_is_listed_although_another_one_has_taken_its_document(boolean isKeyReused) throws Exception {
        connectInvoices();
        postgres.snapshot();
        dql("INSERT INTO invoices DOCUMENTS ({'_id': 1, 'name': 'Ann'})");
        offline("INSERT INTO invoices DOCUMENTS ({'_id': 1, 'name': 'Bob'})");
        settle();
        rollBackPostgres();
        if (isKeyReused) {
            sql("INSERT INTO invoices (name) VALUES ('office')");
        }
        write();

        resync(Connector.Keep.POSTGRES);

        assertThat(dql("SELECT `values`.name AS name FROM connector_rejections"))
                .containsExactlyInAnyOrder(json("{'name':'Ann'}"), json("{'name':'Bob'}"));
    }

    @Test
    void a_rejection_outlasts_a_restore_although_no_device_has_its_values() throws Exception {
        backUp(true);
        dql("UPDATE stock APPLY shelf INCREMENT BY -200 WHERE _id = 1");
        write(
                "INSERT INTO stock DOCUMENTS ({'_id': 4, 'pin': 7})",
                "UPDATE stock SET note = 'far too long' WHERE _id = 4");
        settle();
        reopen(backup);
        dql("UPDATE stock APPLY shelf INCREMENT BY -300 WHERE _id = 1"); // gets the number of the lost rejection
        resync(Connector.Keep.POSTGRES);

        assertListed("{'id':1,'n':-300}", "{'id':1,'n':-200}", "{'id':4,'note':'far too long'}");
        assertThat(dql("SELECT * FROM connector_rejections WHERE `document`.pin = 7"))
                .isEmpty();
        sql("UPDATE stock SET shelf = 501 WHERE id = 1");
        settle();
        retryAll();
        assertStock("(1,1,old)", "(2,100,old)", "(3,100,old)", "(4,0,)");
    }

    @Test
    @Tag("long")
    void a_restore_lists_only_the_writes_that_are_still_open() throws Exception {
        backUp(true);
        dql("UPDATE stock APPLY shelf INCREMENT BY -200 WHERE _id < 4");
        settle();
        dql("DELETE FROM connector_rejections WHERE _id.id = 3");
        waiting().untilTrue(() -> {
            step(ConnectorTask.Kind.PUSH);
            return sql("SELECT 1 FROM ibid.rejections WHERE sql_state = 'backup'")
                            .size()
                    == 2;
        });
        sql("UPDATE stock SET shelf = 201 WHERE id = 1");
        settle();
        retryAll();
        new SetAsideWrites(running).retry(null); // is never pushed
        reopen(backup);
        resync(Connector.Keep.POSTGRES);

        assertStock("(1,1,old)", "(2,100,old)", "(3,100,old)");
        assertListed("{'id':2,'n':-200}");
    }

    @Test
    @Tag("long")
    void a_large_rejection_outlasts_a_restore_without_a_column_that_is_omitted_since() throws Exception {
        sql("ALTER TABLE stock ADD extra text");
        allow("stock.extra");
        restart();
        settle();
        backUp(true);
        String note = "n".repeat(220_000);
        dql("INSERT INTO stock DOCUMENTS ({'_id': 4, 'extra': 'hidden', 'note': '" + note + "'})");
        settle();
        reopen(backup);
        connectors.update(
                "shop",
                json("{'tables':{'stock':{'counters':['shelf'],'omit':['extra']},'sales':{'log':true}}}"),
                Role.ADMIN);
        resync(Connector.Keep.POSTGRES);

        awaitListed("{'id':4,'s':'22001','v':{'note':'" + note + "'}}");
    }

    @Test
    @Tag("long")
    void a_lost_push_that_a_pending_write_repeats_stays_listed() throws Exception {
        backUp(true);
        postgres.snapshot();
        write("UPDATE stock SET note = 'paid' WHERE _id = 1");
        settle();
        rollBackPostgres();
        write("UPDATE stock SET note = 'open' WHERE _id = 1", "UPDATE stock SET note = 'paid' WHERE _id = 1");
        resync(Connector.Keep.POSTGRES);
        assertListed("{'id':1,'note':'paid'}");

        reopen(backup);
        resync(Connector.Keep.POSTGRES);
        assertListed("{'id':1,'note':'paid'}");
    }

    @Test
    @Tag("long")
    void a_lost_push_is_listed_although_the_pull_has_repeated_it_after_an_eviction() throws Exception {
        postgres.snapshot();
        write("UPDATE stock SET note = 'till' WHERE _id = 1");
        dql("EVICT FROM stock WHERE _id = 1");
        settle();
        sell(1, 1);
        settle();
        rollBackPostgres();
        resync(Connector.Keep.POSTGRES);

        assertListed("{'id':1,'note':'till','n':-1}");
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(booleans = {false, true})
    void keeping_ibid_rejects_an_insert_that_has_collided_with_a_row_which_postgres_has_lost(boolean isPulledFirst)
            throws Exception {
        connectInvoices();
        postgres.snapshot();
        sql("INSERT INTO invoices VALUES (2, 'Bob'); INSERT INTO items VALUES ('bob', 2)");
        offline(
                "INSERT INTO invoices DOCUMENTS ({'_id': 2, 'name': 'Ann'})",
                "INSERT INTO items DOCUMENTS ({'_id': 'ann', 'invoice': 2})");
        if (isPulledFirst) {
            pull();
        }
        write();
        pull();
        rollBackPostgres();
        resync(Connector.Keep.IBID);

        assertThat(rows("invoices")).containsExactly("(2,Bob)");
        assertThat(rows("items")).containsExactly("(bob,2)", "(moved,)");
        assertListed("{'id':2}", "{'id':'ann'}");
    }

    @Test
    @Tag("long")
    void a_collision_that_a_restore_has_lost_still_keeps_its_writer_from_the_other_row() throws Exception {
        connectInvoices();
        backUp(true);
        sql("INSERT INTO invoices VALUES (2, 'Bob')");
        write("INSERT INTO invoices DOCUMENTS ({'_id': 2, 'name': 'Ann'})");
        settle();
        reopen(backup);
        resync(Connector.Keep.POSTGRES);
        awaitListed("{'id':2,'s':'23505','v':{'name':'Ann'}}");
        write(
                "UPDATE invoices SET name = 'Anne' WHERE _id = 2",
                "INSERT INTO items DOCUMENTS ({'_id': 'ann', 'invoice': 2})");
        settle();

        assertThat(rows("invoices")).containsExactly("(2,Bob)");
        assertListed("{'id':2}", "{'id':2}", "{'id':'ann'}");
    }

    @Test
    @Tag("long")
    void a_lost_retry_is_listed_although_it_returns_to_a_document_that_still_has_its_value() throws Exception {
        write("UPDATE stock SET note = 'far too long' WHERE _id = 1");
        backUp(true);
        settle();
        new SetAsideWrites(running).retry(null);
        dql("UPDATE stock SET note = 'seen' WHERE _id = 2");
        deliver();
        waiting()
                .untilTrue(() ->
                        !onDevice("SELECT * FROM stock WHERE note = 'seen'").isEmpty());
        disconnect();
        reopen(backup);
        write();
        resync(Connector.Keep.POSTGRES);

        assertListed("{'id':1,'note':'far too long'}");
    }

    @Test
    @Tag("long")
    void a_collision_is_listed_with_its_own_values_although_it_returns_with_those_of_the_other_row() throws Exception {
        connectInvoices();
        backUp(true);
        dql("INSERT INTO invoices DOCUMENTS ({'_id': 2, 'name': 'Eve'})");
        offline("INSERT INTO invoices DOCUMENTS ({'_id': 2, 'name': 'Ann'})");
        sql("INSERT INTO invoices VALUES (2, 'Bob')");
        pull();
        deliver();
        waiting()
                .untilTrue(() ->
                        !onDevice("SELECT * FROM invoices WHERE name = 'Bob'").isEmpty());
        disconnect();
        reopen(backup);
        resync(Connector.Keep.POSTGRES);
        write();
        settle();

        assertThat(dql("SELECT `values`.name AS name FROM connector_rejections WHERE operation = 'insert'"))
                .contains(json("{'name':'Ann'}"));
    }

    private void connectInvoices() throws Exception {
        connectors.delete("shop", false);
        connectors.close();
        connectors = new Connectors(database, this::hosts);
        database.sync().stop();
        sql("""
                CREATE TABLE invoices (id serial PRIMARY KEY, name text);
                CREATE TABLE items (id text PRIMARY KEY, invoice int REFERENCES invoices); INSERT INTO items VALUES ('moved')""");
        connectTables("{'invoices':{},'items':{}}");
        restart();
        settle();
    }

    /** The copy checks the host before each batch, and fails if that is barred. */
    private void copyUpTo(int rows) throws InterruptedException {
        copiedRowsMax = rows;
        step(ConnectorTask.Kind.PULL);
        copiedRowsMax = 0;
    }

    private FeedHosts hosts() {
        return copiedRowsMax > 0 && progress().copiedRows() >= copiedRowsMax ? new FeedHosts(List.of()) : allowed;
    }

    private void sell(int id, int count) {
        write("UPDATE stock APPLY shelf INCREMENT BY -%d WHERE _id = %d".formatted(count, id));
    }

    private void write(String... transactions) {
        offline(transactions);
        deliver();
        disconnect();
    }

    private void rollBackPostgres() throws SQLException {
        postgres.rollBack();
        sql = session();
    }

    /** A hard link keeps the identity of the file by which a store recognizes a copy, as the snapshot of a volume does. */
    private void backUp(boolean showsSign) throws Exception {
        connectors.close();
        database.close();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.skip(1).toList()) {
                Path copy = backup.resolve(folder.relativize(file));
                if (!showsSign && file.getFileName().toString().startsWith("place-")) {
                    Files.createLink(copy, file);
                } else {
                    Files.copy(file, copy);
                }
            }
        }
        reopen(folder);
    }

    private void reopen(Path data) {
        connectors.close();
        database.close();
        database = OpenDatabase.open(DatabaseOptions.server(data, "demo"));
        database.sync().start(List.of("127.0.0.1:0"), List.of());
        restart();
    }

    private void restart() {
        connectors.close();
        TaskScheduler stepped = new TaskScheduler() {
            @Override
            public void start(ConnectorSession session) {
                running = session;
            }

            @Override
            public long monotonicMs() {
                return THREADS.monotonicMs();
            }

            @Override
            public long nowMs() {
                return THREADS.nowMs();
            }
        };
        connectors = new Connectors(database, this::hosts, () -> new PostgresConnectorType(stepped));
    }

    private void step(ConnectorTask.Kind kind) throws InterruptedException {
        running.worker(kind).step();
    }

    /** Pulls all that PostgreSQL has committed, unless the connector halts. */
    private void pull() throws SQLException {
        long lsn = running.positions().markStream(sql);
        waiting().untilTrue(() -> {
            step(ConnectorTask.Kind.PULL);
            return progress().state() == Connector.State.HALTED
                    || (running.worker(ConnectorTask.Kind.PULL).isOpen()
                            && running.store().checkpoint().get().lsn() > lsn);
        });
    }

    private void settle() {
        waiting().untilTrue(() -> {
            step(ConnectorTask.Kind.PUSH);
            pull();
            return progress().state() == Connector.State.STREAMING
                    && running.worker(ConnectorTask.Kind.PUSH).isOpen()
                    && running.store()
                            .checkpoint()
                            .get()
                            .confirmed()
                            .equals(running.feed().end());
        });
    }

    private void resync(Connector.Keep keep) throws InterruptedException {
        connectors.resync("shop", keep);
        settle();
    }

    private void retryAll() throws InterruptedException {
        new SetAsideWrites(running).retry(null);
        settle();
    }

    private void assertHalts(String cause) {
        waiting().untilTrue(() -> {
            pull();
            return progress().state() == Connector.State.HALTED;
        });
        assertThat(progress().problem().error()).contains(cause);
        assertThat(progress().problem().remedy()).contains("connectors resync shop");
    }

    private void assertStock(String... expected) throws Exception {
        assertThat(rows("stock")).containsExactly(expected);
        assertThat(dql("SELECT _id AS id, shelf, note FROM stock ORDER BY _id"))
                .isEqualTo(sql("SELECT to_json(stock) FROM stock ORDER BY id").stream()
                        .map(Json::parse)
                        .toList());
    }

    private void assertRolledBack(String... expected) {
        assertThat(dql("SELECT _id.id AS id, `values` AS v FROM connector_rejections WHERE " + ROLLED_BACK
                        + " ORDER BY _id.id"))
                .isEqualTo(Stream.of(expected).map(ConnectorFixture::json).toList());
    }

    private void assertListed(String... expected) {
        assertThat(dql(LISTED))
                .isEqualTo(Stream.of(expected).map(ConnectorFixture::json).toList());
    }
}

package io.ibid.web.tabs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.web.engine.TestCalls.Sent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StoredRepliesTest {
    private static final String INCREMENT = "UPDATE c SET n = n + 1";
    private static final String INSERT = "INSERT INTO c DOCUMENTS ({'_id': 1, 'n': 0})";
    private static final String READ = "SELECT n FROM c WHERE _id = 1";

    private final Tabs tabs = new Tabs();

    private Set<String> stored() {
        tabs.leader.host.settle();
        return tabs.leader
                .engine
                .database()
                .localState()
                .list(StoredReplies.NAMESPACE)
                .keySet();
    }

    @Test
    void each_write_counts_once_wherever_its_leader_dies() {
        tabs.execute(INSERT).reply();
        int count = 0;
        for (int round = 0; round < 20; round++) {
            List<Sent> calls = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                calls.add(tabs.execute(INCREMENT + " RETURNING n"));
            }
            for (int turn = 0; turn < round % 5; turn++) {
                tabs.leader.host.step();
            }
            tabs.cutPower(round);
            for (Sent retry : calls.stream().map(tabs::resend).toList()) {
                assertThat(Tabs.n(retry)).isEqualTo(++count);
            }
        }
        assertThat(Tabs.n(tabs.execute(READ))).isEqualTo(count);
    }

    @Test
    void a_retry_gets_the_generated_id_and_the_commit_of_the_first_run() {
        Sent insert = tabs.execute("INSERT INTO c DOCUMENTS ({'n': 1})");
        Value reply = insert.reply();
        assertThat(Tabs.field(reply, "commit"))
                .isEqualTo(Value.of(tabs.leader.engine.database().store().head().commitId()));
        tabs.cutPower(1);
        assertThat(tabs.resend(insert).reply()).isEqualTo(reply);
    }

    @Test
    void a_write_without_effect_has_none_after_the_writes_behind_it() {
        Sent unmatched = tabs.execute(INCREMENT);
        tabs.execute(INSERT);
        tabs.execute("INSERT INTO d DOCUMENTS ({'_id': 1})");
        Sent duplicate = tabs.execute("INSERT INTO d DOCUMENTS ({'_id': 1})");
        tabs.execute("DELETE FROM d WHERE true").reply();
        String error = duplicate.error();
        tabs.cutPower(1);
        tabs.resend(unmatched).reply();
        assertThat(tabs.resend(duplicate).error()).isEqualTo(error);
        assertThat(Tabs.n(tabs.execute(READ))).isZero();
    }

    @Test
    void a_thawed_tab_may_repeat_a_write_that_still_waits_for_the_lock() {
        tabs.execute(INSERT).reply();
        tabs.send("b", "transaction.begin", Value.Struct.EMPTY).reply();
        Sent first = tabs.execute(INCREMENT);
        tabs.leader.page.disconnect("a");
        Sent second = tabs.resend(first);
        tabs.leader.page.disconnect("b");
        second.reply();
        assertThat(Tabs.n(tabs.execute(READ))).isEqualTo(1);
    }

    @Test
    void a_repeated_index_statement_does_not_fail_on_its_own_effect() {
        for (String statement : List.of("CREATE INDEX i ON c (n)", "DROP INDEX i ON c")) {
            Sent valid = tabs.execute(statement);
            Sent invalid = tabs.execute(statement);
            String error = invalid.error();
            Value reply = valid.reply();
            tabs.cutPower(1);
            assertThat(tabs.resend(valid).reply()).isEqualTo(reply);
            assertThat(tabs.resend(invalid).error()).isEqualTo(error).startsWith("query/evaluation");
        }
    }

    @Test
    void settled_stored_replies_are_removed_by_the_next_write_or_on_request() {
        tabs.execute(INSERT).reply();
        tabs.send("a", "store.execute", Tabs.query(INCREMENT).with("settled", Value.of(2)))
                .reply();
        assertThat(stored()).containsExactly("a/2");
        tabs.cutPower(1);
        tabs.send("a", "store.settle", Value.Struct.EMPTY.with("settled", Value.of(3)))
                .reply();
        assertThat(stored()).isEmpty();
    }

    @Test
    void a_bulk_write_replaces_the_settled_reply_with_its_own() {
        tabs.execute(INSERT).reply();
        Value document = Value.Struct.EMPTY.with("text", Value.of("x".repeat(100_000)));
        Value.Struct arguments = Value.Struct.EMPTY.with("all", new Value.Array(Collections.nCopies(120, document)));
        Sent bulk = tabs.send(
                "a",
                "store.execute",
                Tabs.query("INSERT INTO d DOCUMENTS (:all)")
                        .with("args", arguments)
                        .with("settled", Value.of(2)));
        Value reply = bulk.reply();
        tabs.cutPower(1);
        assertThat(stored()).containsExactly("a/2");
        assertThat(tabs.resend(bulk).reply()).isEqualTo(reply);
        assertThat(Tabs.n(tabs.execute("SELECT COUNT(*) AS n FROM d"))).isEqualTo(120);
    }

    @Test
    void only_the_commit_of_a_large_reply_is_kept() {
        tabs.execute(INSERT).reply();
        String padded = INCREMENT + " RETURNING '%s' AS padding";
        Sent small = tabs.execute(padded.formatted("x".repeat(StoredReplies.REPLY_BYTES_MAX - 100)));
        Sent large = tabs.execute(padded.formatted("x".repeat(StoredReplies.REPLY_BYTES_MAX)));
        assertThat(Tabs.rows(large.reply())).hasSize(1);
        tabs.cutPower(1);
        assertThat(tabs.resend(small).reply()).isEqualTo(small.reply());
        assertThat(tabs.resend(large).reply())
                .isEqualTo(Value.Struct.EMPTY.with("commit", Tabs.field(large.reply(), "commit")));
        assertThat(Tabs.n(tabs.execute(READ))).isEqualTo(2);
    }

    /** The fixture has a line for each stored entry: its name, and its CBOR in hex. */
    @Test
    void the_stored_replies_of_format_1_answer_their_retries() throws IOException {
        List<SidePut> puts = Files.readAllLines(Path.of("src/test/resources/receipts-1.txt")).stream()
                .map(line -> line.split(" "))
                .map(entry -> LocalStateTable.put(
                        "web.receipts", entry[0], Cbor.decode(HexFormat.of().parseHex(entry[1]))))
                .toList();
        tabs.leader.engine.database().writer().submit(head -> head.localState(puts), decided -> {});
        tabs.leader.host.settle();
        tabs.cutPower(1);

        assertThat(Tabs.n(retry(1, 101, INSERT))).isEqualTo(7);
        assertThat(retry(2, 102, INSERT).error()).contains("query/evaluation", "Identifier conflict");
        assertThat(retry(3, 103, INSERT).reply()).isEqualTo(Value.Struct.EMPTY.with("commit", Value.of(2)));
        assertThat(retry(4, 104, "DROP INDEX i ON c").fails()).isFalse();
        assertThat(retry(5, 100, INSERT).error()).contains("It was not repeated");
        assertThat(retry(6, 101, INSERT).fails()).isFalse();
    }

    private Sent retry(long sequence, long sentAt, String text) {
        Value.Struct request =
                Tabs.query(text).with("sequence", Value.of(sequence)).with("sentAt", Value.of(sentAt));
        return tabs.send("a", "store.execute", request.with("isRetry", Value.TRUE));
    }

    /** Pages that write once each, and die with their leader before they settle. */
    private List<Sent> writeAndDie(int pages, String statement) {
        List<Sent> calls = new ArrayList<>();
        for (int i = 0; i < pages; i++) {
            calls.add(tabs.execute("%024d".formatted(i), statement));
        }
        calls.getLast().reply();
        tabs.cutPower(1);
        return calls;
    }

    @Test
    void a_frozen_tab_gets_its_reply_after_thousands_of_dead_pages() {
        tabs.execute(INSERT).reply();
        Sent frozen = tabs.execute(INCREMENT);
        writeAndDie(3000, INCREMENT);
        assertThat(tabs.resend(frozen).reply()).isEqualTo(frozen.reply());
        assertThat(Tabs.n(tabs.execute(READ))).isEqualTo(3001);
    }

    @Test
    void a_write_whose_stored_reply_has_expired_is_not_run_again() {
        tabs.execute(INSERT).reply();
        List<Sent> calls = writeAndDie(1100, INCREMENT + " RETURNING '" + "x".repeat(1000) + "' AS padding");
        Value.Struct afterClockWasSetBack = Tabs.query(INCREMENT).with("sentAt", Value.of(-1));
        tabs.send("b", "store.execute", afterClockWasSetBack).reply();
        assertThat(stored().size()).isBetween(500, 600);
        Sent neverArrived = tabs.execute(INCREMENT);
        tabs.cutPower(1);

        assertThat(tabs.resend(calls.getFirst()).error()).contains("It was not repeated");
        assertThat(tabs.resend(calls.getLast()).reply())
                .isEqualTo(calls.getLast().reply());
        tabs.resend(neverArrived).reply();
        assertThat(Tabs.n(tabs.execute(READ))).isEqualTo(calls.size() + 2);
    }

    @Test
    void the_latest_clients_keep_stored_replies_of_any_size() {
        tabs.execute(INSERT).reply();
        String large = INCREMENT + " RETURNING '" + "x".repeat(200_000) + "' AS padding";
        List<Sent> calls = List.of(tabs.execute(large), tabs.execute(large), tabs.execute(large));
        writeAndDie(63, INCREMENT);
        assertThat(tabs.resend(calls.getFirst()).fails()).isFalse();
        tabs.execute("b", INCREMENT).reply();
        tabs.leader.page.disconnect("b");
        assertThat(tabs.resend(calls.getLast()).error()).contains("It was not repeated");
    }

    @Test
    void a_queued_copy_does_not_run_after_its_stored_reply_was_settled() {
        tabs.execute(INSERT).reply();
        tabs.send("b", "transaction.begin", Value.Struct.EMPTY).reply();
        Sent write = tabs.execute(INCREMENT);
        tabs.send("c", "transaction.begin", Value.Struct.EMPTY);
        tabs.leader.page.disconnect("a");
        tabs.resend(write);
        tabs.leader.page.disconnect("b");
        tabs.leader.page.disconnect("a");
        tabs.resend(write).reply();
        tabs.send("a", "store.settle", Value.Struct.EMPTY.with("settled", Value.of(write.id() + 1)))
                .reply();
        tabs.leader.page.disconnect("a");
        tabs.leader.page.disconnect("c");
        assertThat(Tabs.n(tabs.execute(READ))).isEqualTo(1);
    }

    @Test
    void a_repeated_index_statement_does_not_undo_a_later_one_of_another_tab() {
        Sent failed = tabs.execute("DROP INDEX i ON c");
        tabs.execute("CREATE INDEX i ON c (n)");
        Sent strict = tabs.execute("DROP INDEX i ON c");
        Sent lenient = tabs.execute("DROP INDEX IF EXISTS i ON c");
        lenient.reply();
        tabs.execute("b", "CREATE INDEX IF NOT EXISTS i ON c (n)").reply();
        tabs.cutPower(1);
        assertThat(tabs.resend(failed).error()).isEqualTo(failed.error());
        assertThat(tabs.resend(strict).reply()).isEqualTo(strict.reply());
        assertThat(tabs.resend(lenient).reply()).isEqualTo(lenient.reply());
        assertThat(Tabs.n(tabs.execute("SELECT COUNT(*) AS n FROM system:indexes")))
                .isEqualTo(1);
    }

    @Test
    void a_write_that_a_full_disk_rejects_leaves_no_stored_reply_of_success() {
        tabs.execute(INSERT).reply();
        tabs.files.quotaBytes = tabs.files.usedBytes();
        String text = "x".repeat(200_000);
        Sent write;
        long accepted = -1;
        do {
            accepted++;
            write = tabs.execute(INCREMENT + ", text = '" + text + accepted + "'");
        } while (Tabs.n(tabs.execute(READ)) > accepted && accepted < 1000);
        String error = write.error();
        tabs.files.quotaBytes = Long.MAX_VALUE;
        tabs.leader.host.advance(10_000);
        tabs.execute(INCREMENT).reply();
        tabs.cutPower(1);
        assertThat(tabs.resend(write).error()).isEqualTo(error);
        assertThat(Tabs.n(tabs.execute(READ))).isEqualTo(accepted + 1);
    }
}

package io.ibid.web.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.web.engine.TestCalls.Sent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReceiptsTest {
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
                .list(Receipts.NAMESPACE)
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
    void settled_receipts_are_removed_by_the_next_write_or_on_request() {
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
    void a_bulk_write_stores_its_receipt_and_removes_the_settled_one() {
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
        Sent small = tabs.execute(padded.formatted("x".repeat(Receipts.REPLY_BYTES_MAX - 100)));
        Sent large = tabs.execute(padded.formatted("x".repeat(Receipts.REPLY_BYTES_MAX)));
        assertThat(Tabs.rows(large.reply())).hasSize(1);
        tabs.cutPower(1);
        assertThat(tabs.resend(small).reply()).isEqualTo(small.reply());
        assertThat(tabs.resend(large).reply())
                .isEqualTo(Value.Struct.EMPTY.with("commit", Tabs.field(large.reply(), "commit")));
        assertThat(Tabs.n(tabs.execute(READ))).isEqualTo(2);
    }

    @Test
    void the_receipts_of_dead_pages_are_bounded_and_an_expired_one_is_not_run_again() {
        tabs.execute(INSERT).reply();
        List<Sent> calls = new ArrayList<>();
        for (int i = 0; i < Receipts.CLIENTS_MAX; i++) {
            calls.add(tabs.execute("page" + i, INCREMENT));
        }
        calls.getLast().reply();
        tabs.cutPower(1);
        assertThat(stored()).hasSize(Receipts.CLIENTS_MAX).doesNotContain("a/1");
        int oldestKept = calls.size() - Receipts.CLIENTS_WITH_REPLIES;
        assertThat(tabs.resend(calls.get(oldestKept)).reply())
                .isEqualTo(calls.get(oldestKept).reply());
        assertThat(tabs.resend(calls.get(oldestKept - 1)).error()).contains("It was not repeated");
        assertThat(Tabs.n(tabs.execute(READ))).isEqualTo(calls.size());
    }

    @Test
    void a_write_that_a_full_disk_rejects_leaves_no_receipt_of_success() {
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

package io.ibid.web.tabs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.web.engine.TestCalls.Sent;
import org.junit.jupiter.api.Test;

class PageTransactionsTest {
    /** The idle time after which the engine assumes that a callback waits for its own transaction. */
    private static final long DEADLOCK_MS = 3_000;

    private static final String INSERT = "INSERT INTO c DOCUMENTS ({})";
    private static final String COUNT = "SELECT COUNT(*) AS n FROM c";
    private static final String ROLLED_BACK = "store/transaction-timeout";

    private final Tabs tabs = new Tabs();

    private Value.Struct beginAndInsert() {
        Value.Struct transaction = Value.Struct.EMPTY.with(
                "transaction",
                tabs.send("a", "transaction.begin", Value.Struct.EMPTY).reply());
        execute(transaction, INSERT).reply();
        return transaction;
    }

    private Sent execute(Value.Struct transaction, String text) {
        return tabs.send("a", "transaction.execute", transaction.with("query", Value.of(text)));
    }

    private Sent commit(Value.Struct transaction) {
        return tabs.send("a", "transaction.commit", transaction);
    }

    private Sent nested(String text) {
        return tabs.send("a", "store.execute", Tabs.query(text).with("isNested", Value.TRUE));
    }

    @Test
    void the_transactions_of_a_dead_tab_block_no_other_tab() {
        Value.Struct transaction = beginAndInsert();
        tabs.send("a", "transaction.begin", Value.Struct.EMPTY);
        Sent other = tabs.execute("b", INSERT);
        tabs.leader.page.disconnect("a");
        assertThat(other.hasEnded()).isTrue();
        assertThat(commit(transaction).error()).startsWith(ROLLED_BACK);
        assertThat(Tabs.n(tabs.execute(COUNT))).isEqualTo(1);
    }

    @Test
    void only_a_committed_transaction_survives_a_change_of_leader() {
        Sent commit = commit(beginAndInsert());
        Value reply = commit.reply();
        Value.Struct open = beginAndInsert();
        tabs.cutPower(1);
        assertThat(tabs.resend(commit).reply()).isEqualTo(reply);
        assertThat(execute(open, INSERT).error()).startsWith(ROLLED_BACK);
        assertThat(commit(open).error()).startsWith(ROLLED_BACK);
        assertThat(Tabs.n(tabs.execute(COUNT))).isEqualTo(1);
    }

    @Test
    void only_an_idle_transaction_loses_its_lease() {
        Value.Struct transaction = beginAndInsert();
        Sent other = tabs.execute(INSERT);
        for (int i = 0; i < 2; i++) {
            tabs.leader.host.advance(59_000);
            execute(transaction, INSERT).reply();
        }
        assertThat(other.hasEnded()).isFalse();
        tabs.leader.host.advance(75_000);
        assertThat(other.hasEnded()).isTrue();
        assertThat(commit(transaction).error()).contains(ROLLED_BACK, "transaction_idle_timeout_seconds");
        assertThat(Tabs.n(tabs.execute(COUNT))).isEqualTo(1);
    }

    @Test
    void a_page_that_hangs_loses_its_transactions_once_another_tab_waits() {
        tabs.send("a", "page.pings", Value.Struct.EMPTY);
        Value.Struct transaction = beginAndInsert();
        Sent queued = tabs.send("a", "transaction.begin", Value.Struct.EMPTY);
        Sent own = tabs.execute(INSERT);
        tabs.leader.host.advance(30_000);
        assertThat(own.hasEnded()).isFalse();

        Sent other = tabs.send("b", "transaction.begin", Value.Struct.EMPTY);
        tabs.leader.host.advance(1_000);
        assertThat(other.hasEnded()).isTrue();
        tabs.leader.page.disconnect("b");
        assertThat(queued.error()).startsWith(ROLLED_BACK);
        assertThat(commit(transaction).error()).startsWith(ROLLED_BACK);
        assertThat(Tabs.n(tabs.execute(COUNT))).isEqualTo(1);
    }

    @Test
    void a_page_keeps_its_transaction_while_it_answers_pings() {
        Sent pings = tabs.send("a", "page.pings", Value.Struct.EMPTY);
        beginAndInsert();
        Sent other = tabs.execute("b", INSERT);
        for (int i = 1; i <= 4; i++) {
            tabs.leader.host.advance(5_000);
            assertThat(pings.events()).hasSize(i);
            tabs.send("a", "page.pong", Value.Struct.EMPTY).reply();
        }
        assertThat(other.hasEnded()).isFalse();
        tabs.leader.host.advance(6_000);
        assertThat(other.hasEnded()).isTrue();
    }

    @Test
    void a_nested_write_follows_the_transaction_unless_the_callback_waits_for_it() {
        Value.Struct transaction = beginAndInsert();
        Sent awaited = nested(INSERT);
        Sent inner = tabs.send("a", "transaction.begin", Value.Struct.EMPTY.with("isNested", Value.TRUE));
        tabs.leader.host.advance(DEADLOCK_MS);
        assertThat(awaited.error()).contains("transaction.execute").isEqualTo(inner.error());
        Sent detached = nested(INSERT);
        tabs.leader.host.advance(DEADLOCK_MS - 1);
        commit(transaction).reply();
        detached.reply();
        assertThat(Tabs.n(tabs.execute(COUNT))).isEqualTo(2);
    }

    @Test
    void a_read_does_not_wait_for_ever_behind_a_write_that_waits_for_the_transaction() {
        beginAndInsert();
        tabs.execute(INSERT);
        Sent unrecognized = tabs.execute(COUNT);
        assertThat(Tabs.n(nested(COUNT))).isZero();
        assertThat(unrecognized.hasEnded()).isFalse();
        tabs.leader.host.advance(DEADLOCK_MS);
        assertThat(Tabs.n(unrecognized)).isZero();
    }

    @Test
    void closing_finishes_writes_queued_behind_a_transaction() {
        beginAndInsert();
        tabs.send("b", "transaction.begin", Value.Struct.EMPTY);
        tabs.send("c", "transaction.begin", Value.Struct.EMPTY.with("isReadOnly", Value.TRUE));
        tabs.execute("b", INSERT);
        tabs.leader.close();
        tabs.cutPower(1);
        assertThat(Tabs.n(tabs.execute(COUNT))).isEqualTo(1);
    }
}

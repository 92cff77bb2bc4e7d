package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.DittoBlockingTransaction;
import io.ibid.DittoException;
import io.ibid.DittoQueryResult;
import io.ibid.DittoTransaction;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BlockingTransactionsTest extends OneInstance {
    private static final String INSERT = "INSERT INTO t DOCUMENTS ({})";

    @Test
    void it_commits_on_the_calling_thread_with_or_without_a_value() {
        Thread caller = Thread.currentThread();
        ditto.store.transaction(tx -> {
            assertThat(Thread.currentThread()).isSameAs(caller);
            assertThat(tx.execute(INSERT).getCommitId()).isNull();
            assertThatThrownBy(() -> tx.execute("SELEKT")).isInstanceOf(DittoException.class);
            assertThat(Peers.count(ditto, "t")).isZero();
        });
        DittoQueryResult written = ditto.store.transaction("sale", tx -> tx.execute(INSERT));
        String nothing = ditto.store.transaction(tx -> null);

        assertThat(nothing).isNull();
        assertThat(written.getCommitId()).isPositive();
        assertThat(Peers.count(ditto, "t")).isEqualTo(2);
    }

    @Test
    void an_exception_or_a_rollback_undoes_it() {
        IOException own = new IOException("own");
        assertThatThrownBy(() -> ditto.store.transaction(tx -> {
                    tx.execute(INSERT);
                    throw own;
                }))
                .isSameAs(own);
        assertThatThrownBy(() -> ditto.store.transaction(tx -> {
                    tx.execute(INSERT);
                    throw new AssertionError("own");
                }))
                .isInstanceOf(AssertionError.class);
        ditto.store.transaction(tx -> {
            tx.execute(INSERT);
            return DittoTransaction.Result.rollback();
        });
        ditto.store.execute(INSERT);
        assertThat(Peers.count(ditto, "t")).isEqualTo(1);
    }

    @Test
    void writes_that_would_wait_for_it_are_rejected() {
        ditto.store.transaction(tx -> {
            assertThatThrownBy(() -> ditto.store.execute(INSERT)).hasMessageContaining("transaction scope");
            assertThatThrownBy(() -> ditto.store.transaction(inner -> 1)).hasMessageContaining("transaction scope");
            assertThatThrownBy(() -> Peers.await(ditto.getStore().execute(INSERT)))
                    .hasMessageContaining("transaction scope");
            DittoBlockingTransaction ended = ditto.store.transaction(null, true, reader -> {
                assertThatThrownBy(() -> reader.execute(INSERT)).hasMessageContaining("read-only");
                return reader;
            });
            assertThatThrownBy(() -> ended.execute("SELECT * FROM t")).hasMessageContaining("has ended");
        });
    }

    @Test
    void an_interrupt_stays_set_and_an_observer_may_run_one() {
        Thread.currentThread().interrupt();
        ditto.store.transaction(tx -> tx.execute(INSERT));
        assertThat(Thread.interrupted()).isTrue();

        ditto.store.registerObserver("SELECT * FROM other", rows -> ditto.store.transaction(tx -> tx.execute(INSERT)));
        Wait.until(() -> Peers.count(ditto, "t") == 2);
    }

    @Test
    void closing_waits_for_a_running_transaction() throws Exception {
        Peers.await(ditto.store.transaction(tx -> {
            CompletableFuture<Void> closed = CompletableFuture.runAsync(ditto::close);
            Wait.until(ditto::isClosed);
            tx.execute(INSERT);
            return closed;
        }));
        assertThatThrownBy(() -> ditto.store.transaction(tx -> 1)).hasMessageContaining("closed");
        assertThat(Peers.count(peers.open("a"), "t")).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void one_that_outlasts_the_closing_fails() {
        assertThatThrownBy(() -> ditto.store.transaction(tx -> {
                    tx.execute(INSERT);
                    Peers.await(CompletableFuture.runAsync(ditto::close));
                    assertThatThrownBy(() -> tx.execute("SELECT * FROM t")).hasMessageContaining("closed");
                }))
                .isInstanceOf(DittoException.class)
                .hasMessageContaining("closed");
        assertThat(Peers.count(peers.open("a"), "t")).isZero();
    }
}

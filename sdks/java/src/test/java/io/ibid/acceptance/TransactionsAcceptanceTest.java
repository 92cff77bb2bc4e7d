package io.ibid.acceptance;

import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_DRAIN_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.DittoException;
import io.ibid.DittoQueryResult;
import io.ibid.DittoTransaction;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("Transactions: RW exclusion, RO concurrency, mutation in RO rejected, rollback on throw, caught "
        + "statement error continues, nested detection, commitId visibility.")
class TransactionsAcceptanceTest extends OneInstance {
    private static String insert(String id) {
        return "INSERT INTO orders DOCUMENTS ({'_id': '" + id + "'})";
    }

    @Test
    void a_read_write_transaction_excludes_other_writers() throws Exception {
        CountDownLatch goOn = new CountDownLatch(1);
        CountDownLatch inside = new CountDownLatch(1);
        CompletionStage<DittoTransaction.Result<String>> first = ditto.getStore()
                .transaction("first", tx -> {
                    inside.countDown();
                    goOn.await();
                    return tx.execute(insert("1")).thenApply(done -> DittoTransaction.Result.commit("one"));
                });
        inside.await();
        CompletableFuture<Void> second = ditto.getStore().execute(insert("2")).toCompletableFuture();
        Wait.until(() -> ditto.store.execute("SELECT text FROM system:active_requests").getItems().stream()
                .anyMatch(request -> request.jsonString().contains(insert("2"))));
        assertThat(second).isNotDone();
        assertThat(Peers.count(ditto, "orders")).isZero();
        goOn.countDown();
        assertThat(Peers.await(first).getValueOrNull()).isEqualTo("one");
        Peers.await(second);
        assertThat(Peers.count(ditto, "orders")).isEqualTo(2);
    }

    @Test
    void statements_that_are_not_awaited_are_a_part_of_it_too() throws Exception {
        for (int i = 0; i < 50; i++) {
            String id = String.valueOf(i);
            Peers.await(ditto.getStore().transaction(tx -> {
                var unused = tx.execute(insert("a" + id));
                unused = tx.execute(insert("b" + id));
                return CompletableFuture.completedFuture(DittoTransaction.Result.commit(id));
            }));
            assertThat(Peers.count(ditto, "orders")).isEqualTo(2 * (i + 1));
        }
    }

    @Test
    void a_cancelled_transaction_has_no_effect() throws Exception {
        CompletableFuture<DittoQueryResult> written = new CompletableFuture<>();
        var running = ditto.getStore()
                .<String>transaction(tx -> tx.execute(insert("1"))
                        .thenAccept(written::complete)
                        .thenCompose(done -> new CompletableFuture<>()))
                .toCompletableFuture();
        Peers.await(written);
        CountDownLatch called = new CountDownLatch(1);
        var waiting = ditto.getStore()
                .transaction(tx -> {
                    called.countDown();
                    return tx.execute(insert("2")).thenApply(DittoTransaction.Result::commit);
                })
                .toCompletableFuture();
        assertThat(waiting.cancel(false)).isTrue();
        assertThat(Peers.await(ditto.getStore().executeRaw("SELECT * FROM orders"))
                        .getItems())
                .isEmpty();
        assertThat(running.cancel(false)).isTrue();
        Peers.await(ditto.getStore().execute(insert("3")));
        assertThat(Peers.count(ditto, "orders")).isEqualTo(1);
        assertThat(called.getCount()).isEqualTo(1);
    }

    @Test
    void a_transaction_is_either_cancelled_or_committed() throws Exception {
        int committed = 0;
        for (int round = 0; round < 60; round++) {
            String statement = insert("a" + round);
            CompletableFuture<DittoQueryResult> written = new CompletableFuture<>();
            var stage = ditto.getStore()
                    .transaction(tx -> tx.execute(statement)
                            .thenApply(written::complete)
                            .thenApply(DittoTransaction.Result::commit))
                    .toCompletableFuture();
            Peers.await(written);
            LockSupport.parkNanos(round * 10_000L);
            if (!stage.cancel(false)) {
                Peers.await(stage);
                committed++;
            }
        }
        Peers.await(ditto.getStore().execute(insert("last")));
        assertThat(Peers.count(ditto, "orders")).isEqualTo(committed + 1);
    }

    @Test
    void a_queued_statement_keeps_the_arguments_of_its_call() throws Exception {
        String statement = "INSERT INTO orders DOCUMENTS ({'_id': :id})";
        Map<String, Object> arguments = new HashMap<>();
        Peers.await(ditto.getStore().transaction(tx -> {
            for (int id = 0; id < 20; id++) {
                arguments.put("id", id);
                var unused = tx.execute(statement, arguments);
            }
            return CompletableFuture.completedFuture(DittoTransaction.Result.commit("done"));
        }));
        for (int id = 20; id < 40; id++) {
            arguments.put("id", id);
            var unused = ditto.getStore().execute(statement, arguments);
        }
        assertThat(Peers.await(ditto.getStore().executeRaw("SELECT * FROM orders"))
                        .getItems())
                .hasSize(40);
    }

    @Test
    void an_attachment_that_is_made_inside_is_refused_at_once() {
        // No timeout may end the transaction before the rejection does.
        ditto.store
                .execute("ALTER SYSTEM SET transaction_idle_timeout_seconds = 0")
                .close();
        assertThatThrownBy(() -> Peers.await(ditto.getStore()
                        .transaction(tx -> ditto.getStore()
                                .newAttachment(new ByteArrayInputStream(new byte[3]))
                                .thenApply(made -> DittoTransaction.Result.commit(made)))))
                .hasMessageContaining("transaction");
    }

    @Test
    void read_only_transactions_run_beside_everything() throws Exception {
        Peers.insert(ditto, "orders", Map.of("_id", "0"));
        CountDownLatch goOn = new CountDownLatch(1);
        CountDownLatch inside = new CountDownLatch(1);
        CompletionStage<DittoTransaction.Result<Integer>> writing = ditto.getStore()
                .transaction(tx -> {
                    inside.countDown();
                    goOn.await();
                    return CompletableFuture.completedFuture(DittoTransaction.Result.commit(1));
                });
        inside.await();
        CompletionStage<DittoTransaction.Result<Integer>> reading = ditto.getStore()
                .transaction(
                        "reading",
                        true,
                        tx -> tx.execute(
                                "SELECT * FROM orders",
                                result -> DittoTransaction.Result.commit(
                                        result.getItems().size())));
        assertThat(Peers.await(reading).getValueOrNull()).isEqualTo(1);
        goOn.countDown();
        Peers.await(writing);
    }

    @Test
    void a_mutation_in_a_read_only_transaction_is_rejected() {
        assertThatThrownBy(() -> Peers.await(ditto.getStore()
                        .transaction(
                                null,
                                true,
                                tx -> tx.execute(insert("1")).thenApply(done -> DittoTransaction.Result.commit(1)))))
                .cause()
                .isInstanceOfSatisfying(DittoException.StoreException.class, e -> {
                    assertThat(e.getCode()).isEqualTo("store/transaction-read-only");
                    assertThat(e.getReason()).isEqualTo(new DittoException.StoreExceptionReason.TransactionReadOnly());
                })
                .hasMessageContaining("A mutating DQL query was attempted using a read-only transaction.");
    }

    @Test
    void a_transaction_that_throws_or_requests_a_rollback_is_rolled_back() throws Exception {
        assertThatThrownBy(() -> Peers.await(ditto.getStore().transaction(tx -> {
                    Peers.await(tx.execute(insert("1")));
                    throw new IllegalStateException("changed my mind");
                })))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("changed my mind");
        DittoTransaction.Result<Object> result = Peers.await(ditto.getStore()
                .transaction(tx -> tx.execute(insert("1")).thenApply(done -> DittoTransaction.Result.rollback())));
        assertThat(result).isInstanceOf(DittoTransaction.Result.Rollback.class);
        assertThat(Peers.count(ditto, "orders")).isZero();
    }

    @Test
    void a_statement_error_that_is_caught_does_not_abort() throws Exception {
        DittoTransaction.Result<Integer> result = Peers.await(ditto.getStore().transaction(tx -> {
            Peers.await(tx.execute(insert("1")));
            assertThatThrownBy(() -> Peers.await(tx.execute(insert("1")))).hasCauseInstanceOf(DittoException.class);
            assertThatThrownBy(() -> Peers.await(tx.execute("SELEKT"))).hasCauseInstanceOf(DittoException.class);
            Peers.await(tx.execute(insert("2")));
            return CompletableFuture.completedFuture(new DittoTransaction.Result.Commit<>(2));
        }));
        assertThat(result.getValueOrNull()).isEqualTo(2);
        assertThat(Peers.count(ditto, "orders")).isEqualTo(2);
    }

    @Test
    void nesting_is_detected_at_once_with_its_own_words() throws Exception {
        DittoTransaction.Result<String> result = Peers.await(ditto.getStore().transaction(tx -> {
            String expected = "Attempting to use `ditto.store.execute` while in a transaction scope";
            assertThatThrownBy(() -> ditto.store.execute(insert("1"))).hasMessageContaining(expected);
            assertThatThrownBy(() -> Peers.await(ditto.getStore().execute(insert("1"))))
                    .cause()
                    .hasMessageContaining(expected);
            assertThatThrownBy(() -> Peers.await(ditto.getStore()
                            .transaction(
                                    inner -> CompletableFuture.completedFuture(DittoTransaction.Result.rollback()))))
                    .cause()
                    .hasMessageContaining(expected);
            return tx.execute("SELECT * FROM orders").thenApply(rows -> {
                assertThatThrownBy(() -> ditto.store.execute(insert("1"))).hasMessageContaining(expected);
                return DittoTransaction.Result.commit("told");
            });
        }));
        assertThat(result.getValueOrNull()).isEqualTo("told");
        Peers.insert(ditto, "orders", Map.of("_id", "after"));
    }

    @Test
    void the_store_can_be_read_inside_a_transaction_while_others_wait_to_write() throws Exception {
        Peers.insert(ditto, "orders", Map.of("_id", "0"));
        CompletionStage<DittoTransaction.Result<Integer>> outer = ditto.getStore()
                .transaction(tx -> {
                    Thread other = Peers.startThread(() -> ditto.getStore().execute(insert("2")));
                    other.join();
                    int seen = Peers.await(ditto.getStore()
                            .execute(
                                    "SELECT * FROM orders",
                                    rows -> rows.getItems().size()));
                    return CompletableFuture.completedFuture(DittoTransaction.Result.commit(seen));
                });
        assertThat(Peers.await(outer).getValueOrNull()).isEqualTo(1);
        Wait.until(() -> Peers.count(ditto, "orders") == 2);
    }

    @Test
    void a_commit_id_is_available_only_after_the_commit() throws Exception {
        AtomicReference<DittoQueryResult> kept = new AtomicReference<>();
        Peers.await(ditto.getStore()
                .transaction(tx -> tx.executeRaw(insert("1")).thenApply(result -> {
                    kept.set(result);
                    assertThat(result.getCommitId()).isNull();
                    assertThat(result.mutatedDocumentIds()).isEqualTo(List.of("1"));
                    return DittoTransaction.Result.commit(1);
                })));
        assertThat(kept.get().getCommitId()).isPositive();
        assertThat(kept.get().getCommitID()).isEqualTo(kept.get().getCommitId());
    }

    @Test
    void observers_see_a_transaction_all_at_once() throws Exception {
        List<Integer> seen = new CopyOnWriteArrayList<>();
        ditto.store.registerObserver(
                "SELECT * FROM orders", result -> seen.add(result.getItems().size()));
        Wait.until(() -> seen.equals(List.of(0)));
        Peers.await(ditto.getStore().transaction(tx -> {
            for (int i = 0; i < 10; i++) {
                Peers.await(tx.execute(insert("o" + i)));
            }
            return CompletableFuture.completedFuture(DittoTransaction.Result.commit(10));
        }));
        Wait.until(() -> seen.contains(10));
        assertThat(seen).containsExactly(0, 10);
    }

    @Test
    @Tag("slow")
    void a_function_that_never_ends_is_rolled_back() throws Exception {
        ditto.store.execute("ALTER SYSTEM SET transaction_idle_timeout_seconds = 1");
        CompletionStage<DittoTransaction.Result<Integer>> endless = ditto.getStore()
                .transaction(tx -> tx.execute(insert("1"))
                        .thenCompose(done -> new CompletableFuture<DittoTransaction.Result<Integer>>()));
        Peers.insert(ditto, "orders", Map.of("_id", "2"));
        assertThatThrownBy(() -> Peers.await(endless))
                .cause()
                .isInstanceOfSatisfying(
                        DittoException.StoreException.class,
                        e -> assertThat(e.getCode()).isEqualTo("store/transaction-timeout"));
        assertThat(Peers.count(ditto, "orders")).isEqualTo(1);
    }

    @Test
    void close_drives_pending_transactions_and_statements_to_completion() throws Exception {
        CountDownLatch inside = new CountDownLatch(1);
        CompletionStage<DittoTransaction.Result<Integer>> pending = ditto.getStore()
                .transaction(tx -> {
                    inside.countDown();
                    Thread.sleep(300);
                    return tx.execute(insert("1")).thenApply(done -> DittoTransaction.Result.commit(1));
                });
        CompletionStage<Void> queued = ditto.getStore().execute(insert("2"));
        inside.await();
        ditto.close();
        assertThat(Peers.await(pending).getValueOrNull()).isEqualTo(1);
        Peers.await(queued);
        assertThatThrownBy(() -> Peers.await(ditto.getStore().execute(insert("3"))))
                .cause()
                .isInstanceOfSatisfying(
                        DittoException.StoreException.class,
                        e -> assertThat(e.getCode()).isEqualTo("store/closed"));
        assertThat(Peers.count(peers.open("a"), "orders")).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void close_rolls_back_a_transaction_after_ten_seconds() throws Exception {
        CountDownLatch inside = new CountDownLatch(1);
        CompletionStage<DittoTransaction.Result<Integer>> endless = ditto.getStore()
                .transaction(tx -> tx.execute(insert("1")).thenCompose(done -> {
                    inside.countDown();
                    return new CompletableFuture<DittoTransaction.Result<Integer>>();
                }));
        inside.await();
        long begun = System.nanoTime();
        ditto.close();
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofSeconds(9));
        assertThat(CLOSE_DRAIN_MS.value()).isEqualTo(10_000);
        assertThatThrownBy(() -> Peers.await(endless))
                .cause()
                .isInstanceOfSatisfying(
                        DittoException.StoreException.class,
                        e -> assertThat(e.getCode()).isEqualTo("store/closed"));
        assertThat(Peers.count(peers.open("a"), "orders")).isZero();
    }

    @Test
    void close_inside_a_transaction_does_not_wait_for_itself() throws Exception {
        CompletionStage<DittoTransaction.Result<Integer>> closing = ditto.getStore()
                .transaction(tx -> {
                    ditto.close();
                    assertThat(ditto.isClosed()).isTrue();
                    return tx.execute(insert("1")).thenApply(done -> DittoTransaction.Result.commit(1));
                });
        assertThat(Peers.await(closing).getValueOrNull()).isEqualTo(1);
    }

    @Test
    void the_transaction_provides_its_info() throws Exception {
        Peers.await(ditto.getStore().transaction("stock", true, tx -> {
            assertThat(tx.getInfo().getHint()).isEqualTo("stock");
            assertThat(tx.getInfo().isReadOnly()).isTrue();
            assertThat(tx.getInfo().getId()).isNotBlank();
            return CompletableFuture.completedFuture(DittoTransaction.Result.commit(null));
        }));
    }

    @Test
    void statements_after_the_end_are_refused() throws Exception {
        AtomicReference<DittoTransaction> kept = new AtomicReference<>();
        Peers.await(ditto.getStore().transaction(tx -> {
            kept.set(tx);
            return CompletableFuture.completedFuture(DittoTransaction.Result.commit(1));
        }));
        assertThatThrownBy(() -> Peers.await(kept.get().execute(insert("1"))))
                .cause()
                .hasMessageContaining("has ended");
    }
}

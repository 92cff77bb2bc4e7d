package io.ibid.acceptance;

import static java.util.concurrent.CompletableFuture.allOf;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ibid.DittoException;
import io.ibid.DittoQueryResult;
import io.ibid.DittoTransaction;
import io.ibid.DittoTransaction.Result;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A failure that no code has observed fails its transaction, and outside one it is logged. */
@SuppressWarnings({"FutureReturnValueIgnored", "CheckReturnValue"}) // dropped stages are the subject
class UnobservedFailuresTest extends OneInstance {
    private static final String CONFLICT = "INSERT INTO t DOCUMENTS ({'_id': 1})";
    private static final String INSERT = "INSERT INTO t DOCUMENTS ({})";
    private static final String SELECT = "SELECT * FROM t";

    /** What a function does with the stage of a statement that fails. */
    private interface StageUse extends BiConsumer<DittoTransaction, CompletableFuture<DittoQueryResult>> {}

    @BeforeEach
    void insert() {
        ditto.store.execute(CONFLICT);
    }

    private Result<Integer> run(StageUse use, boolean hasFailedBefore) throws Exception {
        return Peers.await(ditto.getStore().transaction(tx -> {
            tx.execute(INSERT);
            CompletableFuture<DittoQueryResult> failing = tx.execute(CONFLICT).toCompletableFuture();
            if (hasFailedBefore) {
                Peers.await(tx.execute(SELECT));
            }
            use.accept(tx, failing);
            return completedFuture(Result.commit(1));
        }));
    }

    @Test
    void a_failure_that_reaches_no_code_fails_the_transaction() {
        List<StageUse> uses = List.of(
                (tx, failing) -> {},
                (tx, failing) -> failing.thenApply(rows -> 1).thenRunAsync(() -> {}),
                (tx, failing) -> failing.thenCompose(rows -> tx.execute(INSERT)),
                (tx, failing) -> tx.execute(INSERT).exceptionally(e -> null).thenCompose(rows -> failing),
                (tx, failing) -> tx.execute(INSERT).thenCombine(failing, (a, b) -> a),
                (tx, failing) -> failing.exceptionally(e -> null).thenCompose(rows -> tx.execute(CONFLICT)),
                (tx, failing) -> failing.exceptionallyCompose(e -> tx.execute(CONFLICT)),
                (tx, failing) -> failing.cancel(false),
                (tx, failing) -> Wait.until(failing::isDone));
        for (StageUse use : uses) {
            for (boolean hasFailedBefore : List.of(false, true)) {
                assertThat(catchThrowable(() -> run(use, hasFailedBefore)))
                        .as("use %d", uses.indexOf(use))
                        .cause()
                        .hasMessageContainingAll("no code has observed", "Identifier conflict")
                        .isInstanceOfSatisfying(
                                DittoException.class,
                                e -> assertThat(e.getCode()).isEqualTo("query/evaluation"));
            }
        }
        assertThat(Peers.count(ditto, "t")).isEqualTo(1);
    }

    @Test
    void a_failure_that_is_handled_lets_the_transaction_commit() throws Exception {
        List<StageUse> uses = List.of(
                (tx, failing) -> failing.exceptionally(e -> null),
                (tx, failing) -> failing.exceptionallyAsync(e -> null),
                (tx, failing) -> failing.thenApply(rows -> 1).handle((rows, e) -> 1),
                (tx, failing) -> failing.whenComplete((rows, e) -> {}),
                (tx, failing) -> assertThatThrownBy(failing::join),
                (tx, failing) -> assertThatThrownBy(() -> Peers.await(failing)),
                (tx, failing) ->
                        assertThatThrownBy(allOf(failing, tx.execute(SELECT).toCompletableFuture())::join),
                (tx, failing) -> allOf(failing.thenApply(rows -> 1)).exceptionally(e -> null),
                (tx, failing) -> assertThatThrownBy(completedFuture(1).thenCompose(one -> failing)::join),
                (tx, failing) -> tx.execute(SELECT).thenCompose(rows -> failing).exceptionally(e -> null),
                (tx, failing) ->
                        tx.execute(SELECT).runAfterBoth(failing, () -> {}).exceptionally(e -> null),
                (tx, failing) -> Wait.until(failing::isCompletedExceptionally));
        for (StageUse use : uses) {
            run(use, false);
            run(use, true);
        }
        assertThat(Peers.count(ditto, "t")).isEqualTo(1 + 2 * uses.size());
    }

    @Test
    void a_handler_at_the_end_of_a_long_chain_counts() throws Exception {
        run(
                (tx, failing) -> {
                    CompletionStage<?> last = failing;
                    for (int i = 0; i < 20_000; i++) {
                        last = last.thenCompose(rows -> tx.execute(INSERT));
                    }
                    last.exceptionally(e -> null);
                },
                true);
        assertThat(Peers.count(ditto, "t")).isEqualTo(2);
    }

    @Test
    void invalid_arguments_and_a_write_in_a_read_only_transaction_count() {
        assertThatThrownBy(() -> Peers.await(ditto.getStore().transaction(tx -> {
                    tx.execute("SELECT :x", Map.of("x", new Object()));
                    return tx.execute(INSERT).thenApply(Result::commit);
                })))
                .hasMessageContaining("no code has observed");
        assertThatThrownBy(() -> Peers.await(ditto.getStore().transaction(null, true, tx -> {
                    tx.execute(INSERT);
                    return completedFuture(Result.commit(1));
                })))
                .hasMessageContaining("read-only");
    }

    @Test
    @Tag("long")
    void a_callback_may_wait_for_the_commit() throws Exception {
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        run((tx, failing) -> failing.handle((rows, e) -> committed.join()), true);
        committed.complete(true);
    }

    @Test
    void dropped_failures_are_logged_sparingly() {
        String statement = "INSERT INTO t DOCUMENTS ({'_id': :id})";
        ditto.store.execute(statement, Map.of("id", "secret"));
        try (LogLines log = new LogLines("io.ibid.statements")) {
            // These statements wait for the write lock, so their handlers are in time.
            CompletableFuture<Result<Integer>> decision = new CompletableFuture<>();
            ditto.getStore().transaction(tx -> decision);
            ditto.getStore().execute(CONFLICT).thenRun(() -> {}).exceptionally(e -> null);
            for (int i = 0; i < 25; i++) {
                ditto.getStore().execute(statement, Map.of("id", "secret")).thenRun(() -> {});
            }
            decision.complete(Result.rollback());
            log.await("Identifier conflict on document ..., in: " + statement, 2);
            ditto.getStore().execute("SELECT :x", "no map");
            ditto.getStore().transaction("sale", tx -> tx.execute("SELEKT").thenApply(Result::commit));
            ditto.close();
            log.await("query/arguments-invalid", 1);
            log.await("in: the transaction sale", 1);
            ditto.getStore().execute(INSERT);
            log.await("store/closed", 1);
            assertThat(log.lines())
                    .filteredOn(line -> line.contains("conflict"))
                    .hasSize(2);
            assertThat(log.lines()).noneMatch(line -> line.contains("secret"));
        }
    }
}

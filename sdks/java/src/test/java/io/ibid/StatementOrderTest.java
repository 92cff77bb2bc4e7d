package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order of asynchronous statements, while a transaction is open and an INSERT waits for it. */
class StatementOrderTest {
    @TempDir
    Path directory;

    private final CompletableFuture<DittoTransaction.Result<Boolean>> decision = new CompletableFuture<>();
    private Ditto ditto;
    private DittoStore store;
    private CompletableFuture<Void> insert;

    @BeforeEach
    void openATransactionAndQueueAnInsert() throws Exception {
        ditto = DittoFactory.create(new DittoConfig.Builder("order")
                .persistenceDirectory(directory.toFile())
                .build());
        store = ditto.getStore();
        CompletableFuture<Boolean> opened = new CompletableFuture<>();
        store.transaction(transaction -> {
            opened.complete(true);
            return decision;
        });
        await(opened);
        insert = store.execute("INSERT INTO cars DOCUMENTS ({'_id': 1})").toCompletableFuture();
    }

    @AfterEach
    void close() {
        commit();
        ditto.close();
    }

    private void commit() {
        decision.complete(DittoTransaction.Result.commit(true));
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    private static boolean isStrict(DittoQueryResult shown) {
        return shown.getItems().getFirst().getValue().get("dql_strict_mode").asBoolean();
    }

    @Test
    void settings_take_effect_at_once_however_their_statement_begins() throws Exception {
        boolean isStrict = false;
        for (String prefix : List.of("", "/* c */ ", "-- SELECT\n", "\n\t/* INSERT */ /**/")) {
            for (String alter : List.of("ALTER SYSTEM SET", "alter /* c */ System set")) {
                isStrict = !isStrict;
                CompletionStage<Void> altered = store.execute(prefix + alter + " DQL_STRICT_MODE = " + isStrict);
                assertThat(isStrict(ditto.store.execute("SHOW DQL_STRICT_MODE")))
                        .as(prefix + alter)
                        .isEqualTo(isStrict);
                await(altered);
                assertThat(isStrict(await(store.executeRaw(prefix + "show DQL_STRICT_MODE"))))
                        .isEqualTo(isStrict);
            }
        }
        assertThat(insert).isNotDone();
    }

    @Test
    void other_statements_keep_their_turn_however_they_begin() throws Exception {
        List<CompletableFuture<DittoQueryResult>> later = List.of(
                        "/* ALTER */ SELECT * FROM cars",
                        "-- SHOW\ninsert into cars documents ({'_id': 2})",
                        "EXPLAIN DELETE FROM cars",
                        "PROFILE INSERT INTO cars DOCUMENTS ({'_id': 3})",
                        "/* c */ CREATE INDEX by_make ON cars (make)",
                        "select * from cars")
                .stream()
                .map(query -> store.executeRaw(query).toCompletableFuture())
                .toList();
        await(store.execute("SHOW DQL_STRICT_MODE"));
        assertThat(later).noneMatch(CompletableFuture::isDone);
        commit();
        for (CompletableFuture<DittoQueryResult> statement : later) {
            await(statement);
        }
        assertThat(await(later.getFirst()).getItems()).hasSize(1);
        assertThat(await(later.getLast()).getItems()).hasSize(3);
    }
}

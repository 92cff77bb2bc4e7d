package io.ibid.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.Ditto;
import io.ibid.DittoException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

/** Takes the steps of a transaction manager. Like the starter, it reaches {@code spring-tx} only by reflection. */
final class SpringTransactionsTest {
    private static final String ADD = "INSERT INTO notes DOCUMENTS ({'text': 'milk'})";

    @TempDir
    private Path folder;

    private static Class<?> type(String name) {
        return ClassUtils.resolveClassName("org.springframework.transaction.support." + name, null);
    }

    private static void manage(String method, Object... arguments) {
        ReflectionTestUtils.invokeMethod(type("TransactionSynchronizationManager"), method, arguments);
    }

    /** Runs the steps in a transaction, and checks how many notes they have stored. */
    private void assertStores(int notes, Consumer<Ditto> steps) {
        assumeTrue(ClassUtils.isPresent(SpringTransactions.MANAGER, null), "the class path lacks spring-tx");
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(IbidAutoConfiguration.class))
                .withPropertyValues("ibid.database=notes", "ibid.directory=" + folder, "ibid.sync.auto-start=false")
                .run(context -> {
                    Ditto ditto = context.getBean(Ditto.class);
                    manage("setActualTransactionActive", true);
                    manage("initSynchronization");
                    try {
                        steps.accept(ditto);
                        assertThat(ditto.store.execute("SELECT * FROM notes").getItems())
                                .hasSize(notes);
                    } finally {
                        manage("clear");
                    }
                });
    }

    @Test
    void each_form_of_a_write_fails_with_the_alternative() {
        List<Consumer<Ditto>> writes = List.of(
                ditto -> ditto.store.execute(ADD),
                ditto -> ditto.store.execute("PROFILE " + ADD),
                ditto -> ditto.getStore().execute(ADD),
                ditto -> ditto.getStore().executeRaw("DELETE FROM notes WHERE true"),
                ditto -> ditto.collection("notes").upsert(Map.of("text", "milk")),
                ditto -> ditto.collection("notes").findAll().remove());

        assertStores(
                0,
                ditto -> writes.forEach(write -> assertThatThrownBy(() -> write.accept(ditto))
                        .isInstanceOf(DittoException.class)
                        .hasMessageContaining("ditto.store.transaction")));
    }

    @Test
    void a_transaction_of_the_store_commits_by_itself() {
        assertStores(
                1,
                ditto -> ditto.store.transaction(transaction -> {
                    transaction.execute(ADD);
                }));
    }

    @Test
    void a_callback_after_the_commit_may_write() {
        assertStores(1, ditto -> {
            Class<?> callback = type("TransactionSynchronization");
            Object writer = Proxy.newProxyInstance(
                    callback.getClassLoader(),
                    new Class<?>[] {callback},
                    (proxy, method, arguments) -> ditto.store.execute(ADD));
            ReflectionTestUtils.invokeMethod(
                    type("TransactionSynchronizationUtils"), "invokeAfterCommit", List.of(writer));
        });
    }

    @Test
    void a_listener_after_the_completion_may_write() {
        assertStores(1, ditto -> {
            manage("clearSynchronization");
            ditto.store.execute(ADD);
        });
    }
}

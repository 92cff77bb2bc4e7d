package io.ibid.bridge;

import static io.ibid.bridge.JsonClient.options;
import static io.ibid.bridge.JsonClient.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoTransaction;
import io.ibid.peer.platform.RefusedThreads;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java SDK and the calls, while no thread can start. {@link ProcessLimitsTest} uses the real limits. */
@Tag("slow")
class ThreadShortageTest {
    /** Together they fill a memtable twice. */
    private static final int DOCUMENTS = 50;

    private static final String COUNT = "SELECT COUNT(*) AS n FROM cars";

    @TempDir
    private Path folder;

    private Ditto open(String name) {
        return DittoFactory.create(new DittoConfig.Builder("shop")
                .persistenceDirectory(folder.resolve(name))
                .build());
    }

    private static int count(Ditto ditto) {
        return ditto.store
                .execute(COUNT)
                .getItems()
                .getFirst()
                .getValue()
                .get("n")
                .asInt();
    }

    @Test
    void javaKeepsWorkingThroughAShortageOfThreads() throws Exception {
        int port = FreePort.choose();
        AtomicInteger observed = new AtomicInteger();
        try (Ditto till = open("till");
                Ditto office = open("office")) {
            till.updateTransportConfig(config -> config.listen()
                    .tcp()
                    .isEnabled(true)
                    .interfaceIp("127.0.0.1")
                    .port(port));
            office.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
            office.sync.registerSubscription("SELECT * FROM cars");
            try (RefusedThreads shortage = RefusedThreads.begin()) {
                assertThatThrownBy(() -> open("third"))
                        .isInstanceOfSatisfying(
                                DittoException.class,
                                e -> assertThat(e.getCode()).isEqualTo("store/backend"))
                        .hasMessageContaining("Cannot start a thread");
                till.sync.start();
                office.sync.start();
                till.store.registerObserver(
                        "SELECT _id FROM cars",
                        result -> observed.set(result.getItems().size()));
                for (int id = 1; id < DOCUMENTS; id++) {
                    assertThat(till.getStore()
                                    .execute(
                                            "INSERT INTO cars DOCUMENTS (:car)",
                                            Map.of("car", Map.of("_id", id, "text", "x".repeat(200_000)))))
                            .succeedsWithin(Wait.LIMIT);
                }
                assertThat(till.getStore().transaction(transaction -> {
                            transaction
                                    .execute("INSERT INTO cars DOCUMENTS ({'_id': 0})")
                                    .toCompletableFuture()
                                    .join();
                            return CompletableFuture.completedFuture(DittoTransaction.Result.commit(0));
                        }))
                        .succeedsWithin(Wait.LIMIT);
            }
            Wait.until(() -> observed.get() == DOCUMENTS && count(office) == DOCUMENTS);
            open("third").close();

            try (RefusedThreads shortage = RefusedThreads.begin()) {
                till.close();
            }
        }
        try (Ditto till = open("till")) {
            assertThat(count(till)).isEqualTo(DOCUMENTS);
        }
    }

    @Test
    void concurrentTransactionsAllEndAfterTheShortage() {
        try (Ditto till = open("till")) {
            CompletableFuture<?>[] transactions = new CompletableFuture<?>[DOCUMENTS];
            try (RefusedThreads shortage = RefusedThreads.begin()) {
                AtomicInteger begun = new AtomicInteger();
                for (int i = 0; i < DOCUMENTS; i++) {
                    transactions[i] = till.getStore()
                            .transaction(transaction -> {
                                begun.incrementAndGet();
                                transaction
                                        .execute("INSERT INTO cars DOCUMENTS ({'n': 1})")
                                        .toCompletableFuture()
                                        .join();
                                return CompletableFuture.completedFuture(DittoTransaction.Result.commit(0));
                            })
                            .toCompletableFuture();
                }
                Wait.until(() -> begun.get() > 0);
            }
            assertThat(CompletableFuture.allOf(transactions)).succeedsWithin(Wait.LIMIT);
            assertThat(count(till)).isEqualTo(DOCUMENTS);
        }
    }

    @Test
    void callsWriteAndClose() {
        Library library = new Library(Limits.ofHeap(256 << 20));
        JsonClient till = new JsonClient(library);
        JsonClient other = new JsonClient(library);
        till.call("database.open", options(folder.resolve("till"))).reply();
        try (RefusedThreads shortage = RefusedThreads.begin()) {
            assertThat(other.call("database.open", options(folder.resolve("other")))
                            .error())
                    .contains("store/backend", "Cannot start a thread");
            other.send(1, "database.open", options(folder.resolve("other")));
            assertThat(other.next().error()).contains("Cannot start a thread");
            till.call("sync.start", "{}").reply();
            for (int id = 1; id <= DOCUMENTS; id++) {
                till.send(id, "store.execute", query("INSERT INTO cars DOCUMENTS ({`text`: repeat(`x`, 200000)})"));
            }
            till.endings(DOCUMENTS).values().forEach(JsonClient.Answer::reply);
            till.call("database.close", "{}").reply();
        }
        other.call("database.open", options(folder.resolve("till"))).reply();
        assertThat(other.execute(COUNT)).contains("'n':" + DOCUMENTS);
        other.close();
        till.leave();
    }

    @Test
    void onlyAFullHeapIsReportedAsOne() {
        assertThat(answerTo("Unable to create native thread: possibly out of memory or process/resource limits reached")
                        .error())
                .contains("Cannot start a thread");
        assertThat(answerTo("Could not commit an aligned heap chunk.").error()).contains("The system has no memory");
        assertThat(answerTo("Java heap space").status()).isEqualTo(Status.HEAP_FULL_JSON);
    }

    private static JsonClient.Answer answerTo(String outOfMemory) {
        return JsonClient.Answer.of(Errors.message(Encoding.JSON, 1, new OutOfMemoryError(outOfMemory)));
    }
}

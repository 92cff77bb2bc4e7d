package io.ibid.acceptance;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.peer.platform.Threads;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The instances of one test, which it closes. */
final class Peers implements AutoCloseable {
    /** Set by {@code LiteOnJdk17Test}. */
    static final boolean IS_ENCRYPTED = Boolean.parseBoolean(System.getenv("IBID_TEST_ENCRYPTED"));

    private final Path directory;
    private final List<Ditto> open = new ArrayList<>();

    Peers(Path directory) {
        this.directory = directory;
    }

    Ditto open(String name) {
        Ditto ditto = DittoFactory.create(
                config("shop").persistenceDirectory(directory.resolve(name)).build());
        open.add(ditto);
        return ditto;
    }

    static DittoConfig.Builder config(String databaseId) {
        return new DittoConfig.Builder(databaseId)
                .encryptionKey(
                        IS_ENCRYPTED
                                ? DittoEncryptionKey.raw("k".repeat(32).getBytes(StandardCharsets.US_ASCII))
                                : null);
    }

    static Thread startThread(Runnable task) {
        Thread thread = Threads.daemon("application", task);
        thread.start();
        return thread;
    }

    /** Configures the dialling peers to connect to the listening one, without starting them. */
    static void connect(Ditto listening, Ditto... dialling) throws IOException {
        int port = FreePort.choose();
        listening.updateTransportConfig(config ->
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port));
        for (Ditto ditto : dialling) {
            ditto.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
        }
    }

    static void insert(Ditto ditto, String collection, Map<String, ?> document) {
        ditto.store
                .execute(
                        "INSERT INTO " + collection + " DOCUMENTS (:d) ON ID CONFLICT DO UPDATE", Map.of("d", document))
                .close();
    }

    static int count(Ditto ditto, String collection) throws DittoException {
        try (DittoQueryResult result = ditto.store.execute("SELECT COUNT(*) AS n FROM " + collection)) {
            return result.getItems().getFirst().getValue().get("n").asInt();
        }
    }

    static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        open.forEach(Ditto::close);
    }
}

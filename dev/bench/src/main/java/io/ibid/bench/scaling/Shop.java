package io.ibid.bench.scaling;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticator;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Resources;
import io.ibid.bench.links.LoginWebhook;
import io.ibid.bench.server.BenchServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A new server and its devices in this JVM, for one run of one of the {@link SyncFeatures}. Confined to one thread. */
final class Shop implements AutoCloseable {
    static final String READER = "{\"read\": {\"everything\": true}, \"write\": {\"everything\": false}}";
    static final String WRITER = "{\"read\": {\"everything\": true}, \"write\": {\"everything\": true}}";

    private static final Duration LIMIT = Duration.ofMinutes(1);

    final int size;
    final ServerClient server;
    private final Path folder;
    private final Resources resources = new Resources();

    Shop(Path folder, int size) throws IOException {
        this.folder = folder;
        this.size = size;
        server = resources.add(new ServerClient(folder.resolve("server")));
    }

    /** Opens a device whose user is logged in. Its sync is stopped. */
    Ditto device(String user, String permissions) {
        Ditto device = resources.add(DittoFactory.create(new DittoConfig.Builder(BenchServer.DATABASE)
                .serverConnect(server.url())
                .persistenceDirectory(folder.resolve(user))
                .build()));
        device.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
        auth(device).setExpirationHandler((ditto, secondsLeft) -> CompletableFuture.completedFuture(null));
        logIn(device, user, permissions);
        return device;
    }

    static DittoAuthenticator auth(Ditto device) {
        return Objects.requireNonNull(device.getAuth());
    }

    static void logIn(Ditto device, String user, String permissions) {
        await(auth(device).login(LoginWebhook.tokenOf(user, permissions), LoginWebhook.PROVIDER));
    }

    /** Runs a statement on the server. It may name {@code :orders}. */
    void execute(String statement) throws IOException, InterruptedException {
        Map<String, Object> arguments = statement.contains(":orders") ? orders() : Map.of();
        server.perform(StatementClient.Action.EXECUTE, statement, arguments);
    }

    Map<String, Object> orders() {
        return Map.of("orders", Dataset.orders(size));
    }

    /** Returns the commit. */
    static long write(Ditto device, String statement, Map<String, Object> arguments) {
        return Objects.requireNonNull(device.store.execute(statement, arguments).getCommitId());
    }

    static void await(CompletionStage<?> stage) {
        stage.toCompletableFuture()
                .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    static void await(Semaphore signal) throws InterruptedException {
        if (!signal.tryAcquire(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new BenchmarkFailure("an observer has had no result within a minute");
        }
    }

    /** Polls seldom, because the condition's own cost is measured too. */
    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long startNs = System.nanoTime();
        for (long pauseMs = 20; !condition.getAsBoolean(); pauseMs = Math.min(2 * pauseMs, 1_000)) {
            if (System.nanoTime() - startNs > LIMIT.toNanos()) {
                throw new BenchmarkFailure("not within a minute: " + what);
            }
            Thread.sleep(pauseMs);
        }
    }

    @Override
    public void close() {
        resources.close();
    }
}

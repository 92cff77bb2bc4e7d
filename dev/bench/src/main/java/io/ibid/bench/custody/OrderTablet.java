package io.ibid.bench.custody;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticator;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.links.LoginWebhook;
import io.ibid.bench.server.BenchServer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A logged-in app that takes orders. It uses only the public API of 0.6.0, so that it runs on each release since. One thread. */
public final class OrderTablet implements AutoCloseable {
    private static final long LIMIT_SECONDS = 120;

    public final Ditto ditto;

    /** Gets a permit whenever the open orders change. */
    private final Semaphore changes = new Semaphore(0);

    /** Logs in, and leaves sync stopped. */
    public OrderTablet(Path folder, int serverPort, String user, boolean mayWrite) {
        ditto = DittoFactory.create(new DittoConfig.Builder(BenchServer.DATABASE)
                .serverConnect("http://" + BenchServer.HOST + ":" + serverPort)
                .persistenceDirectory(folder)
                .build());
        ditto.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
        DittoAuthenticator auth = Objects.requireNonNull(ditto.getAuth());
        auth.setExpirationHandler((unused, left) -> CompletableFuture.completedStage(null));
        String token = LoginWebhook.tokenOf(user, """
                {"read": {"everything": true}, "write": {"everything": %b}}""".formatted(mayWrite));
        Throwable failure = auth.login(token, LoginWebhook.PROVIDER)
                .toCompletableFuture()
                .join()
                .exception();
        if (failure != null) {
            ditto.close();
            throw new BenchmarkFailure("the login of " + user + " has failed", failure);
        }
        ditto.store.execute("CREATE INDEX by_status ON orders (status)").close();
        ditto.store.registerObserver("SELECT _id FROM orders WHERE status = 'open'", result -> changes.release());
    }

    public void subscribe() {
        ditto.sync.registerSubscription("SELECT * FROM orders");
    }

    public void take(int order) {
        execute(
                "INSERT INTO orders DOCUMENTS ({'_id': :id, 'status': 'open', 'item': 'tomato juice', 'cents': 450})",
                order);
    }

    /** Returns the commit. */
    public long pay(int order) {
        return execute("UPDATE orders SET status = 'paid' WHERE _id = :id", order);
    }

    private long execute(String statement, int order) {
        try (DittoQueryResult result = ditto.store.execute(statement, Map.of("id", order))) {
            Long commit = result.getCommitId();
            if (commit == null) {
                throw new BenchmarkFailure("this has changed nothing: " + statement);
            }
            return commit;
        }
    }

    public void awaitOpen(int order) throws InterruptedException {
        while (!isOpen(order)) {
            if (!changes.tryAcquire(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new BenchmarkFailure("the order " + order + " has not arrived");
            }
        }
    }

    private boolean isOpen(int order) {
        changes.drainPermits();
        try (DittoQueryResult result = ditto.store.execute(
                "SELECT _id FROM orders WHERE _id = :id AND status = 'open'", Map.of("id", order))) {
            return !result.getItems().isEmpty();
        }
    }

    @Override
    public void close() {
        ditto.close();
    }
}

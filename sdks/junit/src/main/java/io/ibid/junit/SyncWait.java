package io.ibid.junit;

import io.ibid.Ditto;
import io.ibid.DittoQueryResultItem;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One wait of a test for sync, whose steps share a deadline. */
final class SyncWait {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Declares its map, because the tested code may turn strict mode on. */
    private static final String PEERS = "COLLECTION system:sync_peers (lag MAP)";

    static final String CONNECTED = "SELECT last_commit_acked FROM " + PEERS + " WHERE status = 'Connected'";
    static final String ACKNOWLEDGED = CONNECTED + " AND lag.commits = 0";

    private static final int POLL_MS = 5;

    private final long startNs = System.nanoTime();
    private final String failure;
    private final Duration timeout;
    private final Supplier<String> diagnosis;

    /** @param failure what has not happened if the wait fails, such as "The pair has not synced" */
    SyncWait(String failure, Duration timeout, Supplier<String> diagnosis) {
        this.failure = failure;
        this.timeout = timeout;
        this.diagnosis = diagnosis;
    }

    void until(BooleanSupplier isReached) {
        while (!isReached.getAsBoolean()) {
            if (remaining().isNegative()) {
                throw timedOut();
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException e) {
                throw interrupted(e);
            }
        }
    }

    void untilSubscriptionsComplete(Ditto ditto) {
        CompletableFuture<Void> complete =
                ditto.getSync().whenSubscriptionsComplete().toCompletableFuture();
        try {
            complete.get(TimeUnit.NANOSECONDS.convert(remaining()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw timedOut();
        } catch (ExecutionException e) {
            throw new AssertionError(failure + ", because a database was closed", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            complete.cancel(false);
        }
    }

    private Duration remaining() {
        return timeout.minusNanos(System.nanoTime() - startNs);
    }

    private AssertionError timedOut() {
        return new AssertionError("%s within %d ms.%n%s".formatted(failure, timeout.toMillis(), diagnosis.get()));
    }

    private AssertionError interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new AssertionError(failure + ", because the test was interrupted", cause);
    }

    static List<String> diagnosis(Ditto ditto) {
        return Stream.of(
                        "SELECT message, remedy FROM system:sync_diagnosis",
                        "SELECT status, lag, last_error FROM " + PEERS,
                        "SELECT query, state FROM system:sync_subscriptions WHERE state != 'complete'")
                .flatMap(query -> rows(ditto, query).stream())
                .toList();
    }

    /** Returns where a database listens. It takes another port at each start of its sync. */
    static String address(Ditto ditto) {
        return ditto.store
                .execute("SELECT `value`[0] AS address FROM system:transports_info WHERE _id = 'discovery_hint'")
                .getItems()
                .get(0)
                .getValue()
                .get("address")
                .asString();
    }

    /** Only an asynchronous query runs after the asynchronous writes that the test has submitted. */
    static List<String> rows(Ditto ditto, String query) {
        return ditto.getStore().executeRaw(query).toCompletableFuture().join().getItems().stream()
                .map(DittoQueryResultItem::getJsonString)
                .toList();
    }
}

package io.ibid.bench.scaling;

import io.ibid.Ditto;
import io.ibid.DittoChangeListener;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.DittoStoreObserver;
import io.ibid.bench.BenchmarkFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A device on the Java SDK. It subscribes but never syncs, so all of its writes are undelivered. */
final class JavaClient implements StatementClient {
    private final Ditto ditto;
    private final Semaphore results = new Semaphore(0);
    private @Nullable DittoStoreObserver observer;

    JavaClient(Path folder) {
        ditto = DittoFactory.create(
                new DittoConfig.Builder("scaling").persistenceDirectory(folder).build());
    }

    @Override
    public Usage perform(Action action, String statement, Map<String, Object> arguments)
            throws IOException, InterruptedException {
        results.drainPermits();
        try {
            return Usage.of(() -> run(action, statement, arguments));
        } catch (DittoException failure) {
            throw new BenchmarkFailure(String.valueOf(failure.getMessage()), failure);
        }
    }

    private void run(Action action, String statement, Map<String, Object> arguments)
            throws IOException, InterruptedException {
        switch (action) {
            case EXECUTE -> read(ditto.store.execute(statement, arguments));
            case OBSERVE -> {
                DittoChangeListener listener = result -> {
                    read(result);
                    results.release();
                };
                observer = ditto.store.registerObserver(statement, arguments, listener);
                awaitResult();
            }
            case CHANGE -> {
                read(ditto.store.execute(statement, arguments));
                awaitResult();
            }
            case IDLE -> Thread.sleep(IDLE_MS);
            case CANCEL -> Objects.requireNonNull(observer).close();
        }
    }

    private static void read(DittoQueryResult result) {
        result.getItems().forEach(DittoQueryResultItem::materialize);
    }

    private void awaitResult() throws InterruptedException {
        if (!results.tryAcquire(1, TimeUnit.MINUTES)) {
            throw new BenchmarkFailure("the observer has had no result within a minute");
        }
    }

    @Override
    public void close() {
        ditto.close();
    }
}

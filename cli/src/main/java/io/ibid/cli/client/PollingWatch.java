package io.ibid.cli.client;

import io.ibid.cli.client.StatementClient.Watch;
import io.ibid.cli.client.StatementClient.WatchListener;
import io.ibid.transfer.client.StatementResult;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Watches a query over HTTP by polling. Unlike the route {@code store/observe}, this works with every release. */
final class PollingWatch implements Watch {
    private final Supplier<StatementResult> query;
    private final long intervalMs;
    private final WatchListener listener;
    private final CountDownLatch closed = new CountDownLatch(1);

    PollingWatch(Supplier<StatementResult> query, long intervalMs, WatchListener listener) {
        this.query = query;
        this.intervalMs = intervalMs;
        this.listener = listener;
    }

    void start() {
        Thread.ofVirtual().name("ibid-watch").start(this::run);
    }

    private void run() {
        try {
            do {
                look();
            } while (!closed.await(intervalMs, TimeUnit.MILLISECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void look() {
        try (StatementResult result = query.get()) {
            if (closed.getCount() > 0) {
                listener.changed(result);
            }
        } catch (RuntimeException failure) {
            if (closed.getCount() > 0) {
                listener.failed(failure);
            }
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}

package io.ibid.runtime.sync;

import io.ibid.core.env.Logs;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.subscription.Subscriptions;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * A registered subscription. Remote peers send the matching documents while it is open, and closing it keeps the
 * documents that have arrived. Any thread.
 */
public final class Subscription implements AutoCloseable {
    private static final Logger LOG = Logs.of(Subscription.class);

    private final AtomicBoolean closed = new AtomicBoolean();
    private final Runnable cancel;

    private Subscription(Runnable cancel) {
        this.cancel = cancel;
    }

    /** @throws io.ibid.core.error.IbidException {@code query/unsupported} beyond the limits of subscriptions */
    public static Subscription open(
            Subscriptions subscriptions, Executor loop, SubscriptionQuery query, Priority priority, String text) {
        query.warnings().forEach(warning -> LOG.warn("{}: {}", warning, text));
        subscriptions.admit(query, priority);
        loop.execute(() -> subscriptions.add(query, priority));
        return new Subscription(() -> {
            loop.execute(() -> subscriptions.remove(query, priority));
            subscriptions.release(query, priority);
        });
    }

    public boolean isClosed() {
        return closed.get();
    }

    /** Idempotent. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            cancel.run();
        }
    }
}

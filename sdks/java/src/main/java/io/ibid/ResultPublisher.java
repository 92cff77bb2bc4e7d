package io.ibid;

import io.ibid.core.platform.AboveApi26;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the transformed results of a query as a reactive stream. Each subscriber gets an observer of its own at its
 * first request, and receives the newest result whenever it has requested one. The stream completes when the database
 * is closed.
 */
@AboveApi26("Only an app that asks for a Flow.Publisher loads it")
final class ResultPublisher<R> implements Flow.Publisher<R> {
    private final StoreObservers observers;
    private final String query;
    private final @Nullable Map<String, ?> arguments;
    private final DittoQueryResultHandler<R> transform;

    private ResultPublisher(
            StoreObservers observers,
            String query,
            @Nullable Map<String, ?> arguments,
            DittoQueryResultHandler<R> transform) {
        this.observers = observers;
        this.query = query;
        this.arguments = arguments;
        this.transform = transform;
    }

    /** Returns the interface, so that verifying the caller does not load it. */
    static <R> Flow.Publisher<R> of(
            StoreObservers observers,
            String query,
            @Nullable Map<String, ?> arguments,
            DittoQueryResultHandler<R> transform) {
        return new ResultPublisher<>(observers, query, arguments, transform);
    }

    @Override
    public void subscribe(Flow.Subscriber<? super R> subscriber) {
        Objects.requireNonNull(subscriber, "subscriber");
        Subscription subscription = new Subscription(subscriber);
        observers.opened(subscription);
        subscriber.onSubscribe(subscription);
    }

    /**
     * The subscription of one subscriber. Signals are serial because the observer's deliveries are. The lock guards the
     * fields, and is not held during a signal.
     */
    final class Subscription implements Flow.Subscription, StoreObservers.ResultStream {
        private final Flow.Subscriber<? super R> subscriber;
        private long wanted;
        private boolean started;
        private boolean over;
        private @Nullable Runnable next;
        private @Nullable DittoStoreObserver observer;

        private Subscription(Flow.Subscriber<? super R> subscriber) {
            this.subscriber = subscriber;
        }

        @Override
        public void request(long n) {
            if (n <= 0) {
                fail(new IllegalArgumentException("Subscription.request needs a positive number, not " + n));
                return;
            }
            Runnable signal = null;
            boolean starts;
            synchronized (this) {
                wanted = wanted > Long.MAX_VALUE - n ? Long.MAX_VALUE : wanted + n;
                starts = !started && !over;
                started |= starts;
                if (!starts) {
                    signal = next;
                    next = null;
                }
            }
            if (starts) {
                start();
            } else if (signal != null) {
                signal.run();
            }
        }

        private void start() {
            try {
                DittoStoreObserver registered = observers.register(
                        query, arguments, (execution, signal) -> deliver(DittoQueryResult.of(execution), signal));
                boolean cancelled;
                synchronized (this) {
                    observer = registered;
                    cancelled = over;
                }
                if (cancelled) {
                    registered.cancel();
                }
            } catch (DittoException e) {
                fail(e);
            }
        }

        private void deliver(DittoQueryResult result, Runnable signal) {
            synchronized (this) {
                if (over) {
                    return;
                }
                wanted--;
            }
            try {
                subscriber.onNext(transform.onResult(result));
            } catch (Throwable e) { // the application's code has thrown, so the stream ends with that failure
                fail(e);
                return;
            }
            boolean more;
            synchronized (this) {
                more = wanted > 0;
                next = more ? null : signal;
            }
            if (more) {
                signal.run();
            }
        }

        @Override
        public void cancel() {
            end();
        }

        /** Ends the subscription. Returns false if it had already ended. */
        private boolean end() {
            DittoStoreObserver registered;
            synchronized (this) {
                if (over) {
                    return false;
                }
                over = true;
                registered = observer;
            }
            observers.closed(this);
            if (registered != null) {
                registered.cancel();
            }
            return true;
        }

        private void fail(Throwable cause) {
            if (end()) {
                subscriber.onError(cause);
            }
        }

        @Override
        public void complete() {
            if (end()) {
                subscriber.onComplete();
            }
        }
    }
}

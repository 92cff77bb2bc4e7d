package io.ibid.peer.sdk;

import io.ibid.core.env.Logs;
import io.ibid.core.platform.AboveApi26;
import io.ibid.runtime.watch.Watched;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports the changes of states to the application's listeners. Each listener is called by one callback thread at a
 * time, and receives only the newest state. Thread-safe.
 */
public final class Watches implements AutoCloseable {
    private static final Logger LOG = Logs.of("io.ibid.observers");

    private final Stages stages;
    private final Executor loop;
    private final Set<Watch<?>> watches = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    public Watches(Stages stages, Executor loop) {
        this.stages = stages;
        this.loop = loop;
    }

    /** Receives a changed state. */
    public interface Listener<T> {
        void changed(T state) throws Exception;
    }

    /** Cancels a watch. Idempotent. */
    public interface Handle {
        void cancel();
    }

    /** Passes each state to a listener on the loop, as {@link Watched#watch} does. Loop only. */
    public interface Source<S> {
        Watched.Registration watch(Consumer<S> listener);
    }

    /**
     * Calls the listener with the state soon, and again whenever it changes.
     *
     * @param convert runs on the callback thread
     */
    public <S, T> Handle watch(Source<S> states, Function<S, T> convert, Listener<? super T> listener) {
        return new Watch<T>(listener, () -> true, () -> {}).start(states, convert);
    }

    /**
     * Publishes the states as a reactive stream. A subscriber receives the newest state when it has requested one and
     * the state has changed.
     */
    public <S, T> Flow.Publisher<T> publisher(Source<S> states, Function<S, T> convert) {
        return new Publishers().of(states, convert);
    }

    @AboveApi26("Only an app that asks for a Flow.Publisher loads it")
    private final class Publishers {
        <S, T> Flow.Publisher<T> of(Source<S> states, Function<S, T> convert) {
            return subscriber -> {
                Objects.requireNonNull(subscriber, "subscriber");
                AtomicLong wanted = new AtomicLong();
                Watch<T> watch = new Watch<>(
                        next -> {
                            wanted.updateAndGet(count -> count == Long.MAX_VALUE ? count : count - 1);
                            subscriber.onNext(next);
                        },
                        () -> wanted.get() > 0,
                        subscriber::onComplete);
                subscriber.onSubscribe(new Flow.Subscription() {
                    @Override
                    public void request(long count) {
                        if (count <= 0) {
                            watch.cancel();
                            subscriber.onError(new IllegalArgumentException("requested " + count + " elements"));
                        } else {
                            wanted.updateAndGet(before -> before + count < 0 ? Long.MAX_VALUE : before + count);
                            watch.deliverSoon();
                        }
                    }

                    @Override
                    public void cancel() {
                        watch.cancel();
                    }
                });
                watch.start(states, convert);
            };
        }
    }

    /** Cancels all watches, and completes their streams. */
    @Override
    public void close() {
        // The flag is set first, so that a watch that the iteration misses sees it when it starts.
        isClosed = true;
        watches.forEach(Watch::complete);
    }

    private final class Watch<T> implements Handle {
        private final Listener<? super T> listener;
        private final BooleanSupplier hasDemand;
        private final Runnable onComplete;

        /** The state that waits for the listener; null if there is none. */
        private final AtomicReference<@Nullable Supplier<T>> newest = new AtomicReference<>();

        private final AtomicBoolean isDelivering = new AtomicBoolean();
        private final AtomicBoolean isCancelled = new AtomicBoolean();
        private @Nullable T delivered;

        /** Loop only. */
        private Watched.Registration registration = () -> {};

        Watch(Listener<? super T> listener, BooleanSupplier hasDemand, Runnable onComplete) {
            this.listener = listener;
            this.hasDemand = hasDemand;
            this.onComplete = onComplete;
        }

        <S> Handle start(Source<S> states, Function<S, T> convert) {
            watches.add(this);
            if (isClosed) {
                complete();
            }
            if (isCancelled.get()) { // a subscriber may cancel before its watch starts
                watches.remove(this);
            }
            loop.execute(() -> {
                if (!isCancelled.get()) {
                    registration = states.watch(state -> {
                        newest.set(() -> convert.apply(state));
                        deliverSoon();
                    });
                }
            });
            return this;
        }

        void deliverSoon() {
            if (!isCancelled.get()
                    && newest.get() != null
                    && hasDemand.getAsBoolean()
                    && isDelivering.compareAndSet(false, true)) {
                stages.callback(this::deliver);
            }
        }

        private void deliver() {
            try {
                Supplier<T> state = hasDemand.getAsBoolean() ? newest.getAndSet(null) : null;
                T now = state == null ? null : state.get();
                if (now != null && !now.equals(delivered) && !isCancelled.get()) {
                    delivered = now;
                    listener.changed(now);
                }
            } catch (Throwable e) { // thrown by the application's code, so the watch continues
                LOG.error("A listener failed", e);
                Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
                if (handler != null) {
                    handler.uncaughtException(Thread.currentThread(), e);
                }
            } finally {
                isDelivering.set(false);
                deliverSoon();
            }
        }

        @Override
        public void cancel() {
            if (isCancelled.compareAndSet(false, true)) {
                release();
            }
        }

        /** Cancels the watch, and completes its stream unless it was already cancelled. */
        private void complete() {
            if (isCancelled.compareAndSet(false, true)) {
                release();
                onComplete.run();
            }
        }

        private void release() {
            watches.remove(this);
            loop.execute(() -> registration.cancel());
        }
    }
}

package io.ibid.peer.sdk;

import static io.ibid.runtime.threshold.SdkThreshold.IDLE_THREAD_MS;

import io.ibid.core.env.Logs;
import io.ibid.core.platform.AboveApi26;
import io.ibid.peer.platform.Threads;
import io.ibid.runtime.watch.Watched;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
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
    private final ScheduledThreadPoolExecutor ticks;
    private final Set<Watch<?>> watches = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    public Watches(String name, Stages stages, Executor loop) {
        this.stages = stages;
        this.loop = loop;
        this.ticks = new ScheduledThreadPoolExecutor(1, Threads.daemons(name + "-watches"));
        ticks.setRemoveOnCancelPolicy(true);
        ticks.setKeepAliveTime(IDLE_THREAD_MS.value(), TimeUnit.MILLISECONDS);
        ticks.allowCoreThreadTimeOut(true);
    }

    /** Receives a changed state. */
    public interface Listener<T> {
        void changed(T state) throws Exception;
    }

    /** Cancels a watch. Idempotent. */
    public interface Handle {
        void cancel();
    }

    /** Offers a watch the states, each as a function that a callback thread evaluates. */
    private interface Source<T> {
        Handle start(Consumer<Supplier<? extends T>> offer);
    }

    /**
     * Calls the listener with the state soon, and again whenever it changes.
     *
     * @param convert runs on the callback thread
     */
    public <S, T> Handle watch(
            Watched<S> state, Function<? super S, ? extends T> convert, Listener<? super T> listener) {
        return new Watch<T>(listener, () -> true, () -> {}).start(notified(state, convert));
    }

    /** Watches a state that has no owner who could report its changes. */
    public <T> Handle watch(long everyMs, Supplier<? extends T> state, Listener<? super T> listener) {
        return new Watch<T>(listener, () -> true, () -> {}).start(polled(everyMs, state));
    }

    /**
     * Publishes the states as a reactive stream. A subscriber receives the newest state when it has requested one and
     * the state has changed.
     */
    public <S, T> Flow.Publisher<T> publisher(Watched<S> state, Function<? super S, ? extends T> convert) {
        return new Publishers().of(notified(state, convert));
    }

    /** Publishes a state that has no owner who could report its changes. */
    public <T> Flow.Publisher<T> publisher(long everyMs, Supplier<? extends T> state) {
        return new Publishers().of(polled(everyMs, state));
    }

    private <S, T> Source<T> notified(Watched<S> state, Function<? super S, ? extends T> convert) {
        return offer -> {
            AtomicReference<Watched.Registration> registration = new AtomicReference<>(() -> {});
            loop.execute(() -> registration.set(state.watch(now -> offer.accept(() -> convert.apply(now)))));
            return () -> loop.execute(
                    () -> Objects.requireNonNull(registration.get()).cancel());
        };
    }

    private <T> Source<T> polled(long everyMs, Supplier<? extends T> state) {
        return offer -> {
            Future<?> timer =
                    ticks.scheduleWithFixedDelay(() -> offer.accept(state), 0, everyMs, TimeUnit.MILLISECONDS);
            return () -> timer.cancel(false);
        };
    }

    @AboveApi26("Only an app that asks for a Flow.Publisher loads it")
    private final class Publishers {
        <T> Flow.Publisher<T> of(Source<T> source) {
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
                watch.start(source);
            };
        }
    }

    /** Cancels all watches, and completes their streams. */
    @Override
    public void close() {
        // The flag is set first, so that a watch that the iteration misses sees it when it starts.
        isClosed = true;
        watches.forEach(Watch::complete);
        ticks.shutdownNow();
    }

    private final class Watch<T> implements Handle {
        private final Listener<? super T> listener;
        private final BooleanSupplier hasDemand;
        private final Runnable onComplete;

        /** The state that waits for the listener; null if there is none. */
        private final AtomicReference<@Nullable Supplier<? extends T>> newest = new AtomicReference<>();

        private final AtomicBoolean isDelivering = new AtomicBoolean();
        private final AtomicBoolean isCancelled = new AtomicBoolean();
        private volatile Handle source = () -> {};
        private @Nullable T delivered;

        Watch(Listener<? super T> listener, BooleanSupplier hasDemand, Runnable onComplete) {
            this.listener = listener;
            this.hasDemand = hasDemand;
            this.onComplete = onComplete;
        }

        Handle start(Source<T> states) {
            watches.add(this);
            try {
                if (isClosed) {
                    complete();
                } else {
                    source = states.start(this::offer);
                }
            } catch (RejectedExecutionException closedMeanwhile) {
                complete();
            }
            if (isCancelled.get()) {
                release();
            }
            return this;
        }

        private void offer(Supplier<? extends T> state) {
            newest.set(state);
            deliverSoon();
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
                T now = hasDemand.getAsBoolean() ? takeNewest() : null;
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

        /** A read that races with the database's close may fail, and on Android an uncaught exception would end the app. */
        private @Nullable T takeNewest() {
            Supplier<? extends T> state = newest.getAndSet(null);
            try {
                return state == null ? null : state.get();
            } catch (RuntimeException e) {
                if (isCancelled.get()) {
                    return null;
                }
                throw e;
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
            source.cancel();
        }
    }
}

package io.ibid.peer.sdk;

import static io.ibid.runtime.threshold.SdkThreshold.IDLE_THREAD_MS;

import io.ibid.core.env.Logs;
import io.ibid.core.platform.AboveApi26;
import io.ibid.peer.platform.Threads;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Polls states, and reports their changes to listeners. Each listener is called by one callback thread at a time, and
 * receives only the newest state. Thread-safe.
 */
public final class Watches implements AutoCloseable {
    private static final Logger LOG = Logs.of("io.ibid.observers");

    private final Stages stages;
    private final ScheduledThreadPoolExecutor ticks;
    private final Set<Watch<?>> watches = ConcurrentHashMap.newKeySet();

    public Watches(String name, Stages stages) {
        this.stages = stages;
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

    /** Calls the listener with the state soon, and again whenever it changes. */
    public <T> Handle watch(long everyMs, Supplier<? extends T> state, Listener<? super T> listener) {
        return start(everyMs, new Watch<T>(state, listener, () -> true));
    }

    private <T> Handle start(long everyMs, Watch<T> watch) {
        watches.add(watch);
        try {
            watch.timer = ticks.scheduleWithFixedDelay(watch::schedulePoll, 0, everyMs, TimeUnit.MILLISECONDS)::cancel;
        } catch (RejectedExecutionException closed) {
            watch.complete();
        }
        if (watch.cancelled.get()) {
            watch.timer.cancel(false);
        }
        return watch;
    }

    /**
     * Publishes the states as a reactive stream. A subscriber receives the newest state when it has requested one and
     * the state has changed.
     */
    public <T> Flow.Publisher<T> publisher(long everyMs, Supplier<? extends T> state) {
        return new Publishers().of(everyMs, state);
    }

    @AboveApi26("Only an app that asks for a Flow.Publisher loads it")
    private final class Publishers {
        <T> Flow.Publisher<T> of(long everyMs, Supplier<? extends T> state) {
            return subscriber -> {
                Objects.requireNonNull(subscriber, "subscriber");
                AtomicLong wanted = new AtomicLong();
                Watch<T> watch = new Watch<>(
                        state,
                        next -> {
                            wanted.updateAndGet(count -> count == Long.MAX_VALUE ? count : count - 1);
                            subscriber.onNext(next);
                        },
                        () -> wanted.get() > 0);
                watch.ended = subscriber::onComplete;
                subscriber.onSubscribe(new Flow.Subscription() {
                    @Override
                    public void request(long count) {
                        if (count <= 0) {
                            watch.cancel();
                            subscriber.onError(new IllegalArgumentException("requested " + count + " elements"));
                        } else {
                            wanted.updateAndGet(before -> before + count < 0 ? Long.MAX_VALUE : before + count);
                        }
                    }

                    @Override
                    public void cancel() {
                        watch.cancel();
                    }
                });
                start(everyMs, watch);
            };
        }
    }

    /** Cancels all watches, and completes their streams. */
    @Override
    public void close() {
        // The timer stops first, so that a watch that the loop misses is rejected in start().
        ticks.shutdownNow();
        watches.forEach(Watch::complete);
    }

    /** Cancels a scheduled poll. */
    private interface Timer {
        boolean cancel(boolean interrupts);
    }

    private final class Watch<T> implements Handle {
        private final Supplier<? extends T> state;
        private final Listener<? super T> listener;
        private final Supplier<Boolean> wants;
        private final AtomicBoolean busy = new AtomicBoolean();
        private final AtomicBoolean cancelled = new AtomicBoolean();
        private volatile Timer timer = interrupts -> false;
        private volatile Runnable ended = () -> {};
        private @Nullable T last;

        Watch(Supplier<? extends T> state, Listener<? super T> listener, Supplier<Boolean> wants) {
            this.state = state;
            this.listener = listener;
            this.wants = wants;
        }

        private void schedulePoll() {
            if (!cancelled.get() && wants.get() && busy.compareAndSet(false, true)) {
                stages.callback(this::poll);
            }
        }

        /**
         * Polls the state. A poll that races with the database's close may fail, and on Android an uncaught exception
         * would end the app.
         */
        private @Nullable T stateUnlessCancelled() {
            try {
                return state.get();
            } catch (RuntimeException e) {
                if (cancelled.get()) {
                    return null;
                }
                throw e;
            }
        }

        private void poll() {
            try {
                T now = stateUnlessCancelled();
                if (now != null && !now.equals(last) && !cancelled.get()) {
                    last = now;
                    listener.changed(now);
                }
            } catch (Throwable e) { // thrown by the application's code, so the watch continues
                LOG.error("A listener failed", e);
                Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
                if (handler != null) {
                    handler.uncaughtException(Thread.currentThread(), e);
                }
            } finally {
                busy.set(false);
            }
        }

        @Override
        public void cancel() {
            stop();
        }

        /** Cancels the watch, and completes its stream unless it was already cancelled. */
        private void complete() {
            if (stop()) {
                ended.run();
            }
        }

        /** Returns whether this call stopped the watch. */
        private boolean stop() {
            if (!cancelled.compareAndSet(false, true)) {
                return false;
            }
            watches.remove(this);
            timer.cancel(false);
            return true;
        }
    }
}

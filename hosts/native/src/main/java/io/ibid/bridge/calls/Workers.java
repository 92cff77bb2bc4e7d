package io.ibid.bridge.calls;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.Threads;
import io.ibid.runtime.Engine;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.SetterOrder;
import io.ibid.runtime.threshold.SdkThreshold;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The threads on which the calls of one database block. They start on demand, and end when idle. Loop only, except for
 * {@link #close}.
 */
final class Workers {
    private static final Logger LOG = Logs.of(Workers.class);
    private static final int FILE_THREADS = 4;

    private final Executor loop;
    private final Timers timers;
    private final SetterOrder order;
    private final ExecutorService settings;
    private final ExecutorService files;
    private final ExecutorService polls;

    Workers(Engine engine, SetterOrder order) {
        String name = "ibid-" + engine.database().databaseId();
        this.loop = engine.loop();
        this.timers = engine.env().timers();
        this.order = order;
        this.settings = newPool(name + "-settings", 1);
        this.files = newPool(name + "-files", FILE_THREADS);
        this.polls = newPool(name + "-watches", 1);
    }

    private static ExecutorService newPool(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                SdkThreshold.IDLE_THREAD_MS.value(),
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                Threads.daemons(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Returns the thread on which setters block. */
    Executor settings() {
        return settings;
    }

    /** Runs a getter after all earlier setters, and replies with its value. */
    void get(Call request, Supplier<Value> getter) {
        AtomicReference<Value> value = new AtomicReference<>(Value.NULL);
        setThen(request, () -> value.set(getter.get()), () -> request.reply(Objects.requireNonNull(value.get())));
    }

    /** Runs a setter after all earlier ones, also if its request is cancelled, and replies with null. */
    void set(Call request, Runnable setter) {
        setThen(request, setter, () -> request.reply(Value.NULL));
    }

    /** Runs a setter after all earlier ones, and then a task on the loop. A failure of the setter fails the call. */
    void setThen(Call call, Runnable setter, Runnable then) {
        order.add(offLoop(setter), failure -> {
            try {
                if (failure == null) {
                    then.run();
                } else {
                    call.fail(failure);
                }
            } catch (RuntimeException | Error e) {
                call.fail(e);
            }
        });
    }

    /** Runs a setter that no call waits for, after all earlier ones. */
    void post(Runnable setter) {
        order.add(offLoop(setter), failure -> {
            if (failure != null) {
                LOG.error("Applying a changed setting failed", failure);
            }
        });
    }

    private SetterOrder.Setter offLoop(Runnable setter) {
        return done -> settings.execute(() -> {
            try {
                setter.run();
                loop.execute(() -> done.accept(null));
            } catch (RuntimeException | Error e) {
                loop.execute(() -> done.accept(e));
            }
        });
    }

    /** Runs work with files, in no order, and passes its result to a task on the loop. A failure fails the call. */
    <T> void useFiles(Call request, Supplier<T> work, Consumer<T> done) {
        run(files, request, work, done);
    }

    /** Reads a source off the loop, at once and after each interval, and sends a watch its changes. */
    void watch(Call watch, long intervalMs, Supplier<Value> source) {
        Poll poll = new Poll(watch, intervalMs, source);
        poll.read();
        watch.onCancel(poll::cancel);
    }

    private <T> void run(Executor pool, Call call, Supplier<T> work, Consumer<T> done) {
        pool.execute(() -> {
            try {
                T result = work.get();
                onLoop(call, () -> done.accept(result));
            } catch (RuntimeException | Error e) {
                loop.execute(() -> call.fail(e));
            }
        });
    }

    /** A failure, such as a full heap, must not reach the loop, which would take it for a broken invariant. */
    private void onLoop(Call call, Runnable task) {
        loop.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                call.fail(e);
            }
        });
    }

    /**
     * Waits for the queued setters, so that a logout that was sent before closing takes effect. The calls must be
     * cancelled, and the loop must still run. Work with files fails once the database is closed.
     */
    void close() throws InterruptedException {
        polls.shutdown();
        files.shutdown();
        CountDownLatch idle = new CountDownLatch(1);
        loop.execute(() -> order.whenIdle(idle::countDown));
        if (!idle.await(SdkThreshold.CLOSE_DRAIN_MS.value(), TimeUnit.MILLISECONDS)) {
            LOG.warn("Closing the database cancels the changes of settings that are still running");
        }
        settings.shutdownNow();
    }

    private final class Poll {
        private final Call watch;
        private final long intervalMs;
        private final Supplier<Value> source;
        private Value sent = Value.MISSING;
        private Timers.Timer timer = () -> {};
        private boolean isCancelled;

        Poll(Call watch, long intervalMs, Supplier<Value> source) {
            this.watch = watch;
            this.intervalMs = intervalMs;
            this.source = source;
        }

        void read() {
            run(polls, watch, source, value -> {
                if (!isCancelled) {
                    if (!value.equals(sent)) {
                        sent = value;
                        watch.emit(value);
                    }
                    timer = timers.after(intervalMs, this::read);
                }
            });
        }

        void cancel() {
            isCancelled = true;
            timer.cancel();
        }
    }
}

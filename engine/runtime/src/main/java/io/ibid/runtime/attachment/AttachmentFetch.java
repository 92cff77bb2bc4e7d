package io.ibid.runtime.attachment;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.fetch.FetchListener;
import io.ibid.core.attachment.store.Blob;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One fetch of an application. It calls its observer on an executor, one call at a time: with the newest progress at
 * most every 100 ms, and then with the outcome. A slow observer skips progress, and delays no transfer. Any thread.
 */
public final class AttachmentFetch implements AutoCloseable {
    private static final Logger LOG = Logs.of(AttachmentFetch.class);
    private static final long PROGRESS_EVERY_MS = 100;

    /** Receives any number of progress reports, and then at most one outcome. */
    public interface Observer {
        void progress(long bytes, long length) throws Exception;

        /** The blob is complete. The observer must close it. */
        void completed(PinnedBlob blob) throws Exception;

        /** No document refers to the blob any more. */
        void deleted() throws Exception;

        void failed(Throwable cause);
    }

    /** One call of the observer. */
    private interface Event {
        void deliver() throws Exception;
    }

    /** @param discard runs in place of the event if the fetch was closed first */
    private record Outcome(Event event, Runnable discard) {}

    private final Attachments attachments;
    private final Executor loop;
    private final Timers timers;
    private final AttachmentId id;
    private final Executor deliveries;
    private final Observer observer;
    private final Listener listener = new Listener();

    // The events that the observer has yet to receive.
    private final AtomicReference<@Nullable Event> progress = new AtomicReference<>();
    private final AtomicReference<@Nullable Outcome> outcome = new AtomicReference<>();

    /** Counts the signals that no delivery has handled yet. A delivery is queued or running while this is positive. */
    private final AtomicInteger signals = new AtomicInteger();

    private final AtomicBoolean isClosed = new AtomicBoolean();

    AttachmentFetch(
            Attachments attachments,
            Executor loop,
            Timers timers,
            AttachmentId id,
            Executor deliveries,
            Observer observer) {
        this.attachments = attachments;
        this.loop = loop;
        this.timers = timers;
        this.id = id;
        this.deliveries = deliveries;
        this.observer = observer;
    }

    /** Loop only. */
    void start(long length) {
        timers.assertOnLoop();
        try {
            attachments.fetch(id, length, listener);
        } catch (IbidException unreadable) {
            attachments.cancel(id, listener);
            listener.failed(unreadable);
        }
    }

    private void signal() {
        if (signals.getAndIncrement() == 0) {
            deliveries.execute(this::deliver);
        }
    }

    /** Delivers one event and frees its thread, so that a long fetch cannot keep the others waiting. */
    private void deliver() {
        int handled = signals.get();
        Event newest = progress.getAndSet(null);
        Outcome end = outcome.getAndSet(null);
        if (end != null && isClosed.compareAndSet(false, true)) {
            run(end.event());
        } else if (end != null) {
            end.discard().run();
        } else if (newest != null && !isClosed.get()) {
            run(newest);
        }
        if (signals.addAndGet(-handled) > 0) {
            deliveries.execute(this::deliver);
        }
    }

    private static void run(Event event) {
        try {
            event.deliver();
        } catch (Throwable e) { // the application's code has failed, and the fetch continues
            LOG.error("An attachment fetch handler threw an exception", e);
        }
    }

    /** Returns whether the fetch was closed, or its observer has received the outcome. */
    public boolean isClosed() {
        return isClosed.get();
    }

    /** Ends the fetch. No call of the observer begins afterwards. Idempotent. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            loop.execute(() -> attachments.cancel(id, listener));
        }
    }

    /** Receives the core's events on the loop. */
    private final class Listener implements FetchListener {
        /** Runs while further progress is held back. */
        private Timers.@Nullable Timer pause;

        @Override
        public void progress(long bytes, long length) {
            progress.set(() -> observer.progress(bytes, length));
            if (pause == null) {
                reportProgress();
            }
        }

        private void reportProgress() {
            pause = null;
            if (progress.get() != null) {
                pause = timers.after(PROGRESS_EVERY_MS, this::reportProgress);
                signal();
            }
        }

        @Override
        public void completed(Blob blob) {
            PinnedBlob pinned = new PinnedBlob(blob, attachments, loop);
            end(() -> observer.completed(pinned), pinned::close);
        }

        @Override
        public void deleted() {
            end(observer::deleted, () -> {});
        }

        @Override
        public void failed(Throwable cause) {
            end(() -> observer.failed(cause), () -> {});
        }

        private void end(Event event, Runnable discard) {
            if (pause != null) {
                pause.cancel();
            }
            outcome.set(new Outcome(event, discard));
            signal();
        }
    }
}

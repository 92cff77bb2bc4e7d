package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.READ_AHEAD_BYTES;
import static io.ibid.cluster.objects.store.ObjectThreshold.READ_AHEAD_REQUESTS;
import static io.ibid.cluster.objects.store.ObjectThreshold.READ_AHEAD_SLOW_MS;

import io.ibid.cluster.objects.store.SealedFiles.Listed;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads sealed files in a given order, and prefetches their parts in parallel. A failure is thrown only when the reader
 * reaches it. Confined to one thread, which alone uses the iterator.
 *
 * <p>The window of prefetched bytes grows and shrinks like TCP's congestion window. On a slow link, the requests of a
 * full window would share the bandwidth, and all time out.
 */
public final class ReadAhead implements AutoCloseable {
    /** A smaller part counts as this large, which bounds the number of parts in the window. */
    private static final long MIN_PART_BYTES = 64 << 10;

    private static final long FIRST_WINDOW_BYTES = 4 << 20;

    private final SealedFiles files;
    private final Iterator<Listed> order;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            READ_AHEAD_REQUESTS.intValue(),
            READ_AHEAD_REQUESTS.intValue(),
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("ibid-read-ahead-", 1).factory());

    /** The files that {@link #next} has not returned yet. Only the last one can have parts that are not requested. */
    private final Deque<Prefetch> upcoming = new ArrayDeque<>();

    /** The file that {@link #next} has returned last. */
    private @Nullable Prefetch current;

    /** What the iterator has thrown. It takes the place of the file after {@link #upcoming}. */
    private @Nullable RuntimeException orderFailure;

    private long windowBytes = READ_AHEAD_BYTES.cap(FIRST_WINDOW_BYTES);

    /** The size of the parts that are requested, and that the reader has not taken. */
    private long heldBytes;

    private record Part(byte[] content, long elapsedMs) {}

    public ReadAhead(SealedFiles files, Iterator<Listed> order) {
        this.files = files;
        this.order = order;
    }

    /**
     * Returns the stream of the next file, which behaves like that of {@link SealedFiles#open(Listed)}. The previous
     * stream becomes unusable, and need not have been read to its end.
     *
     * @throws NoSuchElementException after the last file
     */
    public InputStream next() {
        discardCurrent();
        fillWindow();
        current = upcoming.pollFirst();
        if (current == null) {
            throw orderFailure != null ? orderFailure : new NoSuchElementException("all files have been read");
        }
        return current;
    }

    private void discardCurrent() {
        if (current != null) {
            current.discard();
            current = null;
        }
    }

    private void fillWindow() {
        for (Prefetch file = firstUnrequested(); file != null; file = firstUnrequested()) {
            if (heldBytes > 0 && heldBytes + file.partBytes > windowBytes) {
                return;
            }
            file.requestPart();
        }
    }

    /** Returns the first file with a part that is not requested, or null if the order has no more. */
    private @Nullable Prefetch firstUnrequested() {
        Prefetch latest = upcoming.isEmpty() ? current : upcoming.getLast();
        if (latest != null && latest.requested < latest.file.parts()) {
            return latest;
        }
        try {
            if (orderFailure == null && order.hasNext()) {
                upcoming.addLast(new Prefetch(order.next()));
                return upcoming.getLast();
            }
        } catch (RuntimeException e) {
            orderFailure = e;
        }
        return null;
    }

    /** One file, and the requests for its parts. */
    private final class Prefetch extends PartStream {
        final Listed file;

        /** An upper bound of the size of a part. All but the last two are full. */
        final long partBytes;

        /** How many parts have been requested, including those that the reader has taken. */
        int requested;

        private final Deque<Future<Part>> pending = new ArrayDeque<>();

        Prefetch(Listed file) {
            this.file = file;
            this.partBytes = Math.max(MIN_PART_BYTES, file.bytes() / Math.max(1, file.parts() - 2));
        }

        void requestPart() {
            int number = requested++;
            heldBytes += partBytes;
            READ_AHEAD_REQUESTS.observe(!threads.getQueue().isEmpty());
            pending.addLast(threads.submit(() -> {
                long startNanos = System.nanoTime();
                byte[] content = files.readPart(file, number);
                return new Part(content, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            }));
        }

        @Override
        byte @Nullable [] nextPart() {
            if (current != this) {
                throw new IllegalStateException("the stream of " + file.name() + " is no longer the current one");
            }
            if (pending.isEmpty()) {
                assert requested == file.parts() : "the window always has room for the reader's next part";
                return null;
            }
            Part part = await(pending.getFirst());
            Future<Part> unused = pending.removeFirst();
            heldBytes -= partBytes;
            windowBytes = READ_AHEAD_SLOW_MS.isReachedBy(part.elapsedMs())
                    ? windowBytes / 2
                    : READ_AHEAD_BYTES.cap(windowBytes + partBytes);
            fillWindow();
            return part.content();
        }

        private Part await(Future<Part> request) {
            try {
                return request.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Error error) {
                    throw error;
                }
                throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IbidException(
                        ErrorCode.STORE_CLOSED, "the transfer of " + file.name() + " was interrupted", e);
            }
        }

        void discard() {
            pending.forEach(request -> request.cancel(true));
            heldBytes -= pending.size() * partBytes;
            pending.clear();
        }
    }

    /** Cancels the requests in flight. */
    @Override
    public void close() {
        threads.shutdownNow();
        discardCurrent();
        upcoming.clear();
    }
}

package io.ibid.bench.server;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;

/**
 * Runs the sessions of a fleet on one thread, which takes half the processor time of one thread per session. Reading
 * has priority over responding, because a real device does not wait for the responses of other devices before it sees a
 * document. Thread-safe.
 */
final class Poller implements AutoCloseable {
    private static final long TICK_MS = 200;
    private static final int RESPONSES_PER_TURN = 16;

    /** Called on the poller's thread. An exception ends the session. */
    interface Session {
        /** Handles at least one message, and all that it has buffered. */
        void onReadable() throws IOException;

        /** Sends the responses to the messages that it has handled. */
        void flush() throws IOException;

        void onTick(long nowMs) throws IOException;
    }

    private record Entry(SocketChannel channel, Session session, CompletableFuture<Void> end) {}

    private interface Step {
        void run(Entry entry) throws IOException;
    }

    private final Selector selector = Selector.open();
    private final Queue<Entry> added = new ConcurrentLinkedQueue<>();
    private final Queue<Entry> responding = new ArrayDeque<>();
    private final Thread thread =
            Thread.ofPlatform().name("bench-poller").daemon().unstarted(this::poll);

    Poller() throws IOException {
        thread.start();
    }

    static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    /** Blocks while the session runs, and throws the exception that ended it. The caller closes the channel. */
    void run(SocketChannel channel, Session session) throws IOException {
        Entry entry = new Entry(channel, session, new CompletableFuture<>());
        channel.configureBlocking(false);
        added.add(entry);
        selector.wakeup();
        try {
            entry.end.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the device was stopped");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException fault) {
                throw fault;
            }
            throw new IOException(e.getCause());
        }
    }

    private void poll() {
        try (selector) {
            for (long tickAtMs = nowMs(); !Thread.currentThread().isInterrupted(); ) {
                if (responding.isEmpty()) {
                    selector.select(this::read, TICK_MS);
                } else {
                    selector.selectNow(this::read);
                }
                for (int i = 0; i < RESPONSES_PER_TURN && !responding.isEmpty(); i++) {
                    step(responding.remove(), entry -> entry.session.flush());
                }
                for (Entry next = added.poll(); next != null; next = added.poll()) {
                    step(next, entry -> entry.channel.register(selector, SelectionKey.OP_READ, entry));
                }
                long nowMs = nowMs();
                if (nowMs >= tickAtMs) {
                    tickAtMs = nowMs + TICK_MS;
                    selector.keys()
                            .forEach(key -> step((Entry) key.attachment(), entry -> entry.session.onTick(nowMs)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void read(SelectionKey key) {
        step((Entry) key.attachment(), entry -> {
            entry.session.onReadable();
            responding.add(entry);
        });
    }

    private void step(Entry entry, Step step) {
        try {
            step.run(entry);
        } catch (IOException | RuntimeException e) {
            SelectionKey key = entry.channel.keyFor(selector);
            if (key != null) {
                key.cancel();
            }
            entry.end.completeExceptionally(e);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}

package io.ibid.acceptance.processes;

import io.ibid.testkit.Wait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Polls one peer for a transaction that is only partly visible. It polls until the peer is killed, and again from its
 * first response after the restart.
 */
final class HalfWatch {
    private static final long PAUSE_MS = 40;

    private final Supplier<Endpoint> endpoint;
    private final String collection;
    private final List<String> halves = new ArrayList<>();
    private final Thread thread;
    private final AtomicInteger looks = new AtomicInteger();
    private volatile boolean stopped;

    HalfWatch(Supplier<Endpoint> endpoint, String collection) {
        this.endpoint = endpoint;
        this.collection = collection;
        this.thread = Thread.ofPlatform().name("watch").start(this::run);
    }

    private void run() {
        try {
            while (!stopped) {
                try {
                    halves.addAll(Contents.of(endpoint.get(), collection).halves());
                    looks.incrementAndGet();
                } catch (IOException processIsDown) {
                    Thread.sleep(PAUSE_MS); // and look again: the next one may be up
                }
                Thread.sleep(PAUSE_MS);
            }
        } catch (Throwable e) { // shown by halves(): a watch that has died saw nothing
            halves.add("the watch failed: " + e);
        }
    }

    /** Returns the number of polls. Call it after the watch has ended. */
    int looks() {
        return looks.get();
    }

    /** Returns the transactions that were partly visible. Call it after the watch has ended. */
    List<String> halves() {
        return halves;
    }

    void awaitLooks(int count) {
        Wait.until(() -> looks.get() >= count || !thread.isAlive());
    }

    void end() throws InterruptedException {
        stopped = true;
        thread.join();
    }
}

package io.ibid.testbed;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Threads that keep sending requests, each to its own server, whether that server is up or not. */
public final class Clients implements AutoCloseable {
    private static final Duration BACKOFF = Duration.ofMillis(250);

    private final CountDownLatch stopping = new CountDownLatch(1);
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    /**
     * Starts one client for each server.
     *
     * @param request sends one request; a rejected request or an exception ends its client, and becomes one of the
     *     {@link #failures}
     */
    public void start(List<IbidProcess> servers, Duration pause, Function<IbidProcess, Reply> request) {
        for (IbidProcess server : servers) {
            threads.add(Thread.ofPlatform()
                    .name("client of " + server)
                    .daemon()
                    .uncaughtExceptionHandler((thread, failure) -> failures.add(thread.getName() + ": " + failure))
                    .start(() -> run(server, pause, request)));
        }
    }

    private void run(IbidProcess server, Duration pause, Function<IbidProcess, Reply> request) {
        try {
            Reply reply;
            do {
                reply = request.apply(server);
                if (reply.outcome() == Reply.Outcome.REJECTED) {
                    throw new ClusterFailure("unexpected " + reply);
                }
            } while (!stopping.await((reply.isAcknowledged() ? pause : BACKOFF).toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            throw ClusterFailure.interrupted("the next request");
        }
    }

    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** Waits until each client has the outcome of its last request. */
    @Override
    public void close() {
        stopping.countDown();
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            throw ClusterFailure.interrupted("the clients");
        }
    }
}

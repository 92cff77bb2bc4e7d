package io.ibid.testkit;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses a loopback port that a test binds later, binds again after a restart, or needs to stay closed. A released
 * ephemeral port will not do, because the system may give it to any other socket meanwhile. Thread-safe.
 */
public final class FreePort {
    private static final int FIRST = 11_000;
    private static final int FIRST_EPHEMERAL = 32_768;
    private static final int COUNT = FIRST_EPHEMERAL - FIRST;

    /** Each process starts at a different port and counts up, so it never repeats one. */
    private static final AtomicInteger OFFSET =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private FreePort() {}

    public static int choose() throws IOException {
        for (int attempt = 1; ; attempt++) {
            int port = FIRST + OFFSET.incrementAndGet() % COUNT;
            try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return probe.getLocalPort();
            } catch (BindException taken) {
                if (attempt == COUNT) {
                    throw taken;
                }
            }
        }
    }
}

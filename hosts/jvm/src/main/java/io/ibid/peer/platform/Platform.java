package io.ibid.peer.platform;

import java.util.concurrent.Executor;

/**
 * The services of the runtime that the SDK cannot call directly, because JDK 17 or Android's API 26 lacks them.
 * Thread-safe.
 *
 * <p>An I/O thread mostly waits, for a socket or for the application. From JDK 21 on, all but the first 32 are
 * virtual, because a server has thousands of links. Elsewhere each is a daemon thread of the system, so every caller
 * bounds how many it starts. During a shortage of threads a task waits.
 */
public interface Platform {
    static Platform current() {
        return RuntimePlatform.INSTANCE;
    }

    TlsProvider tls();

    boolean hasVirtualThreads();

    /** Returns the number of links at which a database accepts no further ones. */
    int linksMax();

    /** Runs a task that lasts as long as a link, on an I/O thread of its own. */
    void startReader(String name, Runnable task);

    /**
     * Runs the task on an I/O thread, which may be reused afterwards. Without virtual threads it waits while 1,024
     * others run.
     */
    void startIo(String name, Runnable task);

    /** As {@link #startIo(String, Runnable)}, for a frequent task. Naming a reused thread costs two system calls. */
    void startIo(Runnable task);

    /**
     * Returns an executor of I/O threads. Without virtual threads it runs at most {@code threadsMax} tasks, and queues
     * the others.
     */
    Executor newIoExecutor(String name, int threadsMax);
}

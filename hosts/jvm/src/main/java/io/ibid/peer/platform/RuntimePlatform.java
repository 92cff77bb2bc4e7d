package io.ibid.peer.platform;

import static io.ibid.runtime.threshold.SdkThreshold.IDLE_THREAD_MS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/** Detects the runtime's features by reflection, so that one jar serves all runtimes. */
final class RuntimePlatform implements Platform {
    static final Platform INSTANCE = new RuntimePlatform(!"false".equals(System.getProperty("ibid.virtualThreads")));

    private static final String IDLE_NAME = "ibid-io";

    /** Longer than the interval of pings, so that an idle link creates no threads. */
    private static final long REUSE_MS = 90_000;

    /** Without virtual threads, each link has a reading thread of the system. */
    private static final int LINKS_MAX = 256;

    /**
     * A link or a handshake has at most three tasks at a time, so the links of one database cannot exhaust this limit.
     */
    private static final int IO_TASKS_MAX = 4 * LINKS_MAX;

    private final @Nullable ThreadFactory virtualThreads;

    /**
     * A link restarts its writer for every burst of frames, which is too often to create a platform thread each time.
     */
    private final Executor reusedThreads = new BoundedExecutor(
            new ThreadPoolExecutor(
                    0, Integer.MAX_VALUE, REUSE_MS, MILLISECONDS, new SynchronousQueue<>(), Threads.daemons(IDLE_NAME)),
            IO_TASKS_MAX);

    RuntimePlatform(boolean wantsVirtualThreads) {
        virtualThreads = wantsVirtualThreads && !isAndroid() ? findVirtualThreads() : null;
    }

    /**
     * Detects Android by name. Reflection is unreliable there, because its class library also has methods that are not
     * part of its API.
     */
    static boolean isAndroid() {
        return "Dalvik".equals(System.getProperty("java.vm.name"));
    }

    private static @Nullable ThreadFactory findVirtualThreads() {
        try {
            Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
            return (ThreadFactory) Class.forName("java.lang.Thread$Builder")
                    .getMethod("factory")
                    .invoke(builder);
        } catch (ReflectiveOperationException beforeJdk21) {
            return null;
        }
    }

    @Override
    public TlsProvider tls() {
        return Host.current().tls();
    }

    @Override
    public boolean hasVirtualThreads() {
        return virtualThreads != null;
    }

    @Override
    public int linksMax() {
        return hasVirtualThreads() ? Integer.MAX_VALUE : LINKS_MAX;
    }

    @Override
    public Thread newIoThread(String name, Runnable task) {
        if (virtualThreads == null) {
            return Threads.daemon(name, task);
        }
        Thread thread = virtualThreads.newThread(task);
        thread.setName(name);
        return thread;
    }

    @Override
    public void startIo(String name, Runnable task) {
        if (hasVirtualThreads()) {
            newIoThread(name, task).start();
            return;
        }
        reusedThreads.execute(() -> {
            Thread.currentThread().setName(name);
            task.run();
            Thread.currentThread().setName(IDLE_NAME);
        });
    }

    @Override
    public Executor newIoExecutor(String name, int threadsMax) {
        if (hasVirtualThreads()) {
            return task -> startIo(name, task);
        }
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threadsMax,
                threadsMax,
                IDLE_THREAD_MS.value(),
                MILLISECONDS,
                new LinkedBlockingQueue<>(),
                Threads.daemons(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}

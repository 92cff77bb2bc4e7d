package io.ibid.peer.runtime.thread;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * All threads of one open database, which end together.
 *
 * @param workers take what blocks off the loop
 * @param transfers take what waits for the object store of a cluster
 */
public record DatabaseThreads(
        Loop loop,
        LoopTimers timers,
        FsyncExecutor syncs,
        WorkerPool workers,
        TransferPool transfers,
        ObserverThreads observers)
        implements AutoCloseable {
    private static final int TRANSFER_THREADS = 8;
    private static final Duration TRANSFER_QUEUE_TIMEOUT = Duration.ofMinutes(1);

    /**
     * Each is started when there is something for it.
     *
     * @param name what their names begin with
     * @param failed told of a task of the loop that threw
     */
    public static DatabaseThreads of(String name, int workers, Consumer<Throwable> failed) {
        Loop loop = new Loop(name + "-loop", failed);
        FsyncExecutor syncs = new FsyncExecutor(name + "-sync", loop);
        return new DatabaseThreads(
                loop,
                new LoopTimers(loop),
                syncs,
                new WorkerPool(name + "-worker-", workers, loop, syncs),
                new TransferPool(name + "-transfer", TRANSFER_THREADS, TRANSFER_QUEUE_TIMEOUT, loop),
                new ObserverThreads(name + "-observer-"));
    }

    /** In the order in which they give each other work. */
    @Override
    public void close() {
        observers.close();
        timers.close();
        transfers.close();
        workers.close();
        loop.close();
        syncs.close();
    }
}

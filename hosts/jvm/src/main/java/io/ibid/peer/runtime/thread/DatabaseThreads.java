package io.ibid.peer.runtime.thread;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * All threads of one open database. They end together.
 *
 * @param workers run the work that would block the loop
 * @param readers run the queries that calls ask for; a Java caller runs a query on its own thread
 * @param transfers run the work that waits for the object store of a cluster
 */
public record DatabaseThreads(
        Loop loop,
        LoopTimers timers,
        FsyncExecutor syncs,
        WorkerPool workers,
        WorkerPool readers,
        TransferPool transfers,
        ObserverThreads observers)
        implements AutoCloseable {
    private static final int TRANSFER_THREADS = 8;
    private static final Duration TRANSFER_QUEUE_TIMEOUT = Duration.ofMinutes(1);

    /**
     * Creates the executors. Each thread but the loop's starts when it first has work.
     *
     * @param name the prefix of the threads' names
     * @param failed receives the exception of a task of the loop
     * @throws io.ibid.core.error.IbidException {@code store/backend} if the system refuses the loop's thread
     */
    public static DatabaseThreads of(String name, int workers, Consumer<Throwable> failed) {
        Loop loop = new Loop(name + "-loop", failed);
        loop.start();
        FsyncExecutor syncs = new FsyncExecutor(name + "-sync", loop);
        return new DatabaseThreads(
                loop,
                new LoopTimers(loop),
                syncs,
                new WorkerPool(name + "-worker-", workers, loop, syncs),
                new WorkerPool(name + "-reader-", workers, loop, syncs),
                new TransferPool(name + "-transfer", TRANSFER_THREADS, TRANSFER_QUEUE_TIMEOUT, loop),
                new ObserverThreads(name + "-observer-"));
    }

    /** Closes each executor before those to which it passes work. */
    @Override
    public void close() {
        observers.close();
        timers.close();
        transfers.close();
        readers.close();
        workers.close();
        loop.close();
        syncs.close();
    }
}

package io.ibid.peer.runtime.thread;

import java.util.function.Consumer;

/**
 * All threads of one open database, which end together.
 *
 * @param workers take what blocks off the loop
 */
public record DatabaseThreads(
        Loop loop, LoopTimers timers, FsyncExecutor syncs, WorkerPool workers, ObserverThreads observers)
        implements AutoCloseable {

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
                new ObserverThreads(name + "-observer-"));
    }

    /** In the order in which they give each other work. */
    @Override
    public void close() {
        observers.close();
        timers.close();
        workers.close();
        loop.close();
        syncs.close();
    }
}

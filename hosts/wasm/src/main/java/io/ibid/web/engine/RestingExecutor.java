package io.ibid.web.engine;

import java.util.concurrent.Executor;

/**
 * Runs the deliveries of one observer. Each waits for as long as the previous one took, so that a slow query leaves
 * half of the thread to writes and sync.
 */
public final class RestingExecutor implements Executor {
    private final Loop loop;
    private long restsUntilMs;

    public RestingExecutor(Loop loop) {
        this.loop = loop;
    }

    @Override
    public void execute(Runnable delivery) {
        loop.after(restsUntilMs - loop.monotonicMs(), () -> {
            long startMs = loop.monotonicMs();
            delivery.run();
            long endMs = loop.monotonicMs();
            restsUntilMs = endMs + (endMs - startMs);
        });
    }
}

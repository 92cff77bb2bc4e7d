package io.ibid.bench.server;

import io.ibid.bench.BenchmarkFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs one task on several platform threads, so that clients do not queue behind the server's virtual threads. */
final class Workers {

    @FunctionalInterface
    interface Task<T> {
        /** @param worker counted from 0 */
        T run(int worker) throws IOException, InterruptedException;
    }

    private Workers() {}

    /** Waits for all workers, and returns their results in order. */
    static <T> List<T> run(int count, Task<T> task) throws InterruptedException {
        List<Callable<T>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int worker = i;
            calls.add(() -> task.run(worker));
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
            List<T> results = new ArrayList<>();
            for (Future<T> result : threads.invokeAll(calls)) {
                results.add(result.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new BenchmarkFailure("a client failed: " + e.getCause(), e);
        }
    }
}

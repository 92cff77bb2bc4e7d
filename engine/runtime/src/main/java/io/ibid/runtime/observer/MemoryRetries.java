package io.ibid.runtime.observer;

import io.ibid.core.env.Env;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Retries the queries of observers that ran out of memory because of other work. Otherwise such an observer would not
 * be called again before its data changes. The queries retry one at a time, so that they do not keep taking each
 * other's memory.
 */
final class MemoryRetries {
    /** The mean delay. It varies, because the databases of a process share their memory too. */
    private static final long DELAY_MS = 200;

    /** The query of one delivery. */
    interface Query {
        /**
         * Runs the query off the loop.
         *
         * @param mayRetry false if the query has waited for too long, and must report its failure
         * @param ended receives, on any thread, whether the query asks for a further attempt
         */
        void attempt(boolean mayRetry, Consumer<Boolean> ended);
    }

    private final Env env;

    /** The first query is the one that retries. Loop only. */
    private final Queue<Query> waiting = new ArrayDeque<>();

    MemoryRetries(Env env) {
        this.env = env;
    }

    /** Any thread. */
    void add(Query query) {
        env.timers().after(0, () -> {
            waiting.add(query);
            if (waiting.size() == 1) {
                attemptFirst(env.clock().monotonicMs());
            }
        });
    }

    private void attemptFirst(long sinceMs) {
        boolean mayRetry =
                !QueryThreshold.OBSERVER_MEMORY_WAIT_MS.isReachedBy(env.clock().monotonicMs() - sinceMs);
        waiting.element().attempt(mayRetry, retries -> env.timers().after(0, () -> onAttempted(retries, sinceMs)));
    }

    private void onAttempted(boolean retries, long sinceMs) {
        if (retries) {
            env.timers().after(DELAY_MS / 2 + env.randomness().below(DELAY_MS), () -> attemptFirst(sinceMs));
            return;
        }
        waiting.remove();
        if (!waiting.isEmpty()) {
            attemptFirst(env.clock().monotonicMs());
        }
    }
}

package io.ibid.core.database;

import io.ibid.core.env.Backoff;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.index.Index;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.IndexWork;
import io.ibid.core.store.image.IndexStep;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates and drops indexes. Builds new ones and deletes the entries of dropped ones in steps that queue for the write
 * lock, so that any other writer waits for one step at most. Each step is durable, and {@link #resume} continues after
 * a restart. It also rebuilds the full-text indexes of release 0.4.0. Loop only.
 */
public final class Indexing {
    private static final Logger LOG = Logs.of(Indexing.class);

    /** The first pause before a step is repeated that the storage has failed. */
    private static final long RETRY_MS_MIN = 2_000;

    /** The longest such pause. */
    private static final long RETRY_MS_MAX = 600_000;

    /** IDLE and WORKING alternate until the database closes. In WORKING exactly one step is in flight. */
    private enum Phase {
        IDLE,
        WORKING,
        STOPPED
    }

    private final Writer writer;
    private final Timers timers;
    private final Backoff retries = new Backoff(RETRY_MS_MIN, RETRY_MS_MAX);
    /** The callbacks that wait for a build, by index number. */
    private final TreeMap<Integer, List<Consumer<@Nullable Throwable>>> waiting = new TreeMap<>();

    private Timers.@Nullable Timer retry;
    private int stepMax = Integer.MAX_VALUE;
    private Phase phase = Phase.IDLE;

    Indexing(Writer writer, Timers timers) {
        this.timers = timers;
        this.writer = writer;
    }

    /**
     * Creates an index.
     *
     * @param ifNotExists whether to accept an existing index of that name, and to wait for its build if that is in
     *     flight
     * @param done called with null when the index is built and statements use it, or with the failure.
     */
    public void create(IndexShape shape, boolean ifNotExists, Consumer<@Nullable Throwable> done) {
        int[] number = new int[1];
        boolean[] isReady = new boolean[1];
        boolean[] isOutdated = new boolean[1];
        submit(
                head -> {
                    Change change = IndexWork.create(head, shape, ifNotExists);
                    Index known = head.indexes().find(shape.collection(), shape.name());

                    number[0] = known == null ? head.indexes().lastNumber() + 1 : known.number();
                    isOutdated[0] = known != null && known.isOutdated();
                    isReady[0] = known != null && known.isReady();
                    return change;
                },
                failure -> {
                    if (failure != null || isReady[0]) {
                        done.accept(failure);
                    } else if (isOutdated[0]) {
                        resume();
                        done.accept(null);
                    } else {
                        waiting.computeIfAbsent(number[0], key -> new ArrayList<>())
                                .add(done);
                        resume();
                    }
                });
    }

    /**
     * Drops an index; callers that wait for its build fail.
     *
     * @param done called with null when no statement that begins from now on uses the index, or with the failure
     */
    public void drop(String collection, String name, boolean ifExists, Consumer<@Nullable Throwable> done) {
        int[] number = new int[1];
        submit(
                head -> {
                    Index known = head.indexes().find(collection, name);
                    number[0] = known == null ? 0 : known.number();
                    return IndexWork.drop(head, collection, name, ifExists);
                },
                failure -> {
                    if (failure == null) {
                        ended(
                                number[0],
                                new IbidException(
                                        ErrorCode.QUERY_EXECUTION,
                                        "The index " + name + " on " + collection
                                                + " was dropped while it was being built"));
                        resume();
                    }
                    done.accept(failure);
                });
    }

    private void submit(Decision decision, Consumer<@Nullable Throwable> done) {
        if (phase == Phase.STOPPED) {
            done.accept(closed());
            return;
        }
        enqueue(decision, done);
    }

    @RetriedOnFullHeap
    private void enqueue(Decision decision, Consumer<@Nullable Throwable> done) {
        writer.submit(decision, decided -> done.accept(decided.failure()));
    }

    /** Limits the size of a step, so that a test needs few documents for many steps. */
    public void setStepMax(int documents) {
        stepMax = documents;
    }

    /** Continues unfinished builds and deletions, if there are any. */
    public void resume() {
        if (phase == Phase.IDLE) {
            phase = Phase.WORKING;
            step();
        }
    }

    private void step() {
        Change[] change = new Change[1];

        Decision next = head -> {
            change[0] = head.indexes().outdated().isEmpty()
                    ? IndexWork.next(head, stepMax)
                    : IndexWork.replaceOutdated(head);
            return change[0];
        };
        submit(next, failure -> {
            if (failure != null) {
                pauseAfter(failure);
                endAll(afterDefinition(failure));
            } else if (change[0] instanceof Change.Indexing(long hlc, IndexStep step)) {
                retries.reset();
                if (step instanceof IndexStep.Build build && build.state() instanceof Index.Ready) {
                    ended(build.number(), null);
                }
                step();
            } else {
                pause();
            }
        });
    }

    /** A failure of the storage may pass. Any other would recur, so the next start tries again. */
    private void pauseAfter(Throwable failure) {
        if (phase == Phase.STOPPED) {
            return;
        }
        pause();
        if (failure instanceof IbidException known && known.code() == ErrorCode.STORE_BACKEND) {
            LOG.warn("Building indexes failed, and will be retried: {}", failure.getMessage());
            resumeAfter(retries.nextDelayMs());
        } else {
            LOG.warn("Building indexes stopped: {}", failure.getMessage());
        }
    }

    private void resumeAfter(long delayMs) {
        if (retry == null && phase != Phase.STOPPED) {
            retry = timers.after(delayMs, () -> {
                retry = null;
                resume();
            });
        }
    }

    /**
     * {@code cluster/unavailable} promises that a write had no effect, but the next leader continues with the build.
     */
    private static Throwable afterDefinition(Throwable failure) {
        return failure instanceof IbidException e && e.code() == ErrorCode.CLUSTER_UNAVAILABLE
                ? new IbidException(
                        ErrorCode.CLUSTER_OUTCOME_UNKNOWN,
                        "The index was created, but it is unknown whether its build has finished: " + e.getMessage(),
                        e)
                : failure;
    }

    private void pause() {
        if (phase == Phase.WORKING) {
            phase = Phase.IDLE;
        }
    }

    private void ended(int number, @Nullable Throwable failure) {
        List<Consumer<@Nullable Throwable>> callbacks = waiting.remove(number);
        if (callbacks != null) {
            callbacks.forEach(done -> done.accept(failure));
        }
    }

    private void endAll(Throwable failure) {
        while (!waiting.isEmpty()) {
            ended(waiting.firstKey(), failure);
        }
    }

    /** Starts no more steps. Unfinished work resumes when the database is opened again. */
    public void stop() {
        phase = Phase.STOPPED;
        if (retry != null) {
            retry.cancel();
        }
        endAll(closed());
    }

    private static IbidException closed() {
        return new IbidException(ErrorCode.STORE_CLOSED, "The database is closed");
    }
}

package io.ibid.runtime.statement;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Makes the statements of one client take effect in the order of their calls, even if the application awaits none of
 * them. Consecutive reads run together. So do consecutive writes, because the write lock keeps their order, and they
 * can then share an fsync. Any other work waits until the work before it has finished. Not thread-safe.
 */
public final class StatementOrder {
    public enum Access {
        READ,
        WRITE,
        /** The work runs alone, like a change of indexes. */
        EXCLUSIVE
    }

    /** Must not throw, and must run {@code finished} once, confined like the order itself. */
    public interface Work {
        void start(Runnable finished);
    }

    private record Queued(Access access, Work work) {}

    private final Executor continuations;
    private final Consumer<StatementOrder> onIdle;

    // Allocated once, so that a full heap cannot keep a turn from ending.
    private final Runnable finish = this::finish;
    private final Runnable advance = this::advance;

    private Queue<Queued> waiting = new ConcurrentLinkedQueue<>(); // a full heap corrupts an ArrayDeque that grows

    private int running;

    /** The access of the running work. */
    private Access access = Access.READ;

    /**
     * @param continuations starts the waiting work after the running work has finished
     * @param onIdle receives this order when no work is left
     */
    public StatementOrder(Executor continuations, Consumer<StatementOrder> onIdle) {
        this.continuations = continuations;
        this.onIdle = onIdle;
    }

    public void submit(Access needed, Work work) {
        waiting.add(new Queued(needed, work));
        advance();
    }

    /** Makes later work wait for the running write. Returns false if a second write has started. */
    public boolean tryRunAlone() {
        if (running > 1) {
            return false;
        }
        access = Access.EXCLUSIVE;
        return true;
    }

    /** Starts the waiting reads ahead of the writes. */
    public void releaseReads() {
        Queue<Queued> all = waiting;
        waiting = new ConcurrentLinkedQueue<>();
        for (Queued queued : all) {
            if (queued.access() == Access.READ) {
                queued.work().start(() -> {});
            } else {
                waiting.add(queued);
            }
        }
        advance();
    }

    private void advance() {
        while (!waiting.isEmpty() && admits(waiting.element().access())) {
            Queued next = waiting.remove();
            running++;
            access = next.access();
            next.work().start(finish);
        }
        if (running == 0) {
            onIdle.accept(this);
        }
    }

    private boolean admits(Access next) {
        return running == 0 || (next == access && access != Access.EXCLUSIVE);
    }

    private void finish() {
        if (running <= 0) {
            throw new AssertionError("a statement has finished twice");
        }
        if (--running == 0) {
            continuations.execute(advance);
        }
    }
}

package io.ibid.peer.runtime.thread;

import io.ibid.core.query.syntax.Parser;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.platform.Uninterruptibly;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * A daemon thread whose stack suffices for the deepest statement, however the JIT compilers have compiled the parser.
 */
public final class StatementThread extends Thread {
    /** Three times the stack that the deepest statement was measured to need. Only the used part costs memory. */
    private static final long STACK_BYTES = 4 << 20;

    private StatementThread(Runnable work, String name) {
        super(null, work, name, STACK_BYTES);
        setDaemon(true);
    }

    /** Returns a factory of such threads, which appends a number to the name. */
    public static ThreadFactory factory(String name) {
        AtomicInteger number = new AtomicInteger();
        return work -> new StatementThread(work, name + number.getAndIncrement());
    }

    /**
     * Runs the preparation of a statement on the calling thread. If the statement nests deeply and the caller's stack
     * may be small, it runs on a new thread of this class instead.
     */
    public static <T> T prepare(String text, Supplier<T> preparation) {
        if (Thread.currentThread() instanceof StatementThread || !Parser.nestsDeeply(text)) {
            return preparation.get();
        }
        FutureTask<T> task = new FutureTask<>(preparation::get);
        Threads.startOrThrow(new StatementThread(task, "ibid-prepare"));
        try {
            return Uninterruptibly.get(task::get);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException refused) {
                throw refused;
            }
            throw new AssertionError(e.getCause());
        }
    }
}

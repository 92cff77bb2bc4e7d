package io.ibid.peer.runtime.thread;

import io.ibid.core.query.syntax.Parser;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * A daemon thread with stack enough for any statement, however deep it nests and whatever the compilers have made of
 * the parser.
 */
public final class StatementThread extends Thread {
    /** Three times what the deepest statement was seen to take. Only what is used of it costs memory. */
    private static final long STACK_BYTES = 4 << 20;

    private StatementThread(Runnable work, String name) {
        super(null, work, name, STACK_BYTES);
        setDaemon(true);
    }

    /** Makes threads of this kind, with numbers behind the name. */
    public static ThreadFactory factory(String name) {
        AtomicInteger number = new AtomicInteger();
        return work -> new StatementThread(work, name + number.getAndIncrement());
    }

    /**
     * Prepares something made of a string: here as a rule, and when the text nests deeply and this is the thread of
     * another caller, on one of this kind.
     */
    public static <T> T prepare(String text, Supplier<T> preparation) {
        if (Thread.currentThread() instanceof StatementThread || !Parser.nestsDeeply(text)) {
            return preparation.get();
        }
        FutureTask<T> task = new FutureTask<>(preparation::get);
        new StatementThread(task, "ibid-prepare").start();
        boolean interrupted = false;
        while (true) {
            try {
                T prepared = task.get();
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
                return prepared;
            } catch (InterruptedException e) {
                interrupted = true;
            } catch (ExecutionException e) {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
                if (e.getCause() instanceof RuntimeException refused) {
                    throw refused;
                }
                throw new AssertionError(e.getCause());
            }
        }
    }
}

package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.statement.StatementFailures;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Runs the steps of one open transaction one after another, although some of them leave the loop. Loop only. */
final class TransactionSteps {
    /**
     * One step. It must run its argument on the loop when it has ended, except for the step that ends the transaction.
     */
    interface Step {
        void start(Runnable ended);
    }

    private final Queue<Step> waiting = new ArrayDeque<>();
    private boolean isBusy;

    /** The first failure of which the client did not know when it asked for the commit. */
    private @Nullable Throwable unobserved;

    void add(Step step) {
        waiting.add(step);
        if (!isBusy) {
            startNext();
        }
    }

    /** Returns whether a step is running, or has ended the transaction. */
    boolean isBusy() {
        return isBusy;
    }

    void onUnobserved(@Nullable Throwable failure) {
        if (unobserved == null) {
            unobserved = failure;
        }
    }

    /** Returns the error with which the commit must fail, or null. The last step may call this off the loop. */
    @Nullable
    IbidException commitFailure() {
        if (unobserved == null) {
            return null;
        }
        ErrorCode code = unobserved instanceof IbidException known ? known.code() : ErrorCode.QUERY_EXECUTION;
        return new IbidException(code, StatementFailures.unobserved(unobserved.getMessage()));
    }

    private void startNext() {
        Step next = waiting.poll();
        isBusy = next != null;
        if (next != null) {
            next.start(this::startNext);
        }
    }
}

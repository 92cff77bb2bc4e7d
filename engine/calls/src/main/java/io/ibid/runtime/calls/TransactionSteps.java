package io.ibid.runtime.calls;

import java.util.ArrayDeque;
import java.util.Queue;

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

    private void startNext() {
        Step next = waiting.poll();
        isBusy = next != null;
        if (next != null) {
            next.start(this::startNext);
        }
    }
}

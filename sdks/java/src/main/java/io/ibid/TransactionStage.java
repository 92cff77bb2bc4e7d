package io.ibid;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/** The future of a transaction. Its cancellation and the commit exclude each other: the first one wins. Thread-safe. */
final class TransactionStage<T> extends TrackedStage<DittoTransaction.Result<T>> {
    private enum Winner {
        CANCELLATION,
        COMMIT
    }

    private final CompletableFuture<Winner> winner = new CompletableFuture<>();

    /** Returns false if the commit has begun, and this future then completes with its outcome. */
    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return wins(Winner.CANCELLATION) && super.cancel(mayInterruptIfRunning);
    }

    /** Rules out a later cancellation, or throws {@link CancellationException} after an earlier one. */
    void beginCommit() {
        if (!wins(Winner.COMMIT)) {
            throw cancellation();
        }
    }

    /** Runs the action on the thread that cancels, or at once if that has happened. */
    @SuppressWarnings("FutureReturnValueIgnored") // the actions do not throw
    void onCancel(Runnable action) {
        winner.thenAccept(first -> {
            if (first == Winner.CANCELLATION) {
                action.run();
            }
        });
    }

    static CancellationException cancellation() {
        return new CancellationException("The transaction was cancelled, and has changed nothing");
    }

    private boolean wins(Winner candidate) {
        winner.complete(candidate);
        return winner.join() == candidate;
    }
}

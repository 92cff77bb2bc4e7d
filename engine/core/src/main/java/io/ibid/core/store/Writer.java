package io.ibid.core.store;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The queue for the write lock, served in order of arrival. The database implements it. Confined to the loop. */
public interface Writer {

    /**
     * Queues a decision. The decision runs off the loop while it holds the write lock, and its change is applied before
     * the lock is released.
     *
     * @param done called once, on the loop, when the outcome is durable and, for a commit, published
     */
    void submit(Decision decision, Consumer<Decided> done);

    /**
     * Charges bytes that are about to be stored outside the documents to the quota. Any thread may call this.
     *
     * @throws io.ibid.core.error.IbidException {@code store/quota-exceeded}
     */
    default void reserveSpace(long bytes) {}

    /**
     * As {@link #submit}, for the rows of a blob or of the local state. These writes keep their order, but may
     * overtake an open transaction.
     */
    default void submitBlob(Decision decision, Consumer<Decided> done) {
        submit(decision, done);
    }

    /** As {@link #submit}, for a short decision that an earlier holder of the lock may run together with its own. */
    default void submitShared(Decision decision, Consumer<Decided> done) {
        submit(decision, done);
    }

    /**
     * Queues a step that prepares a later change under the write lock, and stores only the names that it adds to the
     * dictionaries. The step may read writes that are not durable yet, so only that later change may reveal its result.
     *
     * @param done called once, on the loop, with the step's failure or null. It need not wait for any fsync
     */
    default void prepare(Consumer<Head> step, Consumer<@Nullable Throwable> done) {
        submit(withoutChange(step), decided -> done.accept(decided.failure()));
    }

    /** Returns a decision that runs the step and changes nothing. */
    static Decision withoutChange(Consumer<Head> step) {
        return head -> {
            step.accept(head);
            return Change.NOTHING;
        };
    }
}

package io.ibid.core.store;

import io.ibid.core.store.decision.Decision;
import java.util.function.Consumer;

/** The queue for the write lock, first come first served. Implemented by the database; loop only. */
public interface Writer {

    /**
     * Queues a decision. It runs off the loop as holder of the lock; its change is applied under the same lock.
     *
     * @param done called once, on the loop, when the outcome is durable and, for a commit, published
     */
    void submit(Decision decision, Consumer<Decided> done);

    /**
     * Any thread. Counts bytes that are about to be stored beside the documents.
     *
     * @throws io.ibid.core.error.IbidException {@code store/quota-exceeded}
     */
    default void reserveSpace(long bytes) {}

    /**
     * As {@link #submit}, for the rows of an attachment's content. These writes keep their order, but may overtake an
     * open transaction.
     */
    default void submitContent(Decision decision, Consumer<Decided> done) {
        submit(decision, done);
    }

    /** As {@link #submit}, for a short decision that an earlier holder of the lock may run together with its own. */
    default void submitShared(Decision decision, Consumer<Decided> done) {
        submit(decision, done);
    }
}

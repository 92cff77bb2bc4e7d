package io.ibid.legacy;

import io.ibid.DittoBlockingStore;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.statement.TransactionOptions;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the legacy API for an open database. Applications call the same methods on {@code ditto.store}.
 * Thread-safe.
 */
public final class LegacyStore {
    private final Engine engine;

    /**
     * For use by {@link io.ibid.Ditto}, which creates one for each database.
     *
     * @param failures converts an exception of the engine to the API's, or rethrows it
     * @param store supplies the store that handles attachments, when one is first needed
     */
    public LegacyStore(
            OpenDatabase database,
            Function<RuntimeException, RuntimeException> failures,
            Supplier<DittoBlockingStore> store) {
        this.engine = new Engine(database, failures, store);
    }

    /** Returns a collection, which need not exist yet. */
    public DittoCollection collection(String name) {
        return new DittoCollection(engine, Objects.requireNonNull(name, "name"));
    }

    /** Returns a query for the collections that have documents in the local store. */
    public DittoPendingCollectionsOperation collections() {
        return new DittoPendingCollectionsOperation(engine);
    }

    /** Returns the sorted names of the collections that have documents in the local store. */
    public List<String> collectionNames() {
        return collections().exec().stream().map(DittoCollection::getName).toList();
    }

    /** {@link #write(String, DittoWriteTransactionCallback)} without a hint. */
    public List<DittoWriteTransactionResult> write(DittoWriteTransactionCallback work) {
        return write(null, work);
    }

    /**
     * Writes several documents atomically: other peers, observers and crash recovery see all of the writes or none.
     *
     * @param hint identifies the transaction in the log if it is slow
     * @return the writes that were made, in order
     */
    public List<DittoWriteTransactionResult> write(@Nullable String hint, DittoWriteTransactionCallback work) {
        Objects.requireNonNull(work, "work");
        return engine.together(new TransactionOptions(false, hint), runner -> {
            DittoWriteTransaction transaction = new DittoWriteTransaction(engine, runner);
            Thrown.call(() -> work.write(transaction));
            return transaction.results();
        });
    }

    /**
     * Returns a non-negative 64-bit hash. It is the same on all peers on which these queries currently select the same
     * documents.
     */
    public BigInteger queriesHash(List<DittoPendingCursorOperation> queries) {
        List<DittoDocument> documents = new ArrayList<>();
        queries.forEach(query -> documents.addAll(query.exec()));
        return ContentHash.of(documents);
    }

    /** Returns the {@link #queriesHash} as four words that people can read to each other. */
    public String queriesHashMnemonic(List<DittoPendingCursorOperation> queries) {
        return ContentHash.mnemonic(queriesHash(queries));
    }

    /** Calls the callback with the connected peers soon after registration, and again whenever they change. */
    public DittoPeersObserver observePeers(DittoPeersCallback callback) {
        return DittoPeersObserver.start(engine, Objects.requireNonNull(callback, "callback"));
    }

    /** Ends all live queries and subscriptions. */
    public void close() {
        engine.close();
    }
}

package io.ibid;

import io.ibid.legacy.DittoCollection;
import io.ibid.legacy.DittoPendingCollectionsOperation;
import io.ibid.legacy.DittoPendingCursorOperation;
import io.ibid.legacy.DittoWriteTransactionCallback;
import io.ibid.legacy.DittoWriteTransactionResult;
import io.ibid.legacy.KotlinCallback;
import io.ibid.serialization.DittoCborSerializable;
import java.io.File;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The blocking API of the store: {@code ditto.store}. A call runs on the caller's thread and returns when the result is
 * durable and visible. Failures are thrown as {@link DittoException}s.
 */
public final class DittoBlockingStore {
    /** An unmodifiable view of the active observers. */
    public final Set<DittoObserver> observers;

    private final DittoStore store;
    private final LegacyQueries legacy;

    DittoBlockingStore(DittoStore store, LegacyQueries legacy) {
        this.store = store;
        this.legacy = legacy;
        this.observers = Collections.unmodifiableSet(store.liveObservers());
    }

    /** {@link #execute(String, Map)} without arguments. */
    public DittoQueryResult execute(String query) {
        return execute(query, (Map<String, ?>) null);
    }

    /** {@link #execute(String, Map)}. */
    public DittoQueryResult execute(String query, DittoCborSerializable.@Nullable Dictionary arguments) {
        return execute(query, (Map<String, ?>) arguments);
    }

    /**
     * Runs a statement on the calling thread.
     *
     * @param query DQL, with {@code :name} in place of values
     * @param arguments the values by parameter name, without the colon, or null for none; see
     *     {@link DittoStore#executeRaw(String, Map)}
     * @return the result. The statement's writes are durable, and visible to the next call
     * @throws DittoException for the same failures as the stage of {@link DittoStore#executeRaw(String, Map)}
     */
    public DittoQueryResult execute(String query, @Nullable Map<String, ?> arguments) {
        Objects.requireNonNull(query, "query");
        return store.statements().run(query, arguments);
    }

    /** {@link #transaction(String, boolean, DittoBlockingTransaction.ValueBody)}, read-write and without a hint. */
    @SuppressWarnings("overloads") // ValueBody is the more specific type
    public <T extends @Nullable Object, E extends Exception> T transaction(
            DittoBlockingTransaction.ValueBody<T, E> body) throws E {
        return transaction(null, false, body);
    }

    /** {@link #transaction(String, boolean, DittoBlockingTransaction.ValueBody)}, read-write. */
    @SuppressWarnings("overloads") // ValueBody is the more specific type
    public <T extends @Nullable Object, E extends Exception> T transaction(
            @Nullable String hint, DittoBlockingTransaction.ValueBody<T, E> body) throws E {
        return transaction(hint, false, body);
    }

    /**
     * Runs statements atomically, and returns the body's value once the commit is durable and visible. The body runs on
     * the calling thread, unless that is Android's main thread. An interrupt ends no wait, and stays set.
     *
     * @param hint identifies the transaction in the log if it is slow
     * @param isReadOnly whether to read one snapshot beside the writer, and to reject mutations
     * @throws E the body's exception, after the rollback
     * @throws DittoException as {@link DittoStore#transaction(String, boolean, DittoTransactionFunction)} fails
     */
    @SuppressWarnings("overloads") // ValueBody is the more specific type
    public <T extends @Nullable Object, E extends Exception> T transaction(
            @Nullable String hint, boolean isReadOnly, DittoBlockingTransaction.ValueBody<T, E> body) throws E {
        Objects.requireNonNull(body, "body");
        return store.transactions().runBlocking(hint, isReadOnly, body);
    }

    /** {@link #transaction(DittoBlockingTransaction.ValueBody)} without a value. */
    public <E extends Exception> void transaction(DittoBlockingTransaction.VoidBody<E> body) throws E {
        transaction(null, false, body);
    }

    /** {@link #transaction(String, DittoBlockingTransaction.ValueBody)} without a value. */
    public <E extends Exception> void transaction(@Nullable String hint, DittoBlockingTransaction.VoidBody<E> body)
            throws E {
        transaction(hint, false, body);
    }

    /** {@link #transaction(String, boolean, DittoBlockingTransaction.ValueBody)} without a value. */
    public <E extends Exception> void transaction(
            @Nullable String hint, boolean isReadOnly, DittoBlockingTransaction.VoidBody<E> body) throws E {
        Objects.requireNonNull(body, "body");
        store.transactions().runBlocking(hint, isReadOnly, transaction -> {
            body.run(transaction);
            return true;
        });
    }

    /** {@link #registerObserver(String, Map, DittoChangeListener)}. */
    public DittoStoreObserver registerObserver(String query, DittoChangeListener listener) {
        return registerObserver(query, (Map<String, ?>) null, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListener)}. */
    public DittoStoreObserver registerObserver(
            String query, DittoCborSerializable.@Nullable Dictionary arguments, DittoChangeListener listener) {
        return registerObserver(query, (Map<String, ?>) arguments, listener);
    }

    /** {@link DittoStore#registerObserver(String, Map, DittoChangeListener)}. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListener listener) {
        return store.registerObserver(query, arguments, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListener)}, for a lambda that returns something. */
    public DittoStoreObserver registerObserver(String query, KotlinCallback<DittoQueryResult> listener) {
        return registerObserver(query, null, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListener)}, for a lambda that returns something. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Map<String, ?> arguments, KotlinCallback<DittoQueryResult> listener) {
        Objects.requireNonNull(listener, "listener");
        DittoChangeListener plain = listener::invoke;
        return store.registerObserver(query, arguments, plain);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithNextSignal)}. */
    public DittoStoreObserver registerObserver(String query, DittoChangeListenerWithNextSignal listener) {
        return registerObserver(query, (Map<String, ?>) null, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithNextSignal)}. */
    public DittoStoreObserver registerObserver(
            String query,
            DittoCborSerializable.@Nullable Dictionary arguments,
            DittoChangeListenerWithNextSignal listener) {
        return registerObserver(query, (Map<String, ?>) arguments, listener);
    }

    /** {@link DittoStore#registerObserver(String, Map, DittoChangeListenerWithNextSignal)}. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListenerWithNextSignal listener) {
        return store.registerObserver(query, arguments, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithDiff)}. */
    public DittoStoreObserver registerObserver(String query, DittoChangeListenerWithDiff listener) {
        return registerObserver(query, (Map<String, ?>) null, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithDiff)}. */
    public DittoStoreObserver registerObserver(
            String query, DittoCborSerializable.@Nullable Dictionary arguments, DittoChangeListenerWithDiff listener) {
        return registerObserver(query, (Map<String, ?>) arguments, listener);
    }

    /** {@link DittoStore#registerObserver(String, Map, DittoChangeListenerWithDiff)}. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListenerWithDiff listener) {
        return store.registerObserver(query, arguments, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithDiffAndNextSignal)}. */
    public DittoStoreObserver registerObserver(String query, DittoChangeListenerWithDiffAndNextSignal listener) {
        return registerObserver(query, (Map<String, ?>) null, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithDiffAndNextSignal)}. */
    public DittoStoreObserver registerObserver(
            String query,
            DittoCborSerializable.@Nullable Dictionary arguments,
            DittoChangeListenerWithDiffAndNextSignal listener) {
        return registerObserver(query, (Map<String, ?>) arguments, listener);
    }

    /** {@link DittoStore#registerObserver(String, Map, DittoChangeListenerWithDiffAndNextSignal)}. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListenerWithDiffAndNextSignal listener) {
        return store.registerObserver(query, arguments, listener);
    }

    /** Returns a collection of the legacy query builder. The collection need not exist yet. */
    public DittoCollection collection(String name) {
        return legacy.collection(name);
    }

    /** The same as {@link #collection}. */
    public DittoCollection get(String name) {
        return legacy.collection(name);
    }

    /** Returns the collections that have documents in the local store. */
    public DittoPendingCollectionsOperation collections() {
        return legacy.collections();
    }

    /** Returns the sorted names of the collections that have documents in the local store. */
    public List<String> collectionNames() {
        return legacy.collectionNames();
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
        return legacy.write(hint, work);
    }

    /**
     * Returns a non-negative 64-bit hash. It is the same on all peers on which these queries currently select the same
     * documents.
     */
    public BigInteger queriesHash(List<DittoPendingCursorOperation> queries) {
        return legacy.queriesHash(queries);
    }

    /** Returns the {@link #queriesHash} as four words that people can read to each other. */
    public String queriesHashMnemonic(List<DittoPendingCursorOperation> queries) {
        return legacy.queriesHashMnemonic(queries);
    }

    /** {@link #newAttachment(String, Map)} without metadata. */
    public DittoAttachment newAttachment(String path) {
        return newAttachment(path, null);
    }

    /** {@link DittoStore#newAttachment(String, Map)}. */
    public DittoAttachment newAttachment(String path, @Nullable Map<String, ?> metadata) {
        return store.attachments().create(StoreAttachments.path(path), metadata);
    }

    /** {@link #newAttachment(Path, Map)} without metadata. */
    public DittoAttachment newAttachment(Path path) {
        return newAttachment(path, null);
    }

    /** {@link DittoStore#newAttachment(Path, Map)}. */
    public DittoAttachment newAttachment(Path path, @Nullable Map<String, ?> metadata) {
        return store.attachments().create(path, metadata);
    }

    /** {@link #newAttachment(File, Map)} without metadata. */
    public DittoAttachment newAttachment(File file) {
        return newAttachment(file.toPath(), null);
    }

    /** {@link DittoStore#newAttachment(File, Map)}. */
    public DittoAttachment newAttachment(File file, @Nullable Map<String, ?> metadata) {
        return newAttachment(file.toPath(), metadata);
    }

    /** {@link #newAttachment(InputStream, Map)} without metadata. */
    public DittoAttachment newAttachment(InputStream content) {
        return newAttachment(content, null);
    }

    /** {@link DittoStore#newAttachment(InputStream, Map)}. */
    public DittoAttachment newAttachment(InputStream content, @Nullable Map<String, ?> metadata) {
        return store.attachments().create(content, metadata);
    }

    /** Starts fetching the content of an attachment, and reports progress and the outcome to the handler. */
    public DittoAttachmentFetcher fetchAttachment(
            DittoAttachmentToken token, DittoAttachmentFetchEventHandler handler) {
        Objects.requireNonNull(token, "token");
        return store.attachments().fetch(token, handler);
    }

    /** Starts fetching the content of an attachment, given its token as a document holds it. */
    public DittoAttachmentFetcher fetchAttachment(Map<String, ?> token, DittoAttachmentFetchEventHandler handler) {
        Objects.requireNonNull(token, "token");
        return store.attachments().fetch(DittoAttachmentToken.of(token), handler);
    }
}

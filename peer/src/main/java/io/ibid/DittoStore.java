package io.ibid;

import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.Stages;
import io.ibid.peer.sdk.StatementWarnings;
import io.ibid.serialization.DittoCborSerializable;
import io.ibid.serialization.DittoCborSerializable.Dictionary;
import java.io.File;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * The local store. Statements run in the order in which they were given; their stages complete after the result is durable and visible,
 * on threads of their own, and fail with a {@link DittoException}. Nothing here waits for other peers: observe what arrives later.
 */
public final class DittoStore implements DittoQueryExecuting {
    private final StoreObservers observers;
    private final StoreAttachments attachments;
    private final StoreStatements statements;
    private final StoreTransactions transactions;

    DittoStore(OpenDatabase database, Stages stages) {
        this.observers = new StoreObservers(database);
        StatementWarnings warnings = new StatementWarnings();
        this.statements = new StoreStatements(database, stages, warnings);
        this.transactions = new StoreTransactions(database, stages, warnings);
        this.attachments = new StoreAttachments(database.attachments());
    }

    @Override
    public CompletionStage<Void> execute(String query) {
        return execute(query, (Map<String, ?>) null);
    }

    @Override
    public CompletionStage<Void> execute(String query, @Nullable Dictionary arguments) {
        return execute(query, (Map<String, ?>) arguments);
    }

    /** {@link #executeRaw(String, Map)} for those who need no result; complete when what it wrote is durable and visible. */
    @SuppressWarnings("NullAway") // Void has no other value
    public CompletionStage<Void> execute(String query, @Nullable Map<String, ?> arguments) {
        return statements.submit(query, arguments, result -> null);
    }

    /**
     * Runs a statement and drops its result.
     *
     * @param arguments a record or bean, whose properties are the values by their names; what has none fails with {@code query/arguments-invalid}.
     *     Null means no arguments
     */
    // Kotlin prefers the overload with a nullable Map only if this parameter is nullable too.
    public CompletionStage<Void> execute(String query, @Nullable Object arguments) {
        return StoreStatements.withArguments(arguments, values -> execute(query, values));
    }

    /** {@link #execute(String, Map, DittoQueryResultHandler)}. */
    public <R> CompletionStage<R> execute(String query, DittoQueryResultHandler<R> handler) {
        return statements.handle(query, null, handler);
    }

    /** {@link #execute(String, Map, DittoQueryResultHandler)}. */
    public <R> CompletionStage<R> execute(
            String query, @Nullable Dictionary arguments, DittoQueryResultHandler<R> handler) {
        return statements.handle(query, arguments, handler);
    }

    /**
     * Runs a statement and completes with what the handler makes of its result.
     *
     * @param arguments as {@link #executeRaw(String, Map)} takes them
     * @param handler called once, on a thread of the SDK; it may keep the result and its items
     * @return fails as {@link #executeRaw(String, Map)} does, or with what the handler throws
     */
    public <R> CompletionStage<R> execute(
            String query, @Nullable Map<String, ?> arguments, DittoQueryResultHandler<R> handler) {
        return statements.handle(query, arguments, handler);
    }

    /** {@link #executeRaw(String, Map)}. */
    public CompletionStage<DittoQueryResult> executeRaw(String query) {
        return executeRaw(query, (Map<String, ?>) null);
    }

    /** {@link #executeRaw(String, Map)}. */
    public CompletionStage<DittoQueryResult> executeRaw(String query, @Nullable Dictionary arguments) {
        return executeRaw(query, (Map<String, ?>) arguments);
    }

    /**
     * Runs a statement.
     *
     * @param query DQL, with {@code :name} in place of values
     * @param arguments the values by their names without the colon: null, texts, numbers, booleans, {@code byte[]}, lists, maps with texts as keys, attachments,
     *     their tokens and values of {@link DittoCborSerializable}. Null, like an empty map: none
     * @return the result. The stage fails with a {@link DittoException.StoreException}: {@code query/invalid} with line and column,
     *     {@code query/parameter} for an argument that is missing, {@code query/arguments-invalid} for one that cannot be a value, {@code store/closed}
     */
    public CompletionStage<DittoQueryResult> executeRaw(String query, @Nullable Map<String, ?> arguments) {
        return statements.submit(query, arguments, result -> result);
    }

    /**
     * Runs a statement.
     *
     * @param arguments as {@link #execute(String, Object)} takes them
     */
    public CompletionStage<DittoQueryResult> executeRaw(String query, @Nullable Object arguments) {
        return StoreStatements.withArguments(arguments, values -> executeRaw(query, values));
    }

    /** {@link #transaction(String, boolean, DittoTransactionFunction)} that may write and has no hint. */
    public <T> CompletionStage<DittoTransaction.Result<T>> transaction(DittoTransactionFunction<T> function) {
        return transactions.run(null, false, function);
    }

    /** {@link #transaction(String, boolean, DittoTransactionFunction)} that may write. */
    public <T> CompletionStage<DittoTransaction.Result<T>> transaction(
            @Nullable String hint, DittoTransactionFunction<T> function) {
        return transactions.run(hint, false, function);
    }

    /**
     * Runs statements that count together or not at all. One transaction at a time may write, the others wait in the order in which they
     * came; those that only read run beside it, on the newest state. The stage completes after the commit is durable and visible.
     *
     * @param hint how the log calls it when it takes long; null: by a number
     * @param isReadOnly whether mutations are refused in it, with {@code store/transaction-read-only}
     * @param function executes statements in the transaction and says whether it shall {@link DittoTransaction.Result#commit commit}
     * @return what the function has decided. It fails, and nothing has changed, with what the function throws or its stage fails with, with
     *     {@code store/transaction-timeout} when a transaction that may write executes nothing for {@code transaction_idle_timeout_seconds},
     *     with {@code query/execution} for a transaction that may write inside another one, and for a mutation that is given to the store
     *     instead of the transaction
     */
    public <T> CompletionStage<DittoTransaction.Result<T>> transaction(
            @Nullable String hint, boolean isReadOnly, DittoTransactionFunction<T> function) {
        return transactions.run(hint, isReadOnly, function);
    }

    /**
     * The values that concurrent writes of several peers have left in one field, what a SELECT shows first. One element when nobody
     * disagrees, none when the document or the field does not exist. A write to the field settles it.
     *
     * @param documentId the {@code _id}: text, an integer, a boolean, a list or a map
     * @param path the names from the document's top down to the field
     */
    public CompletionStage<List<DittoCborSerializable>> siblings(String collection, Object documentId, String... path) {
        return statements.siblings(collection, documentId, path.clone());
    }

    void abortTransactions() {
        transactions.abort();
    }

    /** {@link #registerObserver(String, Map, DittoChangeListener)}. */
    public DittoStoreObserver registerObserver(String query, DittoChangeListener listener) throws DittoException {
        return observers.add(query, null, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListener)}. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Dictionary arguments, DittoChangeListener listener) throws DittoException {
        return observers.add(query, arguments, listener);
    }

    /**
     * Calls the listener with the current result soon, and with the newest one after each commit that changes it, local or from
     * another peer: one call at a time, never on the caller's thread, intermediate states left out when the listener is slow. What the listener throws is logged and
     * given to the default handler of uncaught exceptions, and the next result comes all the same.
     *
     * @param query a SELECT; without ORDER BY the order of the items is not fixed
     * @param arguments as {@link #executeRaw(String, Map)} takes them
     * @return ends it when closed; until then it goes on, whether or not anybody keeps this object
     * @throws DittoException {@code query/unsupported} for anything but a SELECT, and what else is wrong with the query
     */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListener listener) throws DittoException {
        return observers.add(query, arguments, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithNextSignal)}. */
    public DittoStoreObserver registerObserver(String query, DittoChangeListenerWithNextSignal listener)
            throws DittoException {
        return observers.addWithSignal(query, null, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithNextSignal)}. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Dictionary arguments, DittoChangeListenerWithNextSignal listener)
            throws DittoException {
        return observers.addWithSignal(query, arguments, listener);
    }

    /**
     * {@link #registerObserver(String, Map, DittoChangeListener)}, but after a call the next one waits until the listener asks for it, on any
     * thread; if it never does, that was the last one.
     */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListenerWithNextSignal listener)
            throws DittoException {
        return observers.addWithSignal(query, arguments, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithDiff)}. */
    public DittoStoreObserver registerObserver(String query, DittoChangeListenerWithDiff listener)
            throws DittoException {
        return observers.addWithDiff(query, null, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithDiff)}. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Dictionary arguments, DittoChangeListenerWithDiff listener) throws DittoException {
        return observers.addWithDiff(query, arguments, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListener)}, with how each result differs from the one that the listener was given before. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListenerWithDiff listener)
            throws DittoException {
        return observers.addWithDiff(query, arguments, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithDiffAndNextSignal)}. */
    public DittoStoreObserver registerObserver(String query, DittoChangeListenerWithDiffAndNextSignal listener)
            throws DittoException {
        return observers.addWithDiffAndSignal(query, null, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithDiffAndNextSignal)}. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Dictionary arguments, DittoChangeListenerWithDiffAndNextSignal listener)
            throws DittoException {
        return observers.addWithDiffAndSignal(query, arguments, listener);
    }

    /** {@link #registerObserver(String, Map, DittoChangeListenerWithNextSignal)}, with the difference, too. */
    public DittoStoreObserver registerObserver(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListenerWithDiffAndNextSignal listener)
            throws DittoException {
        return observers.addWithDiffAndSignal(query, arguments, listener);
    }

    /** {@link #observe(String, Map, DittoQueryResultHandler)}. */
    public <R> Flow.Publisher<R> observe(String query, DittoQueryResultHandler<R> transform) {
        return observers.publisher(query, null, transform);
    }

    /** {@link #observe(String, Map, DittoQueryResultHandler)}. */
    public <R> Flow.Publisher<R> observe(
            String query, @Nullable Dictionary arguments, DittoQueryResultHandler<R> transform) {
        return observers.publisher(query, arguments, transform);
    }

    /**
     * The results of a query as a reactive stream: what the function makes of each. Every subscriber has an observer of its own and is
     * given the newest result when it has asked for one; a query that cannot be observed is an error of the stream.
     *
     * @param transform must not return null
     */
    public <R> Flow.Publisher<R> observe(
            String query, @Nullable Map<String, ?> arguments, DittoQueryResultHandler<R> transform) {
        return observers.publisher(query, arguments, transform);
    }

    /** {@link #newAttachment(InputStream, Map)} without metadata. */
    public CompletionStage<DittoAttachment> newAttachment(InputStream content) {
        return newAttachment(content, (Map<String, ?>) null);
    }

    /** {@link #newAttachment(InputStream, Map)}. */
    public CompletionStage<DittoAttachment> newAttachment(InputStream content, @Nullable Dictionary metadata) {
        return newAttachment(content, (Map<String, ?>) metadata);
    }

    /**
     * Takes in what the stream gives, and closes it. When the stage is complete the content is on disk; it stays as long as the attachment is
     * open or a document has its token.
     *
     * @param metadata texts by their names, which become a part of the token; null: none
     * @return the attachment, which whoever gets it closes. The stage fails with {@code store/failed-to-create-attachment} when the stream or
     *     the disk fails, and with {@code validation/type-mismatch} when the metadata are not only texts
     */
    public CompletionStage<DittoAttachment> newAttachment(InputStream content, @Nullable Map<String, ?> metadata) {
        Objects.requireNonNull(content, "content");
        return statements.beside(() -> attachments.create(content, metadata));
    }

    /** {@link #newAttachment(String, Map)} without metadata. */
    public CompletionStage<DittoAttachment> newAttachment(String path) {
        return newAttachment(path, (Map<String, ?>) null);
    }

    /** {@link #newAttachment(String, Map)}. */
    public CompletionStage<DittoAttachment> newAttachment(String path, @Nullable Dictionary metadata) {
        return newAttachment(path, (Map<String, ?>) metadata);
    }

    /**
     * {@link #newAttachment(InputStream, Map)} of a file, which is copied and stays as it is.
     *
     * @return fails with {@code store/attachment-file-not-found} and {@code store/attachment-file-permission-denied}, too
     */
    public CompletionStage<DittoAttachment> newAttachment(String path, @Nullable Map<String, ?> metadata) {
        Objects.requireNonNull(path, "path");
        return statements.beside(() -> attachments.create(StoreAttachments.path(path), metadata));
    }

    /** {@link #newAttachment(String, Map)} without metadata. */
    public CompletionStage<DittoAttachment> newAttachment(Path path) {
        return newAttachment(path, (Map<String, ?>) null);
    }

    /** {@link #newAttachment(String, Map)}. */
    public CompletionStage<DittoAttachment> newAttachment(Path path, @Nullable Dictionary metadata) {
        return newAttachment(path, (Map<String, ?>) metadata);
    }

    /** {@link #newAttachment(String, Map)}. */
    public CompletionStage<DittoAttachment> newAttachment(Path path, @Nullable Map<String, ?> metadata) {
        Objects.requireNonNull(path, "path");
        return statements.beside(() -> attachments.create(path, metadata));
    }

    /** {@link #newAttachment(String, Map)} without metadata. */
    public CompletionStage<DittoAttachment> newAttachment(File file) {
        return newAttachment(file.toPath(), null);
    }

    /** {@link #newAttachment(String, Map)}. */
    public CompletionStage<DittoAttachment> newAttachment(File file, @Nullable Map<String, ?> metadata) {
        return newAttachment(file.toPath(), metadata);
    }

    /** {@link #fetchAttachment(DittoAttachmentToken, DittoAttachmentFetchProgressHandler)} without telling how it goes. */
    public CompletionStage<DittoAttachmentFetchResult> fetchAttachment(DittoAttachmentToken token) {
        return fetchAttachment(token, null);
    }

    /**
     * Brings the content of a token here, from whichever peer has it, however long that takes: also without sync, or when nobody has it now.
     * What is here already comes at once.
     *
     * @param progress null: nobody is told how it goes
     * @return the attachment, which whoever gets it closes, or that no document has the token any more. Cancelling the stage's future ends the
     *     fetch. It fails with {@code store/attachment-token-invalid}, {@code store/failed-to-fetch-attachment} when its fetcher was closed, and
     *     {@code store/closed}
     */
    public CompletionStage<DittoAttachmentFetchResult> fetchAttachment(
            DittoAttachmentToken token, @Nullable DittoAttachmentFetchProgressHandler progress) {
        Objects.requireNonNull(token, "token");
        return attachments.fetch(token, progress);
    }

    /** {@link #fetchAttachment(Map, DittoAttachmentFetchProgressHandler)} without telling how it goes. */
    public CompletionStage<DittoAttachmentFetchResult> fetchAttachment(Map<String, ?> token) {
        return fetchAttachment(token, null);
    }

    /** {@link #fetchAttachment(DittoAttachmentToken, DittoAttachmentFetchProgressHandler)} of a token as a document holds it: {@code id}, {@code len}, {@code metadata}. */
    public CompletionStage<DittoAttachmentFetchResult> fetchAttachment(
            Map<String, ?> token, @Nullable DittoAttachmentFetchProgressHandler progress) {
        return attachments.fetch(token, progress);
    }

    /** The fetches under way at this moment; closing one ends it. */
    public Set<? extends DittoAttachmentFetcher> getAttachmentFetchers() {
        return attachments.fetchers();
    }

    StoreStatements statements() {
        return statements;
    }

    StoreAttachments attachments() {
        return attachments;
    }

    /** The active observers at this moment. */
    public Set<? extends DittoStoreObserver> getObservers() {
        return Set.copyOf(observers.active());
    }

    Set<DittoStoreObserver> liveObservers() {
        return observers.active();
    }

    void closeObservers() {
        observers.close();
    }
}

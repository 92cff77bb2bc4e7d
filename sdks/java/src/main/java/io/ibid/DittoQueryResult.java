package io.ibid;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.execution.Result;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.sdk.WrappedRows;
import io.ibid.runtime.statement.Execution;
import io.ibid.serialization.DittoCborSerializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of a statement. It holds only heap memory, so it stays readable on any thread, also after its listener has
 * returned and after the database was closed. Its items decode their content on demand.
 *
 * <p>The SDK never closes a result, and the application need not. After {@link #close()} the items cannot be read, but
 * the ids and values that were already obtained stay valid.
 */
public final class DittoQueryResult implements AutoCloseable {
    private final WrappedRows<DittoQueryResultItem> items;
    private final List<Value> mutatedIds;
    private final Supplier<@Nullable Long> commitId;
    private volatile boolean closed;

    private DittoQueryResult(List<ResultRow> rows, List<Value> mutatedIds, Supplier<@Nullable Long> commitId) {
        this.items = new WrappedRows<>(rows, DittoQueryResultItem::new);
        this.mutatedIds = mutatedIds;
        this.commitId = commitId;
    }

    /** Reads all rows of an execution, which the caller can then close. */
    static DittoQueryResult of(Execution execution) {
        return of(execution, execution.rest());
    }

    static DittoQueryResult of(Execution execution, List<ResultRow> rows) {
        Long commitId = execution.kind().isMutation() ? Long.valueOf(execution.commitId()) : null;
        return new DittoQueryResult(rows, execution.mutatedIds(), () -> commitId);
    }

    /**
     * Reads all rows of a statement's result in a transaction.
     *
     * @param commitId receives the transaction's commit id once it has committed
     */
    static DittoQueryResult of(Result result, AtomicReference<@Nullable Long> commitId) {
        boolean isMutation = result.kind().isMutation();
        return new DittoQueryResult(result.rest(), result.mutatedIds(), () -> isMutation ? commitId.get() : null);
    }

    /**
     * Returns the rows, in ORDER BY order if the query has one and in unspecified order otherwise. Empty for a mutation
     * without RETURNING.
     *
     * @throws DittoClosedException after {@link #close()}
     */
    public List<? extends DittoQueryResultItem> getItems() {
        if (closed) {
            throw new DittoClosedException("This result is closed: the application has called close() on it");
        }
        return items;
    }

    /**
     * Returns the commit id of a mutation, or the latest commit id if the mutation changed nothing. Pass it to
     * {@link DittoSync#whenSynced} to learn when another peer has the commit. Ids increase with each commit of this
     * device, with gaps.
     *
     * @return null for a SELECT, and inside a transaction until it has committed
     */
    public @Nullable Long getCommitId() {
        return commitId.get();
    }

    /** The same as {@link #getCommitId()}. */
    public @Nullable Long getCommitID() {
        return commitId.get();
    }

    /**
     * Returns the {@code _id} of each document that was inserted, updated, deleted or evicted. Also works after
     * {@link #close()}.
     *
     * @return a {@code String}, {@code Long}, {@code Boolean}, {@code List} or {@code Map} for each document; empty if
     *     nothing was changed
     */
    public List<Object> mutatedDocumentIds() {
        List<Object> ids = new ArrayList<>(mutatedIds.size());
        for (Value id : mutatedIds) {
            Object plain = PlainValues.of(id);
            if (plain == null) {
                throw new AssertionError("a document id is never null");
            }
            ids.add(plain);
        }
        return List.copyOf(ids);
    }

    /** Returns {@link #mutatedDocumentIds()} in the form of version 5. Read a string id with {@code asString()}. */
    public Set<? extends DittoCborSerializable> getMutatedDocumentIds() {
        Set<DittoCborSerializable> ids = new LinkedHashSet<>();
        mutatedIds.forEach(id -> ids.add(Values.wrapped(id)));
        return Collections.unmodifiableSet(ids);
    }

    /** The same as {@link #mutatedDocumentIds()}. */
    public List<Object> mutatedDocumentIDs() {
        return mutatedDocumentIds();
    }

    /** Returns whether {@link #close()} was called. */
    public boolean isClosed() {
        return closed;
    }

    /** Closes this result and its items. Idempotent. */
    @Override
    public void close() {
        closed = true;
        items.release(DittoQueryResultItem::close, index -> new DittoQueryResultItem(null));
    }
}

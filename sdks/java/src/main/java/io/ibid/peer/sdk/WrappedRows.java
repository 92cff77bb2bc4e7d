package io.ibid.peer.sdk;

import io.ibid.core.query.data.ResultRow;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a result as an unmodifiable list of the SDK's objects. Each object is created when it is first read, so
 * the rows that a screen does not show cost nothing. Thread-safe.
 */
public final class WrappedRows<T> extends AbstractList<T> implements RandomAccess {
    private static final int PAGE_ROWS = 128;

    private final int size;

    /** The objects so far. A page is null until one of its rows is read. */
    private final List<@Nullable List<@Nullable T>> pages;

    private @Nullable List<ResultRow> rows;
    private IntFunction<T> create;

    /** @param rows must not change */
    public WrappedRows(List<ResultRow> rows, Function<ResultRow, T> wrap) {
        this.rows = rows;
        size = rows.size();
        create = index -> wrap.apply(rows.get(index));
        pages = new ArrayList<>(Collections.nCopies((size + PAGE_ROWS - 1) / PAGE_ROWS, null));
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public synchronized T get(int index) {
        List<@Nullable T> page = pages.get(Objects.checkIndex(index, size) / PAGE_ROWS);
        if (page == null) {
            page = new ArrayList<>(Collections.nCopies(Math.min(size, PAGE_ROWS), null));
            pages.set(index / PAGE_ROWS, page);
        }
        T wrapped = page.get(index % PAGE_ROWS);
        if (wrapped == null) {
            wrapped = create.apply(index);
            page.set(index % PAGE_ROWS, wrapped);
        }
        return wrapped;
    }

    /** Returns the rows, or null after {@link #release}. */
    public synchronized @Nullable List<ResultRow> rows() {
        return rows;
    }

    /**
     * Releases the rows.
     *
     * @param close receives each object that has been created
     * @param createClosed creates the others from now on
     */
    public synchronized void release(Consumer<T> close, IntFunction<T> createClosed) {
        rows = null;
        create = createClosed;
        for (List<@Nullable T> page : pages) {
            for (int i = 0; page != null && i < page.size(); i++) {
                T wrapped = page.get(i);
                if (wrapped != null) {
                    close.accept(wrapped);
                }
            }
        }
    }
}

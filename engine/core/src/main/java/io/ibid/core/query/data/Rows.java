package io.ibid.core.query.data;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A forward cursor over rows; holds a snapshot until closed. */
public interface Rows extends AutoCloseable {

    /** Returns the next row, or null after the last one. */
    @Nullable
    Row next();

    /**
     * Returns the next row that passes a test, or null after the last one.
     *
     * @param test must not keep its argument, because the bytes of a row that fails may be reused for the next row
     */
    default @Nullable Row next(Predicate<Row> test) {
        Row row = next();
        while (row != null && !test.test(row)) {
            row = next();
        }
        return row;
    }

    @Override
    void close();
}

package io.ibid.core.query.data;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A forward cursor over rows; holds a snapshot until closed. */
public interface Rows extends AutoCloseable {

    /** The next row, or null after the last one. */
    @Nullable
    Row next();

    /**
     * The next row that passes a test, or null after the last one.
     *
     * @param test must not keep what it is shown: a row that does not pass may give its bytes to the one after it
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

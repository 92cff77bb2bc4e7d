package io.ibid.cli.results;

import io.ibid.core.value.Value;

/** Prints rows as they arrive. */
interface RowPrinter {

    void add(Value.Struct row);

    /** Prints the buffered rows. */
    void finish();
}

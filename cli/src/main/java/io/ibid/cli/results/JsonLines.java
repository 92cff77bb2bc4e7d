package io.ibid.cli.results;

import io.ibid.core.value.Value;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;

/** Prints one JSON object per line. */
final class JsonLines implements RowPrinter {
    private final PrintWriter out;

    JsonLines(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void add(Value.Struct row) {
        out.append(Printable.json(row) + '\n');
    }

    @Override
    public void finish() {
        out.flush();
    }
}

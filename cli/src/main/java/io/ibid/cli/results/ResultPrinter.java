package io.ibid.cli.results;

import io.ibid.cli.terminal.Console;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Prints the result of a statement: its rows as they arrive, then the documents that it wrote, then its warnings. */
public final class ResultPrinter {
    private static final int IDS_SHOWN = 10;

    private final PrintWriter out;
    private final PrintWriter err;
    private final OutputFormat format;
    private final int columns;

    /**
     * Creates a printer.
     *
     * @param err receives the warnings
     * @param columns the width of the terminal; {@link Integer#MAX_VALUE} if lines have no limit
     */
    public ResultPrinter(PrintWriter out, PrintWriter err, OutputFormat format, int columns) {
        this.out = out;
        this.err = err;
        this.format = format;
        this.columns = columns;
    }

    /**
     * Prints the whole result, or stops early if the output has no reader any more.
     *
     * @param note appended to the last line of a table's summary, such as the elapsed time; may be empty
     */
    public void print(String statement, StatementResult result, Supplier<String> note) {
        RowPrinter rows = format == OutputFormat.JSON
                ? new JsonLines(out)
                : new PlanRows(out, new TablePages(out, ColumnOrder.of(statement), columns));
        long count = 0;
        Value.Struct row;
        while ((row = result.next()) != null) {
            rows.add(row);
            count++;
            if (count % 1_000 == 0 && out.checkError()) {
                return;
            }
        }
        rows.finish();
        if (format == OutputFormat.TABLE) {
            out.println(summary(statement, result, count) + note.get());
        } else if (result.isMutation()) {
            out.println(Printable.json(Value.Struct.builder()
                    .put("mutatedDocumentIds", new Value.Array(result.mutatedIds()))
                    .put("commitId", Value.of(result.commitId()))
                    .build()));
        }
        out.flush();
        printWarnings(result);
    }

    /** Prints an array of objects that does not come from a statement, with these columns first. */
    public void printList(Value list, List<String> columnOrder) {
        List<Value> elements = list instanceof Value.Array array ? array.elements() : List.of();
        RowPrinter rows = format == OutputFormat.JSON
                ? new JsonLines(out)
                : new TablePages(out, ColumnOrder.of(columnOrder), columns);
        for (Value element : elements) {
            if (element instanceof Value.Struct row) {
                rows.add(row);
            }
        }
        rows.finish();
        if (format == OutputFormat.TABLE) {
            out.println("(" + Count.of(elements.size(), "row") + ")");
        }
        out.flush();
    }

    private void printWarnings(StatementResult result) {
        for (String warning : result.warnings()) {
            Console.warning(err, warning);
        }
        long unlisted = result.warningsTotal() - result.warnings().size();
        if (unlisted > 0) {
            err.println("warning: and " + Count.number(unlisted) + " more");
        }
        err.flush();
    }

    private static String summary(String statement, StatementResult result, long rows) {
        if (!result.isMutation()) {
            return "(" + Count.of(rows, "row") + ")";
        }
        String commit = " (commit " + result.commitId() + ")";
        String verb = verb(statement);
        if (verb.isEmpty()) {
            return "done" + commit;
        }
        List<Value> ids = result.mutatedIds();
        String listed = ids.stream().limit(IDS_SHOWN).map(Printable::json).collect(Collectors.joining(", "));
        return Count.of(ids.size(), "document") + " " + verb + (ids.isEmpty() ? "" : ": " + listed)
                + (ids.size() > IDS_SHOWN ? ", …" : "") + commit;
    }

    /** Returns the verb for what a statement does to documents, or an empty string if it affects none. */
    private static String verb(String statement) {
        try {
            return switch (Parser.parse(statement)) {
                case Command.Remove remove -> remove.evict() ? "evicted" : "deleted";
                case Command.CreateIndex index -> "";
                case Command.DropIndex index -> "";
                case Command.SetParameter parameter -> "";
                case Command.ResetParameter parameter -> "";
                default -> "written";
            };
        } catch (IbidException unknown) {
            // A newer server may know more of the language.
            return "written";
        }
    }

    /** Prints one JSON object per line. */
    private static final class JsonLines implements RowPrinter {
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
}

package io.ibid.cli.data;

import io.ibid.cluster.archive.ArchiveCheck;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;

/** Prints the report of {@code check --archive}, as text or as one JSON object on each line. */
record ArchiveCheckPrinter(PrintWriter out, boolean isJson) {
    void print(ArchiveCheck.Report report) {
        report.coverage().forEach(this::print);
        for (String note : report.notes()) {
            print(note, Value.Struct.builder().put("note", Value.of(note)));
        }
        for (ArchiveCheck.Damage damage : report.damages()) {
            print(
                    "damaged: " + damage.database() + ": " + damage.problem() + "\n  " + damage.cost(),
                    Value.Struct.builder()
                            .put("database", Value.of(damage.database()))
                            .put("problem", Value.of(damage.problem()))
                            .put("cost", Value.of(damage.cost())));
        }
    }

    private void print(ArchiveCheck.Coverage database) {
        StringBuilder text = new StringBuilder("branch " + database.branch() + ", "
                + (database.isDropped() ? "dropped " : "") + "database " + database.database() + ": the newest state "
                + (database.isNewestRestorable() ? "was built and checked" : "cannot be restored"));
        for (ArchiveCheck.Span span : database.spans()) {
            text.append("\n  restorable from " + span.from() + commit(span.fromCommit()) + " to " + span.to()
                    + commit(span.toCommit()));
        }
        print(
                text.toString(),
                Value.Struct.builder()
                        .put("branch", Value.of(database.branch()))
                        .put("database", Value.of(database.database()))
                        .put("dropped", Value.of(database.isDropped()))
                        .put("newestRestorable", Value.of(database.isNewestRestorable()))
                        .put(
                                "spans",
                                new Value.Array(database.spans().stream()
                                        .map(ArchiveCheckPrinter::toValue)
                                        .toList())));
    }

    private static String commit(@Nullable Long number) {
        return number == null ? "" : " (commit " + number + ")";
    }

    private static Value toValue(ArchiveCheck.Span span) {
        return Value.Struct.builder()
                .put("from", Value.of(span.from().toString()))
                .put("fromCommit", toValue(span.fromCommit()))
                .put("to", Value.of(span.to().toString()))
                .put("toCommit", toValue(span.toCommit()))
                .build();
    }

    private static Value toValue(@Nullable Long commit) {
        return commit == null ? Value.NULL : Value.of(commit.longValue());
    }

    private void print(String text, Value.Struct.Builder json) {
        out.println(isJson ? Printable.json(json.build()) : Printable.lines(text));
    }
}

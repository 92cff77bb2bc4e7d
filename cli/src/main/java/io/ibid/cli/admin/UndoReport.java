package io.ibid.cli.admin;

import io.ibid.cli.results.Table;
import io.ibid.cli.terminal.Console;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the server's report of an undo for a reader. Used once. */
final class UndoReport {
    private record Outcome(String field, String words) {}

    private static final List<Outcome> OUTCOMES = List.of(
            new Outcome("restored", "restored"),
            new Outcome("reverted", "reverted"),
            new Outcome("alreadyUndone", "already undone"),
            new Outcome("overwrittenSince", "left as overwritten since"),
            new Outcome("deletedSince", "left as deleted outside the span"),
            new Outcome("evictedSince", "left as evicted"),
            new Outcome("tooManyWriters", "left with too many writers"));

    private final Value.Struct report;
    private final Value.Struct span;
    private final List<String> lines = new ArrayList<>();

    UndoReport(Value.Struct report) {
        this.report = report;
        this.span = report.get("span") instanceof Value.Struct fields ? fields : Value.Struct.EMPTY;
    }

    static long number(Value.Struct fields, String name) {
        return fields.get(name) instanceof Value.Int(long number) ? number : 0;
    }

    static String text(Value.Struct fields, String name) {
        return fields.get(name) instanceof Value.Text(String text) ? Printable.line(text) : "";
    }

    static String lines(Value.Struct fields, String name) {
        return fields.get(name) instanceof Value.Text(String text)
                ? text.lines().map(Printable::line).collect(Collectors.joining(System.lineSeparator()))
                : "";
    }

    /** Returns why PostgreSQL would not get the previewed undo, or has not got an earlier one, or null. */
    @Nullable
    String failure() {
        if (!names("refused").isEmpty()) {
            return "this cannot be applied, because " + lines(report, "obstacle");
        }
        return text(report, "unaccepted").isEmpty() ? null : text(report, "unaccepted");
    }

    private List<String> names(String field) {
        return report.get(field) instanceof Value.Array(List<Value> names)
                ? names.stream()
                        .map(name -> Printable.line(((Value.Text) name).value()))
                        .toList()
                : List.of();
    }

    String text() {
        if (number(span, "commits") == 0 && rows("collections").isEmpty()) {
            lines.add("no commit in this span has changed a document of the selected collections");
            addSkippedMemberships();
            return String.join(System.lineSeparator(), lines);
        }
        addCommits();
        addExamples();
        lines.add("");
        rows("collections").forEach(this::addCounts);
        addRemarks();
        if (failure() == null) {
            lines.add(conclusion());
        }
        return String.join(System.lineSeparator(), lines);
    }

    private List<Value.Struct> rows(String name) {
        return report.get(name) instanceof Value.Array(List<Value> rows)
                ? rows.stream().map(Value.Struct.class::cast).toList()
                : List.of();
    }

    private void addCommits() {
        List<String> columns = List.of("commit", "time", "origin", "collections", "deleted", "updated", "inserted");
        Table table = new Table(columns);
        List<Value.Struct> commits = rows("commits");
        commits.forEach(commit -> table.add(columns.stream().map(commit::get).toList()));
        lines.addAll(table.lines(Console.columns()));
        if (commits.size() < number(span, "commits")) {
            lines.add("these are the largest of " + Count.of(number(span, "commits"), "commit"));
        }
        commits.stream()
                .filter(commit -> !text(commit, "peerKey").isEmpty())
                .map(commit -> text(commit, "origin") + " is the device " + text(commit, "peerKey"))
                .distinct()
                .forEach(lines::add);
    }

    private void addExamples() {
        List<Value.Struct> examples = rows("examples");
        if (examples.isEmpty()) {
            return;
        }
        lines.add("");
        for (Value.Struct example : examples) {
            lines.add(text(example, "collection") + " " + Printable.json(example.get("id")) + ": "
                    + version(example.get("before")) + " -> " + version(example.get("after")));
        }
        if (examples.size() < number(report, "changed")) {
            lines.add("and " + Count.number(number(report, "changed") - examples.size()) + " more");
        }
    }

    private static String version(Value fields) {
        return fields instanceof Value.Null ? "deleted" : Printable.json(fields);
    }

    private void addCounts(Value.Struct counts) {
        lines.add(text(counts, "collection") + ": "
                + OUTCOMES.stream()
                        .filter(outcome -> number(counts, outcome.field()) > 0)
                        .map(outcome -> Count.number(number(counts, outcome.field())) + " " + outcome.words())
                        .collect(Collectors.joining(", ")));
    }

    private void addRemarks() {
        names("refused").forEach(name -> lines.add(name + ": refused"));
        names("unselectedChildren")
                .forEach(name -> lines.add(name + ": left out, although the deletion cascades to it"));
        addSkippedMemberships();
        names("memberships")
                .forEach(name -> lines.add(name + ": permissions depend on it, so removed members can regain access."
                        + " Repeat the intended removals"));
        addRemark("insertions in the span, which stay", number(span, "inserted"));
        addRemark("evictions in the span, which stay", number(span, "evicted"));
        addRemark("attachments that the server has erased since", number(report, "erasedAttachments"));
    }

    private void addSkippedMemberships() {
        names("skippedMemberships")
                .forEach(name -> lines.add(name + ": left out, because permissions depend on it. To undo its changes"
                        + " too, name it with --collection"));
    }

    private void addRemark(String what, long count) {
        if (count > 0) {
            lines.add(what + ": " + Count.number(count));
        }
    }

    private String conclusion() {
        String documents = Count.of(number(report, "changed"), "document");
        if (!text(report, "obstacle").isEmpty()) {
            return "this cannot be applied yet: " + text(report, "obstacle");
        }
        if (number(report, "changed") == 0) {
            return "there is nothing to undo";
        }
        if (report.get("applied").equals(Value.TRUE)) {
            return "undone in " + documents;
        }
        if (number(span, "commits") == 0) {
            return "nothing is written yet. To change " + documents + ", add --apply";
        }
        return "nothing is written yet. To change " + documents + ", give the span as --from " + number(span, "from")
                + " --to " + number(span, "to") + ", and add --apply";
    }
}

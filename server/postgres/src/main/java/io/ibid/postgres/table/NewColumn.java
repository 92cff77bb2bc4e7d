package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.Exposure.State;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The report of a column that stays out or looks like a secret, and about which the options say nothing.
 *
 * @param column {@code TABLE.COLUMN}, as flags spell it
 * @param state {@code heldBack}, {@code unlisted} or {@code syncs}
 */
public record NewColumn(String column, String state, String message, String remedy) {
    private static final Pattern SHELL_WORD = Pattern.compile("\\w[\\w.]*");

    /** @param shape a result of {@link TableShape#encode}, or a missing value */
    public static List<NewColumn> in(Value shape, String connector, TableChoice table) {
        ColumnHistory history = ColumnHistory.of(shape, table, List.of());
        TableChoice options = table.after(history.renamed());
        return history.present()
                .filter(known -> known.is(State.HELD_BACK) || known.is(State.UNLISTED) || known.is(State.EXPOSED))
                .filter(known ->
                        !options.asksFor(known.name()) && !options.omitted().contains(known.name()))
                .map(known -> of(known, connector, table.name()))
                .toList();
    }

    static NewColumn of(KnownColumn known, String connector, TableName table) {
        String column = table.toFlag() + "." + TableName.flagPart(known.name());
        String subject = "the column " + column;
        String allow = "`" + allowCommand(connector, column) + "`";
        String omit = "`--omit-column " + shellWord(column) + "`";
        String file = " In a file for --config, add it to allow or omit.";
        String suspicion = known.exposure().suspicion();
        return switch (known.exposure().state()) {
            case HELD_BACK ->
                new NewColumn(
                        column,
                        "heldBack",
                        subject + " is held back, because " + suspicion,
                        "To sync it, run " + allow + "; to leave it out for good, use " + omit + "." + file);
            case EXPOSED ->
                new NewColumn(
                        column,
                        "syncs",
                        subject + " syncs to devices, although " + suspicion,
                        "To confirm that, run " + allow + "; to remove it from the documents, use " + omit + "."
                                + file);
            case UNLISTED ->
                new NewColumn(
                        column,
                        "unlisted",
                        subject + " does not sync, because the option columns lacks it",
                        "To sync it, run " + allow + ", or add it to columns in the file for --config.");
            case SYNCS, OMITTED, UNPUBLISHED -> throw new AssertionError("nothing to report of " + known);
        };
    }

    static String allowCommand(String connector, String column) {
        return "ibid connectors update " + connector + " --allow-column " + shellWord(column);
    }

    static String shellWord(String text) {
        return SHELL_WORD.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    Value describe() {
        return Value.Struct.builder()
                .put("column", Value.of(column))
                .put("state", Value.of(state))
                .put("message", Value.of(message))
                .put("remedy", Value.of(remedy))
                .build();
    }
}

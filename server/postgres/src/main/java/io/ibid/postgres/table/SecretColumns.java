package io.ibid.postgres.table;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Guesses from its name and type whether a column holds a secret, which documents would bring to devices. */
final class SecretColumns {
    private SecretColumns() {}

    static List<Column> of(Table table) {
        return table.columns().stream().filter(SecretColumns::isSuspect).toList();
    }

    /** Returns the {@link #undecided} columns of all tables, or for a table that cannot be read, the reason. */
    static List<String> review(TableDefinitions definitions, List<TableChoice> tables) throws SQLException {
        List<String> problems = new ArrayList<>();
        for (TableChoice choice : tables) {
            try {
                problems.addAll(undecided(definitions.readBeforeSetup(choice)));
            } catch (Halt e) {
                problems.add(e.getMessage() + "; " + e.remedy());
            }
        }
        return problems;
    }

    /** Names each suspect column that would sync although no option asks for it, with the remedy. */
    static List<String> undecided(Table table) {
        return table.all().stream()
                .filter(column -> !column.isOmitted() && isSuspect(column))
                .filter(column -> !table.choice().asksFor(column.name()))
                .map(column -> "the column " + column.sqlName() + " of the table " + table.name()
                        + " looks like a secret, and every device that may read its row would get it"
                        + (column.isKey() ? " in _id; " : "; ") + remedy(table, column))
                .toList();
    }

    private static String remedy(Table table, Column column) {
        String word = NewColumn.shellWord(table.name().toFlag() + "." + TableName.flagPart(column.name()));
        return (column.isKey()
                        ? "choose other columns with the option id"
                        : "leave it out with --omit-column " + word + " or the option omit")
                + ", or sync it with --allow-column " + word + " or the option allow";
    }

    private static boolean isSuspect(Column column) {
        return column.conversion() != ScalarType.BOOLEAN
                && !(column.conversion() instanceof TimeType)
                && SecretNames.looksSecret(column.name());
    }
}

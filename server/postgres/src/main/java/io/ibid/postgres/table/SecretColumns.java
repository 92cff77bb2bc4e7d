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

    /** Returns the warnings of all tables, or for a table that cannot be read, the reason. */
    static List<String> warnings(TableDefinitions definitions, List<TableChoice> tables) throws SQLException {
        List<String> warnings = new ArrayList<>();
        for (TableChoice choice : tables) {
            try {
                warnings.addAll(warnings(definitions.readBeforeSetup(choice)));
            } catch (Halt e) {
                warnings.add(e.getMessage() + "; " + e.remedy());
            }
        }
        return warnings;
    }

    /** Returns a warning for each suspect column that syncs, unless the user has listed or allowed it. */
    static List<String> warnings(Table table) {
        return table.all().stream()
                .filter(column -> !column.isOmitted() && isSuspect(column))
                .filter(column -> !table.choice().listed().contains(column.name()))
                .filter(column -> !table.choice().allowed().contains(column.name()))
                .map(column -> "the column " + column.sqlName() + " of the table " + table.name()
                        + " looks like a secret, and every device that may read its row gets it"
                        + (column.isKey() ? " in _id" : "; leave it out with the option omit in the file of --config"))
                .toList();
    }

    private static boolean isSuspect(Column column) {
        return column.conversion() != ScalarType.BOOLEAN
                && !(column.conversion() instanceof TimeType)
                && SecretNames.looksSecret(column.name());
    }
}

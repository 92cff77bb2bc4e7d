package io.ibid.postgres.table;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Guesses from its name and type whether a column holds a secret, which documents would bring to devices. */
final class SecretColumns {
    private static final Pattern WORD_START = Pattern.compile("(?<=[a-z0-9])(?=[A-Z])");
    private static final Pattern SECRET = Pattern.compile(".*(password|passwd|passphrase|secret(?!ar)|credential).*"
            + "|(.*_)?(pwd|pw|salt|token|tokens|otp|totp|ssn|cvv|cvc|apikey|card_number"
            + "|(api|private|access|session|signing|encryption)_key|session_data|pin_code|(pin|pass|key)_hash)(_.*)?");

    /** Such a column only describes a secret, as {@code password_changed_at} does. */
    private static final Pattern DESCRIPTION = Pattern.compile(".*_(at|on|id|count|type|name)");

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

    /** Returns a warning for each suspect column that syncs, unless the user has listed it. */
    static List<String> warnings(Table table) {
        return table.all().stream()
                .filter(column -> !column.isOmitted() && isSuspect(column))
                .filter(column -> !table.choice().listed().contains(column.name()))
                .map(column -> "the column " + column.sqlName() + " of the table " + table.name()
                        + " looks like a secret, and every device that may read its row gets it"
                        + (column.isKey() ? " in _id" : "; leave it out with the option omit in the file of --config"))
                .toList();
    }

    private static boolean isSuspect(Column column) {
        String name = WORD_START.matcher(column.name()).replaceAll("_").toLowerCase(Locale.ROOT);
        return column.conversion() != ScalarType.BOOLEAN
                && !(column.conversion() instanceof TimeType)
                && SECRET.matcher(name).matches()
                && !DESCRIPTION.matcher(name).matches();
    }
}

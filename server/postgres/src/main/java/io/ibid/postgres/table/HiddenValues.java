package io.ibid.postgres.table;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.postgresql.util.ServerErrorMessage;

/** Removes a row's hidden values from an error message, which a rejection would bring to devices. Stateless. */
public final class HiddenValues {
    private static final String MASK = "[hidden]";

    /** A shorter value would match ordinary words and numbers. */
    private static final int CHARS_MIN = 3;

    private HiddenValues() {}

    /** Whether a function or a conversion has written the message. PostgreSQL's other errors have values only in their detail. */
    public static boolean mayBeQuotedBy(ServerErrorMessage error) {
        return error.getWhere() != null || String.valueOf(error.getSQLState()).startsWith("22");
    }

    /**
     * Returns the message without the values that the row has in its hidden columns.
     *
     * @param written what the device has sent. Masking a value in it would tell the device that it has guessed right
     */
    public static String redact(Connection sql, Table table, Value id, Value written, String message)
            throws SQLException {
        List<String> key;
        try {
            key = table.keyToSql(id);
        } catch (UnfitValue noRow) {
            return message;
        }
        String query = table.selectHidden(key, message.length());
        return query == null ? message : redact(message, Sql.strings(sql, query), Json.write(id) + Json.write(written));
    }

    static String redact(String message, List<String> hidden, String writtenJson) {
        String known = writtenJson.toLowerCase(Locale.ROOT);
        List<String> spellings = hidden.stream()
                .filter(value -> value.length() >= CHARS_MIN
                        && !known.contains(inJson(value).toLowerCase(Locale.ROOT)))
                .flatMap(value -> Stream.of(value, inJson(value), inRow(value), value.replace("'", "''")))
                .distinct()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        String rest = message;
        for (String spelling : spellings) {
            rest = rest.replace(spelling, MASK);
        }
        return rest;
    }

    private static String inJson(String value) {
        String quoted = Json.write(Value.of(value));
        return quoted.substring(1, quoted.length() - 1);
    }

    private static String inRow(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\"\"");
    }
}

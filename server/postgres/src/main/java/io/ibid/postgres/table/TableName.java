package io.ibid.postgres.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.server.http.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name of a table. By default, its collection has that name without the schema. */
public record TableName(String schema, String table) {
    public static final TableName POSITIONS = new TableName("ibid", "positions");
    public static final TableName REJECTIONS = new TableName("ibid", "rejections");

    static final int IDENTIFIER_BYTES_MAX = 63;
    private static final Pattern PART =
            Pattern.compile("(?:\"((?:[^\"\\p{Cntrl}]|\"\")++)\"|([^\".\\p{Cntrl}]++))(?:\\.(?!\\z)|\\z)");
    private static final Pattern CAPITAL = Pattern.compile("[A-Z]");

    /** Parses {@code TABLE} or {@code SCHEMA.TABLE}. The default schema is {@code public}. */
    static TableName parse(String text) {
        return of(text, split(text));
    }

    /** Like {@link #parse}, but capitals count without quotes, which YAML and JSON would remove. */
    static TableName parseExact(String text) {
        return of(text, split(text, false));
    }

    private static TableName of(String text, List<String> parts) {
        if (parts.size() > 2) {
            throw Fields.invalid("the table " + text + " is neither TABLE nor SCHEMA.TABLE");
        }
        return new TableName(parts.size() == 2 ? parts.getFirst() : "public", parts.getLast());
    }

    /** Splits a name at its dots. As in SQL, only a part in double quotes keeps its capitals and dots. */
    static List<String> split(String text) {
        return split(text, true);
    }

    private static List<String> split(String text, boolean foldsCapitals) {
        List<String> parts = new ArrayList<>();
        Matcher part = PART.matcher(text);
        int at = 0;
        do {
            if (!part.region(at, text.length()).lookingAt()) {
                throw Fields.invalid("the name '" + text + "' has an empty part, an open quote or a control character");
            }
            String name = part.group(1) != null
                    ? part.group(1).replace("\"\"", "\"")
                    : CAPITAL.matcher(part.group(2))
                            .replaceAll(capital ->
                                    foldsCapitals ? capital.group().toLowerCase(Locale.ROOT) : capital.group());
            if (name.getBytes(UTF_8).length > IDENTIFIER_BYTES_MAX) {
                throw Fields.invalid("the name " + name + " is longer than " + IDENTIFIER_BYTES_MAX + " bytes");
            }
            parts.add(name);
            at = part.end();
        } while (at < text.length());
        return parts;
    }

    /** Returns the shortest text from which {@link #parseExact} reads this name. */
    String toExact() {
        return (schema.equals("public") ? "" : exact(schema) + ".") + exact(table);
    }

    /** Returns the shortest text from which {@link #parse} reads this name. */
    String toFlag() {
        return (schema.equals("public") ? "" : flagPart(schema) + ".") + flagPart(table);
    }

    static String flagPart(String part) {
        return CAPITAL.matcher(part).find() ? Sql.identifier(part) : exact(part);
    }

    private static String exact(String part) {
        return part.contains(".") || part.contains("\"") ? Sql.identifier(part) : part;
    }

    /** Returns the quoted name with its schema. */
    @Override
    public String toString() {
        return Sql.identifier(schema) + "." + Sql.identifier(table);
    }
}

package io.ibid.postgres.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.value.Value;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The types that have no modifier. */
enum ScalarType implements ColumnType {
    BOOLEAN,
    INTEGER,
    REAL,
    DOUBLE,
    BYTES,
    UUID,
    /** The catalog's {@code name} and {@code "char"}, which cut a long string without an error. */
    NAME,
    CHAR,
    /** Such as {@code regclass}. The safe {@link SearchPath} adds the schema {@code public}, which the usual one omits. */
    OBJECT_NAME,
    /** Any type without a conversion of its own. PostgreSQL parses the string, and returns it in its own spelling. */
    OTHER;

    /** A document stores these floats as null, so they are strings. */
    static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final String HEX_PREFIX = "\\x";

    @Override
    public Value fromSql(String text) {
        return switch (this) {
            case BOOLEAN -> Value.of(text.equals("t"));
            case INTEGER -> Value.of(Long.parseLong(text));
            case REAL, DOUBLE -> NOT_FINITE.contains(text) ? Value.of(text) : Value.of(Double.parseDouble(text));
            case BYTES -> new Value.Binary(HexFormat.of().parseHex(text, HEX_PREFIX.length(), text.length()));
            case OBJECT_NAME -> Value.of(text.replaceFirst("^public\\.", ""));
            case UUID, NAME, CHAR, OTHER -> Value.of(text);
        };
    }

    @Override
    public String toSql(Value value) throws UnfitValue {
        return switch (this) {
            case BOOLEAN -> bool(value);
            case INTEGER -> integer(value);
            case REAL, DOUBLE -> floating(value);
            case BYTES -> bytes(value);
            case UUID -> uuid(value);
            case NAME -> upTo(TableName.IDENTIFIER_BYTES_MAX, value);
            case CHAR -> upTo(1, value);
            case OBJECT_NAME, OTHER -> CharacterType.TEXT.toSql(value);
        };
    }

    @Override
    public boolean isOpaque() {
        return this == OBJECT_NAME || this == OTHER;
    }

    @Override
    public @Nullable ColumnType asKey() {
        return this == REAL || this == DOUBLE || isOpaque() ? null : this;
    }

    private static String bool(Value value) throws UnfitValue {
        if (value instanceof Value.Bool(boolean isTrue)) {
            return isTrue ? "t" : "f";
        }
        throw UnfitValue.expected("a boolean", value);
    }

    private static String integer(Value value) throws UnfitValue {
        return switch (value) {
            case Value.Int(long number) -> Long.toString(number);
            case Value.Float(double number)
            when Double.isFinite(number) && number == Math.rint(number) -> new BigDecimal(number).toPlainString();
            default -> throw UnfitValue.expected("an integer", value);
        };
    }

    private String floating(Value value) throws UnfitValue {
        if (value instanceof Value.Text(String text) && NOT_FINITE.contains(text)) {
            return text;
        }
        double number = switch (value) {
            case Value.Float(double given) -> given;
            case Value.Int(long given) -> exactly(given);
            default -> throw UnfitValue.expected("a number", value);
        };
        // A float is approximate, so PostgreSQL stores the nearest real. An integer is exact.
        if (this == REAL && value instanceof Value.Int(long given) && (float) number != number) {
            throw rounded(given);
        }
        return Double.toString(number);
    }

    private static double exactly(long integer) throws UnfitValue {
        double number = (double) integer;
        if (new BigDecimal(number).compareTo(BigDecimal.valueOf(integer)) != 0) {
            throw rounded(integer);
        }
        return number;
    }

    private static UnfitValue rounded(long number) {
        return new UnfitValue(UnfitValue.OUT_OF_RANGE, number + " would be rounded");
    }

    private static String bytes(Value value) throws UnfitValue {
        if (value instanceof Value.Binary(byte[] bytes)) {
            return HEX_PREFIX + HexFormat.of().formatHex(bytes);
        }
        throw UnfitValue.expected("bytes", value);
    }

    private static String upTo(int bytesMax, Value value) throws UnfitValue {
        String text = CharacterType.TEXT.toSql(value);
        if (text.getBytes(UTF_8).length > bytesMax) {
            throw new UnfitValue(UnfitValue.TOO_LONG, "the string has more than " + bytesMax + " bytes");
        }
        return text;
    }

    private static String uuid(Value value) throws UnfitValue {
        if (value instanceof Value.Text(String text) && UUID_TEXT.matcher(text).matches()) {
            return text.toLowerCase(Locale.ROOT);
        }
        throw UnfitValue.expected("a UUID with hyphens", value);
    }
}

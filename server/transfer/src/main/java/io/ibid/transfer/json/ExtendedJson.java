package io.ibid.transfer.json;

import io.ibid.core.value.RoundedNumbers;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.Warnings;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Base64;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts the wrappers that {@code mongoexport} writes, such as <code>{"$oid": "…"}</code>, to plain values. */
final class ExtendedJson {
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private final InputFile file;
    private final Warnings warnings;

    ExtendedJson(InputFile file, Warnings warnings) {
        this.file = file;
        this.warnings = warnings;
    }

    /** Returns the plain value of an object with one member, or the object itself if it is not a known wrapper. */
    Value unwrap(Value object) {
        Value.Struct wrapper = (Value.Struct) object;
        Value plain = convert(wrapper.name(0), wrapper.value(0));
        if (plain == null) {
            return object;
        }
        warnings.add(
                "Extended JSON",
                () -> file.name() + " is read as MongoDB's Extended JSON: wrappers such as " + wrapper.name(0)
                        + " become plain values; --keep-wrappers leaves them as objects");
        return plain;
    }

    private @Nullable Value convert(String name, Value content) {
        try {
            return switch (content) {
                case Value.Text(String text) ->
                    switch (name) {
                        case "$oid", "$date", "$uuid" -> content;
                        case "$numberInt", "$numberLong" -> Value.of(Long.parseLong(text));
                        case "$numberDouble" -> floatingPoint(text);
                        case "$numberDecimal" -> NOT_FINITE.contains(text) ? floatingPoint(text) : decimal(text);
                        default -> null;
                    };
                case Value.Int(long milliseconds)
                when name.equals("$date") ->
                    Value.of(Instant.ofEpochMilli(milliseconds).toString());
                case Value.Struct binary
                when name.equals("$binary") && binary.get("base64") instanceof Value.Text(String base64) ->
                    new Value.Binary(Base64.getDecoder().decode(base64));
                default -> null;
            };
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private Value floatingPoint(String text) {
        double number = Double.parseDouble(text);
        if (Double.isFinite(number) && RoundedNumbers.isRounded(text.strip())) {
            warnings.add(
                    "rounded number",
                    () -> file.name() + ": " + RoundedNumbers.warning("the number " + Warnings.quote(text)));
        }
        return Value.of(number);
    }

    /** Returns a float if that keeps every digit, and otherwise a string. */
    private static Value decimal(String text) {
        BigDecimal exact = new BigDecimal(text);
        double rounded = exact.doubleValue();
        return Double.isFinite(rounded) && BigDecimal.valueOf(rounded).compareTo(exact) == 0
                ? Value.of(rounded)
                : Value.of(text);
    }
}

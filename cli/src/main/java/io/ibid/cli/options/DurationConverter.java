package io.ibid.cli.options;

import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a positive duration with one unit, such as {@code 7d}. */
public final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        if (!text.matches("[1-9][0-9]{0,5}[dhms]")) {
            throw new TypeConversionException("expected a duration such as 7d, 12h, 90m or 45s, not '" + text + "'");
        }
        return Duration.parse((text.endsWith("d") ? "P" : "PT") + text);
    }
}

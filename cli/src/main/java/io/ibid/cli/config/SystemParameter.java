package io.ibid.cli.config;

import io.ibid.core.error.IbidException;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.Parameters;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The value of {@code --parameter NAME=VALUE}: a system parameter with a value that it accepts. */
public record SystemParameter(String name, Value value) {
    /** Returns the parameters by name. Of two with the same name, the later one wins. */
    public static Value.Struct toStruct(List<SystemParameter> parameters) {
        Map<String, Value> values = new TreeMap<>();
        parameters.forEach(parameter -> values.put(parameter.name(), parameter.value()));
        return Value.Struct.of(values);
    }

    /** Returns whether this setting of a file is a system parameter whose {@code DITTO_} variable is set. */
    static boolean isOverridden(Setting setting, Map<String, String> environment) {
        return setting.key().option().auxiliaryTypes()[0] == SystemParameter.class
                && Catalogue.all().stream()
                        .anyMatch(parameter -> parameter.name().equalsIgnoreCase(setting.entryName())
                                && environment.containsKey(parameter.variable()));
    }

    /** Reads the value as that of an environment variable. */
    public static final class Converter implements ITypeConverter<SystemParameter> {
        @Override
        public SystemParameter convert(String text) {
            String[] parts = text.split("=", 2);
            if (parts.length < 2) {
                throw new TypeConversionException("expected NAME=VALUE, such as tombstone_ttl_hours=168");
            }
            SystemParameter parameter =
                    new SystemParameter(parts[0].toLowerCase(Locale.ROOT), Parameters.parseValue(parts[1]));
            try {
                Parameters.warnings(toStruct(List.of(parameter)));
            } catch (IbidException rejected) {
                throw new TypeConversionException(Objects.requireNonNullElse(rejected.getCause(), rejected)
                        .getMessage());
            }
            return parameter;
        }
    }
}

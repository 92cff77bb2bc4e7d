package io.ibid.cli.config;

import java.lang.reflect.AnnotatedElement;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** An option of a command, seen as a key of the configuration file and as an environment variable. */
record Key(OptionSpec option) {
    static final String VARIABLE_PREFIX = "IBID_";

    /** Returns the keys of a command by name, in the order of its options. */
    static Map<String, Key> allOf(CommandSpec command) {
        Map<String, Key> keys = new LinkedHashMap<>();
        command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .map(Key::new)
                .forEach(key -> keys.put(key.name(), key));
        return keys;
    }

    String flag() {
        return option.longestName();
    }

    String name() {
        return flag().substring("--".length());
    }

    String variable() {
        Secret secret = secret();
        return secret != null && !secret.variable().isEmpty()
                ? secret.variable()
                : VARIABLE_PREFIX + name().replace('-', '_').toUpperCase(Locale.ROOT);
    }

    boolean isSecret() {
        return secret() != null;
    }

    private @Nullable Secret secret() {
        return option.userObject() instanceof AnnotatedElement field ? field.getAnnotation(Secret.class) : null;
    }

    /** Returns the secret whose value is in the file that this key names, or null for any other key. */
    @Nullable
    Key secretInFile() {
        return option.userObject() instanceof Key secret ? secret : null;
    }

    /** Returns the option {@code --NAME-file} of this secret. */
    OptionSpec fileOption() {
        return OptionSpec.builder(flag() + "-file")
                .type(Path.class)
                .paramLabel("FILE")
                .userObject(this)
                .description("A file that holds the value of " + flag() + (isRepeatable() ? ", one per line." : "."))
                .build();
    }

    boolean isPath(String value) {
        return option.auxiliaryTypes()[0] == Path.class
                || option.paramLabel().matches("(\\w+=)?(FILE|DIR)")
                || (option.paramLabel().equals("DIR|URL") && !value.isBlank() && !value.contains(":/"));
    }

    boolean isRepeatable() {
        return option.isMultiValue();
    }

    /** Returns whether the values have the form {@code NAME=VALUE}, which a file may write as a mapping. */
    boolean isMapping() {
        return isRepeatable() && option.paramLabel().contains("=");
    }

    /** Returns whether the option has a parser of its own, which receives nested lists and mappings as JSON. */
    boolean acceptsJson() {
        return option.converters().length > 0;
    }

    /** Returns why the command would reject this value, or null if it has the right type. */
    @Nullable
    String problemWith(String value) {
        OptionSpec probe = OptionSpec.builder(flag())
                .type(option.type())
                .auxiliaryTypes(option.auxiliaryTypes())
                .converters(option.converters())
                .splitRegex(option.splitRegex())
                .paramLabel(option.paramLabel())
                .build();
        try {
            new CommandLine(CommandSpec.create().addOption(probe))
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .parseArgs(flag() + "=" + value);
            return null;
        } catch (ParameterException rejected) {
            return isSecret()
                    ? "expected " + option.paramLabel()
                    : String.valueOf(rejected.getMessage())
                            .replaceFirst("^Invalid value for option '[^']*'( \\([^)]*\\))?: ", "");
        }
    }
}

package io.ibid.cli.config;

import io.ibid.cli.terminal.Console;
import io.ibid.core.error.NearestName;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Completes a command line from the environment and the configuration file. Before picocli parses the arguments, this
 * class adds a flag for each setting that no flag overrides, so a command sees only its options. It remembers where
 * each setting came from, for error messages.
 */
public final class Configuration implements IParameterPreprocessor {
    private static final String CONFIG = "config";
    private static final String COMMAND_LINE = "the command line";

    /** The minimum length of a secret that is redacted. A shorter one could match the ordinary words of a message. */
    private static final int REDACTED_MIN_CHARS = 6;

    private final Map<String, String> environment;
    private final List<Setting> settings = new ArrayList<>();
    /** For each secret that comes from a file, the setting that names the file. */
    private final Map<Key, Setting> secretFiles = new HashMap<>();

    private Configuration(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Gives a command {@code --config}, the file forms of its secrets, and its environment variables. */
    public static void addTo(CommandLine command, Map<String, String> environment) {
        CommandSpec spec = command.getCommandSpec();
        Key.allOf(spec).values().stream().filter(Key::isSecret).forEach(key -> spec.addOption(key.fileOption()));
        spec.addOption(OptionSpec.builder("--" + CONFIG)
                .type(Path.class)
                .paramLabel("FILE")
                .description(
                        "A YAML file whose keys are the names of these options. Each option is also an environment"
                                + " variable, such as IBID_DATA. Flags win over the environment, and the environment over the file.")
                .build());
        spec.preprocessor(new Configuration(environment));
    }

    /**
     * Returns a supplier of a secret option's current value. A value that comes from a file is read again at each use.
     *
     * @param value the option's value at the start
     * @param parser throws {@link CommandFailure} for an invalid value
     */
    public static <T> Supplier<T> renewed(CommandSpec command, String flag, String value, Function<String, T> parser) {
        T first = parser.apply(value);
        Key secret = new Key(command.findOption(flag));
        Setting file = command.preprocessor() instanceof Configuration configuration
                ? configuration.secretFiles.get(secret)
                : null;
        return file == null ? () -> first : new RenewedSecret<>(secret, file, parser, first);
    }

    /** Removes the command's secrets from a message. */
    public static String redact(CommandSpec command, String message) {
        String redacted = message;
        for (Setting setting : settingsOf(command)) {
            if (setting.key().isSecret() && setting.value().length() >= REDACTED_MIN_CHARS) {
                redacted = redacted.replace(setting.value(), "***");
            }
        }
        return redacted;
    }

    /**
     * Redacts an error message. If it is about a value from the environment or the file, adds where that value was set.
     */
    public static String explain(CommandSpec command, String message) {
        String origin = culprit(settingsOf(command), message)
                .filter(setting -> !setting.origin().equals(COMMAND_LINE))
                .map(setting -> setting.origin() + ": ")
                .orElse("");
        return origin + redact(command, message);
    }

    /**
     * Finds the setting that a message names: by flag and value if possible, otherwise by its flag, or by an address or
     * a path.
     */
    private static Optional<Setting> culprit(List<Setting> settings, String message) {
        List<Setting> named = settings.stream()
                .filter(setting -> Pattern.compile(Pattern.quote(setting.key().flag()) + "(?![\\w-])")
                        .matcher(message)
                        .lookingAt())
                .toList();
        Stream<Setting> candidates = named.isEmpty()
                ? settings.stream().filter(setting -> setting.value().matches(".+[:/].+"))
                : named.stream();
        return candidates
                .filter(setting -> message.contains(setting.value()))
                .findFirst()
                .or(() -> named.stream().findFirst());
    }

    private static List<Setting> settingsOf(CommandSpec command) {
        return command.preprocessor() instanceof Configuration configuration ? configuration.settings : List.of();
    }

    @Override
    @SuppressWarnings("JdkObsolete") // picocli's interface
    public boolean preprocess(Stack<String> arguments, CommandSpec command, ArgSpec unused, Map<String, Object> info) {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            return false;
        }
        try {
            readSettings(arguments.reversed(), command);
        } catch (CommandFailure rejected) {
            throw new ParameterException(command.commandLine(), rejected.getMessage(), rejected);
        }
        for (Setting setting : settings.reversed()) {
            if (!setting.origin().equals(COMMAND_LINE)) {
                arguments.push(setting.key().flag() + "=" + setting.value());
            }
        }
        return false; // picocli goes on to parse the arguments
    }

    private void readSettings(List<String> arguments, CommandSpec command) {
        Map<String, Key> keys = Key.allOf(command);
        addLayer(flags(arguments, command));
        addLayer(keys.values().stream().flatMap(this::variable).toList());
        keys.remove(CONFIG);
        settings.stream()
                .filter(setting -> setting.key().name().equals(CONFIG))
                .findFirst()
                .ifPresent(config -> addLayer(new YamlFile(Path.of(config.value()), keys, environment)
                        .read().stream()
                                .filter(setting -> !SystemParameter.isOverridden(setting, environment))
                                .toList()));
        checkUnknownVariables(command);
    }

    /** Returns the known options among the arguments. Anything else is left for picocli to reject. */
    private static List<Setting> flags(List<String> arguments, CommandSpec command) {
        List<Setting> flags = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            String[] parts = arguments.get(i).split("=", 2);
            OptionSpec option = command.optionsMap()
                    .getOrDefault(parts[0], command.negatedOptionsMap().get(parts[0]));
            if (option == null) {
                continue;
            }
            if (parts.length == 2 || option.arity().min() == 0) {
                flags.add(new Setting(new Key(option), parts.length == 2 ? parts[1] : "", COMMAND_LINE));
            } else if (i + 1 < arguments.size()) {
                flags.add(new Setting(new Key(option), arguments.get(++i), COMMAND_LINE));
            }
        }
        return flags;
    }

    /**
     * Returns the settings in a key's variable: one value, or a JSON array for a repeatable option. An empty variable
     * counts as unset.
     */
    private Stream<Setting> variable(Key key) {
        String text = environment.getOrDefault(key.variable(), "");
        if (text.isEmpty()) {
            return Stream.empty();
        }
        return (key.isRepeatable() ? items(text) : Stream.of(text)).map(item -> new Setting(key, item, key.variable()));
    }

    private static Stream<String> items(String text) {
        try {
            return Json.parse(text) instanceof Value.Array(List<Value> items)
                    ? items.stream().map(item -> item instanceof Value.Text(String plain) ? plain : Json.write(item))
                    : Stream.of(text);
        } catch (MalformedException notJson) {
            return Stream.of(text);
        }
    }

    /**
     * Adds the settings of one source, except those that an earlier source overrides. The types of all of them are
     * checked.
     */
    private void addLayer(List<Setting> layer) {
        List<Setting> earlier = List.copyOf(settings);
        for (Setting setting : layer) {
            Key secret = setting.key().secretInFile();
            if (secret != null && layer.stream().anyMatch(other -> other.key().equals(secret))) {
                throw CommandFailure.usage(setting.origin() + ": set either " + secret.name() + " or "
                        + setting.key().name() + ", not both");
            }
            if (!setting.origin().equals(COMMAND_LINE)) {
                setting.check();
            }
            if (earlier.stream().noneMatch(other -> overrides(other, setting))) {
                settings.addAll(secret == null ? List.of(setting) : readSecret(secret, setting));
                if (secret != null) {
                    secretFiles.put(secret, setting);
                }
            }
        }
    }

    /** Returns whether one setting overrides another. A list is replaced as a whole, and a mapping entry by entry. */
    private static boolean overrides(Setting stronger, Setting weaker) {
        Key key = Objects.requireNonNullElse(weaker.key().secretInFile(), weaker.key());
        return stronger.key().equals(key)
                && (!weaker.key().isMapping() || stronger.entryName().equals(weaker.entryName()));
    }

    static List<Setting> readSecret(Key secret, Setting file) {
        String subject = (file.origin().equals(COMMAND_LINE) ? "" : file.origin() + ": ")
                + file.key().flag() + " " + file.value();
        List<Setting> lines;
        try {
            lines = SmallFile.secrets(Path.of(file.value())).stream()
                    .map(line -> new Setting(secret, line, file.value()))
                    .toList();
        } catch (IOException unreadable) {
            throw CommandFailure.usage(subject + " cannot be read: " + FileErrors.reason(unreadable));
        }
        if (lines.isEmpty() || (lines.size() > 1 && !secret.isRepeatable())) {
            throw CommandFailure.usage(subject + " must hold one line, but it has " + lines.size());
        }
        lines.forEach(Setting::check);
        return lines;
    }

    /**
     * Rejects a variable that is evidently meant to be a known one, and warns of one that only resembles it. Any other is
     * no error, because other programs use our prefix too.
     */
    private void checkUnknownVariables(CommandSpec command) {
        Set<String> known =
                Key.allOf(command).values().stream().map(Key::variable).collect(Collectors.toCollection(TreeSet::new));
        for (String name : new TreeSet<>(environment.keySet())) {
            if (!name.startsWith(Key.VARIABLE_PREFIX) || known.contains(name) || isEmptyOrUsed(name)) {
                continue;
            }
            String question = "the environment variable " + name + " has no effect; did you mean ";
            for (String variable : known) {
                if (isMistakeFor(name, variable)) {
                    throw CommandFailure.usage(question + variable + "? Correct or unset it");
                }
            }
            String nearest = NearestName.typo(name, known);
            if (!nearest.isEmpty()) {
                Console.warning(command.commandLine().getErr(), question + nearest + "?");
            }
        }
    }

    /** A flag or the file may pass on the value of any variable. */
    private boolean isEmptyOrUsed(String variable) {
        String value = environment.getOrDefault(variable, "");
        return value.isEmpty()
                || Stream.concat(settings.stream(), secretFiles.values().stream())
                        .anyMatch(setting -> setting.value().equals(value));
    }

    /** Every name of two letters, such as {@code IBID_CI}, is one letter away from many others on purpose. */
    private static boolean isMistakeFor(String name, String known) {
        return name.equals(known + "_FILE")
                || (name.length() > Key.VARIABLE_PREFIX.length() + 2 && NearestName.isSlip(name, known));
    }
}

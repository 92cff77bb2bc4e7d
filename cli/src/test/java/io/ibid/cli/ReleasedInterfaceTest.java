package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The commands, flags and settings of a release keep working: additions pass, removals and changes fail. The files of a
 * release are never changed.
 */
class ReleasedInterfaceTest {
    static final List<String> RELEASES = List.of("0.6.0");

    /** docs/upgrading.md has the step for each of these commands and flags. */
    private static final String WITHDRAWN = "\\./ibid (logins|restore --hold-logins|convert --reencrypt) .*";

    /** Likewise: a first sync is atomic at any size, so its limit and the mode {@code AUTO} are gone. */
    private static final List<String> WITHDRAWN_DEFAULTS = List.of("initial_sync", "initial_sync_strict_bytes_max");

    @ParameterizedTest
    @FieldSource("RELEASES")
    void every_released_command_line_is_still_accepted(String release) throws IOException {
        List<String> current = describe(Main.commandLine());
        // A command that no longer requires any flag, or a positional parameter, still accepts every released call.
        // So does one whose flag has become repeatable, since a repetition was an error.
        assertThat(resource("commands-" + release + ".txt").lines().filter(line -> !line.matches(WITHDRAWN)))
                .allSatisfy(line -> assertThat(current)
                        .containsAnyOf(
                                line,
                                line.replaceFirst(" requires .*", " requires []"),
                                line.replaceFirst("( --\\S+ takes 1)$", "$1, repeatable"),
                                line.replaceFirst("( #\\d+ takes) 1$", "$1 0..1")));
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void every_released_setting_accepts_its_released_default(String release) throws IOException {
        Value.Struct released = (Value.Struct) Json.parse(resource("settings-" + release + ".json"));
        assertThat(released.size()).isGreaterThan(50);
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "settings"))) {
            for (int i = 0; i < released.size(); i++) {
                if (WITHDRAWN_DEFAULTS.contains(released.name(i))) {
                    continue;
                }
                Value.Struct arguments =
                        Value.Struct.builder().put("value", released.value(i)).build();
                String statement = "ALTER SYSTEM SET " + released.name(i) + " = :value";
                try (Execution answer = database.execute(statement, arguments, ExecuteOptions.FLEXIBLE)) {
                    assertThat(Json.write(answer.rest().getFirst().value())).contains(released.name(i));
                }
            }
        }
    }

    /** A line for the command with what it requires, and one for each flag and positional parameter. */
    static List<String> describe(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        String name = spec.qualifiedName(" ");
        List<String> lines = new ArrayList<>();
        List<String> required = spec.options().stream()
                .filter(option -> option.required() && option.group() == null)
                .map(OptionSpec::longestName)
                .sorted()
                .toList();
        lines.add(name + " requires " + required);
        for (OptionSpec option : spec.options()) {
            for (String flag : option.names()) {
                describe(name + " " + flag, option, lines);
            }
        }
        spec.positionalParameters().forEach(parameter -> describe(name + " #" + parameter.index(), parameter, lines));
        command.getSubcommands().values().forEach(subcommand -> lines.addAll(describe(subcommand)));
        return lines;
    }

    private static void describe(String name, ArgSpec argument, List<String> lines) {
        lines.add(name + " takes " + argument.arity()
                + (argument.isMultiValue() ? ", repeatable" : "")
                + (argument.defaultValue() == null ? "" : ", default " + argument.defaultValue()));
        if (argument.type().isEnum()) {
            List.of(argument.type().getEnumConstants()).forEach(choice -> lines.add(name + " accepts " + choice));
        }
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(ReleasedInterfaceTest.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}

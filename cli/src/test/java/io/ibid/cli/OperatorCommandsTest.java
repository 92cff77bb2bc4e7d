package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** An operator types the manual's commands in an emergency, so each of them must exist, with its options. */
class OperatorCommandsTest {
    /** A command at the start of a line, in backticks or with its path, up to a comment or a pipe. */
    private static final Pattern COMMAND = Pattern.compile("(?m)(?:^ *|`|/bin/)ibid ([a-z][^`#|\n]*)");

    private final CommandLine root = Main.commandLine();

    @Test
    void the_procedures_use_only_commands_and_options_that_exist() throws IOException {
        List<String> commands = new ArrayList<>();
        try (DirectoryStream<Path> pages = Files.newDirectoryStream(Path.of("../docs/operations"), "*.md")) {
            for (Path page : pages) {
                String text = Files.readString(page).replace("\\\n", " ");
                COMMAND.matcher(text).results().forEach(command -> commands.add(command.group(1)));
            }
        }
        assertThat(commands).hasSizeGreaterThan(50).allMatch(this::exists);
    }

    @Test
    void a_misspelt_command_or_option_is_found() {
        assertThat(List.of("restor --data x", "keys revok", "keys create --nmae x"))
                .noneMatch(this::exists);
    }

    private boolean exists(String text) {
        List<String> words = List.of(text.strip().split(" +", -1));
        CommandLine command = root.getSubcommands().get(words.getFirst());
        if (command == null) {
            return false;
        }
        CommandSpec spec = command.getCommandSpec();
        boolean hasKnownAction = spec.positionalParameters().stream()
                .filter(parameter -> parameter.paramLabel().contains("|"))
                .allMatch(action -> words.size() == 1 || words.get(1).matches(action.paramLabel()));
        return hasKnownAction
                && words.stream().filter(word -> word.startsWith("--")).allMatch(spec.optionsMap()::containsKey);
    }
}

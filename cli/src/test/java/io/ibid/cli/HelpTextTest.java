package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;

class HelpTextTest {
    private static final CommandLine IBID = Main.commandLine();

    @Test
    void the_help_of_every_command_fits_its_descriptions_into_the_width() {
        for (CommandLine command : IBID.getSubcommands().values()) {
            String help = command.getUsageMessage(Ansi.OFF);
            CommandSpec spec = command.getCommandSpec();
            List<String> words = Stream.concat(
                            Stream.of(spec.usageMessage().description()),
                            spec.args().stream()
                                    .filter(argument -> !argument.hidden())
                                    .flatMap(argument -> Stream.of(argument.description())))
                    .flatMap(text -> Stream.of(text.split("\\s+")))
                    .filter(word -> !word.contains("%"))
                    .toList();
            assertThat(help.replaceAll("\\s", "")).contains(words);
            assertThat(help.lines()).allMatch(line -> line.length() <= 110);
        }
    }

    @Test
    void the_description_of_the_widest_option_stays_in_its_column() {
        assertThat(IBID.getSubcommands().get("shell").getUsageMessage(Ansi.OFF))
                .containsPattern("--encryption-key=FILE \\S.*\\R {30}\\S");
    }

    /** The launcher explains these commands itself, so that their help needs no build. */
    @Test
    void the_launcher_explains_every_option_of_package_install_and_docs() throws IOException {
        String script = Files.readString(Path.of("../dev/distribution/package.sh"))
                + Files.readString(Path.of("../dev/site/docs.sh"));
        for (String name : List.of("package", "install", "docs")) {
            assertThat(IBID.getSubcommands().get(name).getCommandSpec().options())
                    .filteredOn(option -> !option.usageHelp())
                    .allMatch(option -> script.matches("(?s).*\n  " + option.longestName() + "\\s.*"));
        }
    }
}

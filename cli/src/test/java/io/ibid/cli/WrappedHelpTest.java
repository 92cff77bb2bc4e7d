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
import picocli.CommandLine.Model.OptionSpec;

class WrappedHelpTest {
    private static final CommandLine IBID = Main.commandLine();

    @Test
    void a_line_breaks_at_a_blank_whatever_its_styles() {
        OptionSpec origin = OptionSpec.builder("--origin")
                .description("Admit a page, such as https://app.example.com or .watch.")
                .build();
        CommandLine command = new CommandLine(CommandSpec.create().name("serve").addOption(origin));
        WrappedHelp.install(command, 55);

        assertThat(command.getUsageMessage(Ansi.OFF)).isEqualToNormalizingNewlines("""
            Usage: serve [--origin]
                  --origin   Admit a page, such as
                               https://app.example.com or .watch.
            """);
        assertThat(command.getUsageMessage(Ansi.ON).replaceAll("\\e\\[[0-9;]*m", ""))
                .isEqualTo(command.getUsageMessage(Ansi.OFF));
    }

    @Test
    void the_help_of_every_command_has_the_words_of_its_descriptions_whole() {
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
            assertThat(help).contains(words);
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
                    .allMatch(option -> script.contains("\n  " + option.longestName() + " "));
        }
    }
}

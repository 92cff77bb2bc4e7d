package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class MainTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    static SortedSet<String> commands() {
        TreeSet<String> names = Main.commandLine().getSubcommands().values().stream()
                .map(CommandLine::getCommandName)
                .collect(Collectors.toCollection(TreeSet::new));
        names.remove("help");
        return names;
    }

    private int run(String... arguments) {
        return Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
    }

    @Test
    void all_commands_are_there() {
        assertThat(commands())
                .containsExactly(
                        "attachments",
                        "audit",
                        "authority",
                        "backup",
                        "bench",
                        "check",
                        "classpath",
                        "completion",
                        "connectors",
                        "convert",
                        "databases",
                        "decrypt",
                        "demo",
                        "docs",
                        "doctor",
                        "dql",
                        "example",
                        "export",
                        "feeds",
                        "hold",
                        "import",
                        "install",
                        "kafka",
                        "keygen",
                        "keys",
                        "limits",
                        "lint",
                        "new",
                        "package",
                        "peer",
                        "permissions",
                        "providers",
                        "refused",
                        "restore",
                        "revocations",
                        "schema",
                        "serve",
                        "shell",
                        "simulate",
                        "status",
                        "subscriptions",
                        "test",
                        "types",
                        "undo");
    }

    @ParameterizedTest
    @MethodSource("commands")
    @Tag("slow")
    void every_command_explains_itself_with_an_example(String name) {
        assertThat(run(name, "--help")).isZero();
        assertThat(out.toString()).startsWith("Usage: ./ibid " + name);
        assertThat(out.toString()).containsPattern("Examples?:\\R[\\s\\S]*\\./ibid " + name);
        assertThat(err.toString()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("commands")
    @Tag("slow")
    void every_command_refuses_an_option_that_it_does_not_know(String name) {
        assertThat(run(name, "--no-such-option")).isEqualTo(2);
        assertThat(err.toString()).startsWith("error: ");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void an_unknown_command_is_wrong_usage() {
        assertThat(run("dance")).isEqualTo(2);
        assertThat(err.toString()).startsWith("error: unknown command 'dance'");
    }

    @Test
    void a_misspelled_command_gets_a_suggestion_even_with_help() {
        assertThat(run("exprt", "--help")).isEqualTo(2);
        assertThat(err.toString()).startsWith("error: unknown command 'exprt'; the most similar one is 'export'\n");
    }

    @Test
    void a_surplus_argument_is_named() {
        assertThat(run("demo", "now")).isEqualTo(2);
        assertThat(err.toString()).startsWith("error: unexpected argument 'now'");
    }

    @Test
    void an_example_that_does_not_exist_is_told_from_those_that_do() {
        assertThat(run("example", "dance", "ann")).isEqualTo(2);
        assertThat(err.toString())
                .startsWith("error: there is no example dance: tasks, chat, till, logins, shops, cells or serial");
    }

    @Test
    void the_help_names_every_example() throws IOException {
        try (Stream<Path> sources = Files.find(
                Path.of("../examples"), 2, (file, unused) -> file.toString().endsWith(".java"))) {
            assertThat(sources.map(source -> source.getParent().getFileName().toString()))
                    .containsExactlyInAnyOrder(ExampleCommand.NAMES.split(", | or "));
        }
    }

    /** The list of commands shows only the first line of each description. */
    @Test
    void the_summary_of_each_command_is_a_whole_sentence() {
        assertThat(Main.commandLine().getSubcommands().values())
                .filteredOn(command -> !command.getCommandName().equals("help"))
                .map(command -> command.getCommandSpec().usageMessage().description()[0])
                .allMatch(summary -> summary.endsWith("."));
    }

    @Test
    void a_demo_at_no_address_is_wrong_usage() {
        assertThat(run("demo", "--http", "1")).isEqualTo(2);
        assertThat(err.toString())
                .isEqualTo("error: --http 1 is not a valid address; use HOST:PORT, such as 127.0.0.1:4080\n");
    }

    @Test
    void no_command_is_wrong_usage() {
        assertThat(run()).isEqualTo(2);
        assertThat(err.toString()).isEqualTo("error: Name a command; ./ibid --help lists them\n");
    }

    @Test
    void the_version_is_told() {
        assertThat(run("--version")).isZero();
        assertThat(out.toString()).matches("ibid \\d\\S+\ncommit ([0-9a-f]{40}|unknown)\nJava .+\n");
    }

    @Test
    void options_are_documented() {
        for (CommandLine command : Main.commandLine().getSubcommands().values()) {
            command.getCommandSpec()
                    .options()
                    .forEach(option -> assertThat(option.description())
                            .as(command.getCommandName() + " " + option.longestName())
                            .isNotEmpty());
        }
    }
}

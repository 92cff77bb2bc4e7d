package io.ibid.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.terminal.Installation;
import io.ibid.testkit.GeneratedFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates each command's summary, first example and options in docs/reference/commands.md from its help. */
class CommandsReferenceTest {
    /** Picocli's own command, and those that exist only in a clone. */
    private static final Set<String> UNLISTED = Set.of("help", "test", "simulate", "bench", "package", "install");

    /** An option that this many commands describe alike is listed only once. */
    private static final int SHARING_COMMANDS_MIN = 3;

    /** The page sets the address and the key once, as environment variables. */
    private static final Pattern SAMPLE_ADDRESS =
            Pattern.compile(" --url (URL|http://127\\.0\\.0\\.1:4080 --api-key KEY)");

    /** The options whose meaning configuration.md gives for {@code serve}. */
    private static final Pattern SERVER_OPTION = Pattern.compile("--(s3-|oidc-).*");

    /** Most commands describe {@code --database} alike, apart from the name of what they administer. */
    private static final Pattern ADDRESSED_DATABASE = Pattern.compile(
            "(The|Ibid's) database( id| of the \\w+)?\\. Default: (the one that .* addresses|the server's database)\\.");

    private record ArgumentRow(String name, String syntax, String meaning) {
        static ArgumentRow of(ArgSpec argument) {
            String meaning = ADDRESSED_DATABASE
                    .matcher(HelpAsMarkdown.cell(argument.description()))
                    .replaceAll("The database. Default: the one that `--url` addresses.");
            if (!(argument instanceof OptionSpec option)) {
                String label = argument.paramLabel() + (argument.isMultiValue() ? "…" : "");
                return new ArgumentRow(label, argument.required() ? label : "[" + label + "]", meaning);
            }
            String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
            boolean isRequired = option.required() && option.group() == null;
            return new ArgumentRow(
                    option.longestName(),
                    String.join(", ", option.names()) + value,
                    meaning + (isRequired ? " Required." : ""));
        }

        boolean isServerOption() {
            return SERVER_OPTION.matcher(name).matches();
        }

        /** Whether this is the positional form of {@code --name}, which the page explains once. */
        boolean isPositionalName() {
            return meaning.equals("The same as `--name`.");
        }
    }

    @Test
    void the_page_has_every_command_with_its_options() throws IOException {
        List<CommandSpec> commands = Main.commandLine(Map.of()).getSubcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .distinct()
                .filter(command -> !UNLISTED.contains(command.name()))
                .toList();
        Map<ArgumentRow, List<String>> shared = sharedOptions(commands);
        List<String> usersOfUrl = commands.stream()
                .filter(command ->
                        options(command).anyMatch(option -> option.name().equals("--url")))
                .map(CommandSpec::name)
                .toList();
        List<List<String>> rows = new ArrayList<>();
        shared.forEach((option, users) -> {
            boolean followsUrl = !option.name().equals("--url") && users.equals(usersOfUrl);
            String commandsCell = followsUrl ? "those with `--url`" : String.join(", ", users);
            rows.add(List.of(code(option.syntax()), option.meaning(), commandsCell));
        });
        Map<String, List<String>> parts = new HashMap<>();
        parts.put("shared-options", GeneratedFile.table(List.of("Option", "Meaning", "Commands"), rows));
        commands.forEach(command -> parts.put(command.name(), section(command, shared.keySet())));

        new GeneratedFile("docs/reference/commands.md", getClass()).checkParts(parts);
    }

    @Test
    void help_that_looks_like_markup_becomes_code() {
        assertThat(HelpAsMarkdown.cell("Use ssl.* (or --ca),", "IBID_URL or s3://BUCKET[/PREFIX]."))
                .isEqualTo("Use `ssl.*` (or `--ca`), `IBID_URL` or `s3://BUCKET[/PREFIX]`.");
    }

    /** Returns the names of the commands that have each shared option. */
    private static Map<ArgumentRow, List<String>> sharedOptions(List<CommandSpec> commands) {
        Map<ArgumentRow, List<String>> users = new TreeMap<>(Comparator.comparing(ArgumentRow::toString));
        for (CommandSpec command : commands) {
            options(command)
                    .filter(option -> !option.isServerOption())
                    .forEach(option -> users.computeIfAbsent(option, unused -> new ArrayList<>())
                            .add(command.name()));
        }
        users.values().removeIf(names -> names.size() < SHARING_COMMANDS_MIN);
        return users;
    }

    private static Stream<ArgumentRow> options(CommandSpec command) {
        if (ConfigurationReferenceTest.COMMANDS.contains(command.name())) {
            return Stream.empty();
        }
        return command.options().stream()
                .filter(option -> !option.usageHelp() && !option.hidden())
                .map(ArgumentRow::of)
                .sorted(Comparator.comparing(ArgumentRow::name));
    }

    private static List<String> section(CommandSpec command, Set<ArgumentRow> shared) {
        String summary = command.usageMessage().description()[0];
        List<String> lines = new ArrayList<>(HelpAsMarkdown.paragraph(summary));
        lines.addAll(List.of("", "```sh"));
        lines.addAll(firstExample(command));
        lines.add("```");

        List<List<String>> rows = new ArrayList<>();
        Stream.concat(command.positionalParameters().stream().map(ArgumentRow::of), options(command))
                .filter(argument ->
                        !shared.contains(argument) && !argument.isServerOption() && !argument.isPositionalName())
                .forEach(argument -> rows.add(List.of(code(argument.syntax()), argument.meaning())));
        String serverOptions = options(command)
                .filter(ArgumentRow::isServerOption)
                .map(option -> code(option.name()))
                .collect(joining(", "));
        if (!serverOptions.isEmpty()) {
            rows.add(List.of("[Options of `serve`](configuration.md#keys)", serverOptions));
        }
        if (!rows.isEmpty()) {
            lines.add("");
            lines.addAll(GeneratedFile.table(List.of("Argument", "Meaning"), rows));
        }
        return lines;
    }

    /** A line that ends in a backslash continues its example on the next one. */
    private static List<String> firstExample(CommandSpec command) {
        List<String> lines = new ArrayList<>();
        for (String line : examples(command).toList()) {
            lines.add(SAMPLE_ADDRESS.matcher(line).replaceAll(""));
            if (!line.endsWith("\\")) {
                break;
            }
        }
        return lines;
    }

    /** The footer of the help indents its examples. Any other line of it becomes a comment. */
    private static Stream<String> examples(CommandSpec command) {
        boolean needsCheckout =
                Main.CHECKOUT_COMMANDS.contains(command.userObject().getClass());
        Installation installation = needsCheckout ? Installation.CHECKOUT : Installation.ARCHIVE;
        return Stream.of(command.usageMessage().footer())
                .flatMap(format -> format.formatted().lines())
                .map(installation::adapt)
                .map(line -> line.startsWith("  ") ? line.substring(2) : "# " + line);
    }

    private static String code(String text) {
        return "`" + text + "`";
    }
}

package io.ibid.cli;

import io.ibid.testkit.GeneratedFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The table of {@code docs/reference/configuration.md} is generated from the options of {@code serve} and {@code peer}.
 */
class ConfigurationReferenceTest {
    static final List<String> COMMANDS = List.of("serve", "peer");

    @Test
    void the_page_lists_every_key() throws IOException {
        new GeneratedFile("docs/reference/configuration.md", getClass())
                .checkTable(List.of("Key", "Value", "Command", "Meaning"), rows());
    }

    /** An option that both commands describe alike has one row, which also names the form that reads a file. */
    private static List<List<String>> rows() {
        record Row(String keys, String value, String meaning) {}
        Map<Row, String> commands = new TreeMap<>(
                Comparator.comparing((Row row) -> row.keys().replace("`", "")).thenComparing(Row::toString));
        for (String command : COMMANDS) {
            CommandSpec spec = Main.commandLine().getSubcommands().get(command).getCommandSpec();
            for (OptionSpec option : spec.options()) {
                if (!option.usageHelp() && !option.longestName().equals("--config") && !isFileForm(option)) {
                    String value = option.typeInfo().isBoolean() ? "true|false" : option.paramLabel();
                    Row row = new Row(keys(spec, option), value, HelpAsMarkdown.cell(option.description()));
                    commands.merge(row, command, (first, second) -> "both");
                }
            }
        }
        List<List<String>> rows = new ArrayList<>();
        commands.forEach(
                (row, command) -> rows.add(List.of(row.keys(), "`" + row.value() + "`", command, row.meaning())));
        return rows;
    }

    private static String keys(CommandSpec command, OptionSpec option) {
        String key = option.longestName().substring(2);
        OptionSpec file = command.findOption(option.longestName() + "-file");
        return file != null && isFileForm(file) ? "`%1$s`, `%1$s-file`".formatted(key) : "`" + key + "`";
    }

    private static boolean isFileForm(OptionSpec option) {
        return String.join(" ", option.description()).startsWith("A file that holds the value of ");
    }
}

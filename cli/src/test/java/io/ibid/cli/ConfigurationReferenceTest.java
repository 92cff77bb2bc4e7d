package io.ibid.cli;

import io.ibid.testkit.GeneratedFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The tables of {@code docs/reference/configuration.md} are generated from the options of {@code serve} and {@code peer}.
 */
class ConfigurationReferenceTest {
    static final List<String> COMMANDS = List.of("serve", "peer");

    @Test
    void the_page_lists_every_key() throws IOException {
        Map<String, List<String>> tables = new HashMap<>();
        rowsByCommand()
                .forEach((command, rows) ->
                        tables.put(command, GeneratedFile.table(List.of("Key", "Value", "Meaning"), rows)));
        new GeneratedFile("docs/reference/configuration.md", getClass()).checkParts(tables);
    }

    /** An option that both commands describe alike has one row, under "both". A row also names the form that reads a file. */
    private static Map<String, List<List<String>>> rowsByCommand() {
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
        Map<String, List<List<String>>> rows = new HashMap<>();
        commands.forEach((row, command) -> rows.computeIfAbsent(command, unused -> new ArrayList<>())
                .add(List.of(row.keys(), "`" + row.value() + "`", row.meaning())));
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

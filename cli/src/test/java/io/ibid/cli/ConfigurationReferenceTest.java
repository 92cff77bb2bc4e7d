package io.ibid.cli;

import io.ibid.testkit.GeneratedFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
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

    /** An option that both commands describe alike has one row. */
    private static List<List<String>> rows() {
        record Row(String key, String value, String meaning) {}
        Map<Row, String> commands = new TreeMap<>(Comparator.comparing(Row::key).thenComparing(Row::toString));
        for (String command : COMMANDS) {
            for (OptionSpec option : Main.commandLine()
                    .getSubcommands()
                    .get(command)
                    .getCommandSpec()
                    .options()) {
                if (!option.usageHelp() && !option.longestName().equals("--config")) {
                    String value = option.typeInfo().isBoolean() ? "true|false" : option.paramLabel();
                    Row row = new Row(
                            option.longestName().substring(2), value, HelpAsMarkdown.cell(option.description()));
                    commands.merge(row, command, (first, second) -> "both");
                }
            }
        }
        List<List<String>> rows = new ArrayList<>();
        commands.forEach((row, command) ->
                rows.add(List.of("`" + row.key() + "`", "`" + row.value() + "`", command, row.meaning())));
        return rows;
    }
}

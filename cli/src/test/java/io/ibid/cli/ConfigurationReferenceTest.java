package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
    private static final Path PAGE = Path.of("../docs/reference/configuration.md");
    private static final String HEADER = "| Key | Value | Command | Meaning |\n|---|---|---|---|\n";

    @Test
    void the_page_lists_every_key() throws IOException {
        String page = Files.readString(PAGE);
        String expected = page.substring(0, page.indexOf(HEADER)) + HEADER + rows();
        if (Boolean.getBoolean("ibid.regenerate")) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Files.readString(PAGE))
                .withFailMessage(
                        "The options have changed. Regenerate the table of docs/reference/configuration.md with:%n"
                                + "mvn -Dfast -pl cli -am test -Dtest=ConfigurationReferenceTest"
                                + " -Dsurefire.failIfNoSpecifiedTests=false -Dibid.regenerate=true")
                .isEqualTo(expected);
    }

    /** An option that both commands describe alike has one row. */
    private static String rows() {
        record Row(String key, String value, String meaning) {}
        Map<Row, String> commands = new TreeMap<>(Comparator.comparing(Row::key).thenComparing(Row::toString));
        for (String command : List.of("serve", "peer")) {
            for (OptionSpec option : Main.commandLine()
                    .getSubcommands()
                    .get(command)
                    .getCommandSpec()
                    .options()) {
                if (!option.usageHelp() && !option.longestName().equals("--config")) {
                    String value = option.typeInfo().isBoolean() ? "true|false" : option.paramLabel();
                    Row row = new Row(option.longestName().substring(2), value, String.join(" ", option.description()));
                    commands.merge(row, command, (first, second) -> "both");
                }
            }
        }
        StringBuilder rows = new StringBuilder();
        commands.forEach((row, command) -> rows.append("| `%s` | `%s` | %s | %s |\n"
                .formatted(
                        row.key(),
                        row.value().replace("|", "\\|"),
                        command,
                        row.meaning().replace("|", "\\|"))));
        return rows.toString();
    }
}

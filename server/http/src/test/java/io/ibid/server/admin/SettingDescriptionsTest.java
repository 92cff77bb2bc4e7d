package io.ibid.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class SettingDescriptionsTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\|.* \\| (.*) \\|$");
    private static final String LINK = "\\[([^]]+)]\\([^)]+\\)";

    @Test
    void the_server_describes_each_setting_as_the_manual_does() throws IOException {
        List<String> manual = ROW.matcher(Files.readString(Path.of("../../docs/reference/settings.md")))
                .results()
                .map(row -> row.group(1) + " = " + row.group(2).replaceAll(LINK, "$1"))
                .toList();

        assertThat(SettingsHandler.readDescriptions().entrySet())
                .map(entry -> entry.getKey() + " = " + entry.getValue())
                .as("the lines of settings.properties")
                .containsExactlyInAnyOrderElementsOf(manual);
    }
}

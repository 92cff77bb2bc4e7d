package io.ibid.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.Parameter;
import io.ibid.core.value.Json;
import io.ibid.server.RealServer;
import io.ibid.testkit.GeneratedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates the tables of docs/reference/settings.md from the {@link Catalogue} and {@code settings.properties}. */
class SettingsReferenceTest {
    @Test
    void the_page_lists_every_parameter() throws IOException {
        Properties descriptions = SettingsHandler.readDescriptions();
        Map<String, List<List<String>>> rows = new HashMap<>();
        for (Parameter<?> parameter : Catalogue.all()) {
            String description = (String) descriptions.remove(parameter.name());
            assertThat(description)
                    .as("%s in settings.properties", parameter.name())
                    .isNotBlank();
            rows.computeIfAbsent(tableOf(parameter), unused -> new ArrayList<>())
                    .add(List.of(
                            "`" + parameter.name() + "`",
                            "`" + Json.write(parameter.standard()) + "`",
                            values(parameter),
                            description));
        }
        assertThat(descriptions).as("descriptions without a parameter").isEmpty();
        List<String> header = List.of("Name", "Default", "Values", "What it does");
        Map<String, List<String>> tables = new HashMap<>();
        rows.forEach((name, rowsOfTable) -> tables.put(name, GeneratedFile.table(header, rowsOfTable)));
        new GeneratedFile("docs/reference/settings.md", getClass()).checkParts(tables);
    }

    @Test
    @Tag("slow")
    void the_server_omits_the_targets_of_links(@TempDir Path folder) {
        try (RealServer server = new RealServer(folder)) {
            assertThat(server.call("GET", "/api/v5/settings", null).body())
                    .contains("an attachment is kept")
                    .doesNotContain("](");
        }
    }

    private static String tableOf(Parameter<?> parameter) {
        return switch (parameter.effect()) {
            case AT_ONCE -> "at-once";
            case AT_START -> "at-start";
            case NONE -> "without-effect";
        };
    }

    /** An error message says "an integer from 1", where a table needs only "from 1". */
    private static String values(Parameter<?> parameter) {
        return parameter.values().replaceFirst("^(an integer|one of|an?) ", "");
    }
}

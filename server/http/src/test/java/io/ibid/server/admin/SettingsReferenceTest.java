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
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates the table of docs/reference/settings.md from the {@link Catalogue} and {@code settings.properties}. */
class SettingsReferenceTest {
    @Test
    void the_page_lists_every_parameter() throws IOException {
        Properties descriptions = SettingsHandler.readDescriptions();
        List<List<String>> rows = new ArrayList<>();
        for (Parameter<?> parameter : Catalogue.all()) {
            String description = (String) descriptions.remove(parameter.name());
            assertThat(description)
                    .as("%s in settings.properties", parameter.name())
                    .isNotBlank();
            rows.add(List.of(
                    "`" + parameter.name() + "`",
                    "`" + Json.write(parameter.standard()) + "`",
                    parameter.values(),
                    effect(parameter),
                    description));
        }
        assertThat(descriptions).as("descriptions without a parameter").isEmpty();
        new GeneratedFile("docs/reference/settings.md", getClass())
                .checkTable(List.of("Name", "Default", "Values", "Takes effect", "What it does"), rows);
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

    private static String effect(Parameter<?> parameter) {
        return switch (parameter.effect()) {
            case AT_ONCE -> "at once";
            case AT_START -> "at start";
            case NONE -> "–";
        };
    }
}

package io.ibid.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.RealServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console asks for fewer rows when an error has the field {@code tooLarge}. */
@Tag("slow")
final class TooLargeTest {
    @ParameterizedTest
    @ValueSource(strings = {"dql_statement_memory_mb", "dql_total_memory_mb"})
    void only_a_statement_that_exceeds_a_limit_has_the_field(String limit, @TempDir Path folder) {
        try (RealServer server = new RealServer(folder)) {
            for (int n = 0; n < 12; n++) {
                server.execute(
                        "v5",
                        "INSERT INTO notes DOCUMENTS ({'text': :text})",
                        "{\"text\": \"" + n + "x".repeat(200_000) + "\"}");
            }
            server.execute("ALTER SYSTEM SET " + limit + " = 1");

            assertThat(server.execute("v5", "SELECT * FROM notes ORDER BY text LIMIT 150", "{}")
                            .body())
                    .contains("query/evaluation", limit, "\"tooLarge\":true");
            assertThat(server.execute("v5", "SELECT * FORM notes", "{}").body())
                    .contains("query/invalid")
                    .doesNotContain("tooLarge");
        }
    }
}

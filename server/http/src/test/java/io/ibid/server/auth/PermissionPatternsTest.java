package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the guide's patterns. A comment in a pattern names the user who runs the statements below it, and their results.
 */
@Tag("slow")
final class PermissionPatternsTest {
    private static final Pattern STEP = Pattern.compile(
            "^-- The (?<who>office|till)(?<refused> is refused)?(?: gets (?<rows>.*))?\n(?<statements>(?:[^-`].*\n)+)",
            Pattern.MULTILINE);

    @Test
    void each_step_has_the_outcome_that_the_page_states(@TempDir Path folder) throws Exception {
        Path sharing = Path.of("../../docs/guide/sharing.md");
        String page = Files.readString(sharing) + Files.readString(Path.of("../../docs/guide/permission-recipes.md"));
        String permissions = new GuidePage(sharing).block("\"receipts\"");
        List<MatchResult> steps = STEP.matcher(page).results().toList();
        assertThat(steps)
                .isNotEmpty()
                .hasSameSizeAs(
                        page.lines().filter(line -> line.startsWith("--")).toList());
        try (RealServer server = new RealServer(folder)) {
            String request = "{\"name\":\"till\",\"role\":\"write\",\"permissions\":" + permissions + "}";
            String till = TestDevice.field(server.send("POST", "/api/v5/keys", RealServer.KEY, request), "key");
            for (MatchResult step : steps) {
                String key = step.group("who").equals("till") ? till : RealServer.KEY;
                for (String statement : step.group("statements").strip().split(";\n", -1)) {
                    check(step, server.send("POST", "/api/v5/store/execute", key, RealServer.body(statement, "{}")));
                }
            }
        }
    }

    private static void check(MatchResult step, HttpResponse<String> response) {
        if (step.group("refused") != null) {
            assertThat(response.body()).as(step.group()).contains("query/permission-denied");
            return;
        }
        assertThat(response.statusCode())
                .as("%s%s", step.group(), response.body())
                .isEqualTo(200);
        if (step.group("rows") != null) {
            assertThat(((Value.Struct) Json.parse(response.body())).get("items"))
                    .as(step.group())
                    .isEqualTo(Json.parse(step.group("rows")));
        }
    }
}

package io.ibid.server.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.RealServer;
import io.ibid.server.openapi.ApiDocument.Operation;
import io.ibid.testkit.GeneratedFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates the table of routes in docs/reference/http.md from the OpenAPI document. */
@Tag("slow")
final class RoutesReferenceTest {
    @Test
    void the_page_lists_every_route(@TempDir Path folder) throws Exception {
        try (RealServer server = new RealServer(folder);
                DocumentClient client = new DocumentClient(server.http.port())) {
            List<List<String>> rows = client.document.operationsWithDemo().stream()
                    .filter(operation ->
                            !operation.node().at("/tags/0").asText().equals("aliases"))
                    .map(RoutesReferenceTest::rowOfManual)
                    .toList();
            new GeneratedFile("docs/reference/http.md", getClass())
                    .checkTable(List.of("Route", "Least role", "Purpose"), rows);
        }
    }

    private static List<String> rowOfManual(Operation operation) {
        assertThat(operation.node().has("x-manual"))
                .as("%s has x-manual in openapi.yaml", operation)
                .isTrue();
        String link = ("../" + operation.node().get("x-manual").asText())
                .replace("../reference/http.md", "")
                .replace("../reference/", "");
        String purpose = "[" + operation.node().required("summary").asText() + "](" + link + ")";
        return List.of("`" + operation + "`", "`" + operation.role().text() + "`", purpose);
    }
}

package io.ibid.server.openapi;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.RealServer;
import io.ibid.server.openapi.ApiDocument.Operation;
import io.ibid.testkit.GeneratedFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates the table of routes in docs/reference/http.md from the OpenAPI document. */
@Tag("slow")
final class RoutesReferenceTest {
    /** The routes of these tags explain themselves, so those with the same role share a row. */
    private static final Map<String, String> PURPOSE_BY_TAG = Map.of(
            "legacy", "[The routes from before DQL](#legacy-routes)",
            "keys", "[API keys](../operations/security.md#api-keys)",
            "feeds", "[Change feeds](../operations/import-export.md#send-changes-to-a-webhook-or-kafka)",
            "connectors", "[PostgreSQL connectors](../operations/postgres.md)",
            "databases", "[Databases](../operations/deploying.md#host-several-databases)",
            "demo", "[The demo](console.md#the-demo)");

    private record RouteGroup(String role, String purpose) {}

    @Test
    void the_page_lists_every_route(@TempDir Path folder) throws Exception {
        try (RealServer server = new RealServer(folder);
                DocumentClient client = new DocumentClient(server.http.port())) {
            Map<RouteGroup, List<Operation>> routes = new LinkedHashMap<>();
            for (Operation operation : client.document.operationsWithDemo()) {
                String tag = operation.node().at("/tags/0").asText();
                if (!tag.equals("aliases")) {
                    String purpose = PURPOSE_BY_TAG.getOrDefault(tag, linkedSummary(operation));
                    routes.computeIfAbsent(
                                    new RouteGroup(operation.role().text(), purpose), unused -> new ArrayList<>())
                            .add(operation);
                }
            }
            List<List<String>> rows = new ArrayList<>();
            routes.forEach((group, operations) -> rows.add(row(group, operations)));
            new GeneratedFile("docs/reference/http.md", getClass())
                    .checkTable(List.of("Route", "Least role", "Purpose"), rows);
        }
    }

    private static List<String> row(RouteGroup group, List<Operation> operations) {
        String names =
                operations.stream().map(operation -> "`" + operation + "`").collect(joining(", "));
        String purpose = operations.size() == 1 ? linkedSummary(operations.getFirst()) : group.purpose();
        return List.of(names, "`" + group.role() + "`", purpose);
    }

    private static String linkedSummary(Operation operation) {
        assertThat(operation.node().has("x-manual"))
                .as("%s has x-manual in openapi.yaml", operation)
                .isTrue();
        String link = ("../" + operation.node().get("x-manual").asText())
                .replace("../reference/http.md", "")
                .replace("../reference/", "");
        return "[" + operation.node().required("summary").asText() + "](" + link + ")";
    }
}

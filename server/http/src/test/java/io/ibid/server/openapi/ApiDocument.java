package io.ibid.server.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.NonValidationKeyword;
import io.ibid.server.routing.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** An OpenAPI document: its operations, and a validator for its schemas. */
final class ApiDocument {
    private final JsonNode root;
    private final JsonNode closedComponents;
    private final SchemaRegistry schemas = SchemaRegistry.withDialect(Dialect.builder(Dialects.getOpenApi30())
            .keyword(new NonValidationKeyword("components"))
            .build());

    /** @param node the document's operation object */
    record Operation(String method, String path, JsonNode node) {
        String id() {
            return node.required("operationId").asText();
        }

        Role role() {
            return Role.valueOf(node.required("x-role").asText().toUpperCase(Locale.ROOT));
        }

        /** An operation inherits the document's security unless it has its own, empty one. */
        boolean isSecured() {
            return !node.has("security");
        }

        boolean isServerOnly() {
            return node.path("x-server-only").asBoolean();
        }

        /** The first status among its responses. */
        int successStatus() {
            return Integer.parseInt(node.required("responses").fieldNames().next());
        }

        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    ApiDocument(JsonNode root) {
        this.root = root;
        this.closedComponents = root.required("components").deepCopy();
        // The document lets later versions add fields, but the present server must send none that it omits.
        for (JsonNode schema : closedComponents.required("schemas")) {
            if (!schema.has("additionalProperties")) {
                ((ObjectNode) schema).put("additionalProperties", false);
            }
        }
    }

    /** In the order of the document, without those that only the demo serves. */
    List<Operation> operations() {
        return operationsWithDemo().stream()
                .filter(operation -> !operation.node().has("x-demo-only"))
                .toList();
    }

    List<Operation> operationsWithDemo() {
        List<Operation> all = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : root.required("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                all.add(new Operation(method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue()));
            }
        }
        return all;
    }

    Operation operation(String id) {
        return operations().stream()
                .filter(operation -> operation.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    /** What a reference points to, or else the node itself. */
    JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? root.requiredAt(node.get("$ref").asText().substring(1)) : node;
    }

    /** The values of {@code example} or {@code examples} of a media type. */
    static List<JsonNode> examples(JsonNode mediaType) {
        return mediaType.has("example")
                ? List.of(mediaType.get("example"))
                : mediaType
                        .path("examples")
                        .valueStream()
                        .map(example -> example.required("value"))
                        .toList();
    }

    void assertValid(JsonNode schema, JsonNode value, String subject) {
        ObjectNode standalone = schema.deepCopy();
        standalone.set("components", closedComponents);
        assertThat(schemas.getSchema(standalone).validate(value))
                .as("%s: %s", subject, value)
                .isEmpty();
    }
}

package io.ibid.cli.types;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.transfer.message.Printable;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes a JSON Schema (draft 2020-12) for the JSON of rows. Each collection stands under its name in {@code $defs},
 * and the root accepts a document of any of them.
 */
final class JsonSchemaSource {
    private final NamedTypes types;

    JsonSchemaSource(Map<String, FieldShape> collections) {
        types = new NamedTypes(collections, List.of("Attachment"));
    }

    String text() {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("$schema", "https://json-schema.org/draft/2020-12/schema").put("$comment", NamedTypes.NOTICE);
        Set<String> collections = types.documents().keySet();
        for (String collection : collections) {
            ObjectNode referrer = collections.size() == 1
                    ? root
                    : root.withArrayProperty("anyOf").addObject();
            referrer.put("$ref", reference(collection));
        }
        ObjectNode definitions = root.putObject("$defs");
        types.documents().forEach((collection, document) -> describe(document, definitions.putObject(collection)));
        return Printable.lines(root.toPrettyString()) + "\n";
    }

    private static String reference(String collection) {
        String pointer = collection.replace("~", "~0").replace("/", "~1");
        return "#/$defs/"
                + URLEncoder.encode(pointer, StandardCharsets.UTF_8)
                        .replace("+", "%20")
                        .replace("%7E", "~");
    }

    private void describe(FieldShape shape, ObjectNode node) {
        String remark = NamedTypes.remark(shape);
        if (remark != null) {
            node.put("description", remark);
        }
        List<String> names = jsonTypes(shape.kind());
        if (shape.required() && names.size() == 1) {
            node.put("type", names.getFirst());
        } else {
            ArrayNode alternatives = node.putArray("type");
            names.forEach(alternatives::add);
            if (!shape.required()) {
                alternatives.add("null");
            }
        }
        if (shape.closed()) {
            describeFields(shape, node);
        } else if (shape.element() != null) {
            describe(shape.element(), node.putObject(shape.isObject() ? "additionalProperties" : "items"));
        } else if (shape.kind() == ShapeKind.ATTACHMENT) {
            describeToken(node);
        } else if (shape.kind() == ShapeKind.BINARY) {
            node.put("contentEncoding", "base64");
        }
    }

    private static List<String> jsonTypes(ShapeKind kind) {
        return switch (kind) {
            case STRING, BINARY -> List.of("string");
            case INTEGER, COUNTER -> List.of("integer");
            case NUMBER, PN_COUNTER -> List.of("number");
            case BOOLEAN -> List.of("boolean");
            case ARRAY, LIST -> List.of("array");
            case MAP, OBJECT, ATTACHMENT -> List.of("object");
            case REGISTER -> List.of("string", "number", "boolean", "array", "object");
        };
    }

    private void describeFields(FieldShape object, ObjectNode node) {
        ObjectNode properties = node.put("title", types.nameOf(object)).putObject("properties");
        object.fields().forEach((name, field) -> {
            describe(field, properties.putObject(name));
            if (field.required()) {
                node.withArrayProperty("required").add(name);
            }
        });
        node.put("additionalProperties", false);
    }

    private static void describeToken(ObjectNode node) {
        ObjectNode properties = node.put("title", "Attachment").putObject("properties");
        properties.putObject("id").put("type", "string");
        properties.putObject("len").put("type", "integer");
        properties.putObject("metadata").put("type", "object");
        node.putArray("required").add("id").add("len").add("metadata");
    }
}

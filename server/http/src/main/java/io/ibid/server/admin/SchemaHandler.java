package io.ibid.server.admin;

import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.syntax.SchemaPrinter;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;
import java.util.LinkedHashMap;
import java.util.Map;

/** {@code GET /api/v5/schema}: describes the declared collections of which the credential may read some documents. */
public final class SchemaHandler {
    private SchemaHandler() {}

    public static void describe(Exchange exchange) {
        DeclaredSchema schema = exchange.database().open().parameters().get(Catalogue.SCHEMA);
        Map<String, FieldShape> readable = new LinkedHashMap<>(schema.collections());
        boolean isPartial = readable.keySet()
                .removeIf(name -> !exchange.principal().permissions().mayReadSome(name));
        exchange.sendJson(
                200,
                Value.Struct.builder(2)
                        .put("text", Value.of(isPartial ? SchemaPrinter.print(readable) : schema.text()))
                        .put("collections", byName(readable))
                        .build());
    }

    private static Value byName(Map<String, FieldShape> shapes) {
        Value.Struct.Builder outlines = Value.Struct.builder(shapes.size());
        shapes.forEach((name, shape) -> outlines.put(name, outline(shape)));
        return outlines.build();
    }

    private static Value outline(FieldShape shape) {
        return Value.Struct.builder(3)
                .put("type", Value.of(shape.kind().name()))
                .put("fields", shape.closed() ? byName(shape.fields()) : Value.MISSING)
                .put("element", shape.element() == null ? Value.MISSING : outline(shape.element()))
                .build();
    }
}

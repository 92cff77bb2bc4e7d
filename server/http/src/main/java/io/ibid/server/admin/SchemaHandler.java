package io.ibid.server.admin;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.syntax.SchemaPrinter;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;
import java.util.LinkedHashMap;
import java.util.Map;

/** {@code GET /api/v5/schema}: describes the declared collections in which the credential may read or write. */
public final class SchemaHandler {
    private SchemaHandler() {}

    public static void describe(Exchange exchange) {
        DeclaredSchema schema = exchange.database().open().parameters().get(Catalogue.SCHEMA);
        Map<String, FieldShape> permitted = new LinkedHashMap<>(schema.collections());
        Permissions permissions = exchange.principal().permissions();
        boolean isPartial =
                permitted.keySet().removeIf(name -> !permissions.mayReadSome(name) && !permissions.mayWriteSome(name));
        exchange.sendJson(
                200,
                Value.Struct.builder(2)
                        .put("text", Value.of(isPartial ? SchemaPrinter.print(permitted) : schema.text()))
                        .put("collections", byName(permitted))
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

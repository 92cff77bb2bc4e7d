package io.ibid.cli.types;

import io.ibid.cli.types.NamedTypes.NamedType;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.transfer.message.Printable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes a TypeScript module of interfaces, with the values as the JavaScript SDK presents them. It imports nothing. */
final class TypeScriptSource {
    private static final List<String> RESERVED =
            List.of("AttachmentToken", "Collections", "Object", "Record", "Uint8Array");

    /** A row inherits these properties, so they are not {@code undefined} where the document lacks such a field. */
    private static final Set<String> INHERITED = Set.of(
            "constructor",
            "hasOwnProperty",
            "isPrototypeOf",
            "propertyIsEnumerable",
            "toLocaleString",
            "toString",
            "valueOf");

    private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_$][\\w$]*");

    private static final String ATTACHMENT = """

            /** What `store.fetchAttachment` takes. The result of `store.newAttachment` is one. */
            export interface AttachmentToken {
              id: string;
              len: %s;
              metadata: Record<string, string>;
            }
            """;

    private final NamedTypes types;
    private final String number;

    /** @param hasBigint whether a number may be a {@code bigint}, as which the SDK reads an integer from 2^53 on */
    TypeScriptSource(Map<String, FieldShape> collections, boolean hasBigint) {
        types = new NamedTypes(collections, RESERVED);
        number = hasBigint ? "number | bigint" : "number";
    }

    String text() {
        StringBuilder out = new StringBuilder("// " + NamedTypes.NOTICE + "\n");
        for (NamedType type : types.all()) {
            out.append("\n" + comment(type.description()) + "export interface " + type.name() + " {\n");
            type.shape().fields().forEach((name, field) -> out.append(property(name, field)));
            out.append("}\n");
        }
        if (types.hasAttachments()) {
            out.append(ATTACHMENT.replace("%s", number));
        }
        out.append("\n/** The type of each collection's documents. */\nexport interface Collections {\n");
        types.documents().forEach((name, shape) -> out.append("  " + key(name) + ": " + type(shape) + ";\n"));
        return out.append("}\n").toString();
    }

    private String property(String name, FieldShape field) {
        String remark = NamedTypes.remark(field);
        String inherited = !field.required() && INHERITED.contains(name) ? " | Object['" + name + "']" : "";
        return (remark == null ? "" : "  " + comment(remark)) + "  " + key(name) + (field.required() ? ": " : "?: ")
                + type(field) + inherited + ";\n";
    }

    private String type(@Nullable FieldShape shape) {
        if (shape == null) {
            return "unknown";
        }
        String type = switch (shape.kind()) {
            case STRING -> "string";
            case INTEGER, NUMBER, COUNTER, PN_COUNTER -> number;
            case BOOLEAN -> "boolean";
            case BINARY -> "Uint8Array";
            case ATTACHMENT -> "AttachmentToken";
            case REGISTER -> "unknown";
            case ARRAY, LIST -> arrayOf(type(shape.element()));
            case MAP, OBJECT -> shape.closed() ? types.nameOf(shape) : "Record<string, " + type(shape.element()) + ">";
        };
        return shape.required() || shape.kind() == ShapeKind.REGISTER ? type : type + " | null";
    }

    private static String arrayOf(String element) {
        return element.startsWith("number |") ? "(" + element + ")[]" : element + "[]";
    }

    private static String key(String name) {
        return IDENTIFIER.matcher(name).matches()
                ? name
                : "'" + Printable.line(name.replace("\\", "\\\\").replace("'", "\\'")) + "'";
    }

    private static String comment(String text) {
        return "/** " + Printable.line(text).replace("*/", "*\\/") + " */\n";
    }
}

package io.ibid.cli.types;

import io.ibid.cli.types.NamedTypes.NamedType;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.transfer.message.Printable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes a Python module of {@code TypedDict}s, which imports only {@code typing}. */
final class PythonSource {
    private static final List<String> RESERVED = List.of("AttachmentToken", "False", "None", "True");

    private static final String KEYWORDS = "and as assert async await break class continue def del elif else except"
            + " finally for from global if import in is lambda nonlocal not or pass raise return try while with yield";

    /** A class body mangles a name with two leading underscores, and normalizes one beyond ASCII. */
    private static final Pattern IDENTIFIER = Pattern.compile("(?!__)[A-Za-z_]\\w*");

    private static final String INDENT = "    ";
    private static final String TYPED_DICT = "typing.TypedDict";
    private static final String ANY = "typing.Any";

    private static final String ATTACHMENT = """
            class AttachmentToken(typing.TypedDict):
                \"""What `store.fetch_attachment` takes.\"""

                id: str
                len: int
                metadata: dict[str, typing.Any]
            """;

    private final NamedTypes types;

    /** The keywords, and the names that an annotation may use, which a field in a class body would shadow. */
    private final Set<String> takenNames =
            new HashSet<>(List.of("bool", "bytes", "dict", "float", "int", "list", "str", "typing"));

    PythonSource(Map<String, FieldShape> collections) {
        types = new NamedTypes(collections, RESERVED);
        takenNames.addAll(RESERVED);
        takenNames.addAll(List.of(KEYWORDS.split(" ")));
        types.all().forEach(type -> takenNames.add(type.name()));
    }

    String text() {
        List<String> blocks = new ArrayList<>(List.of(docstring(NamedTypes.NOTICE) + "\nimport typing\n"));
        if (types.hasAttachments()) {
            blocks.add(ATTACHMENT);
        }
        // The functional syntax evaluates its types at once, so a type must follow those of its fields.
        types.all().reversed().forEach(type -> blocks.add(fitsClassBody(type) ? asClass(type) : asCall(type)));
        return String.join("\n\n", blocks);
    }

    private boolean fitsClassBody(NamedType type) {
        return type.shape().fields().keySet().stream()
                .allMatch(name -> IDENTIFIER.matcher(name).matches() && !takenNames.contains(name));
    }

    private String asClass(NamedType type) {
        String body = fields(type, INDENT, (name, annotation) -> name + ": " + annotation);
        return header(type, TYPED_DICT) + (body.isEmpty() ? "" : "\n" + body);
    }

    /** The keys of the functional syntax may be any strings. It has no docstring, so a class inherits from it. */
    private String asCall(NamedType type) {
        String base = "_" + type.name() + "Fields";
        return base + " = " + TYPED_DICT + "(\n    \"" + base + "\",\n    {\n"
                + fields(type, INDENT + INDENT, (key, annotation) -> '"' + escape(key) + "\": " + annotation + ",")
                + "    },\n)\n\n\n" + header(type, base);
    }

    private static String header(NamedType type, String base) {
        return "class " + type.name() + "(" + base + "):\n" + INDENT + docstring(type.description());
    }

    private String fields(NamedType type, String indent, BiFunction<String, String, String> declaration) {
        StringBuilder out = new StringBuilder();
        type.shape().fields().forEach((name, field) -> {
            String remark = NamedTypes.remark(field);
            if (remark != null) {
                out.append(indent + "# " + Printable.line(remark) + "\n");
            }
            String annotation = field.required() ? type(field) : "typing.NotRequired[" + type(field) + "]";
            out.append(indent + declaration.apply(name, annotation) + "\n");
        });
        return out.toString();
    }

    private String type(@Nullable FieldShape shape) {
        if (shape == null) {
            return ANY;
        }
        String type = switch (shape.kind()) {
            case STRING -> "str";
            case INTEGER, COUNTER -> "int";
            case NUMBER, PN_COUNTER -> "int | float";
            case BOOLEAN -> "bool";
            case BINARY -> "bytes";
            case ATTACHMENT -> "AttachmentToken";
            case REGISTER -> ANY;
            case ARRAY, LIST -> "list[" + type(shape.element()) + "]";
            case MAP, OBJECT -> shape.closed() ? types.nameOf(shape) : "dict[str, " + type(shape.element()) + "]";
        };
        return shape.required() || shape.kind() == ShapeKind.REGISTER ? type : type + " | None";
    }

    private static String docstring(String text) {
        return "\"\"\"" + escape(text) + "\"\"\"\n";
    }

    private static String escape(String text) {
        return Printable.line(text.replace("\\", "\\\\").replace("\"", "\\\""));
    }
}

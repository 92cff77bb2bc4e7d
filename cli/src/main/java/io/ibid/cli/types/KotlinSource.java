package io.ibid.cli.types;

import io.ibid.cli.types.NamedTypes.NamedType;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes a file of data classes, which the Kotlin SDK converts with kotlinx.serialization. Used once. */
final class KotlinSource {
    /** The simple names that the generated code uses. */
    private static final List<String> RESERVED = List.of(("Boolean ByteArray DittoAttachmentToken Double EncodeDefault"
                    + " ExperimentalSerializationApi JsonElement List Long Map OptIn SerialName Serializable String Suppress")
            .split(" ", -1));

    /** The keywords that Java lacks. */
    private static final Set<String> KEYWORDS =
            Set.of("as", "fun", "in", "is", "object", "typealias", "typeof", "val", "var", "when");

    /** A constructor's parameters have 255 slots, of which a {@code Long} takes two, and the compiler needs a few. */
    private static final int PROPERTIES_MAX = 120;

    private static final String SERIALIZATION = "kotlinx.serialization.";

    private final NamedTypes types;
    private final @Nullable String packageName;
    private final SortedSet<String> imports = new TreeSet<>();

    KotlinSource(Map<String, FieldShape> collections, @Nullable String packageName) {
        this.types = new NamedTypes(collections, RESERVED);
        this.packageName = packageName;
    }

    String text() {
        String classes = types.all().stream().map(this::declaration).collect(Collectors.joining("\n"));
        StringBuilder out = new StringBuilder("// " + NamedTypes.NOTICE + "\n");
        out.append("@file:OptIn(" + imported(SERIALIZATION + "ExperimentalSerializationApi") + "::class)\n");
        out.append("@file:Suppress(\"ktlint\", \"ArrayInDataClass\")\n\n");
        if (packageName != null) {
            out.append(Stream.of(packageName.split("\\.", -1))
                    .map(KotlinSource::quoted)
                    .collect(Collectors.joining(".", "package ", "\n\n")));
        }
        imports.forEach(name -> out.append("import " + name + "\n"));
        return out.append("\n").append(classes).toString();
    }

    private String declaration(NamedType type) {
        Map<String, FieldShape> fields = type.shape().fields();
        if (fields.size() > PROPERTIES_MAX) {
            throw CommandFailure.failure(type.name() + " has more than " + PROPERTIES_MAX
                    + " fields, which a data class cannot hold; leave its collection out with --collection");
        }
        StringBuilder out = new StringBuilder("// " + Printable.line(type.description()) + "\n");
        out.append("@" + imported(SERIALIZATION + "Serializable") + "\ndata class " + type.name() + "(\n");
        // Properties that differ only in case would have the same getter, and `Class` that of every object.
        Identifiers properties = new Identifiers(List.of("class"));
        JavaNames.components(fields.keySet()).forEach((name, component) -> {
            FieldShape field = Objects.requireNonNull(fields.get(name));
            String remark = NamedTypes.remark(field);
            out.append(remark == null ? "" : "    // " + Printable.line(remark) + "\n");
            out.append("    " + property(name, properties.claim(component), field) + ",\n");
        });
        return out.append(")\n").toString();
    }

    /** A null property is not written, so that an upsert leaves the stored value. */
    private String property(String name, String identifier, FieldShape field) {
        String literal = Printable.line(name.replaceAll("[\\\\\"$]", "\\\\$0"));
        String stored =
                name.equals(identifier) ? "" : "@" + imported(SERIALIZATION + "SerialName") + "(\"" + literal + "\") ";
        String property = stored + "val " + quoted(identifier) + ": " + type(field);
        return field.required()
                ? property
                : "@" + imported(SERIALIZATION + "EncodeDefault") + "(EncodeDefault.Mode.NEVER) " + property
                        + " = null";
    }

    private String type(@Nullable FieldShape declared) {
        FieldShape shape = declared == null ? FieldShape.of(ShapeKind.REGISTER) : declared;
        String type = switch (shape.kind()) {
            case STRING -> "String";
            case INTEGER, COUNTER -> "Long";
            case NUMBER, PN_COUNTER -> "Double";
            case BOOLEAN -> "Boolean";
            case BINARY -> "ByteArray";
            case ATTACHMENT -> imported("io.ibid.kotlin.DittoAttachmentToken");
            case REGISTER -> imported(SERIALIZATION + "json.JsonElement");
            case ARRAY, LIST -> "List<" + type(shape.element()) + ">";
            case MAP, OBJECT -> shape.closed() ? types.nameOf(shape) : "Map<String, " + type(shape.element()) + ">";
        };
        return shape.required() ? type : type + "?";
    }

    private static String quoted(String identifier) {
        return KEYWORDS.contains(identifier) || !identifier.matches("_*[\\p{L}][\\p{L}\\w]*")
                ? "`" + identifier + "`"
                : identifier;
    }

    /** Imports a class, and returns its simple name. */
    private String imported(String name) {
        imports.add(name);
        return name.substring(name.lastIndexOf('.') + 1);
    }
}

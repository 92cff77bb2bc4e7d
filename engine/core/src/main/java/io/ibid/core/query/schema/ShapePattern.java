package io.ibid.core.query.schema;

import io.ibid.core.value.BinaryPattern;
import io.ibid.core.value.Tag;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A shape, compiled to recognize the stored values that a statement sees exactly as they are. Nearly all values are
 * such, and need no {@link ShapeFilter}. A value that does not match may still fit, as a whole float fits INTEGER.
 * Immutable.
 */
public final class ShapePattern {
    private static final List<Tag> VALUES =
            List.of(Tag.FALSE, Tag.TRUE, Tag.INT, Tag.FLOAT, Tag.TEXT, Tag.BINARY, Tag.ARRAY, Tag.STRUCT);

    private final String name;
    private final FieldShape shape;
    private final Map<String, ShapePattern> fields = new LinkedHashMap<>();
    private final List<ShapePattern> required = new ArrayList<>();
    private final @Nullable ShapePattern element;
    private final @Nullable FieldShape id;

    /** The pattern of elements, and of the fields that the shape does not name. */
    private final BinaryPattern others;

    private final BinaryPattern whole;

    private ShapePattern(String name, FieldShape shape, boolean strict, boolean isDocument) {
        this.name = name;
        this.shape = shape;
        id = isDocument ? shape.fields().get(FieldShape.ID) : null;
        List<BinaryPattern.Member> members = new ArrayList<>();
        for (Map.Entry<String, FieldShape> entry : shape.fields().entrySet()) {
            if (!isDocument || !entry.getKey().equals(FieldShape.ID)) {
                ShapePattern field = new ShapePattern(entry.getKey(), entry.getValue(), strict, false);
                fields.put(field.name, field);
                members.add(new BinaryPattern.Member(field.name, field.whole, field.shape.required()));
                if (field.shape.required()) {
                    required.add(field);
                }
            }
        }
        element = shape.element() == null ? null : new ShapePattern("", shape.element(), strict, false);
        others = element != null ? element.whole : untyped(shape, strict);
        whole = switch (shape.kind()) {
            case ATTACHMENT -> BinaryPattern.ofTokens(tags(shape), AttachmentTokenShape::matches);
            case MAP, OBJECT, ARRAY ->
                members.isEmpty() && others.equals(BinaryPattern.ANYTHING)
                        ? BinaryPattern.of(tags(shape))
                        : BinaryPattern.of(tags(shape), members, others);
            default -> BinaryPattern.of(tags(shape));
        };
    }

    /** Compiles the shape of a document. Its stored value has no {@code _id}. */
    public static ShapePattern ofDocument(FieldShape shape, boolean strict) {
        return new ShapePattern("", shape, strict, true);
    }

    private static BinaryPattern untyped(FieldShape parent, boolean strict) {
        if (parent.closed()) {
            return BinaryPattern.NOTHING;
        }
        return strict && parent.kind() == ShapeKind.MAP
                ? BinaryPattern.of(tags(FieldShape.of(ShapeKind.REGISTER)))
                : BinaryPattern.ANYTHING;
    }

    private static List<Tag> tags(FieldShape shape) {
        List<Tag> ofKind = switch (shape.kind()) {
            case STRING -> List.of(Tag.TEXT);
            case INTEGER, COUNTER -> List.of(Tag.INT, Tag.COUNTER);
            case NUMBER -> List.of(Tag.INT, Tag.FLOAT, Tag.COUNTER, Tag.PN_COUNTER);
            case BOOLEAN -> List.of(Tag.FALSE, Tag.TRUE);
            case BINARY -> List.of(Tag.BINARY);
            case ARRAY -> List.of(Tag.ARRAY);
            case OBJECT -> List.of(Tag.STRUCT);
            case REGISTER -> VALUES;
            case MAP -> List.of(Tag.MAP);
            case LIST -> List.of(); // never seen as it is stored
            case PN_COUNTER -> List.of(Tag.INT, Tag.FLOAT, Tag.PN_COUNTER);
            case ATTACHMENT -> List.of(Tag.ATTACHMENT);
        };
        List<Tag> tags = new ArrayList<>(ofKind);
        if (shape.readsMaps()) {
            tags.add(Tag.MAP);
        }
        if (!shape.required()) {
            tags.add(Tag.NULL);
        }
        return tags;
    }

    /** Returns the name of a named field. */
    public String name() {
        return name;
    }

    public FieldShape shape() {
        return shape;
    }

    /** Returns the declaration of a document's id, or null. */
    public @Nullable FieldShape id() {
        return id;
    }

    /** Returns the REQUIRED fields, without a document's id. The list must not be changed. */
    public List<ShapePattern> required() {
        return required;
    }

    /** Returns whether an object can fail this shape as a whole, by its id or by a REQUIRED field. */
    public boolean hasRequirements() {
        return id != null || !required.isEmpty();
    }

    /** Returns the pattern of a field that the shape names, or null. */
    public @Nullable ShapePattern named(String key) {
        return fields.get(key);
    }

    /** Returns the pattern of {@link FieldShape#child}, or null. */
    public @Nullable ShapePattern child(String key) {
        ShapePattern named = fields.get(key);
        return named == null && shape.isObject() ? element : named;
    }

    public boolean matches(View value) {
        return whole.matches(value);
    }

    /** Returns whether the value of a field that the shape does not name is seen as it is stored. */
    public boolean matchesUnnamed(View value) {
        return others.matches(value);
    }
}

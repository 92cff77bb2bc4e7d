package io.ibid.core.query.schema;

import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What is declared about a field, an element or a whole document. A document is a {@link ShapeKind#MAP}. Immutable.
 *
 * @param required whether the value may be neither absent nor NULL
 * @param check the source text of the CHECK's condition, which names the field by its own name
 * @param fields the named fields of a MAP or an OBJECT, in the order of their definitions
 * @param closed whether names other than those of {@code fields} are undeclared. A schema's list of fields is closed,
 *     and a statement's is not. A top-level {@code _id} is valid even if it is not among the fields
 * @param element the shape of each element of an ARRAY or a LIST, or of each value of a MAP or an OBJECT with arbitrary
 *     keys; null if they are untyped
 * @param readsMaps whether this is a schema's bare REGISTER, which also shows an object that was written as a MAP
 */
public record FieldShape(
        ShapeKind kind,
        boolean required,
        @Nullable String check,
        Map<String, FieldShape> fields,
        boolean closed,
        @Nullable FieldShape element,
        boolean readsMaps) {

    /** The name of the id of a document, and of a list's element. */
    public static final String ID = "_id";

    /** A schema's bare REGISTER. */
    public static final FieldShape ANY_VALUE =
            new FieldShape(ShapeKind.REGISTER, false, null, new LinkedHashMap<>(), false, null, true);

    /** The {@code _id} that the elements of a LIST may have without a definition. */
    public static final FieldShape IMPLICIT_ID = of(ShapeKind.STRING);

    public FieldShape {
        fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
    }

    public FieldShape(
            ShapeKind kind,
            boolean required,
            @Nullable String check,
            Map<String, FieldShape> fields,
            boolean closed,
            @Nullable FieldShape element) {
        this(kind, required, check, fields, closed, element, false);
    }

    /** Returns an optional field about whose contents nothing is declared. */
    public static FieldShape of(ShapeKind kind) {
        return new FieldShape(kind, false, null, new LinkedHashMap<>(), false, null);
    }

    /** Returns an optional MAP or OBJECT that has only these fields. */
    public static FieldShape withFields(ShapeKind kind, Map<String, FieldShape> fields) {
        return new FieldShape(kind, false, null, fields, true, null);
    }

    /** Returns an optional ARRAY, LIST, MAP or OBJECT of such elements. Those of an ARRAY or a LIST are never NULL. */
    public static FieldShape withElements(ShapeKind kind, FieldShape element) {
        boolean isSequence = kind == ShapeKind.ARRAY || kind == ShapeKind.LIST;
        return new FieldShape(kind, false, null, new LinkedHashMap<>(), false, element.constrained(isSequence, null));
    }

    /** Returns a MAP that declares these fields and their parents, and may have others. */
    public static FieldShape ofPaths(Map<Path, ShapeKind> kinds) {
        Map<String, Map<Path, ShapeKind>> byFirstKey = new LinkedHashMap<>();
        kinds.forEach((path, kind) -> {
            if (path.depth() > 0) {
                byFirstKey
                        .computeIfAbsent(path.key(0), any -> new LinkedHashMap<>())
                        .put(new Path(path.keys().subList(1, path.depth())), kind);
            }
        });
        Map<String, FieldShape> fields = new LinkedHashMap<>();
        byFirstKey.forEach((name, below) -> fields.put(name, ofPaths(below)));
        return new FieldShape(kinds.getOrDefault(Path.ROOT, ShapeKind.MAP), false, null, fields, false, null);
    }

    /** Returns this shape with other constraints. */
    public FieldShape constrained(boolean isRequired, @Nullable String condition) {
        return new FieldShape(kind, isRequired, condition, fields, closed, element, readsMaps);
    }

    /** Returns whether the field shows a value of a CRDT type. */
    public boolean reads(FieldType type) {
        return type == kind.storedAs() || (readsMaps && type == FieldType.MAP);
    }

    /**
     * Returns whether the field shows a value of another CRDT type while it has none of its own. A counter shows a plain
     * number, from which it will start, and a plain number shows the counter that an increment has made of it.
     */
    public boolean readsInstead(FieldType type, Value value) {
        boolean isOtherNumber =
                kind.storedAs().isCounter() ? type == FieldType.REGISTER : kind.isPlainNumber() && type.isCounter();
        return isOtherNumber && kind.accepts(value);
    }

    /** Returns whether the value is an object whose keys {@link #child} describes. */
    public boolean isObject() {
        return kind == ShapeKind.MAP || kind == ShapeKind.OBJECT;
    }

    /** Returns the shape of the value under a key, or null if that is untyped or undeclared. */
    public @Nullable FieldShape child(String key) {
        FieldShape named = fields.get(key);
        return named == null && isObject() ? element : named;
    }

    /** Returns the shape at a path below this one, or null. A path enters neither an ARRAY nor a LIST. */
    public @Nullable FieldShape at(Path path) {
        FieldShape shape = this;
        for (int i = 0; shape != null && i < path.depth(); i++) {
            shape = shape.child(path.key(i));
        }
        return shape;
    }

    /** Returns whether this shape and all below it declare neither lists, nor elements, nor types of values. */
    public boolean hasOnlyCrdtTypes() {
        return switch (kind) {
            case REGISTER, COUNTER, PN_COUNTER, ATTACHMENT -> true;
            case MAP -> element == null && fields.values().stream().allMatch(FieldShape::hasOnlyCrdtTypes);
            default -> false;
        };
    }

    /**
     * Returns this shape under a statement's own definition. A definition of another kind replaces it. One of the same
     * kind keeps whatever it does not mention.
     */
    public FieldShape overriddenBy(FieldShape own) {
        if (own.kind != kind) {
            return own;
        }
        Map<String, FieldShape> merged = new LinkedHashMap<>(fields);
        own.fields.forEach((name, field) -> merged.put(name, overridden(child(name), field)));
        return new FieldShape(
                kind,
                required || own.required,
                own.check == null ? check : own.check,
                merged,
                closed && own.element == null,
                own.element == null ? element : overridden(element, own.element),
                readsMaps);
    }

    private static FieldShape overridden(@Nullable FieldShape declared, FieldShape own) {
        return declared == null ? own : declared.overriddenBy(own);
    }
}

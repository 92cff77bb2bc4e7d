package io.ibid.core.query.data;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How one collection's fields are typed within a statement.
 *
 * @param declared the statement's type definitions. A declared field is read and written only as that type, and its
 *     parents are declared as MAP
 * @param strict whether undeclared fields are registers, so that their other variants are invisible and cannot be
 *     written
 * @param objects the type with which an undeclared object is written: {@link FieldType#MAP} or
 *     {@link FieldType#REGISTER}
 * @param shape the schema's definition of the collection, overridden by the statement's. Null if {@code declared} says
 *     everything, which is so without a schema, lists and types of values
 */
public record Typing(
        SortedMap<Path, FieldType> declared,
        boolean strict,
        FieldType objects,
        @Nullable FieldShape shape) {

    /** Nothing declared, strict mode off. */
    public static final Typing FLEXIBLE = new Typing(new TreeMap<>(), false);

    /** Nothing declared, strict mode on. */
    public static final Typing STRICT = new Typing(new TreeMap<>(), true);

    public Typing {
        declared = Collections.unmodifiableSortedMap(new TreeMap<>(declared));
    }

    public Typing(SortedMap<Path, FieldType> declared, boolean strict) {
        this(declared, strict, strict ? FieldType.REGISTER : FieldType.MAP);
    }

    public Typing(SortedMap<Path, FieldType> declared, boolean strict, FieldType objects) {
        this(declared, strict, objects, null);
    }

    /** Returns whether the statement or a schema declares any field. */
    public boolean hasDeclarations() {
        return shape != null || !declared.isEmpty();
    }

    /** Returns what {@link #shape} declares at a path, or null. */
    public @Nullable FieldShape shapeAt(Path path) {
        return shape == null ? null : shape.at(path);
    }

    /** Returns the CRDT type that the statement or the schema declares at a path, or null. A LIST is a MAP. */
    public @Nullable FieldType typeAt(Path path) {
        if (shape == null) {
            return declared.isEmpty() ? null : declared.get(path);
        }
        FieldShape field = shape.at(path);
        return field == null ? null : field.kind().storedAs();
    }

    public boolean isList(Path path) {
        FieldShape field = shapeAt(path);
        return field != null && field.kind() == ShapeKind.LIST;
    }
}

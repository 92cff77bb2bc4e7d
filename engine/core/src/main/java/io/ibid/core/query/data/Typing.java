package io.ibid.core.query.data;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.query.schema.ShapePattern;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How one collection's fields are typed within a statement. Immutable. */
public final class Typing {
    /** Nothing declared, strict mode off. */
    public static final Typing FLEXIBLE = new Typing(new TreeMap<>(), false);

    /** Nothing declared, strict mode on. */
    public static final Typing STRICT = new Typing(new TreeMap<>(), true);

    private final SortedMap<Path, FieldType> declared;
    private final boolean strict;
    private final FieldType objects;
    private final @Nullable FieldShape shape;
    private final boolean mayRead;
    private final boolean restartsCounters;

    /** Compiled by the first read. A race compiles it twice, which is harmless. */
    private @Nullable ShapePattern pattern;

    /**
     * @param declared the statement's type definitions. A declared field is read and written only as that type, and its
     *     parents are declared as MAP
     * @param strict whether undeclared fields are registers, so that their other variants are invisible and cannot be
     *     written
     * @param objects the type with which an undeclared object is written: {@link FieldType#MAP} or
     *     {@link FieldType#REGISTER}
     * @param shape the schema's definition of the collection, overridden by the statement's. Null if {@code declared} says
     *     everything, which is so without a schema, lists and types of values
     */
    public Typing(SortedMap<Path, FieldType> declared, boolean strict, FieldType objects, @Nullable FieldShape shape) {
        this(declared, strict, objects, shape, true, false);
    }

    private Typing(
            SortedMap<Path, FieldType> declared,
            boolean strict,
            FieldType objects,
            @Nullable FieldShape shape,
            boolean mayRead,
            boolean restartsCounters) {
        this.restartsCounters = restartsCounters;
        this.mayRead = mayRead;
        this.declared = Collections.unmodifiableSortedMap(new TreeMap<>(declared));
        this.strict = strict;
        this.objects = objects;
        this.shape = shape;
    }

    public Typing(SortedMap<Path, FieldType> declared, boolean strict) {
        this(declared, strict, strict ? FieldType.REGISTER : FieldType.MAP);
    }

    public Typing(SortedMap<Path, FieldType> declared, boolean strict, FieldType objects) {
        this(declared, strict, objects, null);
    }

    public SortedMap<Path, FieldType> declared() {
        return declared;
    }

    public boolean strict() {
        return strict;
    }

    public FieldType objects() {
        return objects;
    }

    public @Nullable FieldShape shape() {
        return shape;
    }

    /** Returns this typing for a write to a document that its author may not read. */
    public Typing withoutReading() {
        return new Typing(declared, strict, objects, shape, false, restartsCounters);
    }

    /** Returns this typing for a write of totals, which include the increments that other peers have. */
    public Typing restartingCounters() {
        return new Typing(declared, strict, objects, shape, mayRead, true);
    }

    /** Returns whether an inserted number restarts its counter, instead of being a start value, and a PN counter may be set. */
    public boolean restartsCounters() {
        return restartsCounters;
    }

    /** Returns whether a write may fail because of the stored values, which reveals something about them. */
    public boolean mayRead() {
        return mayRead;
    }

    /** Returns the compiled {@link #shape}, or null if there is none. */
    public @Nullable ShapePattern pattern() {
        ShapePattern known = pattern;
        if (known == null && shape != null) {
            known = ShapePattern.ofDocument(shape, strict);
            pattern = known;
        }
        return known;
    }

    /** Returns whether a row can have a {@link Row#violation}. */
    public boolean hasRequirements() {
        ShapePattern known = pattern();
        return known != null && known.hasRequirements();
    }

    /** Returns whether a plan may take its rows from an index alone; see {@link IndexRows#isExact}. */
    public boolean permitsCovering() {
        return shape != null || equals(FLEXIBLE);
    }

    /** Returns a typing that shows the map at a path, even if a value of another type hides it. */
    public static Typing ofMapAt(Path path) {
        return new Typing(new TreeMap<>(Collections.singletonMap(path, FieldType.MAP)), false);
    }

    /** Returns whether the statement or a schema declares any field. */
    public boolean hasDeclarations() {
        return shape != null || !declared.isEmpty();
    }

    /** Returns whether a schema declares the collection. */
    public boolean hasSchema() {
        return shape != null && shape.closed();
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

    /** Returns whether the declarations name each key of a path, so that none is the key of a MAP OF or an element's. */
    public boolean declaresByName(Path path) {
        if (shape == null) {
            return declared.containsKey(path);
        }
        FieldShape field = shape;
        for (int i = 0; field != null && i < path.depth(); i++) {
            field = field.fields().get(path.key(i));
        }
        return field != null;
    }

    /** Returns whether the stored value decides the type of a field, because neither a declaration nor the mode does. */
    public boolean followsStoredType(Path path) {
        return !strict && typeAt(path) == null;
    }

    /** Returns this typing with further definitions, for fields that it does not declare. */
    public Typing declaring(SortedMap<Path, ShapeKind> kinds) {
        if (kinds.isEmpty()) {
            return this;
        }
        SortedMap<Path, ShapeKind> all = new TreeMap<>(kinds);
        if (shape == null) {
            declared.forEach((path, type) -> all.put(path, ShapeKind.of(type)));
        }
        FieldShape added = FieldShape.ofPaths(all);
        return new Typing(declared, strict, objects, shape == null ? added : shape.overriddenBy(added));
    }

    /** Returns this typing with a further definition, of a LIST. */
    public Typing declaringList(Path path) {
        return declaring(new TreeMap<>(Collections.singletonMap(path, ShapeKind.LIST)));
    }

    public boolean isList(Path path) {
        FieldShape field = shapeAt(path);
        return field != null && field.kind() == ShapeKind.LIST;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Typing that
                        && strict == that.strict
                        && mayRead == that.mayRead
                        && restartsCounters == that.restartsCounters
                        && objects == that.objects
                        && declared.equals(that.declared)
                        && Objects.equals(shape, that.shape));
    }

    /** Ignores the shape, which may be large. */
    @Override
    public int hashCode() {
        return 2 * declared.hashCode() + (strict ? 1 : 0);
    }

    @Override
    public String toString() {
        return (strict ? "strict " : "flexible ") + (shape == null ? declared : shape);
    }
}

package io.ibid.core.query.schema;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parsed value of the parameter {@code schema}. Two schemas are equal if their texts are. Immutable. */
public final class DeclaredSchema {
    /** The schema that declares nothing. */
    public static final DeclaredSchema NONE = new DeclaredSchema("", new LinkedHashMap<>());

    /** The directive with which a statement sees stored values. It goes at the start, or after SELECT. */
    public static final String UNDECLARED = "/*+ {\"#undeclared\": true} */ ";

    private static final List<String> ID_NAMES = List.of("id", "uuid", "key");
    private static final int NAMED_IDS_MAX = 10;

    private final String text;
    private final Map<String, FieldShape> collections;

    public DeclaredSchema(String text, Map<String, FieldShape> collections) {
        this.text = text;
        this.collections = Collections.unmodifiableMap(new LinkedHashMap<>(collections));
    }

    public String text() {
        return text;
    }

    /** Returns the shape of each collection's documents, in the order of the definitions. */
    public Map<String, FieldShape> collections() {
        return collections;
    }

    /** Returns a warning if the objects of a LIST declare their id under another name than {@code _id}, or else null. */
    public @Nullable String warning() {
        List<String> ids = new ArrayList<>();
        collections.forEach((name, shape) -> findMisnamedIds(name, shape, ids));
        return ids.isEmpty()
                ? null
                : "a LIST finds and merges its elements only by _id, and not by " + String.join(", ", ids)
                        + ". Rename that field to _id, or declare an _id beside it";
    }

    @SuppressWarnings("ReferenceEquality") // a declared _id equals the implicit one
    private static void findMisnamedIds(String path, FieldShape shape, List<String> found) {
        boolean lacksId = shape.fields().get(FieldShape.ID) == FieldShape.IMPLICIT_ID;
        shape.fields().forEach((name, field) -> {
            if (lacksId && ID_NAMES.contains(name.toLowerCase(Locale.ROOT)) && found.size() < NAMED_IDS_MAX) {
                found.add(path + "." + name);
            }
            findMisnamedIds(path + "." + name, field, found);
        });
        if (shape.element() != null) {
            findMisnamedIds(path + "[]", shape.element(), found);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DeclaredSchema that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return "schema of " + collections.keySet();
    }
}

package io.ibid.core.query.schema;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parsed value of the parameter {@code schema}. Two schemas are equal if their texts are. Immutable. */
public final class DeclaredSchema {
    /** The schema that declares nothing. */
    public static final DeclaredSchema NONE = new DeclaredSchema("", new LinkedHashMap<>());

    /** The directive with which a statement sees stored values. It goes at the start, or after SELECT. */
    public static final String UNDECLARED = "/*+ {\"#undeclared\": true} */ ";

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

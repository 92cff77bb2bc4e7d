package io.ibid.core.query.data;

import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How one collection's fields are typed within a statement.
 *
 * @param declared the statement's type definitions. A declared field is read and written only as that type, and its
 *     parents are declared as MAP
 * @param strict whether undeclared fields are registers, so that their other variants are invisible and cannot be
 *     written
 * @param objects the type with which an undeclared object is written: {@link FieldType#MAP} or
 *     {@link FieldType#REGISTER}
 */
public record Typing(SortedMap<Path, FieldType> declared, boolean strict, FieldType objects) {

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
}

package io.ibid.core.value;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One immutable value of the data model, as a field holds it, an argument carries it or an expression yields it.
 *
 * <p>{@link Missing} is the result of an expression for an absent field. It never occurs inside a document, an array or
 * a struct that is stored or sent. Integers and floats are distinct types that compare numerically. Struct keys are
 * kept sorted by code point, so that key order never matters and iteration is deterministic. The total order over all
 * values is {@link ValueOrder}. {@code equals} is finer: it distinguishes {@code 1} from {@code 1.0}, as the canonical
 * CBOR bytes do.
 */
public sealed interface Value {

    Value MISSING = new Missing();
    Value NULL = new Null();
    Bool TRUE = new Bool(true);
    Bool FALSE = new Bool(false);

    static Bool of(boolean value) {
        return value ? TRUE : FALSE;
    }

    static Int of(long value) {
        return new Int(value);
    }

    static Float of(double value) {
        return new Float(value);
    }

    static Text of(String value) {
        return new Text(value);
    }

    /** The absence of a value. Use {@link Value#MISSING}. */
    record Missing() implements Value {}

    /** JSON's null. Use {@link Value#NULL}. */
    record Null() implements Value {}

    record Bool(boolean value) implements Value {}

    /** A 64-bit signed integer. */
    record Int(long value) implements Value {}

    /**
     * A finite or non-finite double. NaN and the infinities exist only inside expressions; they cannot be
     * stored, and are printed as null.
     */
    record Float(double value) implements Value {}

    /** A string without lone surrogates. */
    record Text(String value) implements Value {}

    /** A byte string. The array is owned by this value: neither caller nor reader may change it. */
    @SuppressWarnings("ArrayRecordComponent")
    record Binary(byte[] bytes) implements Value {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Binary that && Arrays.equals(bytes, that.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }

        @Override
        public String toString() {
            return "Binary[" + bytes.length + " bytes]";
        }
    }

    /** An ordered list of values, none of them MISSING. */
    record Array(List<Value> elements) implements Value {
        public static final Array EMPTY = new Array(List.of());

        public Array {
            elements = elements instanceof MerkleSet.Elements ? elements : List.copyOf(elements);
        }
    }

    /**
     * An object: fields by name, sorted by code point; no field is MISSING. Two parallel arrays rather than a map:
     * documents are built once and read often, and a binary search over 20 names touches one cache line or two.
     */
    final class Struct implements Value {
        public static final Struct EMPTY = new Struct(new String[0], new Value[0]);

        /** Up to this size, testing each name for equality costs less than a binary search. */
        private static final int SCANNED_FIELDS_MAX = 6;

        /** Up to this size, a builder sorts its fields in place. */
        private static final int INSERTION_SORT_MAX = 12;

        private final String[] names;
        private final Value[] values;

        private Struct(String[] names, Value[] values) {
            this.names = names;
            this.values = values;
        }

        /**
         * Returns a struct that takes ownership of both arrays. The names must be sorted and distinct, and no value may
         * be MISSING.
         */
        public static Struct ofSorted(String[] names, Value[] values) {
            return names.length == 0 ? EMPTY : new Struct(names, values);
        }

        public static Builder builder() {
            return new Builder(8);
        }

        /** Returns a builder with capacity for that many fields. */
        public static Builder builder(int capacity) {
            return new Builder(capacity);
        }

        /** Returns a struct of the map's entries, whatever their order. MISSING values are omitted. */
        public static Struct of(Map<String, ? extends Value> fields) {
            Builder builder = new Builder(fields.size());
            fields.forEach(builder::put);
            return builder.build();
        }

        public int size() {
            return names.length;
        }

        public boolean isEmpty() {
            return names.length == 0;
        }

        public String name(int index) {
            return names[index];
        }

        public Value value(int index) {
            return values[index];
        }

        /** Returns the index of the field, or a negative number. */
        public int indexOf(String name) {
            int low = 0;
            int high = names.length - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                int order = ValueOrder.compareKeys(names[middle], name);
                if (order == 0) {
                    return middle;
                }
                if (order < 0) {
                    low = middle + 1;
                } else {
                    high = middle - 1;
                }
            }
            return -low - 1;
        }

        /** Returns a copy with one field added or replaced. MISSING removes the field. */
        public Struct with(String name, Value value) {
            int index = indexOf(name);
            int place = index < 0 ? -index - 1 : index;
            int restFrom = index < 0 ? place : place + 1;
            int restTo = value instanceof Missing ? place : place + 1;
            int rest = names.length - restFrom;
            String[] newNames = Arrays.copyOf(names, restTo + rest);
            Value[] newValues = Arrays.copyOf(values, restTo + rest);
            System.arraycopy(names, restFrom, newNames, restTo, rest);
            System.arraycopy(values, restFrom, newValues, restTo, rest);
            if (restTo > place) {
                newNames[place] = name;
                newValues[place] = value;
            }
            return ofSorted(newNames, newValues);
        }

        /** Returns the field's value, or {@link Value#MISSING}. */
        public Value get(String name) {
            if (names.length <= SCANNED_FIELDS_MAX) {
                for (int i = 0; i < names.length; i++) {
                    if (name.equals(names[i])) {
                        return values[i];
                    }
                }
                return MISSING;
            }
            int index = indexOf(name);
            return index < 0 ? MISSING : values[index];
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Struct that
                    && Arrays.equals(names, that.names)
                    && Arrays.equals(values, that.values);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(names) * 31 + Arrays.hashCode(values);
        }

        @Override
        public String toString() {
            StringBuilder text = new StringBuilder("{");
            for (int i = 0; i < names.length; i++) {
                text.append(i == 0 ? "" : ", ").append(names[i]).append(": ").append(values[i]);
            }
            return text.append('}').toString();
        }

        /** Collects fields in any order; a later field of the same name replaces the earlier one. */
        public static final class Builder {
            private String[] names;
            private Value[] values;
            private int size;
            private boolean sorted = true;
            /** Whether a built struct owns the arrays, so that they must be copied before the next change. */
            private boolean handedOver;

            private Builder(int capacity) {
                names = new String[capacity];
                values = new Value[capacity];
            }

            /** Adds or replaces a field; MISSING removes it. */
            public Builder put(String name, Value value) {
                if (size == names.length || handedOver) {
                    names = Arrays.copyOf(names, size * 2 + 4);
                    values = Arrays.copyOf(values, size * 2 + 4);
                    handedOver = false;
                }
                // Input is usually sorted already. Otherwise it is sorted once, at the end.
                sorted = sorted
                        && !(value instanceof Missing)
                        && (size == 0 || ValueOrder.compareKeys(names[size - 1], name) < 0);
                names[size] = name;
                values[size] = value;
                size++;
                return this;
            }

            /** Returns the struct of the fields so far. The builder stays usable. */
            public Struct build() {
                if (!sorted) {
                    sort(false);
                }
                if (size == names.length && size > 0) {
                    handedOver = true; // avoids a copy when the builder is exactly full, as a decoder's is
                    return new Struct(names, values);
                }
                return size == 0 ? EMPTY : new Struct(Arrays.copyOf(names, size), Arrays.copyOf(values, size));
            }

            /** Returns a name that was put twice with different values, or null. Call it once, before building. */
            @Nullable
            String collidingName() {
                return sorted ? null : sort(true);
            }

            private @Nullable String sort(boolean findsCollision) {
                if (size <= INSERTION_SORT_MAX) {
                    sortInPlace();
                } else {
                    sortByIndexes();
                }
                String colliding = null;
                int kept = 0;
                for (int i = 0; i < size; i++) {
                    boolean replaced = i + 1 < size && names[i + 1].equals(names[i]);
                    if (!replaced && !(values[i] instanceof Missing)) {
                        names[kept] = names[i];
                        values[kept++] = values[i];
                    } else if (replaced && findsCollision && !values[i].equals(values[i + 1])) {
                        colliding = names[i];
                    }
                }
                size = kept;
                sorted = true;
                return colliding;
            }

            /** A stable insertion sort. No built struct owns the arrays, because a field has been put since. */
            private void sortInPlace() {
                for (int i = 1; i < size; i++) {
                    String name = names[i];
                    Value value = values[i];
                    int at = i;
                    for (; at > 0 && ValueOrder.compareKeys(names[at - 1], name) > 0; at--) {
                        names[at] = names[at - 1];
                        values[at] = values[at - 1];
                    }
                    names[at] = name;
                    values[at] = value;
                }
            }

            private void sortByIndexes() {
                Integer[] order = new Integer[size];
                Arrays.setAll(order, i -> i);
                Arrays.sort(order, (a, b) -> ValueOrder.compareKeys(names[a], names[b])); // stable
                String[] sortedNames = new String[size];
                Value[] sortedValues = new Value[size];
                for (int i = 0; i < size; i++) {
                    sortedNames[i] = names[order[i]];
                    sortedValues[i] = values[order[i]];
                }
                names = sortedNames;
                values = sortedValues;
            }
        }
    }
}

package io.ibid.serialization;

import io.ibid.DittoException;
import io.ibid.DittoULong;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.sdk.UserObjects;
import io.ibid.peer.sdk.ValueAccessor;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One immutable value of the data model: an argument of a statement, or a value in a document. Two values are equal if
 * their canonical CBOR is.
 *
 * <p>Read a value with accessors such as {@link #asString}, and create one with factories such as {@link #of(String)}.
 * {@link Dictionary} and {@link Array} hold several values. Tags and integers beyond 64 bits can be read, written and
 * converted, but statements do not accept them as arguments.
 */
public abstract sealed class DittoCborSerializable extends ValueFactories
        permits DittoCborSerializable.Array,
                DictionaryMap,
                DittoCborSerializable.NullValue,
                Scalar,
                DittoCborSerializable.Tagged,
                Whole {

    static {
        ValueAccessor.install(new ValueAccessor() {
            @Override
            protected boolean holds(Object object) {
                return object instanceof DittoCborSerializable;
            }

            @Override
            protected @Nullable Value content(Object object) {
                return object instanceof DittoCborSerializable value ? value.content() : null;
            }

            @Override
            protected Object wrap(Value value) {
                return DittoCborSerializable.wrap(value);
            }
        });
    }

    static DittoCborSerializable wrap(Value value) {
        return switch (value) {
            case Value.Missing missing -> NullValue.INSTANCE;
            case Value.Null none -> NullValue.INSTANCE;
            case Value.Bool flag -> new BooleanValue(flag);
            case Value.Int number -> of(number.value());
            case Value.Float number -> new DoubleValue(number);
            case Value.Text text -> new Utf8String(text);
            case Value.Binary bytes -> new ByteString(bytes);
            case Value.Array array -> new Array(array, null);
            case Value.Struct struct -> new Dictionary(struct, null);
        };
    }

    /** Returns the engine's value, or throws if a statement cannot accept this value. */
    final Value content() {
        Value value = valueOrNull();
        if (value == null) {
            throw new IbidException(
                    ErrorCode.QUERY_ARGUMENTS_INVALID,
                    "Invalid arguments: CBOR tags and integers beyond 64 bits cannot be stored in documents");
        }
        return value;
    }

    /**
     * Like {@link PlainValues#of}. An integer beyond 64 bits becomes a {@link BigInteger}, and a tagged value becomes
     * its content.
     */
    @Nullable
    Object plain() {
        return PlainValues.of(content());
    }

    /**
     * Converts this value to a record, a bean, a {@link Map} or a boxed primitive. Jackson sets the properties, and
     * fields that the class does not declare are ignored.
     *
     * @throws DittoException.ValidationException {@code validation/type-mismatch} if the class cannot hold the value
     */
    public <T> T as(Class<T> type) throws DittoException {
        try {
            return require(UserObjects.as(plain(), Objects.requireNonNull(type, "type")), type.getSimpleName());
        } catch (IbidException e) {
            throw DittoException.ValidationException.typeMismatch(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the value as JSON. A byte string becomes a base64 string, and a tagged value becomes its content. */
    public String toJsonString() {
        StringBuilder json = new StringBuilder();
        CborOutput.appendJson(json, this);
        return json.toString();
    }

    /** Returns the canonical CBOR encoding (RFC 8949, section 4.2). */
    public byte[] toCbor() {
        return CborOutput.encode(this);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof DittoCborSerializable that)) {
            return false;
        }
        Value value = valueOrNull();
        return value == null
                ? that.valueOrNull() == null && Arrays.equals(toCbor(), that.toCbor())
                : value.equals(that.valueOrNull());
    }

    @Override
    public int hashCode() {
        Value value = valueOrNull();
        return value == null ? Arrays.hashCode(toCbor()) : value.hashCode();
    }

    /** Returns the value as JSON. */
    @Override
    public String toString() {
        return toJsonString();
    }

    /** An integer from 0 to 2^64 - 1. */
    public static final class UnsignedInteger extends Whole {
        UnsignedInteger(BigInteger number) {
            super(number);
        }
    }

    /** An integer from -2^64 to -1. */
    public static final class NegativeInteger extends Whole {
        NegativeInteger(BigInteger number) {
            super(number);
        }
    }

    /** A number that was given as a float. */
    public static final class FloatValue extends Scalar {
        FloatValue(Value.Float content) {
            super(content);
        }
    }

    /** A number that is not an integer, or that was given as a double. */
    public static final class DoubleValue extends Scalar {
        DoubleValue(Value.Float content) {
            super(content);
        }
    }

    /** A string. */
    public static final class Utf8String extends Scalar {
        Utf8String(Value.Text content) {
            super(content);
        }
    }

    /** A sequence of bytes. */
    public static final class ByteString extends Scalar {
        ByteString(Value.Binary content) {
            super(content);
        }
    }

    /** True or false. */
    public static final class BooleanValue extends Scalar {
        BooleanValue(Value.Bool content) {
            super(content);
        }
    }

    /** Null. A dictionary also returns it for a missing key. */
    public static final class NullValue extends DittoCborSerializable {
        static final NullValue INSTANCE = new NullValue(null);

        /** The key that a dictionary lacks, for messages; null for a stored null. */
        final @Nullable String missingKey;

        private NullValue(@Nullable String missingKey) {
            this.missingKey = missingKey;
        }

        @Override
        Value valueOrNull() {
            return Value.NULL;
        }
    }

    /** A value with a semantic tag, such as 0 for a date and time as a string, or 2 for a big integer as bytes. */
    public static final class Tagged extends DittoCborSerializable {
        private final DittoULong tag;
        private final DittoCborSerializable value;

        Tagged(DittoULong tag, DittoCborSerializable value) {
            this.tag = tag;
            this.value = value;
        }

        /** Returns the tag's number. */
        public DittoULong getTag() {
            return tag;
        }

        /** Returns the tagged value. */
        public DittoCborSerializable getValue() {
            return value;
        }

        @Nullable
        BigInteger bigIntegerOrNull() {
            byte[] bytes = value.asByteStringOrNull();
            return bytes == null ? null : Whole.ofTag(tag.longValue(), bytes);
        }

        @Override
        @Nullable
        Value valueOrNull() {
            return null;
        }

        @Override
        @Nullable
        Object plain() {
            BigInteger number = bigIntegerOrNull();
            return number == null ? value.plain() : number;
        }
    }

    /** An ordered list of values. */
    public static final class Array extends DittoCborSerializable implements Iterable<DittoCborSerializable> {
        private final Value.@Nullable Array content;
        private final List<DittoCborSerializable> elements;

        /** Takes either the engine's value, or the elements of an array that the engine cannot represent. */
        private Array(Value.@Nullable Array content, @Nullable List<DittoCborSerializable> elements) {
            this.content = content;
            this.elements = elements == null ? List.of() : elements;
        }

        static Array holding(List<DittoCborSerializable> elements) {
            List<Value> values = new ArrayList<>(elements.size());
            for (DittoCborSerializable element : elements) {
                Value value = element.valueOrNull();
                if (value == null) {
                    return new Array(null, List.copyOf(elements));
                }
                values.add(value);
            }
            return new Array(new Value.Array(values), null);
        }

        @Override
        @Nullable
        Value valueOrNull() {
            return content;
        }

        @Override
        @Nullable
        Object plain() {
            return content == null
                    ? Collections.unmodifiableList(
                            elements.stream().map(DittoCborSerializable::plain).collect(Collectors.toList()))
                    : PlainValues.of(content);
        }

        /** Returns the number of elements. */
        public int size() {
            return content == null ? elements.size() : content.elements().size();
        }

        /** Returns the element at this index, counted from 0. */
        public DittoCborSerializable get(int index) {
            return content == null
                    ? elements.get(index)
                    : wrap(content.elements().get(index));
        }

        @Override
        public Iterator<DittoCborSerializable> iterator() {
            return content == null
                    ? elements.iterator()
                    : content.elements().stream()
                            .map(DittoCborSerializable::wrap)
                            .iterator();
        }

        /** Builds an array. Not thread-safe. */
        public static final class Builder extends ElementsBuilder {
            Builder() {}

            @Override
            Builder self() {
                return this;
            }

            /** Returns an array of the elements that were added so far. */
            public Array build() {
                return Array.holding(elements);
            }
        }
    }

    /**
     * Values by name: a document, a nested object or the arguments of a statement. {@link #get(String)} returns a
     * {@code DittoCborSerializable}. Used as a {@link Map}, a dictionary is unmodifiable and returns plain objects.
     */
    public static final class Dictionary extends DictionaryMap {
        private final Value.@Nullable Struct content;
        private final SortedMap<String, DittoCborSerializable> fields;

        /** Takes either the engine's value, or the fields of a dictionary that the engine cannot represent. */
        private Dictionary(Value.@Nullable Struct content, @Nullable SortedMap<String, DittoCborSerializable> fields) {
            this.content = content;
            this.fields = fields == null ? Collections.emptySortedMap() : fields;
        }

        static Dictionary holding(SortedMap<String, DittoCborSerializable> fields) {
            Value.Struct.Builder struct = Value.Struct.builder(fields.size());
            for (Map.Entry<String, DittoCborSerializable> field : fields.entrySet()) {
                Value value = field.getValue().valueOrNull();
                if (value == null) {
                    return new Dictionary(null, fields);
                }
                struct.put(field.getKey(), value);
            }
            return new Dictionary(struct.build(), null);
        }

        @Override
        Value.@Nullable Struct struct() {
            return content;
        }

        @Override
        SortedMap<String, DittoCborSerializable> fields() {
            return fields;
        }

        /**
         * Returns the field's value, or a {@link NullValue} if the key is missing. {@link #containsKey} distinguishes
         * that from a stored null.
         */
        public DittoCborSerializable get(String key) {
            if (content == null) {
                return fields.getOrDefault(key, new NullValue(key));
            }
            Value value = content.get(key);
            return value instanceof Value.Missing ? new NullValue(key) : wrap(value);
        }

        /** Builds a dictionary. The last value for a key wins. Not thread-safe. */
        public static final class Builder extends FieldsBuilder {
            Builder() {}

            @Override
            Builder self() {
                return this;
            }

            /** Returns a dictionary of the fields that were added so far. */
            public Dictionary build() {
                return Dictionary.holding(new TreeMap<>(fields));
            }
        }
    }
}

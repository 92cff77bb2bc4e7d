package io.ibid.core.list;

import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.BinaryWriter;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Path;
import io.ibid.core.value.Tag;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A map that is read as a list: {@code {key: {at, moved, value}}}. Entries of any other form are malformed, and are
 * neither shown nor changed.
 *
 * @param elements the well-formed entries, in the list's order
 * @param remains the keys of removed elements, of which a concurrent edit or move has left some fields
 */
public record StoredList(List<Element> elements, List<String> remains) {

    /** The position at which an element was inserted. Only an insert writes it, so a removal wins over all else. */
    public static final String AT = "at";

    /** The position of an element's last move. */
    public static final String MOVED = "moved";

    public static final String VALUE = "value";

    public static final StoredList EMPTY = new StoredList(List.of(), List.of());

    static final String ID = "_id";

    /** A well-formed entry. If its value has a string {@code _id}, that is the key. */
    public record Element(String key, ListPosition position, View value) {}

    /** Reads a map. The values of its elements stay encoded. */
    public static StoredList of(View map) {
        int size = map.size();
        Tag objects = map.tag();
        List<Element> elements = new ArrayList<>(size);
        List<String> remains = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            View entry = map.child(i);
            if (entry.tag() != objects) {
                continue;
            }
            Element element = element(map.name(i), entry);
            if (element != null) {
                elements.add(element);
            } else if (isRemains(entry)) {
                remains.add(map.name(i));
            }
        }
        // The sort is stable, so equal positions keep the order of their keys.
        elements.sort((a, b) -> a.position.compareTo(b.position));
        return new StoredList(elements, remains);
    }

    /**
     * Reads as much of a map as an append needs. That is only the last element and the remains, unless the append may
     * repeat an id, exceed the limit or renumber the list.
     *
     * @param isShown whether the statement sees an element
     */
    public static StoredList forAppending(View map, List<Value> appended, Predicate<View> isShown) {
        int size = map.size();
        boolean mayFail = size + appended.size() > StoreThreshold.LIST_ELEMENTS.value();
        for (Value element : appended) {
            String id = ElementMatching.idOf(element);
            mayFail |= id != null && map.field(id) != null;
        }
        if (mayFail) {
            return of(map);
        }
        List<String> remains = new ArrayList<>();
        ListPosition greatest = null;
        int index = -1;
        for (int i = 0; i < size; i++) {
            View entry = map.child(i);
            if (entry.tag() != Tag.MAP) {
                continue;
            }
            ListPosition position = position(entry);
            if (position != null && (greatest == null || position.compareTo(greatest) >= 0)) {
                greatest = position;
                index = i;
            } else if (position == null && isRemains(entry)) {
                remains.add(map.name(i));
            }
        }
        Element last = index < 0 ? null : element(map.name(index), map.child(index));
        return last != null
                        && isShown.test(last.value)
                        && ListPosition.between(last.position, null, 0)
                                .extended(0)
                                .isWithinLimits()
                ? new StoredList(List.of(last), remains)
                : of(map);
    }

    /** Reads a map that has been decoded, as by a statement without the declaration. */
    public static StoredList of(Value.Struct map) {
        ByteWriter bytes = new ByteWriter();
        new BinaryWriter(bytes).opaque(map);
        return of(new View(bytes.toByteArray()));
    }

    /**
     * Returns the map that stores an array, with the keys and positions of an INITIAL insert. Throws as
     * {@link ListDifference#of} does.
     */
    public static Value.Struct mapOf(Path list, Value.Array array) {
        Value.Struct.Builder map = Value.Struct.builder(array.elements().size());
        for (ListDifference.ElementWrite write : ListDifference.of(
                        list, List.of(), key -> false, array.elements(), ListIntent.NONE, new ListOrigin.Initial())
                .writes()) {
            Value at = Objects.requireNonNull(write.position()).toValue();
            map.put(
                    write.key(),
                    Value.Struct.builder(2)
                            .put(AT, at)
                            .put(VALUE, write.value())
                            .build());
        }
        return map.build();
    }

    /** Returns whether a decoded field of a map is a well-formed entry. */
    public static boolean isEntry(String key, Value field) {
        return field instanceof Value.Struct entry
                && entry.get(AT) instanceof Value.Array
                && resembles(Value.Struct.EMPTY.with(key, entry));
    }

    /** Returns whether a field is a map that has an element, and so was most likely written as a list. */
    public static boolean resembles(Value field) {
        return field instanceof Value.Struct map && !of(map).elements.isEmpty();
    }

    private static @Nullable Element element(String key, View entry) {
        ListPosition position = position(entry);
        View value = entry.field(VALUE);
        if (position == null || value == null) {
            return null;
        }
        View id = value.field(ID);
        return id != null && id.tag() == Tag.TEXT && id.compare(Value.of(key)) != 0
                ? null
                : new Element(key, position, value);
    }

    private static @Nullable ListPosition position(View entry) {
        View at = entry.field(AT);
        ListPosition inserted = at == null ? null : ListPosition.read(at);
        View moved = inserted == null || entry.size() == 2 ? null : entry.field(MOVED);
        return moved == null ? inserted : ListPosition.read(moved);
    }

    /** Returns whether a decoded entry is what a concurrent edit or move has left of a removed element. */
    public static boolean isRemains(Value entry) {
        return !of(Value.Struct.EMPTY.with(VALUE, entry)).remains.isEmpty();
    }

    private static boolean isRemains(View entry) {
        int known = (entry.field(MOVED) == null ? 0 : 1) + (entry.field(VALUE) == null ? 0 : 1);
        return known > 0 && known == entry.size();
    }

    /**
     * Returns the array that a statement sees.
     *
     * @param reader decodes an element, or returns MISSING to hide it
     */
    public Value.Array toArray(Function<View, Value> reader) {
        List<Value> values = new ArrayList<>(elements.size());
        for (Element element : elements) {
            Value value = reader.apply(element.value);
            if (!(value instanceof Value.Missing)) {
                values.add(value);
            }
        }
        return new Value.Array(values);
    }
}

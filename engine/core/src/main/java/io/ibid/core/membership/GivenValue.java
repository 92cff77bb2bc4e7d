package io.ibid.core.membership;

import io.ibid.core.list.StoredList;
import io.ibid.core.query.function.Truth;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A value that a document gives to a set.
 *
 * @param position its index in a flattened array or LIST
 * @param listKey its key in a flattened LIST
 */
record GivenValue(Value value, int position, @Nullable String listKey) {

    /** Flattening takes the elements of an array or a LIST, nothing of an absent value, and any other value as it is. */
    static List<GivenValue> of(Value column, boolean flattens) {
        if (flattens && Truth.isAbsent(column)) {
            return List.of();
        }
        List<GivenValue> given = new ArrayList<>();
        if (flattens && column instanceof Value.Array(List<Value> elements)) {
            elements.forEach(element -> given.add(new GivenValue(element, given.size(), null)));
            return given;
        }
        if (flattens && column instanceof Value.Struct map) {
            StoredList list = StoredList.of(map);
            if (!list.elements().isEmpty() || list.remains().size() == map.size()) {
                list.elements()
                        .forEach(element ->
                                given.add(new GivenValue(element.value().toValue(), given.size(), element.key())));
                return given;
            }
        }
        return List.of(new GivenValue(column, 0, null));
    }

    /** Returns why no rule can hold the value, or null. */
    @Nullable
    String problem() {
        if (Truth.isAbsent(value)) {
            return "its value is null or missing";
        }
        String problem = problemOf(value, 0);
        if (problem == null && SyncThreshold.SET_VALUE_BYTES.isExceededBy(Placeholders.jsonBytes(value))) {
            return "its value is larger than " + SyncThreshold.SET_VALUE_BYTES.value() + " bytes"
                    + (value instanceof Value.Array
                            ? "; give the set \"flatten\": true to take an array's elements"
                            : "");
        }
        return problem;
    }

    private static @Nullable String problemOf(Value part, int level) {
        if (part instanceof Value.Array || part instanceof Value.Struct) {
            return SyncThreshold.SET_VALUE_LEVELS.isReachedBy(level)
                    ? "its value is nested deeper than " + level + " levels"
                    : partsOf(part).stream()
                            .map(inner -> problemOf(inner, level + 1))
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElse(null);
        }
        if (part instanceof Value.Text) {
            return DocumentId.isShortText(part) ? null : "its value has a string that is too long for an id";
        }
        return part instanceof Value.Int || part instanceof Value.Bool
                ? null
                : "its value has a float, a null or binary data";
    }

    /** Returns the elements of an array, or the values of an object. */
    static List<Value> partsOf(Value whole) {
        return switch (whole) {
            case Value.Array(List<Value> elements) -> elements;
            case Value.Struct fields ->
                IntStream.range(0, fields.size()).mapToObj(fields::value).toList();
            default -> List.of();
        };
    }
}

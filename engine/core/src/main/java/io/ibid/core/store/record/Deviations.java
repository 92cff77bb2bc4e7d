package io.ibid.core.store.record;

import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.ShapePattern;
import io.ibid.core.value.Path;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Finds where a statement with a {@link Typing#shape} may see a document differently from a statement without one. Each
 * such place is named by a path of declared fields, so the shape bounds their number. Stateless.
 */
public final class Deviations {
    /** Stands for a {@code Row.violation}, which concerns the whole document. */
    public static final Path VIOLATION = Path.ROOT;

    /** Stands for all keys of an object that its shape does not name. */
    private static final String UNNAMED = "";

    private Deviations() {}

    /** Returns the places at which a document deviates. Nearly always there are none. */
    public static List<Path> of(Record record, Typing typing) {
        ShapePattern pattern = Objects.requireNonNull(typing.pattern());
        ShapedRow row = new ShapedRow(record, typing, pattern);
        return record.guarded(() -> {
            List<Path> places = new ArrayList<>(0);
            if (row.filters() || RecordFlags.has(record.flags(), RecordFlags.HIDDEN)) {
                collect(record.view(), row.view, pattern, Path.ROOT, places);
            }
            if (row.violation() != null) {
                places.add(VIOLATION);
            }
            return places;
        });
    }

    /** @param chosen the stored object with the declared variants, which has the same names */
    private static void collect(View stored, View chosen, ShapePattern pattern, Path path, List<Path> places) {
        boolean hasUnnamed = false;
        for (int i = 0; i < stored.size(); i++) {
            ShapePattern field = pattern.named(stored.name(i));
            View value = stored.child(i);
            boolean isChosen = value.hasSameBytes(chosen.child(i));
            if (field == null) {
                hasUnnamed |= !isChosen || !pattern.matchesUnnamed(value);
            } else if (!isChosen || !field.matches(value)) {
                if (isChosen && isSeenAsObject(value, field)) {
                    collect(value, value, field, path.child(field.name()), places);
                } else {
                    places.add(path.child(field.name()));
                }
            }
        }
        if (hasUnnamed) {
            places.add(path.child(UNNAMED));
        }
    }

    private static boolean isSeenAsObject(View value, ShapePattern pattern) {
        if (!pattern.shape().isObject()
                || !value.isStruct()
                || value.fieldType() != pattern.shape().kind().storedAs()) {
            return false;
        }
        for (ShapePattern required : pattern.required()) {
            View field = value.field(required.name());
            if (field == null || !required.matches(field)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a deviation at a place may change the value at a path. */
    public static boolean concerns(Path place, Path path, ShapePattern document) {
        if (place.equals(VIOLATION) || DocumentEntries.isOfId(path)) {
            return false;
        }
        ShapePattern pattern = document;
        for (int i = 0; pattern != null && i < Math.min(place.depth(), path.depth()); i++) {
            pattern = pattern.named(path.key(i));
            if (!place.key(i).equals(pattern == null ? UNNAMED : path.key(i))) {
                return false;
            }
        }
        return true;
    }
}

package io.ibid.cli.schema;

import io.ibid.core.query.schema.ShapeKind;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** Counts the kinds of the values that one field has in many documents, and those of the values within them. */
final class FieldSurvey {
    private final Map<ShapeKind, Long> counts = new EnumMap<>(ShapeKind.class);
    private final Map<ShapeKind, ContentSurvey> contents = new EnumMap<>(ShapeKind.class);
    private boolean hasNull;

    /** Whether one of the maps cannot be an empty list, which may still hold the remains of removed elements. */
    private boolean hasPlainMap;

    void add(StoredValue value, SurveyBudget budget, int depth) {
        if (value.isNull()) {
            hasNull = true;
            return;
        }
        ShapeKind kind = value.kind();
        counts.merge(kind, 1L, Long::sum);
        hasPlainMap =
                hasPlainMap || (kind == ShapeKind.MAP && !value.malformedKeys().isEmpty());
        switch (kind) {
            case MAP, OBJECT -> contents(kind).addFields(value.fields(), budget, depth + 1);
            case ARRAY, LIST -> contents(kind).addElements(value.elements(), budget, depth + 1);
            default -> {} // the value contains no others
        }
    }

    /** Takes over the counts of another survey, which must not be used again. Returns this one. */
    FieldSurvey absorb(FieldSurvey other, SurveyBudget budget) {
        hasNull |= other.hasNull;
        hasPlainMap |= other.hasPlainMap;
        other.counts.forEach((kind, count) -> counts.merge(kind, count, Long::sum));
        other.contents.forEach((kind, content) -> contents(kind).absorb(content, budget));
        budget.release();
        return this;
    }

    /** Returns the survey of what the values of this kind contain. */
    ContentSurvey contents(ShapeKind kind) {
        return contents.computeIfAbsent(kind, unused -> new ContentSurvey());
    }

    /**
     * Returns the number of values of each kind. Integers among other numbers count as numbers, and empty maps among
     * lists as lists.
     */
    Map<ShapeKind, Long> kinds() {
        Map<ShapeKind, Long> kinds = new EnumMap<>(counts);
        widen(kinds, ShapeKind.INTEGER, ShapeKind.NUMBER);
        if (!hasPlainMap) {
            widen(kinds, ShapeKind.MAP, ShapeKind.LIST);
        }
        return kinds;
    }

    private static void widen(Map<ShapeKind, Long> kinds, ShapeKind narrow, ShapeKind wide) {
        if (kinds.containsKey(wide)) {
            kinds.merge(wide, Objects.requireNonNullElse(kinds.remove(narrow), 0L), Long::sum);
        }
    }

    /** Returns the number of values other than NULL. */
    long count() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    boolean hasNull() {
        return hasNull;
    }
}

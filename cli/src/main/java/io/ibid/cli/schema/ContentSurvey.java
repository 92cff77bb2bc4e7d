package io.ibid.cli.schema;

import io.ibid.core.query.schema.ShapeKind;
import io.ibid.transfer.message.Printable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Surveys what the objects, arrays or lists at one path contain. The fields of objects are kept apart until their keys
 * turn out to be data, such as ids. From then on they are pooled, as the elements of arrays always are.
 */
final class ContentSurvey {
    static final int DOCUMENT_FIELDS_MAX = 1_000;
    static final int OBJECT_FIELDS_MAX = 200;
    private static final int NAME_LENGTH_MAX = 200;

    /** With fewer keys than this, rare ones are taken for optional fields. */
    private static final int RARE_KEYS_MIN = 6;

    /** Finds what numbers, dates, addresses and generated ids have, and names such as {@code line2} lack. */
    private static final Pattern DATA_KEY = Pattern.compile("^\\d|.@|[-:]\\d|\\d{4}|\\d\\D+\\d+\\D+\\d");

    /** Empty once there is a pool. */
    private final SortedMap<String, FieldSurvey> named = new TreeMap<>();

    private @Nullable FieldSurvey pool;
    private long objects;
    private boolean isComplete = true;

    /** Returns whether a name can stand in a schema that is printed to a terminal. */
    static boolean isDeclarable(String name) {
        return !name.isEmpty()
                && name.length() <= NAME_LENGTH_MAX
                && Printable.line(name).equals(name);
    }

    /** @param depth 1 for the fields of a document, which are never pooled */
    void addFields(Map<String, StoredValue> fields, SurveyBudget budget, int depth) {
        objects++;
        int limit = depth == 1 ? DOCUMENT_FIELDS_MAX : OBJECT_FIELDS_MAX;
        fields.forEach((name, value) -> {
            if (pool == null && (named.containsKey(name) || (named.size() < limit && isDeclarable(name)))) {
                add(named.computeIfAbsent(name, unused -> budget.allocate(depth)), value, budget, depth);
            } else if (depth == 1) {
                isComplete = false;
            } else {
                poolNamed(budget);
                addElements(List.of(value), budget, depth);
            }
        });
    }

    void addElements(Collection<StoredValue> elements, SurveyBudget budget, int depth) {
        for (StoredValue element : elements) {
            pool = pool == null ? budget.allocate(depth) : pool;
            add(pool, element, budget, depth);
        }
    }

    private void add(@Nullable FieldSurvey survey, StoredValue value, SurveyBudget budget, int depth) {
        if (survey == null) {
            isComplete = false;
        } else {
            survey.add(value, budget, depth);
        }
    }

    /** Takes over the counts of another survey, which must not be used again. */
    void absorb(ContentSurvey other, SurveyBudget budget) {
        objects += other.objects;
        isComplete &= other.isComplete;
        other.named.forEach((name, field) -> named.merge(name, field, (own, added) -> own.absorb(added, budget)));
        if (other.pool != null) {
            addToPool(other.pool, budget);
        }
        if (pool != null || named.size() > OBJECT_FIELDS_MAX) {
            poolNamed(budget);
        }
    }

    /** Pools the fields if most keys look like data, or if their values are alike and each key is rare. */
    void poolIfKeysAreData(SurveyBudget budget) {
        long dataKeys = named.keySet().stream().filter(DATA_KEY.asPredicate()).count();
        boolean areRare = named.size() >= RARE_KEYS_MIN
                && named.values().stream().allMatch(field -> 2 * field.count() <= objects);
        long kinds = named.values().stream()
                .flatMap(field -> field.kinds().keySet().stream())
                .map(kind -> kind == ShapeKind.INTEGER ? ShapeKind.NUMBER : kind)
                .distinct()
                .count();
        if (2 * dataKeys > named.size() || (areRare && kinds == 1)) {
            poolNamed(budget);
        }
    }

    private void poolNamed(SurveyBudget budget) {
        named.values().forEach(field -> addToPool(field, budget));
        named.clear();
    }

    private void addToPool(FieldSurvey field, SurveyBudget budget) {
        pool = pool == null ? field : pool.absorb(field, budget);
    }

    SortedMap<String, FieldSurvey> named() {
        return named;
    }

    @Nullable
    FieldSurvey pool() {
        return pool;
    }

    long objects() {
        return objects;
    }

    /** Returns false if a limit has kept some value out of the survey. */
    boolean isComplete() {
        return isComplete;
    }

    boolean isEmpty() {
        return isComplete && pool == null && named.isEmpty();
    }
}

package io.ibid.core.query.access;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.query.expression.SearchArguments;
import io.ibid.core.query.plan.Projector;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The fields that a statement reads from the documents of one FROM term.
 *
 * @param whole whether it reads the whole document, or metadata that only the stored document has
 * @param paths the fields that are read; a path may begin with {@code _id}
 */
public record FieldUse(boolean whole, SortedSet<Path> paths) {
    public static final FieldUse NOTHING = new FieldUse(false, new TreeSet<>());
    public static final FieldUse WHOLE = new FieldUse(true, new TreeSet<>());

    public FieldUse {
        paths = Collections.unmodifiableSortedSet(paths);
    }

    /** Returns the fields of a term that the bound expressions read. */
    public static FieldUse of(int term, Collection<Expression> expressions) {
        SortedSet<Path> paths = new TreeSet<>();
        boolean whole = false;
        for (Expression expression : expressions) {
            whole |= Trees.any(expression, node -> switch (node) {
                case Expression.WholeDocument document -> document.term() == term;
                case Expression.Call call -> {
                    for (Expression searched : SearchArguments.fields(call)) {
                        if (searched instanceof Expression.Field field && field.term() == term) {
                            paths.add(Path.of(field.path().key(0)));
                        }
                    }
                    yield call.name().equalsIgnoreCase("siblings")
                            && call.arguments().getFirst() instanceof Expression.Field field
                            && field.term() == term;
                }
                case Expression.Unqualified field -> {
                    if (term < field.terms()) {
                        paths.add(Path.of(field.path().key(0)));
                    }
                    yield false;
                }
                case Expression.Field field -> {
                    if (field.term() == term) {
                        paths.add(field.path());
                    }
                    yield false;
                }
                default -> false;
            });
        }
        return new FieldUse(whole, paths);
    }

    /** Returns the fields of the first term that a projector reads. */
    public static FieldUse of(Projector projector) {
        if (!(projector instanceof Projector.Columns columns)) {
            return WHOLE;
        }
        List<Expression> expressions = new ArrayList<>();
        for (Projector.Column column : columns.columns()) {
            if (!(column instanceof Projector.Named named)) {
                return WHOLE;
            }
            expressions.add(named.value().expression());
        }
        return of(0, expressions);
    }

    public FieldUse and(FieldUse other) {
        if (whole || other.whole) {
            return WHOLE;
        }
        if (other.paths.isEmpty()) {
            return this;
        }
        SortedSet<Path> both = new TreeSet<>(paths);
        both.addAll(other.paths);
        return new FieldUse(false, both);
    }

    /** Returns whether any part of a top-level field is read. */
    public boolean reads(String field) {
        return whole || paths.stream().anyMatch(path -> path.key(0).equals(field));
    }

    /** Returns whether a field is read that {@link Source#ownFields} adds. */
    public boolean readsOwnValues() {
        return reads(SystemTarget.OWN_FIELDS) || reads(SystemTarget.OWN_REMOVALS);
    }

    /** Returns whether the document's id is read. */
    boolean readsId() {
        return paths.stream().anyMatch(FieldUse::isOfId);
    }

    /** Returns whether nothing but the document's id is read. */
    boolean readsOnlyId() {
        return !whole && paths.stream().allMatch(FieldUse::isOfId);
    }

    public static boolean isOfId(Path path) {
        return path.key(0).equals("_id");
    }

    /** Returns whether the entries of the index hold all fields that are read. */
    boolean isCoveredBy(IndexShape index) {
        return !whole
                && paths.stream()
                        .allMatch(path ->
                                isOfId(path) || index.keys().stream().anyMatch(key -> path.startsWith(key.path())));
    }
}

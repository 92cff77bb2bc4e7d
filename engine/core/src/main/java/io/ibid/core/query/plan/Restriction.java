package io.ibid.core.query.plan;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of a condition that indexes can serve: tests of single fields of one FROM term, combined by AND and OR. */
public sealed interface Restriction {

    /** The assumed {@link #share} of a condition that is not analyzed. */
    double OPAQUE_SHARE = 0.5;

    record Test(FieldTest test) implements Restriction {}

    record All(List<Restriction> parts) implements Restriction {}

    record Any(List<Restriction> parts) implements Restriction {}

    /**
     * A MATCH, or a test of whether an array has one of some elements. Only a full-text or an array index can serve it.
     *
     * @param wanted the search query, or an array of the elements
     * @param test the condition itself, for the documents that the index cannot decide
     * @param alternatives conditions of the arguments that are joined to the search by OR, as in {@code :typed = '' OR
     *     MATCH(…)}. The search restricts nothing in an execution in which one of them holds
     */
    record Search(IndexShape.Kind kind, List<Path> fields, Compiled wanted, Compiled test, List<Compiled> alternatives)
            implements Restriction {
        /** Returns this search with further alternatives. */
        public Search or(List<Compiled> further) {
            List<Compiled> all = new ArrayList<>(alternatives);
            all.addAll(further);
            return new Search(kind, fields, wanted, test, all);
        }

        public boolean isServedBy(IndexShape index) {
            return index.kind() == kind && Lookups.keys(index, fields) != null;
        }
    }

    /** A condition that no index can serve. */
    record Opaque() implements Restriction {
        public static final Restriction INSTANCE = new Opaque();
    }

    /**
     * Returns the values of the field for which the condition can be TRUE, or null if the field is unrestricted. The
     * ranges are exact if the condition is TRUE for exactly these values, whatever the other fields are.
     */
    default @Nullable Ranges ranges(Path path, Scope scope, int inListMax, NearDates near) {
        switch (this) {
            case Test(FieldTest test) -> {
                return test.path().equals(path) ? test.ranges(scope, inListMax, near) : null;
            }
            case Search search -> {
                return null;
            }
            case Opaque opaque -> {
                return null;
            }
            case All(List<Restriction> parts) -> {
                List<Ranges> all = new ArrayList<>();
                for (Restriction part : parts) {
                    Ranges ranges = part.ranges(path, scope, inListMax, near);
                    if (ranges != null) {
                        all.add(ranges);
                    }
                }
                if (all.isEmpty()) {
                    return null;
                }
                Ranges common = Ranges.intersection(all);
                return all.size() == parts.size() ? common : common.inexact();
            }
            case Any(List<Restriction> parts) -> {
                List<Ranges> any = new ArrayList<>();
                for (Restriction part : parts) {
                    Ranges ranges = part.ranges(path, scope, inListMax, near);
                    if (ranges == null) {
                        return null;
                    }
                    any.add(ranges);
                }
                return Ranges.union(any);
            }
        }
    }

    /** Returns whether the condition restricts the field, so that {@link #ranges} is not null. */
    default boolean restricts(Path path) {
        return switch (this) {
            case Test(FieldTest test) -> test.path().equals(path);
            case Search search -> false;
            case Opaque opaque -> false;
            case All(List<Restriction> parts) -> parts.stream().anyMatch(part -> part.restricts(path));
            case Any(List<Restriction> parts) -> parts.stream().allMatch(part -> part.restricts(path));
        };
    }

    /** Estimates the share of documents that meet the condition, without any knowledge of the documents. */
    default double share() {
        return switch (this) {
            case Test(FieldTest test) -> test.kind().share();
            case Search search -> OPAQUE_SHARE;
            case Opaque opaque -> OPAQUE_SHARE;
            case All(List<Restriction> parts) -> {
                double share = 1;
                for (Restriction part : parts) {
                    share *= part.share();
                }
                yield share;
            }
            case Any(List<Restriction> parts) -> {
                double none = 1;
                for (Restriction part : parts) {
                    none *= 1 - part.share();
                }
                yield 1 - none;
            }
        };
    }

    /** Returns the searches that every document must meet to meet the condition. */
    default List<Search> searches() {
        List<Search> searches = new ArrayList<>(0);
        for (Restriction part : this instanceof All all ? all.parts : List.of(this)) {
            if (part instanceof Search search) {
                searches.add(search);
            }
        }
        return searches;
    }

    /** Visits all tests in the condition. */
    default void forEachTest(Consumer<FieldTest> visitor) {
        switch (this) {
            case Test(FieldTest test) -> visitor.accept(test);
            case Search search -> {}
            case Opaque opaque -> {}
            case All(List<Restriction> parts) -> parts.forEach(part -> part.forEachTest(visitor));
            case Any(List<Restriction> parts) -> parts.forEach(part -> part.forEachTest(visitor));
        }
    }
}

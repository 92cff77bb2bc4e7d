package io.ibid.core.query.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the author of a statement, or the settings, tell the planner about one FROM term.
 *
 * @param indexScans false: no index is used
 * @param preferOrder an index that gives the order is taken whatever it costs
 * @param intersectsMax the most indexes in an intersection; 0 leaves it to the planner
 * @param scansMax the most index scans for one term
 * @param inListMax the most elements of IN that become ranges of their own
 * @param rangesMax the most ranges of one index scan that are not single values
 * @param joinsMax the most joins of the statement
 * @param profile the statement answers its profile too
 * @param indexes the only indexes that may be used, and then rather than a scan of the collection; empty: none; null:
 *     any
 */
public record Directives(
        boolean indexScans,
        boolean preferOrder,
        int intersectsMax,
        int scansMax,
        int inListMax,
        int rangesMax,
        int joinsMax,
        boolean profile,
        @Nullable List<String> indexes) {

    public static final Directives NONE = new Directives(true, false, 0, 5, 256, 64, 10, false, null);

    public Directives withIndexes(List<String> names) {
        return new Directives(
                indexScans,
                preferOrder,
                intersectsMax,
                scansMax,
                inListMax,
                rangesMax,
                joinsMax,
                profile,
                names.stream().filter(name -> !name.isEmpty()).toList());
    }

    /** Whether no index may be used. */
    public boolean forbidIndexes() {
        return !indexScans || (indexes != null && indexes.isEmpty());
    }
}

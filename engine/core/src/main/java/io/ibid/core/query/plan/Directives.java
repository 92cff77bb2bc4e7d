package io.ibid.core.query.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The planner's directives for one FROM term, from the statement or from the settings.
 *
 * @param indexScans false to use no index
 * @param preferOrder whether an index that provides the order is chosen whatever it costs
 * @param intersectsMax the most indexes in an intersection; 0 leaves it to the planner
 * @param scansMax the most index scans for one term
 * @param inListMax the most elements of an IN that become separate ranges
 * @param rangesMax the most ranges of one index scan that are not single values
 * @param joinsMax the most joins of the statement
 * @param profile whether the statement also returns its profile
 * @param undeclared whether the term ignores the schema
 * @param discardCarried whether giving work up may also discard the changes of other devices that are merged with it
 * @param husks whether the statement reads husks instead of documents
 * @param indexes the only indexes that may be used, which are then preferred to a scan; empty for none, and null for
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
        boolean undeclared,
        boolean restartCounters,
        boolean discardCarried,
        boolean husks,
        @Nullable List<String> indexes) {

    public static final Directives NONE =
            new Directives(true, false, 0, 5, 256, 64, 10, false, false, false, false, false, null);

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
                undeclared,
                restartCounters,
                discardCarried,
                husks,
                names.stream().filter(name -> !name.isEmpty()).toList());
    }

    /** Returns whether no index may be used. */
    public boolean forbidIndexes() {
        return !indexScans || (indexes != null && indexes.isEmpty());
    }
}

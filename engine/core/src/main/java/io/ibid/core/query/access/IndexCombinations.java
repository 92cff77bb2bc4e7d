package io.ibid.core.query.access;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.plan.Directives;
import io.ibid.core.query.plan.FieldTest;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The access paths that combine several scans: a union with one scan for each branch of an OR, or an intersection of
 * the ids of several scans.
 */
final class IndexCombinations {
    private static final double DEDUPLICATED_ROW = 0.3;

    private final AccessChooser chooser;
    private final Access access;
    private final List<IndexShape> indexes;
    private final SearchPaths searches;
    private final List<Restriction> conditions;

    IndexCombinations(
            AccessChooser chooser,
            Access access,
            List<IndexShape> indexes,
            SearchPaths searches,
            List<Restriction> conditions) {
        this.chooser = chooser;
        this.access = access;
        this.indexes = indexes;
        this.searches = searches;
        this.conditions = conditions;
    }

    /** Returns a lookup for each condition that names ids. */
    List<AccessChooser.Option> lookups() {
        List<AccessChooser.Option> lookups = new ArrayList<>();
        for (int i = 0; i < conditions.size(); i++) {
            AccessChooser.Option option = byId(i, conditions.get(i));
            if (option != null) {
                lookups.add(option);
            }
        }
        return lookups;
    }

    /** Returns a union for each of the first few OR conditions whose branches can all be found by an index or by id. */
    List<AccessChooser.Option> unions() {
        List<AccessChooser.Option> unions = new ArrayList<>();
        int tried = 0;
        for (int i = 0; i < conditions.size() && !QueryThreshold.PLANNED_UNIONS.isReachedBy(tried); i++) {
            if (conditions.get(i) instanceof Restriction.Any(List<Restriction> branches)) {
                tried++;
                AccessChooser.Option union = union(i, branches);
                if (union != null) {
                    unions.add(union);
                }
            }
        }
        return unions;
    }

    /**
     * Plans one union. The other conditions narrow each branch, and a condition that all branches cover needs no
     * filter.
     */
    private AccessChooser.@Nullable Option union(int number, List<Restriction> branches) {
        List<Plan> scans = new ArrayList<>();
        boolean[] covered = new boolean[conditions.size()];
        Arrays.fill(covered, true);
        double entries = 0;
        double cost = 0;
        int indexScans = 0;
        for (Restriction branch : branches) {
            AccessChooser.Option option = byId(number, branch);
            if (option == null) {
                option = byIndex(number, branch);
                indexScans++;
            }
            if (option == null || indexScans > access.directives().scansMax()) {
                return null;
            }
            scans.add(option.scan());
            entries += option.entries();
            cost += option.cost();
            for (int i = 0; i < covered.length; i++) {
                covered[i] &= option.covered()[i];
            }
        }
        Plan union = new Plan.UnionScan(access.term(), access.index(), scans);
        double sorting = chooser.cost(entries, 0, 0, covered, false);
        return new AccessChooser.Option(union, covered, entries, false, cost + sorting + entries * DEDUPLICATED_ROW);
    }

    private AccessChooser.@Nullable Option byId(int number, Restriction branch) {
        Plan.Ids ids =
                branch instanceof Restriction.Test(FieldTest test) ? Plan.Ids.of(test, UnaryOperator.identity()) : null;
        if (ids == null) {
            return null;
        }
        boolean[] covered = new boolean[conditions.size()];
        covered[number] = true;
        double count = chooser.count(ids);
        Plan scan = new Plan.IdScan(access.term(), access.index(), ids);
        return new AccessChooser.Option(scan, covered, count, false, count * chooser.fetchCost());
    }

    private AccessChooser.@Nullable Option byIndex(int number, Restriction branch) {
        List<Restriction> narrowed = new ArrayList<>(conditions);
        narrowed.set(number, branch);
        RowRequirements requirements = new RowRequirements(List.of(), FieldUse.WHOLE, null, chooser.changed());
        AccessChooser.Option best = searches.ofBranch(number, branch);
        for (IndexShape index : indexes) {
            AccessChooser.Option option = chooser.single(index, narrowed, requirements);
            if (option != null && (best == null || option.cost() < best.cost())) {
                best = option;
            }
        }
        return best;
    }

    /**
     * Returns intersections of two or more indexes, each of which covers a condition that the others do not. The ids of
     * all scans but the largest are held in memory, and the largest is checked against them.
     */
    List<AccessChooser.Option> intersections(List<AccessChooser.Option> singles) {
        Directives directives = access.directives();
        int most = directives.intersectsMax() == 0
                ? directives.scansMax()
                : Math.min(directives.intersectsMax(), directives.scansMax());
        List<AccessChooser.Option> candidates = new ArrayList<>(singles);
        candidates.removeIf(option -> !(option.scan() instanceof Plan.IndexScan scan)
                || !(scan.spans() instanceof Plan.Spans.Known)
                || AccessChooser.uncovered(option.covered()).size() == conditions.size());
        candidates.sort(Comparator.comparingDouble(AccessChooser.Option::entries));
        List<AccessChooser.Option> chosen = new ArrayList<>();
        List<AccessChooser.Option> intersections = new ArrayList<>();
        boolean[] covered = new boolean[conditions.size()];
        double kept = chooser.total();
        double read = 0;
        for (AccessChooser.Option option : candidates) {
            if (chosen.size() == most || !adds(option, covered)) {
                continue;
            }
            chosen.add(option);
            for (int i = 0; i < covered.length; i++) {
                covered[i] |= option.covered()[i];
            }
            kept *= option.entries() / Math.max(1, chooser.total());
            read += option.entries();
            if (chosen.size() > 1) {
                intersections.add(intersection(chosen, covered, read, kept));
            }
        }
        return intersections;
    }

    private static boolean adds(AccessChooser.Option option, boolean[] covered) {
        for (int i = 0; i < covered.length; i++) {
            if (option.covered()[i] && !covered[i]) {
                return true;
            }
        }
        return false;
    }

    /**
     * Plans one intersection. If the typing hides variants, only the last scan, which reads documents, covers its
     * conditions.
     */
    private AccessChooser.Option intersection(
            List<AccessChooser.Option> chosen, boolean[] covered, double read, double kept) {
        boolean flexible = access.term().typing().equals(Typing.FLEXIBLE);
        boolean[] implied = flexible ? covered.clone() : chosen.getLast().covered();
        List<Plan.IndexScan> scans = new ArrayList<>();
        for (AccessChooser.Option option : chosen) {
            Plan.IndexScan scan = (Plan.IndexScan) option.scan();
            scans.add(new Plan.IndexScan(
                    scan.term(),
                    scan.index(),
                    scan.shape(),
                    scan.spans(),
                    Plan.EntryOrder.FORWARD,
                    null,
                    scan.once(),
                    scan.entries()));
        }
        double each = chooser.entryCost() + DEDUPLICATED_ROW;
        double cost = read * each + chooser.cost(kept, 2 * chosen.size(), chooser.fetchCost(), implied, false);
        Plan scan = new Plan.IntersectScan(access.term(), access.index(), scans, kept);
        return new AccessChooser.Option(scan, implied, kept, false, cost);
    }
}

package io.ibid.core.live;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.LiveEvaluation;
import io.ibid.core.query.LiveReading;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Source;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The window of a query with subqueries, and the lookups on which each outer document depends. A document that a subquery
 * has rejected has lookups too. Running a subquery reads the store, so only loads change this result. One thread at a time.
 */
final class SubqueryWindow implements KeptResult {
    /** The size of one dependency in both maps, without its id. */
    private static final int DEPENDENCY_BYTES = 320;

    private final LiveSelect select;
    private final LiveReading reading;
    private final Window rows;
    private final LiveEvaluation.Constants constants = new LiveEvaluation.Constants();

    /** Invariant: this map and {@link #lookupsByDocument} hold the same pairs, and no empty collection. */
    private final Map<Long, Set<DocumentId>> documentsByLookup = new LinkedHashMap<>();

    private final Map<DocumentId, List<Long>> lookupsByDocument = new LinkedHashMap<>();
    private long dependencyBytes;

    private SubqueryWindow(LiveSelect select) {
        this.select = select;
        reading = select.reading();
        rows = new Window(select);
    }

    /**
     * Loads the result from a snapshot. Blocks, so it must not run on the loop.
     *
     * @return null if it would exceed its memory limit, or if a run would warn
     */
    static @Nullable SubqueryWindow load(LiveSelect select, Source source, Loads.LoadLimits limits) {
        SubqueryWindow window = new SubqueryWindow(select);
        try (LiveEvaluation evaluation = window.evaluation(source, limits)) {
            boolean isComplete = evaluation.scan(window.rows.rowsToLoad(), row -> {
                window.put(row);
                return evaluation.canBeKept() && limits.admits(window);
            });
            window.rows.version(); // builds the tree here, off the loop
            return isComplete && evaluation.canBeKept() ? window : null;
        }
    }

    /**
     * As {@link #load}, but evaluates only the outdated documents, unless all rows depend on a change.
     *
     * @param outdated covers all commits between the snapshot of this result and the given one
     */
    @Nullable
    SubqueryWindow refresh(Invalidations outdated, Source source, Loads.LoadLimits limits) {
        if (!limits.admits(this) || (outdated.needsAliasCheck && select.lacksAlias(source, limits))) {
            return null;
        }
        try (LiveEvaluation evaluation = evaluation(source, limits)) {
            if (!evaluation.hasChangedConstant(outdated.lookups)) {
                return update(outdated, evaluation, limits) ? this : null;
            }
        }
        return load(select, source, limits);
    }

    /** Returns whether the result can still be kept. */
    private boolean update(Invalidations outdated, LiveEvaluation evaluation, Loads.LoadLimits limits) {
        Set<DocumentId> ids = new LinkedHashSet<>(outdated.documents);
        outdated.lookups.forEach(lookup -> ids.addAll(documentsByLookup.getOrDefault(lookup, Collections.emptySet())));
        for (DocumentId id : ids) {
            removeDependencies(id);
            LiveEvaluation.EvaluatedRow row = evaluation.evaluate(id);
            if (row == null) {
                rows.remove(id);
            } else {
                put(row);
            }
            if (!limits.admits(this)) {
                return false;
            }
        }
        rows.version(); // builds the tree here, off the loop
        return evaluation.canBeKept();
    }

    private LiveEvaluation evaluation(Source source, Loads.LoadLimits limits) {
        return new LiveEvaluation(select, source, limits, constants, (id, lookup) -> {
            addDependency(id, lookup);
            if (!limits.admits(this)) { // a scan may reject any number of documents between two rows
                throw new IbidException(ErrorCode.QUERY_EXECUTION, "The observer's lookups exceed its memory");
            }
        });
    }

    private void put(LiveEvaluation.EvaluatedRow row) {
        rows.put(Entry.of(row.id(), row.keys(), row.row(), reading));
    }

    private void addDependency(DocumentId id, Long lookup) {
        if (documentsByLookup.computeIfAbsent(lookup, unused -> new TreeSet<>()).add(id)) {
            lookupsByDocument.computeIfAbsent(id, unused -> new ArrayList<>(1)).add(lookup);
            dependencyBytes += DEPENDENCY_BYTES + Sizes.of(id.value());
        }
    }

    private void removeDependencies(DocumentId id) {
        for (Long lookup : lookupsByDocument.getOrDefault(id, List.of())) {
            Set<DocumentId> documents = documentsByLookup.get(lookup);
            if (documents == null || !documents.remove(id)) {
                throw new AssertionError("the lookup " + lookup + " lacks its document " + id);
            }
            if (documents.isEmpty()) {
                documentsByLookup.remove(lookup);
            }
            dependencyBytes -= DEPENDENCY_BYTES + Sizes.of(id.value());
        }
        lookupsByDocument.remove(id);
    }

    @Override
    public boolean change(DocumentId id, @Nullable Row before, @Nullable Row after) {
        throw new AssertionError(
                "the loop cannot run the subqueries of " + select.statement().text());
    }

    @Override
    public boolean isExhausted() {
        return rows.isExhausted();
    }

    @Override
    public long bytes() {
        return rows.bytes() + dependencyBytes + constants.bytes();
    }

    @Override
    public LiveResult asOf(long commit) {
        return rows.asOf(commit);
    }
}

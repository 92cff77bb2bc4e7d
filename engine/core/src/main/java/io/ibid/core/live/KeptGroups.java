package io.ibid.core.live;

import io.ibid.core.query.LiveGrouping;
import io.ibid.core.query.LiveReading;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The groups of an aggregating query. A change subtracts the document's old version from its group, adds the new one,
 * and computes the rows of these groups again. No document is kept.
 *
 * <p>The groups are exhausted whenever a run's result could depend on its access path. That holds for the warnings of
 * expressions, for the order of two different warnings, and for the choice between 0.0 and -0.0.
 */
final class KeptGroups implements KeptResult {
    private static final int GROUP_BYTES = 256;

    private final LiveSelect select;
    private final LiveReading reading;
    private final LiveGrouping grouping;
    private final Window rows;
    private final Map<Value, KeptGroup> groups = new TreeMap<>(ValueOrder.TOTAL);

    /** One warning for each FALSE value that a COUNT skips, by its text. */
    private final Map<String, Long> warningCounts = new LinkedHashMap<>();

    private long groupBytes;
    private long openedGroups;
    private boolean isAmbiguous;

    /** The state of one group. */
    private final class KeptGroup {
        /** Identifies the group's row in the window. */
        final DocumentId id = DocumentId.of(Value.of(openedGroups++));

        final Value key;

        /** The key of each document. */
        final ValueCounts keys = new ValueCounts();

        final List<RunningAggregate> aggregates = new ArrayList<>();

        KeptGroup(Value key) {
            this.key = key;
            for (Plan.Aggregation aggregation : grouping.aggregations()) {
                aggregates.add(new RunningAggregate(aggregation.kind()));
            }
        }

        long bytes() {
            long bytes = GROUP_BYTES + keys.bytes();
            for (RunningAggregate aggregate : aggregates) {
                bytes += aggregate.bytes();
            }
            return bytes;
        }
    }

    private KeptGroups(LiveSelect select) {
        this.select = select;
        reading = select.reading();
        grouping = new LiveGrouping(select);
        rows = new Window(select);
        if (!grouping.hasKeys()) { // the only group exists even without documents
            count(new Value.Array(List.of()), 1);
        }
    }

    /**
     * Loads the groups from a snapshot. Blocks, so it must not run on the loop.
     *
     * @return null if they would exceed their memory limit, or are exhausted from the start
     */
    static @Nullable KeptGroups load(LiveSelect select, Source source, Loads.LoadLimits limits) {
        KeptGroups kept = new KeptGroups(select);
        boolean isComplete = kept.grouping.scan(source, limits, document -> {
            kept.add(document, 1);
            return kept.isUsableWithin(limits);
        });
        if (!isComplete) {
            return null;
        }
        for (KeptGroup group : kept.groups.values()) {
            kept.updateRow(group);
            if (!kept.isUsableWithin(limits)) {
                return null;
            }
        }
        kept.rows.version(); // builds the tree here, off the loop
        return kept;
    }

    private boolean isUsableWithin(Loads.LoadLimits limits) {
        return !isExhausted() && limits.admits(this);
    }

    /** The listener is notified of every change of an aggregated document, as it is when the query runs again. */
    @Override
    public boolean change(DocumentId id, @Nullable Row before, @Nullable Row after) {
        KeptGroup entered = after == null ? null : add(after, 1);
        KeptGroup left = before == null ? null : add(before, -1);
        if (entered != null) {
            updateRow(entered);
        }
        if (left != null && !left.equals(entered)) {
            updateRow(left);
        }
        return before != null || after != null;
    }

    /** Adds a document to its group, or with a sign of -1 subtracts it. */
    private KeptGroup add(Row document, int sign) {
        KeptGroup group = count(grouping.key(document), sign);
        for (int i = 0; i < group.aggregates.size(); i++) {
            Plan.Aggregation aggregation = grouping.aggregations().get(i);
            Value operand = grouping.operand(aggregation, document);
            RunningAggregate aggregate = group.aggregates.get(i);
            groupBytes -= aggregate.bytes();
            aggregate.add(operand, sign);
            groupBytes += aggregate.bytes();
            String warning = Truth.isFalse(operand) ? aggregation.warningAboutFalse() : null;
            if (warning != null && warningCounts.merge(warning, (long) sign, Long::sum) == 0) {
                warningCounts.remove(warning);
            }
        }
        return group;
    }

    /** Counts a member of the group with this key, and returns that group. */
    private KeptGroup count(Value key, int sign) {
        KeptGroup group = groups.get(key);
        if (group == null) {
            group = new KeptGroup(key);
            groups.put(key, group);
            groupBytes += group.bytes();
        }
        groupBytes -= group.keys.bytes();
        group.keys.add(key, sign);
        groupBytes += group.keys.bytes();
        return group;
    }

    private void updateRow(KeptGroup group) {
        if (group.keys.isEmpty()) {
            groups.remove(group.key);
            groupBytes -= group.bytes();
            rows.remove(group.id);
            return;
        }
        Value[] aggregates = new Value[group.aggregates.size()];
        for (int i = 0; i < aggregates.length; i++) {
            Value result = group.aggregates.get(i).result();
            if (result == null) {
                isAmbiguous = true;
                return;
            }
            aggregates[i] = result;
        }
        if (!(group.keys.least() instanceof Value.Array key)) {
            isAmbiguous = true;
            return;
        }
        LiveGrouping.GroupRow output = grouping.output(key.elements(), aggregates);
        if (output == null) {
            rows.remove(group.id);
        } else {
            rows.put(Entry.of(group.id, output.keys(), output.row(), reading));
        }
    }

    @Override
    public boolean isExhausted() {
        return isAmbiguous || warningCounts.size() > 1 || grouping.hasWarned();
    }

    @Override
    public long bytes() {
        return groupBytes + rows.bytes();
    }

    @Override
    public LiveResult asOf(long commit) {
        if (warningCounts.isEmpty()) {
            return rows.asOf(commit);
        }
        Map.Entry<String, Long> only = warningCounts.entrySet().iterator().next();
        return rows.asOf(commit, select.statement().textWarningsAnd(only.getKey(), only.getValue()));
    }
}

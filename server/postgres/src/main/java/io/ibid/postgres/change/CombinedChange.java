package io.ibid.postgres.change;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Column;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes one change of several changes of a document. A write that waits would otherwise hold back its own correction,
 * such as the choice of another parent, or the deletion of the document. Stateless.
 */
public final class CombinedChange {
    private CombinedChange() {}

    /** Whether a change can affect its row. */
    public static boolean accepts(PendingChange change) {
        return !change.change().isLoss() && !change.change().event().isHusk();
    }

    /** Whether a document's changes from one on are several, and one statement can have their effect. */
    public static boolean mayCorrect(long sequence, List<PendingChange> ofDocument) {
        List<PendingChange> rest = ofDocument.stream()
                .filter(change -> change.sequence() >= sequence && accepts(change))
                .toList();
        return rest.size() > 1
                && !rest.getFirst().change().table().isLog()
                && rest.stream()
                        .map(PendingChange::change)
                        .noneMatch(change -> change.isCollision() || change.forbiddenColumn() != null)
                && rest.subList(0, rest.size() - 1).stream().noneMatch(PendingChange::isDeletion);
    }

    /** Returns a change with the effect of both, in the place of the second. */
    public static PendingChange of(PendingChange first, PendingChange second) {
        ConnectorEvent earlier = first.change().withPresentNames().event();
        ConnectorEvent later = second.change().withPresentNames().event();
        if (earlier.after() == null || later.before() == null || later.after() == null) {
            return second;
        }
        // Only the columns are kept, under their present names, since each event may use another name.
        Map<String, Value> old = new HashMap<>();
        Map<String, Value> between = new HashMap<>();
        for (Column column : second.change().table().columns()) {
            Value from = first.change().oldValue(column);
            Value to = first.change().newValue(column);
            // The pull may have changed a column between the two.
            boolean isUntouched = earlier.before() != null && ColumnValues.areSame(from, to);
            old.put(column.name(), isUntouched ? second.change().oldValue(column) : from);
            between.put(column.name(), isUntouched ? second.change().oldValue(column) : to);
        }
        Value.Struct before = earlier.before() == null ? null : Value.Struct.of(old);
        Value.Struct after = Value.Struct.of(between);
        ConnectorEvent both =
                later.between(before, (Value.Struct) second.change().patch().applyTo(after));
        return new PendingChange(
                second.sequence(), new RowChange(second.change().table(), both));
    }
}

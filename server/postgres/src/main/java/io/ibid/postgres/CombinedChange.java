package io.ibid.postgres;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Column;
import java.util.List;

/**
 * Makes one change of several changes of a document. A write that waits would otherwise hold back its own correction,
 * such as the choice of another parent, or the deletion of the document. Stateless.
 */
final class CombinedChange {
    private CombinedChange() {}

    /** Whether a change can affect its row. */
    static boolean accepts(PendingChange change) {
        return !change.change().isLoss() && !change.change().event().isHusk();
    }

    /** Whether a document's changes from one on are several, and one statement can have their effect. */
    static boolean mayCorrect(long sequence, List<PendingChange> ofDocument) {
        List<PendingChange> rest = ofDocument.stream()
                .filter(change -> change.sequence() >= sequence && accepts(change))
                .toList();
        return rest.size() > 1
                && !rest.getFirst().change().table().isLog()
                && rest.subList(0, rest.size() - 1).stream().noneMatch(PendingChange::isDeletion);
    }

    /** Returns a change with the effect of both, in the place of the second. */
    static PendingChange of(PendingChange first, PendingChange second) {
        ConnectorEvent earlier = first.change().event();
        ConnectorEvent later = second.change().event();
        Value.Struct before = earlier.before();
        Value.Struct after = earlier.after();
        Value.Struct between = later.before();
        if (after == null || between == null || later.after() == null) {
            return second;
        }
        if (before != null) {
            // The pull may have changed the other columns between the two.
            for (Column column : second.change().writtenColumns()) {
                if (Values.areSame(before.get(column.name()), after.get(column.name()))) {
                    before = before.with(column.name(), between.get(column.name()));
                    after = after.with(column.name(), between.get(column.name()));
                }
            }
        }
        ConnectorEvent both =
                later.between(before, (Value.Struct) second.change().patch().applyTo(after));
        return new PendingChange(
                second.sequence(), new RowChange(second.change().table(), both));
    }
}
